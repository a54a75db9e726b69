package io.ringleader.lab.sim.check;

import io.ringleader.budget.Budget;
import io.ringleader.config.Limits;
import io.ringleader.lab.sim.RetainedHeap;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.mark.Marks;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.peer.Relay;
import io.ringleader.node.replica.MemoryShares;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Requires that no node or proxy needs more heap than it has, and that no heap keeps growing. */
public final class HeapWatch {
    private static final long LOOK_MILLIS = 15;
    private static final long BUDGETS_MILLIS = 200;
    /** Java, the garbage collector and the buffers of connections need the rest of a small heap. */
    private static final int USABLE_PERCENT = 77;

    private static final long STEP_MILLIS = 15_000;
    private static final int STEPS = 3;
    /** So many steps are needed only if a heap has grown in each step. */
    private static final int STEPS_MAX = 12;
    /** A heap or a field counts as growing if it needs at least this much more memory after a step. */
    private static final long GROWTH_BYTES = 2 << 10;
    /**
     * A node may need this many times the bytes that it counts for items, entries and transactions. These have a
     * limit, so their growth is no fault. For example, a leader that can commit nothing gathers entries until it
     * reaches the limit for uncommitted entries, and its followers do the same.
     */
    private static final int HEAP_PER_COUNTED_BYTE = 2;

    /** These fields keep the log and the items, so they may grow with the bytes that a node counts for both. */
    private static final Pattern OF_DATA = Pattern.compile(
            "(Entry|RaftLog|Payloads|ReleasedEntries|EntryPlaces|LogPositions|ItemPages|LargeValue|ItemTable|ExpiryIndex)\\..*");

    /** These fields keep the requests that a relay remembers. Together, they may grow to {@link Relay#memoryMaxBytes}. */
    private static final Set<String> OF_RELAY = Set.of("Relay.passed", "Relay.attempts", "Passed.source");

    /** These fields keep the pages of a capture. The node must count each page as items or as old versions. */
    private static final Set<String> OF_CAPTURES = Set.of("UnreadPages.pages", "ItemsInOrder.pages");
    /** The input of simulated connections has no limit. */
    private static final Set<String> MAY_BE_LARGE = Set.of("VirtualConnection");
    /** Any other field may take 1 / UNCOUNTED_SHARE of the heap, in addition to what the budgets count. */
    private static final int UNCOUNTED_SHARE = 12;

    private record Size(long bytes, long counted) {
        long uncounted() {
            return bytes - counted;
        }
    }

    private final SimCluster cluster;
    private long mostStoredBytes;

