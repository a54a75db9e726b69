package io.ringleader.it;

import static io.ringleader.it.TransactionDriver.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Clients in Python, PHP, Ruby and Java wait for one lock at two proxies, while the leader of the lock is killed twice.
 * The lock never expires, so all clients would stop if a client took it without learning so.
 */
@Timeout(240)
class SharedLockIT {
    private static final String LOCK = "lock";
    private static final int KILLS = 2;
    private static final int TURNS_BETWEEN_FAULTS = 5;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Contender> contenders = new ArrayList<>();
    private final AtomicReference<TransactionFiles> holder = new AtomicReference<>();
    private volatile boolean isStopping;

    private final class Contender {
        final TransactionFiles language;
        final TransactionDriver driver;
        final AtomicInteger turns = new AtomicInteger();
        Future<Void> work;

        Contender(TransactionFiles language, ProcessProxy proxy) throws IOException {
            this.language = language;
            driver = new TransactionDriver(language, processes, proxy);
        }

        Void takeTurns() throws IOException {
            while (!isStopping) {
                commitOnce("take", call("wait", 20_000), call("add", LOCK, language.name(), 0, 0));
                assertThat(holder.getAndSet(language))
                        .as("the other holder, when %s gets the lock", language)
                        .isNull();
                commitOnce("count", call("incr", "turns", 1));
                holder.set(null);
                commitOnce("release", call("delete", LOCK));
                turns.incrementAndGet();
            }
            return null;
        }

        private void commitOnce(String step, String... calls) throws IOException {
            String name = language + ":" + step + ":" + turns;
            String settings = language == TransactionFiles.RUBY ? "default" : "text";
            assertThat(driver.commit(settings, call("once", name, 600), String.join(";", calls)))
                    .as(name)
                    .isEqualTo("true");
        }
    }

    @AfterEach
    void stop() {
        contenders.forEach(each -> each.driver.close());
        threads.shutdownNow();
    }

    @Test
    void fourLanguagesTakeTurnsAndNeverHoldTheLockTogether() throws Exception {
        ProcessCluster cluster = new ProcessCluster(processes, Map.of("cluster.allow_proxies", true));
        List<ProcessProxy> proxies = List.of(
                new ProcessProxy(processes, cluster.clientAddresses()),
                new ProcessProxy(processes, cluster.clientAddresses()));
        for (TransactionFiles language : TransactionFiles.values()) {
            contenders.add(new Contender(language, proxies.get(language.ordinal() % proxies.size())));
        }
        cluster.start();
        proxies.forEach(ProcessProxy::awaitReady);
        try (SocketClient plain = proxies.get(0).connect()) {
            assertThat(plain.set("turns", "0")).isEqualTo("STORED");
            contenders.forEach(each -> each.work = threads.submit(each::takeTurns));

            for (int kill = 0; kill < KILLS; kill++) {
                awaitTurnsOfAll();
                ProcessNode leader = cluster.settledLeader(cluster.partitionOf(LOCK));
                leader.kill();
                awaitTurnsOfAll();
                leader.start();
                cluster.awaitReady();
            }
            isStopping = true;
            int turns = 0;
            for (Contender each : contenders) {
                each.work.get();
                turns += each.turns.get();
            }

            assertThat(plain.getAll("turns", LOCK)).isEqualTo(Map.of("turns", Integer.toString(turns)));
        }
    }

    private void awaitTurnsOfAll() throws ExecutionException, InterruptedException {
        for (Contender each : contenders) {
            int wanted = each.turns.get() + TURNS_BETWEEN_FAULTS;
            Await.until(
                    each.language + " gets the lock",
                    Children.PATIENCE,
                    () -> each.turns.get() >= wanted || contenders.stream().anyMatch(any -> any.work.isDone()));
        }
        for (Contender each : contenders) {
            if (each.work.isDone()) {
                each.work.get(); // throws the failure
            }
        }
    }
}
