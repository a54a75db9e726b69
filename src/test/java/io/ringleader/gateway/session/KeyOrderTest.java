package io.ringleader.gateway.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.CommandOrder;
import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.memcached.BinaryPackets;
import io.ringleader.node.Bank;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.Vote;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the steps of a connection with {@code --order key}. The test answers for the partitions. */
class KeyOrderTest {
    private final ClientSide side = new ClientSide(CommandOrder.KEY);
    private final ClientSide.Client client = side.client();
    private final String key = side.key(0, 0);
    private final String sibling = side.key(0, 1);
    private final String other = side.key(1, 0);

    private void says(String... commands) {
        client.says(String.join("\r\n", commands) + "\r\n");
    }

    /** Returns the only request that the router has sent since the last call. */
    private Asked only(boolean write, int partition) {
        Asked asked = side.next();
        assertThat(side.asked).as("further requests").isEmpty();
        assertThat(asked.request().write()).as("is a write").isEqualTo(write);
        assertThat(asked.request().partition()).isEqualTo(partition);
        return asked;
    }

    /** Removes and returns the request of this kind, of which the router must have sent exactly one. */
    private Asked take(boolean write, int partition) {
        List<Asked> found = side.asked.stream()
                .filter(each ->
                        each.request().write() == write && each.request().partition() == partition)
                .toList();
        assertThat(found).hasSize(1);
        side.asked.remove(found.get(0));
        return found.get(0);
    }

    private void respond(Asked to, byte[]... results) {
        side.respond(BatchResult.ok(to.request().id(), results.length, BinaryPackets.join(results)));
    }

    private static String binary(int opcode, String name) {
        ByteBuffer packet = ByteBuffer.allocate(24).put((byte) 0x80).put((byte) opcode);
        packet.putShort((short) name.length()).putInt(0).putInt(name.length());
        return new String(packet.array(), ISO_8859_1) + name;
    }

    // ---- what is in flight together

    @Test
    void commandsForDifferentKeysBeginTogetherAndAreAnsweredInOrder() {
        says("delete " + key, "get " + sibling, "touch " + other + " 5");
        side.answer(take(true, 1), Result.TOUCHED);
        side.answer(take(false, 0), Result.MISS);
        assertThat(client.heard()).isEmpty();
        side.answer(only(true, 0), Result.DELETED);
        assertThat(client.heard()).isEqualTo("DELETED\r\nEND\r\nTOUCHED\r\n");
    }

    @Test
    void writesOfOneKeyShareABatchAndNeedNoRun() {
        side.mayRun = true;
        client.says(("delete " + key + "\r\ndelete " + other + "\r\n").repeat(5));
        assertThat(side.asked).hasSize(2).allSatisfy(each -> {
            assertThat(each.op()).isEqualTo(Op.DELETE);
            assertThat(each.request().commandCount()).isEqualTo(5);
        });
    }

    @Test
    void aReadWaitsForAnEarlierWriteOfItsKey() {
        says("delete " + key, "get " + key);
        side.answer(only(true, 0), Result.DELETED);
        only(false, 0);
    }

    @Test
    void aWriteWaitsForAnEarlierReadOfItsKey() {
        says("get " + key, "delete " + key);
        side.answer(only(false, 0), Result.MISS);
        only(true, 0);
    }

    @Test
    void aWaitingCommandBeginsAsSoonAsItsKeyIsAnswered() {
        says("delete " + key, "delete " + other, "get " + key);
        take(true, 1);
        side.answer(only(true, 0), Result.DELETED);
        only(false, 0);
    }

    @Test
    void allKeysOfAGetWaitForAWriteOfItsLastKey() {
        says("delete " + key, "get " + other + " " + key);
        side.answer(only(true, 0), Result.DELETED);
        assertThat(side.asked).hasSize(2);
    }

    @Test
    void allQuietGetsWaitForAWriteOfTheirLastKey() {
        says("delete " + key, "mg " + other + " v q", "mg " + key + " v q", "mn");
        side.answer(only(true, 0), Result.DELETED);
        assertThat(side.asked).hasSize(2);
    }

