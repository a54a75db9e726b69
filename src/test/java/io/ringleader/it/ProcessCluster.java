package io.ringleader.it;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.ClusterSetup;
import io.ringleader.ring.Ring;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Three nodes, or one, in processes of their own, on free ports of this machine. This class is not thread-safe. */
final class ProcessCluster {
    static final int NODES = 3;
    static final int PARTITIONS = 8;
    /** The value of a setting that the file does not have. */
    static final String UNSET = "";
    /** A value for {@code cluster.peer_secret}. */
    static final String SECRET = "\"the secret of the tests\"";
    /** The limit for processes to start and elect leaders while the machine is busy with other work. */
    private static final Duration READY = Duration.ofSeconds(60);

    private static final Duration EQUAL = Duration.ofSeconds(60);

    /** Few partitions and small files, so that a cluster starts soon. */
    private static final Map<String, Object> DEFAULTS = Map.of(
            "cluster.name",
            "\"it\"",
            "cluster.partitions",
            PARTITIONS,
            // a node needs about three times this memory as heap
            "limits.memory_bytes",
            ProcessNode.HEAP_MIB / 3 << 20,
            // a short log has small files
            "limits.wal_max_bytes",
            256 << 20,
            // a busy machine must not look like a failed cluster. SocketClient waits longer than a command may take
            "timeouts.command_timeout_millis",
            18_000,
            "timeouts.stop_millis",
            15_000);

    final Path directory;
    final List<ProcessNode> nodes = new ArrayList<>();
    private final Path config;
    private final Ring ring;

    /**
     * @param settings the values by the names in the file, such as {@code limits.item_max_bytes}. Texts include quotes
     */
    ProcessCluster(Processes processes, Map<String, Object> settings) throws IOException {
        this(processes, settings, NODES);
    }

    private ProcessCluster(Processes processes, Map<String, Object> settings, int count) throws IOException {
        directory = processes.directory();
        config = directory.resolve("cluster.toml");
        for (int id = 1; id <= count; id++) {
            nodes.add(new ProcessNode(id, directory, config, processes));
        }
        writeConfig(config, settings);
        ring = readRing(config);
    }

    private ProcessCluster(Processes processes, Path kept, Map<String, Object> settings) throws IOException {
        directory = kept;
        config = directory.resolve("cluster.toml");
        for (int id = 1; id <= NODES; id++) {
            nodes.add(new ProcessNode(
                    id,
                    Ports.EARLIER_CLIENTS.get(id - 1),
                    Ports.EARLIER_PEERS.get(id - 1),
                    directory.resolve("node" + id),
                    config,
                    processes));
        }
        Map<String, Object> all = new HashMap<>(Map.of("cluster.name", "\"earlier\"", "cluster.partitions", 4));
        all.putAll(settings);
        writeConfig(config, all);
        ring = readRing(config);
    }

    private static Ring readRing(Path config) throws IOException {
        try {
            ClusterConfig read = ConfigFile.load(config);
            return read.buildRing();
        } catch (ConfigException e) {
            throw new IllegalArgumentException("The settings of the test make no good configuration.", e);
        }
    }

    /** Three nodes that are not started. They have the data of an earlier release, with the {@link EarlierItems}. */
    static ProcessCluster ofEarlierRelease(Processes processes, Path archive, Map<String, Object> settings)
            throws IOException {
        Path kept = processes.directory();
        KeptFiles.unpack(archive, kept);
        Ports.awaitEarlierCluster();
        return new ProcessCluster(processes, kept, settings);
    }

    /** A cluster of three nodes that serves clients. */
    static ProcessCluster started(Processes processes, Map<String, Object> settings) throws IOException {
        return new ProcessCluster(processes, settings).start();
    }

    /** A single node with socket loops that serves clients. */
    static ProcessCluster startedAlone(Processes processes) throws IOException {
        ProcessCluster cluster = alone(processes, Map.of());
        cluster.node(1).onLargeMachine();
        return cluster.start();
    }

    /** A single node that is not started. */
    static ProcessCluster alone(Processes processes, Map<String, Object> settings) throws IOException {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("cluster.replicas", 1);
        return new ProcessCluster(processes, all, 1);
    }

    /** Starts all nodes, and waits until they serve clients. */
    ProcessCluster start() throws IOException {
        startAll();
        awaitReady();
        return this;
    }

    /** Three nodes that serve only the users in this text. Connections of the tests log in as the first user. */
    static ProcessCluster startedWithUsers(Processes processes, String users) throws IOException {
        ProcessCluster cluster = new ProcessCluster(processes, Map.of());
        Files.writeString(cluster.directory.resolve("users.txt"), users);
        cluster.writeConfig(
                cluster.config, Map.of("cluster.auth_file", "\"users.txt\"", "cluster.peer_secret", SECRET));
        String[] first = users.split("[:\n]");
        cluster.nodes.forEach(node -> node.withUser(first[0], first[1]));
        return cluster.start();
    }

    /** The path of the configuration file, for a command line. */
    String config() {
        return config.toString();
    }

    /** Writes a configuration with the nodes of this cluster. */
    void writeConfig(Path file, Map<String, Object> settings) throws IOException {
        writeConfig(file, settings, nodes);
    }

    /** Writes a configuration with these nodes. */
    static void writeConfig(Path file, Map<String, Object> settings, List<ProcessNode> nodes) throws IOException {
        Map<String, Object> all = new HashMap<>(DEFAULTS);
        all.putAll(settings);
        all.values().removeIf(UNSET::equals);
        ClusterSetup setup = new ClusterSetup(all);
        for (ProcessNode node : nodes) {
            setup.node(node.id, loopback(node.clientPort), loopback(node.peerPort), node.data)
                    .and("http", loopback(node.httpPort));
        }
        setup.write(file);
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress("127.0.0.1", port);
    }

