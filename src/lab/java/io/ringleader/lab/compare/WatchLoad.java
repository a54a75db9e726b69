package io.ringleader.lab.compare;

import io.ringleader.lab.bench.Coordination;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/** One turn of clients that watch one key. The zones take turns to set the key, and each watcher must get each value. */
final class WatchLoad {
    static final int WATCHERS = 20;

    private static final String KEY = "flag";

    /** The medians of the times from sending a set until the last watcher knows of the change, and has the value. */
    record Result(double knownMillis, double valueMillis) {}

    private record Woken(long knownNanos, long valueNanos, String value) {}

    private final List<Coordination> writers = new ArrayList<>();
    private final List<Coordination> watchers = new ArrayList<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(WATCHERS);
    private final Histogram known = new Histogram(3);
    private final Histogram values = new Histogram(3);

    private WatchLoad() {}

    /** @param pauseNanos before each set, so that all watchers wait again */
    static Result run(Coordination.Connector connector, long pauseNanos, double seconds)
            throws IOException, InterruptedException {
        WatchLoad load = new WatchLoad();
        try {
            load.connect(connector);
            long beginNanos = System.nanoTime() + (long) (Turns.LEAD_IN_SECONDS * 1e9);
            long endNanos = beginNanos + (long) (seconds * 1e9);
            for (int number = 1; System.nanoTime() - endNanos < 0 || load.known.getTotalCount() == 0; number++) {
                load.set(number, pauseNanos, System.nanoTime() - beginNanos > 0);
            }
            return new Result(load.known.getValueAtPercentile(50) / 1e6, load.values.getValueAtPercentile(50) / 1e6);
        } catch (ExecutionException e) {
            throw new IOException("A watcher has failed. " + e.getCause().getMessage(), e);
        } finally {
            load.close();
        }
    }

    private void connect(Coordination.Connector connector) throws IOException {
        for (int zone = 0; zone < ZonedCluster.NODES; zone++) {
            writers.add(connector.connect(zone));
            writers.get(zone).set(KEY, "0");
        }
        for (int client = 0; client < WATCHERS; client++) {
            watchers.add(connector.connect(client));
            watchers.get(client).watch(KEY);
        }
    }

    private void set(int number, long pauseNanos, boolean counts)
            throws IOException, InterruptedException, ExecutionException {
        String value = Integer.toString(number);
        List<Future<Woken>> waiting = watchers.stream()
                .map(watcher -> threads.submit(() -> await(watcher)))
                .toList();
        LockSupport.parkNanos(pauseNanos);
        long sentNanos = System.nanoTime();
        writers.get(number % writers.size()).set(KEY, value);
        long knownNanos = 0;
        long valueNanos = 0;
        for (Future<Woken> each : waiting) {
            Woken woken = each.get();
            if (!woken.value.equals(value)) {
                throw new IOException("A watcher has got " + woken.value + " instead of " + value + ".");
            }
            knownNanos = Math.max(knownNanos, woken.knownNanos - sentNanos);
            valueNanos = Math.max(valueNanos, woken.valueNanos - sentNanos);
        }
        if (counts) {
            known.recordValue(knownNanos);
            values.recordValue(valueNanos);
        }
    }

    /** Skips the first value, because a lagging member of etcd may still report it. */
    private static Woken await(Coordination watcher) throws IOException {
        while (true) {
            watcher.awaitChange();
            long knownNanos = System.nanoTime();
            String value = watcher.newValue();
            if (!value.equals("0")) {
                return new Woken(knownNanos, System.nanoTime(), value);
            }
        }
    }

    private void close() throws IOException {
        threads.shutdown();
        for (List<Coordination> clients : List.of(writers, watchers)) {
            for (Coordination client : clients) {
                client.close();
            }
        }
    }
}
