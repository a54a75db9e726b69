package io.ringleader.lab.faults.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NoticedTest {
    @Test
    void theManualGetsTheMedianAndRangeOfAllRunsOfAFault() {
        assertThat(Noticed.summary(List.of(run(103), run(12), run(230, "a write"))))
                .endsWith("---: |\n| nothing | 3 | 103 (12 to 230) | 0 | 0 (0 to 1) |\n");
    }

    private static Noticed run(double longestWaitMillis, String... lost) {
        double[] millis = {1, 2, longestWaitMillis, 18};
        Ledger.Verdict verdict = new Ledger.Verdict(0, List.of(lost), List.of(), List.of());
        return new Noticed(Scenario.faults().get(0), millis, millis, 1, Map.of(), verdict, new Stage.Growth(0, 0, 0));
    }
}
