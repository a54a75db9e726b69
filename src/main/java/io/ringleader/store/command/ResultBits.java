package io.ringleader.store.command;

/**
 * What an ITEM result says about the item, as bits. Snapshots contain the results that a partition remembers for
 * repeated batches, so the meaning of a bit must never change.
 */
public final class ResultBits {
    /**
     * The item had been accessed before this command. This is one of the {@code AccessHints}: it differs between replicas, so
     * the partition removes it from the results that it remembers.
     */
    public static final int HIT_BEFORE = 1;
    /** The item is marked stale. */
    public static final int STALE = 1 << 1;
    /** The client has won the right to renew the item. */
    public static final int WON = 1 << 2;
    /** Another client has already won the right to renew the item. */
    public static final int TAKEN = 1 << 3;
    /** The command has created the item. */
    public static final int CREATED = 1 << 4;
    /** The result contains the value. */
    public static final int VALUE = 1 << 5;
    /** The result contains the number that arithmetic has computed. */
    public static final int NUMBER = 1 << 6;

    static final int ALL = (NUMBER << 1) - 1;

    private ResultBits() {}
}
