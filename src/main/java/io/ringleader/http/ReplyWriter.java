package io.ringleader.http;

import com.sun.net.httpserver.HttpExchange;
import io.ringleader.loop.Clock;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Future;

/** Sends the reply to one request. If the client reads slowly, the calling thread waits. */
final class ReplyWriter {
    private static final long STUCK_NANOS = 30_000_000_000L;

    private final HttpExchange exchange;
    private final Future<?> request;
    private final Clock clock;
    /**
     * The time at which the last write was complete. Before the first write, this is the time of the request. If this
     * time is long ago, the client does not read.
     */
    private volatile long movedNanos;

    /** @param request the task that uses this writer */
    ReplyWriter(HttpExchange exchange, Future<?> request, Clock clock) {
        this.request = request;
        this.exchange = exchange;
        this.clock = clock;
        movedNanos = clock.monotonicNanos();
    }

    void send(HttpReply reply) throws IOException {
        sendHead(reply.status(), reply.type(), reply.body().length);
        if (!isHead()) {
            write(reply.body());
        }
    }

    /**
     * Begins a reply that ends when one side disconnects. Its header announces more bytes than will ever come.
     * Without a length, the server would send the reply in chunks. Programs that read the events from a plain
     * socket do not understand chunks.
     */
    void begin(String type) throws IOException {
        sendHead(200, type, Long.MAX_VALUE);
    }

    private void sendHead(int status, String type, long length) throws IOException {
        setHeader("Content-Type", type);
        setHeader("X-Content-Type-Options", "nosniff"); // a page of another site must not take this for a script
        setHeader("Cache-Control", "no-store");
        if (isHead()) {
            setHeader("Content-Length", Long.toString(length));
        }
        exchange.sendResponseHeaders(status, isHead() ? -1 : length);
    }

    void setHeader(String name, String value) {
        exchange.getResponseHeaders().set(name, value);
    }

    boolean isHead() {
        return exchange.getRequestMethod().equals("HEAD");
    }

    void write(byte[] bytes) throws IOException {
        OutputStream body = exchange.getResponseBody();
        body.write(bytes);
        body.flush(); // otherwise newer versions of Java collect many events before they send them
        movedNanos = clock.monotonicNanos();
    }

    /** Disconnects a client that has not read for half a minute. Any thread may call this. */
    void closeIfStuck() {
        if (clock.monotonicNanos() - movedNanos > STUCK_NANOS) {
            request.cancel(true); // the interrupt closes the socket. Closing the exchange would wait for the client
        }
    }
}
