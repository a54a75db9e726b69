package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.RetainedHeap;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.status.NodeFacts;
import io.ringleader.node.transaction.Coordinator;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Requires that no node needs more heap than it has, and that no heap keeps growing. */
public final class HeapWatch {
    private static final long LOOK_MILLIS = 15;
    private static final long BUDGETS_MILLIS = 200;
    /** Java, the garbage collector and the buffers of connections need the rest of a small heap. */
    private static final int USABLE_PERCENT = 77;

    private static final long STEP_MILLIS = 15_000;
    private static final int STEPS = 3;
    /** So many steps are needed only if a heap has grown in each step. */
    private static final int STEPS_MAX = 12;
    /** A node may need this much more memory after each step, because it shortens its log only sometimes. */
    private static final long GROWTH_BYTES = 4 << 10;
    /**
     * A node may need this many times the bytes that it counts for items, entries and transactions. These have a
     * limit, so their growth is no fault. For example, a leader that can commit nothing gathers entries until it
     * reaches the limit for uncommitted entries, and its followers do the same.
     */
    private static final int HEAP_PER_COUNTED_BYTE = 2;

    /** @param sizes by node: the size of the heap without the memory that the node counts */
    private record Sample(Map<Integer, RetainedHeap> heaps, Map<Integer, Long> sizes) {}

    private final SimCluster cluster;
    private final List<Sample> samples = new ArrayList<>();

    public HeapWatch(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** From now on, requires that no budget of a node exceeds its limit. A process may end before the cluster rests. */
    public void keepBudgets() {
        for (int node : cluster.nodes()) {
            String exceeded = cluster.isUp(node) ? cluster.node(node).ledger().exceeded() : "";
            if (!exceeded.isEmpty()) {
                throw cluster.failure("A budget is exceeded: node " + node + " has " + exceeded);
            }
        }
        cluster.world().after(BUDGETS_MILLIS, this::keepBudgets);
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
            }
        }
        awaitTraffic(
                heapBytes, cluster.world().bytesArrived() + heapBytes / 16, cluster.nowMillis() + 100 * LOOK_MILLIS);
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

    /** @param wait lets this many ms pass */
    public void requireNoGrowth(LongConsumer wait) {
        wait.accept(STEP_MILLIS);
        samples.add(measure());
        Set<Integer> growing = new TreeSet<>(samples.get(0).heaps.keySet());
        for (int step = 1; step <= STEPS || !growing.isEmpty(); step++) {
            wait.accept(STEP_MILLIS);
            Sample before = samples.get(step - 1);
            Sample now = measure();
            samples.add(now);
            growing.removeIf(
                    id -> !now.sizes.containsKey(id) || now.sizes.get(id) - before.sizes.get(id) < GROWTH_BYTES);
            if (step == STEPS_MAX && !growing.isEmpty()) {
                throw needsMore(growing.iterator().next());
            }
        }
    }

    private Sample measure() {
        Sample sample = new Sample(new TreeMap<>(), new TreeMap<>());
        for (int id : cluster.nodes()) {
            // A node reports its counts only if its loops run.
            if (cluster.isAwake(id)
                    && Stream.of("client", "raft", "store").noneMatch(loop -> cluster.isStalled(id, loop))) {
                long countedBytes = countedBytes(id);
                RetainedHeap heap = cluster.heap(id);
                sample.heaps.put(id, heap);
                sample.sizes.put(id, heap.bytes() - HEAP_PER_COUNTED_BYTE * countedBytes);
            }
        }
        return sample;
    }

    private long countedBytes(int id) {
        NodeFacts facts = cluster.facts(id);
        long bytes = facts.queues().stream()
                .filter(row -> row.name().equals("items") || row.name().equals("uncommitted"))
                .mapToLong(NodeFacts.Queue::bytes)
                .sum();
        // A log may grow for many minutes before a snapshot is due, at most to the size of the last snapshot.
        long logMaxBytes = Math.max(bytes, cluster.config().limits().snapshotLogBytes());
        for (Raft raft : cluster.rafts(id).values()) {
            bytes += Math.min(raft.logBytesAfterSnapshot(), logMaxBytes);
            for (long index = raft.commitIndex() + 1; !raft.isLeader() && index <= raft.lastIndex(); index++) {
                bytes += raft.entry(index).sizeBytes();
            }
        }
        return bytes + (facts.transactions().outcomes().get("failed") > 0 ? unfinishedBytes(id) : 0);
    }

    /** Returns what the coordinator counts for transactions whose outcome some partitions do not know yet. */
    private long unfinishedBytes(int id) {
        TextClient client = cluster.client(id);
        String stats = client.ask("stats transactions");
        client.close();
        long eachBytes = cluster.config().limits().clientQueueMaxBytes() / Coordinator.UNFINISHED_MAX;
        return stat(stats, "bytes") + stat(stats, "unfinished") * eachBytes;
    }

    private static long stat(String stats, String name) {
        String start = "STAT " + name + " ";
        return stats.lines()
                .filter(line -> line.startsWith(start))
                .mapToLong(line -> Long.parseLong(line.substring(start.length())))
                .findFirst()
                .orElseThrow();
    }

    private SimulationFailure needsMore(int id) {
        List<Long> sizes =
                samples.stream().map(sample -> sample.heaps.get(id).bytes()).toList();
        RetainedHeap first = samples.get(0).heaps.get(id);
        RetainedHeap last = samples.get(samples.size() - 1).heaps.get(id);
        return cluster.failure(
                "A heap keeps growing: node " + id + " needs " + sizes + " bytes, for " + last.growthSince(first));
    }
}
