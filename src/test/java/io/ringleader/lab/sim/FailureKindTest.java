package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ringleader.lab.sim.check.Answers;
import io.ringleader.lab.sim.check.KnownFault;
import io.ringleader.lab.sim.check.KnownFaults;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.workload.Regulars;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureKindTest {
    private static final long WAIT_MAX_MILLIS = 100;

    private static SimCluster cluster() {
        return new SimCluster(1, new ClusterOptions()).start().awaitLeaders();
    }

    /** A client of node 1 meets the fault. */
    private static void work(SimCluster cluster, Consumer<SimCluster> fault) {
        Regulars regulars = new Regulars(cluster, new Random(1), 1, List.of(1), List.of(0), WAIT_MAX_MILLIS, false);
        fault.accept(cluster);
        regulars.start(1);
        cluster.runMillis(1_000);
        regulars.finish();
    }

    private static void pauseBriefly(SimCluster cluster) {
        cluster.pause(1, 4 * WAIT_MAX_MILLIS);
    }

    private static void requireFailure(FailureKind kind, ThrowingCallable run) {
        assertThatExceptionOfType(SimulationFailure.class)
                .isThrownBy(run)
                .extracting(SimulationFailure::kind)
                .isEqualTo(kind);
    }

    @Test
    void aLongWaitFailsADirectedTestAsAFailureOfTiming() {
        requireFailure(FailureKind.TIMING, () -> work(cluster(), FailureKindTest::pauseBriefly));
    }

    @Test
    void aLongWaitDoesNotEndARunThatCollectsFailuresOfTiming() {
        SimCluster cluster = cluster();
        Collection<SimulationFailure> failures = cluster.collectTimingFailures();

        work(cluster, FailureKindTest::pauseBriefly);

        assertThat(failures).map(SimulationFailure::check).containsExactly("Healthy partitions let a client wait");
    }

    @Test
    void aMissedTimeoutEndsEveryRunAsAFailureOfLiveness() {
        SimCluster cluster = cluster();
        cluster.collectTimingFailures();

        requireFailure(FailureKind.LIVENESS, () -> work(cluster, _ -> cluster.isolate(1)));
    }

    @ParameterizedTest
    @CsvSource({"0.5, TIMING", "1.1, LIVENESS"})
    void aLateAnswerOfAnOrdinaryDayIsAFailureOfTimingOnlyWithinTheTimeout(double timeouts, FailureKind kind) {
        SimCluster cluster = cluster();
        Scene scene = new Scene(cluster);
        Answers answers = new Answers(scene, new KnownFaults(scene), new Answers.Load(true, 0, false, 1), node -> {});
        answers.promise(cluster.nodes(), WAIT_MAX_MILLIS);
        TextClient.Listener judge = answers.at(1);
        judge.sent("get a\r\n", true);

        requireFailure(kind, () -> judge.answered("END", (long) (timeouts * cluster.options().commandTimeoutMillis)));
    }

    @Test
    void anErrorThatIsNoTimeoutIsAFailureOfSafety() {
        assertThat(FailureKind.ofAnswer("SERVER_ERROR out of memory storing object"))
                .isEqualTo(FailureKind.SAFETY);
    }

    @Tag("check")
    @Test
    void aSlowSeedFailsButGoesOnThroughTheCheckOfLinearizability() {
        long seed = Seeds.withHistory().findFirst().orElseThrow();

        Outcome outcome = Simulation.runWith(seed, (cluster, _) -> beSlow(cluster));

        assertThat(outcome.passed()).isFalse();
        assertThat(outcome.verdict()).isPresent();
        assertThat(outcome.toString()).contains("FAILED, TIMING");
    }

    @Test
    void aFailureOfTimingDoesNotHideALaterFailureOfSafety() {
        Outcome outcome = Simulation.runWith(1, (cluster, answers) -> {
            beSlow(cluster);
            cluster.world().after(2, () -> {
                throw cluster.failure("A write is lost");
            });
        });

        assertThat(outcome.failure()).map(SimulationFailure::check).contains("A write is lost");
        assertThat(outcome.toString()).contains("FAILED, SAFETY", "Also TIMING, An answer is late");
    }

    @Tag("check")
    @Test
    void aSeedWithAKnownFaultPassesAndGoesOnThroughTheCheckOfLinearizability() {
        long seed = Seeds.withHistory().findFirst().orElseThrow();

        Outcome outcome = Simulation.runWith(seed, FailureKindTest::meetKnownFault);

        assertThat(outcome.knownFaults()).contains(KnownFault.TIMEOUT_PER_PIECE);
        assertThat(outcome.passed()).isTrue();
        assertThat(outcome.verdict()).isPresent();
    }

    @Test
    void aKnownFaultDoesNotHideALaterFailureOfSafety() {
        Outcome outcome = Simulation.runWith(1, (cluster, answers) -> {
            meetKnownFault(cluster, answers);
            cluster.world().after(2, () -> {
                throw cluster.failure("A write is lost");
            });
        });

        assertThat(outcome.toString()).contains("FAILED, SAFETY", "known faults [timeout per piece]");
    }

    /** Plants an answer of two pieces, each of which has taken a whole timeout. */
    private static void meetKnownFault(SimCluster cluster, Answers answers) {
        long timeoutMillis = cluster.options().commandTimeoutMillis;
        cluster.world().after(1, () -> {
            answers.onPiece(SimCluster.host(1), cluster.nowMillis() - timeoutMillis);
            cluster.clientHost().judgeAt(1).answered("get" + " k".repeat(1_024), 0, 0, "END", 2 * timeoutMillis);
        });
    }

    private static void beSlow(SimCluster cluster) {
        cluster.world().after(1, () -> cluster.reportTiming("An answer is late", "planted"));
    }
}
