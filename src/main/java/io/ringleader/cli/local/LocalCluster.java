package io.ringleader.cli.local;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.loop.Reason;
import io.ringleader.node.repartition.NextCluster;
import io.ringleader.storage.ClusterFile;
import io.ringleader.storage.disk.FileDisk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The configuration of a cluster on this machine, kept in a directory together with its data. */
final class LocalCluster {
    static final String FILE_NAME = "cluster.toml";
    static final String FORMER_FILE_NAME = "former.toml";
    static final int DEFAULT_NODES = 3;
    static final int DEFAULT_BASE_PORT = 11_211;
    static final int MAX_NODES = 99;
    static final int MAX_PORT = 65_535;

    /** Difference between the peer port and the client port of a node. */
    static final int PEER_PORT_OFFSET = 1_000;

    /** Difference between the HTTP port and the client port of a node. */
    static final int HTTP_PORT_OFFSET = 2_000;

    private static final String OTHER_CLUSTER =
            " Leave the option out to start that cluster again, or choose another --data for a new cluster.";

    /** The options of the user; null for a number that was not given. */
    record Flags(
            Integer nodes,
            Integer basePort,
            Integer partitions,
            Integer replicas,
            Integer zones,
            boolean hasPartitionKeys) {}

    private final Path directory;
    private ClusterConfig config;
    /**
     * The configuration before a change, which still has the nodes that leave the cluster. Empty if all replicas are on
     * the nodes of {@link #config}.
     */
    private final Optional<ClusterConfig> former;
    /** The new text of each file that {@link #save} has to write, in this order. */
    private final Map<Path, String> unsaved;

    private LocalCluster(
            Path directory, ClusterConfig config, Optional<ClusterConfig> former, Map<Path, String> unsaved) {
        this.directory = directory;
        this.config = config;
        this.former = former;
        this.unsaved = unsaved;
    }

