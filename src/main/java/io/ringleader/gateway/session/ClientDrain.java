package io.ringleader.gateway.session;

import io.ringleader.gateway.session.OpenSession.Rest;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.net.Network;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes client connections before a node or a proxy stops: accepts no new connections, and closes each connection as soon
 * as all input that has arrived is executed and answered. Suppose a job sends writes with {@code noreply}, and ends right
 * before the stop. Its writes may still be in the kernel, and the job would never learn that they were dropped.
 */
public final class ClientDrain {
    private static final Logger log = LoggerFactory.getLogger(ClientDrain.class);
    private static final long CHECK_INTERVAL_NANOS = 5_000_000L;
    /**
     * Before the node stops, it waits until the clients have closed their ends of the connections, too. But it does not
     * wait for a client that has received all its replies and has sent nothing for this long. Such a client notices
     * later that its connection is closed. The node also waits only this long for more bytes of an incomplete request.
     */
    private static final long SILENT_NANOS = 1_000_000_000L;

    private final Loop loop;
    private final Clock clock;
    private final Network network;
    private final Set<OpenSession> sessions;
    /**
     * Whether all transactions of this gateway have ended, and all their partitions know the outcome. If it stopped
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

    /** How many clients have sent input that is not executed. */
    private int cutOff;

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
        List.copyOf(sessions).forEach(OpenSession::drain);
        loop.schedule(CHECK_INTERVAL_NANOS, this::check);
    }

    private void check() {
        long nowNanos = clock.monotonicNanos();
        int waitedFor = 0;
        for (OpenSession session : List.copyOf(sessions)) {
            waitedFor += advance(session, nowNanos) ? 1 : 0;
        }
        if (nowNanos < deadlineNanos && (waitedFor > 0 || !transactionsEnded.getAsBoolean())) {
            loop.schedule(CHECK_INTERVAL_NANOS, this::check);
            return;
        }
        if (cutOff > 0) {
            log.warn(
                    "The stop has dropped input of {} clients: they sent more than there was time for, or did not finish a request.",
                    cutOff);
        }
        if (waitedFor > 0) {
            log.warn("{} clients still had unanswered commands or sent new ones when the time was up.", waitedFor);
        }
        done.run();
    }

    /** Ends the session if its time has come. Returns whether the stop must wait for its client. */
    private boolean advance(OpenSession session, long nowNanos) {
        session.drain();
        SessionState state = session.state();
        boolean isActive = state.owing() || nowNanos - state.lastCommandNanos() < SILENT_NANOS;
        if (isActive && nowNanos < stopReadingNanos) {
            return true;
        }
        Rest rest = session.rest();
        if (rest == Rest.UNREAD && nowNanos < stopReadingNanos) {
            return true;
        }
        if (isActive || rest != Rest.NONE) {
            cutOff += rest == Rest.NONE ? 0 : 1;
            session.end(true);
        }
        return isActive;
    }
}