    @Test
    void aReadFindsTheWriteOfItsKeyInAStepThatHasGrownForLong() {
        says("get " + other, "delete " + key);
        side.answer(take(false, 1), Result.MISS);
        for (int number = 1; number < 30; number++) {
            Asked earlier = only(true, 0);
            says("delete " + side.key(0, number));
            side.answer(earlier, Result.DELETED);
        }
        says("get " + side.key(0, 28), "get " + side.key(0, 29));
        assertThat(take(false, 0).request().commandCount()).isEqualTo(1);
    }

    // ---- barriers

    @Test
    void noWritePassesMn() {
        says("delete " + key, "mn", "delete " + other);
        side.answer(only(true, 0), Result.DELETED);
        only(true, 1);
    }

    @Test
    void noWritePassesANoop() {
        client.says(binary(0x04, key) + binary(0x0A, "") + binary(0x04, other));
        side.answer(only(true, 0), Result.DELETED);
        only(true, 1);
    }

    @Test
    void noReadPassesAWriteBeforeMn() {
        says("delete " + key, "mn", "get " + other);
        side.answer(only(true, 0), Result.DELETED);
        only(false, 1);
    }

    @Test
    void readsPassMnAsInTheDefaultOrderButALaterWriteDoesNot() {
        says("get " + key, "mn", "get " + other, "delete " + sibling);
        Asked beforeMn = take(false, 0);
        only(false, 1);
        side.answer(beforeMn, Result.MISS);
        only(true, 0);
    }

    @Test
    void noWriteOfTheSamePartitionPassesAGatBeforeMn() {
        says("gat 0 " + key, "mn", "delete " + sibling);
        assertThat(only(true, 0).request().commandCount()).isEqualTo(1);
    }

    @Test
    void aTransactionWaitsForEarlierCommandsAndLaterCommandsWaitForIt() {
        says("delete " + key, Bank.transaction("delete " + other), "get " + sibling);
        side.answer(only(true, 0), Result.DELETED);
        side.vote(only(true, 1), Vote.YES);
        only(false, 0);
    }

    @Test
    void aFlushWaitsForEarlierCommandsAndLaterCommandsWaitForIt() {
        says("delete " + other, "flush_all 60", "get " + other);
        side.answer(only(true, 1), Result.DELETED);
        side.answer(only(false, 0), Result.MISS); // the node waits for the settings of the cluster
        side.answer(take(true, 0), Result.OK);
        side.answer(only(true, 1), Result.OK);
        only(false, 1);
    }

    // ---- repeated reads

    /** Answers a read of {@link #key} with a value that has no room, so that the session must read again. */
    private void answerWithoutRoom(Asked read) {
        ClientSide.fill(side.services.memory().answers);
        respond(read, ClientSide.value(key, 20_000));
    }

    @Test
    void aRepeatedReadDoesNotRepeatALaterWrite() {
        says("get " + key, "delete " + other, "get " + side.key(1, 1));
        side.answer(take(true, 1), Result.DELETED);
        side.answer(take(false, 1), Result.MISS);
        answerWithoutRoom(only(false, 0));
        side.answer(take(false, 0), Result.MISS);
        side.answer(only(false, 1), Result.MISS);
        assertThat(client.heard()).isEqualTo("END\r\nDELETED\r\nEND\r\n");
    }

    @Test
    void aWriteBehindARepeatedReadReportsItsFailure() {
        says("get " + key, "delete " + other);
        answerWithoutRoom(take(false, 0));
        side.fail(only(true, 1), Status.REFUSED);
        side.answer(only(false, 0), Result.MISS);
        assertThat(client.heard()).startsWith("END\r\nSERVER_ERROR not applied");
    }

    @Test
    void aWriteWaitsForTheRepetitionOfAReadOfItsKey() {
        says("get " + key, "delete " + key);
        answerWithoutRoom(only(false, 0));
        side.answer(only(false, 0), Result.MISS);
        only(true, 0);
    }

