package io.ringleader.node.session;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.net.Network;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes client connections before the node stops: accepts no new connections, and closes each connection as soon as
 * all its commands are answered.
 */
public final class ClientDrain {
    private static final Logger log = LoggerFactory.getLogger(ClientDrain.class);
    private static final long CHECK_INTERVAL_NANOS = 5_000_000L;
    /**
     * Before the node stops, it waits until the clients have closed their ends of the connections, too. But it does not
     * wait for a client that has received all its replies and has sent nothing for this long. Such a client notices
     * later that its connection is closed.
     */
    private static final long SILENT_NANOS = 1_000_000_000L;

    private final Loop loop;
    private final Clock clock;
    private final Network network;
    private final Set<OpenSession> sessions;
    /**
     * Whether all transactions of this node have ended, and all their partitions know the outcome. If the node stopped
     * before that, the keys of these transactions would stay locked for a while.
     */
    private final BooleanSupplier transactionsEnded;

    private final long deadlineNanos;
    private final Runnable done;
    /**
     * When the node stops reading commands: halfway to the deadline. Otherwise a client that always sends new commands
     * would never be disconnected.
     */
    private long stopReadingNanos;

    private boolean stoppedReading;

    /**
     * @param done called once: when the node need not wait for any client and all transactions have ended, or when the
     *     deadline has passed
     */
    public ClientDrain(
            ClientServices services,
            Network network,
            BooleanSupplier transactionsEnded,
            long deadlineNanos,
            Runnable done) {
        loop = services.loop();
        clock = services.clock();
        sessions = services.sessions();
        this.network = network;
        this.transactionsEnded = transactionsEnded;
        this.deadlineNanos = deadlineNanos;
        this.done = done;
    }

    public void begin() {
        long nowNanos = clock.monotonicNanos();
        stopReadingNanos = nowNanos + Math.max(0, deadlineNanos - nowNanos) / 2;
        network.stopListening();
        List.copyOf(sessions).forEach(session -> session.end(false));
        loop.schedule(CHECK_INTERVAL_NANOS, this::check);
    }

    private void check() {
        long nowNanos = clock.monotonicNanos();
        long waitedFor = sessions.stream()
                .map(OpenSession::state)
                .filter(state -> state.owing() || nowNanos - state.lastCommandNanos() < SILENT_NANOS)
                .count();
        if ((waitedFor == 0 && transactionsEnded.getAsBoolean()) || nowNanos >= deadlineNanos) {
            if (waitedFor > 0) {
                log.warn("{} clients still had unanswered commands or sent new ones when the time was up.", waitedFor);
            }
            done.run();
            return;
        }
        if (!stoppedReading && nowNanos >= stopReadingNanos) {
            stoppedReading = true;
            List.copyOf(sessions).forEach(session -> session.end(true));
        }
        loop.schedule(CHECK_INTERVAL_NANOS, this::check);
    }
}
