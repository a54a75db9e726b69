package io.ringleader.gateway.session;

import static io.ringleader.node.ClientSide.COMMAND_TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchResult;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.Vote;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first part of a command takes most of the timeout, and then the partitions fall silent. */
class CommandDeadlineTest extends SessionHarness {
    private static final long MOST_MILLIS = COMMAND_TIMEOUT_MILLIS * 3 / 4;
    private static final long REST_MILLIS = COMMAND_TIMEOUT_MILLIS - MOST_MILLIS;
    private static final long TICK_MILLIS = 20;
    private static final byte[] NEEDS_LOG = {Result.NEEDS_LOG, 0, 1, 'k', 0, 0, 0, 0};

    /** Lets most of the timeout pass, and forgets the copies of requests that the router has sent meanwhile. */
    private void passMostOfTheTimeout() {
        side.world.runMillis(MOST_MILLIS);
        side.asked.clear();
    }

    private Asked askAndWait(String command) {
        client.says(command);
        Asked first = side.next();
        passMostOfTheTimeout();
        return first;
    }

    private void requireErrorAtTheDeadline() {
        side.world.runMillis(REST_MILLIS - TICK_MILLIS);
        assertThat(client.heard()).doesNotContain("SERVER_ERROR");
        side.world.runMillis(2 * TICK_MILLIS);
        assertThat(client.heard()).contains("SERVER_ERROR");
    }

    private void begin() {
        assertThat(client.says("begin\r\n").heard()).isEqualTo("OK\r\n");
    }

    @Test
    void aRepeatedGatGetsOnlyTheTimeThatIsLeft() {
        side.answer(askAndWait("gat 0 " + key + "\r\n"), Result.OVER_LIMIT);

        requireErrorAtTheDeadline();
    }

    @Test
    void theKeysOfAGatShareOneTimeout() {
        client.says("gat 0 " + key + " " + other + "\r\n");
        Asked first = side.next();
        Asked second = side.next();
        passMostOfTheTimeout();
        side.respond(BatchResult.ok(first.request().id(), 1, ClientSide.value(key, 1)));
        client.drains();
        side.answer(second, Result.OVER_LIMIT);

        requireErrorAtTheDeadline();
    }

    @Test
    void theErrorOfAGatWaitsForItsOtherKeysSoThatTheNextCommandNeedNotWait() {
        client.says("gat 0 " + key + " " + other + "\r\n");
        Asked first = side.next();
        Asked second = side.next();
        side.fail(first, BatchResult.Status.REFUSED);
        assertThat(client.heard()).isEmpty();

        side.answer(second, Result.MISS);
        assertThat(client.heard()).startsWith("SERVER_ERROR");
    }

    @Test
    void aGatSendsNoMoreKeysAfterAKeyHasFailed() {
        side.sendLargeBatch("delete");
        side.client().says("delete " + key + "\r\n");
        passMostOfTheTimeout(); // now partition 0 is behind

        client.says("gat 0 " + key + " " + other + "\r\n");

        assertThat(side.asked).noneMatch(each -> each.request().partition() == 1);
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied: busy");
    }

    @Test
    void aGatRepeatsNoKeyBehindAKeyThatHasFailed() {
        client.says("gat 0 " + key + " " + other + " " + side.key(0, 1) + "\r\n");
        Asked firstAndThird = side.next();
        side.fail(side.next(), BatchResult.Status.REFUSED);
        side.answer(firstAndThird, Result.OVER_LIMIT);

        Asked repeated = side.next();
        assertThat(repeated.request().commandCount()).isOne();
        side.answer(repeated, Result.MISS);
        assertThat(side.asked).isEmpty();
        assertThat(client.heard()).startsWith("SERVER_ERROR");
    }

    @Test
    void aRepeatedReadGetsOnlyTheTimeThatIsLeft() {
        side.respond(BatchResult.ok(askAndWait("mg " + key + " v\r\n").request().id(), 1, NEEDS_LOG));

        requireErrorAtTheDeadline();
    }

    @Test
    void aRepeatedReadDoesNotOutlastItsTimeoutBehindALaterRead() {
        Asked first = askAndWait("mg " + key + " v\r\n");
        client.says("mg " + other + " v\r\n");
        side.respond(BatchResult.ok(first.request().id(), 1, NEEDS_LOG));

        requireErrorAtTheDeadline();
    }

