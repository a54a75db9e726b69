package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.browser.JsonReader;
import io.ringleader.lab.script.Script;
import io.ringleader.lab.script.Variant;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class PlaySessionTest {
    private final PlaySession session = new PlaySession(Variant.REAL);

    static List<String> scripts() {
        return Script.names();
    }

    @Tag("check")
    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    void aSessionTracesALineLikeTheScript(String name) throws IOException {
        Script script = Script.parse(Files.readString(Script.file(name)));
        for (Script.Block block : script.blocks()) {
            List<Object> trace = new ArrayList<>();
            for (String command : block.commands()) {
                trace.addAll(list(run(command).get("trace")));
            }
            assertThat(trace).isEqualTo(block.expected());
        }
    }

    @Tag("check")
    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    void aReplayEndsLikeTheLinesOneByOne(String name) throws IOException {
        List<String> lines = Script.parse(Files.readString(Script.file(name))).blocks().stream()
                .flatMap(block -> block.commands().stream())
                .toList();
        Map<?, ?> last = Map.of();
        List<Object> events = new ArrayList<>();
        for (String line : lines) {
            last = run(line);
            events.add(last.get("events"));
        }
        Map<?, ?> replayed = json(new PlaySession(Variant.REAL).replay(String.join("\n", lines)));
        assertThat(replayed.get("state")).isEqualTo(last.get("state"));
        List<Object> again = new ArrayList<>();
        for (Object step : list(replayed.get("steps"))) {
            again.add(((Map<?, ?>) step).get("events"));
        }
        assertThat(again).isEqualTo(events);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            crash 4                | There is no node 4. The nodes are 1, 2, 3.
            crash 3                | Node 3 is down. "restart 3" starts it again.
            restart 3 1            | Node 1 runs already. "crash 1" stops it.
            crash                  | "crash" ends too early: the node is missing.
            crash 1 2              | "crash 1 2" should end before "2".
            crash one              | In "crash one", the node must be a number from 1 to 2147483647, not "one".
            nodes 3                | The cluster has 3 nodes already. "create N" adds one.
            disk-of 3 term 1 log 1 | Node 3 has a disk of its own already, because it has run before.
            change 1 2 3           | In "change 1 2 3", the word "to" belongs before "2".
            deliver 1 2 Vote       | No message is a "Vote". The types are
            deliver 1 2 PreVote 2  | Only 1 of these messages are in flight, so there is no message 2.
            explode                | There is no command "explode". Try "crash 1",
            carsh 1                | There is no command "carsh". Did you mean "crash"?
            quiet                  | "quiet" ends too early: the command is missing.
            """)
    void aLineThatIsNotPossibleSaysWhy(String line, String error) {
        session.replay("nodes 3\nstart 1 2 3\ncrash 3\ntimeout 1");
        Object before = run("in-flight").get("state");
        Map<?, ?> answer = run(line);
        assertThat(answer.get("error").toString()).startsWith(error);
        assertThat(answer.get("state")).isEqualTo(before);
        assertThat(list(answer.get("events"))).isEmpty();
    }

    @Test
    void withoutAClusterALineSaysHowToCreateOne() {
        assertThat(run("start 1").get("error"))
                .isEqualTo("There is no cluster yet. Create one first, for example with \"nodes 3\".");
    }

    /** These two logs can never exist together in Raft, so the checks stop the second node while it starts. */
    @Test
    void aLineThatFailsInTheMiddleEmptiesTheSession() {
        Object empty = json(session.replay("")).get("state");
        session.replay("nodes 2\ndisk-of 1 term 2 log 1 2\ndisk-of 2 term 2 log 2 2\nstart 1");
        Map<?, ?> answer = run("start 2");
        assertThat(answer.get("error").toString()).contains("Log Matching");
        assertThat(answer.get("failed")).isEqualTo(true);
        assertThat(answer.get("state")).isEqualTo(empty);
    }

    /**
     * A replica that is not a voter never starts an election. If it had a timeout, the timeout would stay in the past.
     */
    @Test
    void aReplicaThatIsNotAVoterHasNoTimeout() {
        session.replay("nodes 3\nstart 1 2 3");
        Map<?, ?> created =
                (Map<?, ?>) list(state(run("create 4")).get("nodes")).get(3);
        assertThat(created.get("timeoutMillis")).isEqualTo(0.0);
    }

    @Test
    void copiesOfAMessageHaveNumbersOfTheirOwn() {
        session.replay("nodes 2\nstart 1 2\ntimeout 1\nduplicate 1 2 PreVote");
        List<Object> ids = new ArrayList<>();
        for (Object message : list(state(run("in-flight")).get("messages"))) {
            ids.add(((Map<?, ?>) message).get("id"));
        }
        assertThat(ids).containsExactly(1.0, 2.0);
    }

    @Test
    void theStateTellsWhichLinksAreCut() {
        session.replay("nodes 3\nstart 1 2 3\nisolate 2");
        assertThat(state(run("heal 1 2")).get("cuts")).hasToString("[[2.0, 3.0], [3.0, 2.0]]");
    }

    private Map<?, ?> run(String line) {
        return json(session.run(line));
    }

    private static Map<?, ?> json(String text) {
        return (Map<?, ?>) JsonReader.parse(text);
    }

    private static Map<?, ?> state(Map<?, ?> answer) {
        return (Map<?, ?>) answer.get("state");
    }

    private static List<?> list(Object value) {
        return (List<?>) value;
    }
}
