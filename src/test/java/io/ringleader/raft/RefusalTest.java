package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.MessageText;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the reasons that a node gives when it refuses a vote or entries. You see them in its log and in
 * {@code watch raft}.
 */
class RefusalTest {
    /** A follower of term 5 in a group of three. Its log has the entries 1@1 and 2@4. */
    private final Raft raft = OneNode.of(3).log("[1@1 2@4]").inTerm(5).raft();

    private List<String> reasonsFor(String text) {
        Message request = MessageText.parse(text);
        raft.receive(request, 0);
        return raft.takeEffects().refusals().stream()
                .peek(refusal -> assertThat(refusal.request()).isSameAs(request))
                .map(Effects.Refusal::reason)
                .toList();
    }

    @Test
    void aRequestOfAnOldTermIsRefused() {
        String reason = "this node is at term 5";
        assertThat(reasonsFor("2>1 RequestVote t4 log 9@4")).containsExactly(reason);
        assertThat(reasonsFor("2>1 AppendEntries t4 after 2@4 [] commit 0")).containsExactly(reason);
        assertThat(reasonsFor("2>1 PreVote t5 log 9@4")).containsExactly(reason);
    }

    @Test
    void aCandidateWithAnOlderLogIsRefused() {
        String reason = "the log of this node is more up-to-date";
        assertThat(reasonsFor("2>1 PreVote t6 log 1@1")).containsExactly(reason);
        assertThat(reasonsFor("2>1 RequestVote t6 log 1@1")).containsExactly(reason);
    }

    @Test
    void aSecondCandidateOfATermIsRefused() {
        assertThat(reasonsFor("2>1 RequestVote t6 log 2@4")).isEmpty();
        assertThat(reasonsFor("3>1 RequestVote t6 log 2@4"))
                .containsExactly("this node has voted for another candidate");
    }

    @Test
    void aCandidateIsRefusedWhileThereIsALeader() {
        assertThat(reasonsFor("2>1 Heartbeat t5 commit 0 round 0")).isEmpty();
        assertThat(reasonsFor("3>1 PreVote t6 log 2@4")).containsExactly("there is a leader");
        assertThat(reasonsFor("3>1 RequestVote t6 log 2@4")).containsExactly("there is a leader");
    }

    @Test
    void entriesThatDoNotFollowTheLogAreRefused() {
        assertThat(reasonsFor("2>1 AppendEntries t5 after 7@5 [] commit 0")).containsExactly("the log ends at 2");
        assertThat(reasonsFor("2>1 AppendEntries t5 after 2@5 [] commit 0"))
                .containsExactly("entry 2 has term 4, not 5");
    }
}
