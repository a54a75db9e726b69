package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower of five voters continues as the only voter. */
class ContinueAloneTest {
    private static final byte[] PAYLOAD = {7};

    private final OneNode one = OneNode.of(5).log("[1@1 2@2]").inTerm(3);

    @Test
    void itCommitsItsWholeLogAndThePayloadWithoutTheOtherVoters() {
        one.raft().continueAlone(100, PAYLOAD, one.now());
        one.pass(1);

        assertThat(one.raft().isLeader()).isTrue();
        assertThat(one.raft().configuration().servers()).isEqualTo(List.of(1L));
        assertThat(one.raft().commitIndex()).isEqualTo(one.raft().lastIndex());
        assertThat(one.raft().entry(3)).isEqualTo(new Entry(3, 100, EntryType.COMMANDS, PAYLOAD));
    }

    @Test
    void itRefusesATermThatItHasReached() {
        assertThatThrownBy(() -> one.raft().continueAlone(3, PAYLOAD, one.now()))
                .hasMessageContaining("Choose a term that no replica has reached");
    }
}
