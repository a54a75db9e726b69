package io.ringleader.lab.sim.workload;

/**
 * A request that a client has sent.
 *
 * @param operations the numbers that identify the request's operations in the history
 * @param silent how many commands directly before this request may get no answer, because they are quiet or have
 *     {@code noreply}
 */
record Sent(ClientRequest request, int[] operations, long sentMillis, int silent) {
    @Override
    public String toString() {
        return Dialect.describe(request) + " sent at " + sentMillis + " ms";
    }
}
