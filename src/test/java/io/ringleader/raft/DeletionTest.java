package io.ringleader.raft;

import static io.ringleader.raft.RaftMembershipTest.clusterWithNewNode;
import static io.ringleader.raft.RaftMembershipTest.learner;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.Settings;
import io.ringleader.raft.Message.AppendEntries;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A removed replica deletes itself only when no leader can need its vote any more. Otherwise the group could stop for
 * good.
 */
class DeletionTest {
    private static void appendJoint(RaftCluster cluster, int leader) {
        while (!cluster.node(leader).raft().configuration().isJoint()) {
            cluster.deliverOnce(message -> !isLate(message));
            cluster.heartbeat(leader);
        }
    }

    /** Whether the message has entries from node 2 for node 4. {@link #appendJoint} does not deliver such messages. */
    private static boolean isLate(Message message) {
        return message instanceof AppendEntries append
                && append.from() == 2
                && append.to() == 4
                && !append.entries().isEmpty();
    }

    private static void electAnother(RaftCluster cluster, int id) {
        cluster.advance(2 * Settings.TIMEOUT_MAX);
        cluster.tick(3);
        cluster.timeout(id);
        cluster.deliverUntil(
                message -> !(message instanceof AppendEntries),
                () -> cluster.node(id).isLeader());
    }

    /**
     * Only node 1 has the configuration that makes node 4 a voter. Suppose the next leader, node 2, removed node 4, and
     * was then lost. Node 1 would need the vote of node 4, and node 3 would need the vote of node 1, which has the
     * longer log. So no node could become the leader.
     */
    @Test
    void aLeaderWithoutACommittedEntryRemovesNoReplica() {
        RaftCluster cluster = clusterWithNewNode();
        cluster.settle();
        cluster.changeVoters(1, List.of(1, 2, 4));
        appendJoint(cluster, 1);
        cluster.isolate(1);
        electAnother(cluster, 2);

        cluster.report(2, learner(4), false);
        cluster.deliverOnce(message -> message.to() == 4);
        cluster.network.lose(2);
        cluster.destroy(2);
        cluster.network.healAll();
        cluster.pass(20_000);

        assertThat(cluster.leaders()).hasSize(1);
    }

    /**
     * Because of a failed change by node 1, node 4 believes that it is a voter. The next leader, node 2, is asked to
     * make node 4 the only voter. But node 3 notifies node 4 that it was removed, and node 4 deletes itself. If node 2
     * had already made node 4 a voter, no entry could ever be committed.
     */
    @Test
    void aRemovedVoterThatDoesNotKnowItIsNotAddedAgain() {
        RaftCluster cluster = clusterWithNewNode();
        cluster.settle();
        ReplicaStatus early = cluster.node(4).raft().status();
        cluster.changeVoters(1, List.of(4));
        cluster.network.cut(1, 2);
        cluster.network.cut(1, 3);
        while (!cluster.node(4).raft().isVoter()) {
            cluster.heartbeat(1);
            cluster.deliverOnce(message -> true);
        }
        cluster.isolate(1);
        electAnother(cluster, 2);
        cluster.settle();
        ReplicaStatus late = cluster.node(4).raft().status();
        assertThat(late.voter()).isTrue();

        assertThat(cluster.report(2, early)).isTrue();
        cluster.changeVoters(2, List.of(4));
        for (int i = 0; i < 10; i++) {
            cluster.heartbeat(2);
            cluster.deliverOnce(message -> !isLate(message));
        }
        cluster.report(3, late);
        cluster.deliverOnce(message -> message.from() == 3);
        cluster.network.healAll();
        cluster.pass(20_000);

        assertThat(cluster.node(4)).isNull();
        assertThat(cluster.leaders()).hasSize(1);
    }
}
