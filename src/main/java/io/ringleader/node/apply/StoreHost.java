package io.ringleader.node.apply;

import io.ringleader.budget.Budget;
import io.ringleader.budget.ItemHeap;
import io.ringleader.config.HeapLimits;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.loop.Ticker;
import io.ringleader.node.BatchRequest;
import io.ringleader.node.BatchResult;
import io.ringleader.node.apply.Proposal.ReadWork;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.store.CachedItems;
import io.ringleader.store.Item;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.StoreCounters;
import io.ringleader.store.StoreCounters.Counter;
import io.ringleader.store.StoredRing;
import io.ringleader.store.Unsettled;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.TransactionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed entries to the state machines of all partitions of this node. A single thread does this and
 * serves {@linkplain StoreReads reads} for all partitions, so slow work is done on other loops. Only the store loop uses
 * this class, except where a method says otherwise.
 */
public final class StoreHost {
    private static final Logger log = LoggerFactory.getLogger(StoreHost.class);
    /**
     * A replica computes no digest for an entry that is at least this much older than the newest entry that is applied
     * with it. Suppose a replica has just started: it applies many old entries at once, and old digests would only cost
     * time.
     */
    private static final long RECENT_MILLIS = 10_000;

    private static final long HOUSEKEEPING_NANOS = 1_000_000_000L;
    /** If the sum of all partition sizes has changed by 1 / REPORT_SHARE, the sizes are reported immediately. */
    private static final int REPORT_SHARE = 32;

    private static final long REPORT_MIN_BYTES = 4 << 10;
    /** An item takes this much of a snapshot, apart from its key and its value. */
    private static final int SNAPSHOT_ITEM_BYTES = 26;

    /**
     * A leader appends at most {@link #PURGE_ENTRIES} entries in this time to remove expired items. So it removes up to
     * 400,000 items per second, and clients wait for about a millisecond.
     */
    private static final long PURGE_NANOS = 5_000_000L;

    private static final long PURGE_ENTRIES = 32;
    /** Readers of captures must leave 1 / SPARE_SHARE of the memory for items free. */
    private static final int SPARE_SHARE = 32;
    /**
     * Transactions that have not ended are reported at this interval, see {@link #whenUnsettled}. Most transactions end
     * within one interval.
     */
    public static final long TRANSACTIONS_NANOS = 100_000_000L;

    /**
     * A committed entry. {@code proposal} contains the requests that wait for the entry; null if this node has not
     * proposed it.
     */
    public record Committed(Entry entry, Proposal proposal) {}

    /** Is notified when the store needs a new time stamp in the log (a tick), and when partitions change their size. */
    public interface Ticks {
        /**
         * Called when the leader must append an entry with the time {@code nowMillis} (a tick). Either an item has
         * expired by then, or the last time stamp in the log is old.
         *
         * @param read a read to serve once the tick is applied; null if no read waits for the tick
         */
        void onTickNeeded(int partition, ReadWork read, long nowMillis);

        /**
         * Called at short intervals while expired items take memory. Each entry removes only a few of them, so a leader
         * must append entries even if no client writes.
         *
         * @param entries by partition: how many entries the leader should append now
         */
        default void onExpired(Map<Integer, Long> entries) {}

        /** Called when a partition needs a snapshot at once, see {@link PeakSizes}. */
        default void onShrunk(int partition) {}

        /**
         * Reports the sizes of all partitions of this node, in bytes of items. Called once a second, and also when the
         * sum of the sizes has changed by some percent.
         */
        void onSizes(Map<Integer, Long> sizes, HeapUse use);
    }

    /**
     * The state of a partition after it has applied the entry at {@code point}.
     *
     * @param flushIndex see {@link PartitionStore#flushIndex}
     * @param aboutBytes about the size of the snapshot file
     */
    public record Captured(
            SnapshotPoint point, SnapshotCapture capture, long flushIndex, Flushes flushes, long aboutBytes) {}

    private static final class Slot {
        PartitionStore store;
        long appliedTerm;
        boolean isWithheld;
        Flushes flushes = Flushes.NONE;
        /** The last entry that was in the log when the node started. */
        long recoveredIndex;
    }

    private final int partitions;
    private final Loop loop;
    private final Clock clock;
    /** The time of each partition. Any thread may read it. */
    public final PartitionTimes times;

