package io.ringleader.lab.sim.disaster;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.backup.StoppedNode;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.recover.Recovery;
import io.ringleader.cli.recover.RecoveryPlan;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.MachineSnapshot;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.ring.Ring;
import io.ringleader.store.PartitionStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The last phase of a run: a majority of the disks is lost, or machines go back to snapshots from different moments.
 * Then an operator runs the real {@code recover}, and the cluster must continue with the best remaining replicas.
 */
public final class Disaster {
    private static final int MOMENTS_MAX = 3;
    /** The moment of a disk that was not reverted. */
    private static final int NOW = MOMENTS_MAX;

    private static final long MARKS_MILLIS = 30_000;
    private static final long LOOK_MILLIS = 500;
    private static final long CONNECTED_MILLIS = 3_000;
    private static final long PATIENCE_MILLIS = 600_000;

    private final SimCluster cluster;
    private final Random random;
    private final Coverage coverage;
    private final Witnesses clients;
    private final Ring ring;
    private final List<Integer> nodes;

    private final List<Integer> victims = new ArrayList<>();
    /** The victims that stay down until the cluster is recovered. */
    private final List<Integer> absent = new ArrayList<>();
    /** By victim; both maps are empty if the victims lose their disks. */
    private final Map<Integer, MachineSnapshot> snapshots = new TreeMap<>();

    private final Map<Integer, Integer> moments = new TreeMap<>();
    /** The partitions for which {@code recover} has chosen a replica. */
    private final Set<Integer> recovered = new TreeSet<>();

    /** The cluster must be healthy and at rest. */
    public Disaster(SimCluster cluster, Random random, Coverage coverage) {
        this.cluster = cluster;
        this.random = random;
        this.coverage = coverage;
        clients = new Witnesses(cluster, random);
        ring = cluster.ring().ring();
        nodes = cluster.ring().nodeIds();
    }

    /** @param mayPlanFlush whether a delayed {@code flush_all} of an earlier phase may still be waiting */
    public void run(boolean mayPlanFlush) {
        cluster.nodes().stream().filter(node -> !nodes.contains(node)).forEach(cluster::putAway);
        if (mayPlanFlush) {
            clients.insist("flush_all");
        }
        requireRefusal();
        clients.start();
        if (nodes.size() > 1 && random.nextBoolean()) {
            int majority = Math.min(nodes.size() / 2 + 1, nodes.size() - 1);
            victims.addAll(Draws.some(random, nodes, majority + random.nextInt(nodes.size() - majority)));
        } else {
            victims.addAll(Draws.some(random, nodes, pick(random, nodes.size(), 1 + random.nextInt(nodes.size()))));
            takeSnapshots();
        }
        drawAbsent();
        strike();
        Contents best = Contents.of(this::bestStores);
        for (int times = pick(random, 0, 0, 1, 2); times > 0; times--) {
            recoverWithInterruption();
        }
        try {
            recover(PATIENCE_MILLIS, () -> {});
        } catch (CommandFailedException | InterruptedException | Terminal.Killed e) {
            throw cluster.failure("The command recover fails: " + e);
        }
        Map<String, String> items = clients.requireItems(best, "The best remaining replica is not used");
        // A reverted partition that needs no recovery gives its cas ids again.
        items.putAll(clients.overwrite(snapshots.isEmpty() ? Set.copyOf(partitions()) : recovered));
        Contents written = new Contents(items, items, items);
        bringBackAbsent(written);
        cluster.awaitLeaders().awaitPlacement();
        cluster.awaitEqualReplicas();
        clients.requireItems(written, "A recovery does not last");
        cluster.requireNothingLeftBehind();
        requireRefusal();
    }

    // ---- the disaster

    /**
     * Between two moments, all other nodes store a later mark of each log that has a snapshot. Otherwise no node could
     * notice which snapshot is older, see docs/rare-procedures.md.
     */
    private void takeSnapshots() {
        for (int i = 0; i < victims.size(); i++) {
            moments.put(victims.get(i), i < MOMENTS_MAX ? i : random.nextInt(MOMENTS_MAX));
        }
        for (int moment : new TreeSet<>(moments.values())) {
            cluster.runMillis(random.nextLong(LOOK_MILLIS));
            victims.stream()
                    .filter(node -> moments.get(node) == moment)
                    .forEach(node -> snapshots.put(node, MachineSnapshot.of(cluster, node)));
            long endMillis = cluster.nowMillis() + MARKS_MILLIS;
            while (snapshots.size() < nodes.size() && !areSnapshotsOutdated() && cluster.nowMillis() < endMillis) {
                cluster.runMillis(LOOK_MILLIS);
            }
        }
    }

