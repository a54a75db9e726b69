package io.ringleader.lab.faults.failover;

import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.faults.namespaces.Pods;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients get no error while Kubernetes changes the pods of {@code deploy/kubernetes/ringleader.yaml}. Part of {@code
 * make test-failover} ({@code ONLY=kubernetes}).
 */
final class PodChanges {
    private static final Duration PATIENCE = Duration.ofSeconds(8);
    private static final long PAUSE_NANOS = 5_000_000L;
    private static final int CLIENTS = 8;

    private final Pods pods;
    private final String three;
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    /** How many values each client has stored. */
    private final AtomicInteger[] stored = new AtomicInteger[CLIENTS];

    private volatile boolean stopping;

    private PodChanges(Pods pods) throws IOException {
        this.pods = pods;
        three = pods.configuration();
        pods.start(0, 3, three);
        pods.awaitReady();
    }

    /** Returns what failed. */
    static List<String> run() throws Exception {
        List<String> failures = new ArrayList<>();
        failures.addAll(run("a rolling update", PodChanges::rollingUpdate));
        failures.addAll(run("an outage of all pods", PodChanges::totalOutage));
        failures.addAll(run("scaling by the steps of the manifest", PodChanges::scaling));
        return failures;
    }

    private interface Trial {
        void run(PodChanges changes) throws Exception;
    }

    private static List<String> run(String name, Trial trial) throws Exception {
        try (Pods pods = new Pods()) {
            PodChanges changes = new PodChanges(pods);
            trial.run(changes);
            System.out.println("Kubernetes, " + name + ": " + changes.errors.size() + " errors");
            return changes.errors.stream()
                    .distinct()
                    .limit(10)
                    .map(error -> name + ": " + error)
                    .toList();
        }
    }

    private void rollingUpdate() throws Exception {
        underLoad(() -> pods.update(three));
    }

    private void totalOutage() throws Exception {
        underLoad(() -> {});
        pods.failAll(three);
        pods.awaitReady();
        requireStored();
    }

    private void scaling() throws Exception {
        String node3 = three.substring(three.lastIndexOf("[[node]]"));
        String five = three + "\n" + like(node3, 4) + "\n" + like(node3, 5) + "\n[ring]\nversion = 2\n";
        String threeAgain = three + "\n[ring]\nversion = 3\n";
        underLoad(() -> {
            pods.start(3, 5, five);
            pods.awaitReady();
            requireInForce(2, pods.apply(4, five));
            requireInForce(3, pods.apply(0, threeAgain));
            pods.scaleDown(3);
        });
    }

    private void requireInForce(int ring, String output) {
        if (!output.contains("Ring " + ring + " is in force") || !output.contains("16 of 16 partitions in place")) {
            errors.add("Ring " + ring + " is not in place: " + output);
        }
    }

    private static String like(String node3, int id) {
        return node3.replace("id = 3", "id = " + id).replace("ringleader-2", "ringleader-" + (id - 1));
    }

    private interface Change {
        void run() throws Exception;
    }

    /** Runs clients before, during and after the change. */
    private void underLoad(Change change) throws Exception {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            int number = i;
            stored[i] = new AtomicInteger();
            threads.add(Thread.ofPlatform().daemon().start(() -> store(number)));
        }
        Stage.pause(Duration.ofSeconds(2));
        try {
            change.run();
            Stage.pause(Duration.ofSeconds(2));
        } finally {
            stopping = true;
            for (Thread thread : threads) {
                thread.join();
            }
        }
        requireStored();
    }

    private void requireStored() throws IOException {
        try (SocketClient client = connect()) {
            for (int number = 0; number < CLIENTS; number++) {
                if (stored[number].get() == 0) {
                    errors.add("Client " + number + " has stored nothing.");
                }
                for (int i = 0; i < stored[number].get(); i++) {
                    String key = "key" + number + "-" + i;
                    if (!client.get(key).equals(Optional.of("" + i))) {
                        errors.add("The value of " + key + " is lost.");
                    }
                }
            }
        }
    }

    private SocketClient connect() throws IOException {
        List<InetSocketAddress> endpoints = pods.endpoints();
        if (endpoints.isEmpty()) {
            throw new IOException("No pod is ready.");
        }
        return new SocketClient(endpoints.get(ThreadLocalRandom.current().nextInt(endpoints.size())), PATIENCE);
    }

    /** Stores one value after the other. If the node has closed the connection, it opens a new one, as clients do. */
    private void store(int number) {
        SocketClient connection = null;
        while (!stopping) {
            int i = stored[number].get();
            try {
                String answer = null;
                if (connection != null) {
                    try {
                        answer = connection.set("key" + number + "-" + i, "" + i);
                    } catch (IOException closedByTheNode) {
                        connection.close();
                        connection = null;
                    }
                }
                if (connection == null) {
                    connection = connect();
                    answer = connection.set("key" + number + "-" + i, "" + i);
                }
                if (!answer.equals("STORED")) {
                    errors.add(answer);
                }
                stored[number].incrementAndGet();
            } catch (IOException e) {
                errors.add(e.toString());
                connection = null;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
