package io.ringleader.lab.sim.workload;

import java.util.Locale;

/**
 * The types of commands. For each type, a run counts how often commands succeeded, failed, or had an unknown outcome.
 */
enum Kind {
    GET,
    GETS,
    GAT,
    GATS,
    SET,
    ADD,
    REPLACE,
    CAS,
    APPEND,
    PREPEND,
    DELETE,
    INCR,
    DECR,
    TOUCH,
    FLUSH_ALL,
    MG,
    MS,
    MD,
    MA,
    BINARY_GET,
    BINARY_GAT,
    BINARY_SET,
    BINARY_ADD,
    BINARY_REPLACE,
    BINARY_APPEND,
    BINARY_PREPEND,
    BINARY_DELETE,
    BINARY_INCREMENT,
    BINARY_DECREMENT,
    BINARY_TOUCH;

    /** Returns whether the command may find no item, or an item that does not allow the command. */
    boolean canFail() {
        return this != SET && this != FLUSH_ALL;
    }

    boolean isWrite() {
        return this != GET && this != GETS && this != BINARY_GET;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace("binary_", "binary ");
    }
}
