package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchResult;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.ClientSide.Client;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.Vote;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what becomes of the writes of a connection that ends. */
class AbandonDetectorTest extends SessionHarness {
    private final String delete = "delete " + key + "\r\n";
    private final String deleteOther = "delete " + other + "\r\n";
    private final String binaryDelete = "\200\4\0\1" + "\0".repeat(7) + "\1" + "\0".repeat(12) + "k";

    private void endInputAfter(long millis) {
        side.world.runMillis(millis);
        client.endsInput();
    }

    /** Leaves the requests in flight unanswered, and returns the next attempt. */
    private Asked repeated() {
        side.asked.clear();
        side.world.runUntil(() -> !side.asked.isEmpty(), 2 * ClientSide.ATTEMPT_MILLIS);
        return side.next();
    }

    private static int commands(Asked asked) {
        return CommandBatch.commandCount(asked.request().bytes(), 0);
    }

    private static long sequence(Asked asked) {
        return CommandBatch.sequence(asked.request().bytes(), 0);
    }

    @Test
    void aWriteThatHasWaited400MillisIsNotRepeatedAndLaterCommandsDoNotBegin() {
        client.says(delete + "delete " + other + " noreply\r\n");
        endInputAfter(400);
        side.answer(repeated(), Result.DELETED);
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied").hasLineCount(1);
        assertThat(client.closing).isTrue();
        assertThat(side.asked).isEmpty();
    }

