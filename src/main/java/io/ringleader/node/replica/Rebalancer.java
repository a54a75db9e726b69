package io.ringleader.node.replica;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.gateway.ServerIds;
import io.ringleader.node.replica.MovePlanner.Learner;
import io.ringleader.node.replica.MovePlanner.Voter;
import io.ringleader.node.replica.MovePlanner.VoterChange;
import io.ringleader.node.replica.MovePlanner.VoterState;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Raft;
import io.ringleader.raft.ReplicaStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the replicas of each partition to the nodes that the ring assigns to it. Only the raft loop uses this class,
 * except where a method says otherwise.
 *
 * <pre>
 *   every node              creates an empty learner for each replica that the ring assigns to it and that it lacks
 *   every such learner      announces itself once a second, until it votes. It pauses while the disk has no space
 *   the partition's leader  changes the voters as {@link MovePlanner} says, and removes all other replicas
 * </pre>
 *
 * <p>So a node that has lost its disk needs no operator: it creates new replicas, and these replace the lost ones. A
 * replica whose state differs from the state of the majority is replaced in the same way: the leader removes the
 * replica from the group, and the node of the replica creates a new replica.
 *
 * <p>A replica that knows no leader announces itself, too. Suppose the group removed a replica while its node was down.
 * After the restart, the removed replica announces itself. Another replica answers that the group has removed it, and
 * the removed replica deletes itself.
 */
public final class Rebalancer {
    private static final Logger log = LoggerFactory.getLogger(Rebalancer.class);
    private static final long PERIOD_NANOS = 1_000_000_000L;
    /**
     * A voter counts as dead if it has stored nothing for this long, and a learner if it was not announced. This
     * is longer than a restart or a stall of a disk usually takes, so these cancel no copy.
     */
    private static final long DEAD_NANOS = 10 * PERIOD_NANOS;
    /**
     * A node moves at most this many partitions at the same time, because each move may copy all data of a partition.
     */
    private static final int CHANGES_AT_ONCE = 2;

    /** If a learner has heard from no leader for this long, this node assumes that no leader is filling it. */
    private static final long IDLE_NANOS = 60 * PERIOD_NANOS;

    /** A replica that is not a voter yet, but could become one. */
    private record Found(long server, long announcedNanos) {}

    /**
     * What this node has seen of the other replicas of a group, while it leads the group in one term.
     *
     * @param learners by node
     * @param silentSinceNanos by server, only for voters that store no entries
     */
    private record Seen(long term, Map<Integer, Found> learners, Map<Long, Long> silentSinceNanos) {}

    private record Move(PartitionGroup group, VoterChange step) {}

    private final int self;
    private final GroupTable groups;
    private final ReplicaLifecycle lifecycle;
    private final HealthReports health;
    private final PeerSender others;
    private final LongPredicate canStoreCopies;

    /** By partition. */
    private final Map<Integer, Seen> seen = new HashMap<>();

    private long nextNanos = Long.MAX_VALUE;
    private volatile boolean isNeeded = true;

    /** @param canStoreCopies whether the disk of this node works and has space for new replicas, at this time */
    Rebalancer(
            int self,
            GroupTable groups,
            ReplicaLifecycle lifecycle,
            HealthReports health,
            PeerSender others,
            LongPredicate canStoreCopies) {
        this.self = self;
        this.groups = groups;
        this.lifecycle = lifecycle;
        this.health = health;
        this.others = others;
        this.canStoreCopies = canStoreCopies;
    }

    /** Called once the node belongs to a cluster. */
    void start() {
        nextNanos = Long.MIN_VALUE;
    }

    /** Called at every tick of the raft loop. Returns whether it has looked at the replicas, which may have changed. */
    boolean tick(long nowNanos) {
        if (nowNanos < nextNanos) {
            return false;
        }
        nextNanos = nowNanos + PERIOD_NANOS;
        createMissing();
        logIfNotNeeded();
        int changes = 0;
        List<Move> moves = new ArrayList<>();
        for (PartitionGroup group : groups.all()) {
            Raft raft = group.raft;
            boolean lacksLeader = group.leader() == ServerIds.NO_NODE || group.isReverted();
            if (raft.isVoter() ? lacksLeader : mayBeFilled(group, nowNanos)) {
                others.announceReplica(group.partition, raft.status());
            }
            if (!raft.isLeader()) {
                continue;
            }
            Seen here = seenIn(group);
            if (needsNoPlan(group, here, nowNanos)) {
                audit(
                        () -> plan(group, here, nowNanos)
                                .voters()
                                .equals(raft.configuration().voters()),
                        "no move is skipped");
            } else {
                update(here, raft, nowNanos);
                changes += raft.isChanging() ? 1 : 0;
                moves.add(new Move(group, plan(group, here, nowNanos)));
            }
        }
        moves.sort(Comparator.comparing(move -> !move.step().repairs()));
        for (Move move : moves) {
            if (move.group().raft.isChanging() || changes < CHANGES_AT_ONCE) {
                changes += change(move.group(), move.step().voters(), nowNanos) ? 1 : 0;
            }
        }
        return true;
    }

