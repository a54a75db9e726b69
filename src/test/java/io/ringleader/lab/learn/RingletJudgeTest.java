package io.ringleader.lab.learn;

import static io.ringleader.lab.learn.RingletSolution.ours;
import static io.ringleader.lab.learn.RingletSolution.right;
import static io.ringleader.lab.learn.RingletSolution.wrong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ringleader.lab.project.Mistake;
import io.ringleader.lab.ringletjudge.RingletJudge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Stages 1 to 4 of the project "Build Ringlet". {@code -Dringlet.seeds=3000} tries the right solutions with more seeds. */
@Tag("slow")
class RingletJudgeTest {
    private static final String STORE = "Store.java";
    private static final String COPY = "id.sequence() <= last.sequence()";
    private static final String RETRY = "timer.after(PAUSE, () -> attempt(request, nodes, next, reply));";
    private static final String NEXT = "nodes.get((nodes.indexOf(node) + 1) % nodes.size())";
    private static final String IDLE = "idleSessionsOf(command.partition()).poll()";
    private static final String COUNTED = "items.put(command.key(), new Item(old.flags(), version, old.birth(),";
    private static final String CANCEL_DELETED = "alarms.cancel(key); // of the deleted item";
    private static final String SAVED_LIFETIME = "entry.getValue().lifetime()";
    private static final String DEADLINE = "Long.MAX_VALUE / 2";
    private static final String HELPERS = """
            class Helpers {
                static final java.util.function.LongSupplier CLOCK = System::currentTimeMillis;
                static long now() { return CLOCK.getAsLong(); }
                static long seconds(long seconds) { return java.time.Duration.ofSeconds(seconds).toSeconds(); }
            }
            """;

    @TempDir
    Path directory;

    static Stream<RingletSolution> rightSolutions() {
        return Stream.of(
                ours(1),
                ours(2),
                ours(3),
                ours(4),
                right(1, "an incr pads nothing", STORE, "sum + padding", "sum"),
                right(
                        1,
                        "other versions",
                        STORE,
                        "Item old = items.get(command.key());",
                        "version *= 7; Item old = items.get(command.key());"),
                largeVersions(1),
                largeVersions(4),
                right(
                        4,
                        "a class of helpers has a clock that the store does not use",
                        STORE,
                        SAVED_LIFETIME,
                        "(int) Helpers.seconds(" + SAVED_LIFETIME + ")",
                        "final class Store {",
                        HELPERS + "final class Store {"),
                right(
                        2,
                        "session numbers of 19 digits",
                        "Sessions.java",
                        "table.put(logIndex,",
                        "logIndex = Long.MAX_VALUE - logIndex; table.put(logIndex,"),
                right(
                        2,
                        "a copy counts as a use",
                        "Sessions.java",
                        "new LinkedHashMap<>()",
                        "new LinkedHashMap<>(16, 0.75f, true)"),
                right(
                        2,
                        "an old copy gets an error",
                        "Sessions.java",
                        "return last.reply();",
                        "return id.sequence() == last.sequence() ? last.reply() : \"SERVER_ERROR too old\";"),
                right(
                        3,
                        "one timeout for the reply, and no memory of nodes",
                        "Router.java",
                        "return borrowSession(command).thenCompose(id -> write(id, command)).exceptionally(failure -> UNAVAILABLE);",
                        "return failAfter(timeout, borrowSession(command).thenCompose(id -> write(id, command)))"
                                + ".exceptionally(failure -> OUTCOME_UNKNOWN);",
                        "lastResponders.put(request.command().partition(), node);",
                        ""),
                right(
                        3,
                        "all nodes at once, and long pauses",
                        "Router.java",
                        "attempt(request, nodes, first, reply);",
                        "nodes.forEach(node -> attempt(request, nodes, node, reply));",
                        "ofMillis(20)",
                        "ofMillis(500)"),
                right(
                        3,
                        "a session survives a timeout",
                        "Router.java",
                        "return OUTCOME_UNKNOWN;",
                        "idleSessionsOf(command.partition()).add(id.next()); return OUTCOME_UNKNOWN;"),
                right(
                        4,
                        "only an EXPIRE cancels the alarm of a missing item",
                        STORE,
                        CANCEL_DELETED,
                        "",
                        "alarms.cancelAll();",
                        "",
                        "Item old = items.get(command.key());",
                        "Item old = items.get(command.key()); if (command.verb() == Command.Verb.EXPIRE"
                                + " && (old == null || old.lifetime() == 0)) alarms.cancel(command.key());"));
    }

    private static RingletSolution largeVersions(int stage) {
        return right(
                stage,
                "versions use all 64 bits",
                STORE,
                "Item old = items.get(command.key());",
                "version *= 0x9E3779B97F4A7C15L; Item old = items.get(command.key());",
                "\" \" + item.version()",
                "\" \" + Long.toUnsignedString(item.version())");
    }

