package io.ringleader.net.peer;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether this process may act as its node, if another process has the same node id. A pure state machine. Its
 * input are the replies of other nodes in handshakes: a node <em>objects</em> if it is connected to the other process,
 * and otherwise it <em>consents</em>.
 *
 * <pre>
 *   ACTIVE ----objection----&gt; WITHDRAWN ----objections last----&gt; REPLACED
 *      ^                          |                                  |
 *      +------the objecting node consents      only consent for 5 s--+
 * </pre>
 *
 * A process that is not active has no connections. It only asks the other nodes again and again.
 */
final class Claim {
    /**
     * A replaced process returns only when the other process has been gone for this long. Otherwise the replaced process
     * would take over whenever the other process restarts.
     */
    static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int NOBODY = 0;
    private static final long NEVER = Long.MAX_VALUE;

    enum State {
        ACTIVE,
        /** Another process seems to be the node. But that process may be dead: its connections may not have timed out yet. */
        WITHDRAWN,
        /** Another process is the node. */
        REPLACED,
        /** Another process is the node, and this process will not take its place even if that process ends. */
        BARRED
    }

    private final long livenessNanos;
    private State state = State.ACTIVE;
    /** Since when this process has been connected to at least one node. */
    private long connectedNanos;
    /** The node that has objected last; {@link #NOBODY} if no objection is in force. */
    private int objector = NOBODY;

    private long objectedNanos;
    /** For how long nodes have objected. */
    private long contestedNanos;
    /** The time of the first consent after the last objection. */
    private long consentNanos = NEVER;

    /** @param livenessNanos how long a connection to a dead process may stay open */
    Claim(long livenessNanos) {
        this.livenessNanos = livenessNanos;
    }

    State state() {
        return state;
    }

    /** Returns whether this process is active, and no node objects. Only then may it take a higher incarnation. */
    boolean isUndisputed(long nowNanos) {
        return state == State.ACTIVE && (objector == NOBODY || nowNanos - objectedNanos >= RETURN_NANOS);
    }

    /** Called at the end of each handshake in which this process has no other connection. */
    void onAlone(long nowNanos) {
        connectedNanos = nowNanos;
    }

    /**
     * Called when a node is connected to another process with the id of this process.
     *
     * <p>Suppose node 1 is connected to one process, and node 3 to the other process. Then one process must give way.
     * A process that has only just connected does so at once. If both have been connected for long, for example on
     * different sides of a cut network, the process with the lower incarnation gives way.
     *
     * @param isRivalNewer whether the other process has the higher incarnation
     * @param mayReturn whether this process may take the place of the other process when that process has gone
     */
    void onObjection(int node, boolean isRivalNewer, boolean mayReturn, long nowNanos) {
        // A long gap counts only partly. Suppose the objecting node stands still for a minute, and then objects once
        // more, because it has not yet noticed that the other process is dead.
        contestedNanos =
                objector == NOBODY ? 0 : contestedNanos + Math.min(nowNanos - objectedNanos, livenessNanos / 2);
        objector = node;
        objectedNanos = nowNanos;
        consentNanos = NEVER;
        boolean lasts = contestedNanos > 2 * livenessNanos;
        boolean isNewcomer = nowNanos - connectedNanos < 2 * livenessNanos;
        if (state == State.ACTIVE && (isNewcomer || (lasts && isRivalNewer))) {
            state = State.WITHDRAWN;
        }
        if (state == State.WITHDRAWN && lasts) {
            state = mayReturn ? State.REPLACED : State.BARRED;
        }
    }

    /**
     * Returns whether this process may declare the other process a clone. If so, this process no longer gives way at
     * once. Suppose both processes have just started, and each declares the other a clone: only one must be barred.
     */
    boolean insist(long nowNanos) {
        boolean insists = isUndisputed(nowNanos);
        if (insists) {
            connectedNanos = nowNanos - 2 * livenessNanos;
        }
        return insists;
    }

    /** Called when this process turns out to run on a copy of the other process's directory. */
    void bar() {
        state = State.BARRED;
    }

    /** Called when a node is connected to no other process with the id of this process. */
    void onConsent(int node, long nowNanos) {
        consentNanos = Math.min(consentNanos, nowNanos);
        boolean isFree = nowNanos - consentNanos >= RETURN_NANOS;
        boolean isRevoked = node == objector && state != State.REPLACED;
        if (state != State.BARRED && (isFree || isRevoked)) {
            objector = NOBODY;
            state = State.ACTIVE;
        }
    }
}
