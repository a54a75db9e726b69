package io.ringleader.proxy;

import io.ringleader.config.Schema;
import io.ringleader.gateway.session.AbandonDetector;
import io.ringleader.gateway.session.ClientSession;
import io.ringleader.gateway.session.ClientStats;
import io.ringleader.gateway.session.StopDetector;
import io.ringleader.loop.Clock;
import io.ringleader.memcached.InputPreview;
import io.ringleader.net.Connection;
import io.ringleader.net.ConnectionHandler;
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

    private InputPreview preview = new InputPreview();

    /** When the client began to wait for a write, by the clock that leaves out the pauses of this process. */
    private long writeNanos;

    private boolean isFull;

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
            preview = new InputPreview();
            sinceNanos = OptionalLong.empty();
            if (!mayGoOn || isEnding) {
                connection.closeAfterOutput();
            }
        } else {
            sinceNanos = OptionalLong.of(sinceNanos.orElseGet(clock::monotonicNanos));
            writeNanos = preview.awaitsWrite() ? writeNanos : awakeNanos();
            preview.read(in);
            isFull = in.remaining() > WATCHED_MAX_BYTES;
            connection.setReading(!isFull);
        }
        return 0;
    }

    /** Returns how long the client has waited for a write; 0 if the end of its input would not mean that it gives up. */
    private long waitedNanos() {
        return preview.awaitsWrite() && !preview.hasQuit() && isWatched() ? awakeNanos() - writeNanos : 0;
    }

    /** Returns whether the connection is read, so that the end of the input would arrive in time. */
    private boolean isWatched() {
        return !isFull && !connection.isWaitingForMemory();
    }

    private long awakeNanos() {
        return stops.awake.read(clock.monotonicNanos());
    }

    private boolean isLate() {
        return sinceNanos.isPresent() && clock.monotonicNanos() - sinceNanos.getAsLong() >= TIMEOUT_NANOS;
    }

    /** Refuses the commands if they are too old. While the connection is not read, restarts the wait for a write. */
    void tick(Supplier<String> reason) {
        if (!isWatched()) {
            writeNanos = awakeNanos();
        }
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
            session.continueWait(isEnding ? 0 : waitedNanos());
            connection.handOver(session);
        }
    }

    /** Drops the commands of a client that has given up, by the rule of {@link AbandonDetector}. */
    @Override
    public boolean onInputEnded() {
        isEnding = true;
        return sinceNanos.isPresent() && waitedNanos() < AbandonDetector.WAIT_NANOS;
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
