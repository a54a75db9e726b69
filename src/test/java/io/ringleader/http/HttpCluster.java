package io.ringleader.http;

import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.net.tcp.NetStats;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.status.NodeFacts;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A simulated cluster whose nodes answer HTTP requests without sockets. */
final class HttpCluster extends OneThreadCluster {
    static final NetStats TRAFFIC = new NetStats(3, 5, 2, 0, 0, 1_000, 2_000, 10, 4_096);
    private static final int PORT = 8_000;

    private final Map<Integer, Site> sites = new HashMap<>();

    HttpCluster(long seed) {
        this(seed, options -> {});
    }

    HttpCluster(long seed, Consumer<ClusterOptions> choices) {
        super(seed, choices);
        start();
        for (int id : nodes()) {
            List<NodeConfig> nodes = config().nodes().stream()
                    .map(node -> withPort(node, PORT + node.id()))
                    .toList();
            HttpPort.Surroundings surroundings =
                    surroundings(answer -> answer.accept(facts(id)), listener -> {}, nodes);
            sites.put(id, new Site(surroundings, new SharedFacts<>(surroundings.inspect(), world())));
        }
        awaitLeaders();
    }

    static NodeConfig withPort(NodeConfig node, int port) {
        return withAddress(node, new HostPort("127.0.0.1", port));
    }

    static NodeConfig withAddress(NodeConfig node, HostPort http) {
        return new NodeConfig(
                node.id(),
                node.client(),
                node.peer(),
                node.data(),
                node.listening(),
                Optional.of(http),
                Optional.empty(),
                true);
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

    /** Returns the surroundings of a port, with a fixed version and fixed traffic. */
    HttpPort.Surroundings surroundings(
            Consumer<Consumer<NodeFacts>> inspect, Consumer<BiConsumer<Long, String>> raft, List<NodeConfig> nodes) {
        return new HttpPort.Surroundings(
                inspect,
                raft,
                () -> nodes,
                config().limits(),
                "1.2.3",
                "1a2b3c4",
                () -> TRAFFIC,
                () -> TRAFFIC,
                Map.of("log", () -> 25_000_000));
    }

    /** Returns the value of the sample with this name and these labels, if the node has such a sample. */
    OptionalDouble metric(int id, String name) {
        return get(id, "/metrics", 200)
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst();
    }
}
