package io.ringleader.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpareHeapTest {
    @Test
    void theAllowanceShrinksWhileTheItemsGrowAndEndsBeforeTheNodeIsFull() {
        SpareHeap.Sizes sizes = new SpareHeap.Sizes(800, 0, 0, 100);

        assertThat(sizes.allowanceBytes(0)).isEqualTo(100);
        assertThat(sizes.allowanceBytes(600)).isEqualTo(50);
        assertThat(sizes.allowanceBytes(750)).isZero();
    }
}