    @Test
    void withoutALeaderTheOutcomeStaysUnknown() {
        client.says(delete);
        side.next();
        endInputAfter(400);
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS);
        assertThat(side.asked).isNotEmpty().allMatch(asked -> commands(asked) == 0);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delete k\r\n",
                "md k q\r\nmn\r\n",
                "begin\r\nset k 0 0 1\r\n1\r\ncommit\r\n",
                "append ringleader:transaction 0 0 10\r\ndelete k\r\n\r\n"
            })
    void aResetEndsEachKindOfWrite(String write) {
        client.says(write);
        side.world.runMillis(400);
        client.disappears();
        assertThat(commands(repeated())).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete k noreply\r\n", "md k q\r\n", "begin\r\nset k 0 0 1\r\n1\r\ncommit noreply\r\n"})
    void aWriteWithoutAReplyIsRepeated(String write) {
        client.says(write);
        endInputAfter(400);
        assertThat(commands(repeated())).isOne();
    }

    @Test
    void aWriteWithNoreplyBeforeTheAbandonedWriteStillTakesEffect() {
        client.says("delete " + key + " noreply\r\n" + deleteOther);
        endInputAfter(400);
        Asked again = repeated();
        assertThat(commands(again)).isOne();
        side.answer(again, Result.DELETED);
        assertThat(side.asked).isEmpty();
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied");
        assertThat(client.closing).isTrue();
    }

    @Test
    void aScriptThatClosesItsSideEarlyIsServedThroughAnElection() {
        client.says(delete + deleteOther);
        endInputAfter(399);
        side.answer(repeated(), Result.DELETED);
        side.answer(side.next(), Result.DELETED);
        assertThat(client.heard()).isEqualTo("DELETED\r\n".repeat(2));
    }

    @Test
    void aClientThatSaysQuitHasNotGivenUp() {
        client.says(delete + deleteOther);
        side.world.runMillis(400);
        client.says("quit\r\n").endsInput();
        side.answer(repeated(), Result.DELETED);
        side.answer(side.next(), Result.DELETED);
        assertThat(client.heard()).isEqualTo("DELETED\r\n".repeat(2));
        assertThat(side.stats.cancelledWrites()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"quit\r\n", "quit\n", "binary"})
    void aQuitCountsEvenIfItWaitsForMemory(String quit) {
        boolean isBinary = quit.equals("binary");
        client.says(isBinary ? binaryDelete : delete);
        ClientSide.exhaust(side.services.memory().commands);
        side.world.runMillis(400);
        client.says(isBinary ? binaryDelete + "\200\7" + "\0".repeat(22) : delete + quit);
        client.endsInput();
        assertThat(commands(repeated())).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete lock:quit\r\n", "set k 0 0 4\r\nquit\r\n"})
    void aKeyOrValueThatWaitsForMemoryIsNoQuit(String command) {
        client.says(delete);
        ClientSide.exhaust(side.services.memory().commands);
        client.says(command);
        endInputAfter(400);
        assertThat(commands(repeated())).isZero();
    }

    /** The queue has room for 100 commands. */
    @ParameterizedTest
    @ValueSource(ints = {98, 99, 100})
    void aBinaryQuitCountsEvenIfItsReplyFillsTheQueue(int deletes) {
        client.says(binaryDelete.repeat(deletes) + "\200\7" + "\0".repeat(22));
        endInputAfter(400);
        assertThat(side.stats.cancelledWrites()).isZero();
    }

    @Test
    void theValueQuitIsNoQuit() {
        client.says("set k 0 0 4\r\nquit\r\n");
        endInputAfter(400);
        assertThat(commands(repeated())).isZero();
    }

    @Test
    void aScriptIsServedIfBackpressureHasDelayedItsEnd() {
        client.says(delete + deleteOther.repeat(150));
        assertThat(client.reading).isFalse();
        side.answer(repeated(), Result.DELETED);
        client.endsInput();
        side.answer(repeated(), Result.DELETED);
        side.answerAll(asked -> side.answer(asked, Result.DELETED));
        assertThat(client.heard()).isEqualTo("DELETED\r\n".repeat(151));
    }

    @Test
    void aScriptIsServedIfAPauseOfTheNodeHasDelayedItsEnd() {
        client.says(delete);
        side.world.standStillMillis(450);
        client.endsInput();
        assertThat(commands(repeated())).isOne();
    }

    @Test
    void aClientThatKeepsSendingCanGiveUp() {
        client.says(delete);
        side.world.runMillis(400);
        client.says(deleteOther).endsInput();
        assertThat(commands(repeated())).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientCanGiveUpAWriteThatHasWaitedForMemory(boolean getsMemoryFirst) {
        List<Budget.Claim> others = ClientSide.exhaust(side.services.memory().commands);
        client.says(delete);
        assertThat(client.reading).as("the node can see the end").isTrue();
        side.world.runMillis(400);
        if (getsMemoryFirst) {
            others.forEach(Budget.Claim::release);
            endInputAfter(1);
            side.answer(repeated(), Result.DELETED);
        } else {
            client.endsInput();
            others.forEach(Budget.Claim::release);
            side.world.runMillis(1);
        }
        assertThat(side.asked).isEmpty();
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied");
    }

    @Test
    void aScriptIsServedIfItEndsWhileItWaitsForMemory() {
        List<Budget.Claim> others = ClientSide.exhaust(side.services.memory().commands);
        client.says(delete + deleteOther).endsInput();
        side.world.runMillis(400);
        others.forEach(Budget.Claim::release);
        side.world.runMillis(1);
        side.answerAll(asked -> side.answer(asked, Result.DELETED));
        assertThat(client.heard()).isEqualTo("DELETED\r\n".repeat(2));
        assertThat(client.closing).isTrue();
    }

    /** Returns a batch with a write of each client. The usual client has given up since. */
    private Asked batchSharedWith(Client patient) {
        side.client().says(delete.repeat(20));
        client.says(delete);
        patient.says(delete);
        side.answer(side.next(), Result.DELETED);
        Asked shared = side.next();
        assertThat(commands(shared)).isEqualTo(2);
        endInputAfter(400);
        return shared;
    }

    @Test
    void otherClientsGetTheResultsOfABatchThatWasApplied() {
        Client patient = side.client();
        Asked shared = batchSharedWith(patient);
        Asked empty = repeated();
        assertThat(sequence(empty)).isEqualTo(sequence(shared));
        side.respond(BatchResult.ok(empty.request().id(), 2, new byte[] {Result.DELETED, Result.NOT_FOUND}));
        assertThat(patient.heard()).isEqualTo("NOT_FOUND\r\n");
        assertThat(side.asked).isEmpty();
    }

    @Test
    void theWritesOfOtherClientsGetANewNumberIfTheBatchWasNotApplied() {
        Client patient = side.client();
        Asked shared = batchSharedWith(patient);
        side.answer(repeated(), Result.DELETED);
        Asked rest = side.next();
        assertThat(sequence(rest)).isGreaterThan(sequence(shared));
        assertThat(commands(rest)).isOne();
        side.answer(rest, Result.DELETED);
        assertThat(patient.heard()).isEqualTo("DELETED\r\n");
    }

    @Test
    void aTransactionThatAllPartitionsHavePreparedIsCommitted() {
        String body = delete + deleteOther;
        client.says("append ringleader:transaction 0 0 " + body.length() + "\r\n" + body + "\r\n");
        List<Asked> prepares = List.of(side.next(), side.next());
        endInputAfter(400);
        prepares.forEach(prepare -> side.vote(prepare, Vote.YES));
        assertThat(side.asked).extracting(Asked::op).containsExactly(Op.COMMIT, Op.COMMIT);
    }

    @Test
    void noCommandOfARunWithAnUnknownOutcomeIsCalledNotApplied() {
        side.mayRun = true;
        client.says(delete + deleteOther + delete);
        assertThat(side.next().op()).isEqualTo(Op.RUN);
        endInputAfter(400);
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown").hasLineCount(1);
    }
}
