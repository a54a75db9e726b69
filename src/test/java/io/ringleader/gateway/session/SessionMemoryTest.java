package io.ringleader.gateway.session;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.budget.Ledger;
import io.ringleader.gateway.BatchResult;
import io.ringleader.memcached.BinaryPackets;
import io.ringleader.memcached.ProtocolLimits;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.ClientSide.Client;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Result;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what clients notice when the budgets of the sessions are short. The test answers for the partitions. */
class SessionMemoryTest extends SessionHarness {
    private static final String BUSY = "busy, other clients take all memory for this request\r\n";

    private final Budget commands = side.services.memory().commands;
    private final Budget answers = side.services.memory().answers;
    private final Budget open = side.services.transactions().open;
    private final Ledger ledger = new Ledger(List.of(commands, answers, open));

    @AfterEach
    void noBudgetWasExceeded() {
        assertThat(ledger.exceeded()).isEmpty();
    }

    private static String set(String key, int valueBytes) {
        return "set " + key + " 0 0 " + valueBytes + "\r\n" + "x".repeat(valueBytes) + "\r\n";
    }

    private void answerWithValues(Asked asked, int valueBytes, long changedAt) {
        byte[] bytes = asked.request().bytes();
        CommandReader reader = new CommandReader().reset(bytes, 0, bytes.length);
        ByteWriter results = new ByteWriter();
        while (reader.next()) {
            byte[] value =
                    ClientSide.value(new String(bytes, reader.keyOffset(), reader.keyLength(), US_ASCII), valueBytes);
            results.putBytes(value, 0, value.length);
        }
        side.respond(BatchResult.ok(asked.request().id(), asked.request().commandCount(), results.toByteArray())
                .at(changedAt, 0, new long[] {changedAt}));
    }

