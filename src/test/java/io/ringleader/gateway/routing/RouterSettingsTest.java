package io.ringleader.gateway.routing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RouterSettingsTest {
    /**
     * If the router sent a large batch again too early, the leader would log it several times, and become even slower.
     */
    @Test
    void aLargeBatchHasMoreTimeBeforeItIsSentAgain() {
        RouterSettings settings = new RouterSettings(5_000, 1_000, 8 << 20, 8 << 20, 64 << 20);
        assertThat(settings.attemptNanos(100_000)).isEqualTo(1_000);
        assertThat(settings.attemptNanos(5 << 20)).isEqualTo(6_000);
    }
}
