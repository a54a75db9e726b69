package io.ringleader.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemcachedVariablesTest {
    @ParameterizedTest
    @CsvSource({
        "MEMCACHED_PASSWORD, apple",
        "MEMCACHED_PASS, apple",
        "MEMCACHED_PASSWORD_FILE, /run/secrets/cache",
        "MEMCACHED_SASL_PWDB, /home/memcache/users",
        "MEMCACHED_EXTRA_FLAGS, -m 64 -S"
    })
    void aPasswordIsRefusedWithoutBeingPrinted(String name, String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MemcachedVariables.check(Map.of(name, value), false))
                .withMessageContainingAll(name, "-Y FILE")
                .withMessageNotContaining(value);
    }

    /** Suppose a script writes the password from the variable into the file of -Y. */
    @Test
    void aNodeWithUsersSaysWhichPasswordsCount() {
        assertThat(MemcachedVariables.check(Map.of("MEMCACHED_PASSWORD", "apple"), true))
                .singleElement()
                .asString()
                .contains("from the file of -Y");
    }

    @Test
    void anIgnoredVariableIsNamedWithItsFlag() {
        assertThat(MemcachedVariables.check(Map.of("MEMCACHED_CACHE_SIZE", "128"), false))
                .containsExactly("MEMCACHED_CACHE_SIZE is ignored. Write -m into the command.");
    }

    /** Kubernetes sets MEMCACHED_PORT in every pod if there is a service called memcached. */
    @Test
    void emptyAndUnrelatedVariablesDoNotMatter() {
        Map<String, String> environment =
                Map.of("MEMCACHED_PASSWORD", "", "MEMCACHED_PORT", "tcp://127.0.0.1:11211", "DB_PASSWORD", "apple");
        assertThat(MemcachedVariables.check(environment, false)).isEmpty();
    }
}
