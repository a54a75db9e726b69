package io.ringleader.lab.ringletjudge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.lab.project.Mistake;
import io.ringleader.lab.project.StudentCode;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The processes of a student's Ringlet on this machine: five founders, and a sixth node that may join. */
final class Nodes implements AutoCloseable {
    static final List<Integer> FOUNDERS = List.of(1, 2, 3, 4, 5);
    static final int JOINER = 6;
    static final int PORTS = 60;

    /** For each wait. It is long, so that a busy machine fails no solution. */
    static final Duration PATIENCE = Duration.ofSeconds(Integer.getInteger("ringlet.patience", 60));

    private static final int PORTS_PER_NODE = PORTS / JOINER;
    private static final String HOST = "127.0.0.1";

    interface Condition {
        boolean holds() throws IOException;
    }

    private final Path classes;
    private final Path directory;
    private final int firstPort;
    private final Map<Integer, Process> processes = new ConcurrentSkipListMap<>();

    /** @param directory for the data and the logs. Its old content is deleted */
    Nodes(Path classes, Path directory, int firstPort) throws IOException {
        this.classes = classes;
        this.directory = directory;
        this.firstPort = firstPort;
        try (Stream<Path> files = Files.walk(Files.createDirectories(directory))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        Files.createDirectories(directory);
        Files.write(clusterFile(), FOUNDERS.stream().map(this::line).toList());
    }

    /** The ports are below the range that Linux uses for outgoing connections. */
    static int findFreePorts() {
        return new Random()
                .ints(100, 10_000, 31_000)
                .filter(Nodes::arePortsFree)
                .findFirst()
                .orElseThrow(() -> new Mistake("The judge finds no " + PORTS + " free ports in a row."));
    }

    static boolean arePortsFree(int firstPort) {
        return IntStream.range(firstPort, firstPort + PORTS).allMatch(port -> {
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(HOST))) {
                return socket.isBound();
            } catch (IOException _) {
                return false;
            }
        });
    }

    /** A node reads the file only when it starts. */
    void addJoinerToFile() throws IOException {
        Files.write(clusterFile(), List.of(line(JOINER) + " joins"), StandardOpenOption.APPEND);
    }

    InetSocketAddress address(int node) {
        return new InetSocketAddress(HOST, firstPort + PORTS_PER_NODE * (node - 1));
    }

    Path data(int node) {
        return directory.resolve(Integer.toString(node));
    }

    List<Integer> running() {
        return List.copyOf(processes.keySet());
    }

    /** Returns when the nodes serve clients. */
    void start(List<Integer> nodes) throws IOException, InterruptedException {
        for (int node : nodes) {
            launch(node);
        }
        for (int node : nodes) {
            await(() -> listens(address(node).getPort()), () -> "Node " + node + " runs, but serves no clients yet");
        }
    }

    void launch(int node) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-ea", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", classes + File.pathSeparator + StudentCode.judge(), NodeProcess.class.getName()));
        command.addAll(List.of(
                clusterFile().toString(), Integer.toString(node), data(node).toString()));
        processes.put(
                node,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(log(node).toFile()))
                        .start());
    }

    /** As by "kill -9". */
    void kill(int node) {
        Process process = processes.remove(node);
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /** Each replica listens at its own port. */
    boolean runsReplica(int node, int partition) {
        return processes.containsKey(node) && listens(address(node).getPort() + 2 + partition);
    }

    /** @param complaint a sentence without its end */
    void await(Condition condition, Supplier<String> complaint) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.holds()) {
            checkProcesses();
            if (System.nanoTime() - endNanos > 0) {
                throw new Damage(
                        "%s. The judge has waited for %d s.%n  If your machine is overloaded, let the judge wait longer:"
                                + " java -Dringlet.patience=%d -jar judge.jar ...",
                        complaint.get(), PATIENCE.toSeconds(), 5 * PATIENCE.toSeconds());
            }
            Thread.sleep(20);
        }
    }

    /** Forgets a node that has ended by itself, and throws with the end of its log. */
    void checkProcesses() throws IOException {
        for (int node : running()) {
            if (!processes.get(node).isAlive()) {
                processes.remove(node);
                throw new Damage("Node %d has ended by itself:%n    %s", node, lastWords(node));
            }
        }
    }

    /** Returns the last message that is no ordinary line of the log, with the top of its stack trace. */
    private String lastWords(int node) throws IOException {
        List<String> lines = Files.readAllLines(log(node), ISO_8859_1).stream()
                .filter(line -> !line.isBlank() && !line.matches("\\d\\d:\\d\\d:.*|\\s+at java\\.base/.*"))
                .toList();
        int from = IntStream.range(0, lines.size())
                .filter(i -> !lines.get(i).startsWith("\t"))
                .max()
                .orElse(0);
        return String.join("\n    ", lines.subList(from, Math.min(lines.size(), from + 4)));
    }

    @Override
    public void close() {
        running().forEach(this::kill);
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(HOST, port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    private String line(int node) {
        return node + " " + HOST + ":" + address(node).getPort();
    }

    private Path clusterFile() {
        return directory.resolve("cluster.txt");
    }

    private Path log(int node) {
        return directory.resolve(node + ".log");
    }
}