    /** A node without replicas writes nothing to its log, so its snapshot never becomes outdated. */
    private boolean areSnapshotsOutdated() {
        return snapshots.keySet().stream()
                .filter(node -> ring.replicaCount(node) > 0)
                .allMatch(node -> nodes.stream()
                        .allMatch(other ->
                                other == (int) node || snapshots.get(node).isOlderThanMarkOn(cluster.disk(other))));
    }

    /**
     * Each partition needs a replica on a running node. Also, reverted nodes must not serve while all nodes with later
     * states are absent, because they cannot know that they are reverted.
     */
    private void drawAbsent() {
        absent.addAll(Draws.some(random, victims, pick(random, 0, random.nextInt(victims.size()), victims.size())));
        int newest = running().stream().mapToInt(this::momentOf).max().orElse(0);
        long unaware =
                running().stream().filter(node -> momentOf(node) == newest).count();
        if (partitions().stream().anyMatch(each -> absent.containsAll(ring.replicas(each)))
                || (absent.stream().anyMatch(node -> momentOf(node) > newest)
                        && 2 * unaware > cluster.ring().replicas())) {
            absent.clear();
        }
    }

    private int momentOf(int node) {
        return moments.getOrDefault(node, NOW);
    }

    /** Lets the disaster happen while clients write, and waits until their commands can no longer take effect. */
    private void strike() {
        clients.pauseMaxMillis = 5;
        cluster.runMillis(LOOK_MILLIS + random.nextLong(LOOK_MILLIS));
        if (random.nextBoolean()) {
            cluster.isolate(cluster.anyNode(random)); // so that the remaining replicas differ
            cluster.runMillis(random.nextLong(LOOK_MILLIS));
        }
        cluster.note("disaster: " + (snapshots.isEmpty() ? victims + " lose their disks" : "moments " + moments)
                + ", and " + absent + " stay down");
        clients.stop();
        cluster.endRaftChecks();
        cluster.proxies().onDisaster();
        victims.forEach(cluster::crash);
        cluster.heal();
        for (int node : victims) {
            cluster.configure(node, cluster.file(cluster.ring()));
            if (snapshots.containsKey(node)) {
                cluster.replaceDisk(node, snapshots.get(node).disk());
            } else if (!absent.contains(node) || random.nextInt(4) == 0) {
                cluster.wipe(node);
            }
        }
        List<StoppedNode.End> before = ends();
        List<Integer> newestFirst = new ArrayList<>(running());
        newestFirst.sort(Comparator.comparing(this::momentOf).reversed());
        for (int node : newestFirst) {
            if (!cluster.isUp(node)) {
                cluster.start(node);
                cluster.runMillis(cluster.options().lookUpsMillis() + pick(random, 0, 0, 1_000));
            }
        }
        cluster.runMillis(CONNECTED_MILLIS + 2 * cluster.options().commandTimeoutMillis);
        List<StoppedNode.End> after = ends();
        if (partitions().stream().anyMatch(each -> after.get(each).compareTo(before.get(each)) < 0)) {
            throw cluster.failure("The best remaining replica is deleted: logs end at " + after + ", after " + before);
        }
    }

    /** Returns for each partition the disk with the most up-to-date log, of all nodes that are not absent. */
    private List<StoppedNode> bestDisks() {
        List<StoppedNode> disks = new ArrayList<>();
        for (int node : running()) {
            try {
                if (cluster.disk(node).exists("wal")) {
                    disks.add(MachineSnapshot.read(cluster, node));
                }
            } catch (IOException e) {
                throw cluster.failure("The disk of node " + node + " cannot be read", e);
            }
        }
        return partitions().stream()
                .map(each -> Collections.max(disks, Comparator.comparing(disk -> disk.end(each))))
                .toList();
    }

    private List<StoppedNode.End> ends() {
        List<StoppedNode> disks = bestDisks();
        return partitions().stream().map(each -> disks.get(each).end(each)).toList();
    }

