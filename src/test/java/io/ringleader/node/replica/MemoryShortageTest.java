package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.replica.MemoryShortage.Partition;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node has room for 1,000 bytes. This leader has partition 0, and guesses 550 bytes for partition 1. */
class MemoryShortageTest {
    private static long evictedBytes(long ledBytes, long wantedBytes) {
        Partition led = new Partition(0, true, false, ledBytes, 0, wantedBytes);
        Partition guessed = new Partition(1, false, false, 550, 0, 0);
        return new MemoryShortage(1_000, List.of(led, guessed))
                .withoutGuesses(partition -> partition == 0)
                .ownBytes();
    }

    @Test
    void aLeaderEvictsNothingInAdvanceForAGuess() {
        assertThat(evictedBytes(550, 0)).isZero();
    }

    @Test
    void aLeaderEvictsIfTheKnownSizesFillTheNode() {
        assertThat(evictedBytes(1_000, 0)).isPositive();
    }

    /** The limit of the write may rest on a slightly larger guess. */
    @Test
    void aLeaderEvictsForAWaitingWriteThatSeemsToFit() {
        Partition led = new Partition(0, true, false, 500, 0, 2);
        Partition guessed = new Partition(1, false, false, 495, 0, 0);
        assertThat(new MemoryShortage(1_000, List.of(led, guessed))
                        .withoutGuesses(partition -> partition == 0)
                        .ownBytes())
                .isPositive();
    }

    @Test
    void aLeaderEvictsIfAWriteWaitsBecauseOfAGuess() {
        assertThat(evictedBytes(550, 10)).isPositive();
    }
}
