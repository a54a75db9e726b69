package io.ringleader.http;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.net.NetStats;
import io.ringleader.verify.sim.ClusterOptions;
import io.ringleader.verify.sim.SimCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** A simulated cluster whose nodes answer HTTP requests without sockets. */
final class HttpCluster extends SimCluster {
    static {
        ((Logger) LoggerFactory.getLogger("io.ringleader")).setLevel(Level.OFF);
    }

    static final NetStats TRAFFIC = new NetStats(3, 5, 2, 0, 0, 1_000, 2_000, 10, 4_096);
    private static final int PORT = 8_000;

    private final Map<Integer, Site> sites = new HashMap<>();

    HttpCluster(long seed) throws IOException {
        super(seed, new ClusterOptions());
        start();
        for (int id : nodes()) {
            HttpPort.Surroundings surroundings = new HttpPort.Surroundings(
                    answer -> answer.accept(facts(id)),
                    listener -> {},
                    () -> config().nodes().stream().map(HttpCluster::withPort).toList(),
                    config().limits(),
                    "1.2.3",
                    "1a2b3c4",
                    () -> TRAFFIC,
                    () -> TRAFFIC);
            sites.put(id, new Site(surroundings, new SharedFacts(surroundings.inspect(), world())));
        }
        awaitLeaders();
    }

    private static NodeConfig withPort(NodeConfig node) {
        return new NodeConfig(
                node.id(),
                node.client(),
                node.peer(),
                node.data(),
                node.listening(),
                Optional.of(new HostPort("127.0.0.1", PORT + node.id())),
                Optional.empty());
    }

    /** Returns the body of the answer, which must have this status. */
    String get(int id, String path, int status) {
        return text(get(id, path, status, ""));
    }

    HttpReply get(int id, String path, int status, String accept) {
        HttpReply answer;
        try {
            answer = sites.get(id).reply(path, accept);
        } catch (InterruptedException e) {
            throw new AssertionError("Nothing interrupts this thread.", e);
        }
        if (answer.status() != status) {
            throw new AssertionError(path + " was answered " + answer.status() + " " + text(answer));
        }
        return answer;
    }

    static String text(HttpReply answer) {
        return new String(answer.body(), StandardCharsets.UTF_8);
    }
}
