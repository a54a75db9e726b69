package io.ringleader.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.HardState;
import io.ringleader.storage.wal.LogPositions.Position;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a log knows about segments that it has deleted before its start. */
class LogPositionsTest {
    private final Random salts = new Random(1);
    private final MemoryDisk original = new MemoryDisk(1);
    private MemoryDisk copy;
    private Position later;
    private long term;

    @BeforeEach
    void copyAndContinue() throws IOException {
        try (WriteAheadLog log = open(original)) {
            log.append(0, new Created(1, new Configuration(0, List.of(1L), List.of())));
            log.sync();
        }
        copy = original.copy(2);
        later = restart(original, 1).newest();
    }

    private WriteAheadLog open(MemoryDisk disk) throws IOException {
        return WriteAheadLog.open(disk, "wal", new WriteAheadLog.Options(12 << 10, 1 << 20), salts, group -> 0)
                .log();
    }

    private LogPositions restart(MemoryDisk disk, int times) throws IOException {
        LogPositions positions = null;
        for (int i = 0; i < times; i++) {
            try (WriteAheadLog log = open(disk)) {
                log.append(0, new HardState(++term, HardState.NOBODY));
                log.sync();
                log.deleteObsoleteSegments();
                positions = log.positions();
            }
        }
        return positions;
    }

    @Test
    void aCopyLacksTheLaterPositionEvenAfterManyRestarts() throws IOException {
        assertThat(restart(copy, SegmentHeader.EARLIER_MAX).lacks(later)).isTrue();
    }

    @Test
    void theOriginalNeverLacksItsOwnPosition() throws IOException {
        for (int i = 0; i < 2 * SegmentHeader.EARLIER_MAX; i++) {
            assertThat(restart(original, 1).lacks(later)).isFalse();
        }
    }
}