    public final StoreReads reads;
    public final StoreCache cache;
    private final ResultSender resultSender;
    private final LoopRef<? extends Ticks> raft;
    private final TreeMap<Integer, Slot> slots = new TreeMap<>();
    /** The sum of the counters of all stores that were deleted or replaced since the process started. */
    private final StoreCounters ofRemoved = new StoreCounters();

    private final CaptureReaders readers = new CaptureReaders();
    /** How much heap the items of all partitions may take; 0 if unknown. */
    private long itemHeapBytes;

    private ItemHeap heap = ItemHeap.unlimited();

    private final ByteWriter results;
    private final FullMemory full = new FullMemory();
    private final PeakSizes peaks = new PeakSizes();
    private final LockWaiters waiters;
    /** Reports transactions that have not ended. Runs only while there are such transactions. */
    private final Ticker transactions;
    /** Asks for entries that remove expired items. Runs only while there are such items. */
    private final Ticker purging;

    /** Closes the holes that have piled up during a backup. Runs only while there are such holes. */
    private final Ticker compacting;

    /** The memory of old versions when the sizes were last reported. */
    private long reportedKeptBytes;

    private Digester comparison;
    private BiConsumer<Integer, List<Unsettled>> whenUnsettled = (partition, transactions) -> {};
    private Consumer<StoredRing> whenRingChanged = ring -> {};
    private LongConsumer whenHeapUsed = bytes -> {};
    private long ringVersion;
    private long itemSum;
    private long byteSum;
    /** The value of {@link #byteSum} when the sizes were last reported. */
    private long reportedSum;
    /** Number of items in all partitions at the end of the last burst of tasks. Other threads read this number. */
    private volatile long items;

    private volatile long bytes;
    private volatile OptionalLong restartHeapBytes = OptionalLong.empty();

    /** @param resultSender sends the results of the store loop */
    public StoreHost(
            int partitions,
            Loop loop,
            Clock clock,
            Budget.Size readSize,
            ResultSender resultSender,
            LoopRef<? extends Ticks> raft) {
        this.partitions = partitions;
        this.loop = loop;
        this.clock = clock;
        times = new PartitionTimes(partitions, clock);
        results = ByteWriter.keeping((int) readSize.reserveBytes() / 2);
        cache = new StoreCache(loop, clock, times);
        purging = new Ticker(loop, PURGE_NANOS, this::reportExpired);
        compacting = new Ticker(loop, Clock.NANOS_PER_MILLI, this::compact);
        this.resultSender = resultSender;
        this.raft = raft;
        waiters = new LockWaiters(loop, clock, this::storeOf);
        ReadResults room = new ReadResults(readSize, loop, resultSender);
        reads = new StoreReads(this::storeOf, times, room, waiters, results, resultSender, raft);
        transactions = new Ticker(loop, TRANSACTIONS_NANOS, this::reportUnsettled);
        loop.atEndOfBurst(this::endOfBurst);
    }

    private PartitionStore storeOf(int partition) {
        Slot slot = slots.get(partition);
        return slot == null ? null : slot.store;
    }

    /** Adds a partition with its state. Called on the store loop, or before the loop starts. */
    public void add(int partition, PartitionStore store, long appliedTerm) {
        Slot slot = new Slot();
        slot.store = store;
        slot.appliedTerm = appliedTerm;
        times.restored(partition, store.stateTimeMillis());
        slots.put(partition, slot);
        cache.add(store);
        peaks.onSize(partition, store.itemHeapBytes());
        itemSum += store.itemCount();
        byteSum += store.usedBytes();
    }

    /** Adds an empty partition. */
    public void add(int partition) {
        add(partition, new PartitionStore(partition, partitions), 0);
    }

    /** Called at the start. An earlier process has counted and logged the effects of the entries up to this index. */
    public void replay(int partition, long lastIndex) {
        slots.get(partition).recoveredIndex = lastIndex;
    }

    /** Drops a partition whose replica was deleted. */
    public void remove(int partition) {
        Slot slot = slots.remove(partition);
        cache.remove(partition);
        peaks.forget(partition);
        ofRemoved.add(slot.store.counters());
        itemSum -= slot.store.itemCount();
        byteSum -= slot.store.usedBytes();
    }

