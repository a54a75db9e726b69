package io.ringleader.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.storage.wal.SegmentRule.Conditions;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SegmentRuleTest {
    private static final int CONDITIONS = 6;

    /**
     * The table in the documentation of {@link SegmentRule}: y for yes, n for no, and a dash for a condition that does
     * not matter.
     */
    private static final Map<SegmentRule, String> TABLE = Map.of(
            SegmentRule.MISSING_SEGMENT, "n-----",
            SegmentRule.CORRUPT_CHECKPOINT, "yn----",
            SegmentRule.CORRUPT_CLOSED, "yynn--",
            SegmentRule.CLOSED, "yyny--",
            SegmentRule.CLEAN_TAIL, "yyy-y-",
            SegmentRule.TORN_TAIL, "yyy-nn",
            SegmentRule.CORRUPT_MIDDLE, "yyy-ny");

    @Test
    void everyCombinationOfConditionsIsDecidedAsTheTableSays() {
        for (int bits = 0; bits < 1 << CONDITIONS; bits++) {
            int combination = bits;
            List<SegmentRule> matching = TABLE.keySet().stream()
                    .filter(rule -> matches(TABLE.get(rule), combination))
                    .toList();
            Conditions found = conditions(bits);
            assertThat(matching).as("rows that match %s", found).containsExactly(SegmentRule.decide(found));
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
