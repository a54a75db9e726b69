package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.check.Answers;
import io.ringleader.lab.sim.fault.Scene;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;

/** The kinds of clients that check the contents of their answers. Each run draws a few kinds. */
public enum Workload {
    /** All commands of all protocols, see {@link MixedWorkload}. */
    HISTORY,
    WHOLE_TRANSACTIONS,
    QUIET_READS,
    LISTS,
    BANK,
    LIFETIMES,
    BACKUPS,
    KEY_LISTS,
    LOCKS,
    ORDERED_WRITES,
    OWN_KEYS;

    /** Returns whether the checks of these clients hold if other clients flush all keys. */
    public boolean bearsFlushes() {
        return this == HISTORY || this == WHOLE_TRANSACTIONS || this == QUIET_READS;
    }

    /** Returns whether the checks of these clients hold if the memory is full, so that writes without answers fail. */
    public boolean bearsFullMemory() {
        return this != LOCKS && this != ORDERED_WRITES && this != OWN_KEYS;
    }

    /**
     * Creates the clients of these kinds.
     *
     * @param history the clients of {@link #HISTORY}
     * @param letterBytes the size of the large values that transfers write; 0 if they write none
     * @param isCareful whether operators let each backup finish
     */
    public static List<Clients> create(
            Set<Workload> kinds,
            Scene scene,
            Coverage coverage,
            MixedWorkload history,
            int letterBytes,
            Answers answers,
            boolean isCareful) {
        SimCluster cluster = scene.cluster();
        Random random = new Random(scene.random().nextLong());
        Answers.Load load = answers.load();
        Mix mix = history.mix;
        PartitionAges ages = kinds.contains(LIFETIMES) || kinds.contains(BACKUPS) ? new PartitionAges(scene) : null;
        List<Clients> all = new ArrayList<>();
        LongSupplier heldUntilMillis = () -> 0;
        for (Workload kind : kinds) {
            all.add(
                    switch (kind) {
                        case HISTORY -> history;
                        case WHOLE_TRANSACTIONS ->
                            history.notifyOfFlushes(
                                    new WholeTransactions(cluster, random, coverage, mix.flushes() > 0));
                        case QUIET_READS -> new QuietReads(cluster, random);
                        case LISTS -> new SharedLists(cluster, random, coverage);
                        case BANK -> new Accounts(cluster, random, coverage, letterBytes);
                        case LIFETIMES -> new Lifetimes(cluster, random, coverage, ages);
                        case BACKUPS -> {
                            Backups backups = new Backups(
                                    scene, random, coverage, ages, witnesses(all), load.mayFill(), isCareful);
                            all.add(backups.counters);
                            heldUntilMillis = backups::heldUntilMillis;
                            yield backups;
                        }
                        case KEY_LISTS -> new KeyLists(scene, random, coverage, load.keepsUp());
                        case LOCKS ->
                            new LockTurns(
                                    cluster,
                                    random,
                                    coverage,
                                    !cluster.options().cachePrefixes.isEmpty(),
                                    cluster.options().order);
                        case ORDERED_WRITES -> {
                            all.add(new MixedPipelines(cluster, random, coverage));
                            all.add(new NeighbourPipelines(cluster, random));
                            yield new OrderedWrites(cluster, random, coverage);
                        }
                        case OWN_KEYS -> new OwnKeys(scene, random, coverage, answers::hasRefusedWritesSince);
                    });
        }
        if (load.mayFill()) {
            history.mayLackMemory = true;
            all.add(new SilentSets(cluster, random, coverage));
        }
        if (kinds.contains(LOCKS)) {
            WaitTimes times = new WaitTimes(scene, load);
            all.add(new LockWaits(cluster, random, coverage, times, heldUntilMillis));
            all.add(new FlagWaits(cluster, random, coverage, times));
        }
        return all;
    }

    private static List<Backups.Witness> witnesses(List<Clients> all) {
        return all.stream()
                .filter(Backups.Witness.class::isInstance)
                .map(Backups.Witness.class::cast)
                .toList();
    }
}
