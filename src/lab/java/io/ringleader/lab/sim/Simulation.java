package io.ringleader.lab.sim;

import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.sim.check.SafetyChecks;
import io.ringleader.lab.sim.check.Sight;
import io.ringleader.lab.sim.check.SpecChecks;
import io.ringleader.lab.sim.fault.Faults;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.workload.Ears;
import io.ringleader.lab.sim.workload.MixedWorkload;
import io.ringleader.lab.sim.workload.Pipelines;
import io.ringleader.lab.trace.TraceRecorder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Runs a whole cluster once. One seed decides the cluster, the commands of its clients, and the faults with their
 * times. A run has four phases:
 *
 * <ol>
 *   <li>Safety: clients work while faults happen. The run checks every answer, and every step of every replica.
 *   <li>Liveness: a random set of nodes is healed. These nodes have a majority of the replicas of every partition. The
 *       other nodes stay dead or cut off. Within bounded time, every partition must have a leader and accept writes,
 *       and every command must be answered.
 *   <li>Convergence: all nodes come back. All replicas must become equal, a leader must be able to transfer its
 *       leadership, and no node may still hold the state of an unfinished command.
 *   <li>Durability: all nodes lose their power at once. Every acknowledged write must be there at every node.
 * </ol>
 *
 * <p>Some runs have no faults and the default limits instead. They require more of the answers, see {@link Calm}.
 */
public final class Simulation {
    /**
     * If a write gets one of these answers, a majority of the replicas has the write in its log. The second answer
     * means that there is no memory for the new value. A replica finds this out only when it executes the write, and it
     * executes only committed writes.
     */
    private static final Set<String> AGREED = Set.of("STORED", "SERVER_ERROR out of memory storing object");

    private static final long LEADERS_MILLIS = 20_000;
    /**
     * How many times to try to start a node. If the node refuses twice because its files are damaged, it gets an empty
     * directory, so that the third try can succeed.
     */
    private static final int STARTS = 3;

    private static final int SLOWEST_CLOCK = 2;
    /**
     * A client that was told to stop may still wait for this many answers, one after the other. For example, it has
     * sent a read between some writes in one pipeline, and each of them waits for the command before it.
     */
    private static final int COMMANDS_IN_A_ROW = 14;

    private static final long FOREVER_MILLIS = 3_600_000;
    private static final long SLACK_MILLIS = 500;
    private static final long PROGRESS_MILLIS = 10_000;
    private static final long AGAIN_MILLIS = 100;
    private static final int TRANSFERS_MAX = 3;
    private static final Pattern DIFFERENCE = Pattern.compile("differences [1-9]");
    private static final String FAULT = "fault: ";
    private static final long CONNECTED_MILLIS = 1_000;
    private static final String CALM = "no fault, and the default limits";
    private static final String ANOTHER_RING = "another ring in force, and all replicas where it wants them";

    private final Plan plan;
    private final Coverage coverage = new Coverage();
    private final SpecChecks spec = new SpecChecks();
    private final SimCluster cluster;
    private final Scene scene;
    private final ColdStart coldStart;
    private final Random random;
    private final Ears ears;
    /** The nodes outside the core that are connected, but have a hanging or full disk. */
    private final Set<Integer> withoutDisk = new TreeSet<>();

    private Workload workload;

    private Simulation(long seed, Ears ears, TraceRecorder recorder) {
        this.ears = ears;
        plan = Plan.draw(seed);
        // With the default limits, logs are long, and the specification would compare them at each step.
        cluster = plan.isCalm
                ? new SimCluster(seed, plan.cluster, recorder, new SafetyChecks(coverage))
                : new SimCluster(seed, plan.cluster, recorder, new SafetyChecks(coverage), spec);
        scene = new Scene(cluster);
        coldStart = new ColdStart(cluster);
        random = cluster.world().random();
    }

    /**
     * Runs the simulation with this seed, to its end or to the first failure. Runs share no state, so many of them can
     * run at the same time.
     */
    public static Outcome run(long seed) {
        return run(seed, TraceRecorder.OFF);
    }

