package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes, replicas and machines of a cluster change while clients of all nodes increment counters. */
class RingChangeIT {
    private static final int CLIENTS_PER_NODE = 2;
    private static final int COUNTERS = 8;
    private static final int INCREMENTS_PER_STEP = 100;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final Workers workers = new Workers();
    private final Map<Integer, ProcessNode> nodes = new TreeMap<>();
    private final List<Counting> clients = new ArrayList<>();
    private Path directory;

    /** A client that increments and reads counters of its own, on one connection. Any error fails the test. */
    private final class Counting {
        final ProcessNode node;
        final long[] counts = new long[COUNTERS];
        final String prefix = "count" + clients.size() + "-";
        volatile long done;
        volatile boolean isLast;
        volatile boolean hasEnded;

        Counting(ProcessNode node) {
            this.node = node;
        }

        void run() throws IOException {
            try (SocketClient client = node.connect()) {
                for (int i = 0; i < COUNTERS; i++) {
                    require("STORED", client.set(prefix + i, "0"));
                }
                while (!isLast && !workers.isStopping()) {
                    int i = (int) (done % COUNTERS);
                    require(Long.toString(++counts[i]), client.command("incr " + prefix + i + " 1"));
                    require(Long.toString(counts[i]), client.get(prefix + i).orElse("nothing"));
                    done++;
                }
            }
            hasEnded = true;
        }

        private void require(String expected, String answer) {
            if (!answer.equals(expected)) {
                throw new AssertionError(node + " answers \"" + answer + "\" instead of \"" + expected + "\".");
            }
        }
    }

    private Path file(int version, int replicas, int... ids) throws IOException {
        Path file = directory.resolve("ring" + version + ".toml");
        List<ProcessNode> members = new ArrayList<>();
        for (int id : ids) {
            members.add(nodes.computeIfAbsent(id, _ -> new ProcessNode(id, directory, file, processes)));
        }
        ProcessCluster.writeConfig(file, Map.of("ring.version", version, "cluster.replicas", replicas), members);
        return file;
    }

    private void startAndCount(int... ids) throws IOException {
        for (int id : ids) {
            nodes.get(id).start();
        }
        for (int id : ids) {
            Await.until("node " + id + " serves", PATIENCE, () -> {
                try (SocketClient client = nodes.get(id).connect()) {
                    return client.set("first", "value").equals("STORED");
                }
            });
            for (int i = 0; i < CLIENTS_PER_NODE; i++) {
                Counting client = new Counting(nodes.get(id));
                clients.add(client);
                workers.start(client::run);
            }
        }
    }

    /** Puts the ring into force, and waits until all replicas are in place. */
    private String apply(Path file) throws IOException {
        Path log = directory.resolve(file.getFileName() + ".log");
        Process apply = processes.start(Processes.java(64, "apply", "--wait", file.toString()), log);
        Await.until(file.getFileName() + " is applied", PATIENCE, () -> {
            workers.requireNoFailure();
            return !apply.isAlive();
        });
        String said = Files.readString(log);
        assertThat(apply.exitValue()).as(said).isZero();
        Map<Counting, Long> before = new HashMap<>();
        clients.forEach(client -> before.put(client, client.done));
        Await.until("all clients go on", PATIENCE, () -> {
            workers.requireNoFailure();
            return clients.stream()
                    .allMatch(client -> client.isLast || client.done > before.get(client) + INCREMENTS_PER_STEP);
        });
        return said;
    }

    /** Stops a node as soon as it says that it may be stopped. Until then, it must serve its clients. */
    private void stop(int id) throws IOException {
        ProcessNode node = nodes.get(id);
        Await.until(
                "node " + id + " says that it may be stopped",
                PATIENCE,
                () -> node.stats("").get("may_be_stopped").equals("1")
                        && node.log().contains("This node is not in the ring and holds nothing. It may be stopped"));
        end(node);
    }

    /** Ends the clients of the node, and then the node. */
    private void end(ProcessNode node) {
        List<Counting> its =
                clients.stream().filter(client -> client.node == node).toList();
        its.forEach(client -> client.isLast = true);
        Await.until("its clients are gone", PATIENCE, () -> its.stream().allMatch(client -> client.hasEnded));
        node.stop();
    }

    /** The node keeps its id. Its new machine has another address and an empty disk. */
    private void replaceMachine(int id, int version, int... ids) throws IOException {
        end(nodes.remove(id));
        Path disk = Files.createDirectory(directory.resolve("disk" + version));
        nodes.put(id, new ProcessNode(id, disk, directory.resolve("ring" + version + ".toml"), processes));
        Path file = file(version, 3, ids);
        startAndCount(id);
        apply(file);
    }

    @Test
    @Timeout(300)
    void clientsNoticeNothingWhileAllNodesAreReplaced() throws Exception {
        directory = processes.directory();
        try (workers) {
            file(1, 3, 1, 2, 3);
            startAndCount(1, 2, 3);
            Path five = file(2, 5, 1, 2, 3, 4, 5);
            startAndCount(4, 5);
            apply(five);
            Path four = file(3, 3, 3, 4, 5, 6);
            startAndCount(6);
            assertThat(apply(four))
                    .contains("nodes that leave keep their old file until they may be stopped.")
                    .contains("Node 1 holds nothing any more and may be stopped.", "Node 2 holds nothing any more");
            stop(1);
            stop(2);
            apply(file(4, 3, 4, 5, 6));
            stop(3);
            replaceMachine(5, 5, 4, 5, 6);
            workers.join();
        }
        for (ProcessNode node : List.of(nodes.get(4), nodes.get(5), nodes.get(6))) {
            try (SocketClient client = node.connect()) {
                for (Counting counting : clients) {
                    for (int i = 0; i < COUNTERS; i++) {
                        assertThat(client.get(counting.prefix + i)).contains(Long.toString(counting.counts[i]));
                    }
                }
            }
        }
    }
}
