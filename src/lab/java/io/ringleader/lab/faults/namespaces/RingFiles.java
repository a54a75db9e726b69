package io.ringleader.lab.faults.namespaces;

import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.ClusterSetup;
import io.ringleader.ring.Ring;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The configuration files of a {@link NamespaceCluster}, and the commands {@code ringleader apply} and {@code repartition}, which
 * change the ring. A node that has left the ring keeps the last file that contains it. This class is not thread-safe.
 */
final class RingFiles implements AutoCloseable {
    private static final String IN_FORCE = " is in force.";
    private static final String NEWEST = "cluster.toml";
    private static final Duration ORDERED = Duration.ofSeconds(60);
    private static final Duration MOVED = Duration.ofMinutes(5);

    private final Path directory;
    /** For each node that has a relay, the address at which the other nodes reach it. */
    private final Map<Integer, InetSocketAddress> relays;
    /** All settings that differ from their defaults, by their names in the file. */
    private final Map<String, Object> settings = new TreeMap<>(
            Map.of("cluster.name", "\"namespaces\"", "cluster.peer_secret", "\"known to all of these nodes\""));

    private Ring ring;
    private int repartitions;
    /** A running {@code ringleader apply --wait} or {@code repartition}, or null if there is none. */
    private Process change;

    /** Writes the first file. */
    RingFiles(
            Path directory,
            Map<String, Object> settings,
            Collection<NamespaceNode> nodes,
            Map<Integer, InetSocketAddress> relays)
            throws IOException {
        this.directory = directory;
        this.relays = Map.copyOf(relays);
        this.settings.putAll(settings);
        this.settings.put("ring.version", 1);
        write(nodes);
    }

    /** The file with which a node starts. */
    static Path of(Path directory, int node) {
        return directory.resolve("node" + node + ".toml");
    }

    /** The ring in the newest file. */
    Ring ring() {
        return ring;
    }

    int version() {
        return (Integer) settings.get("ring.version");
    }

    /** Writes the file of the next ring and gives it to its nodes. */
    void next(Collection<NamespaceNode> nodes, int replicas) throws IOException {
        settings.put("cluster.replicas", replicas);
        settings.put("ring.version", version() + 1);
        write(nodes);
    }

    private void write(Collection<NamespaceNode> nodes) throws IOException {
        ClusterSetup setup = new ClusterSetup(settings);
        for (NamespaceNode node : nodes) {
            setup.node(
                    node.id(), node.clientAddress(), relays.getOrDefault(node.id(), node.peerAddress()), node.data());
            if (relays.containsKey(node.id())) {
                setup.and("peer_listen", node.peerAddress());
            }
            if (Boolean.TRUE.equals(settings.get("cluster.allow_proxies"))) {
                setup.and("zone", node.zone()); // so that proxies can read at followers
            }
        }
        setup.write(directory.resolve(NEWEST));
        for (NamespaceNode node : nodes) {
            setup.write(of(directory, node.id()));
        }
        try {
            ring = ConfigFile.load(directory.resolve(NEWEST)).buildRing();
        } catch (ConfigException e) {
            throw new IOException("The nodes would refuse their file: " + e.getMessage(), e);
        }
    }

    /** Puts the newest ring into force. The replicas move afterwards. */
    void apply() throws IOException {
        long endNanos = System.nanoTime() + ORDERED.toNanos();
        while (true) {
            close(); // ends the earlier process, which waits for an older ring
            start("apply", "--wait");
            Await.until(
                    "ringleader apply says something", ORDERED, () -> said().contains(IN_FORCE) || !change.isAlive());
            if (said().contains(IN_FORCE)) {
                return;
            } else if (System.nanoTime() > endNanos) {
                throw new IOException("The ring is not in force: " + said());
            }
            // Tries again. A node that has just started may not be reachable yet, and a node that was down may know an
            // older ring.
        }
    }

    /** Waits until all replicas are where the newest ring wants them. */
    void awaitMoved() throws IOException {
        if (change == null) {
            apply();
        }
        try {
            Await.until("all replicas are in place", MOVED, () -> !change.isAlive());
        } catch (AssertionError e) {
            throw new IOException(e.getMessage() + " Seen last: " + said(), e);
        }
        if (change.exitValue() != 0) {
            throw new IOException("Nobody knows whether all replicas are in place: " + said());
        }
        change = null;
    }

    /** Begins to double the partitions, or to split a single partition into 16, and returns when the command has printed this text. */
    void beginRepartition(String text) {
        Await.until("ringleader repartition prints " + text, MOVED, () -> {
            boolean hasEnded = change == null || !change.isAlive();
            boolean isPrinted = change != null && said().contains(text);
            if (hasEnded && !isPrinted) {
                startRepartition(); // the replicas may not have been in step
            }
            return isPrinted;
        });
    }

    /** Repeats the command until it succeeds, and writes the values that it prints into the files of these nodes. */
    void finishRepartition(Collection<NamespaceNode> nodes) throws IOException {
        Await.until("ringleader repartition succeeds", MOVED, () -> {
            if (!change.isAlive() && change.exitValue() != 0) {
                startRepartition();
            }
            return !change.isAlive() && change.exitValue() == 0;
        });
        change = null;
        repartitions++;
        for (String name : List.of("cluster.partitions", "ring.version", "ring.first_partitions")) {
            Matcher value = Pattern.compile(" " + name.substring(name.indexOf('.') + 1) + " = (\\d+)")
                    .matcher(said());
            if (!value.find()) {
                throw new IOException("The command has not printed " + name + ": " + said());
            }
            settings.put(name, Integer.parseInt(value.group(1)));
        }
        write(nodes);
    }

    int repartitions() {
        return repartitions;
    }

    private void startRepartition() throws IOException {
        int partitions = ring.partitions() == 1 ? 16 : 2 * ring.partitions();
        start("repartition", "--partitions=" + partitions, "--yes", "--config");
    }

    /** Starts a command with the newest file as its last argument. */
    private void start(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("bin/ringleader"));
        command.addAll(List.of(words));
        command.add(directory.resolve(NEWEST).toString());
        change = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log().toFile())
                .start();
    }

    private Path log() {
        return directory.resolve("command.log");
    }

    private String said() throws IOException {
        return Files.readString(log());
    }

    @Override
    public void close() {
        if (change != null) {
            change.destroyForcibly();
        }
    }
}
