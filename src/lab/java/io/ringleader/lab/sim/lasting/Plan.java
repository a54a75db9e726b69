package io.ringleader.lab.sim.lasting;

import static io.ringleader.lab.sim.Settings.pick;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.Settings;
import io.ringleader.lab.sim.fault.Condition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The random choices that are made before a {@link LastingRun} begins. */
final class Plan {
    static final List<Condition> CONDITIONS = List.of(
            Condition.SLOW_DISK,
            Condition.HANGING_DISK,
            Condition.FULL_DISK,
            Condition.DEAD,
            Condition.WITHOUT_POWER,
            Condition.READING_LOG,
            Condition.CUT_OFF);

    /** A command, and in particular a transaction, may have to wait for this many syncs, one after the other. */
    private static final int SYNCS_OF_COMMAND = 20;

    /** What happens directly before the situation begins. */
    enum Opening {
        NOTHING,
        /** All nodes are killed and start again. */
        RESTART,
        /** A leader is killed. The situation begins as soon as another node has won an election. */
        ELECTION,
        /**
         * A leader is killed, and then also its successor, which stays dead. Some messages of the two arrive seconds
         * later.
         */
        TWO_DEATHS
    }

    final ClusterOptions cluster = new ClusterOptions();
    /** The condition of each node that is not healthy. */
    final Map<Integer, Condition> conditions = new TreeMap<>();

    final Opening opening;
    /** How long a slow disk needs for a sync. */
    final int syncMillis;
    /** With long keys, even a read needs much memory while it waits. */
    final int keyBytes;
    /** The clients connect to these nodes while any of them is up. */
    final List<Integer> asked;
    /** What the clients do in the situation. Before it, they use all commands. */
    final List<Act> acts;
    /** Whether one client also stores and deletes new keys all the time. */
    final boolean churns;
    /** The clients use only this many partitions. An idle partition has no command that could free its memory. */
    final int usedPartitions;

    private Plan(Random random) {
        cluster.nodes = pick(random, 1, 2, 3, 3, 3, 4, 5);
        cluster.replicas = pick(random, 1, 3, 3, 3, 5);
        cluster.partitions = 1 + random.nextInt(6);
        cluster.snapshotLogBytes = pick(random, 8 << 10, 8 << 10, 64 << 10);
        cluster.logMemoryBytes = 2 << 10;
        cluster.diskDelayNanos = pick(random, 500_000, 20_000_000);
        cluster.itemMaxBytes = 1 << 10;
        cluster.writesIdentity = true;
        cluster.batchMaxBytes = pick(random, 2 << 10, 32 << 10);
        // With a high limit, whatever waits for an uncommitted entry can pile up for minutes.
        cluster.entriesMinBytes = pick(random, 0, 1 << 20, 1 << 20);
        cluster.reads = random.nextBoolean() ? new ReadPolicy(true, 10) : ReadPolicy.INDEX;
        // In some runs, all nodes have the same trouble with their disks, as on shared storage.
        Optional<Condition> ofAll = random.nextInt(4) > 0
                ? Optional.empty()
                : Optional.of(pick(random, Condition.SLOW_DISK, Condition.HANGING_DISK, Condition.HANGING_DISK));
        opening = ofAll.isPresent() ? Opening.NOTHING : pick(random, Opening.values());
        syncMillis = pick(random, 50, 120, 700, 700, 3_000);
        keyBytes = pick(random, 1, 240, 240);
        Settings.drawForNodes(random, cluster);
        Settings.drawForClients(random, cluster);
        if (ofAll.isPresent()) {
            all().forEach(node -> conditions.put(node, ofAll.get()));
        } else {
            drawConditions(random);
        }
        boolean isSlow = conditions.containsValue(Condition.SLOW_DISK) && !isTooSlow();
        cluster.commandTimeoutMillis = Math.max(1_500, isSlow ? SYNCS_OF_COMMAND * syncMillis : 0);
        asked = random.nextBoolean() ? all() : List.of(1 + random.nextInt(cluster.nodes));
        // Few kinds of commands, because one command may free what another one has left behind.
        acts = new ArrayList<>(
                Settings.some(random, List.of(Act.values()), pick(random, 1, 2, 3, 5, Act.values().length)));
        if (random.nextBoolean()) {
            acts.add(Act.GET_SEVERAL); // the largest request, so it shows best what waits
        }
        if (isSlow && syncMillis > cluster.electionTimeoutMillis) {
            acts.replaceAll(act -> act == Act.TRANSACTION ? Act.SET : act); // transactions may time out on such disks
        }
        churns = random.nextInt(3) == 0;
        usedPartitions = Math.max(1, cluster.partitions - random.nextInt(2));
    }

    /** Returns whether a slow disk counts as a broken disk, because elections would take longer than the run allows. */
    boolean isTooSlow() {
        return syncMillis > 4 * cluster.electionTimeoutMillis;
    }

    /** Mostly, all unhealthy nodes have the same condition. */
    private void drawConditions(Random random) {
        List<Integer> nodes = new ArrayList<>(all());
        Collections.shuffle(nodes, random);
        Condition most = any(random);
        for (int node : nodes.subList(0, random.nextInt(4) == 0 ? 1 : random.nextInt(cluster.nodes + 1))) {
            conditions.put(node, random.nextInt(4) == 0 ? any(random) : most);
        }
    }

    private List<Integer> all() {
        return IntStream.rangeClosed(1, cluster.nodes).boxed().toList();
    }

    /** Hanging disks are the most frequent condition, because then the most things must wait in memory. */
    private static Condition any(Random random) {
        Condition any = CONDITIONS.get(random.nextInt(CONDITIONS.size()));
        return random.nextInt(3) == 0 ? Condition.HANGING_DISK : any;
    }

    static Plan draw(long seed) {
        return new Plan(Settings.randomOf(seed));
    }

    @Override
    public String toString() {
        return "lasting situation: " + Settings.describe(cluster) + ", " + conditions + ", slow syncs of " + syncMillis
                + " ms, after " + opening + ", clients with keys of "
                + keyBytes + " bytes at nodes " + asked + " "
                + acts + (churns ? " and churn" : "");
    }
}
