package io.ringleader.raft;

import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.RaftNode;
import io.ringleader.lab.script.Settings;
import java.util.Optional;
import java.util.Random;

/**
 * Brings a follower into the situation of Figure 13, step 7, in the Raft paper: the follower receives a snapshot that
 * ends in the middle of its conflicting entries.
 *
 * <p>For this, a leader is cut off, and appends entries that no other node receives. The other nodes commit different
 * entries at the same indexes, and take a snapshot. Then the network is repaired, and the old leader receives this
 * snapshot.
 */
final class StrandedLeader {
    private static final int STEPS_BETWEEN = 40;
    private static final long PASSES_NANOS = 2 * Settings.HEARTBEAT;
    private static final int ROUNDS = 20;
    private static final int TAIL_MAX = 6;

    private final RaftCluster cluster;
    private final Random random;
    private int proposals;
    /** The leader that is cut off, 0 if there is none. */
    private int stranded;

    private long committedIndex;
    /** After the repair, the number of steps that are left for the old leader to receive the snapshot. */
    private int roundsLeft;

    StrandedLeader(RaftCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    void step() {
        if (stranded != 0) {
            look();
        } else if (roundsLeft > 0) {
            roundsLeft--;
            getOn();
        } else if (random.nextInt(STEPS_BETWEEN) == 0) {
            cluster.leaders().stream().findFirst().ifPresent(this::strand);
        }
    }

    private void strand(RaftNode leader) {
        stranded = leader.id;
        committedIndex = leader.raft().commitIndex();
        cluster.isolate(stranded);
        for (int i = 2 + random.nextInt(TAIL_MAX - 1); i > 0; i--) {
            cluster.propose(stranded, "stranded" + ++proposals);
        }
    }

    private void look() {
        RaftNode node = cluster.node(stranded);
        if (node == null) {
            mend();
            return;
        }
        boolean hasTail = node.isUp() && node.raft().commitIndex() == committedIndex;
        Optional<RaftNode> successor = cluster.leaders().stream()
                .filter(other -> other.id != stranded && hasTail && conflict(node, other))
                .findFirst();
        if (hasTail && successor.isEmpty()) {
            getOn();
            propose();
            return;
        }
        if (hasTail && successor.get().appliedIndex() < node.raft().lastIndex()) {
            cluster.snapshot(successor.get().id);
            roundsLeft = ROUNDS;
        }
        mend();
    }

    /**
     * Whether the node {@code other} has applied an entry that conflicts with the log of the old leader {@code node},
     * or comes after this log.
     */
    private static boolean conflict(RaftNode node, RaftNode other) {
        long index = other.appliedIndex();
        return index > node.raft().commitIndex()
                && !node.log().has(index, other.log().term(index));
    }

    /**
     * Lets time pass for all nodes except the old leader, and delivers all messages at once. If each step delivered
     * only one message, another fault would happen before the snapshot arrives.
     */
    private void getOn() {
        cluster.advance(PASSES_NANOS);
        cluster.up().stream().filter(node -> node.id != stranded).forEach(node -> cluster.tick(node.id));
        cluster.deliverOnce(message -> true);
    }

    private void propose() {
        cluster.leaders().stream()
                .filter(node -> node.id != stranded)
                .findFirst()
                .ifPresent(node -> cluster.propose(node.id, "instead" + ++proposals));
    }

    private void mend() {
        stranded = 0;
        cluster.network.healAll();
    }
}