    /**
     * Reads the cluster of the directory, or plans a new one if there is none. The options may ask for another ring.
     * {@link #save} writes the new cluster or ring into the file. Later, {@link LocalChange} puts the ring into force
     * while the cluster runs.
     *
     * @throws CommandFailedException if the file cannot be read, or does not match the options
     */
    static LocalCluster of(Path directory, Flags flags) {
        Path file = directory.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            String text = firstText(flags);
            return new LocalCluster(directory, parse(text, file), Optional.empty(), Map.of(file, text));
        }
        ClusterConfig config = followRepartition(file);
        compare(file, "partitions", config.partitions(), flags.partitions);
        compare(file, "base-port", basePort(config), flags.basePort);
        if (flags.hasPartitionKeys && !config.ringRecord().hasPartitionKeys()) {
            throw new CommandFailedException(file + " was made without --partition-keys." + OTHER_CLUSTER);
        }
        Path formerFile = directory.resolve(FORMER_FILE_NAME);
        Optional<ClusterConfig> former = Files.exists(formerFile) ? Optional.of(load(formerFile)) : Optional.empty();
        RingRecord wanted;
        try {
            wanted = wanted(config, flags);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException("no cluster can have these options. " + e.getMessage());
        }
        Map<Path, String> unsaved = new LinkedHashMap<>();
        if (!wanted.equals(config.ringRecord())) {
            // A new cluster can begin only with version 1 of the ring. Suppose the first start was interrupted before
            // the cluster began. Then the new ring keeps version 1, and no node has data that must move.
            boolean isFounded = former.isPresent() || config.nodes().stream().anyMatch(LocalCluster::isInCluster);
            // former.toml must name every node that may still have data. If an earlier change is unfinished,
            // former.toml already exists. Then replace it only if cluster.toml has more nodes. The longer list of nodes
            // contains the shorter one, because nodes join and leave only at the end of the list.
            if (isFounded
                    && (former.isEmpty()
                            || former.get().nodes().size() < config.nodes().size())) {
                former = Optional.of(config);
                unsaved.put(formerFile, read(file));
            }
            String text = withRing(file, config, isFounded ? wanted.withVersion(wanted.version() + 1) : wanted);
            unsaved.put(file, text);
            config = parse(text, file);
        }
        return new LocalCluster(directory, config, former, unsaved);
    }

    /** Reads the file. After a repartition, first writes the new partitions into it, because new nodes need them. */
    private static ClusterConfig followRepartition(Path file) {
        ClusterConfig config = load(file);
        RingRecord written = config.ringRecord();
        List<RingRecord> stored = config.nodes().stream()
                .flatMap(node -> NextCluster.ringAtStart(new FileDisk(node.data())).stream())
                .toList();
        // A node that has not switched yet would refuse the new file.
        if (stored.stream().map(RingRecord::partitioning).distinct().count() != 1) {
            return config;
        }
        RingRecord newest = Collections.max(stored, Comparator.comparingLong(RingRecord::version));
        RingRecord followed = config.following(newest).ringRecord();
        if (!followed.equals(written)) {
            write(file, withRing(file, config, followed.withVersion(newest.version())));
        }
        return load(file);
    }

    /** Returns whether the node has ever been in a cluster. Also returns true if its files cannot be read. */
    private static boolean isInCluster(NodeConfig node) {
        try {
            return ClusterFile.read(new FileDisk(node.data()))
                    .filter(file -> file.clusterId() != 0)
                    .isPresent();
        } catch (IOException _) {
            return true; // for example, the file is damaged, so there was a cluster
        }
    }

    /**
     * Writes the new cluster or ring into the files of the directory. First call {@link #requireFreePorts}. Suppose the
     * cluster is running already, and the user starts it again with fewer nodes in another terminal. The second start
     * fails because the ports are in use, so it must not change the ring in the files.
     */
    void save() {
        unsaved.forEach(LocalCluster::write);
        config = load(directory.resolve(FILE_NAME)); // also reads the auth_file
    }

    private static void compare(Path file, String flag, int inFile, Integer asked) {
        if (asked != null && asked != inFile) {
            throw new CommandFailedException(
                    "--" + flag + " is " + asked + ", but " + file + " was made with " + inFile + "." + OTHER_CLUSTER);
        }
    }

    private static int zonesOf(ClusterConfig config) {
        return (int) config.nodes().stream()
                .flatMap(node -> node.zone().stream())
                .distinct()
                .count();
    }

    static int basePort(ClusterConfig config) {
        NodeConfig first = config.nodes().get(0);
        return first.client().port() - first.id() + 1;
    }

    static int clientPort(int basePort, int id) {
        return basePort + id - 1;
    }

    /** Returns the ring that the options ask for. It has the same version as the ring in the configuration file. */
    private static RingRecord wanted(ClusterConfig config, Flags flags) {
        RingRecord now = config.ringRecord();
        int had = now.nodes().size();
        int count = flags.nodes == null ? had : flags.nodes;
        require("nodes", count, 1, MAX_NODES);
        int replicas =
                now.replicas() == defaultReplicas(had) ? defaultReplicas(count) : Math.min(now.replicas(), count);
        if (flags.replicas != null) {
            require("replicas", flags.replicas, 1, count);
            replicas = flags.replicas;
        }
        if (flags.zones != null) {
            require("zones", flags.zones, 1, count);
        }
        int zones = flags.zones == null ? zonesOf(config) : flags.zones;
        List<RingRecord.Member> members = new ArrayList<>();
        for (RingRecord.Member member : now.nodes().subList(0, Math.min(count, had))) {
            Optional<String> zone = flags.zones == null ? member.zone() : LocalFile.zone(member.id(), zones);
            members.add(new RingRecord.Member(member.id(), member.client(), member.peer(), zone));
        }
        int lastId = now.nodes().get(had - 1).id();
        for (int id = lastId + 1; members.size() < count; id++) {
            int port = clientPort(basePort(config), id);
            if (port + HTTP_PORT_OFFSET > MAX_PORT) {
                throw new CommandFailedException("node " + id + " would need port " + (port + HTTP_PORT_OFFSET)
                        + ", but the highest port is " + MAX_PORT + ". Ask for fewer nodes.");
            }
            members.add(new RingRecord.Member(
                    id,
                    new HostPort("127.0.0.1", port),
                    new HostPort("127.0.0.1", port + PEER_PORT_OFFSET),
                    LocalFile.zone(id, zones)));
        }
        return now.withNodes(replicas, members);
    }

    private static int defaultReplicas(int nodes) {
        return Math.min(3, nodes);
    }

    /** Returns the text of the file, changed so that it describes this ring. */
    private static String withRing(Path file, ClusterConfig config, RingRecord ring) {
        String text = LocalFile.change(read(file), ring, basePort(config));
        try {
            if (ConfigFile.parse(text, file).ringRecord().equals(ring)) {
                return text;
            }
        } catch (ConfigException e) {
            throw new CommandFailedException("with the new nodes or replicas, " + file
                    + " would have errors. Correct the file, and try again.\n" + e.getMessage());
        }
        throw new CommandFailedException(file + " was changed by hand in a way that this command does not understand."
                + " Write the new nodes or replicas into it, too, and use \"ringleader apply\".");
    }

    private static String firstText(Flags flags) {
        int nodes = flags.nodes == null ? DEFAULT_NODES : flags.nodes;
        int basePort = flags.basePort == null ? DEFAULT_BASE_PORT : flags.basePort;
        int partitions = flags.partitions == null ? ClusterConfig.DEFAULT_PARTITIONS : flags.partitions;
        int replicas = flags.replicas == null ? defaultReplicas(nodes) : flags.replicas;
        require("nodes", nodes, 1, MAX_NODES);
        require("base-port", basePort, 1, MAX_PORT - HTTP_PORT_OFFSET - nodes + 1);
        require("partitions", partitions, 1, Integer.MAX_VALUE);
        require("replicas", replicas, 1, nodes);
        int zones = flags.zones == null ? 0 : flags.zones;
        require("zones", zones, flags.zones == null ? 0 : 1, nodes);
        return LocalFile.create(nodes, basePort, partitions, flags.hasPartitionKeys, replicas, zones);
    }

    private static ClusterConfig parse(String text, Path file) {
        try {
            return ConfigFile.parse(text, file);
        } catch (ConfigException e) {
            throw new CommandFailedException("no cluster can have these options.\n" + e.getMessage());
        }
    }

    private static ClusterConfig load(Path file) {
        try {
            return ConfigFile.load(file);
        } catch (ConfigException e) {
            throw new CommandFailedException("the configuration cannot be used.\n" + e.getMessage());
        }
    }

    private static String read(Path file) {
        try {
            return ConfigFile.text(file);
        } catch (ConfigException e) {
            throw new CommandFailedException("the configuration cannot be used.\n" + e.getMessage());
        }
    }

    private static void write(Path file, String text) {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Path written = file.resolveSibling(file.getFileName() + ".new");
            Files.writeString(written, text);
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new CommandFailedException("cannot write " + file + ": " + Reason.of(e) + ". Choose another --data.");
        }
    }

    private static void require(String flag, int value, int min, int max) {
        if (value < min || value > max) {
            throw new CommandFailedException("--" + flag + " is " + value + " but must be " + min + " to " + max + ".");
        }
    }

    ClusterConfig config() {
        return config;
    }

    /** Returns the nodes that leave the cluster. They run until they have no replicas. */
    List<NodeConfig> leaving() {
        return former.map(ClusterConfig::nodes).orElse(List.of()).stream()
                .filter(node -> config.node(node.id()).isEmpty())
                .toList();
    }

    /** Returns the ring with all nodes that may still have replicas. */
    RingRecord formerRing() {
        return former.orElse(config).ringRecord();
    }

    /** Returns the nodes to start: the nodes of the cluster, and the nodes that leave it. */
    List<NodeConfig> nodes() {
        List<NodeConfig> nodes = new ArrayList<>(config.nodes());
        nodes.addAll(leaving());
        return nodes;
    }

    boolean isChanging() {
        return former.isPresent();
    }

    /**
     * Returns the configuration file with which to start the node. If the node leaves the cluster, only former.toml
     * still names it.
     */
    Path fileOf(NodeConfig node) {
        return directory.resolve(config.node(node.id()).isPresent() ? FILE_NAME : FORMER_FILE_NAME);
    }

    /**
     * Returns the number of nodes between which the memory is divided. While nodes join or leave the cluster, this is
     * the smaller of the old and the new number of nodes. For example, while a cluster grows from 3 to 5 nodes, all
     * data may still be on 3 nodes, so each node gets a third of the memory.
     */
    int share() {
        return Math.min(
                config.nodes().size(),
                former.map(ClusterConfig::nodes).orElse(config.nodes()).size());
    }

    /** Sets the version of the ring in the configuration file. */
    void setVersion(long version) {
        Path file = directory.resolve(FILE_NAME);
        if (config.ringRecord().version() != version) {
            write(file, withRing(file, config, config.ringRecord().withVersion(version)));
            config = load(file);
        }
    }

    /** Ends the change: deletes the data of the nodes that have left, and the former configuration. */
    void complete() {
        try {
            for (NodeConfig node : leaving()) {
                // Rename the directory before it is deleted. Suppose the deletion is interrupted when some files are
                // gone. If the directory still had the old name, the next start would start this node again, and the
                // node would fail.
                Path removed = node.data().resolveSibling(node.data().getFileName() + ".removed");
                delete(removed);
                if (Files.exists(node.data())) {
                    Files.move(node.data(), removed, StandardCopyOption.ATOMIC_MOVE);
                }
                delete(removed);
            }
            Files.deleteIfExists(directory.resolve(FORMER_FILE_NAME));
        } catch (IOException e) {
            throw new CommandFailedException("the directories of the nodes that have left cannot be deleted: "
                    + Reason.of(e) + ". The next start tries again.");
        }
    }

    private static void delete(Path path) throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /**
     * Checks that no address of the nodes is in use. Without this check, a node would fail later, and its message would
     * be less clear.
     *
     * @throws CommandFailedException if an address is in use
     */
    void requireFreePorts() {
        for (NodeConfig node : nodes()) {
            requireFree(node.client(), "client port of node " + node.id());
            requireFree(node.peer(), "peer port of node " + node.id());
            node.http().ifPresent(http -> requireFree(http, "HTTP port of node " + node.id()));
        }
    }

    /** Throws an exception if the address is in use. */
    static void bindBriefly(HostPort address) throws IOException {
        // Bind without listening. Otherwise a script that waits for the port could connect to this socket.
        try (Socket socket = new Socket()) {
            // like the nodes, ignore old connections that are still closing
            socket.setReuseAddress(true);
            InetSocketAddress target = address.isWildcard()
                    ? new InetSocketAddress(address.port())
                    : new InetSocketAddress(InetAddress.getByName(address.host()), address.port());
            socket.bind(target);
        }
    }

    private void requireFree(HostPort address, String what) {
        try {
            bindBriefly(address);
        } catch (IOException e) {
            throw new CommandFailedException("cannot listen on " + address + ", the " + what + ": " + Reason.of(e)
                    + ". Stop what uses port " + address.port() + ", or choose other ports with --base-port"
                    + (Files.exists(directory.resolve(FILE_NAME)) ? " and another --data." : "."));
        }
    }
}
