package io.ringleader.node;

import static io.ringleader.memcached.BinaryPackets.join;
import static io.ringleader.memcached.BinaryPackets.request;
import static io.ringleader.memcached.BinaryPackets.response;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ringleader.config.RingOrder;
import io.ringleader.config.RingRecord;
import io.ringleader.config.Schema;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.NodeObserver;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A {@link SimCluster} for tests. Its nodes print no messages, and it has clients of every kind. If a test fails, the
 * error names the seed and the recent events.
 */
public class OneThreadCluster extends SimCluster {
    private static final int NOOP = 0x0a;

    static {
        // Hundreds of clusters with many crashes would fill the log.
        ((Logger) LoggerFactory.getLogger("io.ringleader")).setLevel(Level.OFF);
    }

    public OneThreadCluster(long seed) {
        this(seed, options -> {});
    }

    /** Creates the cluster without starting any node: see {@link #start()}. */
    public OneThreadCluster(long seed, Consumer<ClusterOptions> choices, NodeObserver... observers) {
        super(seed, chosen(choices), observers);
    }

    /** Returns a cluster whose nodes run, and whose partitions have leaders. */
    public static OneThreadCluster running(long seed, Consumer<ClusterOptions> choices) {
        return new OneThreadCluster(seed, choices).start().awaitLeaders();
    }

    public static OneThreadCluster running(long seed) {
        return running(seed, options -> {});
    }

    /** Returns a running cluster whose nodes accept proxies. */
    public static OneThreadCluster forProxies(long seed, Consumer<ClusterOptions> choices) {
        return running(
                seed, choices.andThen(options -> options.settings = options.settings.with(Schema.ALLOW_PROXIES, true)));
    }

    /** Returns three nodes with one partition, which has a leader. */
    public static OneThreadCluster onePartition(long seed) {
        return running(seed, options -> options.partitions = 1);
    }

    /** Returns a cluster with this many nodes and partitions, which have leaders. */
    public static OneThreadCluster ofSize(long seed, int nodes, int partitions) {
        return running(seed, options -> {
            options.nodes = nodes;
            options.partitions = partitions;
        });
    }

    /** Returns three nodes whose partitions have leaders, and spare machines. */
    public static OneThreadCluster withSpares(long seed, int spares, int partitions) {
        return running(seed, options -> {
            options.spares = spares;
            options.partitions = partitions;
        });
    }

    /** From now on, each packet takes one to two milliseconds. */
    public OneThreadCluster withLatency() {
        world().latency(1_000_000, 2_000_000);
        return this;
    }

    /** Sets the keys {@code key0}, {@code key1} and so on, one after the other. Each answer must be {@code STORED}. */
    public static void setKeys(TextClient client, int count, IntFunction<String> values) {
        for (int i = 0; i < count; i++) {
            assertThat(client.ask(TextClient.set("key" + i, 0, values.apply(i))))
                    .isEqualTo("STORED");
        }
    }

    /** Sets the key through a new client of this node, and requires the answer {@code STORED}. */
    public void set(int node, String key, String value) {
        assertThat(client(node).ask(TextClient.set(key, 0, value)))
                .as("the set of %s", key)
                .isEqualTo("STORED");
    }

    private static ClusterOptions chosen(Consumer<ClusterOptions> choices) {
        ClusterOptions options = new ClusterOptions();
        choices.accept(options);
        return options;
    }

    @Override
    public OneThreadCluster start() {
        super.start();
        return this;
    }

    @Override
    public OneThreadCluster awaitLeaders() {
        super.awaitLeaders();
        return this;
    }

    /**
     * Sends requests of the binary protocol and a noop through a new client. Returns the answers before the answer to
     * the noop.
     */
    public byte[] askBinary(int node, byte[]... requests) {
        String end = new String(response(NOOP, 0), ISO_8859_1);
        RawClient client = new RawClient(this, node, new String(join(join(requests), request(NOOP)), ISO_8859_1));
        runUntil(() -> client.text().endsWith(end), 20_000, "the noop is answered");
        return client.text().substring(0, client.text().length() - end.length()).getBytes(ISO_8859_1);
    }

