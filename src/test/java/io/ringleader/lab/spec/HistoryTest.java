package io.ringleader.lab.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.HardState;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryTest {
    @Test
    void aVoteIsKnownEvenIfAllRemainingVotersAreInLaterTerms() {
        History history = new History();
        history.vote(2, 3, 4);
        Disk inTermFive = new Disk(new HardState(5, 3), Log.EMPTY, List.of());

        history.forget(List.of(Server.restarted(3, inTermFive)));

        assertThat(history.hasVoted(2, 3, 4)).isTrue();
    }
}
