package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.bench.BenchOptions.Protocol;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.ClusterSetup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A system to measure. Starts its processes with an empty data directory, and stops them. This class is not
 * thread-safe.
 */
abstract class Candidate {
    /** Ends the name of a cluster that has one partition instead of the default of 16. */
    static final String ONE_PARTITION = ", 1 partition";

    private static final long READY_NANOS = 180_000_000_000L;
    private static final long LOOK_NANOS = 50_000_000L;
    private static final long STOP_SECONDS = 20;
    private static final int STORING_CONNECTIONS = 16;
    private static final int STORING_PIPELINE = 64;
    /** Limit for the values of one pipeline, because the generator waits only a few seconds for its last answers. */
    private static final int STORING_BYTES = 1 << 20;

    final String name;
    final Protocol protocol;
    final List<InetSocketAddress> servers = new ArrayList<>();

    Delays delays = Delays.none();
    /** Systems that exist at the same time need different places, so that they get different ports. */
    int place;
    /** The clock of the Java processes; null for the real clock. */
    StoppedClock clock;

    private final Set<Path> javaLogs = new HashSet<>();
    private List<Long> frozenPids = List.of();
    private long frozenAtNanos;

    private final List<Process> processes = new ArrayList<>();
    private final List<String> commands = new ArrayList<>();

    Candidate(String name, Protocol protocol) {
        this.name = name;
        this.protocol = protocol;
    }

    final boolean hasOnePartition() {
        return shape().endsWith(ONE_PARTITION);
    }

    /** Called before the start. See {@link Delays}. */
    void delay(long linkNanos, long syncNanos) {
        delays = new Delays(linkNanos, syncNanos);
    }

    /** Where an acknowledged write is, in a few words. */
    abstract String promise();

    /** The version, or null if the system is not installed. */
    abstract String version();

    /** Tells the user if the system is missing. */
    boolean isInstalled() {
        boolean isFound = version() != null;
        if (!isFound) {
            Rounds.say(name + ": not on the PATH, so it is left out.");
        }
        return isFound;
    }

    /** The name without the build. Systems of the same shape are compared under the same rates. */
    String shape() {
        return name;
    }

    /** Whether only writes are measured, because reads and transactions would be the same as in another column. */
    boolean hasOnlyWrites() {
        return false;
    }

    /** Starts all processes and waits until they serve. */
    abstract void start(Path directory) throws IOException;

    /** Returns the sums of these values of {@code stats} over all servers, as far as the system has them. */
    Map<String, Double> sums(List<String> names) throws IOException {
        Map<String, Double> sums = new HashMap<>();
        for (InetSocketAddress server : protocol == Protocol.MEMCACHED ? allServers() : List.<InetSocketAddress>of()) {
            for (String line : ask(server, "stats", "END")) {
                String[] words = line.split(" ", -1);
                if (words.length == 3 && names.contains(words[1])) {
                    sums.merge(words[1], Double.parseDouble(words[2]), Double::sum);
                }
            }
        }
        return sums;
    }

    /** Returns the servers, including those that get no clients. */
    List<InetSocketAddress> allServers() {
        return servers;
    }

    static InetSocketAddress local(int port) {
        return local(1, port);
    }

