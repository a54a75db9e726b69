package io.ringleader.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProductionCacheTest {
    private static ProductionCache cache(int number) {
        return ProductionCache.ALL.stream()
                .filter(cache -> cache.number() == number)
                .findAny()
                .orElseThrow();
    }

    @Test
    void eachCacheOfTheTableHasARow() {
        assertThat(Rows.matching("^production")).hasSize(53);
    }

    @Test
    void theSampleHasLightAndHeavyLoads() {
        assertThat(ProductionCache.sample())
                .hasSize(9)
                .anyMatch(cache -> cache.perSecond() < 1_000)
                .anyMatch(cache -> cache.perSecond() > 20_000);
    }

    @Test
    void commandsAreAsFrequentAsTheTableSays() {
        assertThat(cache(37).mix().getRatio()).isEqualTo(0.63);
        assertThat(cache(52).mix().writes()).containsExactly("add", "add", "add", "add", "cas", "cas");
    }

    @Test
    void timesToLiveOfUpToFiveMinutesEndWithinARun() {
        assertThat(cache(12).mix().ttlSeconds()).isEqualTo(1);
        assertThat(cache(6).mix().ttlSeconds()).isEqualTo(520);
    }

    @Test
    void noTimeToLiveLooksLikeAUnixTime() {
        assertThat(cache(27).mix().ttlSeconds()).isEqualTo(2_592_000);
    }
}
