package io.ringleader.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.loop.Clock;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadingSiteTest {
    private Duration now = Duration.ofDays(3);

    private final LoadingSite site = new LoadingSite(new Clock() {
        @Override
        public long monotonicNanos() {
            return now.toNanos();
        }

        @Override
        public long wallMillis() {
            return 0;
        }
    });

    @ParameterizedTest
    @CsvSource({"0, 200", "599, 200", "600, 503"})
    void aLoadCountsAsHungAfterTenMinutes(int seconds, int status) {
        now = now.plusSeconds(seconds);
        assertThat(site.reply("/livez").status()).isEqualTo(status);
    }
}
