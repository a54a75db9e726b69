package io.ringleader.gateway.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.node.Bank;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.Vote;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a transaction reads after it has met a lock. The test answers for the partitions; all items have the cas id 1. */
class RecheckTest {
    private final ClientSide side = new ClientSide();
    private final ClientSide.Client client = side.client();
    private final String other = side.key(0, 0);
    private final String key = side.key(1, 0);

    private void send(String first, int cas) {
        client.says(Bank.transaction(first, "cas " + key + " 0 0 1 " + cas + "\r\nx") + "\r\n");
    }

    private void vote(byte... byPartition) {
        for (Asked each : List.of(side.next(), side.next())) {
            assertThat(each.op()).isEqualTo(Op.PREPARE);
            side.vote(each, byPartition[each.request().partition()]);
        }
        side.world.runMillis(20);
    }

    private void lose(String first, int cas) {
        send(first, cas);
        vote(Vote.BUSY, Vote.BUSY);
    }

    private void find(String found) {
        Asked read = side.next();
        assertThat(read.request().write()).isFalse();
        assertThat(side.asked).isEmpty();
        side.respond(BatchResult.ok(read.request().id(), 1, ClientSide.item(found, 0, 1, 0)));
        side.world.runMillis(20);
    }

    @Test
    void aStaleTransactionIsRefusedWithoutAnotherLock() {
        lose("delete " + other, 2);
        find(key);
        assertThat(client.heard()).isEqualTo("NOT_STORED\r\n");
        assertThat(side.asked).isEmpty();
    }

    @Test
    void aTransactionWhoseRivalHasChangedNothingCommits() {
        lose("delete " + other, 1);
        find(key);
        vote(Vote.YES, Vote.YES);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    @Test
    void aNamedTransactionIsNotRefusedForItsOwnEarlierEffect() {
        lose("once " + other + " 0", 2);
        find(key);
        find(other);
        vote(Vote.DONE, Vote.NO);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    @Test
    void aStaleNamedTransactionIsRefusedIfItsNameIsUnusedAfterwards() {
        lose("once " + other + " 0", 2);
        find(key);
        side.answer(side.next(), Result.MISS);
        assertThat(client.heard()).isEqualTo("NOT_STORED\r\n");
    }

    @Test
    void aRefusedTransactionThatDidNotHoldItsNameReadsOnlyTheName() {
        send("once " + other + " 0", 2);
        vote(Vote.BUSY, Vote.NO);
        side.answer(side.next(), Result.MISS);
        assertThat(client.heard()).isEqualTo("NOT_STORED\r\n");
    }

    @Test
    void theReadFetchesNoValue() {
        lose("delete " + other, 2);
        byte[] bytes = side.next().request().bytes();
        CommandReader read = new CommandReader().reset(bytes, 0, bytes.length);
        read.next();
        assertThat(read.op()).isEqualTo(Op.FETCH);
        assertThat(read.has(Options.VALUE)).isFalse();
    }

    @Test
    void theReadCountsInTheBudgetUntilItIsAnswered() {
        send("delete " + other, 2);
        long ownBytes = side.coordinator.budget.usedBytes();
        vote(Vote.BUSY, Vote.BUSY);
        assertThat(side.coordinator.budget.usedBytes()).isGreaterThan(ownBytes);
        find(key);
        assertThat(side.coordinator.budget.usedBytes()).isZero();
    }

    @Test
    void aTransactionDoesNotWaitLongForItsRead() {
        lose("delete " + other, 1);
        side.asked.clear();
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS / 10);
        vote(Vote.YES, Vote.YES);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }
}
