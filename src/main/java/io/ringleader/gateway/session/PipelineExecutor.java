package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.routing.PartitionStatus;
import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.gateway.routing.Router;
import io.ringleader.memcached.Failure;
import io.ringleader.store.command.ByteWriter;
import java.util.stream.LongStream;

/**
 * Executes the commands of one connection in their order: {@linkplain #send sends} them to the router, keeps their
 * {@linkplain #onResult results} in the queue, and {@linkplain #writeReplies writes the replies}.
 *
 * <p>Suppose a client writes a value and then releases the lock on this value. The two keys may be in different
 * partitions, which have separate logs. If both commands began at once, another client could get the lock and still read
 * the old value. So the commands begin in steps. A <i>step</i> is the longest beginning of the queue whose commands may be in
 * flight together, such as reads, or writes to one partition. {@link PipelineOrder} has the rules. The next step begins when this
 * step is answered. With {@code --order key}, steps are longer, see {@link KeyOrder}.
 */
final class PipelineExecutor implements ResultHandler {
    private final ClientServices services;
    private final Router router;
    private final ClientConnection client;
    private final CommandQueue queue;
    private final CommandTimer timer;
    private final CurrentStep step;
    private final Runnable wakeSession;

    // Memory for the commands and their results
    private final ClientBackpressure backpressure;
    private final StepMemory stepMemory;
    private final ReplyMemory replyMemory;

    // Commands that wait before they begin
    private final QuietGets quietGets;
    private final NoreplyBarrier noreplyBarrier;

    // Commands that fail, or are sent again
    private final CommandCanceller canceller;
    private final CommandDeadline deadline;
    private final ErrorReplies errorReplies;
    private final RepeatedReads repeatedReads;
    private final RepeatedGats repeatedGats;

    // Other kinds of steps
    private final RunBuilder runs; // pipelined writes to several partitions, executed like one transaction
    private final OpenTransaction transaction;
    private final OneShotTransactions oneShots;
    private final ClientWait clientWait;
    private final SoloCommands solo;

    PipelineExecutor(
            SessionParts parts,
            OpenTransaction transaction,
            ErrorReplies errorReplies,
            SoloCommands solo,
            ClientBackpressure backpressure) {
        this.backpressure = backpressure;
        this.transaction = transaction;
        this.errorReplies = errorReplies;
        this.solo = solo;
        services = parts.services;
        router = services.router();
        client = parts.client;
        queue = parts.queue;
        timer = parts.timer;
        step = parts.step;
        wakeSession = parts.wakeSession;
        stepMemory = parts.stepMemory;
        replyMemory = parts.replyMemory;
        quietGets = parts.quietGets;
        noreplyBarrier = parts.noreplyBarrier;
        canceller = parts.canceller;
        deadline = parts.deadline;
        clientWait = parts.clientWait;
        repeatedReads = new RepeatedReads(parts);
        repeatedGats = new RepeatedGats(parts, this::send);
        runs = new RunBuilder(parts);
        oneShots = new OneShotTransactions(parts, transaction, solo);
    }

    /** Writes replies and begins commands, until nothing more can be done now. */
    void execute() {
        do {
            writeReplies();
        } while (advance() || clientWait.endIfUnheard());
        step.checkInvariants();
    }

    /** Begins or refuses commands. Returns false if nothing can be done now. */
    private boolean advance() {
        if (services.pause().isOn()) {
            return refuseWhileBlocked();
        }
        return transaction.executeWaiting() || beginCommands() || (waitsForOtherResults() && refuseWhileBlocked());
    }

    /** Returns whether the next try of the first command must wait until other commands have their results. */
    private boolean waitsForOtherResults() {
        return step.hasInFlight() && !queue.isEmpty() && (step.isEmpty() || queue.first().isOverLimit);
    }

    /** Refuses the first command if its time is over. Called while this command cannot begin its next try, as in a pause. */
    private boolean refuseWhileBlocked() {
        long nowNanos = services.clock().monotonicNanos();
        errorReplies.dropRestOfFailedGet();
        if (transaction.refuseIfOverdue(nowNanos) || repeatedGats.refuseIfOverdue(nowNanos)) {
            return true;
        }
        if (!deadline.hasPassed(nowNanos)) {
            deadline.setAlarm(nowNanos);
            return queue.skipsToEnd() && prepareFirstReply() && replyMemory.claimForReplies(); // keys were dropped
        }
        if (!step.isEmpty() || queue.first().isSentWrite || !replyMemory.claimForReplies()) {
            return false;
        }
        return hasGivenUp(queue.head())
                ? step.isOver() && errorReplies.refuseIfGivenUp()
                : errorReplies.refuseIfOverdue(nowNanos);
    }

