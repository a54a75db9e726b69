package io.ringleader.lab.sim.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.fault.Scene;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the time limits of answers, and which late answers count as known faults. */
class KnownFaultsTest {
    private static final String TIMED_OUT = "SERVER_ERROR outcome unknown: partition 0 cannot be served";
    private static final String LONG_GET = "get" + " k".repeat(1_024) + "\r\n";

    private final SimCluster cluster =
            new SimCluster(1, new ClusterOptions()).start().awaitLeaders();
    private final Scene scene = new Scene(cluster);
    private final KnownFaults known = new KnownFaults(scene);
    private final Answers answers = new Answers(scene, known, new Answers.Load(true, 0, false, 1), node -> {});
    private final TextClient.Listener judge = answers.at(1);

    private void requireFailure(FailureKind kind, ThrowingCallable check) {
        assertThatExceptionOfType(SimulationFailure.class)
                .isThrownBy(check)
                .extracting(SimulationFailure::kind)
                .isEqualTo(kind);
        assertThat(known.met()).isEmpty();
    }

    private void answerAfter(double timeouts, String answer) {
        judge.answered(answer, (long) (timeouts * cluster.options().commandTimeoutMillis));
    }

    private void writePiece(int node, double timeoutsAgo) {
        long agoMillis = (long) (timeoutsAgo * cluster.options().commandTimeoutMillis);
        answers.onPiece(SimCluster.host(node), cluster.nowMillis() - agoMillis);
    }

    @ParameterizedTest
    @ValueSource(strings = {"get a\r\n", "gat 0 a b c\r\n", "flush_all\r\n"})
    void aCommandHasOneTimeout(String command) {
        judge.sent(command, true);
        answerAfter(1, TIMED_OUT);
        judge.sent(command, true);

        requireFailure(FailureKind.LIVENESS, () -> answerAfter(1.2, TIMED_OUT));
    }

    @Test
    void aWaitForMemoryDoublesTheTimeout() {
        judge.sent("get a\r\n", true);
        judge.sent("get a\r\n", true);
        answers.onMemoryWait(SimCluster.host(1), "answers");
        answerAfter(2, "END");

        requireFailure(FailureKind.LIVENESS, () -> answerAfter(2.4, "END"));
    }

    @Test
    void aPauseAndAWaitForMemoryTogetherOnlyDoubleTheTimeout() {
        judge.sent("get a\r\n", true);
        judge.sent("get a\r\n", true);
        answers.onPauseEnded(SimCluster.host(1));
        answerAfter(2, "END");
        answers.onMemoryWait(SimCluster.host(1), "answers");

        requireFailure(FailureKind.LIVENESS, () -> answerAfter(2.4, "END"));
    }

    @Test
    void aSilentCommandAddsOneTimeoutEvenAfterAWaitForMemory() {
        answers.onMemoryWait(SimCluster.host(1), "answers");
        judge.sent("delete a noreply\r\nget a\r\n", true);
        answerAfter(3, "END");
        judge.sent("delete a noreply\r\nget a\r\n", true);

        requireFailure(FailureKind.LIVENESS, () -> answerAfter(3.6, "END"));
    }

    @Test
    void aLateAnswerIsNoKnownFaultOnlyBecauseItIsLong() {
        judge.sent(LONG_GET, true);

        requireFailure(FailureKind.LIVENESS, () -> answerAfter(2, "END"));
    }

    @Test
    void aWaitForMemoryAtAnotherNodeIsNoReason() {
        judge.sent("get a\r\n", true);
        answers.onMemoryWait(SimCluster.host(2), "answers");

        requireFailure(FailureKind.LIVENESS, () -> answerAfter(2, "END"));
    }

    @Test
    void aLateAnswerOfSeveralPiecesIsAKnownFault() {
        judge.sent(LONG_GET, true);
        writePiece(1, 1);
        answerAfter(2, "END");

        assertThat(known.met()).containsExactly(KnownFault.TIMEOUT_PER_PIECE);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.5, 1.5, 3})
    void aPieceThatMissesItsOwnTimeoutFailsTheRun(double timeoutsAgo) {
        judge.sent(LONG_GET, true);
        writePiece(1, timeoutsAgo);

        requireFailure(FailureKind.LIVENESS, () -> answerAfter(2, "END"));
    }

    @Test
    void aPieceAtAnotherNodeIsNoReason() {
        judge.sent(LONG_GET, true);
        writePiece(2, 1);

        requireFailure(FailureKind.LIVENESS, () -> answerAfter(2, "END"));
    }

    @Test
    void aPieceExplainsNoLateWrite() {
        judge.sent("delete a\r\n", true);
        writePiece(1, 1);

        requireFailure(FailureKind.LIVENESS, () -> answerAfter(2, "DELETED"));
    }

    @Test
    void aWrongErrorIsAFailureOfSafetyEvenIfAKnownFaultExplainsItsDelay() {
        judge.sent(LONG_GET, true);
        writePiece(1, 1);

        requireFailure(FailureKind.SAFETY, () -> answerAfter(2, "SERVER_ERROR out of memory"));
    }
}
