package io.ringleader.store;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The sessions of one partition, by which it applies each batch only once (thesis §6.3).
 *
 * <p>A node is two <em>senders</em>: one for plain writes, and one for the entries of transactions. A sender has up to
 * {@link #CHANNELS} batches in flight, each in a {@link Session} of its own. All sessions of a sender share one sequence
 * of numbers, and their batches may be applied in any order. These are the bits of a session's number:
 *
 * <pre>
 *  0 to 15  the id of the node
 * 16        set for transactions
 * 17 to 19  the channel. Releases before 0.5.0 know only channel 0
 * </pre>
 */
public final class Sessions {
    public static final int CHANNELS = 8;

    /**
     * A batch is stale if its sender has used a number that is at least this much higher. So a sender can fence off its
     * batches with an unknown outcome in all channels: it skips this many numbers.
     */
    public static final long FENCE = 1L << 32;

    private static final int CHANNEL_SHIFT = 17;

    private final SortedMap<Integer, Session> byNumber = new TreeMap<>();

    /** By sender: its session with the newest batch. */
    private final Map<Integer, Session> newest = new HashMap<>();

    public static int number(int node, boolean ofTransactions, int channel) {
        return (channel << CHANNEL_SHIFT) + (ofTransactions ? CommandBatch.TRANSACTION_SESSIONS : 0) + node;
    }

    static boolean isLegal(int number) {
        return (number >>> CHANNEL_SHIFT) < CHANNELS && (number & CommandBatch.MAX_SESSION_NODE) != 0;
    }

    static boolean isOfTransactions(int number) {
        return (number & CommandBatch.TRANSACTION_SESSIONS) != 0;
    }

    static int senderOf(int number) {
        return number & ((1 << CHANNEL_SHIFT) - 1);
    }

    /** Returns the remembered results if this is the last batch that the session has applied; otherwise null. */
    byte[] resultsOf(int number, long incarnation, long sequence) {
        Session last = byNumber.get(number);
        return last != null && last.incarnation() == incarnation && last.sequence() == sequence ? last.results() : null;
    }

    /** Returns whether the sender has given up this batch, because it has restarted or has sent a later batch. */
    boolean isStale(int number, long incarnation, long sequence) {
        Session ofSender = newest.get(senderOf(number));
        if (ofSender == null || incarnation != ofSender.incarnation()) {
            return ofSender != null && incarnation < ofSender.incarnation();
        }
        Session last = byNumber.get(number);
        boolean isReplaced = last != null && last.incarnation() == incarnation && sequence < last.sequence();
        return isReplaced || ofSender.sequence() - sequence >= FENCE;
    }

    void put(Session session) {
        byNumber.put(session.node(), session);
        newest.merge(senderOf(session.node()), session, Sessions::newer);
    }

    private static Session newer(Session a, Session b) {
        boolean isFirst =
                a.incarnation() == b.incarnation() ? a.sequence() > b.sequence() : a.incarnation() > b.incarnation();
        return isFirst ? a : b;
    }

    /** Returns the highest incarnation of the session's sender; 0 if it has sent nothing yet. */
    long incarnationOf(int number) {
        Session ofSender = newest.get(senderOf(number));
        return ofSender == null ? 0 : ofSender.incarnation();
    }

    /** In ascending order of their numbers. */
    Collection<Session> all() {
        return byNumber.values();
    }
}
