package io.ringleader.lab.learn;

import static io.ringleader.lab.learn.MoveSolution.DRAFT;
import static io.ringleader.lab.learn.MoveSolution.PULL;
import static io.ringleader.lab.learn.MoveSolution.PUSH;
import static io.ringleader.lab.learn.MoveSolution.right;
import static io.ringleader.lab.learn.MoveSolution.wrong;
import static io.ringleader.lab.movejudge.MoveStage.APPLIER;
import static io.ringleader.lab.movejudge.MoveStage.MOVES;
import static io.ringleader.lab.movejudge.MoveStage.OWN_RAFT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.movejudge.MoveParts;
import io.ringleader.lab.movejudge.Runs;
import io.ringleader.lab.movejudge.Runs.Outcome;
import io.ringleader.lab.project.Solution;
import io.ringleader.lab.project.StudentCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The project "Move the keys". {@code -Dmove.seeds=300} tries the right solutions with more seeds. */
@Tag("slow")
class MoveJudgeTest {
    private static final int SEEDS = Integer.getInteger("move.seeds", 3);
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String LOAD = "if (applied < raft.snapshotIndex()) {";
    private static final String IS_NEW = "Long.parseLong(words[2].split(\" \")[0]) > slot.move";
    private static final String IS_THIS_MOVE = " && Long.parseLong(words[2]) == slot.move";
    private static final String INSTALL = "slot.unpack(words[2]);";

    private static final MoveSolution OURS = right(MOVES, "the solution of the hints", PUSH, PUSH);
    private static final MoveSolution OTHER = right(MOVES, "another design", PULL, PULL);
    private static final MoveSolution ENDLESS = wrong(
            MOVES,
            "an endless loop",
            "does not return in time at Shards\\d+.java:\\d+.*applies entry \\d+: \"move",
            "slot.move++;",
            "while (!Thread.interrupted()) {} slot.phase = null; slot.phase.name();");

    private static Map<MoveSolution, MoveParts> compiled;

    @TempDir
    Path directory;

    @BeforeAll
    static void compileAllSolutions(@TempDir Path work) throws IOException, ReflectiveOperationException {
        List<MoveSolution> all = Stream.of(
                        rightSolutions(), wrongAppliers(), wrongShards(), wrongMachines(), Stream.of(ENDLESS))
                .flatMap(some -> some)
                .toList();
        RingletSolution.ours(4).write(work.resolve("src"));
        compiled = MoveSolution.compile(all, work.resolve("src"));
    }

    static Stream<MoveSolution> rightSolutions() {
        return Stream.of(
                right(APPLIER, "the applier of the hints, with the draft of Shards", PUSH, DRAFT),
                right(APPLIER, "another applier, with the draft of Shards", PULL, DRAFT),
                OURS,
                OTHER);
    }

    static Stream<MoveSolution> wrongAppliers() {
        return Stream.of(
                wrong(
                        APPLIER,
                        "a leader answers a read from its own state",
                        "Not linearizable.*comes from the state after entry.*is cut off.*leads term",
                        "return write(command);",
                        "return raft.isLeader() ? CompletableFuture.completedFuture(machine.read(command)) : write(command);"),
                wrong(
                        APPLIER,
                        "a tag lacks the term",
                        "not the machine's reply to that command.*proposes \"(\\d+) client.*answers after entry \\d+: \"\\1 ",
                        "raft.term() + \".\" +",
                        "\"\" +"),
                wrong(
                        APPLIER,
                        "a snapshot is loaded only at the start, and its entries are skipped",
                        "lacks entry \\d+.*Load each snapshot",
                        LOAD,
                        "if (applied > 0) applied = Math.max(applied, raft.snapshotIndex());" + LOAD),
                wrong(
                        APPLIER,
                        "a snapshot is loaded only at the start",
                        "exception at Applier\\d+.java:\\d+.*A snapshot can arrive at any time",
                        LOAD,
                        "if (applied == 0 && raft.snapshotIndex() > 0) {"),
                wrong(
                        APPLIER,
                        "a snapshot has the wrong index",
                        "give raft.compact the index of that state",
                        "compact(applied,",
                        "compact(applied - 1,"),
                wrong(APPLIER, "no snapshots", "Call raft.compact", "PER_SNAPSHOT = 10", "PER_SNAPSHOT = 1000"),
                wrong(APPLIER, "no reply", "complete its future", "client.complete(reply);", ""),
                wrong(
                        APPLIER,
                        "a no-op reaches the machine",
                        "Skip no-ops",
                        "entry.length == 2",
                        "true",
                        "entry[1]",
                        "entry[entry.length - 1]"),
                wrong(APPLIER, "a follower proposes", "works only while", "!raft.isLeader()", "false"));
    }

