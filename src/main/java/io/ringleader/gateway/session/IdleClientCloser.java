package io.ringleader.gateway.session;

import io.ringleader.loop.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Closes the connections of clients that have sent nothing for some time. Suppose a client vanishes without closing its
 * connection. Without this class, the connection would stay open until the keepalive of TCP notices it, usually after
 * more than two hours. A client that waits for a reply, or uses {@code watch}, is not idle.
 */
final class IdleClientCloser {
    /**
     * How often the clients are checked during one idle timeout. An idle client is disconnected at the next check, so
     * at most a tenth of the timeout too late.
     */
    private static final int CHECKS = 10;

    private final ClientServices services;
    private final long idleNanos;
    /**
     * For each session, the time when the session last had an unanswered command or used {@code watch}. The idle time
     * of the session is counted from then on.
     */
    private Map<OpenSession, Long> lastBusyNanos = new HashMap<>();
    /**
     * The idle sessions that were told to end, but are still open. A connection stays open for up to a second if the
     * client does not close its end.
     */
    private final Set<OpenSession> ending = new HashSet<>();

    IdleClientCloser(ClientServices services, long idleMillis) {
        this.services = services;
        idleNanos = idleMillis * Clock.NANOS_PER_MILLI;
    }

    void start() {
        services.loop().schedule(Math.max(Clock.NANOS_PER_MILLI, idleNanos / CHECKS), this::check);
    }

    private void check() {
        long nowNanos = services.clock().monotonicNanos();
        Map<OpenSession, Long> busy = new HashMap<>();
        ending.retainAll(services.sessions());
        for (OpenSession session : List.copyOf(services.sessions())) {
            SessionState state = session.state();
            Long seen = state.watching() || state.owing() ? Long.valueOf(nowNanos) : lastBusyNanos.get(session);
            long sinceNanos = nowNanos - state.lastCommandNanos();
            long quietNanos = seen == null ? sinceNanos : Math.min(sinceNanos, nowNanos - seen);
            if (quietNanos >= idleNanos && ending.add(session)) {
                services.stats().onIdleKick();
                session.end(true);
            } else if (seen != null) {
                busy.put(session, seen);
            }
        }
        lastBusyNanos = busy;
        start();
    }
}
