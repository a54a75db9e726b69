package io.ringleader.raft;

/**
 * Finds the read index from a {@link TermReport}, in a group of three voters. The leader and one follower are a
 * majority. Suppose one of them reports the leader's term, and the receiver is still in this term. Then no newer leader
 * had been elected at the time of the report (§5.2). So the leader's commit index is a read index for all reads that
 * had arrived by then (thesis §6.4).
 */
final class ReportedReads {
    private static final int VOTERS = 3;

    private final RaftState state;

    ReportedReads(RaftState state) {
        this.state = state;
    }

    /** Returns whether this replica is one of three voters, and neither the voters nor the leader are changing. */
    boolean arePossible() {
        Configuration newest = state.configuration();
        return newest.voters().size() == VOTERS
                && !newest.isJoint()
                && state.log.configurationIndex() <= state.commitIndex()
                && state.isVoter()
                && state.leader() != HardState.NOBODY
                // A new leader does not know what is committed until it has committed an entry of its term (§8).
                && state.log.term(state.commitIndex()) == state.term();
    }

    TermReport reportTo(long asker) {
        return new TermReport(state.self, asker, state.term(), leadersIndexWith(asker));
    }

    /** Returns the read index that the report proves, or {@link TermReport#NONE}. */
    long readIndex(TermReport report) {
        if (report.term() != state.term() || report.to() != state.self) {
            return TermReport.NONE;
        }
        return state.isLeader() ? leadersIndexWith(report.from()) : report.readIndex();
    }

    /** Only the leader decides whether both are a majority, because the follower's configuration may be out of date. */
    private long leadersIndexWith(long follower) {
        boolean isOtherVoter = follower != state.self && state.configuration().names(follower);
        return state.isLeader() && isOtherVoter && arePossible() ? state.commitIndex() : TermReport.NONE;
    }
}