    // ---- 1. Choose the commands that may begin

    /**
     * Begins the next step, or lets the current step grow. Returns false if no command can begin now. A plain {@code set}
     * passes all checks, and begins in {@link #growStep}.
     */
    private boolean beginCommands() {
        errorReplies.dropRestOfFailedGet();
        boolean isNewStep = step.isOver() && !repeatedReads.isPausing();
        if (isNewStep) {
            step.clear();
            stepMemory.clear();
        }
        if (repeatedGats.areDue()) {
            return repeatedGats.sendAgain();
        }
        if (!step.canGrow() || !replyMemory.claimForReplies()) {
            return false;
        }
        if (isNewStep && errorReplies.refuseIfGivenUp()) {
            return true;
        }
        long nowNanos = services.clock().monotonicNanos();
        if (services.stops().closeIfStopped(nowNanos)) {
            return false; // the process was frozen, so the commands are too old
        }
        if (isNewStep && !transaction.isOpen()) {
            return errorReplies.refuseIfOverdue(nowNanos)
                    || (!step.hasKeyOrder() && beginRun(nowNanos))
                    || growStep(nowNanos);
        }
        return growStep(nowNanos);
    }

    private boolean beginRun(long nowNanos) {
        boolean hasBegun = runs.begin(nowNanos);
        for (long number = queue.head(); hasBegun && number < step.end(); number++) {
            queue.get(number).onBegun(nowNanos);
        }
        return hasBegun;
    }

    /** Begins all commands that may join the step. Returns whether there was such a command. */
    private boolean growStep(long nowNanos) {
        boolean hasGrown = false;
        while (step.canGrow() && !hasGivenUp(step.end()) && admit(step.end(), nowNanos)) {
            begin(step.addNext(), nowNanos);
            hasGrown = true;
        }
        return hasGrown;
    }

    /** Returns whether the first command behind the step may join the step. If so, the command has the memory it needs. */
    private boolean admit(long number, long nowNanos) {
        Command next = queue.get(number);
        if (next.isSentWrite) {
            return true; // it has begun in an earlier step, behind a read that is now repeated
        }
        boolean mustJoin = next.get == null && quietGets.mayBeginWith(next, number) && !transaction.isOpen();
        if (mustJoin && !(step.admits(next) && join(number, nowNanos))) {
            return false;
        }
        if (!noreplyBarrier.admit(number, nowNanos)) {
            return false;
        }
        return switch (next.type) {
            case PLAIN ->
                transaction.isOpen() ? transaction.admit(next) : step.admits(next) && stepMemory.claimFor(number);
            case LINE -> true;
            case TRANSACTION -> oneShots.admit(next);
            case SOLO -> solo.admit(next);
        };
    }

    private boolean join(long first, long nowNanos) {
        boolean isReadStalled = backpressure.isReadStalled();
        return quietGets.join(first, isReadStalled, isReadStalled && backpressure.isPartFull(), nowNanos);
    }

    // ---- 2. Send the commands

    private void begin(long number, long nowNanos) {
        expect(!hasGivenUp(number), "no command begins after the session has given up");
        Command command = queue.get(number);
        command.onBegun(nowNanos);
        switch (command.type) {
            case PLAIN -> {
                if (transaction.isOpen()) {
                    transaction.add(command, number);
                } else if (command.isSentWrite) {
                    step.onJoined(command);
                } else {
                    send(command, number, nowNanos);
                }
            }
            case LINE -> step.onLineJoined(command, number); // its reply needs no partition
            case TRANSACTION -> oneShots.begin(command, number, deadline.sinceNanos(number, nowNanos));
            case SOLO -> solo.begin(command, number);
        }
    }

    /**
     * Gives the command to the router, which later calls {@link #onResult}, {@link #onRead} or {@link #onFailure}. Refuses
     * the command if its partition is overloaded or down. The queue keeps the bytes only if this session may send the
     * command again: a read, or a {@code gat} with a {@link ValueLimit}.
     */
    private void send(Command command, long number, long nowNanos) {
        require(!transaction.isOpen(), "no command of an open transaction takes effect by itself");
        boolean write = command.isWrite();
        int partition = command.partition;
        long sinceNanos = deadline.sinceNanos(number, nowNanos);
        runs.onSentAlone();
        step.onSent(command, number);
        stepMemory.onSent(command);
        repeatedReads.onSent(command, number);
        if (router.status.isBehind(partition, write, this, nowNanos)) {
            onFailure(write, number, Failure.withoutEffect(write, PartitionStatus.behind(partition)));
            return;
        }
        int resultBytes = write ? command.expectedBytes : 0;
        router.ask(partition, write, command, command.encodedLength(), resultBytes, this, number, sinceNanos);
        if (write && command.valueLimit == ValueLimit.NONE) {
            queue.forgetBytes(command); // only the router may repeat this write
        }
    }

