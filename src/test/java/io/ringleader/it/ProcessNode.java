package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.ClusterSetup;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * One node of a {@link ProcessCluster}: a process that can be started, stopped, paused and killed. This class is not
 * thread-safe.
 */
final class ProcessNode {
    static final int HEAP_MIB = 256;

    final int id;
    final int clientPort;
    final int peerPort;
    final int httpPort = Ports.free();
    final Path data;
    final Path log;
    private final Processes processes;
    private Path config;
    private Path jar = Processes.JAR;
    private int heapMiB = HEAP_MIB;
    /** The limit for open files, or 0 for the limit of this process. */
    private int openFiles;
    /** The size of a file system for the data alone, or 0 for none. */
    private int diskMiB;
    /** Whether the node logs to a pipe that is full and that nobody reads. */
    private boolean unreadLog;

    /**
     * Whether the node believes that it has four processors, and so runs all loops and socket loops on threads of their
     * own. Every second node does, so that the tests cover both arrangements on any machine.
     */
    private boolean isOnLargeMachine;

    private boolean allowsProxies;
    private boolean hasRealCollector;
    /** The login that begins every connection. Empty if the cluster has no users. */
    private String login = "";

    private Process process;

    ProcessNode(int id, Path directory, Path config, Processes processes) {
        this(id, Ports.free(), Ports.free(), directory.resolve("data" + id), config, processes);
    }

    ProcessNode(int id, int clientPort, int peerPort, Path data, Path config, Processes processes) {
        this.id = id;
        isOnLargeMachine = id % 2 == 0;
        this.clientPort = clientPort;
        this.peerPort = peerPort;
        this.data = data;
        this.config = config;
        this.processes = processes;
        log = data.resolveSibling("node" + id + ".log");
    }

    ProcessNode withConfig(Path file) {
        config = file;
        return this;
    }

    /** The jar for the next start. */
    ProcessNode withJar(Path other) {
        jar = other;
        return this;
    }

    /** Accepts proxies whenever it runs the jar of this build. */
    ProcessNode allowingProxies() {
        allowsProxies = true;
        return this;
    }

    ProcessNode onLargeMachine() {
        isOnLargeMachine = true;
        return this;
    }

    ProcessNode withHeapMiB(int newHeapMiB) {
        heapMiB = newHeapMiB;
        return this;
    }

    /** Sets {@code ulimit -n} for the process. */
    ProcessNode withOpenFiles(int most) {
        openFiles = most;
        return this;
    }

    /** Puts the data on a file system of this size, which only the process sees, and which ends with the process. */
    ProcessNode withDiskMiB(int size) {
        diskMiB = size;
        return this;
    }

    /** Uses the garbage collector that bin/ringleader chooses, and logs its full collections. */
    ProcessNode withRealCollector() {
        hasRealCollector = true;
        return this;
    }

    /**
     * Collects the garbage of a node {@link #withRealCollector}. Returns the most heap that a full collection has left.
     */
    long liveBytes() throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        OptionalLong live = OptionalLong.empty();
        // On a busy machine, jcmd may give up before the node has answered it.
        for (int tries = 0; tries < 5 && live.isEmpty(); tries++) {
            processes.run(List.of(jcmd, Long.toString(pid()), "GC.run"));
            live = Pattern.compile("Pause Full .*->(\\d+)M")
                    .matcher(Files.readString(collectorLog()))
                    .results()
                    .mapToLong(found -> Long.parseLong(found.group(1)) << 20)
                    .max();
        }
        return live.orElseThrow();
    }

    private Path collectorLog() {
        return data.resolveSibling("collector" + id + ".txt");
    }

    ProcessNode withUnreadLog() {
        unreadLog = true;
        return this;
    }

    /** Logs in with each connection, in a cluster with users. */
    ProcessNode withUser(String name, String password) {
        String token = name + " " + password;
        login = "set login 0 0 " + token.length() + "\r\n" + token;
        return this;
    }

    void start() throws IOException {
        List<String> command = ClusterSetup.serve(Processes.java(jar, heapMiB), config, id);
        command.add(1, "-XX:ActiveProcessorCount=" + (isOnLargeMachine ? 4 : 2));
        if (allowsProxies && jar.equals(Processes.JAR)) {
            command.add("--allow-proxies");
        }
        if (hasRealCollector) {
            command.remove("-XX:+UseSerialGC");
            command.addAll(
                    1,
                    List.of(
                            "-XX:+UseG1GC",
                            "-XX:G1HeapRegionSize=1m",
                            "-XX:MaxNewSize=32m",
                            "-XX:+ExitOnOutOfMemoryError",
                            "-Xlog:gc:file=" + collectorLog()));
        }
        if (openFiles > 0) {
            command.addAll(0, List.of("sh", "-c", "ulimit -n " + openFiles + " && exec \"$@\"", "sh"));
        }
        if (diskMiB > 0) {
            String mount = "mount -t tmpfs -o mode=700,size=" + diskMiB + "m tmpfs \"$0\" && exec \"$@\"";
            command.addAll(
                    0,
                    List.of(
                            "unshare",
                            "--mount",
                            "sh",
                            "-c",
                            mount,
                            Files.createDirectories(data).toString()));
        }
        process = unreadLog ? processes.startUnread(command) : processes.start(command, log);
    }

    boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Sends SIGKILL, and waits for the end. */
    void kill() {
        Children.kill(process);
    }

    /** Sends SIGKILL, and does not wait for the end. */
    void killAsync() {
        process.destroyForcibly();
    }

    /** Sends SIGTERM, waits for the end, and returns the exit code. */
    int stop() {
        return Children.stop(process, Children.PATIENCE);
    }

    int awaitExit() {
        return Children.awaitExit(process);
    }

    void pause() throws IOException {
        Children.pause(process);
    }

    void resume() throws IOException {
        Children.resume(process);
    }

    ProcessHandle handle() {
        return process.toHandle();
    }

    long pid() {
        return process.pid();
    }

    /** A thread of its own prints the log of a node, so a line may appear later than the effect that it reports. */
    void awaitLog(String... texts) {
        Await.untilPasses(
                this + " logs", Duration.ofSeconds(60), () -> assertThat(log()).contains(texts));
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    SocketClient connect() throws IOException {
        SocketClient client = new SocketClient(clientPort);
        if (!login.isEmpty() && !client.command(login).equals("STORED")) {
            client.close();
            throw new IOException("The login at " + this + " was refused.");
        }
        return client;
    }

    Map<String, String> stats(String argument) throws IOException {
        try (SocketClient client = connect()) {
            return client.stats(argument);
        }
    }

    @Override
    public String toString() {
        return "node " + id;
    }
}
