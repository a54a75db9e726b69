package io.ringleader.lab.faults.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NoticedTest {
    private static final List<Scenario> FAULTS = Scenario.behindProxies();
    private static final Scenario FIRST = FAULTS.get(0);
    private static final Scenario LAST = FAULTS.getLast();
    private static final String NOTE = "Release 1.\n";

    @Test
    void theManualGetsTheMedianAndRangeOfAllRunsOfAFault() {
        List<Noticed> runs = List.of(run(FIRST, 103), run(FIRST, 12), run(FIRST, 230, "a write"));
        assertThat(Noticed.summary(FAULTS, runs, "", NOTE))
                .endsWith("---: |\n| proxies, index: nothing | 3 | 103 (12 to 230) | 0 | 0 (0 to 1) |\n\n" + NOTE);
    }

    @Test
    void aRunOfSomeFaultsRenewsOnlyTheirRows() {
        String earlier = Noticed.summary(FAULTS, List.of(run(FIRST, 1), run(LAST, 2)), "", NOTE);
        assertThat(Noticed.summary(FAULTS, List.of(run(LAST, 3)), earlier, NOTE))
                .isEqualTo(Noticed.summary(FAULTS, List.of(run(FIRST, 1), run(LAST, 3)), "", NOTE));
    }

    @Test
    void rowsOfAnotherReleaseOrMachineAreDropped() {
        String earlier = Noticed.summary(FAULTS, List.of(run(FIRST, 1)), "", "Release 0.\n");
        assertThat(Noticed.summary(FAULTS, List.of(run(LAST, 3)), earlier, NOTE))
                .contains(LAST.toString())
                .doesNotContain(FIRST.toString());
    }

    private static Noticed run(Scenario fault, double longestWaitMillis, String... lost) {
        double[] millis = {1, 2, longestWaitMillis, 18};
        Ledger.Verdict verdict = new Ledger.Verdict(0, List.of(lost), List.of(), List.of());
        return new Noticed(fault, millis, millis, 1, Map.of(), verdict, new Stage.Growth(0, 0, 0));
    }
}
