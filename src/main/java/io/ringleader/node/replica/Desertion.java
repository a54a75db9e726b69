package io.ringleader.node.replica;

import io.ringleader.gateway.ServerIds;
import io.ringleader.mark.Marks;
import io.ringleader.node.replica.LeaderRule.Fitness;
import io.ringleader.node.replica.LeaderRule.Voter;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Message;
import io.ringleader.raft.Raft;
import java.util.List;

/**
 * Lets one follower treat a leader that {@linkplain SlowNodes limps} as if its process had ended: the follower ignores the leader,
 * and holds an {@link EarlyElection}. A transfer would need several trips over the slow links, and block writes meanwhile. For
 * Raft, a desertion is only a loss of messages.
 */
final class Desertion {
    /** Enough for an election by the timers, which leases require. */
    private static final int IGNORED_TIMEOUTS = 4;

    private static final int USUAL_MEMORY_TIMEOUTS = 120;
    private static final int TERRIBLE_MEMORY_TIMEOUTS = 20;

    private final PartitionGroup group;
    private final Raft raft;
    private final HealthReports health;
    private final EarlyElection earlyElection;
    private final long timeoutNanos;
    private final DesertionBackoff usual;
    /** Lags of an election timeout or more have their own pause, because clients cannot wait until the usual pause ends. */
    private final DesertionBackoff terrible;

    private long leader = HardState.NOBODY;
    private long term;
    private long untilNanos = Long.MIN_VALUE;
    /** The last leader that has limped. */
    private int limped = ServerIds.NO_NODE;
    /** Whether another node has led since {@link #limped}, without limping. */
    private boolean hadSoundSuccessor;

    Desertion(PartitionGroup group, HealthReports health, EarlyElection earlyElection, RaftTimes times) {
        this.group = group;
        this.raft = group.raft;
        this.health = health;
        this.earlyElection = earlyElection;
        timeoutNanos = times.electionTimeoutMinNanos();
        usual = new DesertionBackoff(timeoutNanos, USUAL_MEMORY_TIMEOUTS);
        terrible = new DesertionBackoff(timeoutNanos, TERRIBLE_MEMORY_TIMEOUTS);
    }

    /** Returns whether an urgent election has begun. The leader counts desertions, too, so that all voters pause about equally. */
    boolean tick(long nowNanos) {
        return check(false, nowNanos);
    }

    /** Joins the desertion of another voter, and returns whether it did. Otherwise their pauses might never end together. */
    boolean onPreVote(Message.PreVote request, long nowNanos) {
        return health.slow.isSlowFor(ServerIds.nodeOf(request.from()), group.leader()) && check(true, nowNanos);
    }

    private boolean check(boolean joins, long nowNanos) {
        int millis = health.limpMillis(group.leader(), group, nowNanos);
        noteRelapse(group.leader(), millis > 0);
        if (millis == 0 || isOn(nowNanos) || !raft.isVoter() || !hasBetterVoter(nowNanos)) {
            return false;
        }
        // Suppose all disks are slow, and a third voter is cut off from the leader: that voter is idle, so it only
        // seems fast.
        if (!health.own().hasFastDisk() && !raft.isLeader() && !health.hasFastDisk(group.leader(), nowNanos)) {
            return false;
        }
        boolean isDue = usual.tryToDesert(nowNanos);
        isDue |= health.slow.isTerrible(millis) && terrible.tryToDesert(nowNanos);
        if (raft.isLeader() || !(isDue || joins)) {
            return false;
        }
        Marks.reached("a follower deserts a leader that limps");
        leader = raft.leader();
        term = raft.term();
        untilNanos = nowNanos + IGNORED_TIMEOUTS * timeoutNanos;
        earlyElection.campaignInTurn(nowNanos);
        return true;
    }

    /** If only one node limps again and again, load is not the cause. Then the node's probation prevents flapping, and no pause is needed. */
    private void noteRelapse(int leading, boolean limps) {
        if (!limps) {
            hadSoundSuccessor |= leading != ServerIds.NO_NODE && leading != limped;
            return;
        }
        if (leading == limped && hadSoundSuccessor) {
            usual.endPause();
            terrible.endPause();
        }
        limped = leading;
        hadSoundSuccessor = false;
    }

    private boolean hasBetterVoter(long nowNanos) {
        List<Voter> voters = health.voters(group, nowNanos);
        Fitness ofLeader =
                voters.get(LeaderRule.indexOf(voters, group.leader())).fitness();
        return voters.stream().anyMatch(voter -> voter.fitness().isBetterThan(ofLeader));
    }

    boolean isOn(long nowNanos) {
        return nowNanos < untilNanos && raft.term() == term;
    }

    /** Returns whether the message must be dropped. */
    boolean ignores(Message message, long nowNanos) {
        return isOn(nowNanos) && message.from() == leader && message.term() == term;
    }
}
