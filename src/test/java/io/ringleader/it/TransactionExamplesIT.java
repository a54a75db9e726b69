package io.ringleader.it;

import static io.ringleader.it.TransactionFiles.JAVA;
import static io.ringleader.it.TransactionFiles.PYTHON;
import static io.ringleader.it.TransactionFiles.RUBY;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The example programs of the pages on transactions, libraries, locks and recipes work with their libraries. */
@Timeout(60)
class TransactionExamplesIT {
    @RegisterExtension
    static final Processes PROCESSES = Processes.untilEndOfClass();

    /** A Python function that runs an action in another thread, as soon as a transaction waits. */
    private static final String WITH_A_WAITER = """
            import threading
            def with_a_waiter(action):
                def run():
                    observer = Client(SERVER)
                    while not observer.stats()[b"curr_waiters"]:
                        pass
                    action()
                threading.Thread(target=run, daemon=True).start()
            """;

    /** A Python function that calls an action in several threads at once, and returns the results. */
    private static final String AT_ONCE = """
            import concurrent.futures, threading
            from pymemcache.client.base import PooledClient
            client = PooledClient(SERVER, timeout=30, default_noreply=False)
            def at_once(threads, action):
                start = threading.Barrier(threads)
                with concurrent.futures.ThreadPoolExecutor(threads) as pool:
                    return list(pool.map(lambda _: action(start.wait()), range(threads)))
            """;

    private static ProcessCluster cluster;
    private static SocketClient plain;

    @BeforeAll
    static void start() throws IOException {
        cluster = ProcessCluster.started(PROCESSES, Map.of());
        plain = cluster.node(1).connect();
    }

    @AfterAll
    static void stop() throws IOException {
        plain.close();
    }

    /** Returns the first block of code in this language that uses a transaction. */
    private static String example(String file, TransactionFiles language) throws IOException {
        return example(file, language, "Transaction");
    }

    private static String example(String file, TransactionFiles language, String word) throws IOException {
        String name = language.name().toLowerCase(Locale.ROOT);
        Matcher example = Pattern.compile("```" + name + "\n([^`]*" + word + "[^`]*)```")
                .matcher(Files.readString(Path.of("docs", file)));
        assertThat(example.find()).as("an example in %s", name).isTrue();
        return example.group(1);
    }

    /** Returns the Python example without the lines after its last function. */
    private static String functions(String file) throws IOException {
        String example = example(file, PYTHON);
        return example.substring(0, example.lastIndexOf("\n\n") + 2);
    }

    private static Processes.Ended run(TransactionFiles language, String code) throws IOException {
        String program = switch (language) {
            case PYTHON, RUBY -> code;
            case PHP -> "<?php\n" + code;
            case JAVA -> """
                import net.spy.memcached.*;
                public class Example {
                    public static void main(String[] arguments) throws Exception {
                        MemcachedClient client = new MemcachedClient(
                                new ConnectionFactoryBuilder().setDaemon(true).setOpTimeout(30_000).build(),
                                AddrUtil.getAddresses("127.0.0.1:11211"));
                        %s
                    }
                }
                """.formatted(code);
        };
        Path directory = PROCESSES.directory();
        Path file = directory.resolve(language == JAVA ? "Example.java" : "example." + language.extension);
        Files.writeString(file, program.replaceAll("1[14]211", Integer.toString(cluster.node(2).clientPort)));
        return PROCESSES.run(language.command(file, directory));
    }

    private static Processes.Ended runWithSafeForms(String code) throws IOException {
        return run(
                RUBY,
                "require 'ringleader'\nclient = Dalli::Client.new('127.0.0.1:11211', socket_timeout: 30)\n"
                        + example("locks.md", RUBY) + code);
    }

    @ParameterizedTest
    @EnumSource
    void theTransferMovesTheMoney(TransactionFiles language) throws IOException {
        run(language, example(language == PYTHON ? "transactions.md" : "libraries.md", language))
                .with(0);
    }

