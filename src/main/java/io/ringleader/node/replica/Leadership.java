package io.ringleader.node.replica;

import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import io.ringleader.node.Servers;
import io.ringleader.node.replica.Health.Syncs;
import io.ringleader.node.replica.LeaderRule.Fitness;
import io.ringleader.node.replica.LeaderRule.Voter;
import io.ringleader.raft.Effects;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Progress;
import io.ringleader.raft.Raft;
import io.ringleader.raft.Role;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/**
 * Decides for one replica when it campaigns, when it transfers its leadership (thesis §3.10), and when it steps down.
 * No rule here may prevent an election. Each delay has a limit, and begins with an event of this replica itself, so
 * other nodes cannot renew the delay (docs/failover.md).
 */
final class Leadership {
    /** When the process of a leader has ended, each voter campaigns this much later than the voter before it. */
    private static final long TURN_NANOS = 20 * Clock.NANOS_PER_MILLI;
    /** The preferred leader must have been sound for at least this long before it gets the leadership back. */
    private static final long PROBATION_NANOS = 5_000 * Clock.NANOS_PER_MILLI;

    private final PartitionGroup group;
    private final Raft raft;
    private final HealthReports health;
    private final RaftTimes times;

    /** How many votes of this replica are not on disk yet. */
    private int unwrittenVotes;
    /** How many times this replica has become a candidate since it last knew a leader. */
    private int candidacies;

    /** Returns when this replica may campaign again. The argument is the longest time that other votes can take. */
    private LongUnaryOperator pauseEndNanos = voteMaxNanos -> Long.MIN_VALUE;

    private final Backoff toPreferred = new Backoff(PROBATION_NANOS);
    private final Backoff toBetter;
    /** The entry that a successor must have on disk before the transfer begins; 0 if no transfer is wanted. */
    private long proofIndex;

    /** This leader waits for the entry at this index to be committed, and to be on its own disk. */
    private long awaitedIndex;

    private long awaitedSinceNanos;
    /** When the disk of this leader last worked. A slow disk may seem to hang for a moment. */
    private long diskWorkedNanos;

    private long roleSinceNanos;

    Leadership(PartitionGroup group, HealthReports health, RaftTimes times) {
        this.group = group;
        this.raft = group.raft;
        this.health = health;
        this.times = times;
        toBetter = new Backoff(times.electionTimeoutMinNanos() / 2);
    }

    void onRoleChange(Effects.RoleChange change, long nowNanos) {
        candidacies = change.leader() != HardState.NOBODY ? 0 : candidacies + (change.role() == Role.CANDIDATE ? 1 : 0);
        proofIndex = 0;
        awaitedIndex = 0;
        awaitedSinceNanos = nowNanos;
        roleSinceNanos = nowNanos;
    }

    void tick(long nowNanos) {
        if (raft.isLeader()) {
            stepDownIfStuck(nowNanos);
        }
        if (raft.isLeader() || (raft.untilElectionNanos(nowNanos) <= 0 && mayCampaign(nowNanos))) {
            raft.tick(nowNanos);
        }
    }

    /** Returns whether another voter could lead better than this replica. */
    boolean hasBetter(long nowNanos) {
        Voter own = health.own(group);
        return LeaderRule.shouldLead(health.voters(group, nowNanos), own, own.node()) != own.node();
    }

    // ---- elections

    /** Called when the election timeout has elapsed. A better voter gets a head start. */
    private boolean mayCampaign(long nowNanos) {
        boolean isUnfit =
                group.isReverted() || health.own().stopping() || health.own().syncs() == Syncs.HANGING;
        boolean fast = raft.configuration()
                .isMajority(voter -> voter == raft.id() || health.hasFastDisk(Servers.nodeOf(voter), nowNanos));
        // A vote takes up to two syncs. Suppose only this disk has hung: then the other votes do not take as long.
        long voteMaxNanos = 2 * (fast ? times.diskPatienceNanos() : times.diskHangsNanos());
        if (isUnfit || isVoting() || nowNanos < pauseEndNanos.applyAsLong(voteMaxNanos)) {
            return false;
        }
        boolean isDue = raft.isElectionUrgent(nowNanos) || raft.isElectionOverdue(times.headStartNanos(), nowNanos);
        return isDue || !hasBetter(nowNanos);
    }

