package io.ringleader.node.replica;

import io.ringleader.gateway.ServerIds;
import io.ringleader.loop.Clock;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Message;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why partitions stay without a leader, and what the operator can do. Each cause is logged at most once a minute.
 * The pauses of this node do not count towards any time here.
 */
final class LeaderlessAdvice {
    private static final Logger log = LoggerFactory.getLogger(LeaderlessAdvice.class);

    private static final long CHECK_NANOS = 1_000 * Clock.NANOS_PER_MILLI;
    private static final long LEADERLESS_NANOS = 10 * CHECK_NANOS;
    private static final long ADVICE_NANOS = 60 * CHECK_NANOS;
    /** A voter without a leader asks for preliminary votes, or answers, several times in this many election timeouts. */
    private static final int HEARD_TIMEOUTS = 10;

    private enum Cause {
        NO_MAJORITY(". Start the nodes that are down. If no majority can return with its data,"
                + " run \"ringleader recover --config FILE\""),
        OLD_RELEASE(", because other nodes run a release that is too old for this node. Upgrade those nodes, see"
                + " docs/upgrading.md"),
        ONE_WAY(", because other nodes accept the connections of this node, but do not connect back. If this node has a"
                + " new address, wait until DNS has it. Otherwise check its peer address and the firewalls"),
        DISKS(", although a majority is connected. Check the disks of the nodes: they are slow, full or hang"),
        LATE_ANSWERS(", although a majority is connected. The other nodes answer late. Check the network and the"
                + " processor time of the nodes, or raise the election timeouts"),
        UNKNOWN(", although a majority is connected. This node is only a learner. See the logs of the voters");

        final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    private record Replica(int partition, long server) {}

    private final GroupTable groups;
    private final HealthReports health;
    private final PeerSender others;
    private final PauseDetector pauses;
    private final long heardNanos;
    /** When each replica has last taken part in a preliminary vote. Older times are removed at each check. */
    private final Map<Replica, Long> heard = new HashMap<>();
    /** By partition: the first of the checks in a row at which it had no leader. */
    private Map<Integer, Long> leaderlessSince = new HashMap<>();

    private final Map<Cause, Long> nextAdviceNanos = new EnumMap<>(Cause.class);
    private long nextCheckNanos = Long.MIN_VALUE;

    LeaderlessAdvice(
            GroupTable groups, HealthReports health, PeerSender others, PauseDetector pauses, RaftTimes times) {
        this.groups = groups;
        this.health = health;
        this.others = others;
        this.pauses = pauses;
        heardNanos = HEARD_TIMEOUTS * times.electionTimeoutMinNanos();
    }

    /**
     * A message proves that a voter has its data, but a connection does not: a reverted replica sends no messages, and a
     * node that has lost its disk has a replica with another id.
     */
    void onMessage(int partition, Message message, long nowNanos) {
        if (message instanceof Message.PreVote || message instanceof Message.PreVoteReply) {
            heard.put(new Replica(partition, message.from()), pauses.runningNanos(nowNanos));
        }
    }

    /**
     * Called for each periodic report of the partition's leader. A leader fills only a few learners at a time, and sends no
     * heartbeats to the learners that wait.
     */
    void onLeaderReport(int partition) {
        leaderlessSince.remove(partition);
    }

    void tick(long nowNanos) {
        long runningNanos = pauses.runningNanos(nowNanos);
        if (runningNanos < nextCheckNanos) {
            return;
        }
        nextCheckNanos = runningNanos + CHECK_NANOS;
        heard.values().removeIf(atNanos -> runningNanos - atNanos >= heardNanos);
        Map<Integer, Long> since = new HashMap<>();
        Map<Cause, List<Integer>> partitions = new EnumMap<>(Cause.class);
        for (PartitionGroup group : groups.all()) {
            if (group.isReverted() || !group.hasLeader(nowNanos)) {
                long sinceNanos = leaderlessSince.getOrDefault(group.partition, runningNanos);
                since.put(group.partition, sinceNanos);
                if (runningNanos - sinceNanos >= LEADERLESS_NANOS) {
                    partitions
                            .computeIfAbsent(causeIn(group, nowNanos), cause -> new ArrayList<>())
                            .add(group.partition);
                }
            }
        }
        leaderlessSince = since;
        partitions.forEach((cause, affected) -> {
            if (runningNanos >= nextAdviceNanos.getOrDefault(cause, Long.MIN_VALUE)) {
                nextAdviceNanos.put(cause, runningNanos + ADVICE_NANOS);
                log.warn("Partitions {} have no leader{}", affected, cause.text);
            }
        });
    }

    private Cause causeIn(PartitionGroup group, long nowNanos) {
        if (group.raft.configuration().equals(Configuration.NONE)) {
            // This replica has no data, and knows no voters.
            List<Integer> nodes = groups.assigned(group.partition);
            boolean mayHaveLeader = nodes.stream().anyMatch(others::isOneWay)
                    && 2 * nodes.stream().filter(others::isConnected).count() > nodes.size();
            return mayHaveLeader ? Cause.ONE_WAY : withoutMajority();
        }
        if (!group.raft.isVoter() && !group.isReverted()) {
            // A learner gets no requests for votes, so it cannot tell whether the connected voters have their data.
            // A voter on this node is an earlier replica, whose data is lost.
            int self = ServerIds.nodeOf(group.raft.id());
            LongPredicate isConnected =
                    voter -> ServerIds.nodeOf(voter) != self && health.isConnected(ServerIds.nodeOf(voter));
            return group.raft.configuration().isMajority(isConnected) ? Cause.UNKNOWN : withoutMajority();
        }
        LongPredicate takesPart = voter ->
                voter == group.raft.id() ? !group.isReverted() : heard.containsKey(new Replica(group.partition, voter));
        // Such a voter may take no part in elections, although it has its data.
        LongPredicate hasBadDisk = voter -> health.isConnected(ServerIds.nodeOf(voter))
                && !health.of(ServerIds.nodeOf(voter), nowNanos).hasFastDisk();
        if (group.raft.configuration().isMajority(takesPart.and(hasBadDisk.negate()))) {
            return Cause.LATE_ANSWERS;
        }
        LongPredicate hasData = takesPart.or(hasBadDisk);
        if (group.raft.configuration().isMajority(hasData)) {
            return Cause.DISKS;
        }
        // Suppose this node has a new address, and DNS still has the old address: healthy voters cannot answer.
        LongPredicate cannotAnswer = voter -> others.isOneWay(ServerIds.nodeOf(voter));
        return group.raft.configuration().isMajority(hasData.or(cannotAnswer)) ? Cause.ONE_WAY : withoutMajority();
    }

    /** The refused nodes may have the newest data, and may still serve clients. A recovery would split the cluster. */
    private Cause withoutMajority() {
        return others.refusesOldRelease() ? Cause.OLD_RELEASE : Cause.NO_MAJORITY;
    }
}
