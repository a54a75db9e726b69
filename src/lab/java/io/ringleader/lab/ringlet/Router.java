package io.ringleader.lab.ringlet;

import io.ringleader.lab.ringlet.Command.Verb;
import io.ringleader.lab.ringlet.Request.WriteId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/**
 * Sends each command to a replica of its partition, and repeats it until a replica answers. The router is the "client"
 * of the paper (§8): it gives each write an id, by which {@link Sessions} recognizes the copies. It is thread-safe.
 */
final class Router {
    static final String OUTCOME_UNKNOWN = "SERVER_ERROR outcome unknown: no replica has answered in time";
    static final String UNAVAILABLE = "SERVER_ERROR no replica has answered in time";

    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** Takes a request to the replica at a node. If the future fails, the request may still take effect, even later. */
    interface Network {
        CompletableFuture<String> send(Node node, Request request);
    }

    private final Ring ring;
    private final Node self;
    private final Network network;
    private final Timer timer;
    private final Duration timeout;

    /** For each partition, the next id of each session that has no write in flight. */
    private final Map<Integer, Queue<WriteId>> idleSessions = new ConcurrentHashMap<>();

    /** For each partition, the node that has answered last, so that a dead node does not delay every request. */
    private final Map<Integer, Node> lastResponders = new ConcurrentHashMap<>();

    Router(Ring ring, Node self, Network network, Timer timer, Duration timeout) {
        this.ring = ring;
        this.self = self;
        this.network = network;
        this.timer = timer;
        this.timeout = timeout;
    }

    /** Returns the reply for the client, without its last line end. The future never fails. */
    CompletableFuture<String> execute(Command command) {
        if (command.isRead()) {
            return deliver(new Request(WriteId.NONE, command)).exceptionally(failure -> UNAVAILABLE);
        }
        return borrowSession(command).thenCompose(id -> write(id, command)).exceptionally(failure -> UNAVAILABLE);
    }

    /** A partition remembers only the last write of a session, so each write in flight needs a session of its own. */
    private CompletableFuture<WriteId> borrowSession(Command command) {
        WriteId idle = idleSessionsOf(command.partition()).poll();
        if (idle != null) {
            return CompletableFuture.completedFuture(idle);
        }
        // A copy of this request does no harm: it opens a second session, which nobody uses.
        Request open = new Request(WriteId.NONE, Command.of(Verb.OPEN_SESSION, command.key()));
        return deliver(open).thenApply(session -> new WriteId(Long.parseLong(session), 1));
    }

    /** Gives the session back after a reply. After a timeout, the write may still be in flight, so the session is dropped. */
    private CompletableFuture<String> write(WriteId id, Command command) {
        return deliver(new Request(id, command)).handle((reply, failure) -> {
            if (failure != null) {
                return OUTCOME_UNKNOWN;
            }
            if (!reply.equals(Sessions.EXPIRED)) {
                idleSessionsOf(command.partition()).add(id.next());
            }
            return reply;
        });
    }

    private Queue<WriteId> idleSessionsOf(int partition) {
        return idleSessions.computeIfAbsent(partition, _ -> new ConcurrentLinkedQueue<>());
    }

    private CompletableFuture<String> deliver(Request request) {
        int partition = request.command().partition();
        List<Node> nodes = ring.nodesOf(partition);
        Node first = lastResponders.getOrDefault(partition, nodes.contains(self) ? self : nodes.get(0));
        CompletableFuture<String> reply = new CompletableFuture<>();
        attempt(request, nodes, first, reply);
        return failAfter(timeout, reply);
    }

    /**
     * An attempt fails if the node is dead or slow, or if its replica knows no leader or no outcome. The router need not
     * know whether the attempt has taken effect, because the next attempt has the same id.
     */
    private void attempt(Request request, List<Node> nodes, Node node, CompletableFuture<String> reply) {
        CompletableFuture<String> answer = network.send(node, request);
        // The answer counts even if the next attempt has begun. Otherwise a slow disk would fail every attempt.
        answer.thenAccept(text -> {
            lastResponders.put(request.command().partition(), node);
            reply.complete(text);
        });
        failAfter(ATTEMPT_TIMEOUT, answer.copy()).whenComplete((text, failure) -> {
            if (failure != null && !reply.isDone()) {
                Node next = nodes.get((nodes.indexOf(node) + 1) % nodes.size());
                timer.after(PAUSE, () -> attempt(request, nodes, next, reply));
            }
        });
    }

    private CompletableFuture<String> failAfter(Duration limit, CompletableFuture<String> future) {
        Future<?> alarm = timer.after(limit, () -> future.completeExceptionally(new TimeoutException()));
        return future.whenComplete((text, failure) -> alarm.cancel(false));
    }
}
