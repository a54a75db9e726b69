package io.ringleader.gateway.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.memcached.Failure;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.ClientSide.Client;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.Encodable;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RouterTest extends RouterHarness {
    @Test
    void oneBatchIsUnderWayWhileTheNextGathers() {
        Asked first = sendSet();
        assertThat(first.request().commandCount()).isEqualTo(1);
        set(key).says("incr " + key + " 1\r\ndelete " + key + "\r\n");
        assertThat(side.asked).isEmpty();
        side.answer(first, Result.STORED);
        Asked second = side.next();
        assertThat(second.request().commandCount()).isEqualTo(3);
        assertThat(sequence(first)).isEqualTo(1);
        assertThat(sequence(second)).isEqualTo(2);
        assertThat(CommandBatch.incarnation(second.request().bytes(), 0)).isEqualTo(5);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    /**
     * Each replica remembers the results of the last batch of this node, in case it is repeated. Otherwise they would
     * remember a large value for each partition.
     */
    @Test
    void anEmptyBatchReplacesLargeResultsThatReplicasRemember() {
        client.says("gat 0 " + key + "\r\n");
        Asked gat = side.next();
        side.respond(BatchResult.ok(gat.request().id(), 1, ClientSide.value(key, 100_000)));
        Asked empty = side.next();
        assertThat(empty.request().commandCount()).isZero();
        assertThat(sequence(empty)).isEqualTo(sequence(gat) + 1);
        side.respond(BatchResult.ok(empty.request().id(), 0, new byte[0]));
        assertThat(side.asked).isEmpty();
    }

    /** Otherwise every write would fail if each sync of the leader's disk takes longer than an attempt. */
    @Test
    void aLateAnswerToAnEarlierAttemptCounts() {
        Asked first = sendSet();
        assertThat(side.world.runUntil(() -> !side.asked.isEmpty(), ClientSide.COMMAND_TIMEOUT_MILLIS))
                .isTrue();
        Asked second = side.next();
        assertThat(sequence(second)).isEqualTo(sequence(first));
        side.answer(first, Result.STORED);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
        side.answer(second, Result.STORED);
        assertThat(client.heard()).isEmpty();
    }

    @Test
    void aLateBusyOfTheLeaderEndsTheSearchForAnotherLeader() {
        Asked first = sendSet();
        answerBusyLate(first);
        assertThat(side.next().node()).isEqualTo(first.node());
    }

    @Test
    void aWriteReturnsToALeaderThatWasSilentAndThenAnswersBusy() {
        Asked first = sendSet();
        side.loop.execute(() -> {
            side.router.leaders.onReach(first.node(), false);
            side.router.leaders.onReach(first.node(), true);
        });
        answerBusyLate(first);
        assertThat(side.next().node()).isEqualTo(first.node());
    }

    @Test
    void aLateBusyDoesNotCallAReadBack() {
        answerBusyLate(get());
        assertThat(side.asked).isEmpty();
    }

    @Test
    void twoBusyNodesDoNotSendAWriteBackAndForth() {
        Asked second = answerBusyLate(sendSet());
        side.next();
        side.respond(BatchResult.failed(second.request().id(), BatchResult.Status.BUSY));
        assertThat(side.asked).isEmpty();
    }

    /** Returns the copy that has gone to another node meanwhile. */
    private Asked answerBusyLate(Asked first) {
        side.world.runUntil(() -> !side.asked.isEmpty(), ClientSide.COMMAND_TIMEOUT_MILLIS);
        Asked second = side.next();
        assertThat(second.node()).isNotEqualTo(first.node());
        side.respond(BatchResult.failed(first.request().id(), BatchResult.Status.BUSY));
        return second;
    }

    /** The first batch times out. The next batch waits behind it, and would time out only later. */
    @Test
    void noCommandIsExecutedBehindAWriteThatFailedSilently() {
        client.says("append " + key + " 0 0 1 noreply\r\nx\r\n");
        side.next();
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS / 4);
        client.says("append " + key + " 0 0 1 noreply\r\ny\r\n");
        side.client().says("delete " + key + "\r\n");
        while (!client.closing) {
            side.asked.clear();
            side.world.runMillis(1);
        }
        assertThat(side.next().request().commandCount())
                .as("the command of the other client")
                .isEqualTo(1);
    }

    /** A leader was suspended. Now it answers a request that node 1 sent before node 1 restarted. */
    @Test
    void answersToAnEarlierIncarnationAreIgnored() {
        ClientSide before = new ClientSide(4);
        before.client().says("set " + key + " 0 0 1\r\n1\r\n");
        Asked old = before.next();
        Asked now = sendSet();
        side.answer(old, Result.STORED);
        assertThat(client.heard()).as("nothing was stored for this client").isEmpty();
        side.answer(now, Result.NOT_STORED);
        assertThat(client.heard()).isEqualTo("NOT_STORED\r\n");
    }

    /**
     * Suppose one partition of a transaction fails. Then the coordinator at once sends a command to another partition,
     * to end the transaction there.
     */
    @Test
    void aHandlerMayAskAnotherPartitionWhenACommandFails() {
        Encodable end = out -> TransactionCommands.forget(out, new TransactionId(1, 5, 1), false);
        ResultHandler sendsMore = new ResultHandler() {
            @Override
            public void onFailure(boolean write, long slot, Failure failure) {
                side.router.askTransaction(1, end, 1, 0, ResultHandler.IGNORE, 0);
            }
        };
        side.loop.execute(() -> side.router.askTransaction(0, end, 1, 0, sendsMore, 0));
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS + 100);
        assertThat(side.asked).anyMatch(asked -> asked.request().partition() == 1);
    }

    @Test
    void aHintToTheLeaderIsRemembered() {
        Asked first = sendSet();
        int leader = first.node() % 3 + 1;
        side.respond(BatchResult.notLeader(first.request().id(), leader));
        Asked second = side.next();
        assertThat(second.node()).isEqualTo(leader);
        assertThat(sequence(second)).isEqualTo(sequence(first));
        assertThat(second.request().id()).isNotEqualTo(first.request().id());
        side.answer(second, Result.STORED);
        assertThat(sendSet().node()).isEqualTo(leader);
    }

    @Test
    void aNewLeaderIsAskedWithoutWaitingForTheFormerOne() {
        side.loop.execute(() -> side.router.onLeaderChanged(0, 2));
        Asked former = sendSet();
        assertThat(former.node()).isEqualTo(2);
        side.loop.execute(() -> side.router.onLeaderChanged(0, 3));
        Asked now = side.next();
        assertThat(now.node()).isEqualTo(3);
        assertThat(sequence(now)).isEqualTo(sequence(former));
        side.fail(former, Status.BUSY);
        side.answer(now, Result.STORED);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    private Asked get() {
        client.says("get " + key + "\r\n");
        return side.next();
    }

    @Test
    void readsGoToTheOwnReplicaEvenIfItFollows() {
        side.loop.execute(() -> side.router.onLeaderChanged(0, 2));
        Asked read = get();
        assertThat(read.node()).isEqualTo(1);
        side.answer(read, Result.MISS);
        Asked write = sendSet();
        assertThat(write.node())
                .as("an answer to a read does not mean that the node leads")
                .isEqualTo(2);
        side.answer(write, Result.STORED);
    }

    @Test
    void aReadRefusedByTheOwnReplicaGoesToTheLeader() {
        side.loop.execute(() -> side.router.onLeaderChanged(0, 2));
        side.respond(BatchResult.notLeader(get().request().id(), 3));
        Asked second = side.next();
        assertThat(second.node()).isEqualTo(3);
        side.answer(second, Result.MISS);
        Asked soon = get();
        assertThat(soon.node()).isEqualTo(3);
        side.answer(soon, Result.MISS);
        side.world.runMillis(ClientSide.ATTEMPT_MILLIS);
        assertThat(get().node()).isEqualTo(1);
    }

    @Test
    void aReadThatTheOwnReplicaDoesNotAnswerIsAskedElsewhere() {
        side.loop.execute(() -> side.router.onLeaderChanged(0, 2));
        assertThat(get().node()).isEqualTo(1);
        side.world.runMillis(ClientSide.ATTEMPT_MILLIS + 50);
        side.answer(side.next(), Result.MISS);
        assertThat(get().node()).isNotEqualTo(1);
    }

    @Test
    void aHintToANodeThatNobodyReachesCostsOneAttempt() {
        set(key);
        side.respond(BatchResult.notLeader(side.next().request().id(), 77));
        side.respond(BatchResult.failed(side.next().request().id(), BatchResult.Status.UNREACHABLE));
        side.world.runMillis(200);
        assertThat(side.next().node()).isBetween(1, 3);
    }

    @Test
    void contradictoryHintsAreFollowedSlowly() {
        set(key);
        AtomicInteger attempts = new AtomicInteger();
        answerAttempts(1_000, asked -> {
            attempts.incrementAndGet();
            side.respond(BatchResult.notLeader(asked.request().id(), asked.node() % 3 + 1));
        });
        assertThat(attempts.get()).isBetween(10, 250);
    }

    @Test
    void withoutAHintAllReplicasAreAskedInTurnWithPauses() {
        set(key);
        Set<Integer> nodes = new HashSet<>();
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            assertThat(side.world.runUntil(() -> !side.asked.isEmpty(), 500)).isTrue();
            times.add(side.world.wallMillis());
            Asked asked = side.asked.poll();
            nodes.add(asked.node());
            side.respond(BatchResult.notLeader(asked.request().id(), 0));
        }
        assertThat(nodes).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(times.get(5) - times.get(4))
                .isGreaterThan(times.get(1) - times.get(0))
                .isLessThan(150);
        side.loop.execute(() -> side.router.onLeaderChanged(0, 2));
        assertThat(side.next().node()).as("it is asked at once").isEqualTo(2);
    }

    @Test
    void commandsBehindAStuckQueueAreRefusedAtOnce() {
        set(key);
        set(key);
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS / 2 - 20);
        Client inTime = side.client().says("set " + key + " 0 0 1\r\n1\r\n");
        assertThat(inTime.heard()).isEmpty();
        side.world.runMillis(40);
        Client late = side.client();
        assertThat(late.says("set " + key + " 0 0 1\r\n1\r\n").heard())
                .isEqualTo("SERVER_ERROR not applied: busy, partition 0 is behind with what was asked before\r\n");
        late.says("set " + side.key(1, 0) + " 0 0 1\r\n1\r\nget " + key + "\r\n");
        assertThat(side.asked.stream().map(asked -> asked.request().partition()))
                .as("another partition is served")
                .contains(1);
    }

    /** Sends a command that was first tried this long ago. Returns the list that will contain the answer. */
    private List<String> askAgainAfter(long millis) {
        List<String> heard = new ArrayList<>();
        ResultHandler handler = new ResultHandler() {
            @Override
            public void onResult(boolean write, long slot, byte[] results, int offset, int end) {
                heard.add("a result");
            }

            @Override
            public void onFailure(boolean write, long slot, Failure failure) {
                heard.add(failure.text());
            }
        };
        long sinceNanos = side.world.monotonicNanos() - millis * 1_000_000L;
        side.loop.execute(() -> side.router.ask(0, true, out -> out.putByte(0), 1, 0, handler, 0, sinceNanos));
        return heard;
    }

    @Test
    void aCommandThatWasTriedBeforeIsAnsweredInItsTime() {
        set(key);
        set(key);
        side.world.runMillis(100);
        List<String> heard = askAgainAfter(ClientSide.COMMAND_TIMEOUT_MILLIS - 50);
        side.world.runMillis(100);
        assertThat(heard).singleElement().asString().startsWith("not applied: ");
    }

    /** For example, the process was stopped after it had read the command, and before it sent the batch. */
    @Test
    void aCommandWhoseTimeIsUpIsNotSent() {
        List<String> heard = askAgainAfter(ClientSide.COMMAND_TIMEOUT_MILLIS);
        side.settle();
        assertThat(side.asked).isEmpty();
        assertThat(heard).singleElement().asString().startsWith("not applied: ");
    }

    @Test
    void aTransactionDoesNotWaitForAPartitionThatIsBehind() {
        side.sendLargeBatch("get");
        client.says("get " + key + "\r\n");
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS / 2 + 20);
        Client late = side.client().says("begin\r\nget " + key + "\r\n");
        side.world.runMillis(1);
        assertThat(late.heard())
                .isEqualTo("OK\r\nSERVER_ERROR not read: busy, partition 0 is behind with what was asked before\r\n");
    }

    @Test
    void aCommandThatNoLeaderTookIsNotApplied() {
        set(key);
        Status[] refusals = {Status.UNREACHABLE, Status.BUSY, Status.NOT_LEADER};
        int[] attempts = {0};
        answerAttempts(ClientSide.COMMAND_TIMEOUT_MILLIS + 50, asked -> side.fail(asked, refusals[attempts[0]++ % 3]));
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied: partition 0 (replicas on nodes [");
    }

    @Test
    void oneAttemptThatMayHaveBeenTakenMakesTheOutcomeUnknown() {
        side.fail(sendSet(), Status.LOST);
        answerAttempts(ClientSide.COMMAND_TIMEOUT_MILLIS + 50, asked -> side.fail(asked, Status.UNREACHABLE));
        assertThat(client.heard())
                .matches("SERVER_ERROR outcome unknown, it may have been applied or be applied yet: partition 0 .*"
                        + " cannot be served, node \\d is unreachable\r\n");
    }

    @Test
    void aLostConnectionMakesTheOutcomeUnknownAtOnce() {
        Asked first = sendSet();
        side.loop.execute(() -> side.router.leaders.onPeerDown(first.node()));
        side.world.runMillis(30);
        Asked second = side.next();
        assertThat(second.node()).isNotEqualTo(first.node());
        side.fail(second, Status.DISK_FULL);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown").contains("disks are full, on nodes [1]");
    }

    @Test
    void aFinalRefusalIsAnsweredAtOnce() {
        side.fail(sendSet(), Status.DISK_FULL);
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied").contains("disks are full, on nodes [1]");
        side.respond(BatchResult.stale(sendSet().request().id(), 1));
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied").contains("another process");
        side.fail(sendSet(), Status.REFUSED);
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied").contains("malformed");
        side.fail(sendSet(), Status.TOO_LARGE);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown").contains("too large");
    }

    private void refuseAsStale(Asked asked) {
        side.router.incarnation.whenOutdated(highest -> side.router.incarnation.raiseTo(highest + 1));
        side.respond(BatchResult.stale(asked.request().id(), 8));
        side.world.runMillis(50);
    }

    /** The node has a new disk, and only the partition still knows its last incarnation. */
    @Test
    void aBatchThatWasRefusedAsStaleIsSentWithAHigherIncarnation() {
        refuseAsStale(sendSet());
        Asked again = side.next();
        assertThat(CommandBatch.incarnation(again.request().bytes(), 0)).isEqualTo(9);
        side.answer(again, Result.STORED);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    /**
     * The partition applied the batch, but this process was suspended before it got the answer. Meanwhile, another
     * process was node 1 for a while.
     */
    @Test
    void aBatchThatMayHaveBeenAppliedIsNotSentWithAHigherIncarnation() {
        sendSet();
        side.world.runMillis(ClientSide.ATTEMPT_MILLIS + 20);
        refuseAsStale(side.next());
        assertThat(side.asked).isEmpty();
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown");
    }

    /** Other nodes may have aborted the transactions of the old incarnation, and a partition may have forgotten that. */
    @Test
    void entriesOfTransactionsKeepTheIncarnationUnderWhichTheyWereAsked() {
        long old = side.router.incarnation.current();
        Encodable entry = out -> TransactionCommands.forget(out, new TransactionId(1, old, 1), true);
        side.loop.execute(() -> {
            side.router.askTransaction(0, entry, 1, 0, ResultHandler.IGNORE, 0);
            side.router.incarnation.raiseTo(old + 10);
        });
        side.world.runMillis(10);
        Asked asked = side.next();
        assertThat(CommandBatch.incarnation(asked.request().bytes(), 0)).isEqualTo(old);
        side.respond(BatchResult.stale(asked.request().id(), old + 5));
        side.world.runMillis(200);
        assertThat(side.asked).isEmpty();
    }

    @Test
    void transactionsOfTwoIncarnationsShareNoBatch() {
        long old = side.router.incarnation.current();
        side.loop.execute(() -> {
            for (long each : new long[] {old, old + 1}) {
                side.router.incarnation.raiseTo(each);
                Encodable entry = out -> TransactionCommands.forget(out, new TransactionId(1, each, 1), true);
                side.router.askTransaction(0, entry, 1, 0, ResultHandler.IGNORE, 0);
            }
        });
        side.world.runMillis(10);
        assertThat(side.next().request().commandCount()).isEqualTo(1);
    }

    @Test
    void anIncompleteAnswerToAWriteDoesNotSayThatItWasNotApplied() {
        set(key).says("incr " + key + " 1\r\n");
        Asked first = side.next();
        side.respond(BatchResult.ok(first.request().id(), 1, new byte[0]));
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown");
    }

    /** Returns a get of nine keys. While it is in flight, a single read must wait. */
    private String largeGet() {
        return IntStream.range(0, 9)
                .mapToObj(number -> side.key(0, number))
                .collect(Collectors.joining(" ", "get ", "\r\n"));
    }

    /** The partition answers only the first read of the request that was sent last, with a large value. */
    private void answerFirstRead() {
        side.settle();
        side.respond(BatchResult.ok(side.asked.pollLast().request().id(), 1, ClientSide.value(key, 5_000)));
    }

    @Test
    void othersReadBeforeTheRestOfALargeGet() {
        client.says(largeGet());
        Client other = side.client().says("get " + key + "\r\n");
        answerFirstRead();
        side.answer(side.next(), Result.MISS);
        assertThat(other.heard()).isEqualTo("END\r\n");
        assertThat(side.next().request().commandCount()).as("the rest").isEqualTo(8);
    }

    /** Two clients ask while earlier reads are in flight, so that their reads share the next batch. */
    private void shareABatch(String ofFirst, Client second, String ofSecond) {
        Asked earlier = side.sendLargeBatch("get");
        client.says(ofFirst);
        second.says(ofSecond);
        assertThat(side.asked).isEmpty();
        side.answer(earlier, Result.MISS);
    }

    @Test
    void aClientThatWasNotServedYetKeepsItsPlace() {
        Client older = side.client();
        shareABatch("get " + key + "\r\n", older, largeGet());
        Client newer = side.client().says("get " + key + "\r\n");
        answerFirstRead();
        side.answer(side.next(), Result.MISS);
        assertThat(older.heard()).isEqualTo("END\r\n");
        assertThat(newer.heard()).isEmpty();
    }

    @Test
    void aReadPassesTheRestOfALargeGetInItsOwnBatch() {
        Client other = side.client();
        shareABatch(largeGet(), other, "get " + key + "\r\n");
        answerFirstRead();
        side.answer(side.next(), Result.MISS);
        assertThat(other.heard()).isEqualTo("END\r\n");
        assertThat(side.next().request().commandCount()).as("the rest").isEqualTo(8);
    }

    @Test
    void aReadPassesAReadWhoseKeyIsLocked() {
        Client other = side.client();
        shareABatch("get " + side.key(0, 1) + "\r\n", other, "get " + key + "\r\n");
        side.respond(BatchResult.ok(side.next().request().id(), 0, new byte[0]));
        side.answer(side.asked.getLast(), Result.MISS);
        assertThat(other.heard()).isEqualTo("END\r\n");
        assertThat(client.heard()).isEmpty();
    }

    @Test
    void theRestOfAGetComesBeforeLaterReadsOfItsClient() {
        client.says(largeGet());
        client.says("get " + key + "\r\n");
        answerFirstRead();
        assertThat(side.next().request().commandCount()).isEqualTo(8);
    }

    @Test
    void theRestOfAnOldGetDoesNotMakeThePartitionLookBusy() {
        client.says(largeGet());
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS / 2 + 100);
        side.client().says("get " + key + "\r\n");
        answerFirstRead();
        assertThat(side.client().says("get " + key + "\r\n").heard()).isEmpty();
    }

    @Test
    void aReadWhoseKeyIsLockedIsAskedAgain() {
        client.says("get " + key + "\r\n");
        side.respond(BatchResult.ok(side.next().request().id(), 0, new byte[0]));
        Asked again = side.next();
        assertThat(again.request().commandCount()).isEqualTo(1);
        side.respond(BatchResult.ok(again.request().id(), 1, new byte[] {Result.MISS}));
        assertThat(client.heard()).isEqualTo("END\r\n");
    }

    @Test
    void theRestOfABatchThatMeetsALockIsSentFirst() {
        watchAnOldLock();
        client.says("delete " + key + "\r\ndelete " + key + "\r\ndelete " + key + "\r\n");
        BatchRequest first = side.next().request();
        client.says("incr " + key + " 1\r\n");
        side.respond(BatchResult.ok(first.id(), 1, new byte[] {Result.DELETED}));
        assertThat(client.heard()).isEqualTo("DELETED\r\n");
        BatchRequest rest = side.next().request();
        assertThat(rest.commandCount()).isEqualTo(2);
        assertThat(CommandBatch.commandCount(rest.bytes(), 0)).isEqualTo(2);
        assertThat(CommandBatch.sequence(rest.bytes(), 0)).isEqualTo(CommandBatch.sequence(first.bytes(), 0) + 1);
        CommandBatch.validate(rest.bytes(), 0, rest.bytes().length);
        side.respond(BatchResult.ok(rest.id(), 2, new byte[] {Result.NOT_FOUND, Result.LOCKED}));
        assertThat(client.heard())
                .isEqualTo(
                        "NOT_FOUND\r\n" + "SERVER_ERROR not applied: a transaction that cannot end holds the key\r\n");
        BatchRequest behind = side.next().request();
        assertThat(CommandBatch.sequence(behind.bytes(), 0)).isEqualTo(CommandBatch.sequence(first.bytes(), 0) + 2);
    }

    @Test
    void aRefusedSilentWriteStopsTheCommandsBehindIt() {
        watchAnOldLock();
        ClientSide.Client another = side.client();
        client.says("delete " + key + " noreply\r\ndelete " + key + " noreply\r\n");
        another.says("delete " + side.key(0, 1) + "\r\n");
        side.respond(BatchResult.ok(side.next().request().id(), 1, new byte[] {Result.LOCKED}));
        BatchRequest rest = side.next().request();
        assertThat(rest.commandCount()).isEqualTo(1);
        assertThat(CommandBatch.commandCount(rest.bytes(), 0)).isEqualTo(1);
        side.respond(BatchResult.ok(rest.id(), 1, new byte[] {Result.DELETED}));
        assertThat(client.closing).isTrue();
        assertThat(another.heard()).isEqualTo("DELETED\r\n");
        side.answerAll(asked -> {
            assertThat(asked.request().commandCount())
                    .as("a batch that only clears its channel")
                    .isZero();
            side.answer(asked, Result.DELETED);
        });
        assertThat(side.router.unfinished()).isEmpty();
    }

    @Test
    void batchesThatWaitBehindAStuckOneRunOutOfTimeToo() {
        sendSet();
        String large = "x".repeat(7_000);
        for (int i = 0; i < 4; i++) {
            client.says("set " + key + " 0 0 7000\r\n" + large + "\r\n");
        }
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS + 50);
        String[] heard = client.heard().split("\r\n");
        assertThat(heard).hasSize(5);
        assertThat(heard[0]).startsWith("SERVER_ERROR outcome unknown");
        for (int i = 1; i < 5; i++) {
            assertThat(heard[i])
                    .startsWith("SERVER_ERROR not applied")
                    .contains("earlier commands for it are still waiting");
        }
    }

    @Test
    void aBatchThatSpentMostOfItsTimeInTheQueueNamesTheEarlierCommands() {
        Asked first = side.sendLargeBatch("delete");
        Client second = side.client().says("delete " + key + "\r\n");
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS * 3 / 4);
        side.asked.clear();
        side.answer(first, Result.DELETED);
        answerAttempts(ClientSide.COMMAND_TIMEOUT_MILLIS / 2, asked -> side.fail(asked, Status.NOT_LEADER));
        assertThat(second.heard())
                .startsWith("SERVER_ERROR not applied")
                .contains("earlier commands for it took too long");
    }

    @Test
    void aFullQueueHoldsSessionsBack() {
        Asked first = sendSet();
        String large = "x".repeat(7_000);
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            clients.add(side.client());
            clients.get(i).says("set " + key + " 0 0 7000\r\n" + large + "\r\n".repeat(1));
        }
        assertThat(clients).anyMatch(each -> each.unreadBytes() > 0);
        Client gone = clients.get(19);
        gone.disappears();
        side.answer(first, Result.STORED);
        for (int i = 0; i < 19; i++) {
            Asked asked = side.next();
            assertThat(asked.request().bytes().length).isLessThanOrEqualTo(ClientSide.BATCH_MAX_BYTES);
            side.answer(asked, Result.STORED);
        }
        for (int i = 0; i < 19; i++) {
            assertThat(clients.get(i).heard()).isEqualTo("STORED\r\n");
        }
        assertThat(gone.heard()).isEmpty();
    }

    @Test
    void aPartitionThatDoesNotAnswerLeavesRoomForOthers() {
        String large = " 0 0 7000\r\n" + "x".repeat(7_000) + "\r\n";
        Client last = client;
        while (last.unreadBytes() == 0) {
            last = side.client().says("set " + key + large);
        }
        side.settle();
        side.asked.clear();
        client.says("set " + other + large);
        side.answer(side.next(), Result.STORED);
        assertThat(client.heard()).isEqualTo("STORED\r\n");
    }

    @Test
    void aBatchHasNoMoreResultsThanFitIntoOneAnswer() {
        Asked first = sendSet();
        client.says("gat 0" + (" " + key).repeat(3) + "\r\n");
        side.answer(first, Result.STORED);
        assertThat(side.next().request().commandCount())
                .as("values of up to 8000 bytes")
                .isEqualTo(1);
    }

    @Test
    void resultsWithoutValuesNeedRoomInAnAnswerToo() {
        Asked first = sendSet();
        client.says("gat 0 " + key + "\r\n" + ("ma " + key + "\r\n").repeat(90));
        side.answer(first, Result.STORED);
        assertThat(side.next().request().commandCount())
                .as("a value of up to 8000 bytes, and results of 39 bytes")
                .isBetween(2, 50);
    }

    @Test
    void aFailedFlushTellsHowManyPartitionsHaveDoneIt() {
        beginFlush("flush_all 60\r\n");
        side.fail(side.next(), Status.DISK_FULL);
        side.answer(side.next(), Result.OK);
        assertThat(client.heard())
                .startsWith("SERVER_ERROR outcome unknown, 1 of 2 partitions have done it: not applied: ");
    }
}
