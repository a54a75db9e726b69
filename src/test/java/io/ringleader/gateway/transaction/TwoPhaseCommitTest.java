package io.ringleader.gateway.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.memcached.Failure;
import io.ringleader.node.Bank;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Vote;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests what a coordinator decides after answers that are very rare in real clusters. The test answers for the
 * participants.
 */
class TwoPhaseCommitTest {
    private static final long LONGEST_PAUSE_MILLIS = 64;

    private final ClientSide side = new ClientSide();
    private final ClientSide.Client client = side.client();
    private final String name = side.key(0, 0);
    private final String key = side.key(1, 0);

    private void sendNamed() {
        client.says(Bank.transaction("once " + name + " 0", "replace " + key + " 0 0 1\r\nx") + "\r\n");
    }

    /** Lets each partition that has received this command answer it with its vote. */
    private void answer(byte op, byte... votes) {
        List<Asked> asked = new ArrayList<>(List.of(side.next()));
        asked.addAll(side.asked);
        side.asked.clear();
        assertThat(asked).hasSize(votes.length).allMatch(each -> each.op() == op);
        for (Asked each : asked) {
            byte vote = votes.length == 1 ? votes[0] : votes[each.request().partition()];
            side.vote(each, vote, vote == Vote.NO ? 0 : -1);
        }
    }

    private void findName() {
        side.respond(BatchResult.ok(side.next().request().id(), 1, ClientSide.item(name, 0, 4, 0)));
    }

    @Test
    void aNamedTransactionIsRefusedOnceItsEndIsCertain() {
        sendNamed();
        answer(Op.PREPARE, Vote.YES, Vote.NO);
        assertThat(client.heard())
                .as("another node may have ended the transaction, and a transaction with this name may have been done")
                .isEmpty();
        answer(Op.ABORT, Vote.GONE);
        assertThat(client.heard()).isEqualTo("NOT_STORED\r\n");
    }

