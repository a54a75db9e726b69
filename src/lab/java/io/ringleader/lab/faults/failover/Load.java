package io.ringleader.lab.faults.failover;

import io.ringleader.lab.faults.namespaces.NamespaceCluster;
import io.ringleader.lab.faults.namespaces.NamespaceNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Many connections that set small values. A closed load sends a number of commands on each connection and waits for the
 * answers, which measures the capacity of the cluster. An open load sends at a fixed rate without waiting for answers,
 * as long as TCP accepts the commands.
 */
final class Load implements AutoCloseable {
    private static final long OPEN_TICK_NANOS = 10_000_000L;
    /** How many commands of a connection may wait for an answer. The load remembers when it has sent them. */
    private static final int OPEN_MAX = 1 << 20;

    /**
     * @param offered how many commands were due at the fixed rate; 0 for a closed load
     * @param answers the number of answers of each kind
     * @param latencyMillis of successful commands, from the write to the answer: median, 99th percentile, maximum
     * @param failedMillis the same for failed commands
     */
    record Result(
            Duration time,
            long offered,
            long sent,
            Map<Outcome, Long> answers,
            double[] latencyMillis,
            double[] failedMillis) {
        double perSecond() {
            return answers.getOrDefault(Outcome.DONE, 0L) * 1e9 / time.toNanos();
        }
    }

    private final List<LoadConnection> connections = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final List<Latencies> done = new ArrayList<>();
    private final List<Latencies> failed = new ArrayList<>();
    private final Map<Outcome, AtomicLong> answers = new EnumMap<>(Outcome.class);
    private final AtomicLong sent = new AtomicLong();
    private volatile boolean stopping;

    private Load(NamespaceCluster cluster, int perNode) throws IOException {
        for (Outcome outcome : Outcome.values()) {
            answers.put(outcome, new AtomicLong());
        }
        for (NamespaceNode node : cluster.nodes()) {
            for (int i = 0; i < perNode; i++) {
                connections.add(new LoadConnection(node.clientAddress(), connections.size()));
                done.add(new Latencies());
                failed.add(new Latencies());
            }
        }
    }

    /** @param pipeline the number of commands under way on each connection */
    static Result closed(NamespaceCluster cluster, int perNode, int pipeline, Duration time) throws IOException {
        try (Load load = new Load(cluster, perNode)) {
            for (int i = 0; i < load.connections.size(); i++) {
                int number = i;
                load.start(() -> load.closedLoop(number, pipeline));
            }
            return load.result(time, 0);
        }
    }

    /** @param perSecond the rate of all connections together */
    static Result open(NamespaceCluster cluster, int perNode, Duration time, double perSecond) throws IOException {
        try (Load load = new Load(cluster, perNode)) {
            double each = perSecond / load.connections.size();
            for (int i = 0; i < load.connections.size(); i++) {
                int number = i;
                Times times = new Times(OPEN_MAX);
                load.start(() -> load.sendAtRate(number, each, times));
                load.start(() -> load.receiveAll(number, times));
            }
            return load.result(time, (long) (perSecond * time.toNanos() / 1e9));
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private void start(Work work) {
        threads.add(Thread.ofPlatform().daemon().start(() -> {
            try {
                work.run();
            } catch (IOException _) {
                if (!stopping) {
                    answers.get(Outcome.CONNECTION_LOST).incrementAndGet();
                }
            }
        }));
    }

    private void closedLoop(int number, int pipeline) throws IOException {
        LoadConnection connection = connections.get(number);
        while (!stopping) {
            long startNanos = System.nanoTime();
            connection.send(pipeline);
            sent.addAndGet(pipeline);
            for (int i = 0; i < pipeline; i++) {
                count(number, connection.receive(), startNanos);
            }
        }
    }

    private void sendAtRate(int number, double perSecond, Times times) throws IOException {
        LoadConnection connection = connections.get(number);
        long startNanos = System.nanoTime();
        long commands = 0;
        while (!stopping) {
            // commands that could not be sent in time are left out, and not sent later
            int due = (int) Math.min(perSecond, (System.nanoTime() - startNanos) * perSecond / 1e9 - commands);
            if (due > 0) {
                times.add(System.nanoTime(), due);
                connection.send(due);
                sent.addAndGet(due);
            }
            commands = (long) ((System.nanoTime() - startNanos) * perSecond / 1e9);
            LockSupport.parkNanos(OPEN_TICK_NANOS);
        }
    }

    private void receiveAll(int number, Times times) throws IOException {
        LoadConnection connection = connections.get(number);
        while (true) {
            Outcome outcome = connection.receive();
            count(number, outcome, times.take());
        }
    }

    private void count(int number, Outcome outcome, long startNanos) {
        if (stopping) {
            return;
        }
        answers.get(outcome).incrementAndGet();
        (outcome == Outcome.DONE ? done : failed).get(number).add(System.nanoTime() - startNanos);
    }

    private Result result(Duration time, long offered) {
        long startNanos = System.nanoTime();
        Stage.pause(time);
        stopping = true;
        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);
        answers.forEach((outcome, count) -> {
            if (count.get() > 0) {
                counts.put(outcome, count.get());
            }
        });
        return new Result(took, offered, sent.get(), counts, Latencies.millis(done), Latencies.millis(failed));
    }

    /** Closes all connections, even with commands under way, and waits for the threads. */
    @Override
    public void close() throws IOException {
        stopping = true;
        for (LoadConnection connection : connections) {
            connection.close();
        }
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("Interrupted while the load was to end.", e);
            }
        }
    }
}
