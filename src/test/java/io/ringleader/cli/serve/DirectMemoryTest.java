package io.ringleader.cli.serve;

import static io.ringleader.cli.serve.Machine.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DirectMemoryTest {
    private final DirectMemory memory = new DirectMemory(300 * MIB);

    @Test
    void manyDroppedBlocksCauseOneCollection() {
        assertThat(memory.isCollectionDue(200 * MIB, 0, MIB)).isFalse();
        assertThat(memory.isCollectionDue(200 * MIB, 0, 20 * MIB)).isTrue();
        assertThat(memory.isCollectionDue(200 * MIB, 0, 21 * MIB)).isFalse();
    }

    @Test
    void aboveTheLimitOnlyGrowthCausesAnotherCollection() {
        assertThat(memory.isCollectionDue(301 * MIB, 0, 0)).isTrue();
        assertThat(memory.isCollectionDue(302 * MIB, 0, 0)).isFalse();
        assertThat(memory.isCollectionDue(320 * MIB, 0, 0)).isTrue();
    }

    @Test
    void theOldGenerationMayGrowByAQuarterOfWhatACollectionHasLeft() {
        assertThat(memory.isCollectionDue(250 * MIB, 200 * MIB, 0)).isTrue();
        assertThat(memory.isCollectionDue(250 * MIB, 100 * MIB, 0)).isFalse();
        assertThat(memory.isCollectionDue(250 * MIB, 124 * MIB, 0)).isFalse();
        assertThat(memory.isCollectionDue(250 * MIB, 125 * MIB, 0)).isTrue();
    }

    @Test
    void aRequestLeavesTimeForMixedCollections() {
        memory.beginRest(10);
        assertThat(memory.rests(13)).isTrue();
        assertThat(memory.rests(16)).isFalse();
    }

    @Test
    void theRestOfAnIdleNodeEndsWithoutCollections() {
        memory.beginRest(10);
        assertThat(IntStream.range(0, 200).filter(look -> memory.rests(10)).count())
                .isBetween(20L, 100L);
    }
}
