package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.MachineClock;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;

/**
 * Measures how much time has passed in a partition since a given moment. The time of a partition decides when its items
 * expire. A test cannot know this time exactly, so the result is the least and the most time that can have passed. With
 * these limits, a check knows when an item must still exist, and when it must be gone.
 *
 * <p>The time of a partition certainly passes while a majority of the replicas is awake and connected. It then passes as fast
 * as the monotonic clocks of these replicas. A replica that has just started or woken up knows only the last time stamp
 * in its log, which may be a minute old. If this replica becomes the leader, the time of the partition goes back to
 * this time stamp.
 */
final class PartitionAges {
    private static final double LATE_MILLIS = 5_000;

    private static final long LOOK_MILLIS = 20;
    private static final double STAMP_MILLIS = 60_000;

    /** How much time has passed in a partition since a given moment, in ms. */
    static final class Age {
        /** A repartition changes the partition of a key. */
        private final IntSupplier partition;

        private double least;
        private double most;
        /**
         * The value to which {@link #least} goes back when a replica starts or wakes up. Such a replica may know only a
         * time stamp that is a minute old. If the replica becomes the leader, the time of the partition continues from
         * that time stamp.
         */
        private double stamped;

        private boolean mayHaveGoneBack;

        private Age(IntSupplier partition) {
            this.partition = partition;
        }

        /** Returns the shortest time that can have passed. */
        double least() {
            return least;
        }

        /** Returns how far the time of the partition may have gone back since this age began. */
        double setbackMillis() {
            return mayHaveGoneBack ? STAMP_MILLIS : 0;
        }

        /** Returns the longest time that can have passed. */
        double most() {
            return most;
        }
    }

    private final Scene scene;
    private final SimCluster cluster;
    private final List<Age> ages = new ArrayList<>();
    /** The replicas that were awake at the last update, by partition and node. */
    private final Map<Integer, Map<Integer, Raft>> awake = new HashMap<>();

    private double lookedMillis;
    private long jumpedMillis;
    /** For how long each clock had run at the last update. */
    private final Map<MachineClock, Long> elapsedNanos = new HashMap<>();

    PartitionAges(Scene scene) {
        this.scene = scene;
        this.cluster = scene.cluster();
        lookedMillis = nowMillis();
        lookAgain();
    }

    private void lookAgain() {
        look();
        cluster.world().after(LOOK_MILLIS, this::lookAgain);
    }

    /**
     * Returns for how long an item may exist after its time to live is over. One reason is that a command takes effect
     * a little later than its time stamp says. Another reason is that a replica receives time stamps with a delay. If
     * this replica becomes the leader, the time of the partition is late by this delay. And after a restart of all
     * nodes, time stands still until the nodes have looked up each other's addresses.
     */
    double lateMillis() {
        return LATE_MILLIS + cluster.options().lookUpsMillis();
    }

    private double nowMillis() {
        return cluster.world().elapsedNanos() / 1e6;
    }

    /** Returns a new age, which begins at 0 now. */
    Age begin(IntSupplier partition) {
        look();
        Age age = new Age(partition);
        ages.add(age);
        return age;
    }

    /**
     * Sets {@link Age#least} back to 0. Call {@link #begin} when a client sends a command, and this method when the
     * answer arrives. The command takes effect at an unknown moment between the two calls. So {@link Age#most} counts
     * from the first call, and {@link Age#least} from the second.
     */
    void restart(Age age) {
        look();
        age.least = 0;
        age.stamped = 0;
    }

    void end(Age age) {
        ages.remove(age);
    }

    /** Updates all ages. */
    void look() {
        double passed = nowMillis() - lookedMillis;
        lookedMillis += passed;
        double fastest = 0;
        for (int node : cluster.nodes()) {
            MachineClock clock = cluster.clock(node);
            Long before = elapsedNanos.put(clock, clock.elapsedNanos());
            fastest = Math.max(fastest, before == null ? passed * clock.rate() : (clock.elapsedNanos() - before) / 1e6);
        }
        double most = fastest + cluster.jumpedMillis() - jumpedMillis;
        jumpedMillis = cluster.jumpedMillis();
        ages.forEach(age -> age.most += most);
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            look(partition, passed);
        }
    }

    /** The time of a closed partition stands still. */
    private boolean isClosed(int node, int partition) {
        return cluster.probe(node).store().stores().stream()
                .anyMatch(store -> store.partition() == partition && store.isClosed());
    }

    private void look(int partition, double passed) {
        Map<Integer, Raft> before = awake.getOrDefault(partition, Map.of());
        Map<Integer, Raft> now = new HashMap<>();
        for (int node : cluster.nodes()) {
            Raft replica = cluster.rafts(node).get(partition);
            boolean hangs = cluster.isStalled(node, "store") && cluster.isStalled(node, "raft");
            if (replica != null && cluster.isAwake(node) && !hangs && !isClosed(node, partition)) {
                now.put(node, replica);
            }
        }
        awake.put(partition, now);
        Map<Integer, Raft> stayed = new HashMap<>(now);
        stayed.values().retainAll(before.values());
        boolean isNew = stayed.size() < now.size();
        int voters = stayed.values().stream()
                .mapToInt(replica -> replica.configuration().servers().size())
                .max()
                .orElse(0);
        boolean hasMajority = stayed.keySet().stream()
                .anyMatch(one -> 2
                                * stayed.keySet().stream()
                                        .filter(other -> scene.areLinked(one, other))
                                        .count()
                        > voters);
        double slowest = !hasMajority
                ? 0
                : stayed.keySet().stream()
                        .mapToDouble(node -> cluster.clock(node).rate())
                        .min()
                        .orElse(0);
        for (Age age : ages) {
            if (age.partition.getAsInt() == partition) {
                age.least += passed * slowest;
                age.stamped = Math.max(age.stamped, age.least - STAMP_MILLIS);
                age.least = isNew ? age.stamped : age.least;
                age.mayHaveGoneBack |= isNew;
            }
        }
    }
}
