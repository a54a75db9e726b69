package io.ringleader.store.command;

/** The bits that an item carries beside its value, in memory, in entries and in snapshots. */
public final class ItemAttributes {
    /** The value is out of date and should be renewed. */
    public static final int STALE = 1;
    /** A client has won the right to renew the value. */
    public static final int TAKEN = 1 << 1;

    /**
     * The value is that of a {@linkplain Part#ONCE transaction's name}, but a plain write has stored it. Names have
     * no mark of their own, because releases before 0.5.0 stored them without a mark.
     */
    public static final int NO_NAME = 1 << 2;

    public static final int ALL = STALE | TAKEN | NO_NAME;

    private ItemAttributes() {}
}