    static Stream<RingletSolution> wrongStores() {
        return Stream.of(
                wrong(
                        1,
                        "negative versions",
                        "only an unsigned number",
                        "\" \" + item.version()",
                        "\" -\" + item.version()"),
                wrong(
                        1,
                        "add overwrites",
                        "but memcached replies \"NOT_STORED\"",
                        ": \"NOT_STORED\"",
                        ": set(command, version)"),
                wrong(
                        1,
                        "incr keeps the version",
                        "has the version",
                        "new Item(old.flags(), version,",
                        "new Item(old.flags(), old.version(),"),
                wrong(1, "incr is signed", "but memcached replies", "Long.toUnsignedString(", "Long.toString("),
                wrong(
                        1,
                        "incr throws",
                        "throws an exception at Store.java:",
                        "catch (NumberFormatException",
                        "catch (ArithmeticException"),
                wrong(1, "load keeps the old items", "should be missing", "items.clear();", ""),
                wrong(
                        1,
                        "the snapshot lacks the version",
                        "although the item was not written",
                        "entry.getValue().version()",
                        "0"),
                wrong(
                        1,
                        "an endless loop",
                        "does not return in time at Store.java:",
                        "items.clear();",
                        "while (!Thread.interrupted()) java.util.concurrent.locks.LockSupport.park();"),
                wrong(1, "a static map", "no static field", "private final Map<", "private static final Map<"),
                wrong(
                        1,
                        "versions are random",
                        "StateMachineCheck",
                        "Item old = items.get(command.key());",
                        "version = new java.util.Random().nextLong() >>> 1; Item old = items.get(command.key());"),
                wrong(
                        1,
                        "versions come from a clock",
                        "Store reads a clock: System.nanoTime at Store.java:",
                        "Item old = items.get(command.key());",
                        "version = System.nanoTime() & 0xffffffffffffL; Item old = items.get(command.key());"));
    }

    static Stream<RingletSolution> wrongSessions() {
        return Stream.of(
                wrong(
                        2,
                        "only the last write has copies",
                        "The client sent one incr, and the counter rose by 2.",
                        COPY,
                        "id.sequence() == last.sequence()"),
                wrong(
                        2,
                        "a copy gets no saved reply",
                        "After the retry, the client got",
                        "return last.reply();",
                        "return \"STORED\";"),
                wrong(
                        2,
                        "an unknown session begins again",
                        "the counter rose by 2",
                        "table.get(id.session())",
                        "table.getOrDefault(id.session(), new LastWrite(0, \"\"))"),
                wrong(
                        2,
                        "the snapshot lacks the sequences",
                        "the counter rose by 2",
                        "session.getValue().sequence()",
                        "0"),
                wrong(2, "the busiest session is evicted", "is gone too early", "table.remove(id.session());", ""),
                wrong(
                        2,
                        "a session ends by the clock",
                        "Sessions reads a clock: new java.util.Date() at Sessions.java:",
                        "if (last == null) {",
                        "if (last == null || new java.util.Date().getTime() == 0) {"),
                wrong(2, "no bound", "it must be evicted", "table.size() > capacity", "false"),
                wrong(
                        2,
                        "numbers return",
                        "Two routers got the session number",
                        "table.put(logIndex,",
                        "logIndex = table.size() + 1; table.put(logIndex,"));
    }

    static Stream<RingletSolution> wrongRouters() {
        return Stream.of(
                wrong(
                        3,
                        "a retry has a new id",
                        "rose by 2",
                        RETRY,
                        RETRY.replace("(request,", "(new Request(request.id().next(), request.command()),"),
                        "add(id.next())",
                        "add(new Request.WriteId(id.session(), id.sequence() + 1_000))"),
                wrong(
                        3,
                        "a write is repeated in a new session",
                        "rose by 2",
                        "thenCompose(id -> write(id, command))",
                        "thenCompose(id -> write(id, command)).thenCompose(reply -> reply.equals(Sessions.EXPIRED)"
                                + " ? execute(command) : CompletableFuture.completedFuture(reply))"),
                wrong(3, "two writes share an id", "an acknowledged write is lost", IDLE, IDLE.replace("poll", "peek")),
                wrong(3, "always the same node", "was well all the time", NEXT, "node"),
                wrong(3, "a late answer is ignored", "has answered each request within 4 s", "answer.copy()", "answer"),
                wrong(
                        3,
                        "a timeout means no effect",
                        "promises that nothing has changed",
                        "return OUTCOME_UNKNOWN;",
                        "return UNAVAILABLE;"),
                wrong(3, "no pause", "floods the nodes", "ofMillis(20)", "ZERO"),
                wrong(3, "retries never end", "still sends requests", " && !reply.isDone()", ""),
                wrong(
                        3,
                        "no timeout",
                        "still waits for the reply",
                        "return failAfter(timeout, reply);",
                        "return reply;"),
                wrong(3, "a session for each write", "opens session after session", IDLE, "null"),
                wrong(
                        3,
                        "an expired session is kept",
                        "has expired, but uses it again",
                        "!reply.equals(Sessions.EXPIRED)",
                        "true"),
                wrong(
                        3,
                        "a reply is compared with !=",
                        "with equals, not with == or !=",
                        "!reply.equals(Sessions.EXPIRED)",
                        "reply != Sessions.EXPIRED"));
    }

