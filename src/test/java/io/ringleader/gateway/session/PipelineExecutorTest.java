package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.memcached.BinaryPackets;
import io.ringleader.node.Bank;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultBits;
import io.ringleader.store.command.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests where the steps of a connection begin and end. The test answers for the partitions. */
class PipelineExecutorTest extends SessionHarness {
    private final String sibling = side.key(0, 1);

    private static String set(String key, int valueBytes) {
        return "set " + key + " 0 0 " + valueBytes + "\r\n" + "x".repeat(valueBytes) + "\r\n";
    }

    private static String transactionOf(String key) {
        return Bank.transaction("delete " + key) + "\r\n";
    }

    @Test
    void aCommandThatArrivesLaterJoinsTheStep() {
        client.says("get " + key + "\r\n");
        side.next();
        client.says("get " + other + "\r\n");
        assertThat(side.next().request().partition()).isEqualTo(1);
    }

    @Test
    void aWriteWaitsForAnEarlierWriteToAnotherPartition() {
        client.says("incr " + key + " 1\r\ndelete " + other + "\r\n");
        assertThat(side.asked).extracting(each -> each.request().partition()).containsExactly(0);
    }

    @Test
    void noKeyOfAGatOvertakesAnEarlierWrite() {
        client.says("gat 5 " + key + "\r\ngat -1 " + sibling + " " + other + "\r\n");
        Asked first = side.next();
        assertThat(side.asked).as("the key in the other partition").isEmpty();
        side.answer(first, Result.MISS);
        List<Integer> partitions = new ArrayList<>();
        side.answerAll(next -> {
            partitions.add(next.request().partition());
            side.answer(next, Result.MISS);
        });
        assertThat(partitions).contains(1);
    }

    @Test
    void noKeyOfAGatOvertakesAnEarlierDelete() {
        client.says("delete " + key + "\r\ngat -1 " + sibling + " " + other + "\r\n");
        assertThat(side.asked).extracting(each -> each.request().partition()).containsExactly(0);
    }

    @Test
    void theRemainingKeysOfAFailedGatAreNotSent() {
        client.says("incr " + key + " 1\r\ngat -1 " + sibling + " " + other + "\r\nmn\r\n");
        side.fail(side.next(), Status.REFUSED);
        assertThat(client.heard()).endsWith("MN\r\n");
        assertThat(side.asked).isEmpty();
    }

    @Test
    void aGatOfManyKeysNeedsNoRun() {
        side.mayRun = true;
        client.says("gat 5" + (" " + key + " " + other).repeat(10) + "\r\n");
        side.answerAll(next -> {
            assertThat(next.op()).isNotEqualTo(Op.RUN);
            side.answer(next, Result.MISS);
        });
        assertThat(client.heard()).isEqualTo("END\r\n");
    }

    @Test
    void aGatWhoseLimitsHaveNoRoomBecomesARun() {
        side.mayRun = true;
        client.says("gat 5" + (" " + key + " " + other).repeat(25) + "\r\n");
        assertThat(side.next().op()).isEqualTo(Op.RUN);
    }

    @Test
    void anEndedTransactionReleasesItsKeysBeforeItsAnswerIsWritten() {
        client.says(transactionOf(key) + transactionOf(other) + transactionOf(other));
        side.next();
        side.vote(side.next(), Vote.YES);
        assertThat(client.heard()).isEmpty();
        assertThat(side.next().request().partition()).isEqualTo(1);
    }

    @Test
    void aLineBetweenTransactionsDoesNotEndTheirStep() {
        client.says(transactionOf(key) + "mn\r\n" + transactionOf(other));
        assertThat(side.asked).hasSize(2);
    }

    @Test
    void waitingTransactionsCountAgainstTheLimitForCommands() {
        client.says(Bank.transaction(set(key, 7_000).strip()).concat("\r\n").repeat(50));
        assertThat(client.unreadBytes()).isGreaterThan(40 * 7_000);
    }

    @Test
    void aLargeSetIsSentWhileThePipelinesOfOthersTakeAllRoom() {
        ClientSide.fill(side.services.memory().commands);
        client.says(set(other, 8_000).repeat(3));
        for (int i = 0; i < 3; i++) {
            side.answer(side.next(), Result.STORED);
        }
        assertThat(client.heard()).isEqualTo("STORED\r\n".repeat(3));
    }

