package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.net.LogLimiter;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of clients. Connections beyond the limit are guests: they may log in and send commands without a
 * key, such as {@code stats} and {@code version}. So an operator can connect even when there are too many clients. When
 * a guest sends its first command with a key, or {@code flush_all}, it becomes a client if there is room by then.
 * Otherwise it is refused.
 *
 * <p>If clients must log in, a connection without a login keeps its place only as long as no other connection needs it.
 */
public final class ClientLimit {
    private static final Logger log = LoggerFactory.getLogger(ClientLimit.class);

    /**
     * Maximal number of guests, which are connections beyond the limit for clients. If another guest connects, an
     * old guest is disconnected. So idle guests cannot keep an operator out.
     */
    static final int GUESTS_MAX = 8;

    static final byte[] REFUSAL = "SERVER_ERROR too many open connections\r\n".getBytes(StandardCharsets.US_ASCII);

    /** If all places are taken, a new connection replaces a client that has not logged in for this long. */
    static final long LOGIN_NANOS = 2_000_000_000L;

    private static final long FIRST_PAUSE_NANOS = 200_000_000L;
    private static final int DOUBLINGS_MAX = 5;

    private static final int LOG_SECONDS = 10;

    private final long clientsMax;
    private final int ofBackupsMax;
    private final LogLimiter logLimiter = new LogLimiter(LOG_SECONDS * 1_000_000_000L);
    /** The clients that must still log in, oldest first, with the times at which they connected. */
    private final SequencedMap<OpenSession, Long> anonymous = new LinkedHashMap<>();

    private final Set<OpenSession> guests = new LinkedHashSet<>();

    /** The guests that belong to backups. They do not count towards {@link #GUESTS_MAX}. */
    private final Set<OpenSession> ofBackups = new HashSet<>();
    /** Sessions that were refused or have lost their place, but whose connections are still open. */
    private final Set<OpenSession> refused = new HashSet<>();

    private long clients;
    private long refusals;
    /**
     * Whether the node has logged a warning that there are too many clients. It logs the warning again only after the
     * number of clients has fallen to 90 % of the limit.
     */
    private boolean loggedFull;

    /** @param ofBackupsMax how many connections a backup needs at one node: one for each replica, and two for holds */
    public ClientLimit(long clientsMax, int ofBackupsMax) {
        this.ofBackupsMax = ofBackupsMax;
        this.clientsMax = clientsMax;
    }

    public void enter(OpenSession session, boolean mustLogIn, long nowNanos) {
        expect(clients <= clientsMax && anonymous.size() <= clients, "each client has one of the limited places");
        expect(guests.size() <= GUESTS_MAX + ofBackups.size(), "the number of guests is limited");
        audit(() -> guests.containsAll(ofBackups), "only guests have the places for backups");
        if (takePlace(LOGIN_NANOS, nowNanos)) {
            if (mustLogIn) {
                anonymous.put(session, nowNanos);
            }
            return;
        }
        guests.add(session);
        if (guests.size() - ofBackups.size() > GUESTS_MAX) {
            OpenSession evicted = guestToEvict();
            refuse(evicted);
            evicted.end(true);
        }
    }

    /**
     * A guest that has sent nothing goes first, so clients that keep reconnecting do not evict a running command. The
     * newer half of the guests stays, because their first command may be on its way.
     */
    private OpenSession guestToEvict() {
        List<OpenSession> older = guests.stream()
                .filter(guest -> !ofBackups.contains(guest))
                .limit(GUESTS_MAX / 2 + 1)
                .toList();
        return older.stream().filter(guest -> !guest.hasSent()).findFirst().orElse(older.getFirst());
    }

    /** Called when a session receives a command of a backup, which keeps a connection open for each replica. */
    void onBackup(OpenSession session) {
        if (guests.contains(session) && ofBackups.size() < ofBackupsMax) {
            ofBackups.add(session);
        }
    }

    /**
     * Called when a session receives a command with a key, or {@code flush_all}. If the session is a guest, it becomes
     * a client, or is refused if there are too many clients.
     */
    public void wantsData(OpenSession session, long nowNanos) {
        if (guests.isEmpty() || !guests.contains(session)) {
            return;
        }
        ofBackups.remove(session);
        if (takePlace(0, nowNanos)) { // this guest has logged in, if that is required
            guests.remove(session);
        } else {
            refuse(session);
        }
    }

    /**
     * Takes a free place, or the place of a client that has not logged in for this long. Returns false if it cannot.
     */
    private boolean takePlace(long loginNanos, long nowNanos) {
        if (clients < clientsMax) {
            clients++;
            return true;
        }
        OpenSession oldest = anonymous.isEmpty() ? null : anonymous.firstEntry().getKey();
        if (oldest == null || nowNanos - anonymous.get(oldest) < loginNanos) {
            return false;
        }
        anonymous.remove(oldest);
        refused.add(oldest);
        String reason = "It has not logged in, and another client needs its place.";
        report("Closing the connection of", oldest, reason, nowNanos);
        oldest.drop(reason);
        return true;
    }

    /** Returns how long the reply to a wrong password is delayed, after this many earlier failures of the connection. */
    static long loginPauseNanos(int failures) {
        return FIRST_PAUSE_NANOS << Math.min(failures, DOUBLINGS_MAX);
    }

    void onLogin(OpenSession session, boolean accepted, long nowNanos) {
        if (accepted) {
            anonymous.remove(session);
        } else {
            report("Refusing the login of", session, "The name or the password is wrong.", nowNanos);
        }
    }

    /**
     * Logs what happens to a connection, unless the same reason was logged recently, perhaps with other numbers.
     * Otherwise anybody who reaches the port could fill the log.
     */
    public void report(String action, OpenSession session, String reason, long nowNanos) {
        if (logLimiter.tryAcquire(reason.replaceAll("\\d+", ""), nowNanos)) {
            log.info(
                    "{} {}: {} This is logged at most every {} s.",
                    action,
                    session.state().remoteAddress(),
                    reason,
                    LOG_SECONDS);
        }
    }

    private void refuse(OpenSession guest) {
        guests.remove(guest);
        refused.add(guest);
        refusals++;
        guest.dismiss(REFUSAL);
        if (!loggedFull) {
            loggedFull = true;
            log.warn(
                    "{} clients are connected, and there may be no more: new connections are"
                            + " refused. \"stats conns\" lists the clients.",
                    clients);
        }
    }

    public void leave(OpenSession session) {
        anonymous.remove(session);
        ofBackups.remove(session);
        if (!guests.remove(session) && !refused.remove(session)) {
            clients--;
            expect(clients >= 0, "a client frees its place only once");
            loggedFull &= clients > clientsMax - clientsMax / 10;
        }
    }

    /** Returns how many connections were refused because there were too many clients. */
    public long refusals() {
        return refusals;
    }
}