    private List<PartitionStore> bestStores() {
        List<StoppedNode> disks = bestDisks();
        List<PartitionStore> stores = new ArrayList<>();
        for (int partition : partitions()) {
            try {
                if (disks.get(partition).end(partition).index() > 0) {
                    stores.add(disks.get(partition).load(partition, Long.MAX_VALUE));
                }
            } catch (IOException e) {
                throw cluster.failure("Partition " + partition + " cannot be read", e);
            }
        }
        return stores;
    }

    /** The absent nodes start together. Sometimes they first reach only each other, and may elect leaders. */
    private void bringBackAbsent(Contents written) {
        if (absent.isEmpty()) {
            return;
        }
        if (random.nextBoolean()) {
            absent.forEach(node -> running()
                    .forEach(other -> cluster.world().cutBetween(SimCluster.host(node), SimCluster.host(other))));
        }
        absent.forEach(cluster::start);
        cluster.runMillis(random.nextLong(2 * CONNECTED_MILLIS));
        if (!cluster.proxies().started().isEmpty()) {
            clients.usesOnlyProxies = true;
            clients.requireItems(written, "A proxy serves from both sides of a recovery");
            clients.usesOnlyProxies = false;
        }
        cluster.heal();
        coverage.saw(Sight.LOST_NODES_RETURN);
    }

    // ---- the command

    /**
     * Does nothing if the command refuses. Then the later checks show whether the cluster serves without it.
     *
     * @param agreed runs when the operator has agreed to the plan
     */
    private void recover(long millis, Runnable agreed) throws InterruptedException {
        Recovery recovery = new Recovery(cluster.file(cluster.ring()), new Terminal(cluster, millis));
        RecoveryPlan plan;
        try {
            plan = recovery.plan();
        } catch (CommandFailedException e) {
            cluster.note("recover refuses: " + e.getMessage());
            return;
        }
        plan.choices().forEach(choice -> {
            cluster.note("recover chooses node " + choice.node() + " for partition " + choice.partition());
            recovered.add(choice.partition());
        });
        agreed.run();
        recovery.carryOut(plan);
        coverage.saw(Sight.RECOVERED);
    }

    /**
     * The operator kills the command, or a node loses its power and starts again. No node crashes before the plan is
     * shown, because the operator would not agree to a plan that gives up this node.
     */
    private void recoverWithInterruption() {
        long millis = 1 + random.nextInt(pick(random, 10, 30, 100, 1_000));
        int node = Draws.some(random, running(), 1).get(0);
        boolean crashes = random.nextBoolean();
        try {
            recover(crashes ? PATIENCE_MILLIS : millis, () -> {
                if (crashes) {
                    cluster.world().after(millis, () -> cluster.crash(node));
                }
            });
        } catch (CommandFailedException | InterruptedException | Terminal.Killed e) {
            cluster.note("recover is interrupted: " + e);
            coverage.saw(Sight.RECOVER_INTERRUPTED);
        }
        cluster.runMillis(crashes ? millis + 1 : random.nextLong(LOOK_MILLIS));
        if (!cluster.isUp(node)) {
            cluster.start(node);
            cluster.runMillis(random.nextLong(CONNECTED_MILLIS));
        }
    }

    private void requireRefusal() {
        long before = lastRecovery();
        try {
            new Recovery(cluster.file(cluster.ring()), new Terminal(cluster, PATIENCE_MILLIS)).plan();
        } catch (CommandFailedException | InterruptedException e) {
            if (e.toString().contains("nothing to recover") && lastRecovery() == before) {
                return;
            }
            cluster.note("recover refuses: " + e.getMessage());
        }
        throw cluster.failure("The command recover does not leave a healthy cluster alone");
    }

    /** Other changes of the voters may be under way, because a reverted node may have only just returned. */
    private long lastRecovery() {
        return nodes.stream()
                .flatMap(node -> cluster.rafts(node).values().stream())
                .mapToLong(raft -> raft.configuration().version())
                .max()
                .orElse(0);
    }

    private List<Integer> running() {
        return nodes.stream().filter(node -> !absent.contains(node)).toList();
    }

    private List<Integer> partitions() {
        return IntStream.range(0, ring.partitions()).boxed().toList();
    }
}
