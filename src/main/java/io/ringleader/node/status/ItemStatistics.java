package io.ringleader.node.status;

import io.ringleader.memcached.StatsWriter;
import io.ringleader.node.Environment;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.session.ClientStats;
import io.ringleader.store.CaptureItems;
import io.ringleader.store.Item;
import io.ringleader.store.StoreCounters;
import io.ringleader.store.StoreCounters.Counter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Answers {@code stats items}, {@code stats slabs} and {@code stats sizes}. memcached divides its items into slab
 * classes by size, and tools expect such classes. Ringleader has none, so it reports all items in class 1.
 */
public final class ItemStatistics {
    private static final List<String> COMMANDS = List.of(
            "get_hits", "cmd_set", "delete_hits", "incr_hits", "decr_hits", "cas_hits", "cas_badval", "touch_hits");
    /** memcached allocates the memory of a class in pages of this size. */
    private static final long PAGE_BYTES = 1 << 20;
    /** The width of each step in memcached's histogram of sizes. */
    private static final int SIZE_STEP_BYTES = 32;

    private final StoreHost store;
    private final ClientStats clients;
    private final Environment environment;
    /** The number of items of each size. */
    private final SharedCalculation<SortedMap<Long, Long>> sizes = new SharedCalculation<>(this::countSizes);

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
        return slabs(store.items(), store.bytes(), clients, writer);
    }

    /**
     * Answers {@code stats slabs} as if all items were in a single slab class. The chunks of this class have the
     * average size of an item, and each item takes one chunk.
     */
    public static byte[] slabs(long items, long bytes, ClientStats clients, StatsWriter writer) {
        long chunkBytes = items == 0 ? Item.OVERHEAD_BYTES : Math.max(1, bytes / items);
        long chunksPerPage = Math.max(1, PAGE_BYTES / chunkBytes);
        long pages = (items + chunksPerPage - 1) / chunksPerPage;
        StatsLines lines = new StatsLines(writer);
        lines.stat("1:chunk_size", chunkBytes);
        lines.stat("1:chunks_per_page", chunksPerPage);
        lines.stat("1:total_pages", pages);
        lines.stat("1:total_chunks", pages * chunksPerPage);
        lines.stat("1:used_chunks", items);
        lines.stat("1:free_chunks", pages * chunksPerPage - items);
        lines.stat("1:free_chunks_end", 0);
        Map<String, Long> commands = new HashMap<>();
        clients.report(commands::put);
        COMMANDS.forEach(name -> lines.stat("1:" + name, commands.get(name)));
        lines.stat("active_slabs", items == 0 ? 0 : 1);
        lines.stat("total_malloced", bytes);
        return lines.end();
    }

    /** Answers {@code stats sizes} with a histogram of the sizes of all items. */
    void sizes(StatsWriter writer, Consumer<byte[]> reply) {
        sizes.request(itemsBySize -> {
            StatsLines lines = new StatsLines(writer);
            itemsBySize.forEach((size, count) -> lines.stat(Long.toString(size), count));
            reply.accept(lines.end());
        });
    }

    /** Reads all items once, on the snapshot loop. Passes the result to {@code then} on the client loop. */
    private void countSizes(Consumer<SortedMap<Long, Long>> then) {
        SortedMap<Long, Long> itemsBySize = new TreeMap<>();
        store.readAll(
                environment.snapshotLoop(),
                (partition, capture) -> {
                    CaptureItems items = new CaptureItems(capture, store.times.millis(partition));
                    for (Item item = items.next(); item != null; item = items.next()) {
                        long steps = (item.sizeBytes() + SIZE_STEP_BYTES - 1) / SIZE_STEP_BYTES;
                        itemsBySize.merge(steps * SIZE_STEP_BYTES, 1L, Long::sum);
                    }
                },
                () -> environment.clientLoop().execute(() -> then.accept(itemsBySize)));
    }
}
