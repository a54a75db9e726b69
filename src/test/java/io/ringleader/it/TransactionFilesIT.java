package io.ringleader.it;

import static io.ringleader.it.TransactionDriver.call;
import static io.ringleader.it.TransactionFiles.JAVA;
import static io.ringleader.it.TransactionFiles.PHP;
import static io.ringleader.it.TransactionFiles.PYTHON;
import static io.ringleader.it.TransactionFiles.RUBY;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.it.TransactionDriver.CasId;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files in docs/transaction are safe with any input. */
@Timeout(60)
class TransactionFilesIT {
    @RegisterExtension
    static final Processes PROCESSES = Processes.untilEndOfClass();

    private static final Map<TransactionFiles, TransactionDriver> DRIVERS = new EnumMap<>(TransactionFiles.class);

    private static ProcessNode node;
    private static ProcessProxy proxy;
    private static SocketClient plain;

    private record Client(TransactionFiles language, String settings) {
        String commit(String... calls) throws IOException {
            return driver(language).commit(settings, calls);
        }

        /** Returns what follows the arguments of append and prepend. Python's file accepts no client that compresses. */
        String uncompressed() {
            return language == PYTHON ? "" : " uncompressed:";
        }
    }

    static Stream<Client> clients() {
        return Stream.of(
                new Client(PYTHON, "text"),
                new Client(PYTHON, "hash"),
                new Client(PYTHON, "retrying"),
                new Client(PYTHON, "pickle"),
                new Client(PHP, "text"),
                new Client(PHP, "binary"),
                new Client(RUBY, "default"),
                new Client(JAVA, "text"),
                new Client(JAVA, "binary"));
    }

    @BeforeAll
    static void start() throws IOException {
        ProcessCluster cluster = ProcessCluster.alone(PROCESSES, Map.of("cluster.allow_proxies", true));
        node = cluster.node(1).onLargeMachine();
        proxy = new ProcessProxy(PROCESSES, cluster.clientAddresses());
        cluster.start();
        proxy.awaitReady();
        plain = node.connect();
    }

    @BeforeEach
    void empty() throws IOException {
        assertThat(plain.command("flush_all")).isEqualTo("OK");
    }

    @AfterAll
    static void stop() throws IOException {
        DRIVERS.values().forEach(TransactionDriver::close);
        DRIVERS.clear();
        plain.close();
    }

    private static TransactionDriver driver(TransactionFiles language) throws IOException {
        if (!DRIVERS.containsKey(language)) {
            DRIVERS.put(language, new TransactionDriver(language, PROCESSES, proxy));
        }
        return DRIVERS.get(language);
    }

