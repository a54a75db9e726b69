package io.ringleader.store.transaction;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Hash64;
import io.ringleader.store.command.TransactionId;

/**
 * Remembers for each key the index of the last log entry in which a transaction changed the key. With this, a node
 * notices if a transaction took effect while the node was reading several keys. Changes by a run (see
 * {@link RunExecutor}) are not recorded, because a client is allowed to see only some of them.
 *
 * <p>Several keys share a bucket, so the index may be too high, but never too low. A bucket tells its last key from its
 * other keys by a <em>tag</em>, which is a part of the hash. So a single change rarely concerns the other keys.
 *
 * <p>Snapshots do not contain the
 * indexes. So after a replica has loaded a snapshot, this class returns the index of the snapshot for each key until a
 * transaction changes the key again. This class is not thread-safe.
 */
public final class LastChanges {
    private static final int BUCKETS = 1_024;
    private static final int BYTE = 0xFF;
    private static final int TAG_SHIFT = 8;
    /** The remaining 48 bits last for 89 years of 100,000 entries per second. */
    private static final int INDEX_SHIFT = 16;

    public static final long[] NO_BUCKETS = {};

    /**
     * The index of the last entry that had been applied when this object was made. This class returns this index for
     * each key that no transaction has changed since then. The index is stored in an array of one element, so that
     * {@link #ofAll} can return the array.
     */
    private final long[] before;
    /**
     * The last change in each bucket. The array is empty until a transaction changes a key. These are the bits:
     *
     * <pre>
     *  0 to  7  at least this many entries lie between the last change with another tag and this change
     *  8 to 15  the tag of the key
     * 16 to 63  the index of the entry, counted from {@link #before}
     * </pre>
     */
    private long[] buckets = NO_BUCKETS;

    /** For each bucket: the hash of that transaction's id, combined with the hash of the key that it has changed. */
    private long[] writers = NO_BUCKETS;

    private final ByteWriter id = new ByteWriter(32);
    private long index;

    public LastChanges(long index) {
        this.index = index;
        before = new long[] {index};
    }

    /** Called before an entry is applied. */
    public void enter(long newIndex) {
        index = newIndex;
    }

    /** Called when a transaction changes the key. Remembers the index of the log entry that is being applied. */
    public void changed(long keyHash, TransactionId writer) {
        if (buckets.length == 0) {
            buckets = new long[BUCKETS];
            writers = new long[BUCKETS];
        }
        expect(index >= of(keyHash), "the index of a key's last change never falls");
        long last = buckets[bucket(keyHash)];
        long ofOthers = hasTag(last, keyHash) ? indexOfOthers(last) : indexOf(last);
        long distance = Math.min(BYTE, index - ofOthers);
        buckets[bucket(keyHash)] = ((index - before[0]) << INDEX_SHIFT) | (tag(keyHash) << TAG_SHIFT) | distance;
        writers[bucket(keyHash)] = hashOf(writer) ^ keyHash;
    }

    /** Returns true until a transaction changes a key. Until then, {@link #ofAll} returns the index for all keys. */
    public boolean areNone() {
        return buckets.length == 0;
    }

    /**
     * Returns an array with one index, which is valid for all keys as long as {@link #areNone} returns true. The caller
     * must not change the array.
     */
    public long[] ofAll() {
        return before;
    }

    public long of(long keyHash) {
        long last = buckets[bucket(keyHash)];
        return hasTag(last, keyHash) ? indexOf(last) : indexOfOthers(last);
    }

    private long indexOf(long change) {
        return before[0] + (change >>> INDEX_SHIFT);
    }

    private long indexOfOthers(long change) {
        return indexOf(change) - (change & BYTE);
    }

    private static boolean hasTag(long change, long keyHash) {
        return ((change >>> TAG_SHIFT) & BYTE) == tag(keyHash);
    }

    /** The lowest bits of the hash choose the bucket, and the highest bits the partition. */
    private static long tag(long keyHash) {
        return (keyHash >>> 24) & BYTE;
    }

    /**
     * Returns a hash of the last transaction that has changed the key, which is the same in all partitions; 0 if no change
     * is known. If another key of the bucket was changed later, the result matches no transaction.
     */
    public long writerOf(long keyHash) {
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
