package io.ringleader.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compiles and runs the examples with only ringleader-raft.jar and java.base. */
@Tag("long")
class ExampleIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<Integer> IDS = List.of(1, 2, 3);

    @RegisterExtension
    static final Processes BUILD = Processes.untilEndOfClass();

    private static Path built;
    private static Path jar;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final Path directory = processes.directory();
    private final int firstPort = Ports.freeRow(8, 0);
    private final Map<Integer, Process> running = new TreeMap<>();
    private int leader = 1;
    private long acknowledged;
    /** Additions that may or may not have taken effect. */
    private long unknown;

    @BeforeAll
    static void build() throws IOException {
        built = BUILD.directory();
        jar = Processes.JAR.toAbsolutePath().resolveSibling("ringleader-raft.jar");
        List<String> arguments = new ArrayList<>(
                List.of("--limit-modules", "java.base", "-cp", jar.toString(), "-d", built + "/classes"));
        try (Stream<Path> sources = Files.list(Path.of("src/lab/java/io/ringleader/lab/example"))) {
            sources.forEach(source -> arguments.add(source.toString()));
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    @Test
    void theLibraryHasRaftAndItsDriverWithItsSourcesAndJavadoc() throws IOException {
        assertThat(filesIn("ringleader-raft.jar"))
                .contains("io/ringleader/raft/Raft.class", "META-INF/README.md", "META-INF/LICENSE")
                .allMatch(name -> name.matches("(io/ringleader/(raft|driver|machinecheck)|META-INF)/.*"));
        assertThat(filesIn("ringleader-raft-sources.jar")).contains("io/ringleader/raft/Raft.java");
        assertThat(filesIn("ringleader-raft-javadoc.jar"))
                .contains("io/ringleader/raft/Raft.html", "io/ringleader/driver/Replica.html");
    }

    @Test
    void theProgramInTheReadmeRunsAsItIsPrinted() throws IOException {
        String readme = Files.readString(Path.of("src/main/java/io/ringleader/raft/README.md"));
        String program = readme.split("```java\n", -1)[1].split("```", -1)[0];
        Path source = Files.writeString(directory.resolve("Tickets.java"), program);

        Processes.Ended ended = processes.run(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--class-path=" + jar,
                source.toString(),
                directory.resolve("data").toString(),
                Integer.toString(firstPort)));

        assertThat(ended.output())
                .containsSubsequence("Ada has ticket 1", "Ada has ticket 2", "Ada has ticket 3", "3 tickets");
        assertThat(ended.exitCode()).isZero();
    }

    @Test
    void acknowledgedAdditionsSurviveTheDeathOfTheLeaderAndOfAllReplicas() throws IOException {
        startAll();
        add(20);

        kill(leader);
        add(130);
        assertEveryReplicaReadsTheSum();

        List.copyOf(running.keySet()).forEach(this::kill);
        startAll();
        assertEveryReplicaReadsTheSum();
    }

    @Test
    void aLargeStateSurvivesAReplacedVoterAndTheDeathOfAllReplicas() throws IOException {
        for (int id : IDS) {
            startBlobs(id);
        }
        for (int blob = 0; blob < 200; blob++) {
            askUntilOk("put " + blob);
        }
        String digest = askUntilOk("digest");
        assertThat(digest).startsWith("OK 200000000 bytes");

        kill(1);
        startBlobs(4);
        askUntilOk("voters 2 3 4");
        assertThat(directory.resolve("4.log")).content().contains("has installed the snapshot");
        List.copyOf(running.keySet()).forEach(this::kill);
        startBlobs(3);
        startBlobs(4);

        for (int id : running.keySet()) {
            Await.until(
                    "replica " + id + " has all",
                    PATIENCE,
                    () -> ask(id, "digest").equals(digest));
        }
    }

    private void startBlobs(int id) throws IOException {
        start(id, "-Xmx800m", "target/test-classes", BlobServer.class.getName(), Stream.of(firstPort + 4));
    }

    /** Asks the running replicas in turn, and stays with the replica that answers. */
    private String askUntilOk(String line) {
        String[] reply = {""};
        Await.until("a replica answers " + line, PATIENCE, () -> {
            int asked = leader;
            leader = leader % 4 + 1;
            reply[0] = running.containsKey(asked) ? ask(asked, line) : "";
            leader = reply[0].startsWith("OK") ? asked : leader;
            return leader == asked;
        });
        return reply[0];
    }

    private static List<String> filesIn(String name) throws IOException {
        try (JarFile file = new JarFile(jar.resolveSibling(name).toFile())) {
            return file.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(JarEntry::getName)
                    .toList();
        }
    }

    private void startAll() throws IOException {
        for (int id : IDS) {
            start(id);
        }
    }

    private void start(int id) throws IOException {
        start(
                id,
                "-Xmx64m",
                built + "/classes",
                "io.ringleader.lab.example.CounterServer",
                IDS.stream().map(peer -> firstPort + 2 + peer));
    }

    private void start(int id, String heap, String classes, String main, Stream<Integer> peerPorts) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                heap,
                "-XX:TieredStopAtLevel=1",
                "--limit-modules=java.base",
                "--class-path=" + jar + ":" + classes,
                main,
                Integer.toString(id),
                directory.resolve("data-" + id).toString(),
                Integer.toString(firstPort + id - 1)));
        peerPorts.forEach(port -> command.add(port.toString()));
        running.put(id, processes.start(command, directory.resolve(id + ".log")));
    }

    private void kill(int id) {
        Children.kill(running.remove(id));
    }

    private void add(int times) {
        for (int i = 0; i < times; i++) {
            Await.until("a leader adds 1", PATIENCE, this::tryToAdd);
        }
    }

    private boolean tryToAdd() throws IOException {
        int asked = leader;
        leader = leader % 3 + 1;
        String reply = ask(asked, "add 1");
        if (reply.equals("UNKNOWN")) {
            unknown++;
        } else if (reply.startsWith("OK ")) {
            leader = asked;
            acknowledged++;
            assertIsTheSum(reply);
        }
        return reply.startsWith("OK ");
    }

    /** The first value that a replica returns must be right. A replica that is behind may only refuse. */
    private void assertEveryReplicaReadsTheSum() {
        for (int id : running.keySet()) {
            Await.until("replica " + id + " answers a read", PATIENCE, () -> {
                String reply = ask(id, "get");
                if (reply.startsWith("OK ")) {
                    assertIsTheSum(reply);
                }
                return reply.startsWith("OK ");
            });
        }
    }

    private void assertIsTheSum(String reply) {
        assertThat(Long.parseLong(reply.substring("OK ".length()))).isBetween(acknowledged, acknowledged + unknown);
    }

    private String ask(int id, String line) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), firstPort + id - 1)) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.getOutputStream().write((line + "\n").getBytes(UTF_8));
            String reply = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
            assertThat(reply).as("the reply of replica %d", id).isNotNull();
            return reply;
        }
    }
}
