package io.ringleader.lab.sim.workload;

/**
 * How the clients of one run behave.
 *
 * @param keys how many keys are in use at a time; at least one of each partition
 * @param pipelineMax how many commands one client may send without waiting for the answers
 * @param commandsPerSecond the approximate rate of all clients together
 * @param commandsMax how many commands all clients together may send in the whole run
 * @param itemMaxBytes the largest value that the cluster accepts
 * @param valueMaxBytes the largest value that clients normally store; a few values are about as large as
 *     {@code itemMaxBytes}
 * @param flushes how many {@code flush_all} commands the clients may send in the whole run
 * @param plansFlushes whether some flushes are set to take effect some seconds later
 * @param flushSpanMillis the time from the beginning of the run within which the clients begin all flushes
 * @param usesUnixTimes whether clients also give expiry times as Unix times. A node converts these by its wall clock,
 *     so the wall clocks must be right
 */
public record Mix(
        int clients,
        int keys,
        int pipelineMax,
        int commandsPerSecond,
        int commandsMax,
        int itemMaxBytes,
        int valueMaxBytes,
        int flushes,
        boolean plansFlushes,
        int flushSpanMillis,
        boolean usesUnixTimes) {}
