package io.ringleader.raft;

import static io.ringleader.raft.OneNode.settledLeader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.script.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the claims of §5.3, §5.4.2, §5.5 and §5.6 of the extended Raft paper: replication, commitment, crashes, timing.
 */
class RaftPaperReplicationTest {
    /** §5.3: "The leader appends the command to its log as a new entry, ..." */
    @Test
    void aLeaderAppendsACommandToItsLog() {
        OneNode node = settledLeader(3);

        node.propose("x");

        assertThat(node.log()).isEqualTo("[1@1 2@1]");
    }

    /** §5.3: "... then issues AppendEntries RPCs in parallel to each of the other servers to replicate the entry." */
    @Test
    void aLeaderSendsACommandToAllFollowersAtOnce() {
        OneNode node = settledLeader(3);

        node.propose("x");

        assertThat(node.sent())
                .containsExactly(
                        "1>2 AppendEntries t1 after 1@1 [2@1] commit 1",
                        "1>3 AppendEntries t1 after 1@1 [2@1] commit 1");
    }

    /**
     * §5.3: "A log entry is committed once the leader that created the entry has replicated it on a majority of the
     * servers."
     */
    @ParameterizedTest
    @CsvSource({
        "1,0,true",
        "2,0,false",
        "2,1,true",
        "3,0,false",
        "3,1,true",
        "4,1,false",
        "4,2,true",
        "5,1,false",
        "5,2,true"
    })
    void anEntryIsCommittedOnceItIsOnAMajority(int voters, int acknowledged, boolean committed) {
        OneNode node = settledLeader(voters);

        node.propose("x");
        for (int voter = 2; voter < 2 + acknowledged; voter++) {
            node.matched(voter, 2);
        }

        assertThat(node.raft().commitIndex())
                .as("no majority")
                .isLessThanOrEqualTo(committed ? 2 : 1)
                .as("a majority")
                .isEqualTo(committed ? 2 : 1);
        assertThat(node.node.appliedIndex()).isEqualTo(committed ? 2 : 1);
    }

    /**
     * §5.3: committing an entry "also commits all preceding entries in the leader's log, including entries created by
     * previous leaders".
     */
    @Test
    void aCommitIncludesEntriesOfPreviousLeaders() {
        OneNode node = OneNode.of(3).log("[1@1 2@2 3@3]").leaderOf(4);

        node.matched(2, 4);

        assertThat(node.appliedEntries()).isEqualTo("[1@1 2@2 3@3 4@4]");
    }

    /**
     * §5.3: "The leader keeps track of the highest index it knows to be committed, and it includes that index in future
     * AppendEntries."
     */
    @Test
    void theLeaderSendsItsCommitIndex() {
        OneNode node = settledLeader(3);
        node.propose("x");
        node.matched(2, 2);
        node.sent();

        node.propose("y");

        assertThat(node.sentTo(2)).containsExactly("1>2 AppendEntries t1 after 2@1 [3@1] commit 2");
    }

    /**
     * §5.3: "Once a follower learns that a log entry is committed, it applies the entry to its local state machine (in
     * log order)."
     */
    @Test
    void aFollowerAppliesCommittedEntriesInLogOrder() {
        OneNode node = OneNode.fresh(3);

        node.receive("2>1 AppendEntries t1 after 0@0 [1@1 2@1 3@1] commit 0");
        assertThat(node.appliedEntries()).as("not too far").isEqualTo("[]");
        node.receive("2>1 AppendEntries t1 after 3@1 [] commit 2");

        assertThat(node.appliedEntries())
                .as("not too far")
                .doesNotContain("3@1")
                .as("far enough")
                .isEqualTo("[1@1 2@1]");
    }

    /**
     * §5.3: "If followers crash or run slowly, or if network packets are lost, the leader retries AppendEntries RPCs
     * indefinitely (even after it has responded to the client)."
     */
    @Test
    void theLeaderRetriesIndefinitelyEvenAfterTheCommit() {
        OneNode node = settledLeader(3);
        node.propose("x");
        node.matched(2, 2);
        node.sent();

        for (int round = 0; round < 50; round++) {
            boolean asked = false;
            for (int i = 0; i < 11; i++) {
                node.pass(Settings.HEARTBEAT);
                node.receive("2>1 HeartbeatReply t1 round 0");
                asked |= node.sentTo(3).stream().anyMatch(text -> text.contains("AppendEntries"));
            }
            assertThat(asked).as("round " + round).isTrue();
        }
        node.receive("3>1 AppendReply t1 refused 2, log ends before 2");

        assertThat(node.sentTo(3)).containsExactly("1>3 AppendEntries t1 after 1@1 [2@1] commit 2");
    }