    @Test
    void aLineBreakInTheNameOfATransferDeletesNothing() throws IOException {
        plain.set("other", "kept");
        plain.set("source", "5");
        plain.set("target", "5");
        String call = "transfer('7 3600\\r\\ndelete other\\r\\nset rest 0 0 5\\r\\n', 'source', 'target', 1)";

        assertThat(run(PYTHON, functions("transactions.md") + call).with(1)).contains("ValueError");
        assertThat(plain.get("other")).contains("kept");
    }

    /** The clock has not moved since the server has failed. */
    @Test
    void aTransactionThatAHashClientDoesNotSendIsAnException() throws IOException {
        String code = """
                import time
                from pymemcache.client.hash import HashClient
                from ringleader import Transaction
                time.time = lambda: 1
                client = HashClient([("127.0.0.1", 11211)], retry_timeout=0)
                client._mark_failed_server(next(iter(client.clients.values())).server)
                Transaction(client).delete("k").commit()
                """;

        assertThat(run(PYTHON, code).with(1)).contains("has not sent the transaction");
    }

    /** Like the clients for asyncio, this client sends a command only when the program awaits it. */
    @Test
    void aClientForAsyncioGivesAnException() throws IOException {
        String code = """
                from ringleader import Transaction
                class AsyncClient:
                    async def append(self, key, value, **options):
                        return True
                print(Transaction(AsyncClient()).delete("k").commit())
                """;

        assertThat(run(PYTHON, code).with(1))
                .contains("TypeError", "commit_async")
                .doesNotContain("never awaited");
    }

    @Test
    void anInterruptedWaitLeavesThePoolsOtherConnectionsOpen() throws IOException {
        plain.set("seats", "0");
        String code = """
                import os, signal
                from pymemcache.client.base import Client, PooledClient
                from ringleader import Transaction
                SERVER = "127.0.0.1", 11211
                %s
                pool = PooledClient(SERVER, timeout=30)
                other = pool.client_pool.get()  # as another task does during its command
                other.version()
                signal.signal(signal.SIGALRM, signal.default_int_handler)
                with_a_waiter(lambda: os.kill(os.getpid(), signal.SIGALRM))
                try:
                    Transaction(pool).wait(20_000).decr("seats", 1).commit()
                except KeyboardInterrupt:
                    while pool.stats()[b"curr_waiters"]:
                        pass
                    print("closed" if other.sock is None else "open")
                """.formatted(WITH_A_WAITER);

        assertThat(run(PYTHON, code).with(0).strip()).isEqualTo("open");
    }

    @Test
    void aWrapperMayAnswerWithANumberOrNone() throws IOException {
        String calls = """
                class Wrapper:
                    def append(self, *arguments, **options):
                        return 1 if client.append(*arguments, **options) else None
                print([Transaction(Wrapper()).add("wrapped", "x", 0).commit() for _ in range(2)])
                """;

        assertThat(run(PYTHON, functions("transactions.md") + calls).with(0)).contains("[True, False]");
    }

    @Test
    void theLineForAsyncioGivesEachTaskItsOwnAnswer() throws IOException {
        plain.set("payer", "5");
        plain.set("payee", "0");
        String code =
                """
                import asyncio
                from pymemcache.client.base import PooledClient
                from ringleader import Transaction
                pool = PooledClient(("127.0.0.1", 11211), timeout=30)
                async def pay(number):
                    transaction = Transaction(pool).once(f"pay:{number}", 60).decr("payer", 1).incr("payee", 1)
                    %s
                    return stored
                async def main():
                    print(sum(await asyncio.gather(*map(pay, range(8)))))
                asyncio.run(main())
                """.formatted(example("transactions.md", PYTHON, "commit_async").strip());

        assertThat(run(PYTHON, code).with(0).strip()).isEqualTo("5");
        assertThat(plain.get("payee")).contains("5");
    }

    @Test
    void onlyTheHolderOfALockCanWriteRenewAndRelease() throws IOException {
        run(PYTHON, example("locks.md", PYTHON)).with(0);

        assertThat(plain.getAll("report", "lock:report")).isEqualTo(Map.of("report", "new"));
    }

