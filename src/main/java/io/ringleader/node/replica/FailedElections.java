package io.ringleader.node.replica;

/**
 * Counts the terms of a partition that have begun since it last had a leader. Suppose each sync takes longer than the
 * election timeout: then each candidate would give up before the votes for it are on disk. So from the second such term
 * on, the voters wait longer and longer.
 */
final class FailedElections {
    /** The first voter waits for at most this many more election timeouts. */
    private static final int TIMEOUTS_MAX = 8;

    private long term;
    private int termsWithoutLeader;

    FailedElections(long term) {
        this.term = term;
    }

    /** Called when this replica has a leader. */
    void onLeader(long ledTerm) {
        term = ledTerm;
        termsWithoutLeader = 0;
    }

    /** Returns for how many more election timeouts the first voter waits: 0 at first, then 1, 2, 4 and so on. */
    int timeouts(long presentTerm) {
        if (presentTerm != term && timeouts() < TIMEOUTS_MAX) {
            termsWithoutLeader++;
        }
        term = presentTerm;
        return timeouts();
    }

    private int timeouts() {
        return (1 << termsWithoutLeader) / 4;
    }
}
