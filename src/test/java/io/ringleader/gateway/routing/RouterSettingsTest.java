package io.ringleader.gateway.routing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RouterSettingsTest {
    /**
     * If the router sent a large batch again too early, the leader would log it several times, and become even slower.
     */
    @Test
    void aLargeBatchHasMoreTimeBeforeItIsSentAgain() {
        RouterSettings settings = new RouterSettings(5_000_000_000L, 1_000_000_000L, 8 << 20, 8 << 20, 64 << 20);
        assertThat(settings.attemptNanos(100)).isEqualTo(1_000_400_000L);
        assertThat(settings.attemptNanos(500_000)).isEqualTo(3_000_000_000L);
    }
}
