package io.ringleader.gateway.session;

import static io.ringleader.memcached.BinaryPackets.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.node.Bank;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.ClientSide.Client;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultBits;
import io.ringleader.store.command.Vote;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientSessionTest extends SessionHarness {
    @Test
    void transactionsOfOtherKeysGoSideBySide() {
        beginTransactionAndThen(side.key(0, 1));
        Asked second = side.next();
        assertThat(second.request().partition()).isZero();
        side.vote(second, Vote.YES);
        assertThat(client.heard()).as("the first is not answered").isEmpty();
        assertThat(side.asked).as("the read waits for it").isEmpty();
    }

    @Test
    void transactionsWithACommonKeyKeepTheirOrder() {
        Asked missing = beginTransactionAndThen(key);
        side.settle();
        assertThat(side.asked).isEmpty();
        side.vote(missing, Vote.YES);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
        assertThat(side.asked).isNotEmpty();
    }

    /**
     * Sends a transaction over two partitions, a second transaction that deletes the key {@code changed}, and a read.
     * One partition agrees to the first transaction. Returns the request to the other partition.
     */
    private Asked beginTransactionAndThen(String changed) {
        client.says(Bank.transaction("delete " + key, "delete " + other) + "\r\n"
                + Bank.transaction("delete " + changed) + "\r\nget " + other + "\r\n");
        Asked first = side.next();
        Asked second = side.next();
        side.vote(first, Vote.YES);
        return second;
    }

    @Test
    void anErrorInTheMiddleOfAGetEndsOnlyItsAnswer() {
        client.says("get " + key + " " + other + " " + key + "\r\nget " + key + "\r\n");
        Asked ofKey = side.next();
        Asked ofOther = side.next();
        assertThat(ofKey.request().commandCount()).isEqualTo(3);
        side.fail(ofOther, Status.REFUSED);
        byte[] one = ClientSide.value(key, 1);
        side.respond(BatchResult.ok(ofKey.request().id(), 3, join(one, one, one)));
        String value = "VALUE " + key + " 0 1\r\n\0\r\n";
        assertThat(client.heard().replaceAll("SERVER_ERROR [^\r]*", "SERVER_ERROR"))
                .isEqualTo(value + "SERVER_ERROR\r\n" + value + "END\r\n");
    }

    /**
     * The client Dalli stops reading answers after an error. If another value followed, Dalli would later return it for
     * the wrong key.
     */
    @Test
    void theErrorOfAQuietMetaGetIsTheLastAnswer() {
        client.says("mg " + key + " v k q\r\nmg " + other + " v k q\r\nmn\r\n");
        side.fail(side.next(), Status.REFUSED);
        side.respond(BatchResult.ok(side.next().request().id(), 1, ClientSide.item(other, ResultBits.VALUE, 1, 0)));
        assertThat(client.heard()).matches("SERVER_ERROR not read: [^\r]*\r\n");
        assertThat(client.closing).isTrue();
    }

    @Test
    void aResultBehindTheLastAnswerIsDropped() {
        client.says("mg " + key + " v k q\r\nmn\r\nmg " + other + " v k q\r\nmn\r\n");
        side.fail(side.next(), Status.REFUSED);
        Asked late = side.next();
        answerWithFirstValue(late);
        client.disappears();
        assertThat(side.heldBytes()).isZero();
    }

    @Test
    void nothingAfterQuitInAPipelineIsAnswered() {
        client.says("set " + key + " 0 0 1\r\n1\r\nquit\r\nset " + other + " 0 0 1\r\n1\r\n");
        Asked only = side.next();
        assertThat(client.closing).isFalse();
        side.answer(only, Result.STORED);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
        assertThat(client.closing).isTrue();
        side.settle();
        assertThat(side.asked).isEmpty();
    }

    @Test
    void aResultAfterTheEndOfTheConnectionIsDropped() {
        client.says("set " + key + " 0 0 1\r\n1\r\n");
        Asked asked = side.next();
        client.disappears();
        side.answer(asked, Result.STORED);

        assertThat(client.heard()).isEmpty();
        assertThat(side.router.unfinished()).isEmpty();
    }

    @Test
    void aPipelineAtItsLimitGoesOnWhenThereIsRoom() {
        client.says(("get " + key + "\r\n").repeat(500));
        int answered = 0;
        while (answered < 500) {
            Asked asked = side.next();
            // A session may have 100 unsent answers. A get needs two of them: the value, and the line END.
            assertThat(asked.request().commandCount()).isLessThanOrEqualTo(50);
            answered += asked.request().commandCount();
            side.answer(asked, Result.MISS);
        }
        assertThat(client.heard()).isEqualTo("END\r\n".repeat(500));
        assertThat(client.unreadBytes()).isZero();
    }

    @Test
    void unreadAnswersHoldTheSessionBack() {
        client.takesOutput = false;
        client.says("version\r\n".repeat(10_000));
        assertThat(client.reading).isFalse();
        assertThat(client.pendingBytesMax).isLessThan(ClientSide.ANSWERS_MAX_BYTES + (64 << 10));
        int rounds = 0;
        while (client.unreadBytes() > 0 && rounds++ < 100) {
            client.drains();
        }
        client.drains();
        assertThat(client.heard()).isEqualTo("VERSION 1.2.3\r\n".repeat(10_000));
        assertThat(client.reading).isTrue();
    }

    @Test
    void aClientThatDoesNotReadCostsNoMoreThanItsLimit() {
        client.takesOutput = false;
        client.says(("get " + key + " " + other + "\r\n").repeat(30));
        List<Asked> open = new ArrayList<>();
        long heldMax = 0;
        int served = 0;
        int drainedIdle = 0;
        while (drainedIdle < 3) {
            side.settle();
            open.addAll(side.asked);
            side.asked.clear();
            if (open.isEmpty()) {
                drainedIdle++;
                client.drains();
                continue;
            }
            drainedIdle = 0;
            // Answers the latest request first, which is the most difficult order.
            Asked asked = open.remove(open.size() - 1);
            served++;
            answerWithFirstValue(asked);
            heldMax = Math.max(heldMax, side.heldBytes());
        }
        assertThat(heldMax)
                .as("results and unread replies")
                .isLessThanOrEqualTo(2 * ClientSide.ANSWERS_MAX_BYTES + 5_100);
        assertThat(client.pendingBytesMax).isLessThanOrEqualTo(ClientSide.ANSWERS_MAX_BYTES + 5_100 + (64 << 10));
        assertThat(client.heard().split("END\r\n"))
                .hasSize(30)
                .allSatisfy(answer -> assertThat(answer.split("VALUE")).hasSize(3));
        assertThat(served).isLessThan(500);
        assertThat(side.router.unfinished()).isEmpty();
    }

    /**
     * Each of 30 clients reads a key of partition 0 and a key of partition 1. Only partition 1 answers, with values of
     * 5000 bytes, so these values have to wait.
     */
    private List<Client> getWhilePartition0IsSilent() {
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            clients.add(side.client().says("get " + key + " " + other + "\r\n"));
        }
        while (side.asked.stream().anyMatch(asked -> asked.request().partition() == 1)) {
            Asked asked = side.next();
            if (asked.request().partition() == 1) {
                answerWithFirstValue(asked);
            } else {
                side.asked.add(asked);
            }
        }
        return clients;
    }

    @Test
    void answersThatWaitHaveOneLimitForAllClients() {
        getWhilePartition0IsSilent();
        assertThat(side.heldBytes()).isBetween(ClientSide.ANSWER_ROOM_BYTES / 3L, ClientSide.ANSWER_ROOM_BYTES / 2L);
    }

    @Test
    void clientsWithoutRoomForTheirAnswersGetThemLater() {
        List<Client> clients = getWhilePartition0IsSilent();
        side.answerAll(this::answerWithFirstValue);
        assertThat(clients)
                .allSatisfy(each -> assertThat(each.heard())
                        .contains("VALUE " + key, "VALUE " + other)
                        .endsWith("END\r\n"));
    }

    @Test
    void aClientIsServedWhileOthersTakeAllRoomForAnswers() {
        ClientSide.fill(side.services.memory().answers);
        client.says(("get " + key + " " + other + "\r\n").repeat(3));
        for (side.settle(); !side.asked.isEmpty(); side.settle()) {
            Asked asked = side.asked.pollLast(); // the later answer arrives first, so it has to wait
            answerWithFirstValue(asked);
        }
        assertThat(client.heard().split("END\r\n"))
                .hasSize(3)
                .allSatisfy(answer -> assertThat(answer).contains("VALUE " + key, "VALUE " + other));
    }

    @Test
    void clientsThatAreGoneTakeNoRoomForAnswers() {
        getWhilePartition0IsSilent().forEach(Client::disappears);
        assertThat(side.heldBytes()).isZero();
    }

    /** Each of 30 clients sends 50 gets for partition 0. They need 100 slots for their answers. */
    private List<Client> sendManyGets() {
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            clients.add(side.client().says(("get " + key + "\r\n").repeat(50)));
        }
        return clients;
    }

    @Test
    void getsWaitInTheConnectionWhileTheRoomForAnswersIsUsedUp() {
        List<Client> clients = sendManyGets();
        assertThat(clients).filteredOn(each -> each.unreadBytes() > 0).hasSizeGreaterThan(20);
        assertThat(side.services.memory().commands.usedBytes()).isLessThan(ClientSide.QUEUE_MAX_BYTES);
        side.answerAll(asked -> side.answer(asked, Result.MISS));
        assertThat(clients).allSatisfy(each -> assertThat(each.heard()).isEqualTo("END\r\n".repeat(50)));
        assertThat(side.router.unfinished()).isEmpty();
    }

    @Test
    void theFirstCommandOfAClientPassesThePipelinesOfOthers() {
        sendManyGets();
        side.settle();
        side.asked.clear();
        client.says("get " + other + "\r\n");
        assertThat(side.next().request().partition()).isEqualTo(1);
    }

    @Test
    void theCommandsOfClientsThatAreGoneCountUntilTheRouterHasEndedThem() {
        Budget commands = side.services.memory().commands;
        sendManyGets().forEach(Client::disappears);
        assertThat(commands.usedBytes()).isPositive();
        side.answerAll(asked -> side.answer(asked, Result.MISS));
        assertThat(commands.usedBytes()).isZero();
    }

    /** Answers gats with values of 8000 bytes until no gat is under way. */
    private void answerGats() {
        side.answerAll(asked -> side.respond(BatchResult.ok(asked.request().id(), 1, ClientSide.value(key, 8_000))));
    }

    @Test
    void gatsWaitWhileTheClientDoesNotReadTheirAnswers() {
        client.takesOutput = false;
        client.says(("gat 60 " + key + "\r\n").repeat(50));
        answerGats();
        assertThat(ReplyMemory.FIRST_BUFFER_BYTES + side.heldBytes())
                .isLessThanOrEqualTo(2 * ClientSide.ANSWERS_MAX_BYTES + 8_100);
    }

    @Test
    void gatsThatWaitedBeginWhenTheClientReads() {
        client.takesOutput = false;
        client.says(("gat 60 " + key + "\r\n").repeat(50));
        for (int i = 0; i < 50; i++) {
            answerGats();
            client.drains();
        }
        assertThat(client.heard().split("END\r\n")).hasSize(50);
    }

    @Test
    void aClientThatDoesNotReadLeavesRoomForOthers() {
        client.takesOutput = false;
        String set = "set " + key + " 0 0 8000\r\n" + "x".repeat(8_000) + "\r\n";
        client.says(("gat 60 " + key + "\r\n").repeat(10) + set.repeat(6));
        answerGats();
        side.client().says("get " + key + "\r\n");
        assertThat(side.asked).hasSize(1);
    }

    @Test
    void anAnsweredGatMakesRoomForTheNext() {
        client.says(("gat 60 " + key + "\r\n").repeat(50));
        for (int i = 0; i < 50; i++) {
            side.answer(side.next(), Result.MISS);
        }
        assertThat(client.heard()).isEqualTo("END\r\n".repeat(50));
    }

    @Test
    void writesWaitForAnEarlierReadThatNeedsTheLog() {
        client.says("mg " + key + "\r\nmg " + other + "\r\ndelete " + key + "\r\n");
        Asked first = side.next();
        Asked second = side.next();
        side.respond(BatchResult.ok(first.request().id(), 1, needsLog(first)));
        side.answer(second, Result.MISS);
        Asked again = side.next();
        assertThat(again.request().write()).isTrue();
        assertThat(again.request().partition()).isEqualTo(first.request().partition());
        assertThat(side.asked).as("the first is not answered yet").isEmpty();
        side.answer(again, Result.MISS);
        side.answer(side.next(), Result.MISS); // the second mg is read again
        Asked delete = side.next();
        assertThat(client.heard()).isEqualTo("EN\r\nEN\r\n");
        side.answer(delete, Result.DELETED);
        assertThat(client.heard()).isEqualTo("DELETED\r\n");
        client.says("mg " + key + " O1\r\ndelete " + other + "\r\n");
        first = side.next();
        side.respond(BatchResult.ok(first.request().id(), 1, needsLog(first)));
        side.fail(side.next(), Status.REFUSED);
        side.answer(side.next(), Result.DELETED);
        assertThat(client.heard()).startsWith("SERVER_ERROR ").endsWith("\r\nDELETED\r\n");
        assertThat(side.router.unfinished()).isEmpty();
    }

    private static byte[] needsLog(Asked asked) {
        byte[] bytes = asked.request().bytes();
        CommandReader reader = new CommandReader().reset(bytes, 0, bytes.length);
        reader.next();
        return needsLog(reader);
    }

    private static byte[] needsLog(CommandReader of) {
        ByteWriter result = new ByteWriter();
        result.putByte(Result.NEEDS_LOG);
        result.putByte(0);
        result.putByte(of.keyLength());
        result.putBytes(of.buffer(), of.keyOffset(), of.keyLength());
        result.putInt(0);
        return result.toByteArray();
    }

    /** Requests 30 items with mg. All of them are stale and have values of 7000 bytes. */
    private void requestStaleItems() {
        client.takesOutput = false;
        StringBuilder commands = new StringBuilder();
        for (int i = 0; i < 30; i++) {
            commands.append("mg ").append(side.key(i % 2, i)).append(" v\r\n");
        }
        client.says(commands.toString());
        answerStaleItems();
    }

    /** Answers reads until no read is under way. */
    private void answerStaleItems() {
        side.answerAll(asked -> answerStaleItems(asked.request()));
    }

    private void answerStaleItems(BatchRequest request) {
        int begin = request.write() ? CommandBatch.HEADER_BYTES : 0;
        CommandReader reader = new CommandReader().reset(request.bytes(), begin, request.bytes().length - begin);
        ByteWriter results = new ByteWriter();
        while (reader.next()) {
            String name =
                    new String(request.bytes(), reader.keyOffset(), reader.keyLength(), StandardCharsets.US_ASCII);
            byte[] result = request.write() ? ClientSide.item(name, ResultBits.VALUE, 7_000, 0) : needsLog(reader);
            results.putBytes(result, 0, result.length);
        }
        side.respond(BatchResult.ok(request.id(), request.commandCount(), results.toByteArray()));
    }

    @Test
    void staleItemsWaitWhileTheClientDoesNotReadThem() {
        requestStaleItems();
        assertThat(ReplyMemory.FIRST_BUFFER_BYTES + side.heldBytes())
                .isLessThanOrEqualTo(2 * ClientSide.ANSWERS_MAX_BYTES + 8_100);
    }

    @Test
    void staleItemsThatWaitedAreSentWhenTheClientReads() {
        requestStaleItems();
        for (int i = 0; i < 30; i++) {
            client.drains();
            answerStaleItems();
        }
        assertThat(client.heard().split("VA 7000")).hasSize(31);
    }

    @Test
    void aGetBehindAStaleReadNeverShowsAnOlderValue() {
        client.says("mg " + key + " v\r\nget " + key + "\r\n");
        Asked both = side.next();
        side.respond(BatchResult.ok(both.request().id(), 2, join(needsLog(both), ClientSide.value(key, 1))));
        answerStaleItems(side.next().request());
        assertThat(client.heard()).startsWith("VA 7000").doesNotContain("VALUE");
        side.answer(side.next(), Result.MISS);
        assertThat(client.heard()).isEqualTo("END\r\n");
    }

    @Test
    void aStaleReadWaitsForEarlierGetsOfItsKey() {
        client.says("get " + other + "\r\nget " + key + "\r\nmg " + key + " v\r\n");
        Asked ofOther = side.next();
        Asked ofKey = side.next();
        side.respond(BatchResult.ok(ofKey.request().id(), 2, join(ClientSide.value(key, 1), needsLog(ofKey))));
        assertThat(side.asked).isEmpty();
        side.answer(ofOther, Result.MISS);
        answerStaleItems();
        assertThat(client.heard()).startsWith("END\r\nVALUE " + key).contains("END\r\nVA 7000");
    }

    /** Answers the first command of a read with a value of 5000 bytes. */
    private void answerWithFirstValue(Asked asked) {
        byte[] bytes = asked.request().bytes();
        CommandReader reader = new CommandReader().reset(bytes, 0, bytes.length);
        reader.next();
        String name = new String(bytes, reader.keyOffset(), reader.keyLength(), StandardCharsets.US_ASCII);
        side.respond(BatchResult.ok(asked.request().id(), 1, ClientSide.value(name, 5_000)));
    }

    @Test
    void aTransactionIsNotDoneAfterAWriteThatFailedSilently() {
        client.says("set " + key + " 0 0 1 noreply\r\n1\r\nbegin\r\nset " + other + " 0 0 1\r\n1\r\ncommit\r\n");
        side.fail(side.next(), Status.REFUSED);
        assertThat(side.asked).isEmpty();
        assertThat(client.heard()).isEmpty();
        assertThat(client.closing).isTrue();
    }

    @Test
    void aTransactionBehindAWriteWithAnUnknownOutcomeIsNotDone() {
        client.says("set " + key + " 0 0 1\r\n1\r\nbegin\r\nset " + other + " 0 0 1\r\n1\r\ncommit\r\n");
        side.fail(side.next(), Status.TOO_LARGE);
        assertThat(side.asked).isEmpty();
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown");
        assertThat(client.closing).isTrue();
    }

    @Test
    void anUnansweredFlushForbidsTheCommit() {
        client.says("begin\r\nflush_all noreply\r\ncommit\r\n");
        assertThat(client.heard())
                .isEqualTo("OK\r\nCLIENT_ERROR not committed, a command before had an error:"
                        + " CLIENT_ERROR cannot be in a transaction\r\n");
    }

    @Test
    void aFailedNoreplyCommandEndsTheConnection() {
        client.says("set " + key + " 0 0 1 noreply\r\n1\r\nversion\r\ndelete " + other + " noreply\r\n");
        side.fail(side.next(), Status.DISK_FULL);
        assertThat(client.heard()).isEqualTo("VERSION 1.2.3\r\n");
        assertThat(client.closing).isTrue();
        side.settle();
        assertThat(side.asked)
                .as("commands after the failed one must not be executed")
                .isEmpty();
        assertThat(side.router.unfinished()).isEmpty();
    }

    @Test
    void aNodeThatServesNothingSaysSoInsteadOfItsVersion() {
        side.trouble = Optional.of("go elsewhere");
        Client text = side.client();
        text.says("version\r\n");
        assertThat(text.heard()).isEqualTo("SERVER_ERROR go elsewhere\r\n");
        Client binary = side.client();
        binary.says("\u0080\u000b" + "\0".repeat(22));
        assertThat(binary.heard()).isEqualTo("\u0081\u000b\0\0\0\0\0\u0085\0\0\0\f" + "\0".repeat(12) + "go elsewhere");
        side.trouble = Optional.empty();
        text.says("version\r\n");
        assertThat(text.heard()).endsWith("VERSION 1.2.3\r\n");
    }

    @Test
    void theFirstByteChoosesTheDialectForGood() {
        String noop = "\u0080\n" + "\0".repeat(22);
        String answer = "\u0081\n" + "\0".repeat(22);
        client.says("\u0080");
        assertThat(client.heard()).isEmpty();
        client.says(noop.substring(1) + noop);
        assertThat(client.heard()).isEqualTo(answer + answer);
        client.says("version\r\n" + noop);
        assertThat(client.heard()).isEmpty();
        assertThat(client.closing).isTrue();
        Client text = side.client();
        text.says("version\r\n" + noop + "\r\nversion\r\n");
        assertThat(text.heard())
                .startsWith("VERSION 1.2.3\r\n")
                .contains("ERROR")
                .endsWith("VERSION 1.2.3\r\n")
                .doesNotContain("\u0081");
    }

    @Test
    void aBinaryClientIsToldWhetherTheOutcomeIsKnown() {
        String set = "\u0080\u0011\0" + (char) key.length() + "\b\0\0\0\0\0\0" + (char) (8 + key.length())
                + "\0".repeat(12 + 8) + key;
        client.says(set);
        side.fail(side.next(), Status.DISK_FULL);
        assertThat(client.heard()).startsWith("\u0081\u0011\0\0\0\0\0\u0085").contains("not applied: partition 0");
        client.says(set);
        side.next();
        side.world.runMillis(2 * ClientSide.COMMAND_TIMEOUT_MILLIS);
        assertThat(client.heard())
                .startsWith("\u0081\u0011\0\0\0\0\0\u0084")
                .contains("outcome unknown, it may have been applied");
    }
}
