package io.ringleader.node.status;

import io.ringleader.gateway.session.ClientStats;
import io.ringleader.memcached.MemcachedNames;
import io.ringleader.memcached.SlabStats;
import io.ringleader.memcached.StatsLines;
import io.ringleader.memcached.StatsWriter;
import io.ringleader.node.Environment;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.store.CaptureItems;
import io.ringleader.store.execute.StoreCounters;
import io.ringleader.store.execute.StoreCounters.Counter;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.UnreadPages;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Answers {@code stats items}, {@code stats slabs} and {@code stats sizes}. memcached divides its items into slab
 * classes by size, and tools expect such classes. Ringleader has none, so it reports all items in class 1.
 */
final class ItemStatistics {
    /** The width of each step in memcached's histogram of sizes. */
    private static final int SIZE_STEP_BYTES = 32;

    private final StoreHost store;
    private final ClientStats clients;
    private final Environment environment;
    /** The number of items of each size. */
    private final SharedCalculation<Optional<SortedMap<Long, Long>>> sizes = new SharedCalculation<>(this::countSizes);

    ItemStatistics(NodeParts parts) {
        store = parts.store();
        clients = parts.clients();
        environment = parts.env();
    }

    byte[] items(StoreCounters counters, StatsWriter writer) {
        Map<String, Long> values = new HashMap<>();
        values.put("number", store.items());
        values.put("number_cold", store.items()); // as in a memcached that does not segment its list of items
        values.put("mem_requested", store.bytes());
        values.put("outofmemory", counters.get(Counter.OUT_OF_MEMORY));
        values.put("evicted", counters.get(Counter.ITEMS_EVICTED));
        values.put("reclaimed", counters.get(Counter.ITEMS_EXPIRED));
        return MemcachedNames.ITEMS.reply(values, writer);
    }

    byte[] slabs(StatsWriter writer) {
        return SlabStats.reply(store.items(), store.bytes(), clients::report, writer);
    }

    /** Answers {@code stats sizes} with a histogram of the sizes of all items. */
    void sizes(StatsWriter writer, Consumer<byte[]> reply) {
        sizes.request(found -> reply.accept(lines(found, writer)));
    }

    /** @param found empty if the node had no memory to read all items, see {@link StoreHost#readAll} */
    static byte[] lines(Optional<? extends Map<?, ?>> found, StatsWriter writer) {
        if (found.isEmpty()) {
            return Statistics.written(out -> writer.failure(UnreadPages.Revoked.ANSWER, out));
        }
        StatsLines lines = new StatsLines(writer);
        found.get().forEach((name, value) -> lines.stat(name.toString(), value.toString()));
        return lines.end();
    }

    /** Reads all items once, on the snapshot loop. Passes the result to {@code then} on the client loop. */
    private void countSizes(Consumer<Optional<SortedMap<Long, Long>>> then) {
        SortedMap<Long, Long> itemsBySize = new TreeMap<>();
        store.readAll(
                environment.snapshotLoop(),
                true,
                (partition, capture) -> {
                    Map<Long, Long> ofPartition = new HashMap<>(); // the capture may be revoked halfway
                    CaptureItems items = new CaptureItems(capture, store.times.millis(partition));
                    for (Item item = items.next(); item != null; item = items.next()) {
                        long steps = Math.ceilDiv(item.sizeBytes(), SIZE_STEP_BYTES);
                        ofPartition.merge(steps * SIZE_STEP_BYTES, 1L, Long::sum);
                    }
                    ofPartition.forEach((size, count) -> itemsBySize.merge(size, count, Long::sum));
                },
                isWhole -> environment
                        .clientLoop()
                        .execute(() -> then.accept(isWhole ? Optional.of(itemsBySize) : Optional.empty())));
    }
}
