package io.ringleader.node.status;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.budget.Ledger;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.VirtualProcess;
import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.loop.Loop;
import io.ringleader.memcached.StatsWriter;
import io.ringleader.node.Environment;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.replica.HeldLoop;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.command.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StatisticsTest {
    private static final int PARTITIONS = 3;

    private final VirtualWorld world = new VirtualWorld(1, 0);
    private final VirtualProcess process = world.process("node1");
    private final Loop clientLoop = process.loop("client", 0);
    private final Loop storeLoop = process.loop("store", 0);
    private final HeldLoop snapshotLoop = new HeldLoop(process.loop("snapshot", 1_000_000));
    /** How often the facts about the process were read. */
    private int factsRead;

    /** Writes only the names of the statistics. The text before each name stands for the protocol of a client. */
    private record Lines(String before) implements StatsWriter {
        @Override
        public void stat(String name, String value, ByteWriter out) {
            byte[] line = (before + name + "\n").getBytes(US_ASCII);
            out.putBytes(line, 0, line.length);
        }

        @Override
        public void end(ByteWriter out) {
            out.putByte('.');
        }

        @Override
        public void reset(ByteWriter out) {
            throw new AssertionError("Nobody asked for that.");
        }

        @Override
        public void unknown(ByteWriter out) {
            throw new AssertionError("They are known.");
        }

        @Override
        public void failure(String sentence, ByteWriter out) {
            throw new AssertionError(sentence);
        }
    }

    private Statistics statistics() {
        StoreHost store = new StoreHost(
                PARTITIONS,
                storeLoop,
                world,
                new Budget.Size("reads", 1_000, 1_000),
                new Budget.Size("watches", 10_000, 0),
                1_000_000_000,
                (node, response) -> {},
                null);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            store.add(partition, new PartitionStore(partition), 0);
        }
        Environment environment = new Environment(
                world,
                null,
                clientLoop,
                null,
                null,
                null,
                null,
                storeLoop,
                snapshotLoop,
                snapshotLoop,
                null,
                1,
                null,
                () -> {
                    factsRead++;
                    return new TreeMap<>(Map.of("version", "1.2.3"));
                },
                null,
                null,
                null);
        return new Statistics(
                new NodeParts(
                        new ClusterOptions().changed(options -> {}),
                        null,
                        environment,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        store,
                        null,
                        null,
                        null,
                        0,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null),
                null,
                new Ledger(List.of()));
    }

    /** Reading the facts about a process opens a file, and many clients send {@code version} as a ping. */
    @Test
    void theVersionIsReadOnlyOnce() {
        Statistics statistics = statistics();
        assertThat(statistics.version()).isEqualTo("1.2.3");
        assertThat(statistics.version()).isEqualTo("1.2.3");
        assertThat(factsRead).isEqualTo(1);
    }

    /** To count the sizes, a node reads all its data. So simultaneous requests must share the work. */
    @Test
    void simultaneousRequestsForSizesShareTheWork() {
        Statistics statistics = statistics();
        List<byte[]> answers = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            clientLoop.execute(() -> statistics.stats("sizes", new Lines(""), answers::add));
        }
        assertThat(world.runUntil(() -> answers.size() == 1_000, 10_000)).isTrue();
        assertThat(snapshotLoop.tasks())
                .as("one task for the first request, and one for all later ones")
                .isEqualTo(2 * (PARTITIONS + 1));
    }

    /**
     * Each digest reads all data. Without this, constant requests would leave the snapshot loop no time for snapshots.
     */
    @Test
    void simultaneousRequestsForDigestsShareTheWork() {
        Statistics statistics = statistics();
        List<byte[]> answers = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            Lines protocol = new Lines(i % 2 == 0 ? "" : "* ");
            clientLoop.execute(() -> statistics.stats("digests", protocol, answers::add));
        }
        assertThat(world.runUntil(() -> answers.size() == 1_000, 10_000)).isTrue();
        assertThat(snapshotLoop.tasks())
                .as("one task for the first request, and one for all later ones")
                .isEqualTo(2 * (PARTITIONS + 1));
        List<String> beginnings = answers.stream()
                .map(answer -> new String(answer, US_ASCII).lines().findFirst().orElseThrow())
                .toList();
        assertThat(beginnings)
                .as("each client gets its own protocol")
                .startsWith("0:applied_index", "* 0:applied_index")
                .filteredOn("* 0:applied_index"::equals)
                .hasSize(500);
        clientLoop.execute(() -> statistics.stats("digests", new Lines(""), answers::add));
        assertThat(world.runUntil(() -> answers.size() == 1_001, 10_000)).isTrue();
    }
}
