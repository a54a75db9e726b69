package io.ringleader.node.session;

/** Limits the number and the memory of the transactions that are open on all connections of this node. */
final class ConversationRoom {
    static final int OPEN_MAX = 1_024;

    private final long maxBytes;
    private int open;
    private long bytes;

    ConversationRoom(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Counts another open transaction. Returns false if too many are open. Otherwise {@link #leave} must be called when
     * the transaction ends.
     */
    boolean enter() {
        if (open == OPEN_MAX) {
            return false;
        }
        open++;
        return true;
    }

    /**
     * Called when the size of a transaction has changed. Returns whether all transactions together are within the
     * limit.
     *
     * @param byBytes the new size of the transaction minus its previous size
     */
    boolean grow(long byBytes) {
        bytes += byBytes;
        return bytes <= maxBytes;
    }

    /**
     * Called when a transaction has ended.
     *
     * @param heldBytes the size of the transaction, as counted by {@link #grow}
     */
    void leave(long heldBytes) {
        open--;
        bytes -= heldBytes;
    }
}