    /** Returns the names and values in the node's answer to a command such as {@code stats raft}. */
    public Map<String, String> stats(int node, String command) {
        return client(node)
                .ask(command)
                .lines()
                .filter(line -> line.startsWith("STAT "))
                .map(line -> line.split(" ", 3))
                .collect(Collectors.toMap(words -> words[1], words -> words[2]));
    }

    /**
     * Puts a ring with these nodes into force, as an operator does. First it starts new and moved nodes with the new
     * file.
     */
    public void apply(int replicas, Integer... nodes) {
        RingRecord now = ring();
        apply(now.withVersion(now.version() + 1)
                .withNodes(replicas, Stream.of(nodes).map(this::member).toList()));
    }

    public void apply(RingRecord next) {
        RingRecord now = ring();
        for (int node : next.nodeIds()) {
            if (!nodes().contains(node) || !(isUp(node) || now.nodes().contains(member(node)))) {
                use(node, file(next));
                start(node);
            }
        }
        int up = Stream.concat(now.nodeIds().stream(), nodes().stream())
                .filter(this::isUp)
                .findFirst()
                .orElseThrow();
        runUntil(() -> node(up).ring().isPresent(), 5_000, "node " + up + " belongs to the cluster");
        String answer = "";
        for (int tries = 0; tries < 20 && !answer.equals("STORED"); tries++) {
            answer = order(up, next);
            runMillis(100); // the other nodes may not reach a new node yet
        }
        if (!answer.equals("STORED")) {
            throw failure("Ring " + next.version() + " was not put into force: " + answer, null);
        }
    }

    /** Asks a node once to put the ring into force, and returns its answer. */
    public String order(int node, RingRecord next) {
        byte[] order = RingOrder.of(next, config().name(), config().peerSecret());
        return client(node)
                .ask("append " + RingOrder.KEY + " 0 0 " + order.length + "\r\n" + new String(order, ISO_8859_1));
    }

    /** Returns a node without a replica of the partition, if there are more nodes than replicas. */
    public int strangerTo(int partition) {
        return otherThan(config().buildRing().replicas(partition).toArray(Integer[]::new));
    }

    /** Returns the first node that is none of these nodes. */
    public int otherThan(Integer... excluded) {
        return nodes().stream()
                .filter(id -> !List.of(excluded).contains(id))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the node's replica of partition 0, or null if it has none. */
    public Raft raft(int node) {
        return rafts(node).get(0);
    }

    /** Returns the partitions that the node leads. */
    public List<Integer> ledBy(int node) {
        return IntStream.range(0, config().partitions())
                .filter(partition -> leaderOf(partition) == node)
                .boxed()
                .toList();
    }

    /** Starts a node that may fail because of its disk. Returns whether the node runs. */
    public boolean startDamaged(int node) {
        mayFail(node);
        return start(node);
    }

    /** Cuts the power of the node, and starts the node with an empty disk. Returns the old disk. */
    public MemoryDisk restartEmpty(int node) {
        crash(node);
        MemoryDisk old = wipe(node);
        start(node);
        return old;
    }

    /** Sends all commands at once, and returns their answers. */
    public List<String> askAll(TextClient client, List<String> commands) {
        List<String> answers = new ArrayList<>();
        commands.forEach(command -> client.send(command, answers::add));
        runUntil(() -> answers.size() == commands.size(), 20_000, "all is answered");
        return answers;
    }

    /** Sends the text through a new client. Returns all that the client receives, once it has this ending. */
    public String askRaw(int node, String text, String ending) {
        RawClient client = new RawClient(this, node, text);
        runUntil(() -> client.text().endsWith(ending), 10_000, "the answer ends with " + ending.strip());
        return client.text();
    }

    /** Returns how much simulated time the work takes. */
    public long millisOf(Runnable work) {
        long beganMillis = nowMillis();
        work.run();
        return nowMillis() - beganMillis;
    }

    /** Sets the key, requires the answer {@code STORED}, and returns how much simulated time that has taken. */
    public long millisOfSet(TextClient client, String key, String value) {
        return millisOf(
                () -> assertThat(client.ask(TextClient.set(key, 0, value))).isEqualTo("STORED"));
    }
}
