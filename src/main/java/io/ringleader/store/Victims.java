package io.ringleader.store;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.mark.Marks;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.Op;
import io.ringleader.store.item.CachedItems;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;

/**
 * Chooses the items that a leader evicts. It takes a sample of the {@link CachedItems} of several partitions, and
 * chooses the {@linkplain Item#coldness coldest} items of the sample. Each sample continues where the last one ended,
 * so all items have their turn. Unlike a list in the order of use, this costs no memory for each item.
 *
 * <p>Coldness is weighted by the square root of the size, so a page of 30 KB goes six times as early as a session of 700
 * bytes. A weight of the size itself would gain a few more hits, but would evict popular large pages.
 */
public final class Victims {
    /** A sample is this many times as large as its victims. */
    private static final int SAMPLE_FACTOR = 8;
    /** While a write waits, a sample may be only this many times as large as its victims. */
    private static final int URGENT_SAMPLE_FACTOR = 2;

    private static final int SAMPLE_MIN_ITEMS = 64;
    /** Looking at an item costs about as much as looking at this many empty shards. */
    private static final int STEPS_PER_ITEM = 8;
    /** Limits a choice to 16,384 items, which take a few milliseconds. */
    private static final int STEPS_MAX = STEPS_PER_ITEM << 14;

    /** @param cas a copy of the item's cas id, because reading scattered items would make comparisons slow */
    private record Candidate(PartitionStore store, Item item, double coldness, long cas)
            implements Comparable<Candidate> {
        /** The coldest item goes first. A replica that has loaded a snapshot knows no accesses: then the oldest does. */
        @Override
        public int compareTo(Candidate other) {
            int order = Double.compare(other.coldness, coldness);
            return order != 0 ? order : Long.compare(cas, other.cas);
        }
    }

    /** The victims in one partition. */
    public static final class Eviction {
        private final ByteWriter batch = new ByteWriter();
        private int count;
        private long itemBytes;

        private Eviction() {
            CommandBatch.begin(batch);
        }

        private void add(Item item) {
            CommandWriter.withNumber(batch, Op.EVICT, item.data(), item.keyOffset(), item.keyLength(), item.cas());
            count++;
            itemBytes += item.sizeBytes();
        }

        /** Returns how much memory the victims take. */
        public long itemBytes() {
            return itemBytes;
        }

        /** Returns the entry that removes the victims. */
        public byte[] payload(long timeMillis) {
            byte[] payload = CommandBatch.stamp(batch.array(), 0, batch.length(), timeMillis, 0, 0);
            CommandBatch.identify(payload, 0, 0, 0, count);
            return payload;
        }
    }

    private final List<Candidate> sample = new ArrayList<>();
    private long sampleBytes;

    private Victims() {}

    /**
     * Chooses victims, and returns them by partition. Changes no item. The victims may take less than
     * {@code wantedBytes}, or be missing altogether, because the work of one call is limited.
     *
     * @param times the time of each partition
     * @param isUrgent whether a write waits for the room
     * @param entryMaxBytes the victims of one partition may exceed this size of an entry only by one key
     */
    public static Map<Integer, Eviction> choose(
            List<PartitionStore> stores,
            IntToLongFunction times,
            long wantedBytes,
            boolean isUrgent,
            int entryMaxBytes) {
        Victims victims = new Victims();
        List<PartitionStore> open =
                stores.stream().filter(store -> !store.isClosed()).toList();
        boolean isComplete = victims.takeSample(open, times, wantedBytes);
        long shareBytes = victims.sampleBytes / (isUrgent ? URGENT_SAMPLE_FACTOR : SAMPLE_FACTOR);
        return victims.coldest(isComplete ? wantedBytes : Math.min(wantedBytes, shareBytes), entryMaxBytes);
    }

    /** Returns whether the sample has all cached items. */
    private boolean takeSample(List<PartitionStore> stores, IntToLongFunction times, long wantedBytes) {
        List<Consumer<Item>> takers = stores.stream()
                .map(store -> taker(store, times.applyAsLong(store.partition())))
                .toList();
        long stepsLeft = Marks.size("steps of a search for victims", ItemTable.SHARDS, STEPS_MAX);
        for (int shards = 0; shards < ItemTable.SHARDS; shards++) {
            boolean isEnough = sample.size() >= SAMPLE_MIN_ITEMS && sampleBytes / SAMPLE_FACTOR >= wantedBytes;
            if (isEnough || stepsLeft <= 0) {
                return false;
            }
            for (int i = 0; i < stores.size(); i++) {
                stepsLeft -= 1 + (long) STEPS_PER_ITEM * stores.get(i).cached().visitNextShard(takers.get(i));
            }
        }
        return true;
    }

    private Consumer<Item> taker(PartitionStore store, long nowMillis) {
        boolean hasLocks = store.lockedKeys() > 0;
        return item -> {
            if ((!hasLocks || !store.isLocked(item.hash())) && !store.cached().isFlushed(item)) {
                double coldness = item.coldness(nowMillis) * Math.sqrt(item.sizeBytes());
                sample.add(new Candidate(store, item, coldness, item.cas()));
                sampleBytes += item.sizeBytes();
            }
        };
    }

    private Map<Integer, Eviction> coldest(long bytes, int entryMaxBytes) {
        PriorityQueue<Candidate> coldestFirst = new PriorityQueue<>(sample); // most of the sample needs no sorting
        Map<Integer, Eviction> evictions = new TreeMap<>();
        long leftBytes = bytes;
        while (!coldestFirst.isEmpty()) {
            Candidate victim = coldestFirst.poll();
            require(victim.store.cached().contains(victim.item), "only cached items are evicted");
            Eviction eviction = evictions.computeIfAbsent(victim.store.partition(), partition -> new Eviction());
            eviction.add(victim.item);
            leftBytes -= victim.item.sizeBytes();
            if (leftBytes <= 0 || eviction.batch.length() >= entryMaxBytes) {
                break;
            }
        }
        return evictions;
    }
}
