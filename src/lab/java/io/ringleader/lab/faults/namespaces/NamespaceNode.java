package io.ringleader.lab.faults.namespaces;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.ClusterSetup;
import io.ringleader.lab.common.SocketClient;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One node of a {@link NamespaceCluster}: a process of the packaged jar, with the flags of {@code bin/ringleader}. One
 * thread changes it, and any thread may read its state.
 */
public final class NamespaceNode {
    public static final int CLIENT_PORT = 11211;
    static final int PEER_PORT = 11212;
    private static final int PORTS_PER_ADDRESS = 10;
    private static final int PORTS_PER_NODE = 1_000;
    /** The limit for the effect of a signal. After SIGTERM, a node needs time to stop in good order. */
    private static final Duration SIGNAL_PATIENCE = Duration.ofSeconds(20);

    private static final Duration STATS_PATIENCE = Duration.ofSeconds(5);
    private static final char STOPPED = 'T';

    private final int id;
    private final String namespace;
    private final String host;
    private final Path directory;
    private final int heapMiB;
    private final Optional<Path> changedClasses;
    private final SmallDisk disk;
    private volatile Process process;
    /** Increases when the node moves to another address. */
    private volatile int portOffset;

    /** @param machine whose network the node uses. Only the first machine may have several nodes */
    NamespaceNode(int id, int machine, Network network, Path directory, int heapMiB, Optional<Path> changedClasses) {
        this.id = id;
        namespace = network.namespace(machine);
        host = network.host(machine);
        portOffset = PORTS_PER_NODE * (id - machine);
        this.directory = directory;
        this.heapMiB = heapMiB;
        this.changedClasses = changedClasses;
        disk = new SmallDisk(directory, id);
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
        return isAlive() && state() == STOPPED;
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
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        builder.environment().put("RINGLEADER_JAVA_OPTS", "-Xmx" + heapMiB + "m");
        process = builder.start();
    }

    private List<String> program() {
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

    /** Sends SIGKILL, and waits for the end. */
    void kill() throws IOException {
        process.destroyForcibly();
        awaitExit();
    }

    /** Sends SIGTERM, and waits for the end. */
    void stop() throws IOException {
        // not process.destroy(), which would also close the pipes of the process
        process.toHandle().destroy();
        awaitExit();
    }

    void pause() throws IOException {
        signal("STOP");
        Await.until(this + " stands still", SIGNAL_PATIENCE, () -> state() == STOPPED);
    }

    void resume() throws IOException {
        signal("CONT");
        Await.until(this + " goes on", SIGNAL_PATIENCE, () -> state() != STOPPED);
    }

    private void signal(String name) throws IOException {
        Commands.run("bash", "-c", "kill -" + name + " " + process.pid());
    }

    private void awaitExit() throws IOException {
        try {
            if (!process.waitFor(SIGNAL_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(this + " did not end within " + SIGNAL_PATIENCE.toSeconds() + " s.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while " + this + " was to end.", e);
        }
        if (Files.exists(Path.of("/proc/" + process.pid()))) {
            throw new IOException(this + " has ended, but process " + process.pid() + " is there.");
        }
    }

    /** The state of the process as a letter of the kernel, or a blank if there is no process. */
    private char state() {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            // the state follows the name of the program, which is in brackets and may contain brackets itself
            return stat.charAt(stat.lastIndexOf(')') + 2);
        } catch (IOException e) {
            return ' ';
        }
    }

    @Override
    public String toString() {
        return "node " + id;
    }
}