    @Test
    void aReadThatNeedsTheLogDoesNotRepeatALaterWrite() {
        says("mg " + key + " v", "delete " + other);
        side.answer(take(true, 1), Result.DELETED);
        respond(only(false, 0), new byte[] {Result.NEEDS_LOG, 0, 1, 'k', 0, 0, 0, 0});
        side.answer(only(true, 0), Result.MISS);
        assertThat(client.heard()).isEqualTo("EN\r\nDELETED\r\n");
    }

    @Test
    void aGetIsDividedIfTheResultsOfLaterWritesLeaveItNoRoom() {
        byte[] half = ClientSide.value(key, ClientSide.ANSWERS_MAX_BYTES / 2 - 40);
        String deletes = IntStream.range(0, 90).mapToObj(i -> "delete " + other).collect(Collectors.joining("\r\n"));
        says("get " + key + " " + key, deletes);
        side.answer(take(true, 1), Result.DELETED);
        respond(only(false, 0), half, half);
        respond(only(false, 0), half);
        assertThat(client.heard()).endsWith("END\r\n" + "DELETED\r\n".repeat(90));
    }

    // ---- gats

    @Test
    void gatsAndWritesOfDifferentKeysBeginTogether() {
        says("gat 0 " + key, "gat 5 " + other, "delete " + sibling);
        assertThat(take(true, 0).request().commandCount()).isEqualTo(2);
        only(true, 1);
    }

    @Test
    void aWriteWaitsForTheRepetitionOfAGatOfItsKey() {
        says("gat 0 " + key, "delete " + key);
        Asked limited = only(true, 0);
        assertThat(limited.request().commandCount()).isEqualTo(1);
        side.answer(limited, Result.OVER_LIMIT);
        side.answer(only(true, 0), Result.MISS);
        assertThat(only(true, 0).op()).isEqualTo(Op.DELETE);
    }

    @Test
    void aRepeatedGatDoesNotRepeatALaterWrite() {
        says("gat 0 " + key, "delete " + other);
        side.answer(take(true, 1), Result.DELETED);
        side.answer(only(true, 0), Result.OVER_LIMIT);
        side.answer(only(true, 0), Result.MISS);
        assertThat(client.heard()).isEqualTo("END\r\nDELETED\r\n");
    }

    @Test
    void aGatWaitsForEarlierReads() {
        says("get " + key, "gat 0 " + other);
        side.answer(only(false, 0), Result.MISS);
        only(true, 1);
    }

    @Test
    void aFailedGatDoesNotFailTheRepetitionOfALaterGat() {
        says("gat 0 " + key + " " + other, "gat 0 " + side.key(1, 1));
        side.fail(take(true, 0), Status.REFUSED);
        side.answer(only(true, 1), Result.OVER_LIMIT);
        side.answer(only(true, 1), Result.MISS);
        assertThat(client.heard()).matches("SERVER_ERROR not applied.*\r\nEND\r\n");
    }

    // ---- failures

    @Test
    void noReplyFollowsAFailedWriteWithNoreply() {
        says("get " + sibling, "delete " + key + " noreply", "get " + other);
        side.answer(take(false, 1), Result.MISS);
        side.fail(take(true, 0), Status.REFUSED);
        side.answer(only(false, 0), Result.MISS);
        assertThat(client.heard()).isEqualTo("END\r\n");
        assertThat(client.closing).isTrue();
    }

    @Test
    void aWriteWithNoreplyIsRepeatedEvenIfALaterWriteHasFailed() {
        says("delete " + key + " noreply", "delete " + other + " noreply");
        take(true, 0);
        side.fail(take(true, 1), Status.DISK_FULL);
        side.world.runUntil(() -> !side.asked.isEmpty(), 2 * ClientSide.ATTEMPT_MILLIS);
        assertThat(CommandBatch.commandCount(only(true, 0).request().bytes(), 0))
                .isOne();
    }

    @Test
    void noReadOfItsKeyFollowsAWriteWithAnUnknownOutcome() {
        says("delete " + key, "get " + key);
        side.fail(only(true, 0), Status.TOO_LARGE);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown");
        assertThat(client.closing).isTrue();
        assertThat(side.asked).noneMatch(each -> !each.request().write());
    }
}
