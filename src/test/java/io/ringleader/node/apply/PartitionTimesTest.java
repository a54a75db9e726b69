package io.ringleader.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.loop.Clock;
import org.junit.jupiter.api.Test;

/** Tests what a node knows about the time of a partition. The test sets the clocks of the machine. */
class PartitionTimesTest {
    private static final long STAMP = 1_700_000_000_000L;

    private long monotonicMillis = 5_000;
    /** The process stands still for this long before each reading of the monotonic clock. */
    private long pauseMillis;

    private long wallMillis = 1_000;
    private final Clock machine = new Clock() {
        @Override
        public long monotonicNanos() {
            monotonicMillis += pauseMillis;
            return monotonicMillis * 1_000_000;
        }

        @Override
        public long wallMillis() {
            return wallMillis;
        }
    };
    private final PartitionTimes times = new PartitionTimes(2, machine);

    private void pass(long millis) {
        for (long left = millis; left > 0; left -= 1_000) {
            monotonicMillis += Math.min(left, 1_000);
            times.readClock();
        }
    }

    /** An entry of partition 0 arrives, and is applied at the same moment. */
    private void applyAtOnce(long stampMillis, boolean ownStamp) {
        times.applied(0, stampMillis, new PartitionTimes.Stamp(stampMillis, times.passedMillis()), ownStamp);
    }

    @Test
    void timeGoesOnFromTheLastStamp() {
        applyAtOnce(STAMP, false);
        pass(90_500);
        assertThat(times.millis(0)).isEqualTo(STAMP + 90_500);
        assertThat(times.millis(1)).isEqualTo(PartitionTimes.BEGIN_MILLIS + 90_500);
    }

    @Test
    void aPauseOfTheProcessCountsOnce() {
        long beganMillis = monotonicMillis;
        pauseMillis = 1_000;
        times.readClock();
        pauseMillis = 0;
        assertThat(times.passedMillis()).isEqualTo(monotonicMillis - beganMillis);
    }

    @Test
    void theWallClockDoesNotMatter() {
        applyAtOnce(STAMP, false);
        wallMillis += 7_200_000;
        assertThat(times.millis(0)).isEqualTo(STAMP);
        wallMillis = STAMP + 7_200_000;
        assertThat(times.millis(0)).isEqualTo(STAMP);
    }

    @Test
    void aStampOfAnotherLeaderCountsEvenIfItIsEarlier() {
        applyAtOnce(STAMP, false);
        pass(10_000);
        applyAtOnce(STAMP + 9_000, false);
        assertThat(times.millis(0)).isEqualTo(STAMP + 9_000);
    }

    @Test
    void aLeaderDoesNotLoseTheTimeItsEntryTook() {
        applyAtOnce(STAMP, false);
        pass(10_000);
        applyAtOnce(STAMP + 9_000, true);
        assertThat(times.millis(0)).isEqualTo(STAMP + 10_000);
    }

    @Test
    void aJumpOfTheMonotonicClockCountsForThreeSeconds() {
        applyAtOnce(STAMP, false);
        monotonicMillis += 3_600_000;
        assertThat(times.millis(0)).isEqualTo(STAMP + 3_000);
        times.readClock();
        pass(1_000);
        assertThat(times.millis(0)).isEqualTo(STAMP + 4_000);
    }

    @Test
    void timeGoesOnFromTheArrivalOfAnEntryEvenIfItIsAppliedLater() {
        long arrivedMillis = times.passedMillis();
        pass(2_000);
        times.applied(0, STAMP, new PartitionTimes.Stamp(STAMP, arrivedMillis), false);
        assertThat(times.millis(0)).isEqualTo(STAMP + 2_000);
    }

    @Test
    void timeDoesNotGoBackWhenAnOldEntryIsAppliedAfterNewerEntriesHaveArrived() {
        pass(20_000);
        times.applied(0, STAMP, new PartitionTimes.Stamp(STAMP + 20_000, times.passedMillis()), false);
        assertThat(times.millis(0)).isEqualTo(STAMP + 20_000);
    }

    @Test
    void theTimeIsNeverBeforeAnAppliedStamp() {
        times.applied(0, STAMP, new PartitionTimes.Stamp(STAMP - 2_000, times.passedMillis()), false);
        assertThat(times.millis(0)).as("after an entry with a lower stamp").isEqualTo(STAMP);
        applyAtOnce(STAMP + 5_000, true);
        assertThat(times.millis(0)).as("after an own entry").isEqualTo(STAMP + 5_000);
    }

    @Test
    void theTimeIsNeverBeforeItsBeginning() {
        times.applied(0, 1, new PartitionTimes.Stamp(1, times.passedMillis()), false);
        assertThat(times.millis(0)).isEqualTo(PartitionTimes.BEGIN_MILLIS);
    }
}
