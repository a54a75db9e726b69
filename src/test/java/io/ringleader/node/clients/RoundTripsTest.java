package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Keeps the round trips of everyday loads from growing. In simulated time, each link takes 0.5 ms each way, each sync 1 ms,
 * and processors take no time. So a set needs 2 ms at its leader and 3 ms at another node, and a get 1 ms.
 */
class RoundTripsTest {
    private static final int KEYS = 2_000;
    private static final int CLIENTS = 200;

    private static SimCluster cluster;

    private final Random random = new Random(1);

    @BeforeAll
    static void startAcrossZones() {
        ClusterOptions options = new ClusterOptions();
        options.partitions = 16;
        options.reads = new ReadPolicy(ReadPolicy.Mode.INDEX, 10);
        options.diskDelayNanos = options.storeDelayNanos = 10_000;
        options.useDefaults(2L << 30);
        cluster = new SimCluster(1, options).start().awaitLeaders();
        cluster.runMillis(12_000); // the preferred leaders take over
        TextClient loader = cluster.client(1);
        for (int i = 0; i < KEYS; i++) {
            loader.send(set("k" + i), answer -> {});
        }
        loader.ask(set("hot"));
        cluster.world().latency(480_000, 520_000);
        cluster.nodes().forEach(id -> cluster.syncDelay(id, 1));
    }

    /** A gateway remembers a contended key for a second, and the tests share the key "hot". */
    @BeforeEach
    void letTheGatewaysForgetEarlierTests() {
        cluster.runMillis(1_200);
    }

    /** Clients that send one request after the other to random nodes. A request is a list of packets of commands. */
    private final class Clients {
        private final Supplier<List<List<String>>> requests;
        private final List<Double> millis = new ArrayList<>();
        private final long endNanos;
        private int running;

        Clients(int count, long forMillis, Supplier<List<List<String>>> requests) {
            this.requests = requests;
            endNanos = cluster.world().elapsedNanos() + forMillis * 1_000_000;
            running = count;
            for (int i = 0; i < count; i++) {
                next(cluster.nodes().stream().map(cluster::client).toList());
            }
        }

        private void next(List<TextClient> connections) {
            if (cluster.world().elapsedNanos() >= endNanos) {
                connections.forEach(TextClient::close);
                running--;
                return;
            }
            cluster.world().afterMicros(random.nextInt(2_000), () -> {
                List<List<String>> packets = requests.get();
                long beganNanos = cluster.world().elapsedNanos();
                send(connections.get(random.nextInt(connections.size())), packets, () -> {
                    // without the round trips between the client and its node
                    millis.add((cluster.world().elapsedNanos() - beganNanos) / 1e6 - packets.size());
                    next(connections);
                });
            });
        }

        private void send(TextClient connection, List<List<String>> packets, Runnable then) {
            if (packets.isEmpty()) {
                then.run();
                return;
            }
            for (int i = 0; i < packets.get(0).size(); i++) {
                connection.expect(answer -> {
                    assertThat(answer).doesNotContain("ERROR").isNotEqualTo(TextClient.LOST);
                    if (connection.waiting() == 0) {
                        send(connection, packets.subList(1, packets.size()), then);
                    }
                });
            }
            connection.sendOnly(String.join("\r\n", packets.get(0)) + "\r\n");
        }

        double percentile(int percent) {
            cluster.runUntil(() -> running == 0, 60_000, "all clients have their answers");
            Collections.sort(millis);
            return millis.get(millis.size() * percent / 100);
        }
    }

    private double median(Supplier<String> commands) {
        return new Clients(CLIENTS, 60, () -> List.of(List.of(commands.get()))).percentile(50);
    }

    private String key() {
        return "k" + random.nextInt(KEYS);
    }

    private static String set(String key) {
        return TextClient.set(key, 600, "1");
    }

    private List<String> rateLimiter() {
        return List.of("incr " + key() + " 1", "incr " + key() + " 1", "incr hot 1");
    }

    private List<List<String>> transactionWithTheHotKey() {
        return List.of(List.of(TextClient.transaction(set("n" + random.nextLong()) + "\r\n" + set("hot") + "\r\n")));
    }

    @Test
    void aSetWaitsForNoOtherSet() {
        assertThat(median(() -> set(key()))).isLessThan(3.8);
    }

    /** If each gat claimed room for the largest value, only seven clients would share a batch. */
    @Test
    void manyGatsBeforeWritesTakeFewRoundTrips() {
        Clients clients = new Clients(CLIENTS, 60, () -> List.of(List.of("gat 600 hot", "incr hot 1")));
        assertThat(clients.percentile(50)).isLessThan(12.0);
    }

    @Test
    void aGetWaitsForNoOtherGet() {
        assertThat(median(() -> "get " + key())).isLessThan(1.3);
    }

    @Test
    void incrementsOfOneKeyHardlyWaitForEachOther() {
        assertThat(median(() -> "incr hot 1")).isLessThan(4.3);
    }

    @Tag("check")
    @Test
    void aPipelineWithAHotKeyIsAsFastAsItsCommandsOneByOne() {
        double inTurn = new Clients(
                        CLIENTS, 100, () -> rateLimiter().stream().map(List::of).toList())
                .percentile(50);
        assertThat(inTurn).isLessThan(13);
        assertThat(new Clients(CLIENTS, 100, () -> List.of(rateLimiter())).percentile(50))
                .isLessThan(inTurn);
    }

    @Tag("long")
    @Test
    void transactionsWithAHotKeyAreServedAboutInTheOrderOfArrival() {
        Clients clients = new Clients(20, 4_000, this::transactionWithTheHotKey);
        assertThat(clients.percentile(99)).isLessThan(3 * clients.percentile(50));
        assertThat(clients.millis).as("committed in 4 s").hasSizeGreaterThan(900);
    }

    @Test
    void aGetOfAHotKeyWaitsForOneTransactionAndNotForAllThatFollow() {
        Clients transactions = new Clients(20, 500, this::transactionWithTheHotKey);
        assertThat(new Clients(5, 500, () -> List.of(List.of("get hot"))).percentile(90))
                .isLessThan(12);
        transactions.percentile(50); // waits for their end
    }
}
