package io.ringleader.http;

import io.ringleader.node.status.NodeFacts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends events to one client until the client disconnects. Each client has threads of its own. If a client reads
 * slowly, its threads wait, so this client gets fewer events, but other clients are not delayed. Any thread may use it.
 */
final class EventStream {
    /** If the client is another node, the line with the {@link History} of this node begins with this text. */
    static final String PAST = "past: ";

    private static final long TICK_MILLIS = 200;
    /**
     * The most events that may wait for the client. Further events are dropped. But five times a second, the client
     * also gets the current state of the node, which includes the effect of the dropped events.
     */
    private static final int EVENTS_MAX = 1_000;

    private final ReplyWriter writer;
    private final BlockingQueue<String> events = new ArrayBlockingQueue<>(EVENTS_MAX);
    private volatile boolean open = true;

    EventStream(ReplyWriter writer) {
        this.writer = writer;
    }

    /**
     * Sends the events and the state of this node five times a second, until the client disconnects.
     *
     * @param past sends the {@link History} of the node. Called once, at the beginning. Receives the state that was
     *     just sent to the client, or an empty {@link Optional} if the node has not answered in time
     */
    void run(SharedFacts<NodeFacts> node, Consumer<Optional<NodeFacts>> past) throws InterruptedException {
        LiveFeed feed = new LiveFeed();
        Optional<NodeFacts> now = node.await(TICK_MILLIS);
        now.map(feed::messages).ifPresent(messages -> messages.forEach(this::tell));
        past.accept(now);
        while (open) {
            for (String event = events.poll(); event != null; event = events.poll()) {
                tell(event);
            }
            node.await(TICK_MILLIS).map(feed::messages).ifPresent(messages -> messages.forEach(this::tell));
            TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
        }
    }

    /** Queues an event for {@link #run}. Does not wait. */
    void onEvent(String event) {
        events.offer(event);
    }

    /**
     * Sends a message to the client.
     *
     * @param message must not have line breaks; {@link Json} writes none
     */
    void tell(String message) {
        write("data: ", message);
    }

    /**
     * Sends the {@link History} of a node.
     *
     * @param toNode whether the client is another node, which passes the history on to its pages. Then the history is
     *     in the field {@link #PAST}
     */
    void tellPast(String message, boolean toNode) {
        write(toNode ? PAST : "data: ", message);
    }

    private synchronized void write(String field, String message) {
        try {
            writer.write((field + message + "\n\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException clientHasLeft) {
            open = false;
        }
    }

    boolean isOpen() {
        return open;
    }

    void close() {
        open = false;
    }
}
