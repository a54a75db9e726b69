package io.ringleader.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.storage.wal.RecoveryRule.Conditions;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecoveryRuleTest {
    private static final int CONDITIONS = 6;

    /**
     * The table in the documentation of {@link RecoveryRule}: y for yes, n for no, and a dash for a condition that does
     * not matter.
     */
    private static final Map<RecoveryRule, String> TABLE = Map.of(
            RecoveryRule.MISSING_SEGMENT, "n-----",
            RecoveryRule.CORRUPT_CHECKPOINT, "yn----",
            RecoveryRule.CORRUPT_CLOSED, "yynn--",
            RecoveryRule.CLOSED, "yyny--",
            RecoveryRule.CLEAN_TAIL, "yyy-y-",
            RecoveryRule.TORN_TAIL, "yyy-nn",
            RecoveryRule.CORRUPT_MIDDLE, "yyy-ny");

    @Test
    void everyCombinationOfConditionsIsDecidedAsTheTableSays() {
        for (int bits = 0; bits < 1 << CONDITIONS; bits++) {
            int combination = bits;
            List<RecoveryRule> matching = TABLE.keySet().stream()
                    .filter(rule -> matches(TABLE.get(rule), combination))
                    .toList();
            Conditions found = conditions(bits);
            assertThat(matching).as("rows that match %s", found).containsExactly(RecoveryRule.decide(found));
        }
    }

    private static boolean matches(String row, int bits) {
        return IntStream.range(0, CONDITIONS)
                .allMatch(i -> row.charAt(i) == '-' || row.charAt(i) == ((bits >> i & 1) != 0 ? 'y' : 'n'));
    }

    private static Conditions conditions(int bits) {
        return new Conditions(
                (bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0, (bits & 8) != 0, (bits & 16) != 0, (bits & 32) != 0);
    }
}
