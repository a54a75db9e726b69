package io.ringleader.proxy;

import io.ringleader.config.Schema;
import io.ringleader.loop.Clock;
import io.ringleader.memcached.QuitSearch;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
import io.ringleader.node.session.ClientSession;
import io.ringleader.node.session.ClientStats;
import io.ringleader.node.session.StopDetector;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A client that has connected before the proxy can serve. Its input stays in the buffer of the connection, until a session
 * takes over the connection or the command timeout is over.
 */
final class EarlyClient implements ConnectionHandler, StopDetector.Client {
    /** Up to this much input, the connection is read, so that the proxy notices a client that gives up. */
    private static final int WATCHED_MAX_BYTES = 1 << 20;

    static final long TIMEOUT_NANOS = Schema.COMMAND.fallback() * Clock.NANOS_PER_MILLI;

    private final Clock clock;
    private final StopDetector stops;
    private final Set<EarlyClient> all;
    private final ClientStats stats;
    private Connection connection;

    /** When the oldest unanswered input arrived. */
    private OptionalLong sinceNanos = OptionalLong.empty();

    /** The error for the present input; null while the input waits. */
    private String refusal;

    private boolean isEnding;

    /** False after a {@code quit}, and if the end of the input cannot arrive because the connection is not read. */
    private boolean mayGiveUp;

    // When the oldest unanswered input arrived and when the input ended, without the pauses of this process
    private long sinceAwakeNanos;
    private OptionalLong endAwakeNanos = OptionalLong.empty();

    /** @param all the open connections without a session; this object adds and removes itself */
    EarlyClient(Clock clock, StopDetector stops, Set<EarlyClient> all, ClientStats stats) {
        this.clock = clock;
        this.stops = stops;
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
        if (stops.closeIfStopped(clock.monotonicNanos())) {
            return 0;
        }
        if (refusal != null) {
            boolean mayGoOn = new RefusingHandler(refusal, stats).answer(in, connection);
            refusal = null;
            sinceNanos = OptionalLong.empty();
            if (!mayGoOn || isEnding) {
                connection.closeAfterOutput();
            }
        } else {
            if (sinceNanos.isEmpty()) {
                sinceNanos = OptionalLong.of(clock.monotonicNanos());
                sinceAwakeNanos = awakeNanos();
            }
            boolean isWatched = in.remaining() <= WATCHED_MAX_BYTES;
            mayGiveUp = isWatched && !QuitSearch.endsWithQuit(in);
            connection.setReading(isWatched);
        }
        return 0;
    }

    private long awakeNanos() {
        return stops.awake.read(clock.monotonicNanos());
    }

    private boolean isLate() {
        return sinceNanos.isPresent() && clock.monotonicNanos() - sinceNanos.getAsLong() >= TIMEOUT_NANOS;
    }

    void refuseIfLate(Supplier<String> reason) {
        if (isLate()) {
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
    void handOver(ClientSession session) {
        if (isLate()) {
            end("this proxy was not ready in time");
        } else {
            long waitedNanos = endAwakeNanos.orElseGet(this::awakeNanos) - sinceAwakeNanos;
            session.continueWait(sinceNanos.isPresent() && mayGiveUp ? waitedNanos : 0, endAwakeNanos.isPresent());
            connection.handOver(session);
        }
    }

    /** Keeps the commands, because the session decides whether their client has given up. */
    @Override
    public boolean onInputEnded() {
        isEnding = true;
        endAwakeNanos = OptionalLong.of(awakeNanos());
        return sinceNanos.isPresent();
    }

    @Override
    public void drop(String reason) {
        connection.close(reason);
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