    /**
     * §5.3: "the consistency check": a follower refuses entries if it does not have the previous entry with the same
     * term.
     */
    @ParameterizedTest
    @CsvSource({"0,0,true", "1,1,true", "2,2,true", "2,3,false", "3,2,false", "3,3,false", "9,3,false"})
    void aFollowerRefusesEntriesThatDoNotFollowItsLog(long prevIndex, long prevTerm, boolean accepted) {
        OneNode node = OneNode.of(3).log("[1@1 2@2]").inTerm(3);

        node.receive(
                "2>1 AppendEntries t3 after " + prevIndex + "@" + prevTerm + " [" + (prevIndex + 1) + "@3] commit 0");

        String sent = node.sent().stream().findFirst().orElse("no reply");
        assertThat(sent)
                .as(accepted ? "entries that fit" : "entries that do not fit")
                .contains(accepted ? "match " + (prevIndex + 1) : "refused " + prevIndex);
        if (!accepted) {
            assertThat(node.log()).as("the log after a refusal").isEqualTo("[1@1 2@2]");
        }
    }

    /**
     * §5.3: "conflicting entries in follower logs will be overwritten with entries from the leader's log". All entries
     * after the conflict are deleted, too.
     */
    @Test
    void aConflictReplacesTheRestOfTheLog() {
        OneNode node = OneNode.of(3).log("[1@1 2@1 3@2 4@2 5@2]").inTerm(3);

        node.receive("2>1 AppendEntries t4 after 2@1 [3@4] commit 0");

        assertThat(node.log()).isEqualTo("[1@1 2@1 3@4]");
        assertThat(node.node.disk.lastIndex()).as("the disk").isEqualTo(3);
    }

    /**
     * Figure 2, AppendEntries 3: a follower deletes entries only "if an existing entry conflicts". Suppose the leader
     * sends entry 4, then 5, and the message with 4 arrives again: the follower keeps entry 5.
     */
    @Test
    void aLateAppendEntriesDoesNotShortenTheLog() {
        OneNode node = OneNode.fresh(3);
        node.receive("2>1 AppendEntries t1 after 0@0 [1@1 2@1 3@1] commit 0");

        node.receive("2>1 AppendEntries t1 after 0@0 [1@1] commit 0");
        node.receive("2>1 AppendEntries t1 after 1@1 [] commit 0");

        assertThat(node.log()).isEqualTo("[1@1 2@1 3@1]");
    }

    /**
     * §5.3: "nextIndex ... When a leader first comes to power, it initializes all nextIndex values to the index just
     * after the last one."
     */
    @Test
    void aNewLeaderFirstProbesTheEndOfItsLog() {
        OneNode node = OneNode.of(3).log("[1@1 2@2 3@3]").leaderOf(4);

        assertThat(node.sentTo(2)).contains("1>2 AppendEntries t4 after 3@3 [4@4] commit 0");
    }

    /**
     * §5.3: "After a rejection, the leader decrements nextIndex and retries the AppendEntries RPC. Eventually the logs
     * match."
     */
    @Test
    void afterARejectionTheLeaderRetriesFurtherBack() {
        OneNode node = OneNode.of(3).log("[1@1 2@2 3@3]").leaderOf(4);
        node.sent();

        node.receive("2>1 AppendReply t4 refused 3, log ends before 2");

        assertThat(node.sentTo(2)).containsExactly("1>2 AppendEntries t4 after 1@1 [2@2 3@3 4@4] commit 0");
    }

    /**
     * §5.3: "the follower can include the term of the conflicting entry and the first index it stores for that term".
     */
    @Test
    void aRejectionSaysWhereTheConflictingTermBegins() {
        OneNode node = OneNode.of(3).log("[1@1 2@2 3@2 4@2]").inTerm(3);

        node.receive("2>1 AppendEntries t4 after 4@3 [5@4] commit 0");

        assertThat(node.sent()).containsExactly("1>2 AppendReply t4 refused 4, has t2 from 2");
    }

    /** Without this information, the leader would go back entry by entry, from the end of its own log. */
    @Test
    void aRejectionSaysWhereTheLogEnds() {
        OneNode node = OneNode.of(3).log("[1@1 2@2 3@2 4@2]").inTerm(3);

        node.receive("2>1 AppendEntries t4 after 6@3 [7@4] commit 0");

        assertThat(node.sent()).containsExactly("1>2 AppendReply t4 refused 6, log ends before 5");
    }

