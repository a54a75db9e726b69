package io.ringleader.raft;

import io.ringleader.raft.Message.PreVote;
import java.util.Set;

/**
 * Lets an {@link Election} end sooner after a tie, and on a slow network. These rules are not in the paper. They cannot harm
 * safety, because they only move timers, and refuse or forget preliminary votes (§5.6).
 */
final class ElectionTuning {
    static final String GOES_FIRST = "this node has the lower id and asked, too";
    /** A new leader waits at most this many election timeouts for its first replies. */
    private static final int FIRST_REPLY_TIMEOUTS_MAX = 10;

    private final RaftState state;

    // The sets of the election. This class never changes the votes.
    private final Set<Long> votes;
    private final Set<Long> refusals;
    private final Set<Long> preVotes;

    private long preVoteNanos;
    /** When the requests for votes have left this candidate, plus its pauses since then. */
    private long requestedNanos = Long.MIN_VALUE / 2;

    ElectionTuning(RaftState state, Set<Long> votes, Set<Long> refusals, Set<Long> preVotes) {
        this.state = state;
        this.votes = votes;
        this.refusals = refusals;
        this.preVotes = preVotes;
    }

    // ---- two nodes ask at the same time

    /** Called when this node asks for preliminary votes. */
    void onAsking(long nowNanos) {
        state.retryIfUrgent(nowNanos);
        preVoteNanos = nowNanos;
    }

    /** Returns whether this node wins a tie with the sender, and therefore refuses the pre-vote. */
    boolean goesFirst(PreVote request, boolean isAsking, long nowNanos) {
        return (isAsking && hasPriorityOver(request, nowNanos)) || breaksSlowTie(request, nowNanos);
    }

    /**
     * Returns whether this node, which asks for pre-votes, goes first. Suppose nodes 1 and 2 have equal logs
     * and send each other a PreVote at about the same time. If both granted it, both would start an election and split
     * the votes. So node 1, which has the lower id, refuses, and node 2 grants.
     *
     * <p>Node 1 refuses for one heartbeat interval only. Suppose node 1 cannot reach a majority: without this limit, it
     * would also keep node 2 from winning.
     */
    private boolean hasPriorityOver(PreVote request, long nowNanos) {
        return nowNanos - preVoteNanos < state.config.heartbeatNanos() && winsTie(request);
    }

    /**
     * Returns whether this candidate goes first because its election is slow. Random timeouts separate two candidates
     * only if a round trip is much shorter than a timeout (§5.6). Otherwise they split the votes again and again.
     *
     * <p>The refusal blocks no election: the sender's vote is enough for this candidate, and its timer still runs.
     */
    private boolean breaksSlowTie(PreVote request, long nowNanos) {
        return state.role() == Role.CANDIDATE
                && waitedNanos(nowNanos) >= state.config.electionTimeoutMinNanos()
                && nowNanos < state.electionDeadlineNanos()
                && winsTie(request)
                && isMajority(Set.of(state.self, request.from()));
    }

    private boolean winsTie(PreVote request) {
        return state.self < request.from()
                && request.term() == state.term() + 1
                && request.lastLogIndex() == state.log.lastIndex()
                && request.lastLogTerm() == state.log.lastTerm();
    }

    /** Delays this node's own election, so that the node that sent the PreVote can win first. */
    void yieldToOther(long nowNanos) {
        state.delayElectionOnce(nowNanos);
        preVotes.clear();
        if (state.role() == Role.PRE_CANDIDATE) {
            state.become(Role.FOLLOWER, HardState.NOBODY, "yields to another node");
        }
    }

    /** Called when this node has refused a pre-vote. If this node has the better chance, it campaigns at once. */
    void onRivalRefused(PreVote request, boolean isUpToDate, boolean isAsking, long nowNanos) {
        if (isBetterCandidate(request, isUpToDate, nowNanos)
                || (breaksSlowTie(request, nowNanos) && !isAsking && !isMajority(refusals))) {
            state.electionNoLaterThan(nowNanos);
        }
    }

