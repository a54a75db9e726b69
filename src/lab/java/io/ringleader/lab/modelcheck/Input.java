package io.ringleader.lab.modelcheck;

/** An event at one node, with an argument. Both are in one int, because there are millions of events. */
enum Input {
    /** The argument is a message's number. */
    RECEIVE,
    /** The election timer of a node that does not lead fires. */
    TIMEOUT,
    /**
     * The shortest election timeout passes without a message of a leader. The node's own timeout is longer and has not
     * expired.
     */
    QUIET,
    /** The server starts an election at once, without a preliminary vote, as if a leader had asked it to. */
    CAMPAIGN,
    TICK,
    SILENCE,
    PROPOSE,
    /** The argument is the number of the read. */
    READ,
    /** The argument is the node that has a read, and asks for a term report. */
    REPORT,
    /** The argument is the number of a {@link ModelNode.ReportedRead}. */
    REPORTED_READ,
    /** The argument is the target. */
    TRANSFER,
    SNAPSHOT,
    /** The argument is the other node. */
    RECONNECT,
    /** The argument is the number of a {@link ModelNode.Change}. */
    CHANGE,
    /** The argument is the number of the status that another server reports. */
    MEET,
    /** The first waiting batch of writes becomes durable, and the messages that waited for it are sent. */
    PERSIST,
    /** The argument is the number of waiting writes that reached the disk. */
    CRASH,
    RESTART,
    /** The disk is lost, and the server with it. */
    LOSE;

    private static final int SHIFT = 24;
    private static final Input[] ALL = values();

    int with(int argument) {
        return ordinal() << SHIFT | argument;
    }

    /**
     * Returns the input with which this node starts an election. The first node is 0. The argument of the input is the
     * sender of the TimeoutNow, which may be any other node.
     */
    static int campaign(int node) {
        return CAMPAIGN.with(node == 0 ? 2 : 1);
    }

    static Input of(int code) {
        return ALL[code >>> SHIFT];
    }

    static int argument(int code) {
        return code & ((1 << SHIFT) - 1);
    }
}