    /** Hides the partition from lists of keys and from backups, or shows it again. */
    public void withhold(int partition, boolean isWithheld) {
        slots.get(partition).isWithheld = isWithheld;
    }

    /** Replaces the state of a partition by the state in a snapshot from its leader. */
    public void replace(int partition, PartitionStore store, long appliedTerm) {
        remove(partition);
        add(partition, store, appliedTerm);
        lookAtRing(store);
    }

    /** Returns the last entry that the partition has applied; 0 without a replica. Simulations may call this, too. */
    public long appliedIndex(int partition) {
        Slot slot = slots.get(partition);
        return slot == null ? 0 : slot.store.appliedIndex();
    }

    /**
     * The state of one partition. {@code outOfMemory} counts the commands that found no room since the process started,
     * or since a snapshot from the leader last replaced the state.
     */
    public record State(long appliedIndex, long usedBytes, long outOfMemory, long flushIndex, long lastCas) {}

    /**
     * Statistics of the partitions of this node.
     *
     * @param states by partition
     * @param counters see {@link StoreHost#counters}
     * @param lockedKeys number of keys that transactions lock, in all partitions
     * @param memory how much heap the partitions take, apart from their items
     */
    public record StoreFacts(Map<Integer, State> states, StoreCounters counters, int lockedKeys, Memory memory) {
        public State state(int partition) {
            return states.getOrDefault(partition, new State(0, 0, 0, 0, 0));
        }
    }

    /**
     * How much heap all partitions take, apart from their present items.
     *
     * @param keptBytes old versions of items that only captures still read
     * @param rememberedBytes the results of the last batch of each session, in case the batch is repeated
     * @param preparedBytes prepared transactions, and the old versions of items that runs save
     */
    public record Memory(long keptBytes, long rememberedBytes, long preparedBytes, long preparedLimitBytes) {
        static Memory of(Collection<PartitionStore> stores) {
            return new Memory(
                    stores.stream().mapToLong(PartitionStore::keptBytes).sum(),
                    stores.stream().mapToLong(PartitionStore::rememberedBytes).sum(),
                    stores.stream().mapToLong(PartitionStore::preparedBytes).sum(),
                    stores.stream()
                            .mapToLong(PartitionStore::preparedLimitBytes)
                            .sum());
        }
    }

    /** Called on the store loop. */
    public StoreFacts facts() {
        Map<Integer, State> states = new TreeMap<>();
        int lockedKeys = 0;
        for (Map.Entry<Integer, Slot> each : slots.entrySet()) {
            PartitionStore store = each.getValue().store;
            long outOfMemory = store.counters().get(Counter.OUT_OF_MEMORY);
            states.put(
                    each.getKey(),
                    new State(
                            store.appliedIndex(), store.usedBytes(), outOfMemory, store.flushIndex(), store.lastCas()));
            lockedKeys += store.lockedKeys();
        }
        Memory memory =
                Memory.of(slots.values().stream().map(slot -> slot.store).toList());
        return new StoreFacts(states, counters(), lockedKeys, memory);
    }

    public void start() {
        loop.execute(this::reportSizes);
        loop.schedule(HOUSEKEEPING_NANOS, this::housekeeping);
    }

    /**
     * Sets the function that receives the unfinished transactions of a partition. The leader of the partition may have
     * to find their outcome.
     */
    public void whenUnsettled(BiConsumer<Integer, List<Unsettled>> then) {
        whenUnsettled = then;
    }

    /** Sets the function to call when a partition has received a newer ring, in an entry or in a snapshot. */
    public void whenRingChanged(Consumer<StoredRing> then) {
        whenRingChanged = then;
    }

    /** Sets the function that receives how much heap the items and their old versions take, at least once a second. */
    public void whenHeapUsed(LongConsumer then) {
        whenHeapUsed = then;
    }

    /** Sets who computes and compares the digests of replicas. Called before the node starts. */
    public void compareWith(Digester compares) {
        comparison = compares;
    }

    /**
     * Sets how much heap the items of all partitions may take. If old versions of items, which only backups and the like
     * still read, take the last of it, the store ends these readers. Called before the node starts.
     */
    public void limitHeap(long bytes, ItemHeap ofNode) {
        heap = ofNode;
        itemHeapBytes = bytes;
    }

