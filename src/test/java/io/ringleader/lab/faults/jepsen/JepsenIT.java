package io.ringleader.lab.faults.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.ringleader.config.CommandOrder;
import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.faults.jepsen.JepsenRun.Plan;
import io.ringleader.lab.faults.jepsen.JepsenRun.Result;
import io.ringleader.lab.faults.namespaces.UnavailableException;
import io.ringleader.lab.linearizability.EdnReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One short run with all nemeses. {@code make jepsen} has the long ones. */
@Timeout(150)
@Tag("long")
class JepsenIT {
    private static final long SEED = 17;

    @TempDir
    Path directory;

    @Test
    void fiveNodesUnderFaultsAnswerLikeOneMachine() throws Exception {
        Nemesis all = Nemeses.all().stream()
                .filter(nemesis -> nemesis.name().equals(Nemeses.ALL))
                .findFirst()
                .orElseThrow();
        Plan plan = new Plan(
                "mixed",
                Workloads.all().get("mixed").get(),
                all,
                Duration.ofSeconds(20),
                Duration.ofSeconds(15),
                SEED,
                ReadPolicy.Mode.INDEX,
                0,
                CommandOrder.CONNECTION,
                Optional.empty(),
                "");
        Result result;
        try {
            result = new JepsenRun(plan, directory.resolve("run"), new Progress(System.out, "JepsenIT")).run();
        } catch (UnavailableException e) {
            System.out.println("SKIPPED: no Jepsen-style run. " + e.getMessage());
            abort(e.getMessage());
            return;
        }
        assertThat(result.findings()).noneMatch(each -> each.validity().failsTheCommand());
        assertThat(result.faults()).isPositive();
        assertThat(result.counts().ok()).isGreaterThan(500);
        String history = Files.readString(directory.resolve("run/history.edn"));
        assertThat(EdnReader.invocations(history)).isEqualTo(result.counts().asked());
        assertThat(directory.resolve("run"))
                .isDirectoryContaining("glob:**/results.edn")
                .isDirectoryContaining("glob:**/latency.svg")
                .isDirectoryContaining("glob:**/rate.svg")
                .isDirectoryContaining("glob:**/timeline.html")
                .isDirectoryContaining("glob:**/node5.log");
    }
}