    /**
     * §5.3: "the leader can decrement nextIndex to bypass all of the conflicting entries in that term", unless the
     * leader also has entries of this term.
     */
    @ParameterizedTest
    @CsvSource({"2,2,1@1", "3,2,3@3", "4,3,4@4"})
    void theLeaderBypassesAConflictingTermAtOnce(long conflictTerm, long conflictIndex, String resumesAfter) {
        OneNode node = OneNode.of(3).log("[1@1 2@3 3@3 4@4 5@6]").leaderOf(7);
        node.sent();

        node.receive("2>1 AppendReply t7 refused 5, has t" + conflictTerm + " from " + conflictIndex);

        assertThat(node.sentTo(2))
                .as(conflictTerm == 2 ? "a term that the leader lacks" : "a term that the leader has")
                .hasSize(1)
                .allMatch(message -> message.contains("after " + resumesAfter + " "), "after " + resumesAfter);
    }

    /** §5.3: "a server never deletes committed entries". If a leader asks for it, the node must stop. */
    @Test
    void aFollowerNeverDeletesACommittedEntry() {
        OneNode node = OneNode.fresh(3);
        node.receive("2>1 AppendEntries t1 after 0@0 [1@1 2@1] commit 2");

        assertThatThrownBy(() -> node.receive("3>1 AppendEntries t2 after 1@1 [2@2] commit 0"))
                .isInstanceOf(InvariantViolation.class)
                .as("the message of the error")
                .hasMessageContaining("committed");
    }

    /** §5.4.2: "Raft never commits log entries from previous terms by counting replicas." */
    @Test
    void entriesFromPreviousTermsAreNotCommittedByCounting() {
        OneNode node = OneNode.of(5).log("[1@1 2@2 3@2]").leaderOf(4);

        node.matchedBy2And3(3);
        node.matched(4, 3);
        node.matched(5, 3);
        assertThat(node.raft().commitIndex()).as("an earlier term").isZero();
        node.matchedBy2And3(4);

        assertThat(node.raft().commitIndex()).as("the own term").isEqualTo(4);
    }

    /** §5.5: "Raft RPCs are idempotent": a duplicated AppendEntries changes nothing, and gets the same reply. */
    @Test
    void aDuplicatedAppendEntriesIsHarmless() {
        OneNode node = OneNode.fresh(3);

        node.receive("2>1 AppendEntries t1 after 0@0 [1@1 2@1] commit 1");
        node.receive("2>1 AppendEntries t1 after 0@0 [1@1 2@1] commit 1");

        assertThat(node.log()).isEqualTo("[1@1 2@1]");
        assertThat(node.sent())
                .as("the replies")
                .containsExactly("1>2 AppendReply t1 match 2", "1>2 AppendReply t1 match 2");
    }

    /** Figure 2: "Updated on stable storage before responding to RPCs": only the acknowledgement waits for the disk. */
    @Test
    void anAcknowledgementWaitsForTheDisk() {
        OneNode node = OneNode.of(3).inTerm(1);
        node.diskIsManual();

        node.receive("2>1 AppendEntries t1 after 0@0 [1@1 2@1] commit 0");
        node.receive("2>1 Heartbeat t1 commit 0 round 0");
        assertThat(node.sent()).containsExactly("1>2 HeartbeatReply t1 round 0");
        node.node.completeDisk(1);
        assertThat(node.sent()).isEmpty();
        node.node.completeDisk(1);

        assertThat(node.sent()).containsExactly("1>2 AppendReply t1 match 2");
    }

    /** Figure 2, AppendEntries 5: commitIndex = min(leaderCommit, index of last new entry). */
    @Test
    void aFollowerCommitsOnlyEntriesThatMatchTheLeaders() {
        OneNode node = OneNode.of(3).log("[1@1 2@1 3@1]").inTerm(2);

        node.receive("2>1 AppendEntries t2 after 1@1 [] commit 9");

        assertThat(node.raft().commitIndex())
                .as("not too far")
                .isLessThanOrEqualTo(1)
                .as("far enough")
                .isEqualTo(1);
    }

    /**
     * §5.5 and Figure 2: the log is persistent state. The commit index is not, so a restarted node gets it from the
     * leader.
     */
    @Test
    void aRestartForgetsOnlyTheCommitIndex() {
        OneNode node = OneNode.fresh(3);
        node.receive("2>1 AppendEntries t1 after 0@0 [1@1 2@1] commit 2");

        node.restart();

        assertThat(node.log()).isEqualTo("[1@1 2@1]");
        assertThat(node.raft().commitIndex()).isZero();
        node.receive("2>1 AppendEntries t1 after 2@1 [] commit 2");
        assertThat(node.raft().commitIndex()).isEqualTo(2);
    }
}
