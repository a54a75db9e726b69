package io.ringleader.lab.learn;

import static io.ringleader.lab.learn.RingletSolution.wrong;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.ringleader.JavaCommand;
import io.ringleader.it.Ports;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The folder of the project "Build Ringlet", as a student and a teacher use it. {@code -Dringlet.wrong=true} adds the
 * wrong solutions of stage 5, each of which takes up to two minutes.
 */
@Tag("long")
class RingletProjectIT {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final String LEARNER = "Created.learner(self)";
    private static final String FOUNDER = "if (founders.contains(self))";
    private static final String CHANGE = "replica.changeVoters(Set.copyOf(wanted));";

    @TempDir
    static Path made;

    @TempDir
    Path folder;

    private Process judge;

    @BeforeAll
    static void makeTheFolder(@TempDir Path classes) throws IOException {
        MakeRinglet.write(made, classes);
    }

    @BeforeEach
    void copyTheFolder() throws IOException {
        try (Stream<Path> files = Files.walk(made)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, folder.resolve(made.relativize(file)));
            }
        }
    }

    /** The nodes end with their judge. */
    @AfterEach
    void endTheJudge() {
        if (judge != null) {
            List<ProcessHandle> nodes = judge.children().toList();
            judge.destroyForcibly().onExit().join();
            Await.until("the nodes end", PATIENCE, () -> nodes.stream().noneMatch(RingletProjectIT::isRunning));
        }
    }

    static Stream<RingletSolution> joins() {
        Stream<RingletSolution> wrong = Stream.of(
                wrong(5, "node 6 founds its groups", "Nothing moves", LEARNER, "Created.voter(self, wanted)"),
                wrong(
                        5,
                        "old nodes found their groups again",
                        "does not belong to",
                        "Created.voter(self, founders)",
                        "Created.voter(self, wanted.contains(self) ? wanted : founders)"),
                wrong(
                        5,
                        "only the wanted replicas run",
                        "takes no writes while only node",
                        FOUNDER,
                        "if (founders.contains(self) && wanted.contains(self))"),
                wrong(
                        5,
                        "a replica asks only at its start",
                        "Nothing moves",
                        "void tick(Replica replica) {",
                        "int ticks; void tick(Replica replica) { if (ticks++ > 0) return;"),
                wrong(
                        5,
                        "the old replica stays",
                        "The move does not end",
                        CHANGE,
                        "Set<Long> all = new java.util.HashSet<>(wanted); all.addAll(founders); replica.changeVoters(all);"));
        return Stream.concat(
                Stream.of(RingletSolution.ours(5)), Boolean.getBoolean("ringlet.wrong") ? wrong : Stream.empty());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("joins")
    void onlyARightJoinPassesAllStages(RingletSolution solution) throws IOException, InterruptedException {
        solution.write(folder.resolve("src"));
        boolean isRight = solution.says().isEmpty();

        start("5");

        int exitCode = judge.waitFor();
        System.out.println(solution + "\n" + output());
        assertThat(exitCode).isEqualTo(isRight ? 0 : 1);
        assertThat(output())
                .contains("Stage 4 (expiry) passes.", isRight ? "Stage 5 (a sixth node) passes." : solution.says());
    }

    @Test
    void theBlanksCompileAndFailWithTheFirstThingToWrite() throws IOException, InterruptedException {
        start("5");

        assertThat(judge.waitFor()).isEqualTo(1);
        assertThat(output()).contains("Stage 1 (the store) fails", "Write Store.read.");
    }

    @Test
    void theWordOnlySkipsTheEarlierStages() throws IOException, InterruptedException {
        start("3", "only");

        assertThat(judge.waitFor()).isEqualTo(1);
        assertThat(output()).contains("Stage 3 (the router) fails").doesNotContain("Stage 1");
    }

    @Test
    void theFolderContainsNoClassOfTheSolution() throws IOException {
        String solved = "(.*/)?(Store|Sessions|Router|Join)\\.(java|class)";

        assertThat(folder.resolve("given").toFile().list())
                .contains("Parser.java")
                .noneMatch(name -> name.matches(solved));
        try (ZipFile jar = new ZipFile(folder.resolve("judge.jar").toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName)).isNotEmpty().noneMatch(name -> name.matches(solved));
        }
    }

    /** The sessions, the router and the join are still the drafts. */
    @Test
    void aStoreIsEnoughForTelnetAndItsItemsExpire(@TempDir Path solution) throws IOException {
        RingletSolution.ours(4).write(solution);
        Files.write(folder.resolve("src/Store.java"), Files.readAllBytes(solution.resolve("Store.java")));
        int port = Ports.freeRow(60, 0);

        start("cluster", Integer.toString(port));
        Await.until("the cluster is ready", PATIENCE, () -> output().contains("kill 5") || !judge.isAlive());
        assertThat(output()).contains("telnet 127.0.0.1 " + port);
        judge.getOutputStream().write("kill 2\n".getBytes(UTF_8));
        judge.getOutputStream().flush();
        Await.until("node 2 is dead", PATIENCE, () -> output().contains("Node 2 is dead."));

        try (SocketClient telnet = new SocketClient(port)) {
            telnet.waitAtMost(PATIENCE);
            Await.until(
                    "the item is stored",
                    PATIENCE,
                    () -> telnet.command("set visits 0 1 1\r\n1").equals("STORED"));
            Await.untilPasses(
                    "the item expires",
                    PATIENCE,
                    () -> assertThat(telnet.get("visits")).isEmpty());
        }
    }

    @Test
    void onlyTheStagesBeforeTheFirstMistakeGivePoints(@TempDir Path student, @TempDir Path work)
            throws IOException, InterruptedException {
        wrong(2, "no bound", "", "table.size() > capacity", "false").write(student.resolve("ringlet/src"));

        List<Grade.Result> stages =
                Grade.of(student, work, Duration.ofMinutes(1)).exercises();

        assertThat(stages).extracting(Grade.Result::points).containsExactly(10, 0, 0, 0, 0);
        assertThat(stages.get(1).name()).isEqualTo("ringlet-2");
        assertThat(stages.get(1).problem().orElseThrow()).contains("it must be evicted");
    }

    /** RingletJudgeTest tries all seeds of stages 1 to 4. */
    private void start(String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(JavaCommand.JAVA, "-XX:TieredStopAtLevel=1", "-Dringlet.seeds=3"));
        command.addAll(List.of("-jar", "judge.jar"));
        command.addAll(List.of(arguments));
        judge = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output.txt").toFile())
                .start();
    }

    private String output() {
        return contentOf(folder.resolve("output.txt").toFile(), UTF_8);
    }

    /** A process that has ended has no command, even if no parent has collected its exit code. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }
}
