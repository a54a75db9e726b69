package io.ringleader.lab.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Kills the leader of a cluster with {@code kill -9}, and measures the time until another node acknowledges a write. A
 * new write begins every few milliseconds, so that the timeouts of a client library do not count.
 */
final class FailOver {
    /** A system that elects a new leader by itself. */
    interface Elects {
        /** Returns the place of the leader among the servers. */
        int leader() throws IOException;

        /** Returns whether the server has acknowledged a write. */
        boolean write(InetSocketAddress server) throws IOException;
    }

    static final int KILLS = 5;
    private static final int WARM_WRITES = 2_000;
    private static final long PAUSE_MILLIS = 5;
    private static final int ATTEMPTS_MAX = 2_000;

    private FailOver() {}

    /** Starts the system with empty data, kills its leader, and returns the wait in milliseconds. */
    static <S extends Candidate & Elects> double millis(S system, Path work) throws IOException, InterruptedException {
        ExecutorService writers = Executors.newCachedThreadPool();
        try {
            system.start(Candidate.emptied(work.resolve("data")).toAbsolutePath());
            int leader = system.leader();
            InetSocketAddress follower = system.servers.get((leader + 1) % system.servers.size());
            for (int i = 0; i < WARM_WRITES; i++) {
                system.write(follower);
            }
            CompletableFuture<Long> acknowledgedNanos = new CompletableFuture<>();
            long killedNanos = System.nanoTime();
            system.kill(leader);
            for (int i = 0; i < ATTEMPTS_MAX && !acknowledgedNanos.isDone(); i++) {
                // Suppose a write fails with an exception: then a later write will end the wait.
                writers.submit(() -> system.write(follower) && acknowledgedNanos.complete(System.nanoTime()));
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
            if (!acknowledgedNanos.isDone()) {
                throw new IOException(system.name + " acknowledges no write after the death of its leader.");
            }
            return (acknowledgedNanos.join() - killedNanos) / 1e6;
        } finally {
            writers.shutdownNow();
            system.stop();
        }
    }
}
