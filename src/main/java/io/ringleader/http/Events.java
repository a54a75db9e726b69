package io.ringleader.http;

import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.http.HttpPort.Surroundings;
import io.ringleader.node.status.NodeFacts;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Sends events to pages and other nodes, until they disconnect. Any thread may use it. */
final class Events {
    /** The path with the events of this node. */
    static final String OWN = "/events";
    /** The path with the events of all nodes, for pages. */
    static final String ALL = "/events/all";

    private record RaftEvent(int node, long wallMillis, String event) {}

    private final int self;
    private final Surroundings surroundings;
    private final SharedFacts<NodeFacts> node;
    private final History history;
    private final int threadsMax;
    private final Consumer<Runnable> threads;
    /** The number of threads of each stream. */
    private final Map<EventStream, Integer> streams = new ConcurrentHashMap<>();

    Events(
            int self,
            Surroundings surroundings,
            SharedFacts<NodeFacts> node,
            History history,
            int threadsMax,
            Consumer<Runnable> threads) {
        this.self = self;
        this.surroundings = surroundings;
        this.node = node;
        this.history = history;
        this.threadsMax = threadsMax;
        this.threads = threads;
    }

    /** Sends events to the client until the client disconnects. Then this method throws an exception. */
    void tell(String path, String origin, ReplyWriter writer) throws IOException, InterruptedException {
        List<NodeConfig> others = path.equals(OWN) ? List.of() : others();
        EventStream stream = new EventStream(writer);
        if (!add(stream, 1 + others.size())) {
            writer.send(HttpReply.text(503, "There are " + streams.size() + " pages that show this cluster already."));
            return;
        }
        try {
            if (path.equals(ALL) && isOfCluster(origin)) {
                writer.setHeader("Access-Control-Allow-Origin", origin);
                writer.setHeader("Vary", "Origin");
            }
            writer.begin("text/event-stream");
            if (writer.isHead()) {
                return;
            }
            for (NodeConfig other : others) {
                threads.accept(new RemoteFeed(other.id(), other.httpToReach().orElseThrow(), stream));
            }
            stream.run(node, now -> stream.tellPast(history.message(self, now), path.equals(OWN)));
            throw new EOFException("The client has left.");
        } finally {
            remove(stream);
        }
    }

    private List<NodeConfig> others() {
        return surroundings.nodes().get().stream()
                .filter(other -> other.id() != self && other.http().isPresent())
                .toList();
    }

    /**
     * Adds the stream. Returns false if there are not enough threads for it. The first stream is always served, even if
     * it needs more threads than are allowed.
     */
    private synchronized boolean add(EventStream stream, int itsThreads) {
        int inUse = streams.values().stream().mapToInt(Integer::intValue).sum();
        if (inUse > 0 && inUse + itsThreads > threadsMax) {
            return false;
        }
        streams.put(stream, itsThreads);
        if (inUse == 0) {
            surroundings.watchRaft().accept((wallMillis, event) -> {
                String message = Json.of(new RaftEvent(self, wallMillis, event));
                streams.keySet().forEach(each -> each.onEvent(message));
            });
        }
        return true;
    }

    private synchronized void remove(EventStream stream) {
        stream.close();
        streams.remove(stream);
        if (streams.isEmpty()) {
            surroundings.watchRaft().accept(null);
        }
    }

    /**
     * Returns whether the page that wants to read the events comes from a node of this cluster. The page may come from
     * another node than this one: if the node that served a page has died, the page reads the events from one of the
     * other nodes.
     */
    private boolean isOfCluster(String origin) {
        return origin != null
                && surroundings.nodes().get().stream()
                        .flatMap(other -> other.httpToReach().stream())
                        .anyMatch(address -> isAt(origin, address));
    }

    private static boolean isAt(String origin, HostPort address) {
        try {
            String place = origin.replaceFirst("^http://", "");
            HostPort page = HostPort.of(place.matches(".*:\\d+") ? place : place + ":80");
            // A browser writes an IPv6 address in its shortest form, and the configuration may not.
            return page.toDial().equals(address.toDial())
                    || (address.isLoopback() && page.equals(new HostPort("localhost", address.port())));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
