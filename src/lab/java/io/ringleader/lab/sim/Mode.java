package io.ringleader.lab.sim;

/** The situation of a run. It decides which errors and delays are allowed. All modes have the same checks of safety. */
enum Mode {
    /** See {@link OrdinaryDay}. */
    ORDINARY_DAY,
    /** Too many clients, and no fault. Errors are allowed, but successes have a floor, and errors end with the load. */
    OVERLOAD,
    /** See {@link SlowCluster}. */
    SLOW_CLUSTER,
    /** All faults and sizes. Any documented error is allowed if it comes in time. A healed majority must serve. */
    STORM
}
