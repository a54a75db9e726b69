package io.ringleader.node.apply;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.loop.Ticker;
import io.ringleader.mark.Marks;
import io.ringleader.node.apply.CacheMessage.Usage;
import io.ringleader.node.apply.CacheMessage.Uses;
import io.ringleader.raft.Entry;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.Victims;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.item.CachedItems;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The store loop's part of eviction: reports how the partitions use their memory, chooses victims, collects which
 * items clients read, and delays writes that wait for room. Only the store loop uses this class.
 */
public final class StoreCache {
    /** Sizes are reported when they have changed by 1 / REPORT_SHARE, so that leaders evict before memory is full. */
    static final int REPORT_SHARE = 256;

    /** A write that waits for room is repeated after this time, even if there is no room yet. */
    private static final long MAX_WAIT_NANOS = 50 * Clock.NANOS_PER_MILLI;
    /** If a write is not repeated within this time, its sender has given up. */
    private static final long WANTED_NANOS = 1_000 * Clock.NANOS_PER_MILLI;

    private static final long USES_NANOS = 20 * Clock.NANOS_PER_MILLI;
    /** The uses of all partitions are sent as soon as there are this many. */
    private static final int USES_MAX = 2_048;

    private static final int COUNTED_AT_ONCE = 1 << 14;

    /** The raft loop's part of eviction. */
    public interface Listener {
        /** Called before each report of the sizes, as long as there are prefixes. */
        void onReports(List<Report> reports);

        /** Called with items that clients have read at this node. */
        void onUses(List<Uses> uses);
    }

    /** How a partition uses its memory after it has applied this entry. */
    public record Report(long appliedIndex, Usage usage) {}

    /** A channel whose last batch has found no room. */
    private static final class Waiter {
        long bytes;
        long sinceNanos;
        /** Sends the result of the batch, so that the router repeats the remaining commands; null if it was sent. */
        Runnable answer;

        void release() {
            if (answer != null) {
                answer.run();
                answer = null;
            }
        }
    }

    private final Loop loop;
    private final Clock clock;
    private final PartitionTimes times;
    private final Map<Integer, PartitionStore> stores = new TreeMap<>();
    /** By partition and channel. */
    private final Map<Integer, Map<Integer, Waiter>> waiters = new TreeMap<>();
    /** By partition: the hashes for the next {@link Uses}. */
    private final Map<Integer, ByteWriter> uses = new TreeMap<>();

    private final Ticker sending;
    private final Ticker counting;
    private volatile CachePrefixes prefixes = CachePrefixes.NONE;
    private LoopRef<? extends Listener> raft;
    private int useCount;
    private boolean isReportDue;
    private volatile long bytes;

    StoreCache(Loop loop, Clock clock, PartitionTimes times) {
        this.loop = loop;
        this.clock = clock;
        this.times = times;
        sending = new Ticker(loop, USES_NANOS, this::sendUses);
        counting = new Ticker(loop, Clock.NANOS_PER_MILLI, this::count);
    }

    /** Sets which items may be evicted from now on. */
    public void use(CachePrefixes agreed, LoopRef<? extends Listener> listener) {
        prefixes = agreed;
        raft = listener;
        stores.values().forEach(this::begin);
    }

    CachePrefixes prefixes() {
        return prefixes;
    }

    /** Returns the present size of the items that may be evicted, or {@link CachedItems#UNKNOWN}. */
    long countedBytes() {
        return isOn()
                        && stores.values().stream()
                                .allMatch(store -> store.cached().isCounted())
                ? stores.values().stream()
                        .mapToLong(store -> store.cached().bytes())
                        .sum()
                : CachedItems.UNKNOWN;
    }

    /** Returns whether every key may be evicted. Any thread may call this. */
    public boolean isEverything() {
        return prefixes.matchesAll();
    }

    boolean isOn() {
        return !prefixes.isEmpty();
    }

    void add(PartitionStore store) {
        stores.put(store.partition(), store);
        if (isOn()) {
            begin(store);
        }
    }

    boolean watches(List<PartitionStore> all) {
        return all.equals(List.copyOf(stores.values()));
    }

    void remove(int partition) {
        release(partition);
        waiters.remove(partition);
        stores.remove(partition);
    }

    private void begin(PartitionStore store) {
        int partition = store.partition();
        store.cached().use(prefixes, hash -> onRead(partition, hash));
        counting.start();
    }

    /** Counts some more cached items. Returns whether there is more to count. */
    private boolean count() {
        for (PartitionStore store : stores.values()) {
            if (!store.cached().isCounted()) {
                store.cached().count(Marks.size("cached items that are counted at once", 8, COUNTED_AT_ONCE));
                return true;
            }
        }
        isReportDue = true;
        return false;
    }

