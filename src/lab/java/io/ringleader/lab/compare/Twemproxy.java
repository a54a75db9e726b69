package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchOptions.Protocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Three memcached servers behind one twemproxy, whose program is called nutcracker. Each item is on one server. */
final class Twemproxy extends Candidate {
    /** The port for clients. The servers have the next ports. */
    private static final int PORT = 21_490;

    private static final int STATS_PORT = PORT + ZonedCluster.NODES + 1;

    Twemproxy() {
        super("twemproxy, memcached", Protocol.MEMCACHED);
    }

    @Override
    String promise() {
        return "in memory";
    }

    @Override
    String version() {
        return output("memcached", "--version") == null ? null : firstLine(output("nutcracker", "--version"));
    }

    @Override
    void start(Path directory) throws IOException {
        StringBuilder pool = new StringBuilder("pool:\n  listen: 127.0.0.1:" + PORT + "\n");
        // The keys differ only in their last bytes, so they need a hash that mixes well.
        pool.append("  hash: murmur\n  servers:\n");
        for (int server = 1; server <= ZonedCluster.NODES; server++) {
            int port = PORT + server;
            launch(
                    directory.resolve("memcached" + server + ".log"),
                    Memcached.atPort(port).command());
            await(
                    "memcached answers",
                    () -> !ask(local(port), "version", "VERSION").isEmpty());
            pool.append("    - 127.0.0.1:").append(port).append(":1\n");
        }
        Path file = Files.writeString(directory.resolve("nutcracker.yml"), pool);
        launch(
                directory.resolve("nutcracker.log"),
                "nutcracker",
                "--conf-file=" + file,
                "--stats-addr=127.0.0.1",
                "--stats-port=" + STATS_PORT);
        servers.add(local(PORT));
        await("twemproxy answers", () -> !ask(local(PORT), "get ready", "END").isEmpty());
    }
}
