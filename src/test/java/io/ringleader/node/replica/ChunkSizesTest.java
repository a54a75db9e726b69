package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChunkSizesTest {
    private static final int SMALL = 100;
    private static final int MESSAGE = 1_000;
    private static final long TIMEOUT_NANOS = 50;
    private static final long MUCH = 100_000;

    private final ChunkSizes sizes = new ChunkSizes(SMALL, MESSAGE, TIMEOUT_NANOS);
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
    void aChunkDoesNotExceedAMessage() {
        assertThat(underFullLoad(3)).containsExactly(SMALL, MESSAGE, MESSAGE);
    }

    @Test
    void onASlowLinkAChunkArrivesWithinHalfAnElectionTimeout() {
        int bytesPerNano = 20;
        int bytes = afterGrowth(0);
        for (int i = 0; i < 5; i++) {
            nowNanos += bytes / bytesPerNano - 1;
            bytes = afterGrowth(MUCH);

            assertThat(bytes).isEqualTo(bytesPerNano * TIMEOUT_NANOS / 2);
        }
    }

    @Test
    void afterAnElectionTimeoutTheChunkIsSmall() {
        underFullLoad(5);
        nowNanos += TIMEOUT_NANOS;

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

        assertThat(underFullLoad((int) TIMEOUT_NANOS + 1)).endsWith(MESSAGE);
    }

    @Test
    void aMessageBelowASmallChunkDoesNotShrinkTheChunk() {
        ChunkSizes tight = new ChunkSizes(SMALL, SMALL / 2, TIMEOUT_NANOS);
        tight.choose(0, 2, 0, 0);

        assertThat(tight.choose(0, 2, MUCH, 1)).isEqualTo(SMALL);
    }
}