    // ---- reports

    /** Called with each applied entry. The leader waits for a report after evictions, even if no item was removed. */
    void onApplied(Entry entry) {
        isReportDue |= PartitionTimes.hasStamp(entry)
                && CommandBatch.channelId(entry.bytes(), entry.offset()) == 0
                && CommandBatch.commandCount(entry.bytes(), entry.offset()) > 0;
    }

    /** Whether leaders wait for a report, even if the sizes have hardly changed. */
    boolean isReportDue() {
        return isReportDue;
    }

    void report() {
        isReportDue = false;
        bytes = stores.values().stream()
                .mapToLong(store -> store.cached().bytes())
                .sum();
        if (isOn()) {
            List<Report> reports = stores.values().stream().map(this::reportOf).toList();
            raft.run(listener -> listener.onReports(reports));
        }
    }

    /** Returns the size of the items that may be evicted, as of the last report. Any thread may call this. */
    public long bytes() {
        return bytes;
    }

    /** Returns the size of the partition's items that must not be evicted, or {@link CachedItems#UNKNOWN}. */
    public long durableBytes(int partition) {
        PartitionStore store = stores.get(partition);
        return store == null || !isOn() ? CachedItems.UNKNOWN : store.cached().durableBytes();
    }

    private Report reportOf(PartitionStore store) {
        expect(store.cached().bytes() <= store.usedBytes(), "the cached items are a part of all items");
        long nowNanos = clock.monotonicNanos();
        Map<Integer, Waiter> byChannel = waitersOf(store.partition());
        byChannel.values().removeIf(waiter -> nowNanos - waiter.sinceNanos > WANTED_NANOS);
        long wantedBytes =
                byChannel.values().stream().mapToLong(waiter -> waiter.bytes).sum();
        return new Report(
                store.appliedIndex(),
                new Usage(store.partition(), store.cached().durableBytes(), wantedBytes));
    }

    /** See {@link Victims#choose}. */
    public Map<Integer, Victims.Eviction> choose(
            List<Integer> partitions, long wantedBytes, boolean isUrgent, int entryMaxBytes) {
        List<PartitionStore> present =
                partitions.stream().map(stores::get).filter(Objects::nonNull).toList();
        return Victims.choose(present, times::millis, wantedBytes, isUrgent, entryMaxBytes);
    }

    // ---- writes that wait for room

    private Map<Integer, Waiter> waitersOf(int partition) {
        return waiters.computeIfAbsent(partition, _ -> new TreeMap<>());
    }

    /**
     * Sends the result of the batch that the store has just applied. But if the batch has found no room, delays the
     * result until there is room, so that the router does not fill the log with repetitions.
     *
     * <p>The channel wants more room with each repetition. Suppose small writes of other clients take the room again
     * and again: otherwise a large write might never fit.
     */
    void answer(int partition, int channelId, long lackingBytes, Runnable answer) {
        if (lackingBytes == 0) {
            isReportDue |= isOn() && waitersOf(partition).remove(channelId) != null;
            answer.run();
            return;
        }
        Marks.reached("a write waits for evictions");
        Waiter waiter = waitersOf(partition).computeIfAbsent(channelId, _ -> new Waiter());
        waiter.release();
        waiter.bytes += lackingBytes;
        waiter.sinceNanos = clock.monotonicNanos();
        expect(waiter.answer == null, "each delayed result is sent");
        waiter.answer = answer;
        loop.schedule(MAX_WAIT_NANOS, waiter::release);
        isReportDue = true;
    }

    /** Called when the partition has room for the writes that wait. */
    public void release(int partition) {
        waitersOf(partition).values().forEach(Waiter::release);
    }

    // ---- uses

    private void onRead(int partition, long hash) {
        uses.computeIfAbsent(partition, _ -> new ByteWriter()).putLong(hash);
        if (++useCount >= USES_MAX) {
            sendUses();
        }
        sending.start();
    }

    private boolean sendUses() {
        List<Uses> all = uses.entrySet().stream()
                .map(each -> new Uses(each.getKey(), each.getValue().toByteArray()))
                .toList();
        uses.clear();
        useCount = 0;
        raft.run(listener -> listener.onUses(all));
        return false;
    }

    /** Called with items that clients have read at another node. */
    public void onUses(Uses elsewhere) {
        PartitionStore store = stores.get(elsewhere.partition());
        if (store != null) {
            long nowMillis = times.millis(elsewhere.partition());
            ByteBuffer hashes = ByteBuffer.wrap(elsewhere.hashes());
            while (hashes.remaining() >= Long.BYTES) {
                store.cached().onReadElsewhere(hashes.getLong(), nowMillis);
            }
        }
    }
}
