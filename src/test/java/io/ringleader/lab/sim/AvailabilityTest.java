package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * Tests single faults in simulated clusters. If a node still reaches a majority, its clients must get no errors, and
 * only a limited delay. The terms must not rise during the fault, because a node that reaches a majority keeps its
 * leader.
 */
@Tag("long")
class AvailabilityTest {
    private static final int SEEDS = 6;
    private static final long FIRST_SEED = 500;
    /** The time until the preferred nodes lead again. */
    private static final long BEFORE_MILLIS = 8_000;

    private static final long FAULT_MILLIS = 20_000;
    /**
     * The first part of a fault. In this time, new leaders are elected, and the preferred nodes lead again as far as
     * possible.
     */
    private static final long UNREST_MILLIS = 10_000;
    /** Two election timeouts, the second one after a split vote, and the time for the votes. */
    private static final long ELECTION_MILLIS = 2 * 600 + 300;
    /**
     * The longest delay if all leaders stay. A node that does not hear its leader finds another node that reaches both,
     * before it would start an election.
     */
    private static final long DETOUR_MILLIS = 300 + 300;

    /** A fault that begins at once at node 1, and lasts. */
    private enum Trouble {
        CRASH(3, Set.of(2, 3), ELECTION_MILLIS, cluster -> cluster.crash(1)),
        PAUSE(3, Set.of(2, 3), ELECTION_MILLIS, cluster -> cluster.pause(1, FAULT_MILLIS)),
        STALLED_DISK(3, Set.of(2, 3), ELECTION_MILLIS, cluster -> cluster.stallDisk(1, FAULT_MILLIS)),
        ISOLATED(3, Set.of(2, 3), ELECTION_MILLIS, cluster -> cluster.isolate(1)),
        NOT_HEARD(3, Set.of(2, 3), ELECTION_MILLIS, cut(List.of(1), List.of(2, 3))),
        DEAF(3, Set.of(2, 3), ELECTION_MILLIS, cut(List.of(2, 3), List.of(1))),
        CUT_FROM_ONE(3, Set.of(1, 2, 3), DETOUR_MILLIS, cutBothWays(List.of(1), List.of(2))),
        ONE_WAY_TO_ONE(3, Set.of(1, 2, 3), DETOUR_MILLIS, cut(List.of(1), List.of(2))),
        /** Nodes 1 and 2 do not reach nodes 4 and 5. All of them reach node 3. */
        BRIDGE(5, Set.of(1, 2, 3, 4, 5), DETOUR_MILLIS, cutBothWays(List.of(1, 2), List.of(4, 5)));

        final int nodes;
        /** The nodes whose clients should notice little. */
        final Set<Integer> served;

        final long boundMillis;
        final Consumer<SimCluster> begin;

        Trouble(int nodes, Set<Integer> served, long boundMillis, Consumer<SimCluster> begin) {
            this.nodes = nodes;
            this.served = served;
            this.boundMillis = boundMillis;
            this.begin = begin;
        }
    }

    private static Consumer<SimCluster> cut(List<Integer> senders, List<Integer> receivers) {
        return cluster -> {
            for (int from : senders) {
                receivers.forEach(to -> cluster.world().cutLink(SimCluster.host(from), SimCluster.host(to)));
            }
        };
    }

    private static Consumer<SimCluster> cutBothWays(List<Integer> left, List<Integer> right) {
        return cut(left, right).andThen(cut(right, left));
    }

    @BeforeAll
    static void beQuiet() {
        ((Logger) LoggerFactory.getLogger("io.ringleader")).setLevel(Level.OFF);
    }

    @ParameterizedTest
    @EnumSource
    void oneFaultCostsABoundedDelay(Trouble trouble) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            ClusterOptions options = new ClusterOptions();
            options.nodes = trouble.nodes;
            options.replicas = trouble.nodes;
            SimCluster cluster = new SimCluster(seed, options);
            cluster.start().awaitLeaders();
            List<SteadyClient> clients = clientsOf(cluster, trouble.served);
            cluster.runMillis(BEFORE_MILLIS);
            trouble.begin.accept(cluster);
            cluster.runMillis(UNREST_MILLIS);
            List<String> rested = leaderships(cluster, trouble.served);
            cluster.runMillis(FAULT_MILLIS - UNREST_MILLIS);

            assertThat(leaderships(cluster, trouble.served))
                    .as("leaders and terms, at first and at last, seed %s", seed)
                    .isEqualTo(rested);
            for (SteadyClient client : clients) {
                assertThat(client.errors()).as("%s, seed %s", client, seed).isEmpty();
                assertThat(client.longestMillis())
                        .as("longest delay in ms of %s, seed %s", client, seed)
                        .isLessThanOrEqualTo(trouble.boundMillis);
            }
        }
    }

    /** One client for each node and partition. */
    private static List<SteadyClient> clientsOf(SimCluster cluster, Set<Integer> nodes) {
        List<SteadyClient> clients = new ArrayList<>();
        for (int node : nodes) {
            for (int partition = 0; partition < cluster.config().partitions(); partition++) {
                clients.add(new SteadyClient(cluster, node, cluster.keyOf(partition, node)));
            }
        }
        return clients;
    }

    private static List<String> leaderships(SimCluster cluster, Set<Integer> nodes) {
        return IntStream.range(0, cluster.config().partitions())
                .mapToObj(partition -> "partition " + partition + ": "
                        + nodes.stream()
                                .map(node -> cluster.rafts(node).get(partition))
                                .map(raft -> raft.term() + (raft.isLeader() ? " leads" : ""))
                                .collect(Collectors.toList()))
                .toList();
    }

    /** Sends one write after the other, and remembers the longest delay. */
    private static final class SteadyClient {
        private static final long PAUSE_MILLIS = 5;

        private final SimCluster cluster;
        private final int node;
        private final String key;
        private final TextClient client;
        private final List<String> errors = new ArrayList<>();
        private long longestMillis;
        private long askedMillis;
        private boolean waits;

        SteadyClient(SimCluster cluster, int node, String key) {
            this.cluster = cluster;
            this.node = node;
            this.key = key;
            client = cluster.client(node);
            ask();
        }

        private void ask() {
            askedMillis = cluster.nowMillis();
            waits = true;
            client.send(TextClient.set(key, 0, "v"), this::answered);
        }

        private void answered(String answer) {
            waits = false;
            longestMillis = longestMillis();
            if (!answer.equals("STORED")) {
                errors.add(cluster.nowMillis() + " ms: " + answer);
            }
            if (!answer.equals(TextClient.LOST)) {
                cluster.world().after(PAUSE_MILLIS, this::ask);
            }
        }

        long longestMillis() {
            return Math.max(longestMillis, waits ? cluster.nowMillis() - askedMillis : 0);
        }

        List<String> errors() {
            return errors;
        }

        @Override
        public String toString() {
            return "the client at node " + node + " with key " + key;
        }
    }
}
