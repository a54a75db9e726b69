package io.ringleader.storage;

import static io.ringleader.Failures.assertFails;
import static io.ringleader.storage.Storage.losesPower;
import static io.ringleader.storage.Storage.newestSegment;
import static io.ringleader.storage.Storage.persist;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.NodeLoader.Loaded;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.ReadOnlyDisk;
import io.ringleader.storage.snapshot.CorruptSnapshotException;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import io.ringleader.storage.snapshot.SnapshotFilesTest;
import io.ringleader.storage.wal.LogListing;
import io.ringleader.storage.wal.RecordFormat;
import io.ringleader.storage.wal.SegmentHeader;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NodeLoaderTest {
    private static final WriteAheadLog.Options OPTIONS = new WriteAheadLog.Options(8 * 1024, 1 << 20);
    private static final Created OLD = new Created(11, new Configuration(1, List.of(11L, 12L, 13L)));
    private static final Created NEXT = new Created(21, Configuration.NONE);

    private final MemoryDisk disk = new MemoryDisk(1);

    /**
     * Writes the file {@code cluster}. If a node has this file but no other data, it is not new: it has lost its data.
     */
    private void joinCluster() throws IOException {
        new ClusterFile(7, 16, 1, true, new byte[0]).write(disk);
    }

    @Test
    void aMarkLostInACrashIsWrittenAgain() throws IOException {
        SnapshotFilesTest.write(withEntries(10).snapshots(), new SnapshotId(1, new SnapshotPoint(6, 2)), new byte[100]);
        Loaded restarted = restarted();
        assertThat(restarted.groups().get(1).entries()).extracting(Entry::index).containsExactly(7L, 8L, 9L, 10L);
        assertThat(restarted.groups().get(1).entries())
                .extracting(Entry::isInMemory)
                .containsOnly(false);
        persist(restarted.log(), 1, new Entry(11, 2, EntryType.COMMANDS, new byte[0]));
        PersistentState again = restarted().groups().get(1);
        assertThat(again.snapshot()).isEqualTo(new SnapshotPoint(6, 2));
        assertThat(again.entries()).hasSize(5);
    }

    @Test
    void payloadsInASnapshotAreNotLoaded() throws IOException {
        withEntries(10);
        assertThat(WriteAheadLog.open(disk, "wal", OPTIONS, new Random(1), group -> group == 1 ? 6 : 0)
                        .groups()
                        .get(1)
                        .entries())
                .extracting(Entry::isInMemory)
                .containsExactly(false, false, false, false, false, false, true, true, true, true);
    }

    @Test
    void aSnapshotOfAPeerThatTheLogDoesNotMatchReplacesTheLog() throws IOException {
        Loaded node = withEntries(10);
        persist(node.log(), 1, new HardState(7, 0));
        SnapshotFilesTest.write(node.snapshots(), new SnapshotId(1, new SnapshotPoint(6, 7)), new byte[100]);
        Loaded restarted = restarted();
        assertThat(restarted.groups().get(1).entries()).isEmpty();
        persist(restarted.log(), 1, new Entry(7, 7, EntryType.COMMANDS, new byte[0]));
        assertThat(restarted().groups().get(1).entries())
                .extracting(Entry::term)
                .containsExactly(7L);
    }

    @Test
    void aSnapshotOfALaterTermThanTheLogStopsTheNode() throws IOException {
        SnapshotFilesTest.write(withEntries(10).snapshots(), new SnapshotId(1, new SnapshotPoint(6, 7)), new byte[100]);
        assertFails(this::restarted, DamagedFileException.class, "the latest term of the group in the log is 2");
    }

    /**
     * Such a snapshot shows that the log has lost its last records. Other replicas may have lost votes with them, so
     * the node must not start.
     */
    @Test
    void aDamagedSnapshotOfALaterTermStopsTheNode() throws IOException {
        SnapshotFilesTest.write(withEntries(10).snapshots(), new SnapshotId(1, new SnapshotPoint(6, 7)), new byte[100]);
        disk.flipBit("snapshots/1/0000000000000006-0000000000000007.snap", 5, 5);
        assertThatThrownBy(this::restarted).isInstanceOf(DamagedFileException.class);
    }

    @Test
    void aLogWithoutItsEndStopsTheNode() throws IOException {
        joinCluster();
        withEntries(10);
        disk.killProcess();
        String newest = newestSegment(disk);
        disk.resize(newest, disk.content(newest).length - 1);

        assertFails(this::restarted, DamagedFileException.class, "its end is lost");
        NodeLoader.Seen seen = NodeLoader.inspect(disk);
        assertThat(seen.lostEnd()).isPresent();
        assertThat(seen.groups().get(1).entries()).hasSize(10);
    }

    @Test
    void aMarkWithoutItsFileStopsTheNode() throws IOException {
        Loaded node = withEntries(10);
        persist(node.log(), 1, new SnapshotPoint(6, 2));
        assertThatThrownBy(this::restarted)
                .isInstanceOf(CorruptSnapshotException.class)
                .hasMessageContaining("0000000000000006-0000000000000002.snap")
                .hasMessageContaining("the newest file there is none");
    }

    @Test
    void aMarkThatIsNewerThanTheNewestFileStopsTheNode() throws IOException {
        Loaded node = withEntries(10);
        SnapshotFilesTest.write(node.snapshots(), new SnapshotId(1, new SnapshotPoint(4, 2)), new byte[100]);
        persist(node.log(), 1, new SnapshotPoint(6, 2));
        assertFails(this::restarted, CorruptSnapshotException.class, "at index 4");
    }

    @Test
    void aSnapshotWithoutItsLogStopsTheNode() throws IOException {
        SnapshotFilesTest.write(withEntries(10).snapshots(), new SnapshotId(1, new SnapshotPoint(6, 2)), new byte[100]);
        disk.remove("wal/0000000000000001.log");
        disk.remove("wal.newest");
        assertFails(this::restarted, DamagedFileException.class, "the terms and votes of the group are lost");
    }

    @Test
    void theConfigurationComesFromTheSnapshot() throws IOException {
        Loaded node = withEntries(10);
        assertThat(restarted().groups().get(1).configuration()).isEqualTo(OLD.configuration());
        SnapshotFilesTest.write(node.snapshots(), new SnapshotId(1, new SnapshotPoint(6, 2)), new byte[100]);
        assertThat(restarted().groups().get(1).configuration()).isEqualTo(SnapshotFilesTest.VOTERS);
    }

    @Test
    void aReadOnlyRecoveryChangesNothing() throws IOException {
        joinCluster();
        Loaded node = withEntries(10);
        SnapshotFilesTest.write(node.snapshots(), new SnapshotId(1, new SnapshotPoint(6, 2)), new byte[100]);
        disk.killProcess();
        long changes = disk.changes();

        NodeLoader.Seen seen = NodeLoader.inspect(disk);

        assertThat(disk.changes()).isEqualTo(changes);
        assertThat(seen.cluster().partitions()).isEqualTo(16);
        assertThat(seen.groups()).isEqualTo(restarted().groups());
    }

    /** The payloads of several nodes may need more memory than one machine has. */
    @Test
    void aReadOnlyRecoveryLeavesPayloadsOnTheDisk() throws IOException {
        joinCluster();
        withEntries(10);
        disk.killProcess();
        assertThat(NodeLoader.inspect(disk).groups().get(1).entries())
                .hasSize(10)
                .noneMatch(Entry::isInMemory);
    }

    /** Linux mounts a file system read-only when its disk has errors. */
    @Test
    void aReadOnlyRecoveryOpensNoFileToWrite() throws IOException {
        joinCluster();
        withEntries(10);
        disk.killProcess();
        Disk mounted = new ReadOnlyDisk(disk) {
            @Override
            public DiskFile open(String path) throws IOException {
                throw new IOException("Read-only file system");
            }

            @Override
            public DiskFile openToRead(String path) throws IOException {
                return disk.open(path);
            }
        };
        assertThat(NodeLoader.inspect(mounted).groups()).containsOnlyKeys(1);
    }

    @Test
    void aReadOnlyRecoveryReportsDamagedReplicas() throws IOException {
        joinCluster();
        Loaded node = withEntries(10);
        persist(node.log(), 2, OLD, new HardState(2, 3));
        for (int group = 1; group <= 2; group++) {
            SnapshotFilesTest.write(node.snapshots(), new SnapshotId(group, new SnapshotPoint(6, 2)), new byte[10_000]);
        }
        // the header and the footer are good
        disk.flipBit("snapshots/2/0000000000000006-0000000000000002.snap", 5_000, 5);

        NodeLoader.Seen seen = NodeLoader.inspect(disk);

        assertThat(seen.groups()).containsOnlyKeys(1);
        assertThat(seen.damaged()).containsOnlyKeys(2);
        assertThat(seen.damaged().get(2)).hasMessageContaining("snapshots/2/");
    }

    @Test
    void aReadOnlyRecoverySkipsDeletedReplicas() throws IOException {
        joinCluster();
        Loaded node = withEntries(10);
        SnapshotFilesTest.write(node.snapshots(), new SnapshotId(1, new SnapshotPoint(6, 2)), new byte[100]);
        persist(node.log(), 1, new Deleted());
        disk.killProcess();
        assertThat(NodeLoader.inspect(disk).groups()).isEmpty();
    }

    /** The oldest segments are deleted, and the mark of the snapshot is the last record. So most damage hides this mark. */
    @Test
    void afterAnyFlippedBitTheSnapshotAndTheEntriesBeforeTheDamageCanBeRead() throws IOException {
        joinCluster();
        Loaded node = withEntries(0);
        for (int index = 1; index <= 60; index++) {
            persist(
                    node.log(),
                    1,
                    new Entry(
                            index,
                            2,
                            EntryType.COMMANDS,
                            ("<" + index + ">").repeat(100).getBytes(ISO_8859_1)));
        }
        SnapshotPoint snapshot = new SnapshotPoint(35, 2);
        SnapshotFilesTest.write(node.snapshots(), new SnapshotId(1, snapshot), new byte[100]);
        persist(node.log(), 1, snapshot);
        assertThat(node.log().deleteObsoleteSegments()).isPositive();

        String earlier = "";
        for (String name : disk.list("wal")) {
            String content = new String(disk.content("wal/" + name), ISO_8859_1);
            for (int at = 0; at < content.length(); at += 97) {
                disk.flipBit("wal/" + name, at, 0);
                PersistentState found = NodeLoader.inspect(disk, true).groups().get(1);
                assertThat(found.snapshot()).isEqualTo(snapshot);
                assertThat(earlier + content.substring(0, Math.max(0, at - RecordFormat.ALIGNMENT)))
                        .as("the first entry that is lost by a bit in %s at %d", name, at)
                        .doesNotContain(("<" + (36 + found.entries().size()) + ">").repeat(100));
                disk.flipBit("wal/" + name, at, 0);
            }
            earlier += content;
        }
    }

    @Test
    void aDamagedLogIsListedUpToTheDamage() throws IOException {
        withEntries(10);
        disk.killProcess();
        assertThat(listing(disk)).contains("COMMANDS 1", "COMMANDS 10").noneMatch(line -> line.startsWith("damage"));

        String segment = "wal/" + disk.list("wal").get(0);
        try (DiskFile file = disk.open(segment)) {
            file.write(SegmentHeader.BYTES + 100, ByteBuffer.wrap(new byte[] {1, 2, 3}));
        }
        assertThat(listing(disk)).last().asString().startsWith("damage at ");
    }

    /** A running node may delete a segment before or while it is read. */
    @Test
    void segmentsThatAreDeletedMeanwhileAreNotListed() throws IOException {
        WriteAheadLog log = withEntries(10).log();
        for (int index = 11; index <= 13; index++) {
            persist(log, 1, new Entry(index, 2, EntryType.COMMANDS, new byte[6000]));
        }
        List<String> segments = disk.list("wal");
        assertThat(segments).hasSize(4);
        Disk changing = new ReadOnlyDisk(disk) {
            @Override
            public DiskFile open(String path) throws IOException {
                DiskFile file = super.open(path);
                if (path.endsWith(segments.get(0))) {
                    disk.resize(path, SegmentHeader.BYTES + 100);
                    disk.delete(path);
                    disk.delete("wal/" + segments.get(1));
                }
                return file;
            }
        };
        assertThat(listing(changing))
                .contains("COMMANDS 12", "COMMANDS 13")
                .doesNotContain("COMMANDS 1", "COMMANDS 11")
                .noneMatch(line -> line.startsWith("damage"));
    }

    private static List<String> listing(Disk disk) throws IOException {
        List<String> found = new ArrayList<>();
        LogListing.read(disk, new LogListing.Listener() {
            @Override
            public boolean record(LogListing.LogRecord record) {
                found.add(record.kind() + " " + record.index());
                return true;
            }

            @Override
            public boolean damage(String file, long offset, String what) {
                found.add("damage at " + offset);
                return true;
            }
        });
        return found;
    }

    @Test
    void damagedFilesOfADeletedReplicaAreDeletedAtStart() throws IOException {
        Loaded node = withEntries(10);
        SnapshotFilesTest.write(node.snapshots(), new SnapshotId(1, new SnapshotPoint(6, 2)), new byte[100]);
        persist(node.log(), 1, new Deleted());
        disk.flipBit("snapshots/1/0000000000000006-0000000000000002.snap", 5, 5);
        Loaded restarted = restarted();
        assertThat(restarted.groups()).isEmpty();
        assertThat(disk.list("snapshots/1")).isEmpty();
        persist(restarted.log(), 1, NEXT);
        assertThat(restarted().groups()).containsExactly(Map.entry(1, PersistentState.of(NEXT)));
    }

    @Tag("check")
    @Test
    void aCrashBetweenTwoReplicasNeverMixesThem() throws IOException {
        Set<Object> seen = new HashSet<>();
        boolean crashed = true;
        for (int at = 1; crashed; at++) {
            for (int luck = 0; luck < 30; luck++) {
                MemoryDisk crashing = new MemoryDisk(31L * at + luck);
                PersistentState old = oldReplica(crashing);
                Loaded node = open(crashing);
                crashing.losePowerAfter(at);
                List<PersistentState> possible = new ArrayList<>(Arrays.asList(old, null));
                crashed = losesPower(() -> {
                    persist(node.log(), 1, new Deleted());
                    possible.remove(old);
                    node.snapshots().deleteAll(1);
                    node.log().forget(1);
                    node.log().append(1, NEXT);
                    possible.add(PersistentState.of(NEXT));
                    node.log().sync();
                    possible.remove(null);
                });
                PersistentState found =
                        openInSpiteOfCrashes(crashing, luck).groups().get(1);
                assertThat(found).as("crash at change %d, attempt %d", at, luck).isIn(possible);
                seen.add(String.valueOf(found));
                if (found == null) {
                    Loaded restarted = open(crashing);
                    persist(restarted.log(), 1, NEXT);
                    crashing.powerLoss();
                    assertThat(open(crashing).groups()).containsExactly(Map.entry(1, PersistentState.of(NEXT)));
                }
            }
        }
        assertThat(seen).as("the old one, none, and the new one").hasSize(3);
    }

    /**
     * Creates a replica with two snapshots and an unfinished file of a third one. Then the power fails, and the node
     * starts again. Returns the state of the replica.
     */
    private static PersistentState oldReplica(MemoryDisk disk) throws IOException {
        Loaded node = open(disk);
        node.log().append(1, OLD);
        node.log().append(1, new HardState(2, 3));
        node.log().append(1, new Entry(1, 2, EntryType.NOOP, new byte[0]));
        node.log().append(1, new Entry(2, 2, EntryType.NOOP, new byte[0]));
        persist(node.log(), 1, new Entry(3, 2, EntryType.COMMANDS, new byte[5000]));
        for (int index = 1; index <= 2; index++) {
            SnapshotFilesTest.write(node.snapshots(), new SnapshotId(1, new SnapshotPoint(index, 2)), new byte[10]);
            persist(node.log(), 1, new SnapshotPoint(index, 2));
        }
        node.snapshots().receive(new SnapshotId(1, new SnapshotPoint(9, 2)));
        disk.powerLoss();
        return open(disk).groups().get(1);
    }

    private static Loaded openInSpiteOfCrashes(MemoryDisk disk, int luck) throws IOException {
        for (int at = 1; ; at++) {
            if (luck % 3 == 0) {
                disk.killProcess();
            } else {
                disk.powerLoss();
            }
            disk.losePowerAfter(at);
            try {
                Loaded recovered = open(disk);
                disk.losePowerAfter(Long.MAX_VALUE / 2);
                return recovered;
            } catch (MemoryDisk.PowerLost again) {
                // the next round crashes one step later
            }
        }
    }

    private Loaded withEntries(int count) throws IOException {
        Loaded node = open();
        node.log().append(1, OLD);
        node.log().append(1, new HardState(2, 3));
        for (int index = 1; index <= count; index++) {
            node.log().append(1, new Entry(index, 2, EntryType.COMMANDS, new byte[] {(byte) index}));
        }
        node.log().sync();
        return node;
    }

    private Loaded restarted() throws IOException {
        disk.powerLoss();
        return open();
    }

    private Loaded open() throws IOException {
        return open(disk);
    }

    private static Loaded open(MemoryDisk disk) throws IOException {
        return NodeLoader.open(disk, OPTIONS, 1000, new Random(disk.changes()));
    }
}
