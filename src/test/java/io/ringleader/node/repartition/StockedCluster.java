package io.ringleader.node.repartition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.client.Members;
import io.ringleader.cli.repartition.Repartition;
import io.ringleader.config.RingRecord;
import io.ringleader.config.Schema;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.status.ReplicaFacts;
import io.ringleader.node.status.ReplicaReport.Standing;
import io.ringleader.store.command.Closure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster with four partitions and some items, on which a test runs the real command. */
public final class StockedCluster extends OneThreadCluster {
    // The lines with which the command announces its steps begin with these words.
    public static final String PAUSE = "Pausing";
    public static final String CLOSE = "Closing";
    public static final String DRAIN = "Waiting";
    public static final String CUT = "Cutting";
    public static final String SWITCH = "Starting";
    static final String REPAIR = "Placing";
    /** Begins the line about a node for which the command waits. */
    static final String ABSENT = "waiting";

    static final Closure EIGHT = new Closure(8, false);

    static final int ITEMS = 24;
    private static final String GET_ALL =
            IntStream.range(0, ITEMS).mapToObj(i -> " key" + i).collect(Collectors.joining("", "gets", ""));

    /** What the commands have printed. */
    final List<String> lines = new ArrayList<>();

    private final String items;
    private final Map<String, Runnable> events = new HashMap<>();

    public StockedCluster(int nodes, int replicas) {
        this(nodes, replicas, options -> {});
    }

    StockedCluster(int nodes, int replicas, Consumer<ClusterOptions> choices) {
        super(1, options -> {
            choices.accept(options);
            options.nodes = nodes;
            options.replicas = replicas;
            options.spares = 1;
            options.peerSecret = Optional.of("a secret of all nodes");
            options.settings = options.settings.with(Schema.ALLOW_PROXIES, true);
        });
        start().awaitLeaders().awaitVoters();
        setKeys(client(1), ITEMS, i -> "value" + i);
        items = client(1).ask(GET_ALL);
    }

    /** Lets the event happen once, when a command is about to order this step. */
    public void before(String step, Runnable event) {
        events.put(step, event);
    }

    Repartition command(Closure target, Optional<String> secret, Integer... without) {
        return new Repartition(
                Members.of(file(ring()), new Terminal(this, 900_000)), secret, target, Set.of(without), this::onLine);
    }

    void onLine(String line) {
        lines.add(line);
        Optional.ofNullable(events.remove(line.strip().split(" ", 2)[0])).ifPresent(Runnable::run);
    }

    public Repartition.Outcome repartition(Closure target, Integer... without) throws InterruptedException {
        Repartition command = command(target, config().peerSecret(), without);
        command.plan();
        return command.carryOutDespiteRestarts();
    }

    public Repartition.Outcome repartition(Integer... without) throws InterruptedException {
        return repartition(EIGHT, without);
    }

    /** Runs the command to its end, which {@link #repartition} does not await. */
    void repeatCommand() throws InterruptedException {
        runToTheEnd(EIGHT);
    }

    Repartition.Outcome runToTheEnd(Closure target, Integer... without) throws InterruptedException {
        Repartition command = command(target, config().peerSecret(), without);
        command.plan();
        return command.finish(command.carryOut(), () -> {});
    }

    /** Returns how many replicas of the node have only a stub. */
    int stubs(int node) {
        return probe(node).stubCount();
    }

    /** Runs the command, and kills it before this step. */
    public void repartitionUntil(String step) {
        before(step, () -> {
            throw new Terminal.Killed();
        });
        assertThatThrownBy(() -> repartition()).isInstanceOf(Terminal.Killed.class);
    }

    /** Takes snapshots of these machines. Returns the task that reverts the machines, and starts their nodes. */
    public Runnable snapshot(int... nodes) {
        Map<Integer, MemoryDisk> disks = new TreeMap<>();
        IntStream.of(nodes).forEach(node -> disks.put(node, disk(node).copy(node)));
        return () -> {
            disks.keySet().forEach(this::crash);
            disks.forEach(this::replaceDisk);
            disks.keySet().forEach(this::start);
        };
    }

    /** Returns a key that partition keys would move from partition 0 to partition 1. */
    String strayKey() {
        return IntStream.range(0, 100)
                .mapToObj(i -> "{" + keyOf(1, 0) + "}" + i)
                .filter(key -> partitionOf(key) == 0)
                .findFirst()
                .orElseThrow();
    }

    /** Requires that the client finds all items with their cas ids, and can write. */
    void requireService(TextClient client) {
        assertThat(client.ask(GET_ALL)).isEqualTo(items);
        assertThat(client.ask(TextClient.set("other", 0, "x"))).isEqualTo("STORED");
    }

    /** Requires that all nodes serve with this many partitions, and that all replicas get to their places. */
    void requireHealth(int partitions) {
        awaitPlacement();
        assertThat(ring().partitions()).isEqualTo(partitions);
        nodes().forEach(node -> requireService(client(node)));
        awaitEqualReplicas();
    }

    /**
     * Requires that each node soon has all replicas that the ring gives it, as voters. Unlike {@link #awaitPlacement}, this also
     * works for a cluster that has returned to the partitions from before a repartition.
     */
    static void requireAllReplicas(OneThreadCluster cluster, RingRecord ring) {
        cluster.runMillis(10_000);
        for (int node : ring.nodeIds()) {
            assertThat(cluster.facts(node).replicas())
                    .as("the replicas of node %d", node)
                    .allMatch(replica -> replica.standing() == Standing.VOTER && replica.caughtUp())
                    .extracting(ReplicaFacts::partition)
                    .containsExactlyInAnyOrderElementsOf(ring.ring().partitionsOf(node));
        }
    }

    /** Starts the node with an empty directory, and with a file that has the ring in force. */
    void replace(int node) {
        crash(node);
        wipe(node);
        configure(node, file(ring()));
        start(node);
    }
}
