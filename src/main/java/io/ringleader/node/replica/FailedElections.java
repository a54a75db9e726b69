package io.ringleader.node.replica;

/**
 * Makes the voters of a partition wait longer after each term without a leader. Suppose each sync takes longer than
 * the election timeout. Without this wait, each candidate would give up before the votes for it are on disk.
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

    /**
     * Counts the present term, and returns how many more election timeouts the first voter waits. The result is 0 in the
     * first term without a leader, and 1, 2, 4 and so on in the following terms.
     */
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
