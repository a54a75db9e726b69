package io.ringleader.node.replica;

import io.ringleader.raft.Effects;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Role;

/** When a group last got a new leader and why there was an election, as far as this node knows. */
public final class LastElection {
    private long term;
    private long wallMillis;
    private long count;
    private String reason = "";
    /** Why this node campaigns; null if it does not campaign. */
    private String cause;

    void onRoleChange(Effects.RoleChange change, long nowMillis) {
        switch (change.role()) {
            case PRE_CANDIDATE -> cause = change.reason();
            // If this node began with a PreVote, the cause is known already. But after a transfer of the leadership,
            // there was no PreVote, so use the reason of this change.
            case CANDIDATE -> cause = cause == null ? change.reason() : cause;
            case LEADER -> elected(change, cause == null ? change.reason() : cause, nowMillis);
            case FOLLOWER -> {
                cause = null;
                if (change.leader() != HardState.NOBODY) {
                    elected(change, change.reason(), nowMillis);
                }
            }
        }
        if (change.role() == Role.LEADER) {
            cause = null;
        }
    }

    private void elected(Effects.RoleChange change, String why, long nowMillis) {
        if (change.term() > term) {
            term = change.term();
            count++;
            wallMillis = nowMillis;
            reason = why;
        }
    }

    /** Wall clock of this node at the last election; 0 if there was no election since the node started. */
    public long wallMillis() {
        return wallMillis;
    }

    /** Returns how many elections this node has seen since it started. */
    public long count() {
        return count;
    }

    /** Why the last election took place; empty if there was none since this node started. */
    public String reason() {
        return reason;
    }
}
