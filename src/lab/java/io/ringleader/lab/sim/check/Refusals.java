package io.ringleader.lab.sim.check;

import io.ringleader.config.Limits;
import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.node.Node;
import io.ringleader.ring.Ring;
import io.ringleader.store.execute.StoreCounters.Counter;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Decides whether a healthy cluster may refuse a write for lack of memory: only if the write would not fit even after
 * evicting all cached items. And a leader may evict only if a node is nearly full.
 */
final class Refusals {
    /** More than a set takes in addition to the bytes of its command. */
    private static final int OVERHEAD_BYTES = 200;
    /**
     * At worst, a byte of items takes this much of a real heap: holes, the unused ends of pages and the open pages
     * add up to 60 % in the smallest heap, and the only partition needs room for a copy.
     */
    private static final double HEAP_PER_BYTE = 2 * 1.6;

    private static final int FULL_PERCENT = 90;
    /** Leaders also evict for the writes that wait, which want about this many batches. */
    private static final int WAITING_BATCHES = 4;
    /** A leader may still go by sizes that are this old. */
    private static final long REPORTS_MILLIS = 2_000;

    private final SimCluster cluster;
    /** By partition: the largest size that its durable items have had so far. */
    private long[] mostDurableBytes;
    /** By partition: the size of its largest replica. */
    private long[] sizes;
    /** When {@link #sizes} were measured. */
    private long lookMillis;
    /** When a node was last nearly full. */
    private long fullMillis = -REPORTS_MILLIS;
    /** When a node last found a partition silent. */
    private long silentMillis = Long.MIN_VALUE;

    /** The sum of the refusals that the running nodes have counted. */
    private long refusalCount;
    /** When {@link #refusalCount} last rose while a partition was silent. */
    private long refusedMillis = Long.MIN_VALUE;

    private RingRecord inForce;
    /** The placement of {@link #inForce}, which is expensive to compute. */
    private Ring ring;

    Refusals(SimCluster cluster) {
        this.cluster = cluster;
        mostDurableBytes = new long[cluster.config().partitions()];
        sizes = new long[mostDurableBytes.length];
    }

    void onSilentPartition() {
        silentMillis = cluster.nowMillis();
    }

    boolean wasAnySilentSince(long millis) {
        return silentMillis >= millis - REPORTS_MILLIS;
    }

    boolean hasRefusedForSilenceSince(long millis) {
        return refusedMillis >= millis;
    }

    private void countRefusals() {
        long count = cluster.nodes().stream()
                .filter(cluster::isUp)
                .mapToLong(node -> cluster.probe(node).store().counters().get(Counter.OUT_OF_MEMORY))
                .sum();
        if (count > refusalCount && wasAnySilentSince(lookMillis)) {
            refusedMillis = cluster.nowMillis();
        }
        refusalCount = count;
    }

    private boolean hasCaches() {
        return !cluster.options().cachePrefixes.isEmpty();
    }

    /** Called with each answer. */
    void look() {
        if (!hasCaches()) {
            return;
        }
        if (sizes.length < cluster.config().partitions()) {
            sizes = amongChildren(sizes);
            mostDurableBytes = amongChildren(mostDurableBytes);
        }
        Arrays.setAll(sizes, each -> cluster.leaderOf(each) == 0 ? sizes[each] : 0);
        for (int id : cluster.nodes()) {
            if (cluster.isUp(id)) {
                Node node = cluster.node(id);
                Arrays.setAll(
                        mostDurableBytes,
                        each -> Math.max(mostDurableBytes[each], node.probe().durableBytes(each)));
                Arrays.setAll(
                        sizes,
                        each -> Math.max(sizes[each], node.probe().store().usedBytes(each)));
            }
        }
        countRefusals();
        lookMillis = cluster.nowMillis();
        fullMillis = fullestBytes() >= roomBytes() / 100 * FULL_PERCENT ? cluster.nowMillis() : fullMillis;
    }

    /** Divides the bytes of each partition among the partitions that a repartition has made of it. */
    private long[] amongChildren(long[] bytes) {
        int factor = cluster.config().partitions() / bytes.length;
        return IntStream.range(0, factor * bytes.length)
                .mapToLong(child -> bytes[child / factor] / factor)
                .toArray();
    }

    boolean isJustified(String command) {
        Limits limits = cluster.config().limits();
        long neededBytes = command.startsWith("set ") || command.startsWith("add ")
                ? command.length() + OVERHEAD_BYTES
                : limits.batchMaxBytes() + limits.itemMaxBytes();
        return !hasCaches() || Arrays.stream(mostDurableBytes).sum() + neededBytes > roomBytes();
    }

    boolean isNearlyFullOfDurableItems() {
        return Arrays.stream(mostDurableBytes).sum() > roomBytes() / 100 * FULL_PERCENT;
    }

    private long roomBytes() {
        Limits limits = cluster.config().limits();
        return (long) (limits.memoryBytes() / (limits.itemHeapBytes() > 0 ? HEAP_PER_BYTE : 1));
    }

    /** Called when a leader evicts. Requires that the partitions of some node have recently nearly filled this node. */
    void onEviction() {
        look();
        if (cluster.nowMillis() - fullMillis > REPORTS_MILLIS && fullestBytes() < leastBytes()) {
            cluster.reportTiming(
                    "A leader evicts without need",
                    "no node has more than " + fullestBytes() + " of " + roomBytes() + " bytes");
        }
    }

    /** Returns how much a node must hold before leaders may evict for the writes that wait. */
    private long leastBytes() {
        long wantedBytes = WAITING_BATCHES * cluster.config().limits().batchMaxBytes();
        return roomBytes() / 100 * FULL_PERCENT - Math.min(wantedBytes, roomBytes() / 2);
    }

    /** Returns the most that a node holds or will hold, if each replica is as large as the largest replica of its partition. */
    private long fullestBytes() {
        return cluster.nodes().stream()
                .mapToLong(node ->
                        partitionsOn(node).mapToLong(each -> sizes[each]).sum())
                .max()
                .orElse(0);
    }

    /** Returns the partitions that the node holds or will hold. */
    private IntStream partitionsOn(int node) {
        if (!cluster.ring().equals(inForce)) {
            inForce = cluster.ring();
            ring = inForce.ring();
        }
        return IntStream.range(0, sizes.length)
                .filter(each -> ring.replicas(each).contains(node)
                        || cluster.rafts(node).containsKey(each));
    }
}
