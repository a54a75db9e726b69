package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.it.CommandScript.Ending;
import io.ringleader.it.CommandScript.Packet;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.RandomGenerator;
import net.jqwik.api.Shrinkable;
import net.jqwik.api.sessions.JqwikSession;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares every answer with that of an original memcached. Both servers get the same random commands of all three
 * protocols, in pipelines that arrive in pieces. If two answers differ, the test searches a shorter script that still
 * shows a difference, and prints it in the notation of {@link CommandScript}. Put this script into a file of
 * src/test/resources/differential, and every later build runs it again.
 *
 * <p>The reference is the newest release of memcached, see {@link OlderMemcached}. Debian has an older release, so build the newest from its
 * source, and name it: {@code make test-differential MEMCACHED=path}.
 *
 * <p>Each build runs the same scripts. With {@code -Dringleader.differential.seconds=600}, each kind of script runs for
 * ten minutes. With {@code -Dringleader.differential.seed=7}, the scripts have other commands.
 */
class DifferentialIT {
    private static final int FIXED_SCRIPTS = 100;
    private static final long SECONDS = Long.getLong("ringleader.differential.seconds", 0);
    /** jqwik needs to know how many values a generator will create. */
    private static final int GENERATOR_SIZE = 1000;

    private static final long SEED = Long.getLong("ringleader.differential.seed", 1);

    private static final Path KNOWN = Path.of("src/test/resources/differential");

    @RegisterExtension
    static final Processes PROCESSES = Processes.untilEndOfClass();

    private static ReferenceMemcached reference;
    private static ProcessCluster cluster;
    private static Duel duel;
    /** Each script uses the next of these lists. The nodes in the list receive its packets in turn. */
    private static List<List<Integer>> routes;

    /** A single node that serves all partitions. */
    private static List<Integer> alone;

    @BeforeAll
    static void start() throws IOException {
        Optional<Path> program = ReferenceMemcached.find();
        Assumptions.assumeTrue(program.isPresent(), ReferenceMemcached.MISSING);
        reference = ReferenceMemcached.start(PROCESSES, program.get());
        duel = new Duel(reference.port);
        cluster = ProcessCluster.started(PROCESSES, Map.of());
        alone = List.of(ProcessCluster.startedAlone(PROCESSES).node(1).clientPort);
        List<Integer> ports =
                cluster.nodes.stream().map(node -> node.clientPort).toList();
        routes = List.of(
                // the second node is asked for items that the first node has stored
                ports, List.of(ports.get(2), ports.get(1)), List.of(nodeThatDoesNotLead().clientPort), alone);
    }

    /** A node that leads no partition with a common key, so it forwards most commands. */
    private static ProcessNode nodeThatDoesNotLead() throws IOException {
        Map<Integer, ProcessNode> leaders = cluster.leaders();
        return cluster.nodes.stream()
                .filter(node -> Stream.of("a", "b").allMatch(key -> leaders.get(cluster.partitionOf(key)) != node))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @EnumSource
    void randomScriptsHaveEqualAnswers(CommandScripts kind) {
        JqwikSession.run(() -> {
            RandomGenerator<CommandScript> scripts = kind.scripts().generator(GENERATOR_SIZE, false);
            long startNanos = System.nanoTime();
            long seed = SEED * 1_000_000;
            long last = seed + FIXED_SCRIPTS;
            while (seed < last || System.nanoTime() - startNanos < SECONDS * 1_000_000_000L) {
                seed++;
                requireEqualAnswers(
                        kind + ", seed " + seed,
                        scripts.next(new Random(seed)).map(DifferentialIT::applicable),
                        routes.get((int) (seed % routes.size())));
            }
            System.out.println(kind + ": " + (seed - SEED * 1_000_000) + " scripts had equal answers from memcached "
                    + reference.version + ".");
        });
    }

    @ParameterizedTest
    @EnumSource(OlderMemcached.class)
    void whereMemcached1618DiffersWeAnswerAsTheCurrentOne(OlderMemcached point) throws IOException {
        requireAnswers(cluster.node(1).clientPort, point.example, point.current);
        if (reference.isCurrent() || reference.version.equals(OlderMemcached.VERSION)) {
            requireAnswers(reference.port, point.example, reference.isCurrent() ? point.current : point.older);
        }
    }

    @ParameterizedTest
    @EnumSource(Difference.class)
    void eachDifferenceStandsInTheDocumentation(Difference difference) throws IOException {
        assertThat(Files.readString(Path.of("docs/compatibility.md"))).contains("\n- " + difference.firstWords);
    }

    @Test
    void scriptsThatOnceFailedHaveEqualAnswers() throws IOException {
        try (Stream<Path> files = Files.list(KNOWN)) {
            for (Path file : files.sorted().toList()) {
                CommandScript script = CommandScript.parse(Files.readAllLines(file));
                for (List<Integer> route : routes) {
                    requireEqualAnswers(file.toString(), Shrinkable.unshrinkable(applicable(script)), route);
                }
            }
        }
    }

    @Test
    void aRefusedSetChangesNothing() throws IOException {
        int tooLarge = (1 << 20) + 1;
        String set = "set large 0 0 " + tooLarge + "\r\n" + "v".repeat(tooLarge);
        try (SocketClient theirs = new SocketClient(reference.port);
                SocketClient ours = cluster.node(1).connect()) {
            for (SocketClient client : List.of(theirs, ours)) {
                assertThat(client.set("large", "old")).isEqualTo("STORED");
                assertThat(client.command(set)).isEqualTo("SERVER_ERROR object too large for cache");
            }
            assertThat(theirs.get("large")).isEmpty();
            assertThat(ours.get("large")).contains("old");
        }
    }

    /** Ignores the answers to the lines that {@link Dialect} sends after each packet that leaves the connection open. */
    private static void requireAnswers(int port, String command, List<String> expected) throws IOException {
        boolean closes = expected.contains(Answer.CLOSED.line());
        Packet packet = new Packet(List.of(command), closes ? Ending.CLOSED : Ending.OPEN);
        try (Side side = Side.ofRingleader(List.of(port))) {
            side.send(0, packet);
            List<String> lines =
                    side.receive(0, packet).stream().map(Answer::line).toList();
            assertThat(lines.subList(0, lines.size() - (closes ? 0 : Dialect.LAST_TEXT_ANSWERS)))
                    .isEqualTo(expected);
        }
    }

    private static CommandScript applicable(CommandScript script) {
        return reference.isCurrent() ? script : OlderMemcached.without(script);
    }

    private static void requireEqualAnswers(String name, Shrinkable<CommandScript> script, List<Integer> route) {
        boolean hintsAgree = route.equals(alone);
        Optional<String> wrong = duel.run(script.value(), route, hintsAgree);
        if (wrong.isEmpty()) {
            return;
        }
        CommandScript smallest = Duel.shrink(
                        script, smaller -> duel.run(smaller, route, hintsAgree).isPresent())
                .value();
        Optional<String> again = duel.run(smallest, route, hintsAgree);
        throw new AssertionError(name + " against memcached " + reference.version + ": "
                + again.orElse("only once, in a longer script: " + wrong.get()) + "\n" + smallest);
    }
}