    /** @param arrived see {@link PartitionTimes#applied} */
    public void apply(int partition, List<Committed> committed, PartitionTimes.Stamp arrived) {
        Slot slot = slots.get(partition);
        long itemsBefore = slot.store.itemCount();
        long bytesBefore = slot.store.usedBytes();
        for (Committed each : committed) {
            apply(partition, slot, each);
            if (PartitionTimes.hasStamp(each.entry())) {
                times.applied(partition, slot.store.stateTimeMillis(), arrived, each.proposal() != null);
            }
            compare(partition, slot.store, committed);
            peaks.onSize(partition, slot.store.itemHeapBytes());
            waiters.look(); // the next entry may lock the same key again
        }
        itemSum += slot.store.itemCount() - itemsBefore;
        byteSum += slot.store.usedBytes() - bytesBefore;
        if (slot.store.hasUnsettled()) {
            transactions.start();
        }
        if (slot.store.entriesToPurge() > 0) {
            purging.start();
        }
        lookAtRing(slot.store);
    }

    private void compare(int partition, PartitionStore store, List<Committed> committed) {
        if (store.isDigestWanted() && newestStampMillis(committed) - store.stateTimeMillis() < RECENT_MILLIS) {
            SnapshotCapture capture = store.beginCapture();
            readers.add(capture, null, () -> comparison.drop(capture));
            comparison.digest(capture);
        }
        if (!store.digests().isEmpty()) {
            comparison.onDigests(partition, store.digests());
        }
    }

    private static long newestStampMillis(List<Committed> committed) {
        return committed.stream()
                .map(Committed::entry)
                .filter(PartitionTimes::hasStamp)
                .mapToLong(entry -> CommandBatch.timeMillis(entry.bytes(), entry.offset()))
                .max()
                .orElse(0);
    }

    private void lookAtRing(PartitionStore store) {
        if (store.ring().version() > ringVersion) {
            ringVersion = store.ring().version();
            whenRingChanged.accept(store.ring());
        }
    }

    /** Reports all transactions that have not ended. Returns whether there are any. */
    private boolean reportUnsettled() {
        boolean any = false;
        for (Map.Entry<Integer, Slot> each : slots.entrySet()) {
            PartitionStore store = each.getValue().store;
            List<Unsettled> unsettled = store.unsettled();
            if (!unsettled.isEmpty()) {
                any = true;
                whenUnsettled.accept(each.getKey(), unsettled);
            }
        }
        return any;
    }

    private void apply(int partition, Slot slot, Committed committed) {
        Entry entry = committed.entry();
        results.clear();
        long refusalsBefore = slot.store.counters().get(Counter.OUT_OF_MEMORY);
        CachedItems cached = slot.store.cached();
        // A transaction may decide about durable items of other partitions.
        boolean wasCache = cache.isOn() && cached.durableBytes() == 0 && !slot.store.hasUnsettled();
        long durableStores = cached.durableStores();
        int commandBytes = entry.type() == EntryType.COMMANDS ? entry.length() : 0;
        PartitionStore.Outcome outcome =
                slot.store.apply(entry.index(), entry.bytes(), entry.offset(), commandBytes, results);
        if (slot.store.flushIndex() == entry.index()) {
            boolean isOfCache = cache.isEverything() || (wasCache && cached.durableStores() == durableStores);
            slot.flushes = slot.flushes.with(entry.index(), isOfCache);
        }
        if (entry.index() <= slot.recoveredIndex) {
            slot.store.counters().forgetEntries();
        } else if (slot.store.counters().get(Counter.OUT_OF_MEMORY) > refusalsBefore) {
            long maxBytes = CommandBatch.partitionMaxBytes(entry.bytes(), entry.offset());
            full.refused(partition, slot.store.usedBytes(), maxBytes, byteSum, cache, clock.monotonicNanos());
        }
        slot.appliedTerm = entry.term();
        cache.onApplied(entry);
        Proposal proposal = committed.proposal();
        if (proposal == null) {
            return;
        }
        if (!proposal.writes.isEmpty()) {
            int session = CommandBatch.sessionNode(entry.bytes(), entry.offset());
            byte[] bytes = results.toByteArray();
            List<Runnable> sends = new ArrayList<>(proposal.writes.size());
            for (BatchRequest request : proposal.writes) {
                BatchResult result = outcome == PartitionStore.Outcome.STALE
                        ? BatchResult.stale(request.id(), slot.store.incarnationOf(session))
                        : BatchResult.ok(request.id(), slot.store.answered(), bytes)
                                .at(entry.index(), 0, BatchResult.NO_CHANGES);
                sends.add(() -> resultSender.sendResult(request.from(), result));
            }
            Runnable answer = () -> sends.forEach(Runnable::run);
            if (slot.store.isStopped() && slot.store.answered() == 0) {
                waiters.add(partition, slot.store.obstacle(), answer);
            } else {
                cache.answer(slot.store, session, answer);
            }
        }
        for (ReadWork read : proposal.reads) {
            reads.serve(read);
        }
    }

