package io.ringleader.store.transaction;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.store.command.Part;
import io.ringleader.store.command.PartReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The keys that prepared transactions have locked. A key is identified by its hash. If two keys have the same hash, a
 * command may wait although its key is free. Snapshots do not contain the locks: a replica that loads a snapshot locks
 * the keys again for each prepared transaction. This class is not thread-safe.
 */
final class KeyLocks {
    /**
     * A transaction that has locked a key. Several transactions can lock the same key if none of them changes the item.
     */
    private static final class Holder {
        /** Whether the transaction changes the item. Otherwise it only has a condition on the item. */
        final boolean changes;
        /**
         * Whether the transaction requires that the item exists, but does not change the item. If the item expires
         * before the transaction ends, reads of its key wait until the transaction has ended. Suppose a transaction
         * changes item B on condition that item A exists, and A expires. If reads of A did not wait, a client could see
         * that A is gone, and then still read the old value of B. If the transaction then committed, B would have
         * changed after A was gone.
         */
        final boolean hasSeen;

        final TransactionRecord owner;
        /** The next transaction that holds the same key. */
        Holder next;

        Holder(PartReader part, TransactionRecord owner) {
            changes = part.changes();
            hasSeen = !changes && part.has(Part.NEEDS_ITEM);
            this.owner = owner;
        }

        boolean hides(boolean visible) {
            return changes || (hasSeen && !visible);
        }
    }

    private final Map<Long, Holder> byHash = new HashMap<>();

    boolean isEmpty() {
        return byHash.isEmpty();
    }

    int size() {
        return byHash.size();
    }

    void lock(PartReader part, TransactionRecord owner) {
        Holder holder = new Holder(part, owner);
        holder.next = byHash.put(part.hash(), holder);
    }

    void unlock(long hash, TransactionRecord owner) {
        Holder first = byHash.remove(hash);
        require(first != null, "only a locked key is unlocked");
        if (first.owner != owner) {
            Holder before = first;
            while (before.next.owner != owner) {
                before = before.next;
            }
            before.next = before.next.next;
            byHash.put(hash, first);
        } else if (first.next != null) {
            byHash.put(hash, first.next);
        }
    }

    /** Whether a change of the key has to wait. */
    boolean keeps(long hash) {
        return byHash.containsKey(hash);
    }

    /** Whether a read of the key has to wait. */
    boolean hides(long hash, boolean visible) {
        for (Holder holder = byHash.get(hash); holder != null; holder = holder.next) {
            if (holder.hides(visible)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Like {@link #hides}, for a read that has waited since before the last applied entry. The read is older than the locks
     * of this entry, so it comes before their transactions. Otherwise a key that passes from lock to lock would never be read.
     */
    boolean hidesFromWaitingRead(long hash, boolean visible, long appliedIndex) {
        for (Holder holder = byHash.get(hash); holder != null; holder = holder.next) {
            if (holder.hides(visible) && holder.owner.lockIndex != appliedIndex) {
                return true;
            }
        }
        return false;
    }

    /** Returns the transactions that have locked the key. */
    List<TransactionRecord> owners(long hash) {
        List<TransactionRecord> owners = new ArrayList<>(1);
        for (Holder holder = byHash.get(hash); holder != null; holder = holder.next) {
            owners.add(holder.owner);
        }
        return owners;
    }

    /**
     * Returns the time at which commands outside transactions stop waiting for the key and are refused. Call this only
     * for a locked key.
     */
    long waitUntilMillis(long hash) {
        return longest(byHash.get(hash));
    }

    /**
     * Returns the time at which a command for all keys, such as flush_all, stops waiting and is refused. Call this only
     * if any key is locked.
     */
    long waitUntilMillis() {
        return byHash.values().stream().mapToLong(KeyLocks::longest).max().orElseThrow();
    }

    private static long longest(Holder first) {
        long untilMillis = first.owner.waitUntilMillis;
        for (Holder holder = first.next; holder != null; holder = holder.next) {
            untilMillis = Math.max(untilMillis, holder.owner.waitUntilMillis);
        }
        return untilMillis;
    }
}
