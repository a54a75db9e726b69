package io.ringleader.lab.faults.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ringleader.config.CommandOrder;
import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.faults.jepsen.Finding.Validity;
import io.ringleader.lab.faults.jepsen.JepsenRun.Plan;
import io.ringleader.lab.faults.jepsen.JepsenRun.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VerdictsTest {
    private final ClusterCheck cluster = new ClusterCheck();
    private final Finding noOperations = StatsCheck.check(new Journal().history(), List.of());
    private final Throwable notReady =
            catchThrowable(() -> Await.untilReady("node 1 serves", Duration.ZERO, () -> false));

    @Test
    void aClusterThatNeverStartsIsNotReadyAndFailsTheCommand() {
        cluster.endedBy(notReady);
        Result run = run(cluster.excusedIfNotReady(noOperations));
        assertThat(run.validity()).isEqualTo(Validity.NOT_READY);
        assertThat(new Verdicts(List.of(run)).exitCode()).isEqualTo(1);
    }

    @Test
    void aReadyClusterThatAnswersNothingIsInvalid() {
        assertThat(run(cluster.excusedIfNotReady(noOperations)).validity()).isEqualTo(Validity.INVALID);
    }

    @Test
    void aWrongHistoryIsInvalidEvenIfTheClusterWasNotReady() {
        cluster.endedBy(notReady);
        Result run = run(history(Validity.INVALID));
        assertThat(run.validity()).isEqualTo(Validity.INVALID);
        assertThat(new Verdicts(List.of(run)).exitCode()).isEqualTo(1);
    }

    @Test
    void aStrangeAnswerIsInvalidEvenIfTheClusterWasNotReady() {
        cluster.endedBy(notReady);
        assertThat(cluster.check(0, List.of("ERROR")).validity()).isEqualTo(Validity.INVALID);
    }

    @Test
    void aBrokenRuleThatIsFoundAfterTheTimeoutIsInvalid() {
        notReady.addSuppressed(new AssertionError("proxy1.log has a broken rule"));
        cluster.endedBy(notReady);
        assertThat(run(history(Validity.VALID)).validity()).isEqualTo(Validity.INVALID);
    }

    @Test
    void aFaultThatDoesNotTakeEffectInTimeIsInvalid() {
        cluster.endedBy(catchThrowable(() -> Await.until("node 1 is paused", Duration.ZERO, () -> false)));
        assertThat(run(history(Validity.VALID)).validity()).isEqualTo(Validity.INVALID);
    }

    @Test
    void validAndUndecidedRunsPassTheCommand() {
        Verdicts verdicts = new Verdicts(List.of(run(history(Validity.VALID)), run(history(Validity.UNKNOWN))));
        assertThat(verdicts.exitCode()).isZero();
    }

    @Test
    void validRunsNeedNoTable() {
        assertThat(new Verdicts(List.of(run(history(Validity.VALID)))).table()).isEmpty();
    }

    @Test
    void theManualCountsAllVerdictsAndListsEachRunThatIsNotValid() {
        Result valid = run(history(Validity.VALID));
        Result undecided = run(history(Validity.UNKNOWN));
        Result invalid = run(history(Validity.INVALID));
        cluster.endedBy(notReady);
        Verdicts verdicts = new Verdicts(List.of(valid, valid, undecided, invalid, run(history(Validity.UNKNOWN))));
        assertThat(verdicts.counts()).isEqualTo("Of 5 runs, 2 were valid, 1 invalid, 1 undecided and 1 not ready.");
        String args = " | `--seed 7 --reads local --proxies 3 --order key` |";
        assertThat(verdicts.table().lines().skip(3))
                .containsExactly(
                        "| `set`, `kill` | undecided | `linearizable`" + args,
                        "| `set`, `kill` | invalid | `linearizable`" + args,
                        "| `set`, `kill` | not ready | `cluster`: Not within 0 ms: node 1 serves." + args);
    }

    private static Finding history(Validity validity) {
        return new Finding("linearizable", validity, Map.of());
    }

    private Result run(Finding finding) {
        Nemesis kill = Nemeses.all().stream()
                .filter(nemesis -> nemesis.name().equals("kill"))
                .findFirst()
                .orElseThrow();
        Workload work = Workloads.all().get("set").get();
        Plan plan = new Plan(
                "set",
                work,
                kill,
                Duration.ZERO,
                Duration.ZERO,
                8,
                ReadPolicy.Mode.LOCAL,
                3,
                CommandOrder.KEY,
                Optional.empty(),
                "");
        List<Finding> findings = List.of(finding, cluster.check(0, List.of()));
        return new Result(plan, Path.of("run"), findings, new Journal().counts(), 0);
    }
}