    // ---- snapshots

    /** Captures the partition for a snapshot. */
    public Captured capture(int partition) {
        Slot slot = slots.get(partition);
        SnapshotPoint point = new SnapshotPoint(slot.store.appliedIndex(), slot.appliedTerm);
        peaks.forget(partition);
        peaks.onSize(partition, slot.store.itemHeapBytes());
        long aboutBytes = slot.store.usedBytes() - slot.store.itemCount() * (Item.OVERHEAD_BYTES - SNAPSHOT_ITEM_BYTES);
        return new Captured(point, slot.store.beginCapture(), slot.store.flushIndex(), slot.flushes, aboutBytes);
    }

    /**
     * Runs {@code then} on the store loop when captures show all entries up to these indexes, or when the time is up. For
     * that, the replicas must have applied the entries, and the transactions that the entries have prepared must have
     * ended. Any thread may call this.
     *
     * @param indexes by partition
     */
    public void whenVisible(long[] indexes, long patienceNanos, Runnable then) {
        long untilNanos = clock.monotonicNanos() + patienceNanos;
        BooleanSupplier isApplied =
                () -> slots.entrySet().stream().allMatch(e -> e.getValue().store.appliedIndex() >= indexes[e.getKey()]);
        loop.execute(() -> await(isApplied, untilNanos, () -> {
            Set<TransactionId> prepared = prepared();
            await(() -> Collections.disjoint(prepared, prepared()), untilNanos, then);
        }));
    }

    /** Returns the size of the partition's items; 0 without a replica. Simulations may call this, too. */
    public long usedBytes(int partition) {
        return slots.containsKey(partition) ? storeOf(partition).usedBytes() : 0;
    }

    private Set<TransactionId> prepared() {
        return slots.values().stream()
                .flatMap(slot -> slot.store.unsettled().stream())
                .filter(Unsettled::holdsKeys)
                .map(Unsettled::id)
                .collect(Collectors.toSet());
    }

    private void await(BooleanSupplier condition, long untilNanos, Runnable then) {
        if (condition.getAsBoolean() || clock.monotonicNanos() - untilNanos >= 0) {
            then.run();
        } else {
            loop.schedule(Clock.NANOS_PER_MILLI, () -> await(condition, untilNanos, then));
        }
    }

    /** Receives the captured state of a partition. {@code capture} is null after the last partition. */
    public interface CaptureTaker {
        void accept(int partition, SnapshotCapture capture);
    }

    /**
     * Finds the next partition of this node after the given number, and captures its state. Any thread may call this.
     *
     * @param end called on the store loop, after the taker, if there is no memory for the old versions of items that the
     *     capture still refers to. The reader must then release the capture soon
     */
    public void captureAfter(int partition, CaptureTaker taker, Runnable end) {
        captureAfter(partition, taker, null, end);
    }

    /** @param omit called before {@code end}: the reader must then {@linkplain SnapshotCapture#omitCached omit cached items} */
    public void captureAfter(int partition, CaptureTaker taker, Runnable omit, Runnable end) {
        loop.execute(() -> {
            Map.Entry<Integer, Slot> next = slots.higherEntry(partition);
            while (next != null && next.getValue().isWithheld) {
                next = slots.higherEntry(next.getKey());
            }
            if (next == null) {
                taker.accept(partition, null);
            } else {
                SnapshotCapture capture = next.getValue().store.beginCapture(true);
                readers.add(capture, omit, end);
                taker.accept(next.getKey(), capture);
            }
        });
    }

