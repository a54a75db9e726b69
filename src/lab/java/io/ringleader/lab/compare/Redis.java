package io.ringleader.lab.compare;

import io.ringleader.bench.BenchOptions.Protocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A Redis that writes and syncs its log before it answers, with two replicas that do so too. Its clients may also wait
 * for one of the replicas.
 */
final class Redis extends Candidate {
    private static final int PORT = 21_231;
    private static final int REPLICAS = 2;

    /** The limit of a Redis without a disk and without replicas; 0 for the usual setup. */
    private int memoryMiB;

    /** @param waits whether clients wait for a replica after each pipeline */
    Redis(boolean waits) {
        super(waits ? "Redis, WAIT 1" : "Redis", waits ? Protocol.REDIS_WAIT : Protocol.REDIS);
    }

    /** A single Redis that writes nothing to its disk, and refuses writes when its memory is full. */
    static Redis inMemory(int memoryMiB) {
        Redis made = new Redis(false);
        made.memoryMiB = memoryMiB;
        return made;
    }

    @Override
    boolean hasOnlyWrites() {
        return protocol == Protocol.REDIS_WAIT;
    }

    @Override
    String promise() {
        return hasOnlyWrites()
                ? "on the disks of the primary and of a replica, after each pipeline"
                : "on the disk of the primary; the primary does not wait for its 2 replicas";
    }

    @Override
    String version() {
        return firstLine(output("redis-server", "--version"));
    }

    @Override
    void start(Path directory) throws IOException {
        // clients use only the primary, because a replica may return older values
        servers.add(local(PORT));
        if (memoryMiB > 0) {
            launch(
                    directory.resolve("redis.log"),
                    "redis-server",
                    "--bind",
                    "127.0.0.1",
                    "--port",
                    Integer.toString(PORT),
                    "--save",
                    "",
                    "--maxmemory",
                    memoryMiB + "mb");
            await("it answers", () -> !ask(local(PORT), "PING", "+PONG").isEmpty());
            return;
        }
        for (int i = 0; i <= REPLICAS; i++) {
            Path data = Files.createDirectories(directory.resolve("redis" + i));
            List<String> command = new ArrayList<>(List.of(
                    "redis-server",
                    "--bind",
                    "127.0.0.1",
                    "--port",
                    Integer.toString(PORT + i),
                    "--dir",
                    data.toString(),
                    "--appendonly",
                    "yes",
                    "--appendfsync",
                    "always",
                    "--save",
                    ""));
            if (i > 0) {
                command.addAll(List.of("--replicaof", "127.0.0.1 " + PORT));
            }
            launch(directory.resolve("redis" + i + ".log"), command.toArray(String[]::new));
            int port = PORT + i;
            await("it answers", () -> !ask(local(port), "PING", "+PONG").isEmpty());
        }
        await(
                "the replicas have caught up",
                () -> ask(servers.get(0), "INFO replication", "repl_backlog_histlen").stream()
                                .filter(line -> line.contains("state=online"))
                                .count()
                        == REPLICAS);
    }
}