    /** The addresses for clients, in the order of the node ids. */
    List<InetSocketAddress> clientAddresses() {
        return nodes.stream()
                .map(node -> new InetSocketAddress(InetAddress.getLoopbackAddress(), node.clientPort))
                .toList();
    }

    ProcessNode node(int id) {
        return nodes.get(id - 1);
    }

    List<ProcessNode> others(ProcessNode node) {
        return nodes.stream().filter(other -> other != node).toList();
    }

    /** The logs of all nodes, one after the other. */
    String logs() throws IOException {
        StringBuilder all = new StringBuilder();
        for (ProcessNode node : nodes) {
            all.append(node.log());
        }
        return all.toString();
    }

    void startAll() throws IOException {
        for (ProcessNode node : nodes) {
            node.start();
        }
    }

    /** Kills all nodes at once with SIGKILL. */
    void killAll() {
        nodes.forEach(ProcessNode::killAsync);
        nodes.forEach(ProcessNode::awaitExit);
    }

    int partitionOf(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.US_ASCII);
        return ring.partitionOf(bytes, 0, bytes.length);
    }

    /** Returns a key with this prefix for each partition. */
    Map<Integer, String> keyOfEachPartition(String prefix) {
        Map<Integer, String> keys = new TreeMap<>();
        for (int i = 0; keys.size() < ring.partitions(); i++) {
            keys.putIfAbsent(partitionOf(prefix + i), prefix + i);
        }
        return keys;
    }

    /** Waits until all running nodes know the leader of every partition, and each leader is running. */
    void awaitReady() {
        Await.until("all partitions of " + directory + " have leaders that all nodes know", READY, () -> {
            List<ProcessNode> running =
                    nodes.stream().filter(ProcessNode::isAlive).toList();
            if (running.size() <= nodes.size() / 2) {
                throw new IOException("Only " + running + " run.");
            }
            for (ProcessNode node : running) {
                Map<String, String> raft = node.stats("raft");
                for (int partition = 0; partition < ring.partitions(); partition++) {
                    int leader = Integer.parseInt(raft.getOrDefault(partition + ":leader", "0"));
                    if (leader == 0 || !node(leader).isAlive()) {
                        return false;
                    }
                }
            }
            return leaders().size() == ring.partitions();
        });
    }

    void awaitVoter(ProcessNode node) {
        Await.until(node + " votes in all partitions", READY, () -> {
            Map<String, String> raft = node.stats("raft");
            return IntStream.range(0, ring.partitions())
                    .allMatch(partition -> "voter".equals(raft.get(partition + ":standing")));
        });
    }

    /** The leader of each partition, as the leaders report it. Partitions without a leader are missing. */
    Map<Integer, ProcessNode> leaders() throws IOException {
        Map<Integer, ProcessNode> leaders = new TreeMap<>();
        Map<Integer, Long> terms = new HashMap<>();
        for (ProcessNode node : nodes) {
            if (!node.isAlive()) {
                continue;
            }
            Map<String, String> raft = node.stats("raft");
            for (int partition = 0; partition < ring.partitions(); partition++) {
                // before the cluster is founded, no node has replicas
                long term = Long.parseLong(raft.getOrDefault(partition + ":term", "0"));
                // a former leader may still say that it leads, but its term is lower
                if ("leader".equals(raft.get(partition + ":role")) && term > terms.getOrDefault(partition, -1L)) {
                    leaders.put(partition, node);
                    terms.put(partition, term);
                }
            }
        }
        return leaders;
    }

    /** Waits until the preferred leader leads the partition, and returns it. It then keeps the leadership. */
    ProcessNode settledLeader(int partition) {
        ProcessNode preferred = node(ring.preferredLeader(partition));
        Await.until(
                preferred + " leads partition " + partition,
                READY,
                () -> leaders().get(partition) == preferred);
        return preferred;
    }

    /** The node that leads most partitions. */
    ProcessNode busiestLeader() throws IOException {
        List<ProcessNode> leaders = List.copyOf(leaders().values());
        return nodes.stream()
                .max((a, b) -> Long.compare(count(leaders, a), count(leaders, b)))
                .orElseThrow();
    }

    private static long count(List<ProcessNode> leaders, ProcessNode node) {
        return leaders.stream().filter(leader -> leader == node).count();
    }

    /**
     * Waits until all nodes have applied the same entries of every partition and hold the same state, byte for byte.
     */
    void awaitEqualReplicas() {
        StringBuilder last = new StringBuilder();
        try {
            Await.until("all replicas of " + directory + " are equal", EQUAL, () -> {
                last.setLength(0);
                List<Map<String, String>> digests = new ArrayList<>();
                for (ProcessNode node : nodes) {
                    digests.add(node.stats("digests"));
                    last.append(node).append(' ').append(digests.getLast()).append('\n');
                }
                requireNoConflict(digests);
                return digests.get(0).equals(digests.get(1)) && digests.get(0).equals(digests.get(2));
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + " Last seen:\n" + last, e);
        }
    }

    /** Fails if replicas have different states after the same entries, because waiting would not help. */
    private void requireNoConflict(List<Map<String, String>> digests) {
        for (int partition = 0; partition < ring.partitions(); partition++) {
            Map<String, String> byIndex = new HashMap<>();
            for (Map<String, String> digest : digests) {
                String index = digest.get(partition + ":applied_index");
                String value = digest.get(partition + ":digest");
                String other = byIndex.putIfAbsent(index + " " + digest.get(partition + ":digest_format"), value);
                if (other != null && !other.equals(value)) {
                    throw new AssertionError("Replicas of partition " + partition + " differ after entry " + index
                            + ": digest " + value + " and " + other + ".");
                }
            }
        }
    }
}
