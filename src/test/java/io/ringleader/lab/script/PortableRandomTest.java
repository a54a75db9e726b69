package io.ringleader.lab.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PortableRandomTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 3, 1 << 20, 1_000_000_001, (1L << 62) + 1, Long.MAX_VALUE})
    void theNumbersAreThoseOfRandom(long bound) {
        Random expected = new Random(7);
        PortableRandom random = new PortableRandom(7);
        for (int i = 0; i < 1_000; i++) {
            assertThat(random.nextLong(bound)).isEqualTo(expected.nextLong(bound));
        }
    }
}
