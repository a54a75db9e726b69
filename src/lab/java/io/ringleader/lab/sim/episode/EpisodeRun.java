package io.ringleader.lab.sim.episode;

import static io.ringleader.lab.sim.Settings.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Outcome;
import io.ringleader.lab.sim.SecondProcess;
import io.ringleader.lab.sim.Settings;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.check.SafetyChecks;
import io.ringleader.lab.sim.fault.Condition;
import io.ringleader.lab.trace.TraceRecorder;
import io.ringleader.node.status.NodeFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Runs a cluster through short episodes. Each episode begins with a healthy cluster, and has a few steps within
 * milliseconds: a client sends a pipeline, a node gets into trouble, a leadership moves. All steps aim at one partition
 * and at the node of one client. So a fault often hits a command half-way, or hits the recovery from another fault.
 *
 * <p>Because little else happens, the run knows more about the right answers than a {@code Simulation}:
 *
 * <ul>
 *   <li>each answer is known in advance, see {@link LibraryClient} and {@link Values},
 *   <li>without a trouble, no client gets an error or waits for a second,
 *   <li>if only one of three or more replicas has a trouble, clients of the other nodes get no error,
 *   <li>if a process stands still for longer than a command may take, its old commands overwrite nothing,
 *   <li>and after each episode, no node holds an unfinished command, and all clients are served.
 * </ul>
 */
public final class EpisodeRun implements LibraryClient.Listener {
    private static final int EPISODES = 8;
    private static final int CLIENTS = 2;
    /** About how long a command takes, without the time of the disks. */
    private static final long COMMAND_MICROS = 5_000;

    private static final long GAP_MAX_MICROS = 200_000;
    private static final long ELECTION_MILLIS = 1_500;
    private static final long LOOK_MILLIS = 700;
    private static final long BUSY_PAUSE_MILLIS = 300;
    private static final long WAIT_MAX_MILLIS = 1_000;
    /** After the last trouble, the nodes need at most this time to connect and to elect leaders. */
    private static final long SETTLED_MILLIS = 20_000;
    /** A command timeout of this length is enough for several elections in a row. */
    private static final long GENEROUS_MILLIS = 4_000;

    /** After these troubles, the other nodes can serve all clients, if they are a majority. */
    private static final Set<Condition> SURVIVED =
            Set.of(Condition.DEAD, Condition.RESTARTED, Condition.WITHOUT_POWER, Condition.STOPPED, Condition.CUT_OFF);

    private static final String OVERWRITTEN =
            "episode: a client gave up a paused node, and overwrote its keys elsewhere";

    private static final String WRONG_ID = "episode: a second process had the id of a node";

    private record Trouble(Condition condition, int node, long millis) {}

    private final Plan plan;
    private final Coverage coverage = new Coverage();
    private final SimCluster cluster;
    private final Random random;
    private final Values values;
    private final List<LibraryClient> clients = new ArrayList<>();
    private long acknowledged;

    // the present episode
    private final List<Trouble> troubles = new ArrayList<>();
    private int troublesLeft;
    private boolean hasMovedLeader;
    private boolean isOver;
    /** The errors of clients, by their node. The run judges them when all troubles of the episode are known. */
    private final Map<Integer, String> failures = new TreeMap<>();
    /** Keys that a client has given up, with the value that it has written afterwards. */
    private final Map<String, String> overwritten = new TreeMap<>();

    private final List<String> watched = new ArrayList<>();

    private EpisodeRun(long seed, TraceRecorder recorder) {
        plan = new Plan(Settings.randomOf(seed));
        cluster = new SimCluster(seed, plan.cluster, recorder, new SafetyChecks(coverage));
        random = cluster.world().random();
        values = new Values(cluster);
    }

    /** Runs the seed to its end or to the first failure. */
    public static Outcome run(long seed, TraceRecorder recorder) {
        EpisodeRun run = new EpisodeRun(seed, recorder);
        return Outcome.of(seed, run.plan, run.cluster, run.coverage, run::run, () -> run.acknowledged);
    }

    /** Returns the situations that must occur in a suite of runs. */
    public static List<String> expectedCoverage() {
        return Stream.concat(Stream.of(Condition.values()).map(EpisodeRun::name), Stream.of(OVERWRITTEN, WRONG_ID))
                .toList();
    }

    private static String name(Condition condition) {
        return "episode: " + condition.words();
    }

