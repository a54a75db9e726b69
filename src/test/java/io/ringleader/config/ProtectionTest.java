package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.CachePrefixes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

class ProtectionTest {
    private static final List<String> KEYS = List.of("", "a", "aa", "aab", "ab", "b", "ba");

    private static Settings cache(List<String> prefixes, List<String> kept) {
        return Settings.NONE.with(Schema.CACHE_PREFIXES, prefixes).with(Schema.CACHE_KEEP, kept);
    }

    @Provide
    Arbitrary<Settings> caches() {
        Arbitrary<List<String>> prefixes = Arbitraries.of(KEYS).list().ofMaxSize(2);
        return Combinators.combine(prefixes, prefixes).as(ProtectionTest::cache);
    }

    /** Asks the class by which nodes evict. */
    private static List<String> evictable(Settings values) {
        CachePrefixes cached = new CachePrefixes(values.get(Schema.CACHE_PREFIXES), values.get(Schema.CACHE_KEEP));
        return KEYS.stream()
                .filter(key -> cached.matches(key.getBytes(StandardCharsets.UTF_8), 0, key.length()))
                .toList();
    }

    @Property
    void aChangeIsReportedExactlyIfAKeyBecomesEvictable(
            @ForAll("caches") Settings before, @ForAll("caches") Settings after) {
        assertThat(Protection.lost(before, after).isEmpty())
                .isEqualTo(evictable(before).containsAll(evictable(after)));
    }

    @Property
    void addedProtectionLeavesTheKeysEvictableThatBothSettingsEvict(
            @ForAll("caches") Settings one, @ForAll("caches") Settings other) {
        assertThat(evictable(Protection.added(one, other)))
                .isEqualTo(evictable(one).stream()
                        .filter(evictable(other)::contains)
                        .toList());
    }

    @Test
    void aLostKeptPrefixIsNamed() {
        assertThat(Protection.lost(cache(List.of("app:"), List.of("app:session:")), cache(List.of("app:"), List.of())))
                .containsExactly("Durable items with the prefixes [\"app:session:\"] become evictable.");
    }

    @Test
    void onlyAFlushThatRemovesMoreIsReported() {
        Settings refused = Settings.NONE.with(Schema.REFUSE_FLUSH_ALL, true);
        Settings ofCaches = Settings.NONE.with(Schema.FLUSH_ONLY_CACHES, true);
        assertThat(Protection.lost(refused, Settings.NONE))
                .singleElement()
                .asString()
                .contains("durable items");
        assertThat(Protection.lost(ofCaches, Settings.NONE))
                .singleElement()
                .asString()
                .contains("durable items");
        assertThat(Protection.lost(refused, ofCaches))
                .singleElement()
                .asString()
                .contains("evictable items");
        assertThat(Protection.lost(ofCaches, refused)).isEmpty();
    }
}