    /**
     * Returns the counters of this node since the process started, summed over all partitions. Includes replicas that
     * were deleted meanwhile, so that no counter ever falls. Called on the store loop.
     */
    public StoreCounters counters() {
        StoreCounters sum = new StoreCounters();
        sum.add(ofRemoved);
        slots.values().forEach(slot -> sum.add(slot.store.counters()));
        return sum;
    }

    /**
     * Describes the transactions that have not ended, and how many keys they lock. For tests; empty if there are none.
     */
    public String unfinished() {
        StringBuilder text = new StringBuilder();
        slots.forEach((partition, slot) -> {
            List<Unsettled> unsettled = slot.store.unsettled();
            if (!unsettled.isEmpty() || slot.store.lockedKeys() > 0) {
                text.append(" partition ").append(partition).append(" locks ").append(slot.store.lockedKeys());
                text.append(" keys and remembers ")
                        .append(unsettled.stream().map(Unsettled::id).toList())
                        .append(';');
            }
        });
        return text.toString();
    }

    /**
     * Captures the state of each partition of this node, one after the other, and passes it to {@code reader} on the
     * snapshot loop. Any thread may call this.
     *
     * @param reader must not keep the captured state, which is released afterwards
     * @param done called on the snapshot loop after the last partition
     */
    public void readAll(Loop snapshotLoop, CaptureTaker reader, Runnable done) {
        readAfter(-1, snapshotLoop, reader, done);
    }

    private void readAfter(int last, Loop snapshotLoop, CaptureTaker reader, Runnable done) {
        captureAfter(
                last,
                (partition, capture) -> snapshotLoop.execute(() -> {
                    if (capture == null) {
                        done.run();
                        return;
                    }
                    reader.accept(partition, capture);
                    capture.release();
                    readAfter(partition, snapshotLoop, reader, done);
                }),
                () -> {}); // it ends soon anyway
    }

    // ---- housekeeping

    private void reportSizes() {
        reportedSum = byteSum;
        Map<Integer, Long> sizes = new TreeMap<>();
        slots.forEach((partition, slot) -> sizes.put(partition, slot.store.usedBytes()));
        HeapUse use = heapUse();
        reportedKeptBytes = use.keptBytes();
        heap.onStored(
                slots.values().stream()
                        .mapToLong(slot -> slot.store.itemHeapBytes())
                        .sum(),
                byteSum);
        cache.report();
        whenHeapUsed.accept(use.presentBytes() + Math.max(0, use.oldBytes() - itemHeapBytes / HeapLimits.LOG_SHARE));
        if (slots.values().stream().allMatch(slot -> slot.store.appliedIndex() >= slot.recoveredIndex)) {
            restartHeapBytes = OptionalLong.of(peaks.sum());
        }
        raft.run(ticks -> ticks.onSizes(sizes, use));
    }

    /**
     * How much heap the items of all partitions need.
     *
     * @param presentBytes the present items, including the holes that removed items have left
     * @param keptBytes old versions of items, which only captures still read
     * @param copyBytes the heap of the largest partition. A snapshot may keep old versions of all its items, so this
     *     much room is always reserved
     */
    public record HeapUse(long presentBytes, long keptBytes, long copyBytes) {
        /** Returns the heap for old versions: the reserved room, or more if captures keep more. */
        public long oldBytes() {
            return Math.max(keptBytes, copyBytes);
        }
    }

    private HeapUse heapUse() {
        long presentBytes = 0;
        long keptBytes = 0;
        long copyBytes = 0;
        for (Slot slot : slots.values()) {
            presentBytes += slot.store.heapBytes() - slot.store.keptBytes();
            keptBytes += slot.store.keptBytes();
            copyBytes = Math.max(copyBytes, slot.store.itemHeapBytes());
        }
        return new HeapUse(presentBytes, keptBytes, copyBytes);
    }

