package io.ringleader.lab.bench;

import io.ringleader.ring.Ring;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The keys that one write changes: a random key and, in a transaction, further keys that are computed from this key.
 */
final class WrittenKeys {
    static final WrittenKeys ONE = new WrittenKeys(Long.MAX_VALUE, 1, 0);

    private final long keys;
    private final int perWrite;
    /** Null if the keys of a transaction may be in different partitions. */
    private final Ring ring;

    /**
     * @param keys the number of different keys
     * @param perWrite how many keys each write changes; 1 for writes without transactions
     * @param partitions 0 if a transaction may change keys of several partitions; the numbers of its keys are then
     *     spread evenly over all keys. Otherwise, the number of partitions of the cluster: a transaction changes its
     *     first key and the next keys of the same partition
     */
    WrittenKeys(long keys, int perWrite, int partitions) {
        this.keys = keys;
        this.perWrite = perWrite;
        ring = partitions == 0 ? null : Ring.build(List.of(1), partitions, 1, 1, 1);
    }

    int perWrite() {
        return perWrite;
    }

    long key(long drawn, int place) {
        if (ring == null) {
            return place == 0 ? drawn : (drawn + place * (keys / perWrite)) % keys;
        }
        long key = drawn;
        for (int left = place; left > 0; left -= partition(key) == partition(drawn) ? 1 : 0) {
            key = (key + 1) % keys;
        }
        return key;
    }

    private int partition(long key) {
        ByteBuffer text = ByteBuffer.allocate(Contents.KEY_BYTES);
        Contents.putKey(key, text);
        return ring.partitionOf(text.array(), 0, Contents.KEY_BYTES);
    }
}
