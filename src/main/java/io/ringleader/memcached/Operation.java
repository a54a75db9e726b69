package io.ringleader.memcached;

import io.ringleader.memcached.RequestHandler.Kind;

/** What a {@link Request} does with one key, or with all keys ({@link #FLUSH_ALL}). */
public enum Operation {
    GET(Kind.READ),
    /** A get whose reply contains the cas id. */
    GETS(Kind.READ),
    /** Get and touch. This is a write, because it changes the expiry. */
    GAT(Kind.WRITE),
    GATS(Kind.WRITE),
    SET(Kind.WRITE),
    ADD(Kind.WRITE),
    REPLACE(Kind.WRITE),
    APPEND(Kind.WRITE),
    PREPEND(Kind.WRITE),
    CAS(Kind.WRITE),
    DELETE(Kind.WRITE),
    INCR(Kind.WRITE),
    DECR(Kind.WRITE),
    TOUCH(Kind.WRITE),
    FLUSH_ALL(Kind.WRITE),
    /** A look at an item for debugging, which does not count as an access. */
    INSPECT(Kind.READ);

    private final Kind kind;

    Operation(Kind kind) {
        this.kind = kind;
    }

    /** What the operation needs from the store. For a meta command, the flags decide instead. */
    public Kind kind() {
        return kind;
    }

    /**
     * Whether the reply has a {@code VALUE} block for each key that was found, and one {@code END} after the last key.
     */
    public boolean isRetrieval() {
        return this == GET || this == GETS || this == GAT || this == GATS;
    }

    /** Whether a {@code VALUE} line of the reply ends with the cas id. */
    public boolean returnsCas() {
        return this == GETS || this == GATS;
    }
}
