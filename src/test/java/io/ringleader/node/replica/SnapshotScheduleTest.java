package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SnapshotScheduleTest {
    private static final long PIECE_BYTES = 1 << 20;
    private static final long SNAPSHOT_BYTES = 3 * PIECE_BYTES;
    private static final long LOG_MAX_BYTES = SNAPSHOT_BYTES / Limits.SNAPSHOT_BYTES_PER_LOG_BYTE;
    private static final long REST_MAX_NANOS = PIECE_BYTES * SnapshotSchedule.REST_NANOS_PER_BYTE;

    private final SnapshotSchedule<String> schedule = new SnapshotSchedule<>();
    /** For each partition, the length of its log divided by the limit. */
    private final Map<String, Double> logs = new TreeMap<>();

    private Optional<String> begin(long nowNanos) {
        return schedule.begin(logs.keySet(), logs::get, nowNanos);
    }

    @Test
    void theLongestLogGetsTheNextSnapshot() {
        logs.putAll(Map.of("a", 1.1, "b", 1.3, "c", 1.2));
        assertThat(begin(0)).contains("b");
        logs.put("b", 0.0);
        assertThat(begin(0)).isEmpty();
        schedule.written(0, true);
        assertThat(begin(0)).contains("c");
    }

    @Test
    void aLogAtItsLimitIsSnapshotted() {
        logs.put("a", 0.99);
        assertThat(begin(0)).isEmpty();
        logs.put("a", 1.0);
        assertThat(begin(0)).contains("a");
    }

    @Test
    void onlyALogOfLargeCommandsMayGrowAsLongAsItsSnapshot() {
        schedule.logged(1_000_000, 100);
        assertThat(schedule.bytesPerLogByte()).isOne();
        schedule.logged(100_000, 1_000);
        assertThat(schedule.bytesPerLogByte()).isEqualTo(2);
    }

    private void takeSnapshotThenLog(long bytes, int commands) {
        logs.put("a", 1.0);
        begin(0);
        schedule.written(SNAPSHOT_BYTES, true);
        schedule.logged(bytes, commands);
    }

    @Test
    void withLargeCommandsTheLogGetsFourTimesTheBytesOfASmallSnapshot() {
        takeSnapshotThenLog(4 * SNAPSHOT_BYTES - 1, 25);
        assertThat(schedule.isInGap(4 << 20, Long.MAX_VALUE, 0)).isTrue();
        schedule.logged(1, 1);
        assertThat(schedule.isInGap(4 << 20, Long.MAX_VALUE, 0)).isFalse();
    }

    @Test
    void theGapEndsEvenIfClientsStopWriting() {
        takeSnapshotThenLog(500_000, 1);
        assertThat(schedule.isInGap(4 << 20, Long.MAX_VALUE, 4 * SNAPSHOT_BYTES * SnapshotSchedule.REST_NANOS_PER_BYTE))
                .isFalse();
    }

    @Test
    void theGapIsAtMostEightTimesTheLimitOfALog() {
        takeSnapshotThenLog(800_000, 2);
        assertThat(schedule.isInGap(100_000, Long.MAX_VALUE, 0)).isFalse();
    }

    @Test
    void aDiskWithLittleSpaceGetsNoGap() {
        takeSnapshotThenLog(500_000, 1);
        assertThat(schedule.isInGap(4 << 20, SNAPSHOT_BYTES, 0)).isFalse();
    }

    @Test
    void smallCommandsCauseNoGap() {
        takeSnapshotThenLog(500_000, 5_000);
        assertThat(schedule.isInGap(4 << 20, Long.MAX_VALUE, 0)).isFalse();
    }

    /** Time stands still, so a rest ends only because of new log entries. */
    @Test
    void partitionsWithEqualWritesTakeTurns() {
        List<Long> begins = new ArrayList<>();
        List.of("a", "b", "c", "d", "e").forEach(partition -> logs.put(partition, 0.0));
        long stepBytes = LOG_MAX_BYTES / 1_000;
        String writing = null;
        long written = 0;
        for (long logged = 0; logged < 50 * LOG_MAX_BYTES; logged += stepBytes) {
            schedule.logged(stepBytes, 1);
            logs.replaceAll((partition, length) -> length + (double) stepBytes / LOG_MAX_BYTES / logs.size());
            assertThat(logs.values()).allMatch(length -> length < Limits.LOG_GROWTH_MAX);
            Optional<String> begun = begin(0);
            if (begun.isPresent()) {
                begins.add(logged);
                writing = begun.get();
                written = 0;
            }
            if (writing != null && !schedule.isResting(0)) {
                written += PIECE_BYTES;
                schedule.written(written, written == SNAPSHOT_BYTES);
                if (written == SNAPSHOT_BYTES) {
                    double sinceBegun = (double) (logged - begins.getLast()) / LOG_MAX_BYTES;
                    logs.put(writing, sinceBegun / logs.size());
                    writing = null;
                }
            }
        }
        assertThat(begins).hasSizeGreaterThan(40);
        for (int i = 1; i < begins.size(); i++) {
            assertThat(begins.get(i) - begins.get(i - 1))
                    .as("logged by the node from snapshot %d to the next", i)
                    .isBetween(LOG_MAX_BYTES * 85 / 100, LOG_MAX_BYTES * 3 / 2);
        }
    }

    @Test
    void aRestEndsAfterAWhileWithoutWrites() {
        logs.put("a", 1.0);
        begin(0);
        schedule.written(PIECE_BYTES, false);
        assertThat(schedule.isResting(REST_MAX_NANOS - 1)).isTrue();
        assertThat(schedule.isResting(REST_MAX_NANOS)).isFalse();
    }

    @Test
    void aLogAtTwiceItsLimitIsNotKeptWaitingByRests() {
        logs.putAll(Map.of("a", 1.0, "b", 0.5));
        assertThat(begin(0)).contains("a");
        schedule.written(PIECE_BYTES, false);
        logs.put("b", 1.99);
        assertThat(begin(0)).isEmpty();
        assertThat(schedule.isResting(0)).isTrue();
        logs.put("b", 2.0);
        assertThat(begin(0)).isEmpty();
        assertThat(schedule.isResting(0))
                .as("the snapshot does not rest, so that the long log is next")
                .isFalse();
        schedule.written(0, true);
        assertThat(begin(0)).contains("b");
    }

    @Test
    void aFailedSnapshotDoesNotBlockOtherPartitions() {
        logs.putAll(Map.of("a", 3.0, "b", 1.0));
        assertThat(begin(0)).contains("a");
        schedule.failed(0);
        assertThat(begin(0)).contains("b");
        schedule.written(0, true);
        logs.put("b", 0.0);
        assertThat(begin(SnapshotSchedule.RETRY_NANOS - 1)).isEmpty();
        assertThat(begin(SnapshotSchedule.RETRY_NANOS)).contains("a");
    }
}
