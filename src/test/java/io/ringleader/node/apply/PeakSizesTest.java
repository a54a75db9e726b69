package io.ringleader.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PeakSizesTest {
    private static final long ITEM_HEAP_BYTES = 1_600;

    private final PeakSizes peaks = new PeakSizes();

    private void sizes(int partition, long... heapBytes) {
        for (long each : heapBytes) {
            peaks.onSize(partition, each);
        }
    }

    @Test
    void aFullNodeThatIsEmptiedAndFilledAgainNeedsNoSnapshot() {
        sizes(0, 800, 0, 800);
        sizes(1, 800, 0, 800);
        assertThat(peaks.due(ITEM_HEAP_BYTES)).isEmpty();
    }

    @Test
    void thePartitionThatHasShrunkMostIsDueWhenAnotherPartitionTakesItsRoom() {
        sizes(0, 1_000, 900);
        sizes(1, 600, 100);
        sizes(2, 600);
        assertThat(peaks.due(ITEM_HEAP_BYTES)).contains(1);
    }

    @Test
    void aSnapshotEndsThePeakOfItsPartition() {
        sizes(0, 1_600, 0);
        sizes(1, 1_600);
        peaks.forget(0);
        sizes(0, 0);
        assertThat(peaks.due(ITEM_HEAP_BYTES)).isEmpty();
    }

    @Test
    void aNodeThatHoldsMoreThanItsLimitTakesNoEndlessSnapshots() {
        sizes(0, 2_000, 1_990);
        assertThat(peaks.due(ITEM_HEAP_BYTES)).isEmpty();
    }
}
