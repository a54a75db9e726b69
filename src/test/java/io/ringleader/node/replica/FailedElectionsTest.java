package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FailedElectionsTest {
    private final FailedElections elections = new FailedElections(7);

    @Test
    void theWaitDoublesWithEachTermWithoutALeaderUpToALimit() {
        assertThat(LongStream.of(7, 8, 8, 9, 10, 11, 12, 13).mapToInt(elections::timeouts))
                .containsExactly(0, 0, 0, 1, 2, 4, 8, 8);
    }

    @Test
    void aLeaderEndsTheWait() {
        LongStream.of(8, 9, 10).forEach(elections::timeouts);
        elections.onLeader(10);
        assertThat(elections.timeouts(11)).isZero();
    }
}
