package io.ringleader.lab.sim;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.config.Schema;
import io.ringleader.lab.sim.workload.Caches;
import io.ringleader.lab.sim.workload.Clients;
import io.ringleader.lab.sim.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * What a run may evict. Only {@link Caches} and the crowds have keys with these prefixes. So the checks of all other
 * workloads notice if anything else is missing.
 *
 * @param overfills whether the cached items are more than the memory holds
 * @param wrongNode this node's file calls all keys cached; 0 if all files are right
 * @param isWrongAtFirst whether the cluster is founded with the wrong file, and therefore without settings
 */
record CachePlan(List<String> prefixes, boolean overfills, int wrongNode, boolean isWrongAtFirst) {
    private static final List<String> OF_CROWDS = List.of("greedy", "steady", "churn");
    /** More than the durable items of any workload need in a run of the usual length, apart from the history. */
    private static final long TIGHT_BYTES = 256 << 10;

    /** Draws the prefixes, and puts them into the options of the plan. May also make its memory small. */
    static CachePlan draw(Random random, Plan plan) {
        ClusterOptions options = plan.cluster;
        if (plan.mode == Mode.ORDINARY_DAY || plan.mode == Mode.SLOW_CLUSTER) {
            return ofOrdinaryDay(options);
        }
        boolean keepsRing = !plan.faults.changeRing();
        // In a tight run, no write may be refused, so it can have the workloads that do not bear a full memory.
        boolean isTight = !plan.load.mayFill()
                && options.itemMaxBytes <= 8 << 10
                && !plan.workloads.contains(Workload.HISTORY)
                && random.nextInt(plan.isShort ? 6 : 2) == 0;
        boolean overfills = isTight || plan.load.mayFill();
        if (!isTight && random.nextInt(6) >= (overfills ? 4 : 1)) {
            return new CachePlan(List.of(), false, 0, false);
        }
        List<String> prefixes = new ArrayList<>(List.of(Caches.PREFIX));
        prefixes.addAll(isTight ? OF_CROWDS : Draws.some(random, OF_CROWDS, pick(random, 0, 2, 3)));
        options.cachePrefixes = prefixes;
        options.keptPrefixes = List.of(Caches.KEPT);
        options.flushesOnlyCaches =
                plan.mix.flushes() == 0 && !options.settings.get(Schema.REFUSE_FLUSH_ALL) && random.nextInt(3) == 0;
        options.itemHeapBytes = 0; // the check of refusals knows only the limit for items
        options.memoryBytes = isTight ? TIGHT_BYTES : options.memoryBytes;
        // If the ring shrank to the node with the wrong file, all files would agree.
        boolean hasWrongFile = keepsRing && options.nodes > 1 && random.nextBoolean();
        return new CachePlan(
                prefixes, overfills, hasWrongFile ? 1 + random.nextInt(options.nodes) : 0, random.nextBoolean());
    }

    /** Returns whether the memory is small, although no write may be refused. */
    static boolean isTight(Plan plan) {
        return !plan.load.mayFill() && plan.cluster.memoryBytes == TIGHT_BYTES;
    }

    /** If the file limits the memory, all large items are cached, so no write may be refused. */
    private static CachePlan ofOrdinaryDay(ClusterOptions options) {
        boolean isCache = options.settings.has(Schema.MEMORY);
        if (isCache) {
            options.cachePrefixes =
                    Stream.concat(Stream.of(Caches.PREFIX), OF_CROWDS.stream()).toList();
            options.keptPrefixes = List.of(Caches.KEPT);
        }
        return new CachePlan(options.cachePrefixes, isCache, 0, false);
    }

    /** Called before the nodes start, and again after they have founded the cluster. */
    void spoilFile(SimCluster cluster, boolean isFounded) {
        if (wrongNode != 0 && isFounded != isWrongAtFirst) {
            cluster.configure(wrongNode, cluster.file(cluster.config().ringRecord(), options -> {
                options.cachePrefixes = List.of("");
                options.keptPrefixes = List.of();
            }));
        }
    }

    /** @param flushes whether other clients remove all items */
    List<Clients> clients(SimCluster cluster, Random random, Coverage coverage, boolean flushes) {
        return prefixes.isEmpty() || flushes
                ? List.of()
                : List.of(new Caches(cluster, new Random(random.nextLong()), coverage, overfills));
    }

    @Override
    public String toString() {
        return prefixes.isEmpty()
                ? ""
                : ", cached " + prefixes + (overfills ? " overfill the memory" : "")
                        + (wrongNode == 0 ? "" : ", wrong prefixes on node " + wrongNode);
    }
}
