package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.Settings;
import io.ringleader.raft.Message.AppendReply;
import io.ringleader.raft.Message.ReadIndex;
import io.ringleader.raft.Message.ReadIndexReply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests reads at followers (thesis §6.4). For each read, the follower asks the leader for a read index with a
 * {@link ReadIndex}, and waits for the reply. Both messages can be lost.
 */
class FollowerReadsTest {
    private static final int LEADER = 2;

    /**
     * Returns node 1, which follows node 2 in term 1. It has the entries in {@code log}, and knows that the entries up
     * to {@code commitIndex} are committed.
     */
    private static OneNode follower(String log, long commitIndex) {
        OneNode node = OneNode.fresh(3);
        node.receive("2>1 AppendEntries t1 after 0@0 " + log + " commit " + commitIndex);
        node.sent();
        return node;
    }

    private static void answer(OneNode node, long ask, long readIndex) {
        node.receive(new ReadIndexReply(LEADER, OneNode.ID, node.raft().term(), ask, readIndex));
    }

    /** Returns each {@link ReadIndex} that the node has sent since the last call. */
    private static List<ReadIndex> questions(OneNode node) {
        List<ReadIndex> questions = new ArrayList<>();
        for (Message message : node.sentMessages()) {
            if (message instanceof ReadIndex question) {
                assertThat(question.to()).isEqualTo(LEADER);
                questions.add(question);
            }
        }
        return questions;
    }

    private static long question(OneNode node) {
        List<ReadIndex> questions = questions(node);
        assertThat(questions).hasSize(1);
        return questions.get(0).ask();
    }

    @Test
    void aFollowerServesAReadOnceItHasCommittedTheReadIndex() {
        OneNode node = follower("[1@1]", 1);
        node.read(7);
        answer(node, question(node), 3);
        assertThat(node.reads).isEmpty();
        node.receive("2>1 AppendEntries t1 after 1@1 [2@1 3@1] commit 2");
        assertThat(node.reads).isEmpty();
        node.receive("2>1 Heartbeat t1 commit 3 round 0");
        assertThat(node.reads).containsExactly(new Effects.Read(7, 3));
        assertThat(node.node.appliedIndex()).isEqualTo(3);
    }

    /** Committed entries are on the disks of a majority, so a read need not wait for the disk of this follower. */
    @Test
    void aReadDoesNotWaitForTheFollowersDisk() {
        OneNode node = follower("[1@1]", 1);
        node.diskIsManual();
        node.receive("2>1 AppendEntries t1 after 1@1 [2@1 3@1] commit 1");
        node.read(7);
        answer(node, question(node), 3);
        assertThat(node.reads).containsExactly(new Effects.Read(7, 3));
    }

    /** The leader may have different entries at these indexes. */
    @Test
    void aReplyCommitsNoEntriesOfEarlierTerms() {
        OneNode node = follower("[1@1 2@1 3@1]", 1);
        node.receive("2>1 Heartbeat t2 commit 0 round 0");
        node.read(7);
        answer(node, question(node), 3);
        assertThat(node.raft().commitIndex()).isEqualTo(1);
        node.receive("2>1 AppendEntries t2 after 2@1 [3@2] commit 3");
        assertThat(node.reads).containsExactly(new Effects.Read(7, 3));
    }

    @Test
    void readsOfOneBurstShareAQuestion() {
        OneNode node = follower("[1@1]", 1);
        node.raft().read(7, node.now());
        node.raft().read(8, node.now());
        node.node.pump();
        answer(node, question(node), 1);
        assertThat(node.reads).extracting(Effects.Read::readId).containsExactly(7L, 8L);
    }

    /**
     * Suppose the leader replies to the first question, and commits another entry before the second read arrives. The
     * second read must see this entry, but the reply does not include it.
     */
    @Test
    void aReplyIsNotValidForAReadAfterItsQuestion() {
        OneNode node = follower("[1@1 2@1]", 2);
        node.read(7);
        long first = question(node);
        node.read(8);
        long second = question(node);
        answer(node, first, 1);
        assertThat(node.reads).extracting(Effects.Read::readId).containsExactly(7L);
        answer(node, second, 2);
        assertThat(node.reads).extracting(Effects.Read::readId).containsExactly(7L, 8L);
    }

    @Test
    void aReplyIsValidForAllReadsBeforeItsQuestion() {
        OneNode node = follower("[1@1 2@1]", 2);
        node.read(7);
        node.read(8);
        List<ReadIndex> questions = questions(node);
        answer(node, questions.get(1).ask(), 2);
        assertThat(node.reads).extracting(Effects.Read::readId).containsExactly(7L, 8L);
    }

    @Test
    void aLostQuestionIsAskedAgainAfterAHeartbeatInterval() {
        OneNode node = follower("[1@1]", 1);
        node.read(7);
        long lost = question(node);
        node.pass(Settings.HEARTBEAT - 1);
        assertThat(questions(node)).isEmpty();
        node.pass(1);
        long again = question(node);
        assertThat(again).isGreaterThan(lost);
        answer(node, again, 1);
        assertThat(node.reads).hasSize(1);
    }

    @Test
    void aReadIsRefusedAfterAnElectionTimeoutWithoutAReply() {
        OneNode node = follower("[1@1]", 1);
        node.read(7);
        for (int i = 0; i < 9; i++) {
            node.pass(Settings.HEARTBEAT);
            node.receive("2>1 Heartbeat t1 commit 1 round 0");
        }
        assertThat(node.refusedReads).isEmpty();
        node.pass(Settings.HEARTBEAT);
        assertThat(node.refusedReads).containsExactly(7L);
    }

