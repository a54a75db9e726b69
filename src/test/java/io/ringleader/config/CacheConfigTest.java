package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CacheConfigTest {
    private static ClusterConfig parse(String cache) throws ConfigException {
        return ConfigFile.parse(cache + """

            [cluster]
            name = "demo"
            replicas = 1
            [[node]]
            id = 1
            client = "127.0.0.1:11211"
            peer = "127.0.0.1:12211"
            """, Path.of("demo.toml"));
    }

    @Test
    void withoutTheTableThereAreNoPrefixes() throws ConfigException {
        assertThat(parse("").get(Schema.CACHE_PREFIXES)).isEmpty();
    }

    @Test
    void prefixesAreRead() throws ConfigException {
        ClusterConfig config = parse("[cache]\nprefixes = [\"views:\", \":1:views.\"]\nkeep = [\"views:user:\"]");
        assertThat(config.get(Schema.CACHE_PREFIXES)).containsExactly("views:", ":1:views.");
        assertThat(config.get(Schema.CACHE_KEEP)).containsExactly("views:user:");
        assertThat(config.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {":", ":1", ":1:"})
    void aPrefixOfAllKeysOfDjangoGetsAWarning(String prefix) throws ConfigException {
        assertThat(parse("[cache]\nprefixes = [\"" + prefix + "\"]").warnings())
                .singleElement()
                .asString()
                .contains("demo.toml:2: cache.prefixes:", "sessions may be evicted", "KEY_PREFIX");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        "views:"      | is not a list
        ["a", 1]      | 1 is not a string
        ["a: b:"]     | has a space
        ["views:*"]   | Write "views:"
        """)
    void aWrongValueIsExplained(String value, String problem) {
        assertThatThrownBy(() -> parse("[cache]\nprefixes = " + value))
                .hasMessageContaining("demo.toml:2: cache.prefixes:")
                .hasMessageContaining(problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        { prefixes = ["", "session:"] }           | move them to cache.keep
        { prefixes = ["app:v:"], keep = ["app"] } | none of them is evicted
        { prefixes = ["app:"], keep = ["sess:"] } | "sess:" protects nothing
        """)
    void aPrefixWithoutEffectGetsAWarning(String table, String warning) throws ConfigException {
        assertThat(parse("cache = " + table + "\n").warnings())
                .singleElement()
                .asString()
                .contains(warning);
    }

    @Test
    void refusingAllFlushesBesideFlushingOnlyCachesGetsAWarning() throws ConfigException {
        String file = """
            cache.prefixes = ["app:"]
            cluster = { name = "demo", replicas = 1, refuse_flush_all = true, flush_only_caches = true }
            [[node]]
            id = 1
            client = "127.0.0.1:11211"
            peer = "127.0.0.1:12211"
            """;
        assertThat(ConfigFile.parse(file, Path.of("demo.toml")).warnings())
                .singleElement()
                .asString()
                .contains("cannot clear the caches");
    }

    @Test
    void prefixesHaveLimits() {
        assertThatThrownBy(() -> parse("cache.prefixes = [\"" + "k".repeat(251) + "\"]"))
                .hasMessageContaining("251 bytes");
        assertThatThrownBy(() -> parse("cache.prefixes = [" + "\"k\",".repeat(33) + "]"))
                .hasMessageContaining("at most 32");
    }
}