    /** Returns an address at 127.0.0.HOST. */
    static InetSocketAddress local(int host, int port) {
        try {
            return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host}), port);
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A load that stores this number of keys, and then reads them for a second. */
    BenchOptions storing(long keys, int valueBytes, boolean verify) {
        return new BenchOptions.Builder(protocol, servers)
                .connections(STORING_CONNECTIONS, Math.max(1, Math.min(STORING_PIPELINE, STORING_BYTES / valueBytes)))
                .keys(keys)
                .valueBytes(valueBytes, valueBytes)
                .getRatio(1)
                .preload(true)
                .verify(verify)
                .build();
    }

    void launch(Path log, String... command) throws IOException {
        String[] quoted = Stream.of(command)
                .map(word -> word.isEmpty() || word.contains(" ") ? "'" + word + "'" : word)
                .toArray(String[]::new);
        commands.add(String.join(" ", quoted).replace(log.getParent().toString(), "DIR"));
        processes.add(Children.start(delays.withSlowSyncs(List.of(command)), Map.of(), log));
    }

    /**
     * Starts a node of Ringleader. Its log is beside the file.
     *
     * @param javaOptions the user's {@code RINGLEADER_JAVA_OPTS} win over these flags
     */
    void launchNode(List<String> program, String javaOptions, Path file, int id) throws IOException {
        String options = String.join(
                " ", Conditions.JAVA_OPTIONS, javaOptions, System.getenv().getOrDefault("RINGLEADER_JAVA_OPTS", ""));
        List<String> command = new ArrayList<>(List.of("env", "RINGLEADER_JAVA_OPTS=" + options.strip()));
        command.addAll(ClusterSetup.serve(program, file, id));
        launchJava(file.resolveSibling("node" + id + ".log"), command);
    }

    void launchJava(Path log, List<String> command) throws IOException {
        javaLogs.add(log);
        Stream<String> prefix = clock == null ? Stream.of() : clock.prefix().stream();
        launch(log, Stream.concat(prefix, command.stream()).toArray(String[]::new));
    }

    Set<Path> javaLogs() {
        return Set.copyOf(javaLogs);
    }

    /** Names the processes of this system that run Java. */
    String javaName() {
        return name;
    }

    boolean runsJava() {
        return !javaLogs.isEmpty();
    }

    /** Sends SIGSTOP to all processes and their children. Java with the real clock keeps running, see {@link StoppedClock}. */
    void freeze() throws IOException {
        if (runsJava() && clock == null) {
            return;
        }
        frozenPids = Stream.concat(
                        pids().stream(),
                        processes.stream().flatMap(Process::descendants).map(ProcessHandle::pid))
                .toList();
        signalFrozen("STOP");
        Await.until(
                name + " is frozen",
                Children.PATIENCE,
                () -> processes.stream().filter(Process::isAlive).allMatch(Children::isPaused));
        frozenAtNanos = System.nanoTime();
    }

    /** Lets frozen processes go on, and waits until they serve. */
    void thaw() throws IOException {
        if (frozenPids.isEmpty()) {
            return;
        }
        if (clock != null) {
            clock.hide(System.nanoTime() - frozenAtNanos);
        }
        signalFrozen("CONT");
        frozenPids = List.of();
        requireRunning();
    }

    /** One command signals all processes, so that no process misses its peers for long. */
    private void signalFrozen(String signal) {
        output(
                "sh",
                "-c",
                "kill -" + signal + frozenPids.stream().map(pid -> " " + pid).collect(Collectors.joining()));
    }

    /** The commands of the last start. */
    List<String> commands() {
        return List.copyOf(commands);
    }

    List<Long> pids() {
        return processes.stream().map(Process::pid).toList();
    }

    void stop() throws InterruptedException {
        processes.forEach(Process::destroy);
        for (Process process : processes) {
            if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        }
        processes.clear();
        javaLogs.clear();
        servers.clear();
        delays.closeLinks();
    }

    /** Ends the system at once, even if it is frozen. */
    void discard() throws InterruptedException {
        processes.forEach(Children::killWithDescendants);
        frozenPids = List.of();
        stop();
    }

    /** Sends SIGTERM to the process that was started first, and waits for its end. */
    void stopOldest() {
        Children.stop(processes.remove(0), Children.PATIENCE);
    }

    /** Kills all processes at once, like {@code kill -9}. The addresses of the servers stay the same. */
    void kill() throws InterruptedException {
        processes.forEach(Process::destroyForcibly);
        for (Process process : processes) {
            process.waitFor();
        }
        processes.clear();
    }

    /** Kills the process that was started last, like {@code kill -9}. */
    void killLast() throws InterruptedException {
        kill(processes.size() - 1);
    }

    /** Kills one process, like {@code kill -9}. The first process that was started has the index 0. */
    void kill(int index) throws InterruptedException {
        Children.kill(processes.remove(index));
    }

    interface Condition {
        boolean holds() throws IOException;
    }

    /** Throws an exception if a process has ended by itself. */
    void requireRunning() throws IOException {
        for (Process process : processes) {
            if (!process.isAlive()) {
                throw new IOException("A process of " + name + " ended with code " + process.exitValue()
                        + "; its log is in the work directory.");
            }
        }
    }

    void await(String what, Condition condition) throws IOException {
        long begun = System.nanoTime();
        while (true) {
            requireRunning();
            try {
                if (condition.holds()) {
                    return;
                }
            } catch (IOException _) {
                // the server does not listen yet
            }
            if (System.nanoTime() - begun > READY_NANOS) {
                throw new IOException(name + ": not within " + READY_NANOS / 1_000_000_000 + " s: " + what + ".");
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    /** Sends a line, and returns the lines of the answer, up to the first line that begins with one of these texts. */
    static List<String> ask(InetSocketAddress server, String line, String... last) throws IOException {
        try (Socket socket = new Socket(server.getAddress(), server.getPort())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write((line + "\r\n").getBytes(StandardCharsets.US_ASCII));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            List<String> lines = new ArrayList<>();
            for (String read = in.readLine(); read != null; read = in.readLine()) {
                lines.add(read);
                if (Stream.of(last).anyMatch(read::startsWith)) {
                    return lines;
                }
            }
            throw new IOException(server + " closed the connection after " + lines + ".");
        }
    }

    /** The output of a program, or null if it is not installed. */
    static String output(String... command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            process.waitFor();
            return text.strip();
        } catch (IOException _) {
            return null;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    static String firstLine(String text) {
        return text == null ? null : text.lines().findFirst().orElse("");
    }

    static Path emptied(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (var files = Files.walk(directory)) {
                for (Path file :
                        files.sorted(java.util.Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
        return Files.createDirectories(directory);
    }
}
