package io.ringleader.store;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Hash64;
import io.ringleader.store.command.TransactionId;

/**
 * Remembers for each key the index of the last log entry in which a transaction changed the key. With this, a node
 * notices if a transaction took effect while the node was reading several keys. Changes by a run (see
 * {@link RunExecutor}) are not recorded, because a client is allowed to see only some of them.
 *
 * <p>Several keys share a bucket, so the index may be too high, but never too low. Snapshots do not contain the
 * indexes. So after a replica has loaded a snapshot, this class returns the index of the snapshot for each key until a
 * transaction changes the key again. This class is not thread-safe.
 */
final class LastChanges {
    private static final int BUCKETS = 1_024;
    static final long[] NO_BUCKETS = {};

    /**
     * The index of the last entry that had been applied when this object was made. This class returns this index for
     * each key that no transaction has changed since then. The index is stored in an array of one element, so that
     * {@link #ofAll} can return the array.
     */
    private final long[] before;
    /**
     * For each bucket, the index of the last entry in which a transaction changed one of its keys. The array is empty
     * until a transaction changes a key.
     */
    private long[] buckets = NO_BUCKETS;

    /** For each bucket: the hash of that transaction's id, combined with the hash of the key that it has changed. */
    private long[] writers = NO_BUCKETS;

    private final ByteWriter id = new ByteWriter(32);
    private long index;

    LastChanges(long index) {
        this.index = index;
        before = new long[] {index};
    }

    /** Called before an entry is applied. */
    void enter(long newIndex) {
        index = newIndex;
    }

    /** Called when a transaction changes the key. Remembers the index of the log entry that is being applied. */
    void changed(long keyHash, TransactionId writer) {
        if (buckets.length == 0) {
            buckets = new long[BUCKETS];
            writers = new long[BUCKETS];
        }
        expect(index >= of(keyHash), "the index of a key's last change never falls");
        buckets[bucket(keyHash)] = index;
        writers[bucket(keyHash)] = hashOf(writer) ^ keyHash;
    }

    /** Returns true until a transaction changes a key. Until then, {@link #ofAll} returns the index for all keys. */
    boolean areNone() {
        return buckets.length == 0;
    }

    /**
     * Returns an array with one index, which is valid for all keys as long as {@link #areNone} returns true. The caller
     * must not change the array.
     */
    long[] ofAll() {
        return before;
    }

    long of(long keyHash) {
        return Math.max(before[0], buckets[bucket(keyHash)]);
    }

    /**
     * Returns a hash of the last transaction that has changed the key, which is the same in all partitions; 0 if no change
     * is known. If another key of the bucket was changed later, the result matches no transaction.
     */
    long writerOf(long keyHash) {
        return buckets[bucket(keyHash)] == 0 ? 0 : writers[bucket(keyHash)] ^ keyHash;
    }

    private long hashOf(TransactionId writer) {
        id.clear();
        writer.writeTo(id);
        return Hash64.hash(id.array(), 0, id.length());
    }

    private static int bucket(long keyHash) {
        return (int) keyHash & (BUCKETS - 1);
    }
}
