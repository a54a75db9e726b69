package io.ringleader.lab.sim.check;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** A failure of liveness, with the facts by which a {@link KnownFault} recognises it. No case may describe a failure of safety. */
sealed interface Delay {
    /**
     * Partitions do not serve, although the nodes of the core are a healthy majority.
     *
     * @param leaders by failing partition: its leader when the commands were sent
     * @param answers what the failed commands have got
     */
    record NoService(Set<Integer> core, Map<Integer, Integer> leaders, List<String> answers) implements Delay {}

    /**
     * An answer has come after its limit.
     *
     * @param longestPieceMillis the longest part of the wait in which the gateway has restarted no timeout for a piece
     */
    record LateAnswer(long limitMillis, long longestPieceMillis) implements Delay {}
}
