package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.loop.Clock;
import io.ringleader.node.apply.PartitionTimes;
import io.ringleader.node.peer.ClockDifferences;
import io.ringleader.node.peer.ClockDifferences.Reading;
import org.junit.jupiter.api.Test;

/** Node 2 is new, and node 3 is of release 0.1.0. The time of the partition is years behind the wall clocks. */
class OlderClockTest {
    private static final long HOUR_MILLIS = 3_600_000;

    private final VirtualWorld world = new VirtualWorld(1, 0);
    private final Clock clock = new Clock() {
        @Override
        public long monotonicNanos() {
            return world.monotonicNanos();
        }

        @Override
        public long wallMillis() {
            return PartitionTimes.BEGIN_MILLIS + 50_000 * HOUR_MILLIS + world.wallMillis();
        }
    };
    private final PartitionTimes times = new PartitionTimes(1, clock);
    private final ClockDifferences clocks = new ClockDifferences(clock, times);

    private void passWithOlderNode(int seconds) {
        for (int i = 0; i < seconds; i++) {
            world.runMillis(1_000);
            times.look();
            clocks.setOlderNodes(true);
        }
    }

    private void olderNodeSends(long stampMillis) {
        clocks.read(3, new Reading(stampMillis, clock.wallMillis(), true));
    }

    @Test
    void theTimeOfAnOlderNodeCounts() {
        olderNodeSends(clock.wallMillis() + HOUR_MILLIS);
        passWithOlderNode(2);
        assertThat(times.millis(0)).isEqualTo(clock.wallMillis() + HOUR_MILLIS);
    }

    @Test
    void timeDoesNotJumpWhenAnOlderNodeReturns() {
        olderNodeSends(clock.wallMillis());
        passWithOlderNode(600);
        long beforeMillis = times.millis(0);
        olderNodeSends(clock.wallMillis());
        assertThat(times.millis(0)).isEqualTo(beforeMillis);
    }

    @Test
    void oneWallClockThatIsAheadEndsNothingWhileTheOlderNodeIsDown() {
        passWithOlderNode(1);
        clocks.read(2, new Reading(0, clock.wallMillis() + HOUR_MILLIS, false));
        assertThat(times.millis(0)).isEqualTo(clock.wallMillis());
    }

    @Test
    void afterTheUpgradeNoWallClockCounts() {
        passWithOlderNode(1);
        clocks.setOlderNodes(false);
        assertThat(times.millis(0)).isEqualTo(PartitionTimes.BEGIN_MILLIS + 1_000);
    }
}
