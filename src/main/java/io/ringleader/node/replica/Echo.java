package io.ringleader.node.replica;

import java.util.Map;

/**
 * Measures a round trip between two nodes, and spreads what the sender has measured. See {@link SlowNodes}.
 *
 * @param askedNanos the time on the clock of the node that has asked
 * @param lateMillis the nodes that are slow for the sender, each with its lag or with {@link #UNREACHED}
 */
public record Echo(boolean isAnswer, long askedNanos, Map<Integer, Integer> lateMillis) {
    /** The first version of the protocol with this message. */
    public static final int VERSION = 17;

    static final int UNREACHED = Integer.MAX_VALUE;
}