    public HeapWatch(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** From now on, requires that no budget of a node exceeds its limit. A process may end before the cluster rests. */
    public void keepBudgets() {
        for (int node : cluster.nodes()) {
            String exceeded = cluster.isUp(node) ? exceeded(node) : "";
            if (!exceeded.isEmpty()) {
                throw cluster.failure("A budget is exceeded: node " + node + " has " + exceeded);
            }
        }
        cluster.world().after(BUDGETS_MILLIS, this::keepBudgets);
    }

    /** Checks the limits in docs/configuration.md. Entries under way may exceed the limits that are no budgets. */
    private String exceeded(int node) {
        Limits limits = cluster.config().limits();
        StoreHost.Memory memory = cluster.probe(node).store().facts().memory();
        long storedBytes = cluster.probe(node).storedBytes();
        mostStoredBytes = Math.max(mostStoredBytes, storedBytes);
        long eachBytes = Marks.size("bytes of prepared transactions", 2 << 10, 256 << 10) + limits.batchMaxBytes();
        long limitBytes = mostStoredBytes / 16 + cluster.config().partitions() * eachBytes;
        long preparedMaxBytes = 2 * limitBytes; // the prepared transactions and the waiters each have this limit
        long keptMaxBytes = limits.itemHeapBytes() * 9 / 8 - storedBytes + 4 * limits.uncommittedMaxBytes();
        boolean keepsTooMuch = limits.itemHeapBytes() > 0 && memory.keptBytes() > keptMaxBytes;
        String budgets = cluster.probe(node).ledger().exceeded();
        return keepsTooMuch || memory.preparedBytes() > preparedMaxBytes ? memory.toString() : budgets;
    }

    /** From now on, measures each node again and again, more often while much data moves. */
    public void keepWithin(long heapBytes) {
        for (int node : cluster.nodes()) {
            if (cluster.isUp(node)) {
                RetainedHeap heap = cluster.heap(node);
                // Real sockets have a limit for the buffers of all clients, which simulated connections lack.
                long excessBytes = Math.max(
                        0, heap.inputBytes() - cluster.config().limits().clientBuffersMaxBytes());
                if (heap.bytes() - excessBytes > heapBytes / 100 * USABLE_PERCENT) {
                    throw cluster.failure("A node needs more heap than it has: node " + node + " has " + heapBytes
                            + " bytes, and needs " + heap.bytes() + " for " + heap.largest());
                }
                requireCounted(node, heap, heapBytes / UNCOUNTED_SHARE);
            }
        }
        for (int proxy : cluster.proxies().started()) {
            RetainedHeap heap = cluster.proxies().get(proxy).heap();
            if (heap.bytes() - heap.inputBytes() > SimProxy.HEAP_BYTES / 100 * USABLE_PERCENT) {
                throw cluster.failure(
                        "A proxy needs more heap than it has: " + heap.bytes() + " for " + heap.largest());
            }
        }
        awaitTraffic(
                heapBytes, cluster.world().bytesArrived() + heapBytes / 16, cluster.nowMillis() + 100 * LOOK_MILLIS);
    }

    /** Finds memory without a budget, even if the heap has room for it because there are few items or partitions. */
    private void requireCounted(int node, RetainedHeap heap, long uncountedMaxBytes) {
        long budgetBytes = budgetBytes(node);
        long pageBytes = cluster.probe(node).storedBytes()
                + cluster.probe(node).store().facts().memory().keptBytes();
        heap.byField().forEach((field, bytes) -> {
            long countedBytes = budgetBytes + (OF_CAPTURES.contains(field) ? pageBytes : 0);
            if (bytes > HEAP_PER_COUNTED_BYTE * countedBytes + uncountedMaxBytes
                    && !OF_DATA.matcher(field).matches()
                    && !MAY_BE_LARGE.contains(field)) {
                throw cluster.failure("No budget counts a large field: " + field + " of node " + node + " keeps "
                        + bytes + " bytes, and all budgets count " + countedBytes);
            }
        });
    }

    private void awaitTraffic(long heapBytes, long bytes, long millis) {
        cluster.world().after(LOOK_MILLIS, () -> {
            if (cluster.world().bytesArrived() >= bytes || cluster.nowMillis() >= millis) {
                keepWithin(heapBytes);
            } else {
                awaitTraffic(heapBytes, bytes, millis);
            }
        });
    }

    /**
     * Requires that neither the heap of a node nor any field in it grows in every step. The heap alone would hide a
     * small leak, because the log grows and shrinks by more.
     *
     * @param wait lets this many ms pass
     */
    public void requireNoGrowth(LongConsumer wait) {
        wait.accept(STEP_MILLIS);
        Map<String, List<Size>> growing = new TreeMap<>();
        measure().forEach((part, bytes) -> growing.put(part, new ArrayList<>(List.of(bytes))));
        for (int step = 1; step <= STEPS || (!growing.isEmpty() && step <= STEPS_MAX); step++) {
            wait.accept(STEP_MILLIS);
            Map<String, Size> now = measure();
            growing.keySet().retainAll(now.keySet());
            growing.forEach((part, sizes) -> sizes.add(now.get(part)));
            growing.values().removeIf(sizes -> !mayLeak(sizes));
        }
        if (!growing.isEmpty()) {
            Stream<String> largest = cluster.nodes().stream()
                    .filter(cluster::isUp)
                    .map(id -> "node " + id + " has " + cluster.heap(id).largest());
            throw cluster.failure("A heap keeps growing: no limit counts " + growing + "; " + largest.toList());
        }
    }

    /** The counts rise and fall with the log, so they must explain the growth of all steps, and not of a single step. */
    private static boolean mayLeak(List<Size> sizes) {
        int steps = sizes.size() - 1;
        Size now = sizes.get(steps);
        long leastCounted = sizes.stream().mapToLong(Size::counted).min().orElseThrow();
        long uncountedBytes = now.bytes - sizes.get(0).bytes - (now.counted - leastCounted);
        // Suppose a heap grows with its log, and gets a new page of 1 MiB in a few steps: this is no leak.
        IntStream uncountedSteps = IntStream.range(0, steps)
                .filter(i -> sizes.get(i + 1).uncounted() > sizes.get(i).uncounted());
        return now.bytes - sizes.get(steps - 1).bytes >= GROWTH_BYTES
                && (steps < STEPS || uncountedBytes >= steps * GROWTH_BYTES)
                && (steps < STEPS_MAX || (now.uncounted() > 0 && 2 * uncountedSteps.count() >= steps));
    }

    /** Returns the bytes of each node and of each of its fields, with the memory that the node counts for them. */
    private Map<String, Size> measure() {
        Map<String, Size> sizes = new TreeMap<>();
        for (int id : cluster.nodes()) {
            // The queues of these two loops have no limit, because a node does nothing without them.
            if (cluster.isAwake(id) && !cluster.isStalled(id, "client") && !cluster.isStalled(id, "raft")) {
                long waitingBytes = HEAP_PER_COUNTED_BYTE * waitingBytes(id);
                long allBytes = waitingBytes + HEAP_PER_COUNTED_BYTE * dataBytes(id);
                RetainedHeap heap = cluster.heap(id);
                Map<String, Long> fields = new TreeMap<>(heap.byField());
                long relayBytes = requireRelayWithinLimit(id, heap);
                fields.keySet().removeAll(OF_RELAY);
                sizes.put("node " + id, new Size(heap.bytes() - relayBytes, allBytes));
                fields.forEach((field, bytes) -> sizes.put(
                        field + " of node " + id,
                        new Size(bytes, OF_DATA.matcher(field).matches() ? allBytes : waitingBytes)));
            }
        }
        for (int proxy : cluster.proxies().all()) {
            SimProxy process = cluster.proxies().get(proxy);
            if (process.isAwake()) {
                long countedBytes = HEAP_PER_COUNTED_BYTE * process.proxy.budgetBytes();
                process.heap()
                        .byField()
                        .forEach((field, bytes) ->
                                sizes.put(field + " of proxy " + proxy, new Size(bytes, countedBytes)));
            }
        }
        return sizes;
    }

    /** Returns the bytes of the requests that the relay of this node remembers. */
    public long requireRelayWithinLimit(int node, RetainedHeap heap) {
        long bytes = OF_RELAY.stream()
                .mapToLong(field -> heap.byField().getOrDefault(field, 0L))
                .sum();
        if (bytes > Relay.memoryMaxBytes()) {
            throw cluster.failure("A relay exceeds its limit: node " + node + " keeps " + bytes + " bytes instead of "
                    + Relay.memoryMaxBytes());
        }
        return bytes;
    }

    private long dataBytes(int id) {
        long bytes = cluster.probe(id).storedBytes();
        // A log may grow for many minutes before a snapshot is due, at most to the size of the last snapshot.
        long logMaxBytes = cluster.disk(id).paths().stream()
                .filter(path -> path.endsWith(".snap"))
                .mapToLong(path -> cluster.disk(id).content(path).length)
                .reduce(Math.max(bytes, cluster.config().limits().snapshotLogBytes()), Math::max);
        for (Raft raft : cluster.rafts(id).values()) {
            bytes += Math.min(raft.logBytesAfterSnapshot(), logMaxBytes);
            bytes += (raft.lastIndex() - raft.logBase().index()) * MemoryShares.INDEX_ENTRY_BYTES;
        }
        return bytes;
    }

    /** Returns the bytes in all budgets, and of the uncommitted entries that the budgets of leaders limit. */
    private long waitingBytes(int id) {
        long bytes = budgetBytes(id);
        for (Raft raft : cluster.rafts(id).values()) {
            for (long index = raft.commitIndex() + 1; !raft.isLeader() && index <= raft.lastIndex(); index++) {
                bytes += raft.entry(index).sizeBytes();
            }
        }
        return bytes;
    }

    private long budgetBytes(int id) {
        return cluster.probe(id).ledger().budgets().stream()
                .mapToLong(Budget::usedBytes)
                .sum();
    }
}
