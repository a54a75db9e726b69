package io.ringleader.http;

import io.ringleader.config.Limits;
import io.ringleader.http.HttpPort.Surroundings;
import io.ringleader.node.status.NodeFacts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Answers the requests for all paths, except for the paths of {@link Events}. Any thread may use it. */
final class Site {
    /**
     * How long a request waits for the loops of the node. The liveness probe in {@code deploy} waits 5 s for a reply,
     * so this must be shorter.
     */
    static final long LOOPS_SECONDS = 4;

    private final Surroundings surroundings;
    private final SharedFacts<NodeFacts> node;
    private final Metrics metrics;
    private final StatusPage page = new StatusPage();

    Site(Surroundings surroundings, SharedFacts<NodeFacts> node) {
        this.surroundings = surroundings;
        this.node = node;
        metrics = new Metrics(
                surroundings.version(),
                surroundings.commit(),
                surroundings.limits().maxConnections());
    }

    /** @param accept the header Accept of the request; may be null */
    HttpReply reply(String path, String accept) throws InterruptedException {
        return switch (path) {
            case "/" -> page.of(surroundings.nodes().get());
            // The node asks each of its loops for facts, except for the loops that wait for disks. So if the facts have
            // come, none of the loops that were asked hangs.
            case "/livez" -> ofNode(facts -> HttpReply.text(200, "alive"));
            case "/readyz" -> ofNode(facts -> unless(facts.trouble(), "ready"));
            case "/caughtupz" -> ofNode(facts -> unless(facts.filling(), "caught up"));
            case "/fastz" -> ofNode(facts -> unless(facts.trouble().or(() -> limp(facts)), "fast"));
            case "/status.json" -> ofNode(Site::json);
            case "/metrics" ->
                ofNode(facts -> metrics.of(
                        facts,
                        surroundings.clients().get(),
                        surroundings.peers().get(),
                        surroundings.loopDelays(),
                        accept));
            default ->
                HttpReply.text(
                        404,
                        "There are only /, /metrics, /status.json, /livez, /readyz, /caughtupz, /fastz, /events and /events/all.");
        };
    }

    private HttpReply ofNode(Function<NodeFacts, HttpReply> reply) throws InterruptedException {
        return node.await(LOOPS_SECONDS * 1_000)
                .map(this::withSockets)
                .map(reply)
                .orElseGet(() ->
                        HttpReply.text(503, "a thread of this node has done nothing for " + LOOPS_SECONDS + " s"));
    }

    /** Adds two queues to the facts: the bytes that wait in connections to clients, and in connections to nodes. */
    private NodeFacts withSockets(NodeFacts facts) {
        Limits limits = surroundings.limits();
        int others = Math.max(1, facts.others().size());
        List<NodeFacts.Queue> queues = new ArrayList<>(facts.queues());
        queues.add(new NodeFacts.Queue(
                "clients", surroundings.clients().get().buffersInUseBytes(), limits.clientBuffersMaxBytes()));
        queues.add(new NodeFacts.Queue(
                "nodes", surroundings.peers().get().buffersInUseBytes(), others * limits.peerBacklogMaxBytes()));
        return facts.withQueues(queues);
    }

    private static Optional<String> limp(NodeFacts facts) {
        return Optional.of(facts.limpMillis())
                .filter(millis -> millis > 0)
                .map(millis -> "this node limps: it answers " + millis + " ms later than the other nodes");
    }

    static HttpReply unless(Optional<String> obstacle, String good) {
        return obstacle.map(text -> HttpReply.text(503, text)).orElseGet(() -> HttpReply.text(200, good));
    }

    private static HttpReply json(NodeFacts facts) {
        return new HttpReply(200, "application/json", (Json.of(facts) + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