    private void run() {
        cluster.start().awaitLeaders().awaitVoters();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new LibraryClient(cluster, plan, values, this));
        }
        awaitService();
        again(LOOK_MILLIS, () -> look(cluster.anyNode(random)));
        if (plan.isBusy) {
            clients.forEach(client -> again(BUSY_PAUSE_MILLIS, client::act));
        }
        for (int i = 0; i < EPISODES; i++) {
            episode();
            judge();
        }
        cluster.awaitEqualReplicas();
    }

    /** Runs the task again and again, but only during episodes. */
    private void again(long pauseMaxMillis, Runnable task) {
        cluster.world().after(1 + random.nextLong(pauseMaxMillis), () -> {
            if (!isOver) {
                task.run();
            }
            again(pauseMaxMillis, task);
        });
    }

    private void look(int node) {
        if (cluster.isAwake(node) && !watched.isEmpty()) {
            values.look(node, watched);
        }
    }

    // ---- an episode

    private void episode() {
        cluster.note("an episode begins");
        troubles.clear();
        failures.clear();
        overwritten.clear();
        hasMovedLeader = false;
        isOver = false;
        LibraryClient client = clients.get(random.nextInt(CLIENTS));
        watched.clear();
        watched.addAll(client.keys());
        int partition = cluster.partitionOf(watched.get(random.nextInt(watched.size())));
        client.fill();
        cluster.runUntil(client::isIdle, SETTLED_MILLIS, "the client has set its keys");
        cluster.runMillis(pick(random, 0, 20, 4_000));
        switch (plan.focus) {
            case NONE -> beginAnyTroubles(client, partition);
            case ABSENT_NODE -> {
                act(client);
                begin(List.of(client.node()));
            }
            case NO_WRITES -> {
                begin(cluster.nodes());
                cluster.runMillis(random.nextLong(longMillis() / 2));
                act(client);
            }
        }
        cluster.runUntil(() -> troublesLeft == 0, 10 * plan.patienceMillis(), "all troubles end");
        isOver = true;
        cluster.start();
        cluster.runUntil(
                this::areIdle, SETTLED_MILLIS + plan.pipelineMax * plan.patienceMillis(), "all clients are answered");
    }

    private void beginAnyTroubles(LibraryClient client, int partition) {
        int node = client.node();
        int count = pick(random, 0, 1, 1, 1, 2, 2, 2, 3);
        if (count == 0 || random.nextInt(3) > 0) {
            act(client);
        }
        if (count == 0 && plan.hasWrongIds) {
            startSecondProcess();
        }
        for (int i = 0; i < count; i++) {
            int leader = cluster.leaderOf(partition);
            if (random.nextInt(8) == 0) {
                transfer(partition);
            } else if (random.nextInt(8) == 0) {
                begin(cluster.nodes());
            } else {
                int wanted = pick(random, node, node, leader, leader, 0);
                begin(List.of(wanted == 0 ? cluster.anyNode(random) : wanted));
            }
            gap(partition);
            if (random.nextBoolean()) {
                act(client);
            }
        }
    }

    /** Lets this client, or all clients, send a pipeline. Returns while the pipeline is probably under way. */
    private void act(LibraryClient client) {
        (random.nextInt(3) == 0 ? clients : List.of(client)).forEach(LibraryClient::act);
        cluster.world().runMicros(random.nextLong(COMMAND_MICROS + plan.cluster.diskDelayNanos / 500));
    }

    /** Waits for up to 200 ms, mostly much shorter, or until the partition has another leader. */
    private void gap(int partition) {
        int leader = cluster.leaderOf(partition);
        if (random.nextInt(5) == 0) {
            cluster.world()
                    .runUntil(
                            () -> cluster.leaderOf(partition) != leader && cluster.leaderOf(partition) != 0,
                            ELECTION_MILLIS);
        }
        cluster.world().runMicros(random.nextLong(pick(random, 100L, COMMAND_MICROS, GAP_MAX_MICROS)));
    }

    private void transfer(int partition) {
        int leader = cluster.leaderOf(partition);
        int heir = cluster.anyNode(random);
        if (leader != 0 && heir != leader) {
            cluster.note("partition " + partition + " is to go from " + leader + " to " + heir);
            cluster.node(leader).transferLeadership(partition, heir);
            hasMovedLeader = true;
        }
    }

    /** A process with a wrong id is no trouble: the other nodes must keep the process to which they are connected. */
    private void startSecondProcess() {
        // Suppose a node was paused in the last episode. Its connections may still break, and then the other nodes
        // would
        // accept the second process.
        cluster.runMillis(ELECTION_MILLIS);
        SecondProcess second = new SecondProcess(cluster, cluster.anyNode(random));
        coverage.saw(WRONG_ID);
        cluster.runMillis(pick(random, 0, 300, 2_000));
        clients.forEach(LibraryClient::act);
        troublesLeft++;
        cluster.world().after(random.nextLong(3_000), () -> {
            second.kill();
            troublesLeft--;
        });
    }

    /** Lets these nodes have the same trouble, for the same time. */
    private void begin(List<Integer> nodes) {
        Condition condition = plan.conditions.get(random.nextInt(plan.conditions.size()));
        long millis = duration(condition);
        nodes.forEach(node -> begin(condition, node, millis));
        if (millis > 0 && random.nextBoolean()) {
            // By then, the nodes have probably noticed the trouble.
            cluster.world().after(millis / 2 + random.nextLong(millis) / 2, () -> clients.forEach(LibraryClient::act));
        }
    }

    private void begin(Condition condition, int node, long millis) {
        Condition.Spot spot = new Condition.Spot(cluster, node, cluster.anyNode(random), pick(random, 50, 300));
        troubles.add(new Trouble(condition, node, millis));
        troublesLeft++;
        coverage.saw(name(condition));
        condition.begin(spot);
        cluster.world().after(millis, () -> {
            condition.end(spot);
            troublesLeft--;
        });
    }

    /** Shorter than an election, about as long as a command may take, or so long that other nodes forget the command. */
    private long duration(Condition condition) {
        if (condition == Condition.RESTARTED) {
            return 0;
        }
        boolean standsStill = condition == Condition.PAUSED || condition == Condition.ASLEEP;
        // A node needs a while to notice a full disk.
        if (plan.focus != Focus.NONE || random.nextInt(standsStill || condition == Condition.FULL_DISK ? 2 : 12) == 0) {
            return longMillis();
        }
        return random.nextLong(pick(random, 100L, 1_000L, 2 * plan.cluster.commandTimeoutMillis));
    }

    private long longMillis() {
        return 2 * plan.cluster.commandTimeoutMillis + 3_000;
    }

    private boolean areIdle() {
        return clients.stream().allMatch(LibraryClient::isIdle);
    }

    @Override
    public void failed(int node, String what) {
        failures.putIfAbsent(node, what);
    }

    @Override
    public void answered(int node, Call call, long waitedMillis) {
        acknowledged++;
        if (troubles.isEmpty() && !hasMovedLeader && waitedMillis >= WAIT_MAX_MILLIS) {
            failed(node, call + " takes " + waitedMillis + " ms");
        }
    }

    @Override
    public void overwritten(List<String> keys, String value, int abandonedNode) {
        if (!troubles.isEmpty() && troubles.get(0).node == abandonedNode) {
            keys.forEach(key -> overwritten.put(key, value));
        }
    }

    // ---- the judgement of an episode

    private void judge() {
        failures.forEach((node, what) -> {
            if (mustServe(node)) {
                throw cluster.failure(
                        "The troubles " + troubles + " are no reason why at node " + node + " " + what, null);
            }
        });
        // No write may come before these checks, because it could repair what is wrong.
        cluster.nodes().forEach(this::look);
        cluster.requireNothingLeftBehind();
        awaitService();
        cluster.nodes().forEach(this::look);
        if (wasOnlyLongPause()) {
            overwritten.forEach(this::requireValue);
        }
        failures.clear();
        clients.forEach(LibraryClient::audit);
        cluster.runUntil(this::areIdle, SETTLED_MILLIS, "all clients have read their keys");
    }

    private boolean mustServe(int node) {
        if (troubles.size() != 1) {
            return troubles.isEmpty();
        }
        Trouble only = troubles.get(0);
        return only.node != node
                && SURVIVED.contains(only.condition)
                && !hasMovedLeader
                && cluster.config().replicas() >= 3
                && plan.cluster.commandTimeoutMillis >= GENEROUS_MILLIS;
    }

    /**
     * Returns whether one process has stood still for long, and nothing else has happened. If all loops share a thread,
     * the pause may begin while a batch is on its way to the socket, and nothing can stop that batch.
     */
    private boolean wasOnlyLongPause() {
        return troubles.size() == 1
                && !hasMovedLeader
                && troubles.get(0).condition == Condition.PAUSED
                && troubles.get(0).millis == longMillis()
                && plan.cluster.loopThreads > 1;
    }

    private void requireValue(String key, String value) {
        coverage.saw(OVERWRITTEN);
        TextClient client = cluster.client(cluster.anyNode(random));
        String found = client.value(key);
        client.close();
        if (!value.equals(found)) {
            throw cluster.failure(
                    "A client gave up a paused node, and set " + key + " to " + value
                            + ". An old command has changed it to " + found,
                    null);
        }
    }

    private boolean isWell(int node) {
        NodeFacts facts = cluster.facts(node);
        return facts.trouble().isEmpty()
                && !facts.disk().full()
                && facts.others().stream().allMatch(NodeFacts.Other::reached)
                && cluster.rafts(node).values().stream().allMatch(raft -> raft.isCaughtUp() && raft.leader() != 0);
    }

    /** Waits until all replicas are caught up, and each node answers a read of each partition. */
    private void awaitService() {
        long deadlineMillis = cluster.nowMillis() + SETTLED_MILLIS;
        StringBuilder get = new StringBuilder("get");
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            get.append(' ').append(cluster.keyOf(partition, 0));
        }
        while (!cluster.nodes().stream().allMatch(this::isWell)) {
            if (cluster.nowMillis() > deadlineMillis) {
                throw cluster.failure("All is healed, but not all nodes are connected and caught up", null);
            }
            cluster.runMillis(200);
        }
        if (troubles.stream().anyMatch(trouble -> trouble.condition == Condition.FULL_DISK)) {
            cluster.runMillis(200); // the report that a disk has space again may be on its way to the other nodes
        }
        for (int node : cluster.nodes()) {
            for (String answer = ""; !answer.equals("END"); cluster.runMillis(answer.equals("END") ? 0 : 200)) {
                if (cluster.nowMillis() > deadlineMillis) {
                    throw cluster.failure("All is healed, but node " + node + " answers " + answer, null);
                }
                TextClient client = cluster.client(node);
                answer = client.ask(get.toString());
                client.close();
            }
        }
    }
}
