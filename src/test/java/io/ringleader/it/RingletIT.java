package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringleader.JavaCommand;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.linearizability.HistoryRecorder;
import io.ringleader.lab.ringlet.RecordingClient;
import io.ringleader.lab.ringlet.RecordingClient.Action;
import io.ringleader.lab.ringlet.Ringlet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs Ringlet as five processes, with only the JDK and ringleader-raft.jar. -Dringlet.seed repeats the faults of a run. */
@Tag("long")
class RingletIT {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final List<Integer> IDS = List.of(1, 2, 3, 4, 5);
    /** In seven different partitions. */
    private static final List<String> KEYS = List.of("a", "visits", "counter", "count", "b", "d", "g");

    @RegisterExtension
    static final Processes BUILD = Processes.untilEndOfClass();

    private static String classPath;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final Path directory = processes.directory();
    private final int firstPort = Ports.freeRow(50, 0);
    private final long seed = Long.getLong("ringlet.seed", new Random().nextLong());
    private final Map<Integer, Process> nodes = new HashMap<>();
    private final HistoryRecorder history = new HistoryRecorder();
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    /** For each node, how many commands it has answered. */
    private final AtomicIntegerArray served = new AtomicIntegerArray(IDS.size() + 1);

    private volatile boolean hasEnded;

    @BeforeAll
    static void compile() throws IOException {
        String jar = Processes.JAR.resolveSibling("ringleader-raft.jar").toString();
        String classes = BUILD.directory().toString();
        List<String> arguments = new ArrayList<>(List.of("-cp", jar, "-d", classes));
        try (Stream<Path> sources = Files.list(Path.of("src/lab/java/io/ringleader/lab/ringlet"))) {
            sources.forEach(source -> arguments.add(source.toString()));
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        classPath = jar + ":" + classes;
    }

    @AfterEach
    void endClients() {
        hasEnded = true;
    }

    @Test
    void historiesAreLinearizableWhileNodesAreKilledAndPaused() throws IOException {
        System.out.println("RingletIT has the seed " + seed);
        Random random = new Random(seed);
        startAll();
        IDS.forEach(this::startClient);
        awaitServiceExcept(0);

        int killed = IDS.get(random.nextInt(IDS.size()));
        Children.kill(nodes.get(killed));
        awaitServiceExcept(killed);
        start(killed);
        awaitServiceExcept(0);

        int paused = IDS.get(random.nextInt(IDS.size()));
        Children.pause(nodes.get(paused));
        awaitServiceExcept(paused);
        Children.resume(nodes.get(paused));
        awaitServiceExcept(0);

        hasEnded = true;
        clients.forEach(CompletableFuture::join);
        readAllKeys();
        RecordingClient.assertLinearizable(history);
    }

    @Test
    void acknowledgedWritesSurviveTheDeathOfAllNodes() throws IOException {
        startAll();
        String large = "x".repeat(65_536);
        setUntilStored("hits", "only in a snapshot"); // this key shares partition 0 with "likes"
        Await.until("all replicas of partition 0 have a snapshot", PATIENCE, () -> {
            setUntilStored("likes", large);
            return hasSnapshot(5) && hasSnapshot(2) && hasSnapshot(1);
        });
        IDS.forEach(this::startClient);
        awaitServiceExcept(0);

        nodes.values().forEach(Process::destroyForcibly);
        nodes.values().forEach(Children::awaitExit);
        hasEnded = true;
        clients.forEach(CompletableFuture::join);
        startAll();

        readAllKeys();
        RecordingClient.assertLinearizable(history);
        assertThat(get("hits", "likes")).isEqualTo(Map.of("hits", "only in a snapshot", "likes", large));
    }

    /** "make ringlet" of release 1.1.0 has written the files, for the commands set visits, incr visits, set a and set b. */
    @Test
    void theDirectoriesOfRelease110KeepTheirItemsAndTheirIds() throws IOException {
        try (ZipFile zip = new ZipFile("src/test/resources/ringlet/data-1.1.0.zip")) {
            for (ZipEntry entry : zip.stream().toList()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip.getInputStream(entry), file);
            }
        }

        startAll();

        setUntilStored("b", "new");
        assertThat(get("visits", "a", "b")).isEqualTo(Map.of("visits", "2", "a", "hi", "b", "new"));
        try (SocketClient telnet = connect(1)) {
            Await.untilPasses(
                    "a node leads partition 1",
                    PATIENCE,
                    () -> assertThat(telnet.command("where visits"))
                            .matches("partition 1, nodes \\[3, 4, 5], leader node [345]"));
        }
    }

    @Test
    void theScriptPrintsASessionThatWorksAndPymemcacheWorksWithItsDefaults() throws IOException {
        Path log = directory.resolve("script.log");
        Process script = processes.start(List.of("src/lab/bin/ringlet.sh", directory.toString(), "" + firstPort), log);
        Await.until("the script is ready", PATIENCE, () -> Files.readString(log).contains("Ctrl-C"));
        Matcher kill = Pattern.compile("kill -9 (\\d+)").matcher(Files.readString(log));
        assertThat(kill.find()).isTrue();

        try (SocketClient telnet = connect(1)) {
            requireCounting(telnet);
            requireTheLeaderAndTheLogs(telnet);
            ProcessHandle node5 =
                    ProcessHandle.of(Long.parseLong(kill.group(1))).orElseThrow();
            node5.destroyForcibly();
            Await.until("node 5 is dead", PATIENCE, () -> !Processes.isRunning(node5.pid()));
            requireCounting(telnet);
        }
        assertPymemcacheWorks();

        List<ProcessHandle> survivors = script.children().toList();
        assertThat(Children.stop(script, PATIENCE)).isZero();
        assertThat(survivors).isNotEmpty().noneMatch(ProcessHandle::isAlive);
    }