    /** Runs the simulation with this seed, and records every event. The recorder does not change the run. */
    public static Outcome run(long seed, TraceRecorder recorder) {
        return run(seed, Ears.GOOD, recorder);
    }

    /**
     * Runs the simulation with this seed.
     *
     * @param ears may change an answer before it is recorded. Tests use this to show that the checks find wrong answers
     */
    static Outcome run(long seed, Ears ears) {
        return run(seed, ears, TraceRecorder.OFF);
    }

    private static Outcome run(long seed, Ears ears, TraceRecorder recorder) {
        Simulation simulation = new Simulation(seed, ears, recorder);
        Optional<SimulationFailure> failure = Outcome.failureOf(simulation.cluster, simulation::run);
        simulation.spec.count(simulation.coverage);
        VirtualWorld world = simulation.cluster.world();
        return new Outcome(
                seed,
                world.traceHash(),
                world.eventCount(),
                world.wallMillis(),
                simulation.workload == null ? 0 : simulation.workload.acknowledged(),
                simulation.coverage,
                simulation.plan.toString(),
                simulation.workload == null ? new History(List.of()) : simulation.workload.history(),
                simulation.workload == null ? Optional.empty() : simulation.workload.verdict(),
                simulation.cluster.config().ring(),
                failure);
    }

    /** Returns the situations that must occur in a suite of runs. */
    public static List<String> expectedCoverage() {
        List<String> expected = new ArrayList<>(Sight.all());
        Faults.names().forEach(name -> expected.add(FAULT + name));
        expected.add(ANOTHER_RING);
        expected.add(CALM);
        expected.add(FAULT + Faults.CLOSE);
        expected.addAll(SpecChecks.expectedCoverage());
        expected.addAll(MixedWorkload.expectedCoverage());
        expected.addAll(Pipelines.expectedCoverage());
        return expected;
    }

    private void run() {
        if (plan.clocksApart) {
            coldStart.setClocksApart();
        }
        cluster.start().awaitLeaders();
        cluster.awaitVoters();
        if (plan.isCalm) {
            runCalmly();
            return;
        }
        workload = clients();
        workload.start();
        scene.restartNodes(plan.downMeanMillis);
        plan.faults.begin(scene, name -> coverage.saw(FAULT + name));
        cluster.runMillis(plan.faultMillis);
        scene.end();
        Set<Integer> core = drawCore();
        cluster.note("only " + core + " are healed");
        leaveOut(core);
        heal(core);
        requireLiveness(core);
        cluster.note("all are healed");
        endLeavingOut();
        scene.operators().useMembers();
        heal(new TreeSet<>(cluster.nodes()));
        scene.operators().correctAddresses();
        requireNothingForgotten();
    }

    private void runCalmly() {
        coverage.saw(CALM);
        cluster.runMillis(CONNECTED_MILLIS);
        Calm calm = new Calm(cluster);
        cluster.onAnswers(calm);
        MixedWorkload mixed = new MixedWorkload(cluster, plan.mix, coverage, ears);
        mixed.inform(calm);
        workload = Pipelines.withoutBackups(cluster, mixed, coverage);
        workload.start();
        cluster.runMillis(plan.faultMillis);
        awaitAnswers();
        workload.verify();
        cluster.awaitEqualReplicas();
        cluster.requireNothingLeftBehind();
    }

    private Workload clients() {
        if (plan.mix == null) {
            return new Pipelines(cluster, new CountsAndVersions(cluster, plan.strength), coverage, 0);
        }
        MixedWorkload mixed = new MixedWorkload(cluster, plan.mix, coverage, ears);
        if (plan.mix.flushes() == 0) {
            return new Pipelines(cluster, mixed, coverage, plan.fillingBytes());
        }
        return plan.mix.plansFlushes() ? mixed : Pipelines.besideFlushes(cluster, mixed, coverage);
    }

    // ---- liveness