    @Test
    void theProgramOfTheReadmeWaitsForTheLockAndReleasesIt() throws IOException {
        assertThat(plain.command("set lock:report 0 2 5\r\nrival")).isEqualTo("STORED");

        assertThat(run(PYTHON, example("../README.md", PYTHON)).with(0)).isEqualTo("I have the lock.\n");
        assertThat(plain.get("lock:report")).isEmpty();
    }

    @Test
    void aRenewedLockLivesLongerAndKeepsItsToken() throws IOException {
        String calls = "fence = acquire('lock:renewed', 60)\nassert renew('lock:renewed', fence, 1000)\nprint(fence)";

        String fence = run(PYTHON, functions("locks.md") + calls).with(0).strip();

        assertThat(plain.command("mg lock:renewed c t")).matches("HD c" + fence + " t(9..|100.)");
    }

    @Test
    void aClientThatWaitsForALockGivesUp() throws IOException {
        plain.set("lock:held", "rival");

        assertThat(run(PYTHON, functions("locks.md") + "acquire('lock:held', 60, wait_seconds=1)")
                        .with(1))
                .contains("TimeoutError: lock:held");
        assertThat(plain.get("lock:held")).contains("rival");
    }

    @Test
    void aClientOfAnEmptySemaphoreGetsTheTicketThatIsGivenBack() throws IOException {
        String calls = """
                print(take("printers", "take:2"), take("printers", "take:3"))
                with_a_waiter(lambda: give_back("printers", "give:2"))
                print(take("printers", "take:4"))
                """;

        assertThat(runWithWaiting("def take", calls)).isEqualTo("True True\nTrue\n");
        assertThat(plain.get("printers")).contains("0");
    }

    @Test
    void theWatcherOfAFlagWakesAtEachChange() throws IOException {
        String calls = """
                with_a_waiter(lambda: Client(SERVER).delete("mode", noreply=False))
                print(next(modes))
                with_a_waiter(lambda: Client(SERVER).set("mode", "normal", noreply=False))
                print(next(modes))
                """;

        assertThat(runWithWaiting("def watch", calls)).isEqualTo("None\nb'normal'\n");
    }

    /** Runs the example of locks.md that has this word, and then the calls. Returns the output. */
    private static String runWithWaiting(String word, String calls) throws IOException {
        String sample = example("locks.md", PYTHON, word);
        return run(PYTHON, functions("locks.md") + WITH_A_WAITER + sample + calls)
                .with(0);
    }

    /** Runs the example of recipes.md that has this word, and then the calls. Returns the output. */
    private static String runRecipe(String word, String calls) throws IOException {
        return run(PYTHON, functions("locks.md") + example("recipes.md", PYTHON, word) + calls)
                .with(0);
    }

    @Test
    void theRateLimitAdmitsOnlyItsLimitOfConcurrentClients() throws IOException {
        String calls = AT_ONCE + "print(sum(at_once(12, lambda n: admit('mail', 3, 1000, wait_seconds=0))))";

        assertThat(runRecipe("def admit", calls)).isEqualTo("3\n");
        assertThat(plain.command("mg slot:mail:0 t")).matches("HD t(9..|100.)");
    }

    @Test
    void aClientBeyondTheRateLimitIsAdmittedWhenItsSlotExpires() throws IOException {
        String calls = """
                print(admit("sms", 2, 1000), admit("sms", 2, 1000))
                with_a_waiter(lambda: Client(SERVER).touch("slot:sms:1", 1, noreply=False))
                print(admit("sms", 2, 1000), admit("sms", 2, 1000, wait_seconds=0))
                """;

        assertThat(runRecipe("def admit", WITH_A_WAITER + calls)).isEqualTo("True True\nTrue False\n");
    }

    @Test
    void concurrentCopiesOfAPaymentAllSucceedAndPayOnce() throws IOException {
        plain.set("buyer:1", "90");
        plain.set("seller:1", "0");
        String calls = AT_ONCE + "print(sum(at_once(8, lambda n: pay('1', 'buyer:1', 'seller:1', 10))))";

        assertThat(runRecipe("def pay", calls)).isEqualTo("8\n");
        assertThat(plain.get("buyer:1")).contains("80");
        assertThat(plain.get("seller:1")).contains("10");
    }

