package io.ringleader.lab.sim.check;

/** A failure of liveness, with the facts by which a {@link KnownFault} recognises it. No case may describe a failure of safety. */
sealed interface Delay {
    /**
     * An answer has come after its limit.
     *
     * @param longestPieceMillis the longest part of the wait in which the gateway has restarted no timeout for a piece
     */
    record LateAnswer(long limitMillis, long longestPieceMillis) implements Delay {}
}