    /**
     * Draws a random set of nodes. The undamaged replicas on these nodes are a majority of every partition. The set
     * contains few other nodes.
     */
    private Set<Integer> drawCore() {
        List<Integer> nodes = new ArrayList<>(cluster.nodes());
        Collections.shuffle(nodes, random);
        Set<Integer> core = new TreeSet<>(nodes);
        for (int node : nodes) {
            core.remove(node);
            if (!scene.atlas().isEnough(core) || random.nextInt(5) == 0) {
                core.add(node);
            }
        }
        return core;
    }

    /**
     * Cuts off every node outside the core. The core is the set of nodes that will be healed. Each link between a core
     * node and another node is cut in one or both directions. Also crashes about half of the nodes outside the core.
     * Other nodes outside the core stay connected, but their disks hang or are full until {@link #endLeavingOut}.
     */
    private void leaveOut(Set<Integer> core) {
        cluster.heal();
        for (int node : cluster.nodes()) {
            if (core.contains(node)) {
                continue;
            }
            if (cluster.isUp(node) && random.nextInt(3) == 0) {
                cluster.wake(node);
                leaveWithoutDisk(node);
                continue;
            }
            boolean dead = random.nextBoolean();
            if (dead && cluster.isUp(node)) {
                cluster.crash(node);
            } else if (cluster.isUp(node)) {
                cluster.wake(node); // the clients of a sleeping node must still be answered
            }
            int ways = 1 + random.nextInt(3);
            for (int other : core) {
                cutOff(node, other, ways);
            }
        }
    }

    private void leaveWithoutDisk(int node) {
        if (random.nextBoolean()) {
            cluster.stallDisk(node, FOREVER_MILLIS);
        } else {
            cluster.note("the disk of " + node + " is full");
            cluster.disk(node).setCapacityBytes(0);
        }
        withoutDisk.add(node);
    }

    private void endLeavingOut() {
        for (int node : withoutDisk) {
            cluster.disk(node).setCapacityBytes(Long.MAX_VALUE);
            if (cluster.isUp(node)) {
                cluster.stallDisk(node, 0);
            }
        }
    }

    private void cutOff(int node, int other, int ways) {
        if ((ways & 1) != 0) {
            cluster.world().cutLink(SimCluster.host(node), SimCluster.host(other));
        }
        if ((ways & 2) != 0) {
            cluster.world().cutLink(SimCluster.host(other), SimCluster.host(node));
        }
    }

    private void heal(Set<Integer> nodes) {
        if (nodes.size() == cluster.nodes().size()) {
            cluster.heal();
        }
        plan.faults.drawn().forEach(fault -> fault.heal(scene, nodes));
        for (int node : nodes) {
            cluster.disk(node).losePowerAfter(Long.MAX_VALUE / 2);
            start(node);
        }
    }

    /** Starts the node. If the node refuses to start because its files are damaged, it gets an empty directory. */
    private void start(int node) {
        for (int i = 0; i < STARTS && !cluster.isUp(node); i++) {
            scene.start(node);
        }
    }

