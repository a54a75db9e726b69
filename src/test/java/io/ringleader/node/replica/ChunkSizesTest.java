package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChunkSizesTest {
    private static final int SMALL = 100;
    private static final int MESSAGE = 1_000;
    private static final long SLOW_NANOS = 50;
    private static final long MUCH = 100_000;

    private final ChunkSizes sizes = new ChunkSizes(SMALL, MESSAGE, SLOW_NANOS);
    private long logBytes = MUCH;
    private long nowNanos;

    /** Returns the size of the next chunk for server 2, after a round trip in which the log has grown. */
    private int afterGrowth(long bytes) {
        logBytes += bytes;
        return sizes.choose(0, 2, logBytes, ++nowNanos);
    }

    private List<Integer> underFullLoad(int chunks) {
        return Stream.generate(() -> afterGrowth(MUCH)).limit(chunks).toList();
    }

    @Test
    void withoutWritesAllChunksAreSmall() {
        assertThat(List.of(afterGrowth(0), afterGrowth(0))).containsOnly(SMALL);
    }

    @Test
    void aChunkIsEnlargedByTwiceTheGrowthOfTheLog() {
        afterGrowth(0);

        assertThat(List.of(afterGrowth(30), afterGrowth(10))).containsExactly(SMALL + 60, SMALL + 20);
    }

    @Test
    void chunksAtMostDoubleUntilTheyFillAMessage() {
        assertThat(underFullLoad(6)).containsExactly(100, 200, 400, 800, MESSAGE, MESSAGE);
    }

    @Test
    void afterASlowRoundTripTheChunkIsSmall() {
        underFullLoad(5);
        nowNanos += SLOW_NANOS;

        assertThat(afterGrowth(MUCH)).isEqualTo(SMALL);
    }

    @Test
    void afterACompactionTheChunkIsSmall() {
        underFullLoad(5);

        assertThat(afterGrowth(-MUCH)).isEqualTo(SMALL);
    }

    @Test
    void transfersShareTheRoomOfOneMessage() {
        underFullLoad(5);
        sizes.choose(0, 3, logBytes, nowNanos);
        sizes.choose(1, 2, 0, nowNanos);

        assertThat(afterGrowth(MUCH)).isEqualTo(SMALL + (MESSAGE - SMALL) / 3);
    }

    @Test
    void aTransferThatHasEndedGivesItsRoomBack() {
        sizes.choose(1, 2, 0, nowNanos);

        assertThat(underFullLoad((int) SLOW_NANOS + 1)).endsWith(MESSAGE);
    }

    @Test
    void aMessageBelowASmallChunkDoesNotShrinkTheChunk() {
        ChunkSizes tight = new ChunkSizes(SMALL, SMALL / 2, SLOW_NANOS);
        tight.choose(0, 2, 0, 0);

        assertThat(tight.choose(0, 2, MUCH, 1)).isEqualTo(SMALL);
    }
}
