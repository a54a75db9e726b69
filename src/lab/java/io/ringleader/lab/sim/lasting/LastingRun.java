package io.ringleader.lab.sim.lasting;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Outcome;
import io.ringleader.lab.sim.Settings;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.fault.Condition;
import io.ringleader.lab.trace.TraceRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs a cluster in one situation for more than a minute, for example with hanging disks. In a {@code Simulation}, each
 * fault is over after seconds, and nothing looks at the memory.
 *
 * <p>The clients always use the same keys, and do the same all the time. So after a while,
 *
 * <ul>
 *   <li>no node may need more and more memory, even if no majority is healthy,
 *   <li>a client gets no errors if its node and a majority of the replicas are healthy or merely slow,
 *   <li>and when the situation is over, all clients are served again, and no node still holds an unfinished command.
 * </ul>
 */
public final class LastingRun {
    private static final int CLIENTS = 8;
    private static final long WARM_UP_MILLIS = 5_000;
    /** After a change, clients may get errors for this time. */
    private static final long UNREST_MILLIS = 15_000;

    /** At the end, all clients must be served for this time. */
    private static final long CHECKED_MILLIS = 5_000;

    private static final long ELECTION_MILLIS = 3_000;

    /** These conditions may begin while the node is down, and last when the node starts. */
    private static final Set<Condition> BEFORE_START =
            Set.of(Condition.SLOW_DISK, Condition.FULL_DISK, Condition.CUT_OFF);

    private final Plan plan;
    private final Coverage coverage = new Coverage();
    private final SimCluster cluster;
    private final Random random;
    private final List<SteadyClient> clients = new ArrayList<>();
    private boolean isWarm;
    /** The nodes whose condition has begun. */
    private final Set<Integer> begun = new TreeSet<>();

    private long restlessUntilMillis;
    private boolean isOver;

    private LastingRun(long seed, TraceRecorder recorder) {
        plan = Plan.draw(seed);
        cluster = new SimCluster(seed, plan.cluster, recorder);
        random = cluster.world().random();
    }

    /** Runs the seed to its end or to the first failure. */
    public static Outcome run(long seed, TraceRecorder recorder) {
        LastingRun run = new LastingRun(seed, recorder);
        return Outcome.of(
                seed,
                run.plan,
                run.cluster,
                run.coverage,
                run::run,
                () -> run.clients.stream().mapToLong(SteadyClient::acknowledged).sum());
    }

    /** Returns the situations that must occur in a suite of runs. */
    public static List<String> expectedCoverage() {
        return Plan.CONDITIONS.stream().map(LastingRun::name).toList();
    }

    private static String name(Condition condition) {
        return "for a minute: " + condition.words();
    }

    private void run() {
        cluster.start().awaitLeaders().awaitVoters();
        for (int i = 0; i < CLIENTS; i++) {
            Set<Integer> partitions = new TreeSet<>(List.of(anyPartition()));
            partitions.add(anyPartition());
            clients.add(new SteadyClient(
                    cluster, random, i, plan.keyBytes, partitions, plan.asked, this::act, this::onError));
        }
        restlessUntilMillis = cluster.nowMillis() + WARM_UP_MILLIS;
        clients.forEach(SteadyClient::next);
        cluster.runMillis(WARM_UP_MILLIS);
        isWarm = true;
        if (plan.churns) {
            clients.get(0).churn();
        }
        restlessUntilMillis = Long.MAX_VALUE;
        open();
        plan.conditions.keySet().forEach(this::begin);
        restlessUntilMillis = cluster.nowMillis() + UNREST_MILLIS;
        cluster.runMillis(UNREST_MILLIS);
        new HeapWatch(cluster).watch();
        heal();
    }

    private Act act(Random draw) {
        return isWarm ? plan.acts.get(draw.nextInt(plan.acts.size())) : Settings.pick(draw, Act.values());
    }

    // ---- the situation

    private int anyPartition() {
        return random.nextInt(plan.usedPartitions);
    }

    private void begin(int node) {
        Condition condition = plan.conditions.get(node);
        if (begun.add(node)) {
            condition.begin(spot(node));
            coverage.saw(name(condition));
        }
    }

    private Condition.Spot spot(int node) {
        return new Condition.Spot(cluster, node, node, plan.syncMillis);
    }

    private void open() {
        int partition = anyPartition();
        int leader = cluster.leaderOf(partition);
        switch (plan.opening) {
            case NOTHING -> {}
            case RESTART -> {
                cluster.nodes().forEach(cluster::kill);
                plan.conditions.keySet().stream()
                        .filter(node -> BEFORE_START.contains(plan.conditions.get(node)))
                        .forEach(this::begin);
                cluster.start();
                cluster.world().runUntil(() -> cluster.leaderOf(partition) != 0, ELECTION_MILLIS);
            }
            case ELECTION -> {
                cluster.kill(leader);
                cluster.world().runUntil(() -> cluster.leaderOf(partition) != 0, ELECTION_MILLIS);
                cluster.start(leader);
            }
            case TWO_DEATHS -> {
                holdMessages();
                cluster.kill(leader);
                cluster.world().runUntil(() -> cluster.leaderOf(partition) != 0, ELECTION_MILLIS);
                int successor = cluster.leaderOf(partition);
                if (successor != 0) {
                    cluster.runMillis(random.nextInt(100));
                    plan.conditions.put(successor, Condition.DEAD);
                    begin(successor);
                }
                cluster.start(leader);
            }
        }
    }

    /** Delays all messages on some links by up to a few seconds. */
    private void holdMessages() {
        for (int from : cluster.nodes()) {
            for (int to : cluster.nodes()) {
                if (from != to && random.nextInt(3) == 0) {
                    cluster.note("messages from " + from + " to " + to + " are late");
                    cluster.world().clogLink(SimCluster.host(from), SimCluster.host(to), random.nextLong(3_000));
                }
            }
        }
    }

    private void heal() {
        isOver = true;
        restlessUntilMillis = Long.MAX_VALUE;
        plan.conditions.forEach((node, condition) -> condition.end(spot(node)));
        cluster.heal();
        cluster.start();
        restlessUntilMillis = cluster.nowMillis() + UNREST_MILLIS;
        cluster.runMillis(UNREST_MILLIS + CHECKED_MILLIS);
        clients.forEach(SteadyClient::stop);
        cluster.runUntil(
                () -> clients.stream().allMatch(client -> client.waitsFor().isEmpty()),
                2 * plan.cluster.commandTimeoutMillis,
                "all commands are answered");
        cluster.awaitEqualReplicas();
        cluster.requireNothingLeftBehind();
    }

    // ---- what clients may expect

    private void onError(SteadyClient client, String what) {
        if (cluster.nowMillis() > restlessUntilMillis && (isOver || mustServe(client))) {
            throw cluster.failure("A client of node " + client.node() + " has got an error: " + what, null);
        }
    }

    /**
     * Returns whether the client's node and a majority of the replicas of its partitions are healthy or merely slow.
     */
    private boolean mustServe(SteadyClient client) {
        return serves(client.node())
                && client.partitions.stream().allMatch(partition -> {
                    List<Integer> replicas = cluster.ring().ring().replicas(partition);
                    return 2 * replicas.stream().filter(this::serves).count() > replicas.size();
                });
    }

    private boolean serves(int node) {
        Condition condition = plan.conditions.get(node);
        return condition == null || (condition == Condition.SLOW_DISK && !plan.isTooSlow());
    }
}