    private void requireLiveness(Set<Integer> core) {
        cluster.runUntil(
                () -> areLedBy(core),
                LEADERS_MILLIS + plan.cluster.slowWorkMillis(),
                "every partition is led by one of " + core);
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            requireProgress(partition, askedOf(core));
        }
        awaitAnswers();
    }

    private void awaitAnswers() {
        workload.stop();
        // A command to a node that is cut off ends only after the command timeout. Reads and writes on one connection
        // wait for each other, so these times may add up.
        long maxMillis = Math.max(COMMANDS_IN_A_ROW, plan.pipelineMax())
                * SLOWEST_CLOCK
                * (plan.cluster.commandTimeoutMillis + SLACK_MILLIS);
        if (!cluster.world().runUntil(workload::isAnswered, maxMillis)) {
            throw cluster.failure("After " + maxMillis + " ms there is no answer to " + workload.outstanding(), null);
        }
    }

    /**
     * Returns the node to which the test sends its writes. Prefers a member of the ring. A node outside the ring may
     * not know the new address of a replaced machine, and then cannot reach the leaders on this machine.
     */
    private int askedOf(Set<Integer> core) {
        List<Integer> members = cluster.ring().nodeIds();
        return core.stream()
                .filter(members::contains)
                .findFirst()
                .orElse(core.iterator().next());
    }

    private boolean areLedBy(Set<Integer> core) {
        // Suppose the disk of an idle leader is full, but its log segment still has room. This leader can go on.
        List<Integer> able = cluster.nodes().stream()
                .filter(node ->
                        core.contains(node) || cluster.disk(node).faults().isFullUnnoticed())
                .toList();
        return IntStream.range(0, cluster.config().partitions())
                .allMatch(partition -> able.stream()
                        .anyMatch(node -> cluster.isUp(node)
                                && cluster.rafts(node).containsKey(partition)
                                && cluster.rafts(node).get(partition).isLeader()));
    }

    private void requireProgress(int partition, int node) {
        long deadlineMillis = cluster.nowMillis() + PROGRESS_MILLIS + plan.cluster.slowWorkMillis();
        TextClient client = cluster.client(node);
        String key = cluster.keyOf(partition, 0);
        String answer = client.ask(TextClient.set(key, 0, "x"));
        while (!AGREED.contains(answer)) {
            if (cluster.nowMillis() > deadlineMillis) {
                throw cluster.failure("Partition " + partition + " does not get on: " + answer, null);
            }
            cluster.runMillis(AGAIN_MILLIS);
            if (client.isClosed()) { // a node that finds that it was stopped for a while ends all connections
                client = cluster.client(node);
            }
            answer = client.ask(TextClient.set(key, 0, "x"));
        }
        client.close();
    }

    // ---- convergence and durability

    /** Requires that the leader of an idle partition can transfer its leadership. */
    private void requireTransfer() {
        cluster.awaitLeaders(); // the ring may just have moved a leadership
        int partition = random.nextInt(cluster.config().partitions());
        int leader = cluster.leaderOf(partition);
        List<Integer> heirs = cluster.ring().ring().replicas(partition).stream()
                .filter(node -> node != leader)
                .toList();
        if (heirs.isEmpty()) {
            return;
        }
        int heir = heirs.get(random.nextInt(heirs.size()));
        cluster.note("partition " + partition + " is to go from " + leader + " to " + heir);
        cluster.node(leader).transferLeadership(partition, heir);
        // Some nodes may not be connected again yet. Then votes may be lost, and the transfer fails. So try it again,
        // but only a few times.
        for (int tries = 1; !leadsSoon(heir, partition); tries++) {
            if (tries == TRANSFERS_MAX) {
                throw cluster.failure(heir + " does not get partition " + partition, null);
            }
            cluster.awaitLeaders();
            cluster.node(cluster.leaderOf(partition)).transferLeadership(partition, heir);
        }
    }

    private boolean leadsSoon(int node, int partition) {
        return cluster.world().runUntil(() -> cluster.leaderOf(partition) == node, LEADERS_MILLIS / TRANSFERS_MAX);
    }

    private void requireNoDifference(int node) {
        TextClient client = cluster.client(node);
        if (DIFFERENCE.matcher(client.ask("stats raft")).find()) {
            throw cluster.failure("Node " + node + " has found that replicas differ", null);
        }
        client.close();
    }

    private void requireNothingForgotten() {
        cluster.awaitLeaders();
        cluster.awaitPlacement();
        if (cluster.ring().version() > 1) {
            coverage.saw(ANOTHER_RING);
        }
        cluster.awaitEqualReplicas();
        cluster.requireNothingLeftBehind();
        cluster.nodes().forEach(this::requireNoDifference);
        requireTransfer();
        cluster.nodes().forEach(cluster::crash);
        if (plan.clocksApart) {
            coldStart.setClocksApart();
            coldStart.startInAnyOrder(this::start);
        } else {
            cluster.nodes().forEach(this::start);
        }
        cluster.awaitLeaders();
        cluster.awaitVoters();
        cluster.runMillis(plan.cluster.lookUpsMillis()); // now each node can reach all others
        workload.verify();
        cluster.awaitEqualReplicas();
        cluster.requireNothingLeftBehind();
    }
}
