package io.ringleader.proxy;

import io.ringleader.config.Schema;
import io.ringleader.loop.Clock;
import io.ringleader.memcached.Protocol;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import io.ringleader.node.session.ClientStats;
import io.ringleader.node.session.Departure;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A client that has connected before the proxy can serve. Its input stays in the buffer of the connection, until a session
 * takes over the connection or the command timeout is over.
 */
final class EarlyClient implements ConnectionHandler {
    /** Up to this much input, the connection is read, so that the proxy notices a client that gives up. */
    private static final int WATCHED_MAX_BYTES = 1 << 20;

    private static final long TIMEOUT_NANOS = Schema.COMMAND.fallback() * Clock.NANOS_PER_MILLI;

    private final Clock clock;
    private final Set<EarlyClient> all;
    private final ClientStats stats;
    private Connection connection;

    /** When the oldest unanswered input arrived. */
    private OptionalLong sinceNanos = OptionalLong.empty();

    /** The error for the present input; null while the input waits. */
    private String refusal;

    private boolean isEnding;
    private boolean endsWithQuit;

    /** @param all the open connections without a session; this object adds and removes itself */
    EarlyClient(Clock clock, Set<EarlyClient> all, ClientStats stats) {
        this.clock = clock;
        this.all = all;
        this.stats = stats;
    }

    @Override
    public void onOpen(Connection opened) {
        connection = opened;
        all.add(this);
    }

    @Override
    public int onBytes(ByteBuffer in) {
        if (refusal != null) {
            boolean mayGoOn = new RefusingHandler(refusal, stats).answer(in, connection);
            refusal = null;
            sinceNanos = OptionalLong.empty();
            if (!mayGoOn || isEnding) {
                connection.closeAfterOutput();
            }
        } else {
            sinceNanos = OptionalLong.of(sinceNanos.orElseGet(clock::monotonicNanos));
            endsWithQuit = Protocol.endsWithQuit(in);
            connection.setReading(in.remaining() <= WATCHED_MAX_BYTES);
        }
        return 0;
    }

    private boolean hasWaited(long nanos) {
        return sinceNanos.isPresent() && clock.monotonicNanos() - sinceNanos.getAsLong() >= nanos;
    }

    void refuseIfLate(Supplier<String> reason) {
        if (hasWaited(TIMEOUT_NANOS)) {
            refuse(reason.get());
        }
    }

    private void refuse(String reason) {
        refusal = reason;
        connection.setReading(false); // only a change makes the connection present its input again
        connection.setReading(true);
    }

    /** Refuses the waiting commands, and closes the connection. */
    void end(String reason) {
        isEnding = true;
        if (sinceNanos.isPresent()) {
            refuse(reason);
        } else {
            connection.closeAfterOutput();
        }
    }

    /** Lets a session serve the client, unless its commands are too old. */
    void handOver(ConnectionHandler session) {
        if (hasWaited(TIMEOUT_NANOS)) {
            end("this proxy was not ready in time");
        } else {
            connection.handOver(session);
        }
    }

    /** Drops the commands of a client that has given up, by the rule of {@link Departure}. */
    @Override
    public boolean onInputEnded() {
        isEnding = true;
        return sinceNanos.isPresent() && (endsWithQuit || !hasWaited(Departure.WAIT_NANOS));
    }

    @Override
    public void onOutputDrained() {
        // Nothing waits for room.
    }

    @Override
    public void onClosed(String reason) {
        all.remove(this);
    }
}
