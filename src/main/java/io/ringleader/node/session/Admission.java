package io.ringleader.node.session;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of clients. Connections beyond the limit are guests: they may log in and send commands without a
 * key, such as {@code stats} and {@code version}. So an operator can connect even when there are too many clients. When
 * a guest sends its first command with a key, or {@code flush_all}, it becomes a client if there is room by then.
 * Otherwise it is refused.
 */
public final class Admission {
    private static final Logger log = LoggerFactory.getLogger(Admission.class);

    /**
     * Maximal number of guests, which are connections beyond the limit for clients. If another guest connects, the
     * oldest guest is disconnected. So idle guests cannot keep an operator out.
     */
    static final int GUESTS_MAX = 8;

    static final byte[] REFUSAL = "SERVER_ERROR too many open connections\r\n".getBytes(StandardCharsets.US_ASCII);

    private final long clientsMax;
    private final Set<ClientSession> guests = new LinkedHashSet<>();
    /** Guests that were refused, but whose connections are still open. */
    private final Set<ClientSession> refused = new HashSet<>();

    private long clients;
    private long refusals;
    /**
     * Whether the node has logged a warning that there are too many clients. It logs the warning again only after the
     * number of clients has fallen to 90 % of the limit.
     */
    private boolean loggedFull;

    public Admission(long clientsMax) {
        this.clientsMax = clientsMax;
    }

    void enter(ClientSession session) {
        if (clients < clientsMax) {
            clients++;
            return;
        }
        guests.add(session);
        if (guests.size() > GUESTS_MAX) {
            ClientSession oldest = guests.iterator().next();
            refuse(oldest);
            oldest.end(true);
        }
    }

    /**
     * Called when a session receives a command with a key, or {@code flush_all}. If the session is a guest, it becomes
     * a client, or is refused if there are too many clients.
     */
    void wantsData(ClientSession session) {
        if (guests.isEmpty() || !guests.contains(session)) {
            return;
        }
        if (clients < clientsMax) {
            guests.remove(session);
            clients++;
        } else {
            refuse(session);
        }
    }

    private void refuse(ClientSession guest) {
        guests.remove(guest);
        refused.add(guest);
        refusals++;
        guest.reply(REFUSAL);
        guest.quit();
        if (!loggedFull) {
            loggedFull = true;
            log.warn(
                    "{} clients are connected, and there may be no more: new connections are"
                            + " refused. \"stats conns\" lists the clients.",
                    clients);
        }
    }

    void leave(ClientSession session) {
        if (!guests.remove(session) && !refused.remove(session)) {
            clients--;
            loggedFull &= clients > clientsMax - clientsMax / 10;
        }
    }

    /** Returns how many connections were refused because there were too many clients. */
    public long refusals() {
        return refusals;
    }
}
