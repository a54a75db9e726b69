package io.ringleader.node.replica;

import io.ringleader.loop.Clock;
import io.ringleader.node.Servers;

/**
 * Decides how long the preferred leader of a partition must have been caught up before it gets the leadership back.
 * Usually, five seconds are enough. But each time the preferred leader is replaced again within ten minutes, this time
 * doubles, up to five minutes.
 *
 * <p>Suppose the preferred leader stops for a second every 20 seconds, because its machine is overloaded. After each
 * stop, clients wait until another node is elected. Without this rule, the preferred leader would get the leadership
 * back each time, and clients would wait again and again.
 */
final class Probation {
    private static final long SECOND_NANOS = 1_000 * Clock.NANOS_PER_MILLI;
    static final long MIN_NANOS = 5 * SECOND_NANOS;
    static final long MAX_NANOS = 300 * SECOND_NANOS;
    static final long MEMORY_NANOS = 600 * SECOND_NANOS;
    private static final long NEVER = Long.MIN_VALUE / 2;

    private int lastLeader = Servers.NO_NODE;
    private long replacedNanos = NEVER;
    private long nanos = MIN_NANOS;

    /**
     * Called when the partition has another leader.
     *
     * @param leader the node of the leader; {@link Servers#NO_NODE} if none is known
     */
    void onLeader(int leader, int preferred, long nowNanos) {
        if (leader == Servers.NO_NODE) {
            return;
        }
        if (lastLeader == preferred && leader != preferred) {
            nanos = nowNanos - replacedNanos < MEMORY_NANOS ? Math.min(2 * nanos, MAX_NANOS) : MIN_NANOS;
            replacedNanos = nowNanos;
        }
        lastLeader = leader;
    }

    long nanos() {
        return nanos;
    }
}
