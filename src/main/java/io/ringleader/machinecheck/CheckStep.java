package io.ringleader.machinecheck;

/**
 * A call of the script of a {@code StateMachineCheck}, or a fault. Replica A gets only the calls, and replica B also
 * suffers the faults.
 *
 * @param index the log index of a command. The commands of the script have even indexes, so that a copy fits between them
 * @param bytes the command or question. A copy has the same array as its original
 * @param mayRepeat whether the program repeats this command after {@code UNKNOWN}
 * @param isOnlyAtA whether replica B misses this call
 */
record CheckStep(Kind kind, long index, byte[] bytes, boolean mayRepeat, boolean isOnlyAtA) {
    enum Kind {
        APPLY,
        QUERY,
        /** B saves a snapshot. */
        SAVE,
        /** B saves a snapshot, and a new machine loads it. */
        RESTART,
        /** The used machine of B loads the snapshot of A. */
        INSTALL,
        /** B applies an earlier command again. */
        COPY
    }

    static CheckStep of(Kind fault) {
        return new CheckStep(fault, 0, new byte[0], false, false);
    }

    CheckStep onlyAtA() {
        return new CheckStep(kind, index, bytes, mayRepeat, true);
    }

    CheckStep copyAt(long laterIndex) {
        return new CheckStep(Kind.COPY, laterIndex, bytes, false, false);
    }

    boolean isCall() {
        return kind == Kind.APPLY || kind == Kind.QUERY;
    }

    boolean isCopyOf(CheckStep original) {
        return kind == Kind.COPY && original.kind == Kind.APPLY && bytes == original.bytes;
    }
}
