package io.ringleader.lab.project;

import static io.ringleader.lab.project.Stage.CRASHES;
import static io.ringleader.lab.project.Stage.ELECTIONS;
import static io.ringleader.lab.project.Stage.REPLICATION;
import static io.ringleader.lab.project.Stage.SNAPSHOTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.project.Schedule.Outcome;
import io.ringleader.lab.trace.TraceEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code -Dproject.seeds=3000} tries the correct solutions with more seeds. */
@Tag("slow")
class JudgeTest {
    private static final int SEEDS = Integer.getInteger("project.seeds", 9);
    private static final Path SOLUTIONS = Path.of("src/test/resources/project");
    private static final String OWN_TERM = "log.term(n) == server.currentTerm";
    private static final String TIMEOUT = "150 + server.random().nextInt(150)";
    private static final String ENTRIES = "log.from(prev + 1)";
    private static final String ONE_ENTRY = ENTRIES + ".stream().limit(1).toList()";
    private static final String LACKS_SNAPSHOT = "!node.replication.has(snapshot.index(), snapshot.term())";

    @TempDir
    Path directory;

    /** The solution from Figure 2 with a typical mistake, and a part of the sentence that the student gets. */
    record Wrong(String name, Stage stage, String says, Map<String, String> edits) {
        Wrong(String name, Stage stage, String says, String right, String wrong) {
            this(name, stage, says, Map.of(right, wrong));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Wrong> wrongSolutions() {
        return Stream.of(
                new Wrong("fixed timeouts", ELECTIONS, "timeouts are random", TIMEOUT, "200"),
                new Wrong("heartbeats reset no timer", ELECTIONS, "heartbeats", "node.election.resetTimer();", ""),
                new Wrong("two votes in a term", ELECTIONS, "One Vote per Term", "&& isFree", ""),
                new Wrong(
                        "the vote is not noted",
                        ELECTIONS,
                        "vote twice",
                        "server.votedFor = request.candidateId();",
                        ""),
                new Wrong("half is a majority", ELECTIONS, "but only [", "2 * servers >", "2 * servers >="),
                new Wrong("a vote counts twice", ELECTIONS, "but only [", "new HashSet", "new ArrayList"),
                new Wrong(
                        "old votes count",
                        ELECTIONS,
                        "Server 1 leads term 12, but only [1] recorded a vote for it in that term."
                                + " It has just received the VoteReply of term 11",
                        "&& reply.term() == server.currentTerm",
                        ""),
                new Wrong(
                        "an old leader is obeyed",
                        ELECTIONS,
                        "lower term",
                        "request.term() < server.currentTerm",
                        "false"),
                new Wrong("Figure 8", REPLICATION, "but this entry is of term", OWN_TERM, "true"),
                new Wrong("the longer log wins", REPLICATION, "Leader Completeness", "&& isUpToDate", "&& isAsLong"),
                new Wrong(
                        "no check of prevLogTerm",
                        REPLICATION,
                        "match",
                        "!has(index, request.prevLogTerm())",
                        "index > log.lastIndex()"),
                new Wrong(
                        "the leader never goes back",
                        REPLICATION,
                        "is not in the logs",
                        "nextIndex.put(from, request.prevLogIndex());",
                        "if (true) return;"),
                new Wrong(
                        "a reply confirms the whole log",
                        REPLICATION,
                        "Durable Commitment",
                        "request.prevLogIndex() + request.entries().size()",
                        "log.lastIndex()"),
                new Wrong(
                        "a follower commits its whole log",
                        REPLICATION,
                        "State Machine Safety",
                        Map.of(
                                ENTRIES,
                                ONE_ENTRY,
                                "leaderCommit(), index)",
                                "leaderCommit(), log.lastIndex())",
                                "from, request.prevLogIndex());",
                                "from, 1);")),
                new Wrong("a late request truncates", CRASHES, "conflict", "&& !has(index, entry.term())", ""),
                new Wrong(
                        "old replies count", CRASHES, "needs an index", "|| request.term() != server.currentTerm", ""),
                new Wrong("the term is not saved", CRASHES, "saved its term", "server.save(); // the term", ""),
                new Wrong("the vote is not saved", CRASHES, "saved its vote", "server.save(); // the vote", ""),
                new Wrong(
                        "the leader does not save",
                        CRASHES,
                        "Durable Commitment",
                        "server.save(); // the command",
                        ""));
    }

    static Stream<Wrong> wrongSnapshots() {
        return Stream.of(
                new Wrong("a late snapshot is installed", SNAPSHOTS, "although none conflicts", LACKS_SNAPSHOT, "true"),
                new Wrong(
                        "a log that has the snapshot's last entry is discarded",
                        SNAPSHOTS,
                        "although none conflicts",
                        LACKS_SNAPSHOT,
                        "snapshot.index() > Math.max(server.commitIndex, server.log.snapshot().index())"),
                new Wrong(
                        "a restarted server looks below its snapshot",
                        SNAPSHOTS,
                        "and the snapshot ends at",
                        "Math.max(server.commitIndex, log.snapshot().index())",
                        "server.commitIndex"),
                new Wrong(
                        "the leader sends no snapshot",
                        SNAPSHOTS,
                        "is not in the logs",
                        "request, log.snapshot());",
                        "request);"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"wrongSolutions", "wrongSnapshots"})
    void aTypicalMistakeFailsAndRepeatsByItsSeed(Wrong wrong) throws Exception {
        Solution solution = figure2(wrong.edits());

        Outcome outcome = Judge.runUntilMistake(solution, wrong.stage(), Judge.SEEDS);

        assertThat(outcome.mistake().orElse("passes")).contains(wrong.says());
        assertThat(Judge.repeats(solution, wrong.stage(), outcome)).isTrue();
    }

    @Test
    void theRulesOfFigure2Pass() throws Exception {
        assertPasses(figure2(Map.of()));
    }

    /** The hashes come from release 1.3.0. Other runs could change the grade of a folder that is handed out already. */
    @Test
    void theRunsOfStages1To3StayTheSame() throws Exception {
        Solution solution = figure2(Map.of());

        assertThat(Stream.of(ELECTIONS, REPLICATION, CRASHES)
                        .map(stage -> new Schedule(solution, stage, 2)
                                .run()
                                .events()
                                .toString()
                                .hashCode()))
                .containsExactly(493564789, -2053848018, -599739648);
    }

    @Test
    void aSolutionWithTheExtensionsOfTheThesisPasses() throws Exception {
        assertPasses(Solution.compile(SOLUTIONS.resolve("thesis"), directory));
    }

    /** With one entry in each request, the rule of Figure 2 also lowers the commit index of a follower. */
    @Test
    void aSolutionWithTheLongestTimeoutsAndOneEntryPerHeartbeatPasses() throws Exception {
        assertPasses(figure2(Map.of(
                TIMEOUT,
                "700 + server.random().nextInt(300)",
                "now() + 50",
                "now() + 100",
                "send(from);",
                "",
                ENTRIES,
                ONE_ENTRY)));
    }

    @Test
    void aLeaderMayCommitAnOlderEntryThatEveryServerHas() throws Exception {
        assertPasses(figure2(Map.of(OWN_TERM, "(" + OWN_TERM + " || copies(n) > server.peers().size())")));
    }

    @Test
    void anExceptionNamesItsLineAndThePictureKeepsTheNotes() throws Exception {
        Solution solution = figure2(Map.of("votes.clear();", "server.note(\"mine\"); server.log.term(1);"));

        Outcome outcome = Judge.runUntilMistake(solution, ELECTIONS, 1);

        assertThat(outcome.mistake().orElseThrow())
                .containsPattern("exception at Election.java:\\d+, called from Node.java")
                .contains("log.term(1) needs an index from 0 to 0");
        assertThat(outcome.events())
                .anyMatch(event ->
                        event instanceof TraceEvent.Note note && note.text().equals("mine"));
    }

    @Test
    void anEndlessLoopNamesItsLine() throws Exception {
        String loop = "while (!Thread.interrupted()) {} server.role = null;";
        Schedule schedule = new Schedule(figure2(Map.of("votes.clear();", loop)), ELECTIONS, 1);

        assertThat(Watchdog.run(schedule, Duration.ofMillis(200)).mistake().orElseThrow())
                .containsPattern("does not return in time at \\w+.java:\\d+");
    }

    @Test
    void aCompileErrorNamesItsLine() {
        assertThatThrownBy(() -> figure2(Map.of("votes.clear();", "votes.clear()")))
                .isInstanceOf(Mistake.class)
                .hasMessageStartingWith("Your code does not compile:\nElection.java:");
    }

    @Test
    void aRunThatDependsOnAStaticFieldIsKnownNotToRepeat() throws Exception {
        Solution solution = figure2(Map.of(
                "private long deadline;",
                "long deadline; static int calls;",
                TIMEOUT,
                "100 + 10 * calls++",
                "votes.clear();",
                "server.role = null;"));

        assertThat(Judge.repeats(solution, ELECTIONS, Judge.runUntilMistake(solution, ELECTIONS, 1)))
                .isFalse();
    }

    private static void assertPasses(Solution solution) throws InterruptedException {
        for (Stage stage : Stage.values()) {
            Outcome outcome = Judge.runUntilMistake(solution, stage, SEEDS);
            assertThat(outcome.mistake())
                    .as("%s, seed %d", stage, outcome.seed())
                    .isEmpty();
        }
    }

    /** Compiles the solution from Figure 2, in which each key of the map is replaced by its value. */
    Solution figure2(Map<String, String> edits) throws IOException {
        Map<Path, String> sources = new HashMap<>();
        for (Path file : List.of(
                Path.of("src/lab/course/project/Node.java"),
                SOLUTIONS.resolve("figure2/Election.java"),
                SOLUTIONS.resolve("figure2/Snapshots.java"),
                SOLUTIONS.resolve("figure2/Replication.java"))) {
            sources.put(directory.resolve(file.getFileName()), Files.readString(file));
        }
        edits.forEach((right, wrong) -> {
            assertThat(String.join("", sources.values())).containsOnlyOnce(right);
            sources.replaceAll((file, source) -> source.replace(right, wrong));
        });
        for (Map.Entry<Path, String> source : sources.entrySet()) {
            Files.writeString(source.getKey(), source.getValue());
        }
        return Solution.compile(directory, directory.resolve("classes"));
    }
}