    /** Returns the text as SocketClient sends and receives it: with one character for each byte. */
    private static String raw(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aHostileKeyIsRefusedByEveryCommand(Client client) throws IOException {
        plain.set("other", "kept");
        List<String> keys = List.of(
                "a 3600\r\ndelete other\r\nonce b",
                "a\ndelete other",
                "other\n",
                "other\r",
                "other noreply",
                "a\tb",
                "other\0",
                "a\u007f",
                "",
                "k".repeat(251),
                "ë".repeat(126));
        for (String key : keys) {
            for (String call : List.of(
                    call("set", key, "v", 0, 0),
                    call("add", key, "v", 0, 0),
                    call("replace", key, "v", 0, 0),
                    call("cas", key, "v", 1, 0, 0),
                    call("append", key, "v") + client.uncompressed(),
                    call("prepend", key, "v") + client.uncompressed(),
                    call("incr", key, 1),
                    call("decr", key, 1),
                    call("touch", key, 1),
                    call("delete", key),
                    call("check", key, 0),
                    call("changed", key, 0),
                    call("once", key, 60))) {
                assertThat(client.commit(call)).as(call).startsWith("refused");
            }
        }
        assertThat(plain.get("other")).contains("kept");
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aHostileNumberIsRefused(Client client) throws IOException {
        plain.set("other", "5");
        for (Object number : List.of(-1, "1\r\ndelete other")) {
            assertThat(client.commit(call("decr", "a", number))).startsWith("refused");
            assertThat(client.commit(call("once", "a", number))).startsWith("refused");
            assertThat(client.commit(call("wait", number), call("delete", "a"))).startsWith("refused");
            assertThat(client.commit(call("set", "a", "v", 0, number))).startsWith("refused");
        }
        assertThat(plain.get("other")).contains("5");
    }

    @ParameterizedTest
    @MethodSource("clients")
    void unusualKeysAndValuesArriveUnchanged(Client client) throws IOException {
        byte[] binary = new byte[1_000];
        new Random(1).nextBytes(binary);
        String longest = "ë".repeat(125);
        String commands = "x\r\ndelete Zoë\r\n";
        String compressible = "z".repeat(100_000);

        assertThat(client.commit(
                        call("set", "Zoë", "Zoë", 0, 0),
                        call("set", longest, binary, 0, 0),
                        call("set", "%s$a#{b}", commands, 0, 0),
                        call("set", "large", compressible, 0, 0),
                        call("set", "empty", "", 0, 0),
                        call("set", "return", "\r", 0, 0)))
                .isEqualTo("true");

        assertThat(plain.get(raw("Zoë"))).contains(raw("Zoë"));
        assertThat(plain.get(raw(longest))).contains(new String(binary, ISO_8859_1));
        assertThat(plain.get("%s$a#{b}")).contains(raw(commands));
        assertThat(plain.get("large")).contains(compressible);
        assertThat(plain.get("empty")).contains("");
        assertThat(plain.get("return")).contains("\r");
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aStoredItemHasItsExpiryAndFlags(Client client) throws IOException {
        plain.set("replaced", "old");
        plain.set("swapped", "old");

        assertThat(client.commit(
                        call("set", "set", "v", 1_000, 7),
                        call("add", "added", "v", 1_000, 7),
                        call("replace", "replaced", "v", 1_000, 7),
                        call("cas", "swapped", "v", new CasId("swapped"), 1_000, 7)))
                .isEqualTo("true");

        for (String key : List.of("set", "added", "replaced", "swapped")) {
            assertThat(plain.command("mg " + key + " s f t")).matches("HD s1 f7 t(9..|100.)");
        }
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aFailedConditionGivesFalse(Client client) throws IOException {
        plain.set("a", "1");
        plain.set("b", "1");

        for (String condition : List.of(
                call("add", "a", "v", 0, 0),
                call("replace", "missing", "v", 0, 0),
                call("cas", "a", "v", new CasId("b"), 0, 0),
                call("check", "a", 0))) {
            assertThat(client.commit(condition, call("delete", "b"))).isEqualTo("false");
        }
        assertThat(client.commit(call("check", "a", new CasId("a")), call("delete", "b")))
                .isEqualTo("true");
        assertThat(plain.getAll("a", "b")).isEqualTo(Map.of("a", "1"));
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aWaiterTakesAKeyWhenItBecomesFree(Client client) throws IOException {
        plain.set("lock", "rival");
        TransactionDriver driver = driver(client.language);

        driver.send(client.settings, call("wait", 20_000), call("add", "lock", "me", 0, 0));
        awaitWaiters(1);
        plain.command("delete lock");

        assertThat(driver.answer()).isEqualTo("true");
        assertThat(plain.get("lock")).contains("me");
    }

    /** Gives up long before a wait of a minute ends by itself. */
    private static void awaitWaiters(int count) throws IOException {
        try (SocketClient observer = proxy.connect()) {
            Await.until(
                    count + " clients wait",
                    Duration.ofSeconds(20),
                    () -> observer.stats("").get("curr_waiters").equals(Integer.toString(count)));
        }
    }

    private static TransactionDriver waitForTicket(TransactionFiles language, String settings) throws IOException {
        plain.set("tickets", "0");
        TransactionDriver driver = driver(language);
        driver.send(settings, call("wait", 60_000), call("decr", "tickets", 1));
        return driver;
    }

    private static void assertNobodyTakesATicket() throws IOException {
        awaitWaiters(0);
        plain.command("incr tickets 1");
        assertThat(plain.get("tickets")).contains("1");
    }

    @ParameterizedTest
    @CsvSource({"PYTHON, cancelled", "PYTHON, cancelled-pool", "RUBY, cancelled", "JAVA, cancelled"})
    void aCancelledTaskTakesNoTicket(TransactionFiles language, String settings) throws IOException {
        TransactionDriver driver = waitForTicket(language, settings);
        awaitWaiters(1);

        driver.sendLine("cancel");

        assertThat(driver.answer()).isEqualTo("cancelled");
        assertNobodyTakesATicket();
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "RUBY", "JAVA"})
    void theClientOfACancelledTaskServesTheNextTask(TransactionFiles language) throws IOException {
        TransactionDriver driver = waitForTicket(language, "cancelled");
        awaitWaiters(1);
        driver.sendLine("cancel");
        driver.answer();
        awaitWaiters(0);

        waitForTicket(language, "cancelled").sendLine("go on");
        awaitWaiters(1);
        plain.command("incr tickets 1");

        assertThat(driver.answer()).isEqualTo("true");
        assertThat(plain.get("tickets")).contains("0");
    }

    @ParameterizedTest
    @CsvSource({"PYTHON, impatient", "PYTHON, interrupted", "PHP, impatient", "RUBY, interrupted", "JAVA, impatient"})
    void aWaiterThatHasTimedOutTakesNoTicket(TransactionFiles language, String settings) throws IOException {
        assertThat(waitForTicket(language, settings).answer()).startsWith("failed");
        assertNobodyTakesATicket();
    }

    @ParameterizedTest
    @MethodSource("clients")
    void changedHoldsOnlyForAnotherCasId(Client client) throws IOException {
        plain.set("a", "1");
        plain.set("b", "1");
        String wait = call("wait", 10);

        assertThat(client.commit(wait, call("changed", "a", new CasId("a")))).isEqualTo("false");
        assertThat(client.commit(wait, call("changed", "a", new CasId("b")))).isEqualTo("true");
        assertThat(client.commit(wait, call("changed", "missing", 0))).isEqualTo("false");
        assertThat(client.commit(wait, call("changed", "a", 0))).isEqualTo("true");
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aWaitOfMoreThanAMinuteIsRefused(Client client) throws IOException {
        assertThat(client.commit(call("wait", 60_000), call("delete", "a"))).isEqualTo("true");
        assertThat(client.commit(call("wait", 60_001), call("delete", "a")))
                .startsWith("refused")
                .contains("0 to 60000 milliseconds");
    }

    @ParameterizedTest
    @MethodSource("clients")
    void anErrorOfTheNodeIsAnException(Client client) throws IOException {
        plain.set("text", "no number");

        assertThat(client.commit(call("incr", "text", 1))).startsWith("failed");
        assertThat(client.commit(call("changed", "text", 0), call("delete", "a")))
                .startsWith("failed");
        assertThat(client.commit(call("set", "large", new byte[1_100_000], 0, 0)))
                .startsWith("failed");
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aRepeatedTransferMovesTheMoneyOnce(Client client) throws IOException {
        plain.set("a", "100");
        plain.set("b", "100");
        String take = call("decr", "a", 60);
        String give = call("incr", "b", 60);

        assertThat(client.commit(call("once", "first", 60), take, give)).isEqualTo("true");
        assertThat(client.commit(call("once", "first", 60), take, give)).isEqualTo("true");
        assertThat(client.commit(call("once", "second", 60), take, give)).isEqualTo("false");
        assertThat(plain.getAll("a", "b")).isEqualTo(Map.of("a", "40 ", "b", "160"));
    }

    @ParameterizedTest
    @MethodSource("clients")
    void appendPrependAndTouchChangeTheirItems(Client client) throws IOException {
        for (String key : List.of("a", "b", "c")) {
            plain.set(key, "-");
        }

        assertThat(client.commit(
                        call("append", "a", "ë") + client.uncompressed(),
                        call("prepend", "b", "\r\n") + client.uncompressed(),
                        call("touch", "c", 1_000)))
                .isEqualTo("true");

        assertThat(plain.getAll("a", "b")).isEqualTo(Map.of("a", raw("-ë"), "b", "\r\n-"));
        assertThat(plain.command("mg c t")).matches("HD t(9..|100.)");
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aCommandAfterCommitIsRefused(Client client) throws IOException {
        plain.set("a", "0");
        plain.set("b", "0");

        assertThat(client.commit(call("incr", "a", 10), "commit", call("incr", "b", 10)))
                .startsWith("refused")
                .contains("Create a new Transaction");
        assertThat(plain.getAll("a", "b")).isEqualTo(Map.of("a", "10", "b", "0"));
    }

    @ParameterizedTest
    @MethodSource("clients")
    void commitCanBeRepeated(Client client) throws IOException {
        plain.set("a", "0");

        assertThat(client.commit(call("once", "name", 60), call("incr", "a", 10), "commit"))
                .isEqualTo("true");
        assertThat(plain.get("a")).contains("10");
    }

    /** The node would refuse these pairs, too. But then spymemcached closes the connection that its threads share. */
    @ParameterizedTest
    @MethodSource("clients")
    void aSecondChangeCheckOrNameIsRefused(Client client) throws IOException {
        for (List<String> pair : List.of(
                List.of(call("decr", "ë", 1), call("decr", "ë", 1)),
                List.of(call("set", "a", "v", 0, 0), call("delete", "a")),
                List.of(call("check", "a", 0), call("check", "a", 0)),
                List.of(call("once", "a", 60), call("once", "b", 60)),
                List.of(call("once", "a", 60), call("delete", "a")),
                List.of(call("check", "a", 0), call("once", "a", 60)))) {
            assertThat(client.commit(pair.get(0), pair.get(1)))
                    .as("%s", pair)
                    .startsWith("refused")
                    .contains("Merge or drop commands");
        }
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aKeyMayHaveOneCheckAndOneChangeInAnyOrder(Client client) throws IOException {
        assertThat(client.commit(
                        call("check", "a", 0),
                        call("set", "a", "1", 0, 0),
                        call("set", "once", "2", 0, 0),
                        call("check", "once", 0),
                        call("once", "name", 60)))
                .isEqualTo("true");
        assertThat(plain.getAll("a", "once")).isEqualTo(Map.of("a", "1", "once", "2"));
    }

    @ParameterizedTest
    @CsvSource({
        "PYTHON, compressing, do not append",
        "PHP, text, pass uncompressed: true",
        "PHP, binary, pass uncompressed: true",
        "RUBY, default, pass uncompressed: true",
        "JAVA, text, pass true",
        "JAVA, binary, pass true"
    })
    void aValueThatTheLibraryHasCompressedStaysWhole(TransactionFiles language, String settings, String remedy)
            throws IOException {
        Client client = new Client(language, settings);
        client.commit(call("plainSet", "log", "z".repeat(100_000).getBytes(UTF_8)), call("delete", "other"));
        String compressed = plain.get("log").orElseThrow();
        assertThat(compressed).hasSizeLessThan(10_000);

        for (String verb : List.of("append", "prepend")) {
            assertThat(client.commit(call(verb, "log", "more")))
                    .startsWith("refused")
                    .contains(remedy);
        }
        assertThat(plain.get("log")).contains(compressed);
    }

    @ParameterizedTest
    @CsvSource({"PYTHON, pickle", "PHP, uncompressed", "RUBY, uncompressed", "JAVA, uncompressed"})
    void aClientThatDoesNotCompressCanAppendToALongValue(TransactionFiles language, String settings)
            throws IOException {
        Client client = new Client(language, settings);
        String log = "z".repeat(100_000);

        assertThat(client.commit(call("plainSet", "log", log.getBytes(UTF_8)), call("append", "log", "more")))
                .isEqualTo("true");
        assertThat(plain.get("log")).contains(log + "more");
    }

    /** After a timeout, python-memcached returns the same as for NOT_STORED. */
    @Test
    void aTimeoutInPythonNeverGivesFalse() throws IOException {
        TransactionFiles.assumePythonHas("memcache");
        plain.set("unsent", "100");

        node.pause();
        try {
            assertThat(new Client(PYTHON, "python-memcached").commit(call("decr", "unsent", 60)))
                    .startsWith("refused")
                    .contains("needs a Client of pymemcache");
            assertThat(new Client(PYTHON, "impatient").commit(call("delete", "late")))
                    .startsWith("failed")
                    .contains("timed out");
        } finally {
            node.resume();
        }
        assertThat(plain.get("unsent")).contains("100");
    }

    /** The transaction is so short that a serde would not compress it. */
    @ParameterizedTest
    @ValueSource(strings = {"json", "compressing", "compressing-hash", "compressing-pool"})
    void aSerdeThatAltersBytesIsRefused(String settings) throws IOException {
        assertThat(new Client(PYTHON, settings).commit(call("set", "a", "v", 0, 0)))
                .startsWith("refused")
                .contains("This serde alters bytes");
        assertThat(plain.get("a")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "PYTHON, prefix",
        "PYTHON, fallback",
        "PYTHON, ignore_exc",
        "PYTHON, retry_timeout",
        "PHP, prefix",
        "PHP, noreply",
        "PHP, buffer",
        "RUBY, prefix",
        "RUBY, quiet"
    })
    void aClientThatWouldHideTheAnswerIsRefused(TransactionFiles language, String settings) throws IOException {
        assertThat(new Client(language, settings).commit(call("set", "a", "v", 0, 0)))
                .startsWith("refused");
    }
}
