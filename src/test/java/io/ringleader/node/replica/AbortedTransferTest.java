package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Message;
import org.junit.jupiter.api.Test;

/** The election after the target of a transfer has begun a term, and the target or the old leader has died. */
class AbortedTransferTest extends RaftHostHarness {
    @Test
    void aLeaderCampaignsAtOnceIfTheTermOfItsDeadTargetDeposesIt() {
        transferToNode2AndGetDeposed(2);
        assertThat(sent(Message.PreVote.class)).anyMatch(request -> request.term() == 3);
    }

    @Test
    void aLeaderDoesNotDisturbTheElectionOfALivingTarget() {
        transferToNode2AndGetDeposed(3);
        assertThat(sent(Message.PreVote.class)).noneMatch(request -> request.term() == 3);
    }

    @Test
    void aFollowerSupportsItsLeaderThatHasLeftTheTerm() {
        assertThat(followerOfNode2Grants("2>1 PreVote t7 log 9@5")).isTrue();
    }

    @Test
    void aLatePreVoteFromBeforeTheVictoryOfTheLeaderIsRefused() {
        assertThat(followerOfNode2Grants("2>1 PreVote t6 log 9@4")).isFalse();
    }

    @Test
    void aLaterTermOfAnotherVoterDoesNotTurnAFollowerFromItsLeader() {
        assertThat(followerOfNode2Grants("3>1 PreVote t7 log 9@5")).isFalse();
    }

    @Test
    void aVoterCampaignsOnlyAfterItHasSentItsVoteForTheTarget() {
        deliver("2>1 Heartbeat t5 commit 0 round 0");
        onLoop(() -> {
            host.onMessage(group.partition, new Message.RequestVote(3, 1, 6, 9, 5, true));
            host.onProcessEnded(2);
        });
        world.runMillis(50);
        assertThat(sent(Message.PreVote.class)).isNotEmpty();
        assertThat(sent)
                .filteredOn(each -> each instanceof Message.VoteReply || each instanceof Message.PreVote)
                .first()
                .isInstanceOf(Message.VoteReply.class);
    }

    private void transferToNode2AndGetDeposed(int endedNode) {
        becomeLeader();
        onLoop(() -> host.transferLeadership(group.partition, 2));
        onLoop(() -> host.onProcessEnded(endedNode));
        onLoop(() -> host.onMessage(group.partition, Message.AppendReply.refused(2, 1, 2, 0, 0, 1)));
        world.runMillis(20);
        assertThat(group.raft.isLeader()).isFalse();
    }

    private boolean followerOfNode2Grants(String preVote) {
        deliver("2>1 Heartbeat t5 commit 0 round 0");
        deliver(preVote);
        return sent(Message.PreVoteReply.class).get(0).granted();
    }
}