    /**
     * Returns whether to announce this learner, so that the leader fills it. While the disk of this node has no space
     * for a copy, the learner is not announced, because the leader would wait for it. A leader moves only a few
     * partitions at a time, so the other partitions could not move meanwhile.
     *
     * <p>A learner that the ring does not assign to this node is always announced, so that the leader lets this node
     * delete it.
     */
    private boolean mayBeFilled(PartitionGroup group, long nowNanos) {
        return canStoreCopies.test(nowNanos)
                || !groups.ring().replicas(group.partition).contains(self);
    }

    private void logIfNotNeeded() {
        boolean wasNeeded = isNeeded;
        isNeeded =
                groups.ring().nodes().contains(self) || groups.all().iterator().hasNext();
        if (wasNeeded && !isNeeded) {
            log.info(
                    "This node is not in the ring and holds nothing. It may be stopped, unless \"ringleader apply\" will"
                            + " add it. Until then it passes the commands of its clients to other nodes");
        }
    }

    /** Whether this node is in the ring or has a replica. Any thread may ask. */
    public boolean isNeeded() {
        return isNeeded;
    }

    private void createMissing() {
        int created = 0;
        for (int partition : groups.ring().partitionsOf(self)) {
            if (lifecycle.mayCreate(partition)) {
                lifecycle.createLearner(partition);
                created++;
            }
        }
        if (created > 0) {
            log.info("Created replicas of {} partitions. They vote when they have caught up", created);
        }
    }

    /**
     * Called when this node's log is too long because of this group, and the group cannot take a snapshot. If the
     * replica is a learner that no leader is filling, asks the leader to remove it. This node then creates an empty
     * learner instead. Suppose a partition of 1 GiB moves to this node, and another node of the partition dies before
     * the learner votes. Without this method, the 1 GiB would stay in the log until that node is back.
     *
     * <p>The learner must not delete itself without asking, because the leader may just have made it a voter.
     */
    void giveUpIdleCopy(PartitionGroup group, long nowNanos) {
        Raft raft = group.raft;
        if (raft.configuration().equals(Configuration.NONE) && raft.isElectionOverdue(IDLE_NANOS, nowNanos)) {
            others.announceReplica(group.partition, removalRequest(raft));
        }
    }

    /**
     * Returns the status by which a learner asks for its removal. The protocol has no message for this, but a leader
     * tells each former voter that the group has removed it. So the learner reports the status of a former voter. The
     * leader does not remove a replica that is a voter now, or will soon be one.
     */
    private static ReplicaStatus removalRequest(Raft learner) {
        return new ReplicaStatus(
                learner.id(),
                learner.term(),
                /* voter= */ true,
                /* configurationTerm= */ 0,
                /* configurationIndex= */ 0);
    }

    private Seen seenIn(PartitionGroup group) {
        long term = group.raft.term();
        return seen.compute(
                group.partition,
                (partition, last) ->
                        last != null && last.term() == term ? last : new Seen(term, new TreeMap<>(), new HashMap<>()));
    }

    /** Returns whether all voters are in place and work, and no learner waits. */
    private boolean needsNoPlan(PartitionGroup group, Seen here, long nowNanos) {
        for (long voter : group.raft.configuration().voters()) {
            if (!group.raft.storesEntries(voter, nowNanos)) {
                return false;
            }
        }
        return isInPlace(group)
                && here.learners().isEmpty()
                && here.silentSinceNanos().isEmpty()
                && !group.statesDiffer();
    }

    /** Forgets the learners that are dead or have become voters, and notes since when each voter is silent. */
    private static void update(Seen here, Raft raft, long nowNanos) {
        here.learners().values().removeIf(each -> nowNanos - each.announcedNanos() >= DEAD_NANOS);
        here.learners().values().removeIf(each -> raft.configuration().names(each.server()));
        List<Long> servers = raft.configuration().lastVoters();
        here.silentSinceNanos()
                .keySet()
                .removeIf(server -> !servers.contains(server) || raft.storesEntries(server, nowNanos));
        servers.stream()
                .filter(server -> !raft.storesEntries(server, nowNanos))
                .forEach(server -> here.silentSinceNanos().putIfAbsent(server, nowNanos));
    }

