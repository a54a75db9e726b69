package io.ringleader.node.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.ChannelIds;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IdPoolTest {
    private final IdPool pool = new IdPool(id -> id == ChannelIds.FIRST_PROXY, new Random(1));

    @Test
    void noProxyGetsTheIdOfANodeOrAnIdThatAnotherNodeHears() {
        assertThat(pool.take(BitSet.valueOf(new long[] {0b10}), 0)).hasValue(ChannelIds.FIRST_PROXY + 2);
    }

    @Test
    void aFullPoolLendsNothing() {
        assertThat(Stream.generate(() -> pool.take(new BitSet(), 1)).takeWhile(OptionalInt::isPresent))
                .hasSize(ChannelIds.PROXIES - 1);
    }

    @Test
    void theLeadersOfSuccessiveTermsLendDifferentIdsButDoNotUseUpThePool() {
        List<Integer> firstIds = IntStream.rangeClosed(1, 1_000)
                .mapToObj(term -> new IdPool(id -> false, new Random(1))
                        .take(new BitSet(), term)
                        .orElseThrow())
                .toList();
        assertThat(firstIds.subList(0, 128)).doesNotHaveDuplicates();
        assertThat(firstIds).allMatch(id -> id < ChannelIds.FIRST_PROXY + 128);
    }

    @Test
    void anIdIsReusedAfterAMinuteEvenInAnotherTerm() {
        int first = pool.take(new BitSet(), 1).orElseThrow();
        IntStream.range(0, 600).forEach(tick -> pool.tick(List.of()));
        assertThat(pool.take(new BitSet(), 1).orElseThrow()).isNotEqualTo(first);
        pool.tick(List.of());
        assertThat(pool.take(new BitSet(), 2)).hasValue(first);
    }

    @Test
    void incarnationsRiseWithinATermAndWithTheTermOfARecovery() {
        long ofRecovery = new IdPool(id -> false, new Random(2)).nextIncarnation(4_000_000_000L);
        assertThat(List.of(pool.nextIncarnation(1), pool.nextIncarnation(1), ofRecovery))
                .isSorted()
                .doesNotHaveDuplicates();
    }
}
