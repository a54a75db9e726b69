package io.ringleader.store.command;

/**
 * The codes of results. Snapshots contain the results that a partition remembers for repeated batches, so the meaning
 * of a code must never change.
 */
public final class Result {
    public static final byte STORED = 1;
    /** The condition of add, replace, append or prepend was not met, or an append would make the value too large. */
    public static final byte NOT_STORED = 2;
    /** The item has changed since the cas id was read. */
    public static final byte EXISTS = 3;

    public static final byte NOT_FOUND = 4;
    public static final byte DELETED = 5;
    public static final byte TOUCHED = 6;
    public static final byte OK = 7;
    /** A get or gat found an item. After this code come the item's key, flags, cas id and value. */
    public static final byte VALUE = 8;
    /** A command that reads an item found nothing. */
    public static final byte MISS = 9;
    /** An incr or decr succeeded. After this code comes the new number, unsigned. */
    public static final byte NUMBER = 10;
    /** The value is larger than an item may be. Nothing changed, except with {@link Options#REMOVE_IF_REFUSED}. */
    public static final byte TOO_LARGE = 11;
    /**
     * There is no room in the partition, or in the results of the batch. Nothing changed, except with
     * {@link Options#REMOVE_IF_REFUSED}.
     */
    public static final byte OUT_OF_MEMORY = 12;
    /** An incr or decr found a value that is not a number. */
    public static final byte NON_NUMERIC = 13;

    /** A general operation succeeded. After this code come the {@link ResultBits} of the item. */
    public static final byte ITEM = 14;
    /**
     * A fetch without the log has found an item that is marked stale, and no client has won the right to renew it yet.
     * After this code come the key and the {@code AccessHints}. The caller repeats the fetch through the log. Then its client
     * either wins, or learns that another client has won.
     */
    public static final byte NEEDS_LOG = 15;
    /**
     * The result of an entry of a transaction. After this code come the {@link Vote} and the index of the {@link Part}
     * or command that is the reason for the vote; -1 if there is none.
     */
    public static final byte VOTE = 16;
    /** The command was not executed, because a transaction has held the key for too long. */
    public static final byte LOCKED = 17;
    /** The result of a LOOK. After this code comes everything about the item. */
    public static final byte LOOKED = 18;
    /**
     * The partition has executed all its commands of a run. After this code come the results of these commands. A run
     * is a group of pipelined commands that take effect together, see {@code RunExecutor}.
     */
    public static final byte RAN = 19;
    /** The replica cannot answer this read at once. Only the router of the same node gets this result. */
    public static final byte DEFERRED = 20;

    /** Nothing changed, because the value is longer than the {@link Op#LIMIT} of the command. */
    public static final byte OVER_LIMIT = 21;

    /** The command was not executed, because the partition is closed, see {@link Closure}. */
    public static final byte CLOSED = 22;

    /**
     * A prefix of the refusal of an {@link Op#SET_OR_REMOVE} that has removed the old item. {@link ResultReader} reads both
     * as one result, so this code is not {@linkplain #isKnown known} as a result.
     */
    public static final byte REMOVED = 23;

    /** The names of the results, ordered by code. The first name belongs to code 1. */
    private static final String[] NAMES =
            ("STORED NOT_STORED EXISTS NOT_FOUND DELETED TOUCHED OK VALUE MISS NUMBER TOO_LARGE OUT_OF_MEMORY "
                            + "NON_NUMERIC ITEM NEEDS_LOG VOTE LOCKED LOOKED RAN DEFERRED OVER_LIMIT CLOSED")
                    .split(" ");

    private Result() {}

    public static boolean isKnown(byte code) {
        return code >= STORED && code <= CLOSED;
    }

    public static String name(byte code) {
        return isKnown(code) ? NAMES[code - 1] : "unknown result " + (code & 0xff);
    }
}
