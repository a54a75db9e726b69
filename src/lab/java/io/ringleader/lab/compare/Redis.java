package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchOptions.Protocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * A Redis or Valkey that writes and syncs its log before it answers, with two replicas that do so too. Its clients may also wait
 * for one of the replicas.
 */
final class Redis extends Candidate {
    private static final int FIRST_PORT = 21_251;
    private static final int PORTS_PER_SYSTEM = 10;
    private static final int REPLICAS = 2;

    private final String product;
    private final String program;
    /** Differs between the variants, so that they can run at the same time. */
    private final int port;

    /** The limit of a Redis without a disk and without replicas; 0 for the usual setup. */
    private int memoryMiB;

    private int replicas = REPLICAS;

    /** @param waits whether clients wait for a replica after each pipeline */
    Redis(boolean waits) {
        this("Redis", waits, 0);
    }

    private Redis(String product, boolean waits, int variant) {
        super(waits ? product + ", WAIT 1" : product, waits ? Protocol.REDIS_WAIT : Protocol.REDIS);
        this.product = product;
        program = product.toLowerCase(Locale.ROOT) + "-server";
        port = FIRST_PORT + PORTS_PER_SYSTEM * (variant + (waits ? 1 : 0));
    }

    static Redis valkey(boolean waits) {
        return new Redis("Valkey", waits, 2);
    }

    /** A Valkey without replicas that syncs its log before it answers. */
    static Redis singleValkey() {
        Redis made = valkey(false);
        made.replicas = 0;
        return made;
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
        return hasOnlyWrites() ? "on 1 disk, and at a replica" : "on 1 disk";
    }

    @Override
    String version() {
        String version = firstLine(output(program, "--version"));
        return version != null && version.startsWith(product) ? version : null; // Valkey also installs "redis-server"
    }

    @Override
    void start(Path directory) throws IOException {
        // clients use only the primary, because a replica may return older values
        servers.add(local(port));
        if (memoryMiB > 0) {
            launch(
                    directory.resolve("redis.log"),
                    program,
                    "--bind",
                    "127.0.0.1",
                    "--port",
                    Integer.toString(port),
                    "--save",
                    "",
                    "--maxmemory",
                    memoryMiB + "mb");
            await("it answers", () -> !ask(local(port), "PING", "+PONG").isEmpty());
            return;
        }
        InetSocketAddress primary = delays.fromAfar(local(port));
        if (primary.getPort() != port) {
            servers.addAll(Collections.nCopies(REPLICAS, primary)); // for the clients in the zones of the replicas
        }
        for (int i = 0; i <= replicas; i++) {
            Path data = Files.createDirectories(directory.resolve("redis" + i));
            List<String> command = new ArrayList<>(List.of(
                    program,
                    "--bind",
                    "127.0.0.1",
                    "--port",
                    Integer.toString(port + i),
                    "--dir",
                    data.toString(),
                    "--appendonly",
                    "yes",
                    "--appendfsync",
                    "always",
                    "--save",
                    ""));
            // Replicas get their first copy at once, and stay connected while the system is frozen.
            command.addAll(List.of("--repl-diskless-sync-delay", "0", "--repl-timeout", "86400"));
            if (i > 0) {
                command.addAll(List.of("--replicaof", "127.0.0.1 " + primary.getPort()));
            }
            launch(directory.resolve("redis" + i + ".log"), command.toArray(String[]::new));
            int own = port + i;
            await("it answers", () -> !ask(local(own), "PING", "+PONG").isEmpty());
        }
        await(
                "the replicas have caught up",
                () -> ask(servers.get(0), "INFO replication", "repl_backlog_histlen").stream()
                                .filter(line -> line.contains("state=online"))
                                .count()
                        == replicas);
    }
}
