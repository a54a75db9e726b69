package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * All nodes are killed at once while clients write. After the restart, every acknowledged write is there, and was
 * applied once.
 */
class CrashIT {
    private static final int WRITERS_PER_NODE = 2;
    /**
     * The number of writes of each client before the nodes are killed. The clients continue until they lose their
     * connections.
     */
    private static final int ACKNOWLEDGED_AT_LEAST = 100;

    private static final String SHARED_COUNTER = "shared";

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    /** Records what one client has written, and which writes were acknowledged. */
    private static final class Writer {
        private static final int PIPELINE = 4;
        final int number;
        final ProcessNode node;
        final AtomicLong acknowledged = new AtomicLong();
        final Map<String, String> sets = new HashMap<>();
        final Set<String> appended = new HashSet<>();
        final Set<String> appendsUnknown = new HashSet<>();
        long increments;
        long incrementsUnknown;
        private long next;

        Writer(int number, ProcessNode node) {
            this.number = number;
            this.node = node;
        }

        /** Writes until the client loses its connection. */
        void run() {
            try (SocketClient client = node.connect()) {
                while (true) {
                    List<Long> sent = send(client);
                    incrementsUnknown += PIPELINE;
                    sent.forEach(i -> appendsUnknown.add(token(i)));
                    for (long i : sent) {
                        receive(client, i);
                    }
                }
            } catch (IOException e) {
                // the node was killed: the outcome of the last commands stays unknown
            }
        }

        private List<Long> send(SocketClient client) throws IOException {
            StringBuilder commands = new StringBuilder();
            List<Long> sent = new ArrayList<>();
            for (int i = 0; i < PIPELINE; i++) {
                String value = "value " + next;
                String token = token(next);
                commands.append("set ").append(setKey(next)).append(" 0 0 ").append(value.length());
                commands.append("\r\n").append(value);
                commands.append("\r\nincr ").append(SHARED_COUNTER).append(" 1");
                commands.append("\r\nappend ").append(listKey()).append(" 0 0 ").append(token.length());
                commands.append("\r\n").append(token).append("\r\n");
                sent.add(next++);
            }
            client.send(commands.toString());
            return sent;
        }

        private void receive(SocketClient client, long i) throws IOException {
            require("STORED", client.line());
            sets.put(setKey(i), "value " + i);
            String count = client.line();
            require(count, count.matches("\\d+") ? count : "a number");
            increments++;
            incrementsUnknown--;
            require("STORED", client.line());
            appended.add(token(i));
            appendsUnknown.remove(token(i));
            acknowledged.incrementAndGet();
        }

        private static void require(String expected, String actual) {
            if (!actual.equals(expected)) {
                throw new AssertionError("The answer is \"" + actual + "\" instead of \"" + expected + "\".");
            }
        }

        String listKey() {
            return "list" + number;
        }

        private String setKey(long i) {
            return "set" + number + "-" + i;
        }

        private static String token(long i) {
            return i + ";";
        }
    }

    @Test
    @Timeout(180)
    void acknowledgedWritesSurviveTheDeathOfAllNodes() throws Exception {
        ProcessCluster cluster = ProcessCluster.started(processes, Map.of("limits.loop_threads", 3));
        List<Writer> writers = IntStream.range(0, ProcessCluster.NODES * WRITERS_PER_NODE)
                .mapToObj(i -> new Writer(i, cluster.node(1 + i % ProcessCluster.NODES)))
                .toList();
        try (SocketClient client = cluster.node(1).connect()) {
            client.set(SHARED_COUNTER, "0");
            for (Writer writer : writers) {
                client.set(writer.listKey(), "");
            }
        }
        writeUntilKilled(cluster, writers);
        cluster.start();
        for (ProcessNode node : cluster.nodes) {
            verify(node, writers);
        }
        cluster.awaitEqualReplicas();
    }

    private static void writeUntilKilled(ProcessCluster cluster, List<Writer> writers) throws InterruptedException {
        try (Workers workers = new Workers()) {
            writers.forEach(writer -> workers.start(writer::run));
            Await.until("each writer has " + ACKNOWLEDGED_AT_LEAST + " writes", Duration.ofSeconds(60), () -> {
                workers.requireNoFailure();
                return writers.stream().allMatch(w -> w.acknowledged.get() >= ACKNOWLEDGED_AT_LEAST);
            });
            cluster.killAll();
            workers.join();
        }
    }

    private static void verify(ProcessNode node, List<Writer> writers) throws IOException {
        try (SocketClient client = node.connect()) {
            for (Writer writer : writers) {
                List<String> keys = new ArrayList<>(writer.sets.keySet());
                Map<String, String> found = client.getAll(keys.toArray(String[]::new));
                assertThat(found).as("what writer %d has set", writer.number).containsAllEntriesOf(writer.sets);
                verifyList(client, writer);
            }
            long acknowledged = writers.stream().mapToLong(w -> w.increments).sum();
            long unknown = writers.stream().mapToLong(w -> w.incrementsUnknown).sum();
            assertThat(Long.parseLong(client.get(SHARED_COUNTER).orElseThrow()))
                    .as("%d increments are acknowledged, %d unknown", acknowledged, unknown)
                    .isBetween(acknowledged, acknowledged + unknown);
        }
    }

    private static void verifyList(SocketClient client, Writer writer) throws IOException {
        String list = client.get(writer.listKey()).orElseThrow();
        List<String> tokens = list.isEmpty()
                ? List.of()
                : Stream.of(list.split(";")).map(token -> token + ";").toList();
        assertThat(tokens).as("what writer %d has appended", writer.number).doesNotHaveDuplicates();
        assertThat(tokens).containsAll(writer.appended);
        List<String> others = new ArrayList<>(tokens);
        others.removeAll(writer.appended);
        assertThat(writer.appendsUnknown).containsAll(others);
        assertThat(tokens.stream().map(token -> Long.parseLong(token.substring(0, token.length() - 1))))
                .as("the order of writer %d", writer.number)
                .isSorted();
    }
}