    @Test
    void theReadsOfAGetAfterBeginShareOneTimeout() {
        begin();
        String keys = IntStream.range(0, 17).mapToObj(each -> side.key(0, each)).collect(Collectors.joining(" "));
        side.answer(askAndWait("get " + keys + "\r\n"), Result.MISS);

        requireErrorAtTheDeadline();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theStepsOfAFlushShareOneTimeout(int stepsAfterTheSettings) {
        side.answer(askAndWait("flush_all\r\n"), Result.MISS);
        if (stepsAfterTheSettings > 0) {
            List.of(side.next(), side.next()).forEach(hold -> side.vote(hold, Vote.YES));
        }
        if (stepsAfterTheSettings > 1) {
            List.of(side.next(), side.next()).forEach(flush -> side.answer(flush, Result.OK));
        }

        requireErrorAtTheDeadline();
    }

    @Test
    void aFlushWithADelayGetsOnlyTheTimeThatIsLeft() {
        side.answer(askAndWait("flush_all 10\r\n"), Result.MISS);

        requireErrorAtTheDeadline();
    }

    // ---- the pause of a repartition

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get k\r\n",
                "set k 0 0 1\r\n1\r\n",
                "flush_all\r\n",
                "append ringleader:transaction 0 0 10\r\ndelete k\r\n\r\n",
                "append ringleader:transaction 0 0 21\r\nwait 0\r\nchanged k 0\r\n\r\n"
            })
    void aCommandGetsAWholeTimeoutAfterAPause(String command) {
        side.services.pause().begin();
        client.says(command);
        passMostOfTheTimeout();
        side.loop.execute(side.services.pause()::end);
        passMostOfTheTimeout();

        requireErrorAtTheDeadline();
    }

    @Test
    void aCommitGetsAWholeTimeoutAfterAPause() {
        begin();
        client.says("set " + key + " 0 0 1\r\n1\r\n");
        side.services.pause().begin();
        client.says("commit\r\n");
        passMostOfTheTimeout();
        side.loop.execute(side.services.pause()::end);
        passMostOfTheTimeout();

        requireErrorAtTheDeadline();
    }

    @Test
    void aGatMayBeRepeatedAfterALongPause() {
        side.services.pause().begin();
        client.says("gat 0 " + key + "\r\n");
        passMostOfTheTimeout();
        side.loop.execute(side.services.pause()::end);
        side.settle();
        Asked limited = side.next();
        passMostOfTheTimeout();
        side.answer(limited, Result.OVER_LIMIT);
        side.answer(side.next(), Result.MISS);

        assertThat(client.heard()).isEqualTo("END\r\n");
    }

    @Test
    void severalPausesAtMostDoubleTheTimeout() {
        side.services.pause().begin();
        client.says("mg " + key + " v\r\n");
        passMostOfTheTimeout();
        side.loop.execute(() -> {
            side.services.pause().end();
            side.services.pause().begin();
        });
        side.settle();
        side.respond(BatchResult.ok(side.next().request().id(), 1, NEEDS_LOG));
        passMostOfTheTimeout();
        side.loop.execute(side.services.pause()::end);
        side.world.runMillis(REST_MILLIS);

        requireErrorAtTheDeadline();
    }

    @Test
    void anOverdueGatDoesNotWaitForTheEndOfAPause() {
        Asked limited = askAndWait("gat 0 " + key + " " + key + "\r\n");
        side.services.pause().begin();
        side.answer(limited, Result.OVER_LIMIT);

        requireErrorAtTheDeadline();
        assertThat(side.asked).isEmpty();
    }

    @Test
    void anOverdueReadAfterBeginDoesNotWaitForTheEndOfAPause() {
        begin();
        String keys = IntStream.range(0, 17).mapToObj(each -> side.key(0, each)).collect(Collectors.joining(" "));
        Asked first = askAndWait("get " + keys + "\r\n");
        side.services.pause().begin();
        side.answer(first, Result.MISS);

        requireErrorAtTheDeadline();
        assertThat(side.asked).isEmpty();
        side.loop.execute(side.services.pause()::end);
        assertThat(client.says("commit\r\n").heard()).startsWith("CLIENT_ERROR not committed");
    }

    // ---- what does not shorten a timeout

    @Test
    void theNextCommandGetsAWholeTimeout() {
        side.answer(askAndWait("delete " + key + "\r\nget " + other + "\r\n"), Result.NOT_FOUND);
        passMostOfTheTimeout();

        requireErrorAtTheDeadline();
    }

    @Test
    void theNextPieceOfALongAnswerGetsAWholeTimeout() {
        client.says("gat 0 " + key + " " + other + "\r\n");
        Asked first = side.next();
        Asked second = side.next();
        passMostOfTheTimeout();
        side.respond(BatchResult.ok(first.request().id(), 1, ClientSide.value(key, ClientSide.ANSWERS_MAX_BYTES / 2)));
        side.answer(second, Result.OVER_LIMIT);
        passMostOfTheTimeout();

        requireErrorAtTheDeadline();
    }

    @Test
    void aTryAfterAWaitForMemoryGetsAWholeTimeout() {
        List<Budget.Claim> others = ClientSide.exhaust(side.services.memory().commands);
        client.says("delete " + key + "\r\n");
        passMostOfTheTimeout();
        others.forEach(Budget.Claim::release);
        passMostOfTheTimeout();

        requireErrorAtTheDeadline();
    }

    @Test
    void theTimeStandsStillWhileTheClientDoesNotRead() {
        client.takesOutput = false;
        client.says("gat 0 " + key + " " + other + "\r\n");
        Asked first = side.next();
        Asked second = side.next();
        side.respond(BatchResult.ok(first.request().id(), 1, ClientSide.value(key, 1)));
        passMostOfTheTimeout();
        client.takesOutput = true;
        client.drains();
        side.answer(second, Result.OVER_LIMIT);
        passMostOfTheTimeout();

        requireErrorAtTheDeadline();
    }

    @Test
    void aLateTryDoesNotShortenTheTimeoutOfAnotherClient() {
        side.client().says("gat 0 " + key + "\r\n");
        Asked limited = side.next();
        passMostOfTheTimeout();
        side.loop.execute(() -> {
            side.router.onBatchResult(BatchResult.ok(limited.request().id(), 1, ClientSide.code(Result.OVER_LIMIT)));
            client.says("delete " + side.key(0, 1) + "\r\n");
        });
        passMostOfTheTimeout();

        requireErrorAtTheDeadline();
    }
}