    @Test
    void errorsWithoutAnswersDoNotFillTheQueue() {
        client.says("get " + key + "\r\n" + "incr k x noreply\r\n".repeat(1_000));
        assertThat(side.services.memory().commands.usedBytes()).isLessThan(1_000);
    }

    @Test
    void statisticsForAClosedConnectionAreNotCounted() {
        client.says("stats\r\n").disappears();
        side.statsAnswer.accept(new byte[1_000]);
        assertThat(side.heldBytes()).isZero();
    }

    @Test
    void aRepeatedMetaGetDoesNotReportItsOwnFirstRead() {
        ClientSide.fill(side.services.memory().answers);
        client.says("get " + other + "\r\nmg " + key + " h l v\r\n");
        Asked first = side.next();
        side.respond(BatchResult.ok(side.next().request().id(), 1, ClientSide.item(key, ResultBits.VALUE, 100, 70)));
        side.answer(first, Result.MISS);
        side.respond(BatchResult.ok(
                side.next().request().id(), 1, ClientSide.item(key, ResultBits.HIT_BEFORE | ResultBits.VALUE, 100, 0)));
        assertThat(client.heard()).startsWith("END\r\nVA 100 h0 l70\r\n");
    }

    /** Otherwise the session would take the ignored result for the result of the repeated read. */
    @Test
    void theNextStepWaitsForIgnoredResults() {
        client.says("get " + key + "\r\nget " + key + "\r\nget " + other + "\r\n");
        Asked both = side.next();
        Asked ignored = side.next();
        ClientSide.fill(side.services.memory().answers);
        byte[] hasNoRoom = ClientSide.value(key, 20_000);
        side.respond(
                BatchResult.ok(both.request().id(), 2, BinaryPackets.join(ClientSide.code(Result.MISS), hasNoRoom)));
        assertThat(side.asked).isEmpty();
        side.answer(ignored, Result.MISS);
        assertThat(side.next().request().partition()).isZero();
    }

    @Test
    void aFlushAtAPastUnixTimeHoldsTransactions() {
        side.world.runMillis(Duration.ofDays(31).toMillis()); // a number of up to 30 days would be a delay
        beginFlush("flush_all " + (side.world.wallMillis() / 1_000 - 60) + "\r\n");
        assertThat(side.next().op()).isEqualTo(Op.HOLD);
    }

    @Test
    void aFlushThatFailsEverywhereReportsTheUnknownOutcome() {
        beginFlush("flush_all 60\r\n");
        side.fail(side.next(), Status.REFUSED);
        side.fail(side.next(), Status.TOO_LARGE);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown, it may have been applied");
    }

    @Test
    void aFlushThatNoPartitionHasAppliedSaysSo() {
        beginFlush("flush_all 60\r\n");
        side.fail(side.next(), Status.REFUSED);
        side.fail(side.next(), Status.REFUSED);
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied");
    }

    @Test
    void commandsWithNoreplyAreCountedInTheStatistics() {
        client.says("delete " + key + " noreply\r\n");
        side.answer(side.next(), Result.DELETED);
        assertThat(side.stats.commands()).anyMatch(each -> each.command().equals("delete") && each.count() == 1);
    }

    @Test
    void aSlowFlushStopsWaitingForItsReleaseAtItsDeadline() {
        beginFlush("flush_all\r\n");
        var holds = List.of(side.next(), side.next());
        side.world.runMillis(1_000);
        side.asked.clear();
        holds.forEach(hold -> side.vote(hold, Vote.YES));
        var flushes = List.of(side.next(), side.next());
        side.world.runMillis(1_000);
        flushes.forEach(flush -> side.answer(flush, Result.OK));
        side.world.runMillis(900);
        assertThat(client.heard()).isEmpty();
        side.world.runMillis(200);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown, part of a transaction may be left");
    }

    @Test
    void aFlushIsNoSuccessIfTransactionsWereLetInTooEarly() {
        beginFlush("flush_all\r\n");
        side.vote(side.next(), Vote.YES);
        side.vote(side.next(), Vote.YES);
        side.answer(side.next(), Result.OK);
        side.answer(side.next(), Result.OK);
        side.vote(side.next(), Vote.YES);
        assertThat(client.heard()).isEmpty();
        side.vote(side.next(), Vote.NOTHING);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown, part of a transaction may be left");
    }
}
