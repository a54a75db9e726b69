package io.ringleader.store;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.store.command.SessionNumbers;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The sessions of one partition, by which it applies each batch only once (thesis §6.3).
 *
 * <p>A node is two <em>senders</em>: one for plain writes, and one for the entries of transactions. A sender has up to
 * {@link SessionNumbers#CHANNELS} batches in flight, each in a {@link Session} of its own. All sessions of a sender share one sequence
 * of numbers, and their batches may be applied in any order.
 */
public final class Sessions {

    /**
     * A batch is stale if its sender has used a number that is at least this much higher. So a sender can fence off its
     * batches with an unknown outcome in all channels: it skips this many numbers.
     */
    public static final long FENCE = 1L << 32;

    private final SortedMap<Integer, Session> byNumber = new TreeMap<>();

    /** By sender: its session with the newest batch. */
    private final Map<Integer, Session> newest = new HashMap<>();

    /** Returns the remembered results if this is the last batch that the session has applied; otherwise null. */
    byte[] resultsOf(int number, long incarnation, long sequence) {
        Session last = byNumber.get(number);
        return last != null && last.incarnation() == incarnation && last.sequence() == sequence ? last.results() : null;
    }

    /** Returns whether the sender has given up this batch, because it has restarted or has sent a later batch. */
    boolean isStale(int number, long incarnation, long sequence) {
        Session ofSender = newest.get(SessionNumbers.senderOf(number));
        if (ofSender == null || incarnation != ofSender.incarnation()) {
            return ofSender != null && incarnation < ofSender.incarnation();
        }
        Session last = byNumber.get(number);
        boolean isReplaced = last != null && last.incarnation() == incarnation && sequence < last.sequence();
        return isReplaced || ofSender.sequence() - sequence >= FENCE;
    }

    void put(Session session) {
        Session last = byNumber.put(session.node(), session);
        expect(last == null || isNewer(session, last), "a session applies each batch once, and in order");
        expect(last == null || session.incarnation() >= incarnationOf(session.node()), "a restart ends all sessions");
        newest.merge(SessionNumbers.senderOf(session.node()), session, (a, b) -> isNewer(a, b) ? a : b);
    }

    private static boolean isNewer(Session a, Session b) {
        return a.incarnation() == b.incarnation() ? a.sequence() > b.sequence() : a.incarnation() > b.incarnation();
    }

    /** Returns the highest incarnation of the session's sender; 0 if it has sent nothing yet. */
    long incarnationOf(int number) {
        Session ofSender = newest.get(SessionNumbers.senderOf(number));
        return ofSender == null ? 0 : ofSender.incarnation();
    }

    /** In ascending order of their numbers. */
    Collection<Session> all() {
        return byNumber.values();
    }
}
