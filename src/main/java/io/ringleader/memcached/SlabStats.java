package io.ringleader.memcached;

import io.ringleader.store.item.Item;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Answers {@code stats slabs} as if all items were in a single slab class. The chunks of this class have the average size of an
 * item, and each item takes one chunk.
 */
public final class SlabStats {
    private static final List<String> COMMANDS = List.of(
            "get_hits", "cmd_set", "delete_hits", "incr_hits", "decr_hits", "cas_hits", "cas_badval", "touch_hits");
    /** memcached allocates the memory of a class in pages of this size. */
    private static final long PAGE_BYTES = 1 << 20;

    private SlabStats() {}

    /** @param counters reports the counters of commands by their names in {@code stats} */
    public static byte[] reply(
            long items, long bytes, Consumer<BiConsumer<String, Long>> counters, StatsWriter writer) {
        long chunkBytes = items == 0 ? Item.OVERHEAD_BYTES : Math.max(1, bytes / items);
        long chunksPerPage = Math.max(1, PAGE_BYTES / chunkBytes);
        // memcached shows no class without a page, so clients divide by the number of its chunks.
        long pages = Math.max(1, Math.ceilDiv(items, chunksPerPage));
        StatsLines lines = new StatsLines(writer);
        lines.stat("1:chunk_size", chunkBytes);
        lines.stat("1:chunks_per_page", chunksPerPage);
        lines.stat("1:total_pages", pages);
        lines.stat("1:total_chunks", pages * chunksPerPage);
        lines.stat("1:used_chunks", items);
        lines.stat("1:free_chunks", pages * chunksPerPage - items);
        lines.stat("1:free_chunks_end", 0);
        Map<String, Long> commands = new HashMap<>();
        counters.accept(commands::put);
        COMMANDS.forEach(name -> lines.stat("1:" + name, commands.get(name)));
        lines.stat("active_slabs", items == 0 ? 0 : 1);
        lines.stat("total_malloced", bytes);
        return lines.end();
    }
}
