package io.ringleader.gateway.session;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.mark.Marks;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the whole process has stood still for longer than a command may take, for example because somebody has
 * stopped it with SIGSTOP. Then this class closes all client connections, so that the node does not execute the old
 * commands that are still in the sockets, or wait for earlier commands. The clients have given up waiting for these
 * commands, and may have written newer values through other nodes. The old commands would overwrite the newer values.
 *
 * <p>This class does not notice that the whole machine was suspended, because the monotonic clock of Linux stands still
 * meanwhile. The wall clock goes on, but it also jumps when somebody corrects it. A healthy node must not close its
 * connections because of such a jump.
 *
 * <p>Some clients may have connected while the process stood still. The kernel keeps their connections, with the
 * commands that they have sent, until the process accepts them. So this class also closes the connections that send a
 * command during the first second after the stop.
 */
public final class StopDetector {
    private static final Logger log = LoggerFactory.getLogger(StopDetector.class);
    private static final long CHECK_INTERVAL_NANOS = 1_000_000_000L;
    /**
     * How long connections are closed after a stop. This is enough time to accept all connections that the kernel has
     * kept. There are at most about a thousand, and the loop accepts 64 of them in each turn.
     */
    private static final long CLOSING_NANOS = 1_000_000_000L;

    /** A connection whose commands may become too old. */
    public interface Client {
        /** Closes the connection immediately. The client gets no more replies, and its waiting commands have no effect. */
        void drop(String reason);
    }

    /** Leaves out all stops, even stops that are too short for this class. */
    public final AwakeClock awake;

    private final Loop loop;
    private final Clock clock;
    private final long commandTimeoutNanos;
    /** All open sessions; null before {@link #start} and after {@link #end}. */
    private Set<? extends Client> sessions;

    private long lastCheckNanos;
    /** Until this time, connections are closed because of the last stop. */
    private long closingUntilNanos;

    public StopDetector(Loop loop, Clock clock, long commandTimeoutNanos) {
        this.loop = loop;
        this.clock = clock;
        this.commandTimeoutNanos = commandTimeoutNanos;
        awake = new AwakeClock(loop, clock, AbandonDetector.WAIT_NANOS);
    }

    public void start(Set<? extends Client> open) {
        sessions = open;
        lastCheckNanos = clock.monotonicNanos();
        closingUntilNanos = lastCheckNanos;
        loop.schedule(CHECK_INTERVAL_NANOS, this::check);
    }

    public void end() {
        sessions = null;
    }

    private void check() {
        if (sessions == null) {
            return;
        }
        long nowNanos = clock.monotonicNanos();
        closeIfStopped(nowNanos);
        lastCheckNanos = nowNanos;
        loop.schedule(CHECK_INTERVAL_NANOS, this::check);
    }

    /**
     * Returns whether the process was stopped for too long, and has continued less than a second ago. If so, closes all
     * connections. Must be called before the node reads commands from a connection, and before it begins commands that
     * have waited, because these commands may be too old.
     */
    public boolean closeIfStopped(long nowNanos) {
        if (sessions == null) {
            return false;
        }
        long stoppedNanos = nowNanos - lastCheckNanos - CHECK_INTERVAL_NANOS;
        if (stoppedNanos >= commandTimeoutNanos) {
            lastCheckNanos = nowNanos;
            closingUntilNanos = nowNanos + CLOSING_NANOS;
            Marks.reached("a node notices that it was stopped");
            log.warn(
                    "This process did not run for {} ms. Commands that its {} clients have sent in the"
                            + " meantime are too old, so their connections are closed.",
                    stoppedNanos / Clock.NANOS_PER_MILLI,
                    sessions.size());
        }
        if (nowNanos - closingUntilNanos >= 0) {
            return false;
        }
        List.copyOf(sessions).forEach(session -> session.drop("the node did not run for a while"));
        return true;
    }
}
