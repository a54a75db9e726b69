package io.ringleader.driver;

import io.ringleader.raft.HardState;

/** Says why a request to a {@link Replica} has no result, and whether the request may still take effect. */
public final class RequestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Only after {@link #UNKNOWN} may a request take effect. */
    public enum Reason {
        /** Send the request to the {@linkplain RequestException#leader leader}. */
        NOT_LEADER,
        /** The replica is overloaded, behind, stopped or has lost its leader. Try again, perhaps at another replica. */
        TRY_AGAIN,
        /** The request has taken effect, will take effect later, or never will. */
        UNKNOWN
    }

    /** See {@link #reason}. */
    private final Reason reason;

    /** See {@link #leader}. */
    private final long leader;

    private RequestException(Reason reason, long leader, String message) {
        super(message, null, false, false);
        this.reason = reason;
        this.leader = leader;
    }

    static RequestException notLeader(long leader) {
        String hint = leader == HardState.NOBODY ? "Try again after the election." : "Ask replica " + leader + ".";
        return new RequestException(Reason.NOT_LEADER, leader, "This replica does not lead. " + hint);
    }

    static RequestException tryAgain(String why) {
        return new RequestException(Reason.TRY_AGAIN, HardState.NOBODY, "The request has no effect: " + why + ".");
    }

    static RequestException unknown(String why) {
        return new RequestException(Reason.UNKNOWN, HardState.NOBODY, "The outcome is unknown: " + why + ".");
    }

    /** Returns what the caller can do next. */
    public Reason reason() {
        return reason;
    }

    /** For {@link Reason#NOT_LEADER}, returns the id of the leader. Returns 0 if the replica knows no leader. */
    public long leader() {
        return leader;
    }
}