    private void requireTheLeaderAndTheLogs(SocketClient telnet) throws IOException {
        telnet.send("flush_all noreply\r\n");
        Await.untilPasses("a node leads partition 1", PATIENCE, () -> {
            String place = telnet.command("where visits");
            assertThat(place).matches("partition 1, nodes \\[3, 4, 5], leader node [345]");
            String leader = place.substring(place.length() - 1);
            assertThat(directory.resolve(leader + ".log")).content().contains("Replica " + leader + "01 is LEADER");
        });
        assertThat(directory.resolve("1.log")).content().contains("A command with noreply has failed: ERROR");
    }

    /** On a busy machine, a request may time out, and take effect later. So each attempt has a key of its own. */
    private static void requireCounting(SocketClient telnet) {
        List<String> answers = new ArrayList<>();
        Await.until("node 1 answers", PATIENCE, () -> {
            String key = "visits:" + UUID.randomUUID();
            answers.clear();
            answers.addAll(List.of(telnet.set(key, "1"), telnet.command("incr " + key + " 1")));
            return answers.stream().noneMatch(answer -> answer.startsWith("SERVER_ERROR"));
        });
        assertThat(answers).containsExactly("STORED", "2");
    }

    private void assertPymemcacheWorks() throws IOException {
        String python = "/usr/bin/python3";
        assumeTrue(processes.run(List.of(python, "-c", "import pymemcache")).exitCode() == 0, "pymemcache is missing");
        String program = """
                import sys
                from pymemcache.client.base import Client
                c = Client(("127.0.0.1", int(sys.argv[1])))
                c.delete("visits"); c.add("visits", "1"); c.set("visits", "5")
                print(c.incr("visits", 2), c.cas("visits", "9", c.gets("visits")[1]), c.get_many(["visits", "visits"]))
                """;

        List<String> command = List.of(python, "-c", program, "" + firstPort);
        Await.untilPasses(
                "pymemcache works",
                PATIENCE,
                () -> assertThat(processes.run(command).with(0)).isEqualTo("7 True {'visits': b'9'}\n"));
    }

    @Test
    void theProductDoesNotContainRinglet() throws IOException {
        try (JarFile jar = new JarFile(Processes.JAR.toFile())) {
            assertThat(jar.stream())
                    .isNotEmpty()
                    .noneMatch(entry -> entry.getName().contains("/ringlet/"));
        }
    }

    // ---- clients

    /** The client works without a pause, so that each fault meets commands in flight. */
    private void startClient(int id) {
        RecordingClient client = new RecordingClient(id, history);
        Random random = new Random(seed + id);
        Await.Condition work = () -> {
            if (hasEnded) {
                return true;
            }
            try (SocketClient socket = connect(id)) {
                while (!hasEnded) {
                    Action action = Action.values()[random.nextInt(Action.values().length)];
                    String key = KEYS.get(random.nextInt(KEYS.size()));
                    client.perform(socket, action, key, "" + random.nextInt(1_000_000), 1 + random.nextInt(1_000));
                    served.incrementAndGet(id);
                }
            }
            return true;
        };
        clients.add(CompletableFuture.runAsync(
                () -> Await.until("the test ends", Duration.ofMinutes(15), work), task -> new Thread(task).start()));
    }

    private void awaitServiceExcept(int absent) {
        int[] before = IDS.stream().mapToInt(served::get).toArray();
        Await.until("the nodes serve", PATIENCE, () -> {
            clients.forEach(client -> client.getNow(null)); // throws if a client has failed
            return IDS.stream().allMatch(id -> id == absent || served.get(id) >= before[id - 1] + 20);
        });
    }

    private void readAllKeys() {
        RecordingClient reader = new RecordingClient(0, history);
        for (String key : KEYS) {
            Await.untilPasses("node 1 reads " + key, PATIENCE, () -> {
                try (SocketClient socket = connect(1)) {
                    reader.perform(socket, Action.GETS, key, "", 0);
                }
            });
        }
    }

    private void setUntilStored(String key, String value) {
        Await.until("node 1 stores " + key, PATIENCE, () -> {
            try (SocketClient socket = connect(1)) {
                return socket.set(key, value).equals("STORED");
            }
        });
    }

    private Map<String, String> get(String... keys) {
        Map<String, String> values = new HashMap<>();
        Await.untilPasses("node 1 reads " + List.of(keys), PATIENCE, () -> {
            try (SocketClient socket = connect(1)) {
                values.putAll(socket.getAll(keys));
            }
        });
        return values;
    }

    private SocketClient connect(int id) throws IOException {
        SocketClient socket = new SocketClient(port(id));
        socket.waitAtMost(PATIENCE);
        return socket;
    }

    // ---- nodes

    private int port(int id) {
        return firstPort + 10 * (id - 1);
    }

    private boolean hasSnapshot(int id) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(id + "/partition-0"))) {
            return files.anyMatch(file -> file.getFileName().toString().matches("snapshot-\\d+"));
        }
    }

    private void startAll() throws IOException {
        Files.write(
                directory.resolve("cluster.txt"),
                IDS.stream().map(id -> id + " 127.0.0.1:" + port(id)).toList());
        for (int id : IDS) {
            start(id);
        }
    }

    private void start(int id) throws IOException {
        List<String> command = List.of(
                JavaCommand.JAVA,
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--class-path=" + classPath,
                Ringlet.class.getName(),
                directory.resolve("cluster.txt").toString(),
                Integer.toString(id),
                directory.resolve(Integer.toString(id)).toString());
        nodes.put(id, processes.start(command, directory.resolve(id + ".log")));
    }
}
