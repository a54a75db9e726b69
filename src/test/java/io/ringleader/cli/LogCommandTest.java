package io.ringleader.cli;

import static io.ringleader.storage.Storage.openLog;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.FileDisk;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogCommandTest extends CommandHarness {
    /** The random bits of a server id. Its lowest 16 bits are the id of the node. */
    private static final long RANDOM = 0x7123_4567_89ab_0000L;

    private static final List<Long> OLD = List.of(RANDOM + 1, RANDOM + 2, RANDOM + 3);
    private static final List<Long> NEW = List.of(RANDOM + 1, RANDOM + 2, RANDOM + 4);

    @TempDir
    Path directory;

    @Test
    void everyKindOfRecordIsPrinted() throws IOException {
        WriteAheadLog.Options options = new WriteAheadLog.Options(64 << 10, 1 << 10);
        try (WriteAheadLog log = openLog(new FileDisk(directory), options, 1).log()) {
            for (Durable record : List.of(
                    new Created(RANDOM + 2, new Configuration(1, OLD)),
                    new HardState(3, RANDOM + 1),
                    new HardState(4, HardState.NOBODY),
                    new SnapshotPoint(0, 0),
                    new Entry(1, 4, EntryType.NOOP, new byte[0]),
                    new Entry(2, 4, EntryType.CONFIGURATION, new Configuration(2, OLD, NEW).encode()),
                    new Deleted())) {
                log.append(7, record);
            }
            log.append(8, new Created(RANDOM + 2, Configuration.NONE));
            log.sync();
        }

        assertThat(run("log", directory.toString())).isZero();

        assertThat(out.toString().lines().skip(1).map(line -> line.substring("      4096  ".length())))
                .containsExactly(
                        "partition 7    replica begins: voters are nodes [1, 2, 3]",
                        "partition 7    term 3, votes for node 1",
                        "partition 7    term 4",
                        "partition 7    no snapshot yet",
                        "partition 7    entry 1 of term 4: begins the term",
                        "partition 7    entry 2 of term 4: voters are nodes [1, 2, 3], and also [1, 2, 4]",
                        "partition 7    replica has ended",
                        "partition 8    replica begins: it does not vote yet",
                        "stopped cleanly");
    }
}