    @Test
    void theKeyOfAPaymentIsRefusedWithAnotherAmount() throws IOException {
        plain.set("buyer:2", "90");
        plain.set("seller:2", "0");
        String calls = """
                print(pay("2", "buyer:2", "seller:2", 10))
                try:
                    pay("2", "buyer:2", "seller:2", 20)
                except ValueError as refusal:
                    print(refusal)
                """;

        assertThat(runRecipe("def pay", calls)).isEqualTo("True\nThe key 2 belongs to another payment.\n");
        assertThat(plain.get("seller:2")).contains("10");
    }

    @Test
    void aPaymentBeyondTheBalanceLeavesItsKeyUnused() throws IOException {
        plain.set("buyer:3", "90");
        plain.set("seller:3", "0");
        String calls = "print(pay('3', 'buyer:3', 'seller:3', 91), pay('3', 'buyer:3', 'seller:3', 90))";

        assertThat(runRecipe("def pay", calls)).isEqualTo("False True\n");
        assertThat(plain.get("seller:3")).contains("90");
    }

    @Test
    void endingAGroupHidesOnlyItsOwnItems() throws IOException {
        String calls = """
                client.set_many({key_in("ann", "page"): "old", key_in("bob", "page"): "kept"})
                end_group("ann")
                print(client.get(key_in("ann", "page")), client.get(key_in("bob", "page")))
                """;

        assertThat(runRecipe("def key_in", calls)).isEqualTo("None b'kept'\n");
    }

    @Test
    void aLostCounterBringsNoOldGenerationBack() throws IOException {
        String calls = """
                client.set(key_in("cat", "page"), "old")
                client.delete("generation:cat")
                end_group("cat")
                print(client.get(key_in("cat", "page")))
                """;

        assertThat(runRecipe("def key_in", calls)).isEqualTo("None\n");
    }

    @Test
    void concurrentClientsOfANewGroupAgreeOnItsGeneration() throws IOException {
        String calls = AT_ONCE + "print(len(set(at_once(8, lambda n: key_in('dan', 'page')))))";

        assertThat(runRecipe("def key_in", calls)).isEqualTo("1\n");
    }

    @Test
    void theFencingTokenInRubyIsTheCasIdOfTheNode() throws IOException {
        String calls = """
                lock(client, 'lock:ruby', 60, 'first') or raise
                first = fencing_token(client, 'lock:ruby', 'first')
                client.delete('lock:ruby')
                lock(client, 'lock:ruby', 60, 'second') or raise
                raise if fencing_token(client, 'lock:ruby', 'first')
                puts first, fencing_token(client, 'lock:ruby', 'second')
                """;

        List<Long> tokens = runWithSafeForms(example("locks.md", RUBY, "fencing_token") + calls)
                .with(0)
                .lines()
                .map(Long::valueOf)
                .toList();

        assertThat(tokens.get(0)).isLessThan(tokens.get(1));
        assertThat(plain.command("mg lock:ruby c")).isEqualTo("HD c" + tokens.get(1));
    }

    @Test
    void theSafeCounterCountsEachNameOnceAndKeepsItsExpiry() throws IOException {
        runWithSafeForms("""
                increment(client, 'visits', 'visit:1', 1000)
                increment(client, 'visits', 'visit:1', 1000)
                increment(client, 'visits', 'visit:2', 5000)
                """).with(0);

        assertThat(plain.get("visits")).contains("2");
        assertThat(plain.command("mg visits t")).matches("HD t(9..|100.)");
    }

    @Test
    void theSafeCounterFailsIfItsNameIsAnOrdinaryKey() throws IOException {
        plain.set("ordinary", "item");

        assertThat(runWithSafeForms("increment(client, 'count', 'ordinary', 60)")
                        .with(1))
                .contains("ordinary is the key of another item");
    }
}
