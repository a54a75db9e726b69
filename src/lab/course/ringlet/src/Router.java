import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Stage 3: sends each command to a replica of its partition, and repeats it until a replica answers. One thread calls
 * execute, completes the futures of the network, and runs the tasks of the timer. So you need no locks, but you must
 * never wait. This draft makes one attempt at one node, and opens a session for each write.
 */
final class Router {
    /** Tells the client that its write may or may not take effect. */
    static final String OUTCOME_UNKNOWN = "SERVER_ERROR outcome unknown: no replica has answered in time";

    /** Tells the client that its command has changed nothing, and never will. */
    static final String UNAVAILABLE = "SERVER_ERROR no replica has answered in time";

    /**
     * Takes a request to the replica at a node. The future may complete late, or never. If it fails, the request may
     * still take effect, even later.
     */
    interface Network {
        CompletableFuture<String> send(Node node, Request request);
    }

    private final Ring ring;
    private final Node self;
    private final Network network;
    private final Timer timer;
    private final Duration timeout;

    Router(Ring ring, Node self, Network network, Timer timer, Duration timeout) {
        this.ring = ring;
        this.self = self;
        this.network = network;
        this.timer = timer;
        this.timeout = timeout;
    }

    /** Returns at once. The future gets the reply for the client, and never fails. */
    CompletableFuture<String> execute(Command command) {
        // TODO Stage 3
        Node node = ring.nodesOf(command.partition()).get(0);
        if (command.isRead()) {
            return network.send(node, new Request(Request.WriteId.NONE, command))
                    .exceptionally(failure -> UNAVAILABLE);
        }
        Request open = new Request(Request.WriteId.NONE, Command.of(Command.Verb.OPEN_SESSION, command.key()));
        return network.send(node, open)
                .thenApply(session -> new Request.WriteId(Long.parseLong(session), 1))
                .thenCompose(id -> network.send(node, new Request(id, command)))
                .exceptionally(failure -> OUTCOME_UNKNOWN);
    }
}
