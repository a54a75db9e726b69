package io.ringleader.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;

class KeyTextTest {
    @Property(tries = 200)
    void anyKeyIsOneWordThatMeansThisKey(@ForAll byte[] key) {
        assertThat(KeyText.of(key)).doesNotContainPattern("[\\p{Cntrl} ]");
        assertThat(KeyText.parse(KeyText.of(key))).isEqualTo(key);
    }

    @Property(tries = 200)
    void aKeyMayLookLikeAnEscape(@ForAll @Chars({'\\', 'x', '2', ' '}) String key) {
        assertThat(KeyText.parse(KeyText.of(key.getBytes(UTF_8)))).isEqualTo(key.getBytes(UTF_8));
    }

    @Example
    void lettersAndBackslashesStay() {
        assertThat(KeyText.of("App\\Grüße 1".getBytes(UTF_8))).isEqualTo("App\\Grüße\\x201");
    }
}
