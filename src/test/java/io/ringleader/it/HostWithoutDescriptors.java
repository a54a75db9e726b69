package io.ringleader.it;

import io.ringleader.driver.Blobs;
import io.ringleader.driver.Replica;
import io.ringleader.driver.Settings;
import io.ringleader.raft.Created;
import io.ringleader.raft.RaftConfig;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * A program with three replicas that uses up its file descriptors, for {@link DriverIT}. Meanwhile replicas 1 and 2 commit a command,
 * begin snapshots, and try to connect to replica 3. The arguments are a directory and the first port.
 */
final class HostWithoutDescriptors {
    private static final int SNAPSHOT_BYTES = 100_000;
    private static final Logger WAITS = Logger.getLogger("io.ringleader.driver.Descriptors");

    private final List<InputStream> taken = new ArrayList<>();
    private final Blobs expected = new Blobs();
    private final Path directory;
    private final int firstPort;
    private volatile boolean isThirdKnown;

    private HostWithoutDescriptors(Path directory, int firstPort) {
        this.directory = directory;
        this.firstPort = firstPort;
    }

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> fail(e));
        new HostWithoutDescriptors(Path.of(args[0]), Integer.parseInt(args[1])).run();
        System.exit(0);
    }

    private void run() throws IOException, InterruptedException {
        Replica first = start(1);
        Replica second = start(2);
        Replica third = start(3);
        put(first, 1, SNAPSHOT_BYTES);
        insist(() -> first.read(new byte[0])); // a follower may get a result before it has applied the command
        long index = first.status().appliedIndex();
        for (Replica replica : List.of(first, second)) {
            while (replica.status().snapshotIndex() < index) {
                put(replica, 2, 10);
            }
            put(replica, 2, 10); // now the replica has also shortened its log
        }
        CountDownLatch bothWait = new CountDownLatch(2);
        WAITS.setFilter(record -> {
            bothWait.countDown();
            return true;
        });

        takeAllDescriptors();
        isThirdKnown = true;
        readForTwoElectionTimeouts(first);
        put(first, 3, 10);
        do {
            takeAllDescriptors();
            var unused = first.submit(Blobs.put(4, SNAPSHOT_BYTES));
        } while (!bothWait.await(500, TimeUnit.MILLISECONDS));
        first.close();
        first.stopped().join();
        for (InputStream in : taken) {
            in.close();
        }

        put(second, 4, SNAPSHOT_BYTES);
        boolean hasAll = Arrays.equals(insist(() -> third.read(new byte[0])), expected.query(new byte[0]));
        System.out.println("Replica 3 has all commands: " + hasAll);
    }

    private Replica start(long id) throws IOException {
        Replica replica = Replica.start(
                directory.resolve("data-" + id),
                Created.voter(id, List.of(1L, 2L, 3L)),
                to -> to == id || isThirdKnown || (to != 3 && id != 3)
                        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), firstPort + (int) to - 1)
                        : null,
                new Blobs(),
                new Settings(RaftConfig.defaults(), Duration.ofSeconds(5), SNAPSHOT_BYTES));
        replica.stopped().exceptionally(HostWithoutDescriptors::fail);
        return replica;
    }

    /** In this time, the leader tries to send its snapshot to replica 3. */
    private static void readForTwoElectionTimeouts(Replica replica) {
        long endNanos = System.nanoTime() + 2 * RaftConfig.defaults().electionTimeoutMinNanos();
        while (endNanos - System.nanoTime() > 0) {
            insist(() -> replica.read(new byte[0]));
        }
    }

    private static Void fail(Throwable cause) {
        cause.printStackTrace();
        Runtime.getRuntime().halt(1);
        return null;
    }

    private void takeAllDescriptors() {
        try {
            while (true) {
                taken.add(new FileInputStream("/dev/null"));
            }
        } catch (FileNotFoundException e) {
            System.out.println(e.getMessage());
        }
    }

    private void put(Replica replica, int number, int bytes) {
        insist(() -> replica.submit(Blobs.put(number, bytes)));
        expected.apply(Blobs.put(number, bytes));
    }

    private static byte[] insist(Supplier<CompletableFuture<byte[]>> request) {
        byte[] result = null;
        while (result == null) {
            result = request.get().exceptionally(e -> null).join();
        }
        return result;
    }
}
