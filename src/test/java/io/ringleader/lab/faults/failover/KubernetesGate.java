package io.ringleader.lab.faults.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.faults.namespaces.Pods;
import io.ringleader.lab.faults.namespaces.UnavailableException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Clients get no error while Kubernetes changes the pods of {@code deploy/kubernetes/ringleader.yaml}. Part of {@code
 * make test-failover} ({@code ONLY=kubernetes}).
 */
class KubernetesGate {
    private static final Duration PATIENCE = Duration.ofSeconds(8);
    private static final long PAUSE_NANOS = 5_000_000L;
    private static final int CLIENTS = 8;

    private Pods pods;
    private String three;
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    /** How many values each client has stored. */
    private final AtomicInteger[] stored = new AtomicInteger[CLIENTS];

    private volatile boolean stopping;

    @BeforeEach
    void startThreePods() throws IOException {
        assumeTrue("kubernetes".matches(".*(" + System.getProperty("ringleader.failover.only", "") + ").*"));
        try {
            pods = new Pods();
        } catch (UnavailableException e) {
            abort(e.getMessage());
        }
        three = pods.configuration();
        pods.start(0, 3, three);
        pods.awaitReady();
    }

    @AfterEach
    void removeThem() throws IOException {
        if (pods != null) {
            pods.close();
        }
    }

    @Test
    void aRollingUpdateShowsClientsNoError() throws Exception {
        underLoad(() -> pods.update(three));
    }

    @Test
    void allDataIsThereAfterATotalOutage() throws Exception {
        underLoad(() -> {});
        pods.failAll(three);
        pods.awaitReady();
        requireStored();
    }

    @Test
    void scalingByTheStepsOfTheManifestShowsClientsNoError() throws Exception {
        String node3 = three.substring(three.lastIndexOf("[[node]]"));
        String five = three + "\n" + like(node3, 4) + "\n" + like(node3, 5) + "\n[ring]\nversion = 2\n";
        String threeAgain = three + "\n[ring]\nversion = 3\n";
        underLoad(() -> {
            pods.start(3, 5, five);
            pods.awaitReady();
            assertThat(pods.apply(4, five)).contains("Ring 2 is in force", "16 of 16 partitions in place");
            assertThat(pods.apply(0, threeAgain)).contains("Ring 3 is in force", "16 of 16 partitions in place");
            pods.scaleDown(3);
        });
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
            Thread thread = new Thread(() -> store(number));
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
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
        assertThat(errors).isEmpty();
        requireStored();
    }

    private void requireStored() throws IOException {
        try (SocketClient client = connect()) {
            for (int number = 0; number < CLIENTS; number++) {
                assertThat(stored[number]).hasPositiveValue();
                for (int i = 0; i < stored[number].get(); i++) {
                    assertThat(client.get("key" + number + "-" + i)).hasValue("" + i);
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