    @Test
    void aTransactionWithAForgottenNameIsTriedAgain() {
        sendNamed();
        answer(Op.PREPARE, Vote.YES, Vote.NO);
        answer(Op.ABORT, Vote.NOTHING);
        assertThat(client.heard()).isEmpty();
        findName();
        side.world.runMillis(LONGEST_PAUSE_MILLIS);
        answer(Op.PREPARE, Vote.DONE, Vote.NO);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    @Test
    void aPartWhoseOutcomeIsUnknownIsNotSentAgain() {
        client.says(Bank.transaction("delete " + name, "delete " + key) + "\r\n");
        Asked first = side.next();
        side.fail(first, Status.TOO_LARGE);
        Asked second = side.next();
        Asked third = side.next();
        assertThat(List.of(second.op(), third.op())).containsExactlyInAnyOrder(Op.PREPARE, Op.WITHDRAW);
        assertThat(List.of(second, third))
                .filteredOn(each -> each.op() == Op.WITHDRAW)
                .allMatch(each -> each.request().partition() == first.request().partition());
    }

    /**
     * A participant agrees to a transaction and then forgets it, because other nodes have ended the transaction. The
     * other participant answers late, with this vote.
     */
    private void endByOthers(byte late) {
        client.says(Bank.transaction("delete " + name, "delete " + key) + "\r\n");
        side.vote(side.next(), Vote.YES);
        side.asked.clear();
        side.world.runMillis(ClientSide.ATTEMPT_MILLIS + LONGEST_PAUSE_MILLIS);
        for (Asked each : List.of(side.next(), side.next())) {
            side.vote(each, each.op() == Op.WITHDRAW ? Vote.NOTHING : late);
        }
    }

    /** All disks are slow, and the second vote needs one more sync than the first. */
    @Test
    void afterASlowVoteTheNextVoteMayBeSlowToo() {
        client.says(Bank.transaction("delete " + name, "delete " + key) + "\r\n");
        Asked first = side.next();
        Asked second = side.next();
        side.world.runMillis(ClientSide.ATTEMPT_MILLIS * 3 / 4);
        side.vote(first, Vote.YES);
        side.world.runMillis(ClientSide.ATTEMPT_MILLIS * 5 / 4);
        assertThat(side.asked).noneMatch(each -> each.op() == Op.WITHDRAW);
        side.vote(second, Vote.YES);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    @Test
    void afterAWithdrawalTheNextAttemptWaitsLongerButNotAsLongAsPlainCommandsDo() {
        endByOthers(Vote.BUSY);
        side.world.runMillis(LONGEST_PAUSE_MILLIS);
        side.vote(side.next(), Vote.YES);
        side.world.runMillis(2 * ClientSide.ATTEMPT_MILLIS);
        assertThat(side.asked).noneMatch(each -> each.op() == Op.WITHDRAW);
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS / 2 - 2 * ClientSide.ATTEMPT_MILLIS);
        assertThat(side.asked).anyMatch(each -> each.op() == Op.WITHDRAW);
    }

    @Test
    void aTransactionThatOthersMayHaveCommittedIsNotTriedAgain() {
        endByOthers(Vote.YES);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown");
    }

    @Test
    void aTransactionThatOthersHaveAbortedIsTriedAgain() {
        endByOthers(Vote.BUSY);
        side.world.runMillis(LONGEST_PAUSE_MILLIS);
        answer(Op.PREPARE, Vote.YES, Vote.YES);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    /** An attempt that is under way when the time is up would have an unknown outcome. */
    @Test
    void noAttemptBeginsShortlyBeforeTheTimeIsUp() {
        client.says(Bank.transaction("delete " + name, "delete " + key) + "\r\n");
        answer(Op.PREPARE, Vote.BUSY, Vote.BUSY);
        side.world.standStillMillis(ClientSide.COMMAND_TIMEOUT_MILLIS - LONGEST_PAUSE_MILLIS);
        side.world.runMillis(2 * LONGEST_PAUSE_MILLIS);
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied: busy, its keys were free");
        assertThat(side.asked).extracting(Asked::op).doesNotContain(Op.PREPARE);
    }

    /** The process is stopped while the transaction waits for its next attempt. */
    @Test
    void aTransactionIsNotTriedAgainAfterALongStop() {
        client.says(Bank.transaction("delete " + name, "delete " + key) + "\r\n");
        answer(Op.PREPARE, Vote.BUSY, Vote.BUSY);
        side.world.standStillMillis(ClientSide.COMMAND_TIMEOUT_MILLIS);
        side.world.runMillis(LONGEST_PAUSE_MILLIS);
        assertThat(side.asked).noneMatch(each -> each.op() == Op.PREPARE);
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied");
    }

    /** The client may have given up long ago, and may have written newer values at another node. */
    @Test
    void aTransactionThatGetsItsMemoryAfterALongStopDoesNotBegin() {
        List<Budget.Claim> others = ClientSide.exhaust(side.coordinator.budget);
        client.says(Bank.transaction("delete " + name, "delete " + key) + "\r\n");
        others.forEach(Budget.Claim::release);
        side.world.standStillMillis(ClientSide.COMMAND_TIMEOUT_MILLIS);
        side.world.runMillis(LONGEST_PAUSE_MILLIS);
        assertThat(side.asked).isEmpty();
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied");
    }

    /**
     * The process gets a new incarnation. So another node may have aborted the transaction, as if the process had died,
     * and partition 1 may have forgotten this.
     */
    @Test
    void anAttemptFromBeforeARenumberingAsksNoMorePartitions() {
        loseToSlowPartition();
        side.router.incarnation.raiseTo(side.router.incarnation.current() + 1);
        answer(Op.PREPARE, Vote.YES);
        answer(Op.ABORT, Vote.GONE);
    }

    /** Partition 0 has the name. Partition 1 votes later than any attempt may wait. */
    private void loseToSlowPartition() {
        loseWithVotesAfter(0, ClientSide.COMMAND_TIMEOUT_MILLIS / 2);
    }

    private void loseWithVotesAfter(long firstMillis, long lastMillis) {
        sendNamed();
        Asked first = side.next();
        side.world.runMillis(firstMillis);
        side.vote(first, Vote.YES);
        side.world.runMillis(lastMillis - firstMillis);
        side.answerAll(each -> side.vote(each, each.op() == Op.PREPARE ? Vote.YES : Vote.GONE));
        side.world.runMillis(LONGEST_PAUSE_MILLIS);
    }

    @Test
    void aPartitionThatWasTooSlowIsAskedBeforeOtherKeysAreLocked() {
        loseToSlowPartition();
        assertThat(side.asked).extracting(each -> each.request().partition()).containsExactly(1);
        answer(Op.PREPARE, Vote.YES);
        answer(Op.PREPARE, Vote.YES);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    @Test
    void ifAllPartitionsWereSlowTheNextAttemptAsksThemAtOnce() {
        loseWithVotesAfter(ClientSide.ATTEMPT_MILLIS * 9 / 8, ClientSide.ATTEMPT_MILLIS * 4);
        assertThat(side.asked).extracting(each -> each.request().partition()).containsExactly(0, 1);
    }

    @Test
    void aMuchSlowerPartitionIsAskedFirstEvenInASlowCluster() {
        loseWithVotesAfter(ClientSide.ATTEMPT_MILLIS, ClientSide.ATTEMPT_MILLIS * 9 / 2);
        assertThat(side.asked).extracting(each -> each.request().partition()).containsExactly(1);
    }

    @Test
    void aSlowPartitionCannotRefuseATransactionWhoseNameWasNotChecked() {
        loseToSlowPartition();
        answer(Op.PREPARE, Vote.NO);
        findName();
        side.world.runMillis(LONGEST_PAUSE_MILLIS);
        side.answerAll(each -> side.vote(each, each.request().partition() == 0 ? Vote.DONE : Vote.NO));
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    @Test
    void aPartitionForgetsFinishedTransactionsWhileAnotherPartitionIsStuck() {
        client.says(Bank.transaction("delete " + name) + "\r\n");
        assertThat(oldestIn(side.next())).isEqualTo(1);
        side.client().says(Bank.transaction("delete " + key) + "\r\n");
        assertThat(oldestIn(side.next())).isEqualTo(2);
    }

    /**
     * Returns the lowest number of a transaction that is still under way. The partition forgets transactions with lower
     * numbers.
     */
    private static long oldestIn(Asked prepare) {
        int idAt = CommandBatch.HEADER_BYTES + 2 + Integer.BYTES;
        return ByteBuffer.wrap(prepare.request().bytes()).getLong(idAt + Integer.BYTES + 2 * Long.BYTES);
    }

    @Test
    void aStuckPartitionLeavesRoomForOtherTransactions() {
        String set = "set " + name + " 0 0 60\r\n" + "x".repeat(60);
        for (int i = 0; i < 100; i++) {
            side.client().says(Bank.transaction(set) + "\r\n");
        }

        side.world.runMillis(ClientSide.ATTEMPT_MILLIS + 50);
        assertThat(side.client().says(Bank.transaction(set) + "\r\n").heard())
                .contains("busy, too many transactions are under way in partitions [0]");
        side.asked.clear();
        client.says(Bank.transaction("delete " + key) + "\r\n");
        answer(Op.PREPARE, Vote.YES);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    @Test
    void aPipelineForAStuckPartitionLeavesMostOfTheBudget() {
        long freeBytes = side.coordinator.budget.freeBytes();

        client.says(IntStream.range(0, 100)
                .mapToObj(i -> Bank.transaction("delete " + side.key(0, i), "delete " + side.key(1, i)) + "\r\n")
                .collect(Collectors.joining()));

        assertThat(side.coordinator.budget.freeBytes()).isBetween(freeBytes * 2 / 3, freeBytes * 9 / 10);
    }

    @Test
    void aRunThatWaitsForMemoryIsRefusedInTheEnd() {
        ClientSide.exhaust(side.coordinator.budget);
        TransactionPlan plan = new TransactionPlan();
        plan.addToRun(0, out -> CommandWriter.flushAll(out, 0), true, 0);
        List<String> failures = new ArrayList<>();
        Coordinator.Client outcome = new Coordinator.Client() {
            @Override
            public void onVerdict(byte verdict, byte[] refusedKey) {
                failures.add("a verdict");
            }

            @Override
            public void onFailure(Failure failure) {
                failures.add(failure.text());
            }
        };
        side.coordinator.begin(plan, outcome, side.services.clock().monotonicNanos());
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS);
        assertThat(failures).singleElement().asString().startsWith("not applied: busy");
    }
}
