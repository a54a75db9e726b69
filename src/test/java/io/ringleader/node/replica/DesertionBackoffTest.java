package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** All times are election timeouts. */
class DesertionBackoffTest {
    private final DesertionBackoff backoff = new DesertionBackoff(1, 120);

    private List<Long> desertionsWhileLeadersLimp(long from, long until) {
        return LongStream.range(from, until)
                .filter(backoff::tryToDesert)
                .boxed()
                .toList();
    }

    @Test
    void thePauseGrowsWhileLeadersLimpButAlwaysEnds() {
        assertThat(desertionsWhileLeadersLimp(0, 20_000)).containsExactly(0L, 6L, 54L, 438L, 3_510L, 10_710L, 17_910L);
    }

    @Test
    void thePauseEndsWhenNoLeaderHasLimpedForAWhile() {
        desertionsWhileLeadersLimp(0, 4_000);
        assertThat(desertionsWhileLeadersLimp(4_120, 4_130)).containsExactly(4_120L, 4_126L);
    }
}