    static Stream<MoveSolution> wrongShards() {
        return Stream.of(
                new MoveSolution(MOVES, "the draft", PUSH, DRAFT, "Write the command move", List.of()),
                wrong(
                        MOVES,
                        "the old group serves until the drop",
                        "Both groups serve.*continues to serve[^\n]*\"move.*begins to serve",
                        "return slot.phase == Phase.SERVING;",
                        "return slot.phase != Phase.ABSENT;"),
                wrong(
                        MOVES,
                        "a late copy of install counts",
                        "Both groups serve.*begins to serve.*a copy of entry",
                        IS_NEW,
                        "slot.phase == Phase.ABSENT || " + IS_NEW),
                wrong(
                        MOVES,
                        "the old group drops before the reply",
                        "no group serves.*stops serving.*drops \\d+ characters[^\n]*\"drop[^\n]*$",
                        "_ -> sendDrop.run());",
                        "_ -> {}); sendDrop.run();"),
                wrong(
                        MOVES,
                        "a late drop of an earlier move counts",
                        "no group serves.*stops serving.*drops \\d+ characters[^\n]*a copy of entry \\d+$",
                        IS_THIS_MOVE,
                        ""),
                wrong(
                        MOVES,
                        "the sessions stay behind",
                        "Session \\d+ of partition \\d is lost.*begins to serve",
                        INSTALL,
                        "String old = slot.shard.saveSessions();" + INSTALL + "slot.shard.loadSessions(old);"),
                wrong(
                        MOVES,
                        "the shard gets the log index of the new group",
                        "has already had the index.*begins to serve",
                        "++slot.requests",
                        "index"),
                wrong(
                        MOVES,
                        "all partitions share one Alarms",
                        "no alarm.*needs its own Alarms",
                        "this.group = group;",
                        "this.group = group; Alarms shared = newAlarms.get();",
                        "new Shard(newAlarms.get())",
                        "new Shard(shared)"));
    }

