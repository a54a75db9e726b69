package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.routing.Router;
import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import java.util.List;
import java.util.Set;

/**
 * Keeps the clients of a proxy waiting during a repartition. The sessions still read commands and write replies, but begin no
 * command. When the commands in flight have ended, the gateway is <i>quiet</i>: it has nothing to repeat, so it may change its
 * cluster. Open and waiting transactions have only keys and cas ids, which stay valid.
 */
public final class ClientPause {
    /** Tells the simulator that waiting commands get more time, see {@link CommandDeadline}. */
    public static final String END_MARK = "the pause of a repartition ends";

    private final Set<OpenSession> sessions;
    private final Router router;
    private final ClientTransactions transactions;
    private final Clock clock;

    private boolean isOn;
    private boolean isQuiet;
    private long beganNanos;
    /** The length of all pauses that have ended. */
    private long pausedNanos;

    public ClientPause(Set<OpenSession> sessions, Router router, ClientTransactions transactions, Clock clock) {
        this.clock = clock;
        this.sessions = sessions;
        this.router = router;
        this.transactions = transactions;
    }

    public boolean isOn() {
        return isOn;
    }

    /** Converts the present time to a clock that stands still during each pause. */
    long servingNanos(long nowNanos) {
        return (isOn ? beganNanos : nowNanos) - pausedNanos;
    }

    public void begin() {
        beganNanos = clock.monotonicNanos();
        isOn = true;
        transactions.waiters.pause();
    }

    /**
     * Returns whether the gateway is quiet. It then stays quiet until the pause ends, because the router only gets commands whose
     * results nobody needs, such as the reads of {@code Readiness}.
     */
    public boolean checkQuiet() {
        isQuiet |= isOn && router.isIdle() && transactions.coordinator.isIdle() && !transactions.holds.isPolling();
        return isQuiet;
    }

    /** Finds the partitions of all waiting commands again. Called when the router has entered the next cluster. */
    public void reroute() {
        require(isQuiet, "a proxy changes its cluster only while it is paused and quiet");
        sessions.forEach(OpenSession::reroute);
        transactions.waiters.reroute();
    }

    public void end() {
        Marks.reached(END_MARK);
        pausedNanos += clock.monotonicNanos() - beganNanos;
        isOn = false;
        isQuiet = false;
        transactions.waiters.resume();
        List.copyOf(sessions).forEach(OpenSession::resume);
    }
}
