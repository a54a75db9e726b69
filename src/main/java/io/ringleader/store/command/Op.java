package io.ringleader.store.command;

/**
 * The operation codes of commands. The codes are written into the log, so their meaning must never change. A new
 * operation takes a new code.
 */
public final class Op {
    public static final byte GET = 1;
    /**
     * Get and touch: returns the value and gives the item a new expiry. This is a write, so it goes through the log.
     */
    public static final byte GAT = 2;

    public static final byte SET = 3;
    public static final byte ADD = 4;
    public static final byte REPLACE = 5;
    public static final byte CAS = 6;
    public static final byte APPEND = 7;
    public static final byte PREPEND = 8;
    public static final byte DELETE = 9;
    public static final byte INCR = 10;
    public static final byte DECR = 11;
    public static final byte TOUCH = 12;
    public static final byte FLUSH_ALL = 13;
    /**
     * FETCH, STORE, REMOVE and ARITHMETIC are the general operations. The {@link Options} of a command say what it
     * compares, changes and returns. {@link ItemCommand} writes such a command into a batch. A FETCH is a read unless
     * one of its options changes the item.
     */
    public static final byte FETCH = 14;

    public static final byte STORE = 15;
    public static final byte REMOVE = 16;
    public static final byte ARITHMETIC = 17;

    /**
     * Replaces the ring record of the cluster, see {@code StoredRing}, if the new record has a higher version. This
     * command has no key.
     */
    public static final byte RING = 18;

    /**
     * PREPARE, COMMIT, ABORT, WITHDRAW, SETTLE and FORGET are entries of transactions, see {@code Transactions} and
     * {@link TransactionCommands}.
     */
    public static final byte PREPARE = 19;

    public static final byte COMMIT = 20;
    public static final byte ABORT = 21;
    public static final byte WITHDRAW = 22;
    public static final byte SETTLE = 23;
    public static final byte FORGET = 24;
    /** Returns everything about an item, for an open transaction. This is a read. */
    public static final byte LOOK = 25;
    /** Prevents new transactions in the partition for some time, or allows them again. */
    public static final byte HOLD = 26;
    /**
     * Tells all replicas the {@link StateDigest} of one replica. A DIGEST without a value asks every replica for its
     * digest. This command has no key and changes nothing.
     */
    public static final byte DIGEST = 27;
    /** Tells the partition to give only cas ids above a certain number from now on. This command has no key. */
    public static final byte RAISE_CAS = 28;
    /** Executes several commands of a client's pipeline as part of a transaction, see {@code RunExecutor}. */
    public static final byte RUN = 29;
    /**
     * Removes an item if it still has a certain cas id and no transaction holds its key. Only a leader writes this
     * command, in a batch without a channel, see {@code Victims}. It has no result.
     */
    public static final byte EVICT = 30;

    /**
     * A prefix that limits the value which the following GAT or FETCH may return. If the item has a longer value, the
     * command changes nothing, and its result is {@link Result#OVER_LIMIT}. {@link CommandReader} reads both as one
     * command, so this code is not {@linkplain #isKnown known} as an operation.
     */
    static final byte LIMIT = 31;

    /** Like {@link #FLUSH_ALL}, but removes only the items that its {@link CachePrefixes} cover, see {@code CacheFlush}. */
    public static final byte FLUSH_CACHE = 32;

    /** Closes the partition for a repartition, see {@link Closure}. This command has no key. */
    public static final byte CLOSE = 33;

    /**
     * A SET with {@link Options#REMOVE_IF_REFUSED}, for a client that has sent {@code noreply}. Unlike a STORE with this
     * option, it costs no more than a SET. {@link CommandReader} reads it as a SET.
     */
    public static final byte SET_OR_REMOVE = 34;

    /** The names of the operations, ordered by code. The first name belongs to code 1. */
    private static final String[] NAMES =
            ("GET GAT SET ADD REPLACE CAS APPEND PREPEND DELETE INCR DECR TOUCH FLUSH_ALL FETCH STORE REMOVE "
                            + "ARITHMETIC RING PREPARE COMMIT ABORT WITHDRAW SETTLE FORGET LOOK HOLD DIGEST RAISE_CAS RUN "
                            + "EVICT LIMIT FLUSH_CACHE CLOSE SET_OR_REMOVE")
                    .split(" ");

    private Op() {}

    /** Whether the operation has {@link Options}. */
    public static boolean isGeneral(byte op) {
        return op >= FETCH && op <= ARITHMETIC;
    }

    public static boolean isFlush(byte op) {
        return op == FLUSH_ALL || op == FLUSH_CACHE;
    }

    public static boolean isKnown(byte op) {
        return op >= GET && op <= SET_OR_REMOVE && op != LIMIT;
    }

    /**
     * Returns whether a node sends the operation in its channel for transactions, see
     * {@link CommandBatch#TRANSACTION_CHANNELS}. Such an operation is never in the same batch as plain commands.
     */
    public static boolean isOfTransaction(byte op) {
        return (op >= PREPARE && op <= FORGET) || op == HOLD || op == RAISE_CAS || op == RUN;
    }

    public static String name(byte op) {
        return isKnown(op) ? NAMES[op - 1] : "unknown operation " + (op & 0xff);
    }

    /** Whether the operation is for one key, so that it can be part of a run. */
    public static boolean mayBeInRun(byte op) {
        return (op >= GET && op <= TOUCH) || isGeneral(op);
    }
}
