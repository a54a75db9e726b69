package io.ringleader.store.command;

/**
 * The option bits of the general operations: fetch, store, remove and arithmetic. The bits are written into the log, so
 * their meaning must never change. Some options have an operand, for which {@link ItemCommand} has a method.
 */
public final class Options {
    /**
     * Operand: a cas id. A change is refused if the item has a different cas id; {@link #STALE} describes an
     * exception. A fetch returns no value if the item has this cas id, because the client has the value already.
     */
    public static final int COMPARE = 1;
    /** Operand: a cas id, which the item gets instead of the partition's next cas id. */
    public static final int NEW_CAS = 1 << 1;
    /**
     * Operand: an exptime, which the item gets. Without this option, items that are stored by a set, add or replace
     * never expire. Append and prepend do not use the exptime. A removal uses it only if it keeps the item, see
     * {@link #STALE} and {@link #EMPTY}.
     */
    public static final int TOUCH = 1 << 2;
    /**
     * Operand: an exptime. If there is no item, the command creates an item with this exptime. A fetch creates an empty
     * item, and its client wins the right to fill it. Append and prepend create an item with their value, and
     * arithmetic creates an item with the initial number.
     */
    public static final int VIVIFY = 1 << 3;
    /**
     * Operand: an exptime. If the item expires earlier than this, the first client that fetches it wins the right to
     * renew it. For example, if the exptime is 30, the first client that fetches the item in its last 30 seconds wins.
     */
    public static final int RECACHE = 1 << 4;
    /** The result of a fetch contains the value. */
    public static final int VALUE = 1 << 5;
    /**
     * The first client that finds the item marked stale wins the right to renew it. All replicas must remember that a
     * client has won. So if a fetch without the log finds such an item, the result is {@link Result#NEEDS_LOG}.
     */
    public static final int WIN_STALE = 1 << 6;
    /** The result contains the time to live that the item had before a touch or vivify. */
    public static final int TTL_BEFORE = 1 << 7;
    /** {@link #RECACHE} looks at the expiry that the item had before this command touched it, not at the new expiry. */
    public static final int RECACHE_BEFORE = 1 << 8;
    /** The fetch does not count as an access. */
    public static final int UNSEEN = 1 << 9;
    /**
     * A removal keeps the item, but marks it stale. If a set or replace has a lower cas id (see {@link #COMPARE}) than
     * the item, the command is not refused: it stores its value, but keeps the expiry of the old item and marks the new
     * item stale.
     */
    public static final int STALE = 1 << 10;
    /** A removal keeps the item, but empties it. */
    public static final int EMPTY = 1 << 11;
    /** Arithmetic subtracts, and stops at 0. */
    public static final int SUBTRACT = 1 << 12;
    /**
     * A meta command has its flag {@code t} between its flags {@code N} ({@link #VIVIFY}) and {@code T}
     * ({@link #TOUCH}). This matters only if the command creates an item: the item gets the exptime of the last flag,
     * but the result contains the time to live of the first flag. For example, {@code N30 t T60} creates an item that
     * lives for 60 seconds, and returns a time to live of 30. With {@link #TTL_BEFORE}, the last flag is {@code T};
     * otherwise, it is {@code N}.
     */
    public static final int TTL_BETWEEN = 1 << 13;

    /**
     * If a store command is refused because there is no room or because its value is too large, the old item is
     * removed. Otherwise clients would continue to read the outdated value. But if the command has a cas id (see
     * {@link #COMPARE}) and the old item has a different cas id, the old item stays.
     */
    public static final int REMOVE_IF_REFUSED = 1 << 14;

    /**
     * Operands: how many chances the gateway has missed, and an id of the read, see {@code KeyWatch}. The replica tells the
     * gateway of the next change of the key. Only a read has this option, so it is never in the log.
     */
    public static final int WATCH = 1 << 15;

    private static final int FETCH = COMPARE
            | NEW_CAS
            | TOUCH
            | VIVIFY
            | RECACHE
            | VALUE
            | WIN_STALE
            | TTL_BEFORE
            | RECACHE_BEFORE
            | UNSEEN
            | WATCH
            | TTL_BETWEEN;
    private static final int STORE = COMPARE | NEW_CAS | TOUCH | VIVIFY | STALE | REMOVE_IF_REFUSED;
    private static final int REMOVE = COMPARE | NEW_CAS | TOUCH | STALE | EMPTY;
    private static final int ARITHMETIC = COMPARE | NEW_CAS | TOUCH | VIVIFY | TTL_BEFORE | SUBTRACT | TTL_BETWEEN;
    private static final int CHANGING = TOUCH | VIVIFY | RECACHE;

    private Options() {}

    public static boolean areLegal(byte op, int options) {
        int legal = switch (op) {
            case Op.FETCH -> FETCH;
            case Op.STORE -> STORE;
            case Op.REMOVE -> REMOVE;
            case Op.ARITHMETIC -> ARITHMETIC;
            default -> 0;
        };
        return (options & ~legal) == 0;
    }

    /**
     * Returns whether the command can be answered without the log, because it changes nothing. This includes a fetch
     * with {@link #WIN_STALE}, which is repeated through the log if necessary.
     */
    static boolean isRead(byte op, int options) {
        return op == Op.GET || op == Op.LOOK || (op == Op.FETCH && (options & CHANGING) == 0);
    }
}