    /** Tells the planner what this leader knows of the replicas of the group, and returns its result. */
    private VoterChange plan(PartitionGroup group, Seen here, long nowNanos) {
        Raft raft = group.raft;
        List<Learner> learners = here.learners().values().stream()
                .map(each -> new Learner(
                        each.server(), raft.followers().stream().anyMatch(filled -> filled.server() == each.server())))
                .toList();
        List<Long> servers = raft.configuration().lastVoters();
        List<Long> trusted = group.digests.trusted(servers);
        List<Voter> voters = servers.stream()
                .map(server -> new Voter(server, health(raft, server, here, nowNanos), !trusted.contains(server)))
                .toList();
        return MovePlanner.next(
                voters,
                learners,
                groups.ring().replicas(group.partition),
                groups.ring().zones());
    }

    private static VoterState health(Raft raft, long voter, Seen here, long nowNanos) {
        if (raft.storesEntries(voter, nowNanos)) {
            return voter == raft.id() ? VoterState.LEADS : VoterState.STORES;
        }
        long sinceNanos = here.silentSinceNanos().getOrDefault(voter, nowNanos);
        return nowNanos - sinceNanos >= DEAD_NANOS ? VoterState.DEAD : VoterState.SILENT;
    }

    /**
     * Asks Raft for these voters. If they are the present voters, this withdraws an earlier change. Returns whether a
     * change has begun.
     */
    private boolean change(PartitionGroup group, List<Long> next, long nowNanos) {
        List<Long> voters = group.raft.configuration().lastVoters();
        boolean isChanging = group.raft.isChanging();
        if (next.equals(voters) && !isChanging) {
            return false;
        }
        expect(Set.copyOf(nodes(next)).size() == next.size(), "the voters of a group are on different nodes");
        Configuration wanted = new Configuration(0, next);
        boolean isSafe = next.equals(voters) || wanted.isMajority(server -> works(group.raft, server, nowNanos));
        boolean begun = isSafe && group.raft.changeVoters(wanted, nowNanos);
        groups.touch(group);
        if (begun && !isChanging) {
            log.info(
                    "Partition {}: moves its replicas from nodes {} to {}",
                    group.partition,
                    nodes(voters),
                    nodes(next));
        }
        return begun && !isChanging;
    }

    /**
     * Also looks at the connection, because Raft counts a voter as alive for an election timeout after its last answer.
     * Suppose five voters shrink to three, two of which have just ended: the group would lose its majority.
     */
    private boolean works(Raft raft, long server, long nowNanos) {
        boolean isLearner = !raft.configuration().names(server);
        return health.isConnected(ServerIds.nodeOf(server)) && (isLearner || raft.storesEntries(server, nowNanos));
    }

    /** Returns the nodes of the voters of each partition that this node leads, if the ring does not name all of them. */
    Map<Integer, List<Integer>> movingVoters() {
        Map<Integer, List<Integer>> moving = new TreeMap<>();
        for (PartitionGroup group : groups.all()) {
            if (group.raft.isLeader()
                    && !groups.ring().replicas(group.partition).containsAll(group.voters())) {
                moving.put(group.partition, group.voters());
            }
        }
        return moving;
    }

    /** Whether all replicas of this node are {@linkplain #isInPlace in place}. */
    public boolean areInPlace() {
        return groups.all().stream().allMatch(this::isInPlace);
    }

    /** Whether the voters are exactly on the nodes that the ring assigns to the partition. */
    public boolean isInPlace(PartitionGroup group) {
        return !(group.raft.isLeader() && group.raft.isChanging()) && group.hasVotersOf(groups.ring());
    }

    private static List<Integer> nodes(List<Long> servers) {
        return servers.stream().map(ServerIds::nodeOf).toList();
    }

    /** Called when another node has announced its replica of the partition. */
    void onReplica(int node, PartitionGroup group, ReplicaStatus replica, long nowNanos) {
        boolean isWanted = groups.ring().replicas(group.partition).contains(node);
        boolean mayVote = group.raft.replicaReported(replica, isWanted);
        if (mayVote && isWanted && !group.raft.configuration().names(replica.server())) {
            seenIn(group).learners().put(node, new Found(replica.server(), nowNanos));
        } else if (group.raft.isLeader()) {
            seenIn(group).learners().remove(node); // a node has only one replica of a group
        }
        groups.touch(group);
    }
}
