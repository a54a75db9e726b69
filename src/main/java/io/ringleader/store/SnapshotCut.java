package io.ringleader.store;

import static io.ringleader.invariant.Invariant.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.ring.Ring;
import io.ringleader.store.command.SnapshotSink;
import io.ringleader.store.item.CacheState;
import io.ringleader.store.item.HeapForecast;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.Items;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Cuts a partition into its <em>children</em>: the partitions that have its keys after a repartition. {@link Ring#partitionOf}
 * scales the hash, so the children of partition 3 of 16 are the partitions 12 to 15 of 64.
 *
 * <p>Each item keeps its value, flags, cas id and expiry. Only visible items count. So all final replicas write the same bytes,
 * even if they have removed different numbers of expired items.
 */
public final class SnapshotCut {
    /** The snapshot of a child stands for this many entries. */
    private static final long FIRST_INDEX = 1;

    private final SnapshotCapture parent;
    private final Ring next;
    private final int firstChild;
    private final HeapForecast[] children;
    private long snapshotBytes;
    private long fingerprint;
    private Optional<String> strayKey = Optional.empty();

    /**
     * Reads all items once, to measure the children.
     *
     * @param factor the number of children
     */
    public SnapshotCut(SnapshotCapture parent, Ring next, int factor) throws IOException {
        this.parent = parent;
        this.next = next;
        firstChild = parent.partition * factor;
        children = new HeapForecast[factor];
        Arrays.setAll(children, child -> new HeapForecast());
        for (long[] shard : parent.shards) {
            if (shard != null) {
                parent.readInOrder(shard, this::measure);
                Arrays.stream(children).forEach(HeapForecast::endShard);
            }
        }
    }

    private void measure(Item item) {
        fingerprint += item.fingerprint();
        if (!isVisible(item)) {
            return;
        }
        int child = partitionOf(item) - firstChild;
        if (child >= 0 && child < children.length) {
            children[child].add(item);
            snapshotBytes += StoreSnapshot.ITEM_HEADER_BYTES + item.keyLength() + item.valueLength();
        } else if (strayKey.isEmpty()) {
            strayKey = Optional.of(new String(item.data(), item.keyOffset(), item.keyLength(), ISO_8859_1));
        }
    }

    private boolean isVisible(Item item) {
        return item.isVisibleAt(parent.timeMillis) && !parent.isFlushed(item);
    }

    private int partitionOf(Item item) {
        return next.partitionOf(item.data(), item.keyOffset(), item.keyLength());
    }

    /** Returns a key that belongs to no child, because the next ring has partition keys and the key has braces. */
    public Optional<String> strayKey() {
        return strayKey;
    }

    /** See {@link SnapshotEncoder#areItemsIntact}. */
    public boolean areItemsIntact() {
        return fingerprint == parent.fingerprint;
    }

    /** Returns the size of the items in the snapshots of all children. */
    public long snapshotBytes() {
        return snapshotBytes;
    }

    /** Returns for each child how much heap its items will take. */
    public LongStream heapBytes() {
        return Arrays.stream(children).mapToLong(HeapForecast::heapBytes);
    }

    /**
     * Writes the snapshots of some children.
     *
     * @param first the partition for the first sink; the following partitions get the other sinks
     * @param lastCas the highest cas id of all parents, so that no child gives a cas id that any item has ever had
     */
    public void write(int first, List<SnapshotSink> sinks, long lastCas) throws IOException {
        require(parent.isFinal() && strayKey.isEmpty(), "a cut loses no item");
        SnapshotEncoder[] encoders = new SnapshotEncoder[sinks.size()];
        for (int i = 0; i < encoders.length; i++) {
            encoders[i] = emptyChild(first + i, lastCas).beginCapture().encoder();
            encoders[i].writeHeader(children[first + i - firstChild].items(), sinks.get(i));
        }
        for (long[] shard : parent.shards) {
            if (shard != null) {
                parent.readInOrder(shard, item -> {
                    int i = partitionOf(item) - first;
                    if (i >= 0 && i < encoders.length && isVisible(item)) {
                        encoders[i].writeItem(item, sinks.get(i));
                    }
                });
            }
        }
        for (int i = 0; i < encoders.length; i++) {
            encoders[i].flush(sinks.get(i));
        }
    }

    /** A child continues the time and the planned flush of its parent. */
    private PartitionStore emptyChild(int partition, long lastCas) {
        Items items = new Items(partition, next.partitions(), parent.timeMillis, lastCas, parent.flushAtMillis);
        items.restore(new CacheState(parent.cacheState.planned(), null));
        return new PartitionStore(partition, FIRST_INDEX, items, StoredRing.NONE);
    }
}
