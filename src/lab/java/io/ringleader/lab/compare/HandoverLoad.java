package io.ringleader.lab.compare;

import io.ringleader.lab.bench.Coordination;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/**
 * One turn of clients that take a lock, release it at once, and ask for it again. A <em>handover</em> gives the lock to another
 * client than its last holder, so a system gains nothing if one client keeps winning.
 */
final class HandoverLoad {
    static final int CLIENTS_PER_LOCK = 12;

    /** @param handovers how many each client has got */
    record Result(double perSecond, List<Integer> handovers) {}

    private final Coordination.Connector connector;
    private final AtomicIntegerArray lastHolders;

    HandoverLoad(Coordination.Connector connector, int locks) {
        this.connector = connector;
        lastHolders = new AtomicIntegerArray(locks);
    }

    Result run(double seconds) throws IOException, InterruptedException {
        int clients = CLIENTS_PER_LOCK * lastHolders.length();
        long beginNanos = System.nanoTime() + (long) (Turns.LEAD_IN_SECONDS * 1e9);
        long endNanos = beginNanos + (long) (seconds * 1e9);
        List<Callable<Integer>> work = IntStream.range(0, clients)
                .<Callable<Integer>>mapToObj(client -> () -> runClient(client, beginNanos, endNanos))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        List<Integer> handovers = new ArrayList<>();
        try {
            for (Future<Integer> client : threads.invokeAll(work)) {
                handovers.add(client.get());
            }
        } catch (ExecutionException e) {
            throw new IOException(
                    "A client of a lock has failed. " + e.getCause().getMessage(), e);
        } finally {
            threads.shutdown();
        }
        return new Result(handovers.stream().mapToInt(Integer::intValue).sum() / seconds, handovers);
    }

    private int runClient(int client, long beginNanos, long endNanos) throws IOException {
        int lock = client / CLIENTS_PER_LOCK;
        int handovers = 0;
        try (Coordination connection = connector.connect(client)) {
            while (System.nanoTime() - endNanos < 0) {
                connection.lock("lock" + lock);
                long nowNanos = System.nanoTime();
                boolean isHandover = lastHolders.getAndSet(lock, client) != client;
                handovers += isHandover && nowNanos - beginNanos > 0 && nowNanos - endNanos <= 0 ? 1 : 0;
                connection.unlock("lock" + lock);
            }
        }
        return handovers;
    }
}
