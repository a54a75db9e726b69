package io.ringleader.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.it.KeptBytes;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import io.ringleader.storage.snapshot.SnapshotWriter;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that the formats on disk have not changed since release 27d0ef0: this release writes the same bytes, and can
 * read the files of that release.
 */
class KeptFormatsTest {
    private static final WriteAheadLog.Options OPTIONS = new WriteAheadLog.Options(8 * 1024, 1 << 20);
    private static final long SERVER = 5L << 16 | 3;
    private static final Configuration VOTERS = new Configuration(2, List.of(SERVER, 4L), List.of(6L));
    private static final String FILE = "file ";

    /** These files have gained fields in bytes that earlier releases ignore. */
    private static final String EXTENDED = "extended file ";

    /**
     * Writes a data directory with everything that the files can contain: two segments, every kind of record, and a
     * snapshot.
     */
    private static MemoryDisk written() throws IOException {
        MemoryDisk disk = new MemoryDisk(1);
        new Identity("orchard", 3, 1_700_000_000_000L).write(disk, "identity");
        new ClusterFile(77, 16, SERVER, true, new byte[] {1, 2, 3}).write(disk);
        NodeLoader.Loaded node = NodeLoader.open(disk, OPTIONS, 100, () -> 0x0123_4567_89AB_CDEFL);
        WriteAheadLog log = node.log();
        log.append(1, new Created(SERVER, VOTERS));
        log.append(1, new HardState(8, SERVER));
        log.append(1, new Entry(1, 7, EntryType.NOOP, new byte[0]));
        log.append(1, new Entry(2, 7, EntryType.COMMANDS, new byte[] {1, 2, 3}));
        log.append(1, new Entry(3, 8, EntryType.CONFIGURATION, VOTERS.encode()));
        log.append(2, new Created(SERVER, VOTERS));
        log.sync();
        try (SnapshotWriter snapshot = node.snapshots().create(new SnapshotId(1, new SnapshotPoint(2, 7)), VOTERS)) {
            snapshot.write(new byte[150], 0, 150);
            snapshot.commit();
        }
        log.append(1, new SnapshotPoint(2, 7));
        log.append(2, new Deleted());
        log.append(1, new Entry(4, 8, EntryType.COMMANDS, new byte[4_000]));
        log.sync();
        log.close();
        return disk;
    }

    @Test
    void theBytesOfFilesNeverChange() throws IOException {
        MemoryDisk disk = written();
        for (String path : disk.paths()) {
            boolean isExtended = KeptBytes.names(EXTENDED).contains(EXTENDED + path);
            KeptBytes.assertKept((isExtended ? EXTENDED : FILE) + path, disk.content(path));
        }
        assertThat(KeptBytes.names(FILE))
                .isEqualTo(disk.paths().stream().map(path -> FILE + path).toList());
    }

    @Test
    void filesOfTheLastReleaseAreReadLikeNewOnes() throws IOException {
        MemoryDisk kept = new MemoryDisk(2);
        kept.createDirectories("wal");
        kept.createDirectories("snapshots/1");
        for (String name : KeptBytes.names(FILE)) {
            try (DiskFile file = kept.create(name.substring(FILE.length()))) {
                file.write(0, ByteBuffer.wrap(KeptBytes.of(name)));
            }
        }
        MemoryDisk own = written();
        assertThat(Identity.read(kept, "identity"))
                .isEqualTo(Identity.read(own, "identity"))
                .isPresent();
        assertThat(ClusterFile.read(kept))
                .get()
                .usingRecursiveComparison()
                .isEqualTo(ClusterFile.read(own).orElseThrow());
        assertThat(found(kept).groups()).isEqualTo(found(own).groups()).containsOnlyKeys(1);
    }

    private static NodeLoader.Loaded found(MemoryDisk disk) throws IOException {
        return NodeLoader.open(disk, OPTIONS, 100, () -> 1);
    }
}
