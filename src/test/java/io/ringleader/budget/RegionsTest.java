package io.ringleader.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RegionsTest {
    private static final long MIB = 1 << 20;

    @Test
    void anArrayOfMoreThanHalfARegionTakesWholeRegions() {
        assertThat(Regions.of(600_000)).isEqualTo(MIB);
        assertThat(Regions.of(MIB - Regions.ARRAY_HEADER_BYTES)).isEqualTo(MIB);
        assertThat(Regions.of(MIB)).isEqualTo(2 * MIB);
    }

    @Test
    void smallerArraysShareTheUnusedEndOfTheirRegion() {
        assertThat(Regions.of(400_000)).isEqualTo(MIB / 2);
        assertThat(Regions.of(300_000)).isEqualTo(MIB / 3);
    }
}
