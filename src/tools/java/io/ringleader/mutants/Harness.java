package io.ringleader.mutants;

import io.ringleader.node.replica.RaftLoopSchedule;
import io.ringleader.node.replica.StoreHostSchedule;
import io.ringleader.raft.RandomSchedule;
import io.ringleader.store.StoreBesideModel;
import io.ringleader.store.TransactionsBesideModel;
import io.ringleader.verify.sim.Simulation;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * The random tests that run against a mutant, beginning with the quickest. Each fails by an exception, and depends only on its
 * seed.
 */
enum Harness {
    /** Raft alone, on networks that lose, duplicate and reorder messages. */
    SCHEDULES("random schedules", 300, Set.of("raft"), seed -> new RandomSchedule(seed).run(2_000)),

    /** The state machine of a partition, compared with a simple model. */
    STORE("store beside its model", 200, Set.of("store"), StoreBesideModel::run),

    /** Locks and votes of one participant, compared with a simple model. */
    TRANSACTIONS("transactions beside their model", 300, Set.of("store"), TransactionsBesideModel::run),

    /** The store loop alone: entries, reads, captures and snapshots to load, in any order. */
    STORE_LOOP("store loop", 100, Set.of("node", "store"), StoreHostSchedule::run),

    /** The raft loops of three nodes, which pause and then receive many messages at once, with slow logs. */
    RAFT_LOOPS("raft loops", 200, Set.of("node", "raft"), RaftLoopSchedule::run),

    /** Whole nodes, on simulated networks, disks and clocks. */
    SIMULATION(
            "simulation",
            250,
            Set.of("node", "raft", "storage", "store"),
            seed -> Simulation.run(seed).failure().ifPresent(failure -> {
                throw failure;
            }));

    private final String text;
    private final int seeds;
    private final Set<String> packages;
    private final LongConsumer run;

    Harness(String text, int seeds, Set<String> packages, LongConsumer run) {
        this.text = text;
        this.seeds = seeds;
        this.packages = packages;
        this.run = run;
    }

    /** The most seeds to try, beginning at 1. */
    int seeds() {
        return seeds;
    }

    /** Whether the test runs code of this package, so that it can notice a change there. */
    boolean runs(String name) {
        return packages.contains(name);
    }

    void run(long seed) {
        run.accept(seed);
    }

    @Override
    public String toString() {
        return text;
    }
}
