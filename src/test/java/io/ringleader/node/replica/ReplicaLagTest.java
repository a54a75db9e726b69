package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.loop.Clock;
import io.ringleader.raft.Message;
import io.ringleader.raft.SnapshotPoint;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class ReplicaLagTest {
    private static final long TICK_NANOS = 100 * Clock.NANOS_PER_MILLI;

    private final ReplicaLag lag = new ReplicaLag();
    private long ticks;

    private static Message commit(long index) {
        return new Message.AppendEntries(1, 2, 1, 0, 0, List.of(), index);
    }

    private static Message heartbeat(long term) {
        return new Message.Heartbeat(1, 2, term, 0, 0);
    }

    /** Each tick has one message. Both functions get the number of the tick. Returns whether the lag is short at the end. */
    private boolean run(int count, LongFunction<Message> message, LongUnaryOperator applied) {
        for (int i = 0; i < count; i++) {
            ticks++;
            lag.onMessage(message.apply(ticks), applied.applyAsLong(ticks), ticks * TICK_NANOS);
            lag.tick(applied.applyAsLong(ticks), false, ticks * TICK_NANOS);
        }
        return lag.isShort(ticks * TICK_NANOS);
    }

    private void idleAtIndexFive() {
        run(1, _ -> commit(5), _ -> 5);
        run(100, _ -> heartbeat(1), _ -> 5);
    }

    @Test
    void aFollowerThatIsAlwaysAFewEntriesBehindHasAShortLag() {
        run(10, ReplicaLagTest::commit, tick -> tick - 3);
        for (int i = 0; i < 100; i++) {
            assertThat(run(1, ReplicaLagTest::commit, tick -> tick - 3)).isTrue();
        }
    }

    @Test
    void aFollowerThatAppliesTooSlowlyHasALongLag() {
        assertThat(run(100, ReplicaLagTest::commit, tick -> tick / 2)).isFalse();
    }

    @Test
    void anIdleFollowerHasAMomentToApplyANewEntry() {
        idleAtIndexFive();
        assertThat(run(15, _ -> commit(6), _ -> 5)).isTrue();
        assertThat(run(10, _ -> heartbeat(1), _ -> 5)).isFalse();
    }

    @Test
    void aFollowerThatReceivesASnapshotHasALongLag() {
        idleAtIndexFive();
        Message chunk = new Message.InstallSnapshot(1, 2, 1, new SnapshotPoint(90, 1), 0, new byte[1], false);
        assertThat(run(1, _ -> chunk, _ -> 5)).isFalse();
        assertThat(run(5, _ -> heartbeat(1), _ -> 90)).isFalse();
        assertThat(run(3, _ -> commit(95), _ -> 95)).isTrue();
    }

    @Test
    void aFollowerWithAGapInItsLogHasALongLag() {
        idleAtIndexFive();
        assertThat(run(1, _ -> new Message.AppendEntries(1, 2, 1, 90, 1, List.of(), 90), _ -> 5))
                .isFalse();
        assertThat(run(5, _ -> heartbeat(1), _ -> 5)).isFalse();
        assertThat(run(2, _ -> heartbeat(1), _ -> 90)).isTrue();
    }

    @Test
    void oldEntriesProveNothingAfterAPause() {
        idleAtIndexFive();
        ticks += 600;
        assertThat(run(3, _ -> commit(5), _ -> 5)).isFalse();
        assertThat(run(25, _ -> commit(5), _ -> 5)).isTrue();
    }

    @Test
    void leadingProvesNothingAfterAPause() {
        for (long tick : List.of(1L, 600L, 601L)) {
            lag.tick(5, true, tick * TICK_NANOS);
            assertThat(lag.isShort(tick * TICK_NANOS)).isEqualTo(tick == 1);
        }
    }

    @Test
    void heartbeatsProveNothingAfterAStart() {
        assertThat(run(5, _ -> heartbeat(1), _ -> 5)).isFalse();
    }

    @Test
    void heartbeatsProveNothingAfterASilence() {
        idleAtIndexFive();
        ticks += 30;
        assertThat(run(5, _ -> heartbeat(1), _ -> 5)).isFalse();
    }

    @Test
    void heartbeatsOfANewLeaderProveNothing() {
        idleAtIndexFive();
        assertThat(run(25, _ -> heartbeat(2), _ -> 5)).isFalse();
    }
}
