package io.ringleader.raft;

import static io.ringleader.raft.TermReport.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads that a {@link TermReport} confirms. */
class ReportedReadsTest {
    private static final long READ = 7;

    private static OneNode followerWith(String log) {
        OneNode node = OneNode.fresh(3);
        node.receive("2>1 AppendEntries t1 after 0@0 " + log + " commit 1");
        node.sent();
        return node;
    }

    /** Returns whether the node may serve the read at once. */
    private static boolean read(OneNode node, TermReport report) {
        boolean isServed = node.raft().read(READ, report, node.now());
        node.pass(0);
        return isServed;
    }

    @Test
    void aLeaderReadsAtOnceIfAFollowerReportsItsTerm() {
        assertThat(read(OneNode.settledLeader(3), new TermReport(2, 1, 1, NONE)))
                .isTrue();
    }

    @Test
    void aLeaderNeedsHeartbeatsAfterAReportOfAnotherTermOrOfNoOtherVoter() {
        for (TermReport report : List.of(
                new TermReport(2, 1, 2, NONE),
                new TermReport(4, 1, 1, NONE),
                new TermReport(1, 1, 1, 1),
                new TermReport(2, 3, 1, NONE))) {
            OneNode leader = OneNode.settledLeader(3);
            assertThat(read(leader, report)).as("%s", report).isFalse();
            assertThat(leader.reads).isEmpty();
            leader.receive("3>1 HeartbeatReply t1 round 1");
            assertThat(leader.reads).containsExactly(new Effects.Read(READ, 1));
        }
    }

    @Test
    void twoOfFiveVotersProveNothing() {
        OneNode leader = OneNode.settledLeader(5);
        assertThat(leader.raft().reportTerm(2).readIndex()).isEqualTo(NONE);
        assertThat(read(leader, new TermReport(2, 1, 1, NONE))).isFalse();
    }

    @Test
    void aNewLeaderReportsNoReadIndexBeforeItsFirstCommit() {
        OneNode leader = OneNode.of(3).log("[1@1]").leaderOf(2);
        assertThat(leader.raft().reportTerm(2).readIndex()).isEqualTo(NONE);
        leader.matched(2, 2);
        assertThat(leader.raft().reportTerm(2).readIndex()).isEqualTo(2);
    }

    @Test
    void aLeaderReportsNoReadIndexWhileTheVotersChange() {
        OneNode leader = OneNode.settledLeader(3);
        leader.raft().changeVoters(new Configuration(1, List.of(1L, 3L)), leader.now());
        leader.pass(0);
        assertThat(leader.raft().configuration().isJoint()).isTrue();
        assertThat(leader.raft().reportTerm(2).readIndex()).isEqualTo(NONE);
    }

    @Test
    void aFollowerCommitsUpToTheReportedIndex() {
        OneNode node = followerWith("[1@1 2@1 3@1]");
        assertThat(read(node, new TermReport(2, 1, 1, 2))).isFalse();
        assertThat(node.reads).containsExactly(new Effects.Read(READ, 2));
        assertThat(node.raft().commitIndex()).isEqualTo(2);
    }

    @Test
    void aFollowerThatLagsWaitsForTheEntriesWithoutAskingAgain() {
        OneNode node = followerWith("[1@1]");
        assertThat(read(node, new TermReport(2, 1, 1, 2))).isFalse();
        assertThat(node.reads).isEmpty();
        assertThat(node.sent()).isEmpty();
        node.receive("2>1 AppendEntries t1 after 1@1 [2@1] commit 2");
        assertThat(node.reads).containsExactly(new Effects.Read(READ, 2));
    }

    @Test
    void aFollowerAsksItsNewLeaderAfterAReportOfTheOldLeader() {
        OneNode node = followerWith("[1@1]");
        node.receive("3>1 Heartbeat t2 commit 1 round 0");
        assertThat(read(node, new TermReport(2, 1, 1, 1))).isFalse();
        assertThat(node.sent()).contains("1>3 ReadIndex t2");
    }
}
