package io.ringleader.lab.mutants;

import io.ringleader.lab.sim.Simulation;
import java.lang.reflect.InvocationTargetException;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * The random tests that run against a mutant, beginning with the quickest. Each fails by an exception, and depends only on its
 * seed.
 */
enum Harness {
    /** Raft alone, on networks that lose, duplicate and reorder messages. */
    SCHEDULES("random schedules", 300, Set.of("raft"), test("raft.RandomSchedule")),

    /** The state machine of a partition, compared with a simple model. */
    STORE("store beside its model", 200, Set.of("store"), test("store.StoreBesideModel")),

    /** Locks and votes of one participant, compared with a simple model. */
    TRANSACTIONS("transactions beside their model", 300, Set.of("store"), test("store.TransactionsBesideModel")),

    /** The store loop alone: entries, reads, captures and snapshots to load, in any order. */
    STORE_LOOP("store loop", 100, Set.of("gateway", "node", "store"), test("node.apply.StoreHostSchedule")),

    /** The raft loops of three nodes, which pause and then receive many messages at once, with slow logs. */
    RAFT_LOOPS("raft loops", 200, Set.of("gateway", "node", "raft"), test("node.replica.RaftLoopSchedule")),

    /** Whole nodes, on simulated networks, disks and clocks. */
    SIMULATION(
            "simulation",
            250,
            Set.of("gateway", "node", "raft", "storage", "store"),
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

    /** Calls the static method {@code run(long seed)} of this class of {@code src/test}, below {@code io.ringleader}. */
    private static LongConsumer test(String name) {
        return seed -> {
            try {
                Class.forName("io.ringleader." + name)
                        .getMethod("run", long.class)
                        .invoke(null, seed);
            } catch (InvocationTargetException e) {
                throw new AssertionError(e.getCause());
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("There is no random test " + name + ".", e);
            }
        };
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