    static Stream<MoveSolution> wrongMachines() {
        return Stream.of(
                wrong(
                        MOVES,
                        "a snapshot lacks the phase",
                        "Save and load the whole state",
                        "slots.get(partition).phase = Phase.valueOf(words[0]);",
                        ""),
                wrong(
                        MOVES,
                        "a snapshot lacks the number of the move of an absent partition",
                        "Both groups serve.*also after a snapshot.*loads the snapshot.*a copy of entry",
                        "slots.get(partition).unpack(words[1]);",
                        "Slot slot = slots.get(partition); slot.unpack(words[1]); slot.move = serves(slot) || slot.phase == Phase.SENDING ? slot.move : 0;"),
                wrong(
                        MOVES,
                        "a snapshot gives an absent partition a number that is too high",
                        "replicas disagree.*serves partition \\d, but.*load every field.*loads the snapshot.*\"install",
                        "slots.get(partition).unpack(words[1]);",
                        "slots.get(partition).unpack(words[1]); slots.get(partition).move += words[0].equals(\"ABSENT\") ? 9 : 0;"),
                wrong(MOVES, "a move is ignored", "still serves", "if (slot.phase == Phase.SERVING)", "if (false)"),
                wrong(MOVES, "the old group keeps the data", "still has the data", "slot.shard.clear();", ""),
                wrong(
                        MOVES,
                        "the reply to a command is null",
                        "Shards.apply returns null",
                        "return \"OK\";",
                        "return null;"),
                wrong(
                        MOVES,
                        "a callback throws",
                        "exception at Shards\\d+.java:\\d+.*NumberFormatException",
                        "_ -> sendDrop.run());",
                        "reply -> Integer.parseInt(reply));"),
                wrong(
                        MOVES,
                        "a reply depends on the server",
                        "The replicas disagree",
                        "return \"OK\";",
                        "return \"OK \" + ticks;",
                        "void tick(Groups groups) {",
                        "int ticks; void tick(Groups groups) { ticks++;"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rightSolutions")
    void aRightSolutionPasses(MoveSolution solution) throws InterruptedException {
        assertPasses(onStandIn(solution, LIMIT));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"wrongAppliers", "wrongShards", "wrongMachines"})
    void aMistakeGetsAShortReportOfItsCauseThatRepeats(MoveSolution solution) throws InterruptedException {
        Runs runs = onStandIn(solution, LIMIT);

        Outcome outcome = runs.untilMistake(solution.stage().seeds());

        assertThat(outcome.verdict()).containsPattern("(?s)" + solution.says());
        assertThat(outcome.verdict().lines().filter(line -> line.matches(" +\\d+ ms .*")))
                .hasSizeLessThanOrEqualTo(7);
        assertThat(runs.repeats(outcome)).isTrue();
    }

    @Test
    void anEndlessLoopNamesItsLineAndItsEntry() throws InterruptedException {
        assertThat(onStandIn(ENDLESS, Duration.ofSeconds(2)).run(1).verdict()).containsPattern("(?s)" + ENDLESS.says());
    }

    /** "Build Ringlet" allows both. */
    @Test
    void aStoreWithFallingVersionsAndARouterThatAsksAllNodesPass() throws Exception {
        Path sources = directory.resolve("src");
        RingletSolution.ours(4).write(sources);
        MakeRinglet.writeAll(
                MoveSolution.edit(
                        MakeRinglet.read(sources),
                        "Item old = items.get(command.key());",
                        "version = -version; Item old = items.get(command.key());",
                        "\" \" + item.version()",
                        "\" \" + Long.toUnsignedString(item.version())",
                        "attempt(request, nodes, first, reply);",
                        "nodes.forEach(node -> attempt(request, nodes, node, reply));"),
                sources);

        MoveParts parts = MoveSolution.compile(List.of(OURS), sources).get(OURS);

        assertPasses(new Runs(parts, MOVES, Optional.empty(), LIMIT));
    }

    @Test
    void bothDesignsPassOnRaftsOfTwoDesigns() throws IOException, InterruptedException {
        assertPasses(onOwnRaft(OTHER, figure2()));
        assertPasses(onOwnRaft(OURS, Solution.compile(Path.of("src/test/resources/project/thesis"), directory)));
    }

    @Test
    void theSlowestRightRaftPasses() throws IOException, InterruptedException {
        assertPasses(onOwnRaft(
                OTHER,
                figure2(
                        "150 + server.random().nextInt(150)",
                        "700 + server.random().nextInt(300)",
                        "now() + 50",
                        "now() + 100",
                        "send(from);",
                        "",
                        "// the command\n        sendToAll();",
                        "",
                        "log.from(prev + 1)",
                        "log.from(prev + 1).stream().limit(1).toList()")));
    }

    @Test
    void aMistakeOfTheRaftIsReportedInItsTermsWithAPictureOfEachGroup() throws IOException, InterruptedException {
        Outcome outcome =
                onOwnRaft(OURS, figure2("server.save(); // the command", "")).untilMistake(OWN_RAFT.seeds());

        assertThat(outcome.verdict()).containsPattern("Your Raft fails in group \\d. Server .*Durable Commitment");
        assertThat(outcome.draw(directory))
                .hasSize(2)
                .allSatisfy(picture -> assertThat(picture).content(UTF_8).contains("Durable Commitment"));
    }

    @Test
    void onlyTheStagesBeforeTheFirstMistakeGivePoints() throws IOException, InterruptedException {
        RingletSolution.ours(4).write(directory.resolve("ringlet/src"));
        Map<String, String> sources = MakeRinglet.read(DRAFT);
        sources.put("Applier.java", MakeRinglet.read(PUSH).get("Applier.java"));
        MakeRinglet.writeAll(sources, directory.resolve("move/src"));

        List<Grade.Result> stages = Grade.of(directory.resolve("move"), directory.resolve("work"), LIMIT)
                .exercises();

        assertThat(stages).extracting(Grade.Result::points).containsExactly(15, 0, 0);
        assertThat(stages.get(1).problem().orElseThrow()).contains("Write the command move");
    }

    @Test
    void theFolderHasNoSolutionAndItsDraftFailsWithASentence() throws IOException, InterruptedException {
        Path move = directory.resolve("move");
        MakeMove.write(move, directory.resolve("classes"));
        RingletSolution.ours(4).write(directory.resolve("ringlet/src"));
        MakeRinglet.writeGiven(directory.resolve("ringlet/given"));
        Files.createSymbolicLink(directory.resolve("ringlet/judge.jar"), StudentCode.judge());

        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process judge = new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-jar", "judge.jar", "1")
                .directory(move.toFile())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(judge.getInputStream().readAllBytes(), UTF_8))
                .contains("at Applier.java:", "Write Applier.", "java -jar judge.jar 1 1");
        assertThat(judge.waitFor()).isEqualTo(1);
        try (ZipFile jar = new ZipFile(move.resolve("judge.jar").toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName))
                    .noneMatch(name -> name.matches(".*(Election|Replicat|raft/Raft|/ringlet/|\\.java).*"));
        }
    }

    private static void assertPasses(Runs runs) throws InterruptedException {
        assertThat(runs.untilMistake(SEEDS).verdict()).endsWith(" passes with seed " + SEEDS + ".");
    }

    private static Runs onStandIn(MoveSolution solution, Duration limit) {
        return new Runs(compiled.get(solution), solution.stage(), Optional.empty(), limit);
    }

    private static Runs onOwnRaft(MoveSolution solution, Solution raft) {
        return new Runs(compiled.get(solution), OWN_RAFT, Optional.of(raft), LIMIT);
    }

    /** @param edits pairs of an old and a new text */
    private Solution figure2(String... edits) throws IOException {
        MoveSolution.writeRaft(directory.resolve("raft"), edits);
        return Solution.compile(directory.resolve("raft"), directory.resolve("raft-classes"));
    }
}
