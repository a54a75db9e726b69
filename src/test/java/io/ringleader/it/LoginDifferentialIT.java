package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.SocketClient;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Compares the answers before, during and after a login with those of an original memcached that has the same file of
 * users. The test sends one request at a time, because memcached answers only a part of a pipeline before the login.
 */
@Tag("long")
class LoginDifferentialIT {
    private static final int SCRIPTS = 40;
    private static final long SEED = Long.getLong("ringleader.differential.seed", 1);
    private static final int REQUESTS_MAX = 4;

    private static final List<String> REFUSED = List.of(
            "get none",
            "mg none",
            "nonsense",
            "verbosity",
            "add x 0 0 8",
            "set x 0 0",
            "set x 0 0 -1",
            "set x 0 0 x",
            "set x 0 0 0\r\n",
            "set x 0 0 3\r\nbob",
            "set x 0 0 8\r\nbob_pear",
            "GET / HTTP/1.1");
    /** Ringleader delays the answer to each wrong password. */
    private static final List<String> WRONG = List.of("set x 0 0 9\r\nbob apple", "set x 0 0 8\r\nann pear");

    private static final List<String> RIGHT = List.of(
            "set x 0 0 8\r\nbob pear",
            "set x 0 0 8 noreply\r\nbob pear",
            "set  any  5 100 08 \r\nbob pear",
            "set x a b 8\r\nbob pear",
            "set x 0 0 9\r\nann apple");

    private static final List<String> AFTERWARDS = List.of(
            "get none",
            "mg none",
            "nonsense",
            "set a 0 0 1\r\nx",
            "set x 0 0 8\r\nbob pear",
            "delete none",
            "incr none 1");

    /** Requests that memcached 1.6.18 answers differently, because it splits lines into words in another way. */
    private static final List<String> REFUSED_BY_CURRENT = List.of(
            "ab", "quit", "mn", " set x 0 0 8", "set x 0 0 16385", "set x 0 0 70000", "set x 0 0 8\r\nbob pearXY");

    private static final List<String> WRONG_FOR_CURRENT =
            List.of("set x 0 0 9\r\nbob pear ", "set x 0 0 4\r\nbob ", "set x 0 0 5\r\n pear");

    private static final List<String> RIGHT_FOR_CURRENT = List.of("set x 0 0 18\r\ncarl green  apple ");

    @RegisterExtension
    static final Processes PROCESSES = Processes.untilEndOfClass();

    private static ReferenceMemcached reference;
    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        Optional<Path> program = ReferenceMemcached.find();
        Assumptions.assumeTrue(program.isPresent(), ReferenceMemcached.MISSING);
        cluster = ProcessCluster.startedWithUsers(PROCESSES, "bob:pear\nann:apple\ncarl:green  apple \n");
        Path users = cluster.directory.resolve("users.txt");
        // memcached reads the file as this user, who must be allowed to read it
        String user = System.getProperty("user.name");
        reference = ReferenceMemcached.start(PROCESSES, program.get(), "-Y", users.toString(), "-u", user);
    }

    @Test
    void loginsAreAnsweredLikeMemcached() throws IOException {
        for (int number = 0; number < SCRIPTS; number++) {
            Random random = new Random(SEED * 1_000_000 + number);
            List<String> script = script(random);
            int node = 1 + number % cluster.nodes.size();
            assertThat(answers(cluster.node(node).clientPort, script, number))
                    .as("the answers of node %d to %s, beside memcached %s", node, script, reference.version)
                    .isEqualTo(answers(reference.port, script, number));
        }
    }

    private static List<String> script(Random random) {
        List<String> script = new ArrayList<>();
        List<String> refused = forThis(REFUSED, REFUSED_BY_CURRENT);
        for (int count = random.nextInt(REQUESTS_MAX + 1); count > 0; count--) {
            script.add(oneOf(random, refused));
        }
        if (random.nextInt(3) == 0) {
            script.add(oneOf(random, forThis(WRONG, WRONG_FOR_CURRENT)));
            if (reference.isCurrent()) {
                return script; // see Difference.WRONG_PASSWORD_DOES_NOT_CLOSE
            }
            script.add(oneOf(random, refused));
        }
        script.add(oneOf(random, forThis(RIGHT, RIGHT_FOR_CURRENT)));
        for (int count = random.nextInt(REQUESTS_MAX + 1); count > 0; count--) {
            script.add(oneOf(random, AFTERWARDS));
        }
        return script;
    }

    private static List<String> forThis(List<String> any, List<String> current) {
        return reference.isCurrent()
                ? Stream.concat(any.stream(), current.stream()).toList()
                : any;
    }

    private static String oneOf(Random random, List<String> list) {
        return list.get(random.nextInt(list.size()));
    }

    /** Returns the lines of the answers, up to the end of the connection. Each request is sent in two parts. */
    private static List<String> answers(int port, List<String> script, long seed) throws IOException {
        Random random = new Random(seed);
        List<String> answers = new ArrayList<>();
        try (SocketClient client = new SocketClient(port)) {
            for (String request : script) {
                byte[] bytes = (request + "\r\n").getBytes(StandardCharsets.US_ASCII);
                int cut = random.nextInt(bytes.length);
                client.send(Arrays.copyOf(bytes, cut));
                client.send(Arrays.copyOfRange(bytes, cut, bytes.length));
                answers.add(client.line());
            }
        } catch (EOFException | SocketException e) {
            answers.add(Answer.CLOSED.line());
        }
        return answers;
    }
}
