package io.ringleader.lab.sim;

/**
 * The situation of a run. It decides which errors and delays are allowed. All modes have the same checks of safety.
 * Except on an ordinary day, each documented error is allowed, and each answer must come within the manual's time limit.
 */
enum Mode {
    /**
     * See {@link OrdinaryDay}. Before the fault, each command must succeed within 1 s, and popular items must stay in a
     * cache that is 85 % full. The only allowed error is "busy" for several large open transactions. After the fault,
     * the other nodes and all healthy proxies must serve each partition that has a quorum within 4 s.
     *
     * <p>If the fault kills or restarts one of at least three replicas, and reads use "index", proxies must answer
     * commands for uncontended keys within 500 ms. This is a check of {@linkplain FailureKind#TIMING timing}, and it
     * continues during the {@link Restarts}. The seeds 9, 29, 49 and so on test this case.
     */
    ORDINARY_DAY,
    /**
     * Too many clients, and no fault. Together they must get half the throughput of a lone client, and errors must end
     * within two command timeouts after the load.
     */
    OVERLOAD,
    /**
     * See {@link SlowCluster}. Messages between nodes take 300 to 1,000 ms, or each node runs for only 10 or 30 ms
     * between stalls of up to 1.8 s. The seeds 19, 39 and so on are such runs.
     */
    SLOW_CLUSTER,
    /**
     * All faults and sizes, for 1 to 24 s. Most seeds are short storms in small clusters. After a long storm, a healed
     * majority must serve within ten election timeouts, or 15 s in hard cases such as slow disks. It gets extra time
     * to load snapshots, to resolve host names, and for 30 syncs.
     */
    STORM
}
