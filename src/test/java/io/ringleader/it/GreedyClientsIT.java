package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.HeapLimits;
import io.ringleader.config.Limits;
import io.ringleader.it.Swarm.Manners;
import io.ringleader.it.Swarm.Outcome;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Random mixtures of greedy clients press real nodes with small heaps, because the simulator cannot see the real heap.
 * No node may end, each polite client must get its replies, and the live heap must stay within the table of budgets.
 *
 * <p>Each seed is one cluster. {@code -Dringleader.greedy.seconds=3600} runs more seeds, and
 * {@code -Dringleader.greedy.seed=N} sets the first one.
 */
@Tag("long")
class GreedyClientsIT {
    private static final long SECONDS = Long.getLong("ringleader.greedy.seconds", 45);
    private static final long FIRST_SEED = Long.getLong("ringleader.greedy.seed", 1);
    /** Whether to print a line for each mixture. */
    private static final boolean IS_LONG_RUN = System.getProperty("ringleader.greedy.seconds") != null;

    private static final long MIB = 1 << 20;
    private static final int PARTITIONS = 16;
    private static final int MIXTURES = 4;
    private static final Duration REPEATING = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    /** The rows of {@code stats memory} that describe the stores, and so are not 0 at rest. */
    private static final Set<String> STORED = Set.of("items_bytes", "old_versions_bytes", "results_bytes");

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);

    @TestFactory
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    Stream<DynamicTest> greedyClientsEndNoNodeAndAreAllAnswered() {
        return LongStream.iterate(FIRST_SEED, seed -> hasTime(), seed -> seed + 1)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> new Round(seed).run()));
    }

    private boolean hasTime() {
        return System.nanoTime() - endNanos < 0;
    }

    private final class Round {
        private final long seed;
        private final Random random;
        private final int heapMiB;
        private final ProcessCluster cluster;
        private final Limits limits;
        private final int valueBytes;
        private int keys;

        Round(long seed) throws IOException, ConfigException {
            this.seed = seed;
            random = new Random(new Random(seed).nextLong());
            heapMiB = pick(64, 64, 96, 128, 128, 300, 300, IS_LONG_RUN ? 1_024 : 128);
            Map<String, Object> settings = Map.of(
                    "limits.memory_bytes",
                    1 << 30,
                    "timeouts.command_timeout_millis",
                    5_000,
                    "cluster.partitions",
                    PARTITIONS,
                    "limits.loop_threads",
                    pick(1, 1, 3),
                    "limits.socket_threads",
                    seed % 2 == 0 ? 1 : 3);
            cluster = random.nextInt(3) == 0
                    ? ProcessCluster.alone(processes, settings)
                    : new ProcessCluster(processes, settings);
            cluster.nodes.forEach(node -> node.withHeapMiB(heapMiB).withRealCollector());
            limits =
                    HeapLimits.of(ConfigFile.load(Path.of(cluster.config())), 1).fit(heapMiB * MIB);
            valueBytes = (int) Math.min(
                    limits.itemMaxBytes(), pick(20_000, 140_000, 350_000, 530_000, 1_000_000, Greed.VALUE_MAX_BYTES));
        }

        private int pick(int... choices) {
            return choices[random.nextInt(choices.length)];
        }

        void run() throws IOException {
            try {
                cluster.start();
                fill(pick(10, 100, 100));
                for (int i = 0; i < MIXTURES && (i == 0 || hasTime()); i++) {
                    press();
                    if (random.nextInt(4) == 0) {
                        restart();
                    }
                }
            } finally {
                cluster.killAll();
            }
        }

        private void fill(int percent) throws IOException {
            try (SocketClient client = cluster.node(1).connect()) {
                client.waitAtMost(PATIENCE);
                String value = "v".repeat(valueBytes);
                while ((long) keys * valueBytes < limits.memoryBytes() * percent / 100
                        && !client.set("k" + keys, value).contains("out of memory")) {
                    keys++;
                }
            }
            assertThat(keys).as("values that an empty cluster has stored").isPositive();
        }

        private void restart() throws IOException {
            ProcessNode node = cluster.node(1 + random.nextInt(cluster.nodes.size()));
            node.kill();
            node.start();
            cluster.awaitReady();
        }

        private void press() throws IOException {
            List<Greed> kinds = Stream.generate(() -> Greed.values()[random.nextInt(Greed.values().length)])
                    .limit(pick(1, 2, 5))
                    .toList();
            List<InetSocketAddress> addresses = cluster.clientAddresses().subList(0, pick(1, cluster.nodes.size()));
            long clients = Math.min(pick(4, 30, 400, 2_000), (limits.maxConnections() - 10) * addresses.size());
            int rudePercent = pick(0, 0, 10, 50);
            String mixture = "seed " + seed + ": " + cluster.nodes.size() + " nodes of " + heapMiB + " MiB, " + keys
                    + " values of " + valueBytes + " bytes, " + clients + " clients, " + rudePercent + " % rude, "
                    + kinds;
            try (Swarm swarm = new Swarm()) {
                for (int i = 0; i < clients; i++) {
                    Greed kind = kinds.get(random.nextInt(kinds.size()));
                    Random own = new Random(random.nextLong());
                    Manners manners =
                            i > 0 && random.nextInt(100) < rudePercent ? Manners.values()[pick(1, 2)] : Manners.POLITE;
                    swarm.add(
                            addresses.get(i % addresses.size()),
                            manners,
                            () -> kind.requests(own, keys, valueBytes),
                            kind.lastReply());
                }
                CompletableFuture<Long> live = CompletableFuture.supplyAsync(this::measureLiveBytes);
                Map<Outcome, Integer> outcomes = swarm.run(REPEATING, PATIENCE);
                requireHealthyNodes(mixture);
                if (IS_LONG_RUN) {
                    System.out.println(mixture + ": " + outcomes + ", " + live.join() / MIB + " MiB live");
                }
                assertThat(live.join()).as("the live heap, " + mixture).isLessThan(tableBytes());
                if (!swarm.hasPaused() && !cluster.logs().contains("did not run for")) {
                    assertThat(outcomes).as(mixture).doesNotContainKey(Outcome.DISCONNECTED);
                }
            }
            Await.untilPasses("all budgets are 0, " + mixture, PATIENCE, this::requireRest);
        }

        private long measureLiveBytes() {
            try {
                return cluster.node(1).liveBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** The items, the ends of the logs, all budgets, and Java itself. */
        private long tableBytes() {
            long itemBytes = limits.itemHeapBytes() + limits.itemHeapBytes() / HeapLimits.LOG_SHARE;
            return itemBytes + limits.budgets().heapBytes(PARTITIONS, cluster.nodes.size() - 1) + HeapLimits.OWN_BYTES;
        }

        private void requireHealthyNodes(String mixture) throws IOException {
            assertThat(cluster.logs()
                            .lines()
                            .filter(line -> line.matches(".*(OutOfMemory|above its limit|Exception|cannot go on).*")))
                    .as(mixture)
                    .isEmpty();
            assertThat(cluster.nodes).as(mixture).allMatch(ProcessNode::isAlive);
        }

        private void requireRest() throws IOException {
            for (ProcessNode node : cluster.nodes) {
                node.stats("memory").forEach((name, bytes) -> {
                    if (!name.endsWith("_limit_bytes") && !STORED.contains(name)) {
                        assertThat(bytes).as(name + " of " + node).isEqualTo("0");
                    }
                });
            }
        }
    }
}
