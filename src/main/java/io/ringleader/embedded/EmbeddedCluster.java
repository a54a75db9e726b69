package io.ringleader.embedded;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.NodeConfig;
import io.ringleader.node.status.NodeFacts;
import io.ringleader.process.RestartingNode;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster of real nodes inside this process, for tests. The nodes listen at free ports of 127.0.0.1, and keep their
 * data in a temporary directory. Each node has room for 64 MiB of items. Any thread may use this class.
 *
 * <pre>{@code
 * try (EmbeddedCluster cluster = EmbeddedCluster.start(3)) {
 *     MemcachedClient client = new MemcachedClient(cluster.addresses());
 *     cluster.stop(1);
 * }
 * }</pre>
 */
public final class EmbeddedCluster implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EmbeddedCluster.class);
    private static final long READY_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_MILLIS = 10;
    private static final String SETTINGS = """
            [limits]
            memory_bytes = 67_108_864
            wal_max_bytes = 268_435_456
            max_connections = 1_000
            loop_threads = 1
            """;

    final Path directory;
    private final ClusterConfig config;
    private final OwnThreads threads = new OwnThreads();
    /** By id. */
    private final Map<Integer, RestartingNode> running = new TreeMap<>();
    /** The first failure of a loop of any node; null if there was none. */
    private final AtomicReference<IOException> failure = new AtomicReference<>();

    private EmbeddedCluster(int nodes, boolean hasPartitionKeys) throws IOException {
        List<Integer> ports = freePorts(2 * nodes);
        StringBuilder text = new StringBuilder(SETTINGS + "[cluster]\nname = \"embedded\"\nreplicas = " + nodes + "\n");
        text.append("partition_keys = " + hasPartitionKeys + "\n");
        for (int id = 1; id <= nodes; id++) {
            text.append("[[node]]\nid = " + id + "\nclient = \"127.0.0.1:" + ports.get(2 * id - 2)
                    + "\"\npeer = \"127.0.0.1:" + ports.get(2 * id - 1) + "\"\n");
        }
        directory = Files.createTempDirectory("ringleader");
        try {
            config = ConfigFile.parse(text.toString(), directory.resolve("cluster.toml"));
        } catch (ConfigException e) {
            Files.delete(directory);
            throw new IllegalStateException(e);
        }
    }

    /**
     * Starts an empty cluster, and returns when each node serves all keys.
     *
     * @param nodes 1 or 3. Each node has a replica of all data, so three nodes continue to serve if you stop one
     * @throws IOException if the cluster cannot start. Then nothing is left behind
     */
    public static EmbeddedCluster start(int nodes) throws IOException {
        return start(nodes, false);
    }

    /** Like {@link #start(int)}, but with {@code cluster.partition_keys}: keys with the same text in braces share a partition. */
    public static EmbeddedCluster startWithPartitionKeys(int nodes) throws IOException {
        return start(nodes, true);
    }

    private static EmbeddedCluster start(int nodes, boolean hasPartitionKeys) throws IOException {
        if (nodes != 1 && nodes != 3) {
            throw new IllegalArgumentException("An embedded cluster has 1 or 3 nodes, not " + nodes + ".");
        }
        EmbeddedCluster cluster = new EmbeddedCluster(nodes, hasPartitionKeys);
        try {
            cluster.threads.run(cluster::startNodes);
            cluster.awaitLeaders();
            return cluster;
        } catch (IOException | RuntimeException e) {
            try (cluster) {
                throw e;
            }
        }
    }

    /** Keeps all sockets open until the end, so that the ports are different. */
    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < count) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1")));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    /** All nodes bind their ports before any node connects, because a connection could take one of the free ports. */
    private void startNodes() throws IOException {
        for (NodeConfig node : config.nodes()) {
            boolean isAlone = config.nodes().size() == 1;
            running.put(
                    node.id(),
                    new RestartingNode(config, node, isAlone, (loop, cause) -> failed(node.id(), loop, cause)));
        }
        running.values().forEach(RestartingNode::start);
    }

    /** A node of its own would end its process. Here, only the node stops, and {@link #close} fails the test. */
    private void failed(int node, String loop, Throwable cause) {
        failure.compareAndSet(null, new IOException("The " + loop + " loop of node " + node + " failed.", cause));
        threads.start(() -> stop(node)); // a loop cannot wait for its own end
        log.error("The {} loop of node {} failed, so the node stops.", loop, node, cause); // last, because it may fail
    }

    private void awaitLeaders() throws IOException {
        long deadlineNanos = System.nanoTime() + READY_NANOS;
        try {
            for (RestartingNode node : runningNodes()) {
                while (!knowsAllLeaders(node)) {
                    if (failure.get() != null || System.nanoTime() - deadlineNanos > 0) {
                        throw new IOException("The cluster has not elected its leaders. Its log says why.");
                    }
                    Thread.sleep(POLL_MILLIS);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The start of the cluster was interrupted.");
        }
    }

    private synchronized List<RestartingNode> runningNodes() {
        return List.copyOf(running.values());
    }

    private boolean knowsAllLeaders(RestartingNode node) throws InterruptedException {
        BlockingQueue<NodeFacts> answer = new ArrayBlockingQueue<>(1);
        node.inspect(answer::add);
        NodeFacts facts = answer.poll(1, TimeUnit.SECONDS);
        return facts != null
                && facts.filling().isEmpty()
                && facts.replicas().stream().allMatch(replica -> replica.leader() > 0);
    }

    /** Returns the addresses for memcached clients, that of node 1 first. A stopped node stays in the list. */
    public List<InetSocketAddress> addresses() {
        return config.nodes().stream()
                .map(node -> node.client().toSocketAddress())
                .toList();
    }

    /**
     * Stops a node without a warning to its clients or to the other nodes, as if its process had crashed. Does nothing
     * if the node is already stopped.
     *
     * @param node from 1. Node 1 leads all partitions, so the other nodes must elect a new leader if you stop it
     */
    public synchronized void stop(int node) throws IOException {
        if (config.node(node).isEmpty()) {
            throw new IllegalArgumentException("There is no node " + node + "; the nodes are "
                    + config.ringRecord().nodeIds() + ".");
        }
        RestartingNode process = running.remove(node);
        if (process != null) {
            boolean wasInterrupted = Thread.interrupted(); // otherwise the node would not wait for its loops
            try {
                process.close();
            } finally {
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    /**
     * Stops all nodes, waits until their threads have ended, and deletes their files.
     *
     * @throws IOException if a node has failed while it ran, for example because of its disk
     */
    @Override
    public void close() throws IOException {
        for (NodeConfig node : config.nodes()) {
            try {
                stop(node.id());
            } catch (IOException e) {
                failure.compareAndSet(null, e);
            }
        }
        threads.awaitEnd();
        deleteFiles();
        IOException first = failure.getAndSet(null);
        if (first != null) {
            throw first;
        }
    }

    private synchronized void deleteFiles() throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