    /** Returns whether this node should campaign at once in an urgent election, because the sender's log is older. */
    private boolean isBetterCandidate(PreVote request, boolean isUpToDate, long nowNanos) {
        return state.role() == Role.FOLLOWER
                && state.isUrgent(nowNanos)
                && request.term() > state.term()
                && !isUpToDate;
    }

    // ---- a candidate loses

    /**
     * Called when a voter has refused its vote. If this candidate can no longer win, for example because the votes were
     * split, it tries again after a short random delay, not after a full election timeout.
     */
    void countRefusal(long voter, long nowNanos) {
        boolean couldWin = canWin();
        boolean wasOutvoted = isMajority(refusals);
        refusals.add(voter);
        long roundTripNanos = waitedNanos(nowNanos);
        boolean isSlow =
                roundTripNanos >= state.config.electionTimeoutMinNanos() && roundTripNanos < firstReplyMaxNanos();
        if (isSlow && !wasOutvoted && isMajority(refusals)) {
            // The wait is limited, because a frozen voter looks like a long round trip.
            awaitWinner(nowNanos + Math.min(roundTripNanos / 2, state.config.electionTimeoutMaxNanos()));
        } else if (couldWin && !canWin()) {
            state.electionSoon(nowNanos);
        }
    }

    /**
     * Called when a majority has refused a slow candidate, so a rival has probably won. The candidate may have asked for pre-votes
     * meanwhile. It ignores them for now, because they would depose the winner before the winner's first message arrives.
     */
    private void awaitWinner(long untilNanos) {
        preVotes.clear();
        state.resetElectionTimer(untilNanos);
        state.electionSoon(untilNanos);
    }

    private boolean canWin() {
        return state.configuration().isMajority(voter -> !refusals.contains(voter));
    }

    private boolean isMajority(Set<Long> servers) {
        return state.configuration().isMajority(servers::contains);
    }

    // ---- a round trip takes longer than a timeout

    void onRequestsSent(long nowNanos) {
        requestedNanos = nowNanos;
    }

    /**
     * Called at a new leader. It waits twice as long for the first reply of a voter as it has waited for the votes.
     * Suppose a round trip takes longer than an election timeout: otherwise the winner of every election would step
     * down before its first reply arrives. If the votes took longer than the longest wait, they show an outage and not
     * a round trip, and the leader waits only for the usual timeout.
     */
    void awaitFirstReplies(long nowNanos) {
        long roundTripNanos = waitedNanos(nowNanos);
        if (roundTripNanos < firstReplyMaxNanos()) {
            long waitNanos = Math.min(2 * roundTripNanos, firstReplyMaxNanos());
            for (Progress follower : state.progress) {
                if (votes.contains(follower.server)) {
                    follower.extendFirstWait(Math.max(0, waitNanos - state.config.electionTimeoutMinNanos()));
                }
            }
        }
    }

    /** Returns for how long this candidate has waited for the votes of the other nodes. */
    private long waitedNanos(long nowNanos) {
        return votes.contains(state.self) ? nowNanos - requestedNanos : 0;
    }

    private long firstReplyMaxNanos() {
        return FIRST_REPLY_TIMEOUTS_MAX * state.config.electionTimeoutMinNanos();
    }

    /** A pause of this node is no part of a round trip. */
    void paused(long pausedNanos, long nowNanos) {
        requestedNanos += RaftState.pausedSince(requestedNanos, pausedNanos, nowNanos);
    }

    String describe(boolean isAsking, long nowNanos) {
        String election = state.role() == Role.CANDIDATE
                ? ", votes of " + votes + ", refused by " + refusals + ", waited "
                        + Math.min(firstReplyMaxNanos(), waitedNanos(nowNanos))
                : "";
        long askedNanos = Math.min(state.config.heartbeatNanos(), nowNanos - preVoteNanos);
        return election + (isAsking ? ", preliminary votes of " + preVotes + ", asked " + askedNanos : "");
    }
}
