package io.ringleader.lab.faults.namespaces;

import io.ringleader.config.CommandOrder;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.ClusterSetup;
import io.ringleader.lab.common.SocketClient;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One node of a {@link NamespaceCluster}: a process of the packaged jar, with the flags of {@code bin/ringleader}. One
 * thread changes it, and any thread may read its state.
 */
public final class NamespaceNode {
    public static final int CLIENT_PORT = 11211;
    static final int PEER_PORT = 11212;
    private static final int PORTS_PER_ADDRESS = 10;
    private static final int PORTS_PER_NODE = 1_000;
    /** After SIGTERM, a node needs time to stop in good order. */
    private static final Duration STOP_PATIENCE = Duration.ofSeconds(20);

    private static final Duration STATS_PATIENCE = Duration.ofSeconds(5);

    private final int id;
    private final String namespace;
    private final String host;
    private final String zone;
    private final Path directory;
    private final int heapMiB;
    private final Optional<Path> changedClasses;
    private final SmallDisk disk;
    private volatile CommandOrder order = CommandOrder.CONNECTION;
    private volatile Process process;
    /** Increases when the node moves to another address. */
    private volatile int portOffset;

    /** @param machine whose network the node uses. Only the first machine may have several nodes */
    NamespaceNode(int id, int machine, Network network, Path directory, int heapMiB, Optional<Path> changedClasses) {
        this.id = id;
        namespace = network.namespace(machine);
        host = network.host(machine);
        zone = "machine" + machine;
        portOffset = PORTS_PER_NODE * (id - machine);
        this.directory = directory;
        this.heapMiB = heapMiB;
        this.changedClasses = changedClasses;
        disk = new SmallDisk(directory, id);
    }

    /** Each machine is a zone. Only the file of a cluster for proxies names the zones. */
    String zone() {
        return zone;
    }

    public int id() {
        return id;
    }

    /**
     * The address for clients, which run outside of the namespaces. Clients reach it even if links between nodes are
     * cut.
     */
    public InetSocketAddress clientAddress() {
        return new InetSocketAddress(host, CLIENT_PORT + portOffset);
    }

    /** The address for the other nodes. The test can also connect to it. */
    public InetSocketAddress peerAddress() {
        return new InetSocketAddress(host, PEER_PORT + portOffset);
    }

    public Path data() {
        return disk.directory().resolve("data");
    }

    /** Moves the node to another machine, with a new address and an empty disk. The node must not be running. */
    void replaceMachine() throws IOException {
        NamespaceCluster.delete(data());
        portOffset += PORTS_PER_ADDRESS;
    }

    SmallDisk disk() {
        return disk;
    }

    /** The file with the output of the node, from all its starts. */
    public Path log() {
        return directory.resolve("node" + id + ".log");
    }

    public boolean isAlive() {
        Process current = process;
        return current != null && current.isAlive();
    }

    /** Whether the process exists, but was stopped by SIGSTOP. */
    public boolean isPaused() {
        return isAlive() && Children.isPaused(process);
    }

    /** @throws IllegalStateException if it was never started */
    public long pid() {
        if (process == null) {
            throw new IllegalStateException(this + " was not started yet.");
        }
        return process.pid();
    }

    /** The node's answer to {@code stats} with this argument. */
    public Map<String, String> stats(String argument) throws IOException {
        try (SocketClient client = new SocketClient(clientAddress(), STATS_PATIENCE)) {
            return client.stats(argument);
        }
    }

    void start() throws IOException {
        if (isAlive()) {
            throw new IllegalStateException(this + " runs already.");
        }
        // ip replaces itself by the node, so the node has the process id of ip
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
        command.addAll(ClusterSetup.serve(program(), RingFiles.of(directory, id), id));
        command.add(orderOption());
        process = Children.start(command, Map.of("RINGLEADER_JAVA_OPTS", "-Xmx" + heapMiB + "m"), log());
    }

    void useOrder(CommandOrder other) {
        order = other;
    }

    String orderOption() {
        return "--order=" + order.word();
    }

    List<String> program() {
        if (changedClasses.isEmpty()) {
            return List.of(Path.of("bin/ringleader").toAbsolutePath().toString());
        }
        String classPath = changedClasses.get().toAbsolutePath()
                + File.pathSeparator
                + Path.of("target/ringleader.jar").toAbsolutePath();
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseG1GC",
                "-Xmx" + heapMiB + "m",
                "-cp",
                classPath,
                "io.ringleader.cli.Main");
    }

    void kill() {
        Children.kill(process);
    }

    void stop() {
        Children.stop(process, STOP_PATIENCE);
    }

    void pause() throws IOException {
        Children.pause(process);
    }

    void resume() throws IOException {
        Children.resume(process);
    }

    @Override
    public String toString() {
        return "node " + id;
    }
}