    @Override
    public void onSteppedAside(int partition) {
        backpressure.onSteppedAside(partition);
    }

    /** The router need not keep the order between the writes of different connections. */
    @Override
    public boolean isIndependent() {
        return true;
    }

    @Override
    public boolean hasGivenUp(long number) {
        return canceller.hasGivenUp(number);
    }

    // ---- 3. Keep the results, which arrive in any order

    @Override
    public void onResult(boolean write, long number, byte[] results, int from, int to) {
        Command command = arrived(number);
        if (command != null && repeatedGats.accept(command, results, from, to)) {
            replyMemory.shrinkClaim(command, to - from);
            replyMemory.keep(command, results, from, to);
        }
        wakeSession.run();
    }

    @Override
    public void onRead(long number, long changedAt, long changedBy, long timeMillis, byte[] results, int from, int to) {
        Command read = arrived(number);
        if (read != null && repeatedReads.accept(read, number, changedAt, changedBy, results, from, to)) {
            replyMemory.keep(read, results, from, to);
            repeatedReads.rememberAccesses(read, results, from, to);
        }
        wakeSession.run();
    }

    /** Copies no result whose reply is written at once. */
    @Override
    public void onBorrowedRead(
            long number, long changedAt, long changedBy, long timeMillis, byte[] results, int from, int to) {
        if (queue.has(number) && replyMemory.isWrittenAtOnce(queue.get(number))) {
            Command read = queue.get(number);
            onRead(number, changedAt, changedBy, timeMillis, results, from, to);
            queue.stopBorrowing(read, results); // the client may be slow
        } else {
            ResultHandler.super.onBorrowedRead(number, changedAt, changedBy, timeMillis, results, from, to);
        }
    }

    @Override
    public void onFailure(boolean write, long number, Failure failure) {
        errorReplies.onRouterFailure(arrived(number), number, write, failure);
    }

    /** The next get still needs the results behind the step, because their sizes decide how much room it claims. */
    @Override
    public boolean ignoresRead(long number) {
        if (!queue.has(number)) {
            return true;
        }
        MultiKeyGet get = queue.get(number).get;
        return get == null ? number >= step.end() : get.first > step.end();
    }

    @Override
    public void onDropped(long number) {
        arrived(number);
        wakeSession.run();
    }

    /** Notes that the router has answered a command. Returns the command, or null if it has left the queue. */
    private Command arrived(long number) {
        Command command = step.onArrived(number);
        if (command != null && !command.isWrite()) {
            timer.onResult(command); // even if the result is dropped, and the read is repeated later
        }
        stepMemory.onArrived(command, !step.hasInFlight());
        return command;
    }

    // ---- 4. Write the replies, in the order of the commands

    /** Writes the replies that are ready, as long as the client reads them. */
    private void writeReplies() {
        ByteWriter out = services.scratch();
        while (prepareFirstReply() && replyMemory.claimForReplies()) {
            out.clear();
            do {
                writeFirst(out);
            } while (out.totalLength() < ReplyMemory.FIRST_BUFFER_BYTES && prepareFirstReply());
            deadline.beforeWrite(out.totalLength());
            client.write(out);
            out.clear(); // otherwise the writer would keep the last long value
        }
    }

    /** Returns whether the first reply can be written. Repeats a get of several keys if a transaction has overtaken it. */
    private boolean prepareFirstReply() {
        if (queue.isEmpty()) {
            return false;
        }
        Command first = queue.first();
        boolean isOfMultiKeyGet = first.get != null;
        return isOfMultiKeyGet ? repeatedReads.acceptOrRepeatGet(first) : first.result != null && !isEarlyError(first);
    }

    /**
     * Returns whether one key of a gat has failed while another key is still in flight. The error ends the answer, so it waits for
     * that key. Otherwise the client's next command would spend a part of its timeout waiting for the gat.
     */
    private boolean isEarlyError(Command first) {
        if (!first.isFailedKey() || queue.skipsToEnd()) {
            return false;
        }
        return LongStream.range(queue.head(), deadline.endOfKeys())
                .mapToObj(queue::get)
                .anyMatch(key -> key.isInFlight && key.isWrite());
    }

    private void writeFirst(ByteWriter out) {
        Command first = queue.first();
        step.includeFirst();
        transaction.forbidCommitIfError(first);
        canceller.giveUpIfLastReply(first);
        deadline.onReply(first);
        queue.writeFirstReply(out);
    }
}
