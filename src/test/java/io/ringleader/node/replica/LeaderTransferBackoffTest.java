package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeaderTransferBackoffTest {
    private static final long MIN_NANOS = 5;

    private final LeaderTransferBackoff backoff = new LeaderTransferBackoff(MIN_NANOS);

    @Test
    void eachAttemptDoublesThePauseUpToALimit() {
        assertThat(backoff.pauseNanos(0)).isEqualTo(MIN_NANOS);
        backoff.onAttempt(0);
        assertThat(backoff.pauseNanos(1)).isEqualTo(2 * MIN_NANOS);
        backoff.onAttempt(MIN_NANOS);
        assertThat(backoff.pauseNanos(MIN_NANOS)).isEqualTo(4 * MIN_NANOS);
        for (int i = 2; i < 100; i++) {
            backoff.onAttempt(i * MIN_NANOS);
        }
        assertThat(backoff.pauseNanos(100 * MIN_NANOS)).isEqualTo(LeaderTransferBackoff.MAX_NANOS);
    }

    @Test
    void oldAttemptsAreForgotten() {
        backoff.onAttempt(-MIN_NANOS);
        backoff.onAttempt(0);
        assertThat(backoff.pauseNanos(LeaderTransferBackoff.MEMORY_NANOS)).isEqualTo(MIN_NANOS);
        backoff.onAttempt(LeaderTransferBackoff.MEMORY_NANOS);
        assertThat(backoff.pauseNanos(LeaderTransferBackoff.MEMORY_NANOS)).isEqualTo(2 * MIN_NANOS);
    }
}