    static Stream<RingletSolution> wrongExpiries() {
        return Stream.of(
                wrong(
                        4,
                        "EXPIRE compares the version",
                        "is still there after",
                        "old.birth() != command",
                        "old.version() != command"),
                wrong(
                        4,
                        "incr restarts the lifetime",
                        "An incr neither ends nor restarts a lifetime",
                        COUNTED,
                        COUNTED.replace("items.put", "put")),
                wrong(4, "EXPIRE compares nothing", "has expired", " || old.birth() != command.number()", ""),
                wrong(4, "load sets no alarms", "is still there after", "put(readText(in)", "items.put(readText(in)"),
                wrong(4, "load keeps old alarms", "rings forever", "alarms.cancelAll();", ""),
                wrong(4, "delete keeps the alarm", "rings forever", CANCEL_DELETED, ""),
                wrong(4, "the snapshot lacks the birth", "The replicas disagree", "entry.getValue().birth()", "0"),
                wrong(4, "a lifetime is saved in 16 bits", "30 days", SAVED_LIFETIME, "(short) " + SAVED_LIFETIME),
                wrong(
                        4,
                        "a lifetime is saved in 16 unsigned bits",
                        "has expired after",
                        SAVED_LIFETIME,
                        "(char) " + SAVED_LIFETIME));
    }

    /** No run lasts until the deadline of these stores. */
    static Stream<RingletSolution> storesWithAClock() {
        return Stream.of(
                wrong(
                        4,
                        "write ignores an item that is overdue by the wall clock",
                        "Store reads a clock: System.currentTimeMillis at Store.java:",
                        "Item old = items.get(command.key());",
                        "Item old = System.currentTimeMillis() > " + DEADLINE + " ? null : items.get(command.key());"),
                wrong(
                        4,
                        "read hides an item that is overdue by the wall clock",
                        "Store reads a clock: java.time.Instant.now at Store.java:",
                        "if (item == null) {",
                        "if (item == null || java.time.Instant.now().toEpochMilli() > " + DEADLINE + ") {"),
                wrong(
                        4,
                        "save omits items that are overdue by the clock of a helper",
                        "Store reads a clock: System::currentTimeMillis at Store.java:",
                        "out.writeInt(items.size());",
                        "if (Helpers.now() > " + DEADLINE + ") items.clear(); out.writeInt(items.size());",
                        "final class Store {",
                        HELPERS + "final class Store {"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rightSolutions")
    void aRightSolutionPasses(RingletSolution solution) throws IOException {
        RingletJudge judge = solution.compile(directory);

        assertThatNoException().isThrownBy(() -> judge.judge(solution.stage(), step -> {}));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"wrongStores", "wrongSessions", "wrongRouters", "wrongExpiries", "storesWithAClock"})
    void aWrongSolutionFailsWithItsDamageAndFewSteps(RingletSolution solution) throws IOException {
        String report = report(solution.compile(directory), solution.stage());

        assertThat(report).startsWith("Stage " + solution.stage()).contains(solution.says());
        assertThat(report.lines()).hasSizeLessThan(35);
    }

    @Test
    void aFailureRepeatsExactly() throws IOException {
        RingletSolution solution = wrongRouters().findFirst().orElseThrow();

        assertThat(report(solution.compile(directory.resolve("first")), 3))
                .isEqualTo(report(solution.compile(directory.resolve("second")), 3))
                .doesNotContain("does not repeat");
    }

    @Test
    void anEditThatNoLongerFitsItsSourceIsRefused() throws IOException {
        Path edits = Files.writeString(directory.resolve("a.edits"), "A.java\n-int old;\n+int fresh;\n");

        assertThatIllegalStateException()
                .isThrownBy(() -> Edits.apply(edits, Map.of("A.java", "int renamed;\n")))
                .withMessageContainingAll("a.edits", "fits 0 places", "-int old;");
    }

    private static String report(RingletJudge judge, int stage) {
        Mistake mistake = catchThrowableOfType(Mistake.class, () -> judge.judge(stage, step -> {}));
        assertThat(mistake).as("the judge's verdict").isNotNull();
        return mistake.getMessage();
    }
}
