package io.ringleader.lab.modelcheck;

/** Events that may happen only a few times on each path. Without this limit, the number of states would be infinite. */
enum Budget {
    PROPOSALS,
    CRASHES,
    /** A heartbeat interval passes at a leader. */
    TICKS,
    /** An election timeout passes at a leader that receives no messages. */
    SILENCES,
    /** A message is delivered and stays in the network. */
    DUPLICATES,
    SNAPSHOTS,
    READS,
    TRANSFERS,
    RECONNECTS,
    /** A node that does not lead receives a read. */
    FOLLOWER_READS,
    /** A leader is asked to change the voters. */
    CHANGES,
    /** A node learns which replica another node has. */
    MEETINGS,
    /** A disk is lost for good, and the server with it. */
    LOSSES,
    /** A node reports its term for a read of another node. The report may arrive at any later time. */
    REPORTS,
    /** A node receives a term report, and reads with it. */
    REPORTED_READS;

    private static final int BITS = 4;
    static final int MAX = (1 << BITS) - 1;

    int used(long counters) {
        return (int) (counters >>> (BITS * ordinal())) & MAX;
    }

    long use(long counters) {
        return counters + (1L << (BITS * ordinal()));
    }
}