    @Test
    void aFollowerThatStaysBehindRefusesTheRead() {
        OneNode node = follower("[1@1]", 1);
        node.read(7);
        answer(node, question(node), 9);
        node.pass(Settings.HEARTBEAT - 1);
        assertThat(node.refusedReads).isEmpty();
        node.pass(1);
        assertThat(node.refusedReads).containsExactly(7L);
    }

    @Test
    void readsAreRefusedWhenTheLeaderChanges() {
        OneNode node = follower("[1@1]", 1);
        node.read(7);
        long ask = question(node);
        node.receive("3>1 Heartbeat t2 commit 0 round 0");
        assertThat(node.refusedReads).containsExactly(7L);
        node.read(8);
        node.timeout();
        assertThat(node.refusedReads).containsExactly(7L, 8L);
        node.read(9);
        assertThat(node.refusedReads).containsExactly(7L, 8L, 9L);
        node.receive(new ReadIndexReply(LEADER, OneNode.ID, 1, ask, 1));
        assertThat(node.reads).isEmpty();
    }

    @Test
    void aLearnerServesNoReads() {
        OneNode node = OneNode.learner();
        node.receive("2>1 Heartbeat t1 commit 0 round 0");
        node.read(7);
        assertThat(node.refusedReads).containsExactly(7L);
    }

    /** A router may stop waiting for many reads, but the follower still keeps them. They must not fill the memory. */
    @Test
    void theNumberOfWaitingReadsIsLimited() {
        OneNode node = follower("[1@1]", 1);
        for (int i = 0; i < FollowerReads.MAX_WAITING; i++) {
            node.read(i);
        }
        assertThat(node.refusedReads).isEmpty();
        node.read(1_000);
        assertThat(node.refusedReads).containsExactly(1_000L);
    }

    /**
     * After a restart, a node numbers its questions from a new random number. So a question from before the restart may
     * have a higher number.
     */
    @Test
    void aReplyToAQuestionFromBeforeARestartIsIgnored() {
        OneNode node = follower("[1@1]", 1);
        node.read(7);
        answer(node, question(node) + 1, 1);
        assertThat(node.reads).isEmpty();
    }

    // ---- the leader

    /** A leader of term 2 with all entries committed. */
    private static OneNode leader(int voters) {
        OneNode node = OneNode.of(voters).log("[1@1]").leaderOf(2);
        node.matchedBy2And3(2);
        node.sent();
        return node;
    }

    private static void ask(OneNode leader, int from, long ask) {
        leader.receive(new ReadIndex(from, OneNode.ID, leader.raft().term(), ask));
    }

    private static List<ReadIndexReply> answers(OneNode leader) {
        return leader.sentMessages().stream()
                .filter(ReadIndexReply.class::isInstance)
                .map(ReadIndexReply.class::cast)
                .toList();
    }

    /** Nodes 2 and 3 answer a round of heartbeats. With the leader, they are a majority of five voters. */
    private static void confirm(OneNode leader, long round) {
        leader.receive("2>1 HeartbeatReply t2 round " + round);
        leader.receive("3>1 HeartbeatReply t2 round " + round);
    }

    @Test
    void aLeaderOfThreeRepliesWithoutARound() {
        OneNode node = leader(3);
        ask(node, 2, 100);
        assertThat(node.sent()).containsExactly("1>2 ReadIndexReply t2 index 2");
    }

    @Test
    void aQuestionFromAnEarlierTermGetsNoReply() {
        OneNode node = leader(3);
        node.receive(new ReadIndex(2, OneNode.ID, 1, 100));
        assertThat(answers(node)).isEmpty();
    }

    @Test
    void aLeaderOfFiveRepliesAfterARoundThatBeganAfterTheQuestion() {
        OneNode node = leader(5);
        ask(node, 2, 100);
        assertThat(node.sent()).hasSize(4).allMatch(text -> text.endsWith("round 1"));
        node.propose("x");
        node.matchedBy2And3(3);
        assertThat(node.raft().commitIndex()).isEqualTo(3);
        confirm(node, 1);
        assertThat(answers(node)).containsExactly(new ReadIndexReply(1, 2, 2, 100, 2));
    }

    @Test
    void aQuestionDuringARoundWaitsForTheNextRound() {
        OneNode node = leader(5);
        node.read(7);
        ask(node, 2, 100);
        node.sent();
        confirm(node, 1);
        assertThat(answers(node)).isEmpty();
        confirm(node, 2);
        assertThat(answers(node)).hasSize(1);
    }

    @Test
    void questionsAreAnsweredInTheirOrder() {
        OneNode node = OneNode.of(5).log("[1@1]").leaderOf(2);
        node.matched(2, 2);
        ask(node, 2, 100);
        node.raft().receive(AppendReply.matched(3, 1, 2, 2), node.now()); // in one burst with the next question
        ask(node, 2, 101);
        confirm(node, 9);
        assertThat(answers(node)).extracting(ReadIndexReply::ask).containsExactly(100L, 101L);
    }

    @Test
    void aDuplicatedQuestionIsAnsweredOnce() {
        OneNode node = leader(5);
        ask(node, 2, 101);
        ask(node, 2, 101);
        ask(node, 2, 100);
        confirm(node, 9);
        assertThat(answers(node)).extracting(ReadIndexReply::ask).containsExactly(101L);
    }

    /** A leader that can commit nothing for an hour gets a question from each follower after each heartbeat interval. */
    @Test
    void onlyTheOldestAndTheNewestQuestionOfAFollowerWait() {
        OneNode node = leader(5);
        for (int question = 100; question < 110; question++) {
            ask(node, 2, question);
            ask(node, 3, question);
        }
        confirm(node, 99);
        assertThat(answers(node)).extracting(ReadIndexReply::ask).containsExactly(100L, 100L, 109L, 109L);
    }
}
