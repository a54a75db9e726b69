package io.ringleader.raft;

/**
 * The role of a replica (§5.1, Figure 4). A pre-candidate asks whether it could win an election, before it raises the
 * term and disturbs the group (thesis §9.6).
 */
public enum Role {
    /** Answers the leader and the candidates. */
    FOLLOWER,
    /** Asks whether it could win an election. */
    PRE_CANDIDATE,
    /** Asks for votes. */
    CANDIDATE,
    /** Accepts proposals, and replicates its log. */
    LEADER
}
