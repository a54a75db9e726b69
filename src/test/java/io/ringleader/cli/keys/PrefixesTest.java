package io.ringleader.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.common.KeyText;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.KeyRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefixesTest {
    private final List<KeyRecord> keys = new ArrayList<>();

    /** The number of the key replaces # in the pattern. */
    private void add(String pattern, int count, int bytes, long expiresAtMillis) {
        for (int i = 0; i < count; i++) {
            keys.add(new KeyRecord(pattern.replace("#", "" + i).getBytes(UTF_8), bytes, expiresAtMillis));
        }
    }

    private List<String> rows(int most) {
        Totals all = Totals.NONE;
        for (KeyRecord key : keys) {
            all = all.plus(key);
        }
        return Prefixes.largest(keys, all, most).stream()
                .map(row -> " ".repeat(row.depth()) + KeyText.of(row.prefix()) + " "
                        + row.totals().items() + " " + row.totals().bytes() + " "
                        + row.totals().neverExpire())
                .toList();
    }

    @Test
    void theLargestPrefixComesFirstWithItsParts() {
        add("lock:#", 2, 10, 5);
        add("app:v1:#", 10, 100, Item.NEVER);
        add("app:v2:#", 20, 100, 5);
        add("plain#", 5, 100, 5);
        assertThat(rows(30))
                .containsExactly("app: 30 3000 10", " app:v2: 20 2000 0", " app:v1: 10 1000 10", "lock: 2 20 0");
        assertThat(rows(2)).containsExactly("app: 30 3000 10", " app:v2: 20 2000 0");
    }

    @Test
    void aPrefixIsAsLongAsAllItsKeysAllow() {
        add(":1:django.contrib.sessions.cache#", 10, 100, 5);
        assertThat(rows(30)).containsExactly(":1:django.contrib.sessions. 10 1000 0");
    }

    @Test
    void idsGetNoRows() {
        add("user:#:name", 100, 100, 5);
        add("user:#:mail", 100, 100, 5);
        add("#-session", 100, 100, 5);
        assertThat(rows(30)).containsExactly("user: 200 20000 0");
    }

    @Test
    void aLargePrefixIsCountedExactlyAfterMorePrefixesThanAreKept() {
        add("#:x", 70_000, 100, 5);
        add("late:#", 1_000, 100, 5);
        assertThat(rows(30)).containsExactly("late: 1000 100000 0");
    }

    @Test
    void aLargePartitionKeyIsFoundBehindManySmallOnes() {
        add("user:{#}", 60_000, 10, 5);
        add("plain:{}#", 1_000, 900, 5);
        add("a:{shop}:#", 500, 100, 5);
        add("#{shop}{b}", 500, 100, Item.NEVER);
        assertThat(Prefixes.largestPartitionKeys(keys, new Totals(62_000, 1_600_000, 500), 30))
                .singleElement()
                .satisfies(row -> {
                    assertThat(KeyText.of(row.prefix())).isEqualTo("{shop}");
                    assertThat(row.totals()).isEqualTo(new Totals(1_000, 100_000, 500));
                });
    }
}