    private void runPastTheTimeout() {
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS + 200);
    }

    @Test
    void manyGetsOfLargeValuesAreAllAnsweredWithinTheBudget() {
        List<Client> clients = IntStream.range(0, 100)
                .mapToObj(i -> side.client().says("get " + key + " " + other + " " + key + "\r\n"))
                .toList();
        side.answerAll(asked -> answerWithValues(asked, 8_000, 0));
        assertThat(clients)
                .allSatisfy(each -> assertThat(each.heard().split("VALUE")).hasSize(4));
        assertThat(ledger.held()).isEmpty();
    }

    @Test
    void aGatIsSentOnlyWhenItsResultHasRoom() {
        List<Budget.Claim> others = ClientSide.exhaust(answers);
        client.says("gat 0 " + key + " " + other + "\r\n");
        assertThat(side.asked)
                .as("only the first value goes straight to the client")
                .hasSize(1);
        others.forEach(Budget.Claim::release);
        side.answerAll(asked -> side.answer(asked, Result.MISS));
        assertThat(client.heard()).isEqualTo("END\r\n");
    }

    @Test
    void aGetWhoseValuesFindNoRoomIsBusyAfterTheTimeout() {
        ClientSide.exhaust(answers);
        client.says("get " + key + " " + other + "\r\nversion\r\n");
        side.answerAll(asked -> answerWithValues(asked, 8_000, 0));
        runPastTheTimeout();
        assertThat(client.heard()).isEqualTo("SERVER_ERROR not read: " + BUSY + "VERSION 1.2.3\r\n");
        assertThat(side.asked).isEmpty();
    }

    /** The five values fit into one answer, but only beside a small margin for further growth. */
    @Test
    void aGetWhoseValuesHaveGrownStaysWholeIfTheyFit() {
        growValuesWhileRoomIsShort();

        answerWithValues(side.next(), 5_800, 0);

        assertThat(client.heard().split("VALUE")).hasSize(6);
    }

    @Test
    void aGetNearItsLimitKeepsAMarginForAValueThatGrowsAgain() {
        growValuesWhileRoomIsShort();

        byte[] same = ClientSide.value(key, 5_800);
        byte[] results = BinaryPackets.join(ClientSide.value(key, 5_900), same, same, same, same);
        side.respond(BatchResult.ok(side.next().request().id(), 5, results).at(0, 0, new long[] {0}));

        assertThat(client.heard().split("VALUE")).hasSize(6);
    }

    private void growValuesWhileRoomIsShort() {
        List<Budget.Claim> others = ClientSide.exhaust(answers);
        client.says("get" + (" " + key).repeat(5) + "\r\n");
        for (int valueBytes : List.of(3_000, 5_800)) {
            side.answerAll(asked -> answerWithValues(asked, valueBytes, 0));
            others.forEach(Budget.Claim::release);
            side.settle();
            others = ClientSide.exhaust(answers);
        }
    }

    @Test
    void aLongGetWhoseKeysFindNoRoomIsBusyAfterTheTimeout() {
        ClientSide.exhaust(open);
        client.says("get" + " key".repeat(300_000) + "\r\nversion\r\n");
        assertThat(client.heard()).isEmpty();
        runPastTheTimeout();
        assertThat(client.heard()).isEqualTo("SERVER_ERROR not read: " + BUSY + "VERSION 1.2.3\r\n");
    }

    /** The network reports the end of a connection only in a later task. */
    @Test
    void aDroppedSessionWaitsForNoRoom() {
        ClientSide.exhaust(answers);
        client.says("get " + key + " " + other + "\r\n");
        side.answerAll(asked -> answerWithValues(asked, 8_000, 0));
        client.session.drop("the node did not run for a while");
        runPastTheTimeout();
        assertThat(answers.waiters()).isZero();
    }

    @Test
    void aRequestWithoutAKeyIsAnsweredWhileCommandsFindNoRoom() {
        ClientSide.exhaust(commands);
        client.says("version\r\n");
        assertThat(client.heard()).isEqualTo("VERSION 1.2.3\r\n");
    }

    @Test
    void commandsThatFindNoRoomAreBusyAfterTheTimeout() {
        List<Budget.Claim> others = ClientSide.exhaust(commands);
        client.says(set(key, 100) + "get " + key + " " + other + "\r\nversion\r\n");
        runPastTheTimeout();
        runPastTheTimeout();
        others.forEach(Budget.Claim::release);
        assertThat(client.heard())
                .isEqualTo(
                        "SERVER_ERROR not applied: " + BUSY + "SERVER_ERROR not read: " + BUSY + "VERSION 1.2.3\r\n");
        assertThat(side.asked).isEmpty();
        assertThat(ledger.held()).isEmpty();
    }

    /** Without this reply, the client would take the reply to its next command for the reply to the set. */
    @Test
    void aTooLargeSetWhoseRemovalFindsNoRoomIsBusy() {
        ClientSide removing = new ClientSide(ProtocolLimits.ofItemMaxBytes(8_000)
                .with(() -> new ProtocolLimits.Rules(true, false, CachePrefixes.NONE, true)));
        ClientSide.exhaust(removing.services.memory().commands);
        Client sender = removing.client().says(set(key, 8_001) + "version\r\n");
        removing.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS + 200);
        assertThat(sender.heard()).isEqualTo("SERVER_ERROR not applied: " + BUSY + "VERSION 1.2.3\r\n");
    }

    @Test
    void aValueThatFindsNoRoomInTheInputIsDroppedAndItsCommandIsBusy() {
        client.says("set " + key + " 0 0 4\r\nab");
        assertThat(client.session.onNoRoomForInput()).isTrue();
        client.says("cd\r\nversion\r\n");
        assertThat(client.heard()).isEqualTo("SERVER_ERROR not applied: " + BUSY + "VERSION 1.2.3\r\n");
    }

    @Test
    void aBinaryValueThatFindsNoRoomInTheInputIsDroppedAndItsCommandIsBusy() {
        client.says("\u0080\u0001\0\u0001\b\0\0\0\0\0\0\r" + "\0".repeat(12 + 8) + "kab");
        assertThat(client.session.onNoRoomForInput()).isTrue();
        client.says("cd\u0080\n" + "\0".repeat(22));
        assertThat(client.heard()).startsWith("\u0081\u0001\0\0\0\0\0\u0085").endsWith("\u0081\n" + "\0".repeat(22));
    }

    @Test
    void aValueWithNoreplyIsNotDroppedSilently() {
        client.says("set " + key + " 0 0 4 noreply\r\nab");
        assertThat(client.session.onNoRoomForInput()).isFalse();
    }

    @Test
    void aWideGetPassesPipelinesThatWaitForADeadPartition() {
        IntStream.range(0, 50).forEach(i -> side.client().says(("delete " + key + "\r\n").repeat(1_000)));
        side.asked.clear();
        client.says("get" + (" " + other).repeat(90) + "\r\n");
        side.answer(side.next(), Result.MISS);
        assertThat(client.heard()).isEqualTo("END\r\n");
    }

    @Test
    void aStepNeverEndsInsideAGetThatFitsIntoOneStep() {
        client.says(("get " + key + " " + other + "\r\n").repeat(10));
        long[] index = {0};
        // After each step, a transaction has changed both keys, and the session learns that with its next results.
        side.answerAll(asked -> answerWithValues(asked, 4_000, index[0]++ / 4));
        side.world.runMillis(100);
        side.answerAll(asked -> answerWithValues(asked, 4_000, 0));
        assertThat(client.heard()).contains("VALUE").doesNotContain("a key has changed");
    }

    @Test
    void aClientThatDoesNotReadIsDisconnectedOnlyWhileAnotherClientWaits() {
        client.takesOutput = false;
        client.says(("get " + key + "\r\n").repeat(10));
        side.answerAll(asked -> answerWithValues(asked, 8_000, 0));
        runPastTheTimeout();
        assertThat(client.closing).isFalse();
        ClientSide.exhaust(answers);
        side.client().says("get " + key + " " + other + "\r\n");
        side.answerAll(asked -> answerWithValues(asked, 8_000, 0));
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS / 2);
        assertThat(client.closing).isTrue();
    }

    @Test
    void aTransactionThatIsTooLargeHoldsNoMemoryWhileItsClientIsIdle() {
        client.says("begin\r\n");
        IntStream.range(0, 10).forEach(i -> client.says(set(side.key(0, i), 7_900)));
        assertThat(client.heard()).contains("transaction too large");
        assertThat(ledger.held()).isEmpty();
    }

    @Test
    void itemsThatArriveWhenTheirTransactionIsTooLargeAreDropped() {
        client.says("begin\r\nget " + key + " " + other + "\r\n");
        Asked tooLarge = side.next();
        Asked late = side.next();
        side.respond(BatchResult.ok(tooLarge.request().id(), 1, ClientSide.value(key, ClientSide.OPEN_RESERVE_BYTES)));
        side.answer(late, Result.MISS);
        assertThat(client.heard()).isEqualTo("OK\r\nSERVER_ERROR transaction too large\r\n");
        assertThat(ledger.held()).isEmpty();
    }

    @Test
    void transactionsThatNeedMoreThanThereIsEndWithoutAnyTimeout() {
        String sets =
                IntStream.range(0, 6).mapToObj(i -> set(side.key(0, i), 7_900)).collect(Collectors.joining());
        List<Client> clients = IntStream.range(0, 250)
                .mapToObj(i -> side.client().says("begin\r\n"))
                .toList();
        clients.forEach(each -> each.says(sets));
        clients.forEach(each -> each.says("rollback\r\n"));
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS / 10);
        assertThat(clients)
                .allSatisfy(each -> assertThat(each.heard()).hasLineCount(8).endsWith("OK\r\n"));
        assertThat(ledger.held()).isEmpty();
    }

    @Test
    void aTransactionWaitsForMemory() {
        List<Budget.Claim> others = ClientSide.exhaust(open);
        client.says("begin\r\n" + set(key, 100));
        assertThat(client.heard()).isEqualTo("OK\r\n");
        others.forEach(Budget.Claim::release);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    @Test
    void aWaitingTransactionOutlastsABurstOfOtherCommands() {
        client.says("begin\r\nget " + key + "\r\n");
        Asked read = side.next();
        List<Budget.Claim> ofTransactions = ClientSide.exhaust(open);
        List<Budget.Claim> ofCommands = ClientSide.exhaust(commands);
        Budget.Claim burst = commands.claim(() -> {});
        assertThat(burst.grow(5_000, Budget.ANY)).isFalse();
        answerWithValues(read, 5_000, 0);
        burst.release();
        ofCommands.forEach(Budget.Claim::release);
        ofTransactions.forEach(Budget.Claim::release);
        answerWithValues(side.next(), 5_000, 0);
        assertThat(client.heard()).startsWith("OK\r\nVALUE ");
    }

    @Test
    void aTransactionThatFindsNoRoomIsNotCommitted() {
        ClientSide.exhaust(open);
        client.says("begin\r\n" + set(key, 100) + "commit\r\n");
        runPastTheTimeout();
        assertThat(client.heard()).startsWith("OK\r\nSERVER_ERROR not applied: " + BUSY + "CLIENT_ERROR not committed");
    }

    @Test
    void statisticsWithoutRoomAreCollectedAgain() {
        List<Budget.Claim> others = ClientSide.exhaust(answers);
        client.says("stats\r\n");
        side.loop.execute(() -> side.statsAnswer.accept(new byte[20_000]));
        assertThat(client.heard()).isEmpty();
        others.forEach(Budget.Claim::release);
        side.settle();
        side.loop.execute(() -> side.statsAnswer.accept(new byte[20_001]));
        assertThat(client.heard()).hasSize(20_001);
    }
}