    /**
     * Returns whether a vote of this replica waits for the disk. Meanwhile, the replica neither begins nor supports the
     * next election. Otherwise, with slow disks, each election would end before its votes arrive.
     */
    boolean isVoting() {
        return unwrittenVotes > 0;
    }

    /**
     * Returns the action to run when the vote is on disk. The other voters then get twice the time that this vote has
     * taken. Their disks may be even slower, so a candidate that has failed before adds up to 16 election timeouts. It
     * also adds a random time of a few syncs, because the election timeout varies too little to end split votes (§5.2).
     */
    Runnable onVote(Clock clock) {
        long votedNanos = clock.monotonicNanos();
        unwrittenVotes++;
        return () -> {
            unwrittenVotes--;
            long nowNanos = clock.monotonicNanos();
            int timeouts = raft.role() == Role.CANDIDATE && candidacies > 1 ? 1 << Math.min(candidacies - 1, 4) : 0;
            long waitNanos = 2 * (nowNanos - votedNanos) + timeouts * times.electionTimeoutMinNanos();
            double share = timeouts == 0 ? 0 : new SplittableRandom(raft.id() + raft.term()).nextDouble();
            long randomNanos = (long) (share * Math.min(4 * (nowNanos - votedNanos), 2 * times.diskHangsNanos()));
            pauseEndNanos = voteMaxNanos -> nowNanos + Math.min(waitNanos, voteMaxNanos) + randomNanos;
        };
    }

    /** Called when the process of a node has probably ended. If it was the leader, the voters campaign in turn. */
    void onProcessEnded(int node, long nowNanos) {
        // If the partition has no leader, the process may have been its next candidate.
        if (group.leader() == node || raft.leader() == HardState.NOBODY || raft.isElectionUrgent(nowNanos)) {
            int turn = LeaderRule.turn(health.voters(group, nowNanos), health.own(group));
            raft.leaderEnded(TURN_NANOS * Math.max(0, turn), nowNanos);
        }
    }

    // ---- stepping down

    /**
     * Steps down if an entry has waited for too long, whatever the reason is. The heartbeats of this leader would
     * otherwise keep the other voters from electing a better leader. If their disks cannot elect anybody, this leader
     * stays, because it can still answer reads.
     */
    private void stepDownIfStuck(long nowNanos) {
        boolean hangs = health.own().syncs() == Syncs.HANGING;
        diskWorkedNanos = hangs ? diskWorkedNanos : nowNanos;
        boolean isStored = !hangs && Math.min(raft.commitIndex(), raft.matchIndex(raft.id())) >= awaitedIndex;
        if (isStored || !areOthersMajority(Health::hasDisk, 0, nowNanos)) {
            awaitedIndex = isStored ? raft.lastIndex() : awaitedIndex;
            awaitedSinceNanos = nowNanos;
            return;
        }
        boolean slow = group.voters().stream()
                .anyMatch(node -> health.of(node, nowNanos).syncs() == Syncs.SLOW);
        boolean works = nowNanos - diskWorkedNanos < times.diskHangsNanos();
        boolean fast = areOthersMajority(Health::hasFastDisk, awaitedIndex, nowNanos);
        if (nowNanos - awaitedSinceNanos >= times.stuckNanos(fast, slow && works)) {
            Marks.reached("a leader that cannot commit steps down");
            raft.resign("could not store and commit entry " + awaitedIndex + " in time", nowNanos);
            pauseEndNanos = voteMaxNanos -> nowNanos + times.stuckNanos(true, false);
        }
    }