    /**
     * Makes a backup or another reader of a capture release memory, if old versions of items take the last of it.
     * Otherwise clients could add no items until the backup has ended. If they overwrite items with values of the same
     * size, no limit for items would stop them, and the heap would overflow.
     */
    private void limitReaders() {
        if (readers.isEmpty() || itemHeapBytes == 0) {
            return;
        }
        HeapUse use = heapUse();
        long spareBytes = itemHeapBytes / SPARE_SHARE;
        long roomBytes = itemHeapBytes + itemHeapBytes / HeapLimits.LOG_SHARE - spareBytes;
        long lackingBytes = use.presentBytes() + use.keptBytes() - roomBytes;
        if (use.keptBytes() <= use.copyBytes() || lackingBytes <= 0) {
            // With few partitions, the room for a snapshot is large. Holes must leave most of it free, because the next
            // snapshot would keep them, too, and the node would evict as much.
            long holeBytes = slots.values().stream()
                    .mapToLong(slot -> slot.store.surplusBytes())
                    .sum();
            if (holeBytes > 2 * spareBytes
                    && use.presentBytes() + use.copyBytes() + holeBytes > roomBytes + 2 * spareBytes
                    && !compact()) {
                readers.omitOnce();
            }
            return;
        }
        // A reader that has ended leaves holes, and their memory may be enough.
        if (!compact() || lackingBytes > spareBytes) {
            readers.relieve(lackingBytes < Math.min(cache.bytes(), 2 * spareBytes));
        }
        if (cache.isOn() && Math.abs(use.keptBytes() - reportedKeptBytes) > itemHeapBytes / StoreCache.REPORT_SHARE) {
            reportSizes(); // so that leaders evict in time
        }
    }

    /** Returns whether a partition had holes that have piled up. */
    private boolean compact() {
        return slots.values().stream().anyMatch(slot -> slot.store.catchUpCompaction());
    }

    /**
     * Asks for a new time stamp in the log, because a follower has connected. Suppose the follower receives a stamp 30 s
     * late, and then becomes the leader: without a newer stamp, items would live 30 s too long.
     */
    public void renewStamp(int partition) {
        if (slots.get(partition).store.canExpire()) {
            long nowMillis = times.millis(partition);
            raft.run(ticks -> ticks.onTickNeeded(partition, null, nowMillis));
        }
    }

    /** Reports the partitions with expired items. Returns whether there are any. */
    private boolean reportExpired() {
        Map<Integer, Long> entries = new TreeMap<>();
        slots.forEach(
                (partition, slot) -> entries.put(partition, Math.min(PURGE_ENTRIES, slot.store.entriesToPurge())));
        entries.values().removeIf(count -> count == 0);
        raft.run(ticks -> ticks.onExpired(entries));
        return !entries.isEmpty();
    }

    private void housekeeping() {
        times.look();
        if (compact()) {
            compacting.start();
        }
        reportSizes();
        slots.forEach((partition, slot) -> {
            long nowMillis = times.millis(partition);
            long sinceStampMillis = nowMillis - slot.store.stateTimeMillis();
            boolean needsStamp = slot.store.canExpire() && sinceStampMillis >= PartitionTimes.STAMP_MILLIS;
            if (slot.store.entriesToPurge() > 0) {
                purging.start();
            }
            if (needsStamp || slot.store.dueAt(nowMillis)) {
                raft.run(ticks -> ticks.onTickNeeded(partition, null, nowMillis));
            }
        });
        loop.schedule(HOUSEKEEPING_NANOS, this::housekeeping);
    }

    private void endOfBurst() {
        long stepBytes = reportedSum / (cache.isOn() ? StoreCache.REPORT_SHARE : REPORT_SHARE);
        if (cache.isReportDue() || Math.abs(byteSum - reportedSum) > Math.max(REPORT_MIN_BYTES, stepBytes)) {
            reportSizes();
        }
        limitReaders();
        peaks.due(itemHeapBytes).ifPresent(partition -> raft.run(ticks -> ticks.onShrunk(partition)));
        items = itemSum;
        bytes = byteSum;
        results.clear();
        resultSender.flush();
        reads.room.atEndOfBurst();
    }

    public Budget readBudget() {
        return reads.room.budget;
    }

    /**
     * Returns how much heap the items would need at a restart, see {@link PeakSizes}; empty until the node has applied its
     * log. Any thread may call this.
     */
    public OptionalLong restartHeapBytes() {
        return restartHeapBytes;
    }

    /** Returns the number of items in all partitions of this node. Any thread may call this. */
    public long items() {
        return items;
    }

    /** Returns the size of all items of this node, as counted against the memory limit. Any thread may call this. */
    public long bytes() {
        return bytes;
    }
}