    /**
     * Returns whether the other voters with such disks are a majority. A voter that this node cannot reach counts,
     * too, because the other voters may reach it. Without such a majority, another leader could not commit sooner.
     *
     * @param index leaves out voters that lack this entry while this leader fills their logs
     */
    private boolean areOthersMajority(Predicate<Health> disk, long index, long nowNanos) {
        return raft.configuration().isMajority(voter -> {
            boolean counts = voter != raft.id() && disk.test(health.of(Servers.nodeOf(voter), nowNanos));
            return counts && (raft.matchIndex(voter) >= index || !isFilled(voter));
        });
    }

    private boolean isFilled(long voter) {
        return health.isConnected(Servers.nodeOf(voter))
                && raft.followers().stream()
                        .anyMatch(follower -> follower.server() == voter && follower.sync() != Progress.State.PROBE);
    }

    // ---- transfers

    /** Returns whether this leader has appended a proof, and waits for its successor to acknowledge it. */
    boolean awaitsProof() {
        return proofIndex > 0;
    }

    /**
     * Takes the next step of a transfer, if another voter should lead. Returns whether it has taken a step.
     *
     * <p>First the leader appends an entry, the <em>proof</em>, and continues to serve until its successor has this entry
     * on disk. Suppose the disk of the successor hangs while no client writes: without the proof, the successor would
     * look sound. Clients wait during the transfer itself. So if this leader serves them well enough, the successor
     * must acknowledge the proof fast. If the best voter is late, another voter that is better than this leader will do.
     */
    boolean transferIfDue(long nowNanos) {
        Voter own = health.own(group);
        Backoff backoff = own.fitness() == Fitness.SOUND ? toPreferred : toBetter;
        long pauseNanos = awaitsProof() || own.fitness() == Fitness.GONE ? 0 : backoff.pauseNanos(nowNanos);
        int preferred = group.assigned.get(0);
        long quietNanos = nowNanos - Math.max(roleSinceNanos, health.lastNewsNanos(preferred));
        boolean isDue = preferred != own.node() && quietNanos >= pauseNanos;
        boolean serves = own.fitness().isBetterThan(Fitness.NO_DISK) && !group.isBehind();
        if (raft.isTransferring()
                || (serves && !group.knowsTime()) // a new leader cannot append a proof yet
                || backoff.sinceAttemptNanos(nowNanos) < pauseNanos
                || (own.fitness() == Fitness.SOUND && (!isDue || group.leases.wouldDelayNewLeader(nowNanos)))
                || (own.fitness() == Fitness.SLOW_DISK && !areOthersMajority(Health::hasFastDisk, 0, nowNanos))
                || (own.fitness() == Fitness.NO_DISK && !areOthersMajority(Health::hasDisk, 0, nowNanos))) {
            proofIndex = 0;
            return false;
        }
        List<Voter> voters = health.voters(group, nowNanos);
        long proofNanos = times.proofNanos(health.own().reluctant());
        boolean isLate = backoff.sinceAttemptNanos(nowNanos) >= proofNanos;
        voters.removeIf(voter -> isLate && raft.matchIndex(group.voterOn(voter.node())) < proofIndex);
        int successor = LeaderRule.shouldLead(voters, own, isDue ? preferred : own.node());
        if (successor == own.node()) {
            proofIndex = serves ? 0 : proofIndex;
        } else if (!awaitsProof()) {
            group.tick(null, group.timeMillis()); // if this is refused, the log has an uncommitted entry anyway
            proofIndex = raft.lastIndex();
            backoff.onAttempt(nowNanos);
            return true;
        } else if (raft.matchIndex(group.voterOn(successor)) >= proofIndex) {
            proofIndex = 0;
            return raft.transferLeadership(group.voterOn(successor), nowNanos);
        }
        return false;
    }
}
