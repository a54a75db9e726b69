package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.budget.Budget;
import io.ringleader.budget.Regions;
import io.ringleader.store.transaction.RunExecutor;
import java.util.function.BooleanSupplier;

/**
 * Claims memory for the results and the unread replies of one session. A result counts from the moment at which its
 * size is known until the client has read its reply:
 *
 * <ul>
 *   <li>A write that returns a value, such as {@code gat}, cannot be repeated once it has taken effect. So the
 *       session first claims room for its {@link ValueLimit}, or for the largest value if the write has no limit.
 *   <li>A read is sent without a claim. If its result has no room, the session remembers only its size, claims that
 *       much, and reads again. It does so for all keys of a get together, so that they are read at one moment.
 * </ul>
 */
final class ReplyMemory implements Budget.Waiter {
    /**
     * A connection sends its output from buffers of this size, which are outside the heap. The first buffer is a part
     * of the connection, so short replies need no claim.
     */
    static final int FIRST_BUFFER_BYTES = 16 << 10;

    private final ClientConnection client;
    private final ClientServices services;
    private final CommandQueue queue;
    private final CommandDeadline deadline;
    private final Budget.Claim claim;
    private final Runnable wakeSession;
    private Runnable overdueAction;
    /** The number of the command for which the claim waits, if it waits. */
    private long waitingFor;

    ReplyMemory(
            ClientConnection client,
            ClientServices services,
            CommandQueue queue,
            CommandDeadline deadline,
            Runnable wakeSession) {
        this.deadline = deadline;
        this.client = client;
        this.services = services;
        this.queue = queue;
        this.wakeSession = wakeSession;
        claim = services.memory().answers.claim(this);
    }

    /** Sets what happens if the first command has waited too long for room. */
    void whenOverdue(Runnable action) {
        overdueAction = action;
    }

    @Override
    public void onGranted() {
        deadline.onMemoryGranted();
        wakeSession.run();
    }

    @Override
    public void onOverdue() {
        overdueAction.run();
    }

    private long neededBytes() {
        return queue.answerBytes() + Math.max(0, client.unreadBytes() - FIRST_BUFFER_BYTES);
    }

    /** Claims room for the unread replies. Returns false if the client must read them before it gets more replies. */
    boolean claimForReplies() {
        long bytes = client.unreadBytes();
        return bytes < services.outputMaxBytes() && (bytes <= FIRST_BUFFER_BYTES || claim.growIfSpare(neededBytes()));
    }

    /** Releases the bytes that the session no longer needs. */
    void releaseUnused() {
        if (queue.isEmpty() || waitingFor != queue.head() || queue.get(waitingFor).result != null) {
            claim.stopWaiting();
        }
        claim.shrink(neededBytes());
        expect(claim.bytes() >= queue.answerBytes(), "a session has claimed the memory of its results");
    }

    void stopWaiting() {
        claim.stopWaiting();
    }

    void release() {
        claim.release();
    }

    /** Returns how many more bytes of results one session may keep, even if the budget has more. */
    long ownRoomBytes() {
        return services.outputMaxBytes() - queue.resultBytes();
    }

    /** Whether the reply to this command is written as soon as its result arrives. */
    boolean isWrittenAtOnce(Command command) {
        return command == queue.first() && (command.get == null || !command.get.isSentWhole());
    }

    /** Returns what a result counts in the budget. A result that waits in the heap is rounded up by {@link Regions}. */
    private long bytesOf(Command command, int length) {
        return length <= CommandQueue.SHORT_RESULT_BYTES ? 0 : isWrittenAtOnce(command) ? length : Regions.of(length);
    }

    private boolean fitsFirstBuffer(Command command, int length) {
        return isWrittenAtOnce(command) && client.unreadBytes() + length <= FIRST_BUFFER_BYTES;
    }

    // ---- before a command is sent

    /**
     * Claims room for the {@link Command#expectedBytes} of a command, and returns whether there is room. For the first
     * command of the queue, the session then waits.
     */
    boolean claimFor(Command command, int lane) {
        long bytes = fitsFirstBuffer(command, command.expectedBytes) ? 0 : bytesOf(command, command.expectedBytes);
        if (bytes > command.answerBytes) {
            if (!grow(bytes - command.answerBytes, command, lane)) {
                return false;
            }
            queue.setAnswerBytes(command, bytes);
        }
        claim.stopWaiting();
        return true;
    }

    /**
     * Like {@link #claimFor}, for all keys of a get. If the get is too large for that, for its first keys.
     *
     * @param inFlightBytes the expected size of the results that the session still waits for
     */
    boolean claimForGet(MultiKeyGet get, long inFlightBytes) {
        Command first = queue.get(get.first);
        if (get.first == queue.head()) {
            shrinkMargins(get, () -> endOfFitting(get) < get.end);
        }
        long end = endOfFitting(get);
        if (end < get.end && get.first != queue.head()) {
            return false;
        }
        long bytes = 0;
        int lane = Budget.ANY;
        for (long number = get.first; number < end; number++) {
            Command read = queue.get(number);
            bytes += bytesOf(read, read.expectedBytes);
            lane = bytes > 0 && services.router().status.isStuck(read.partition) ? read.partition : lane;
        }
        boolean isWithinOwnLimit = get.first == queue.head() || inFlightBytes + bytes <= ownRoomBytes();
        if (bytes > 0 && !(isWithinOwnLimit && grow(bytes, first, lane))) {
            return false;
        }
        for (long number = get.first; number < end && bytes > 0; number++) {
            Command read = queue.get(number);
            queue.setAnswerBytes(read, bytesOf(read, read.expectedBytes));
        }
        claim.stopWaiting();
        return true;
    }

    /**
     * Halves the margins for growing values until the get fits, so that only real sizes divide a get. Returns false if the
     * get is too large even without margins.
     */
    boolean shrinkMargins(MultiKeyGet get, BooleanSupplier isTooLarge) {
        while (isTooLarge.getAsBoolean()) {
            boolean hadMargin = false;
            for (long number = get.first; number < get.end; number++) {
                Command read = queue.get(number);
                int marginBytes = read.expectedBytes - read.longestResultBytes;
                if (marginBytes > 0) {
                    hadMargin = true;
                    read.expect(read.longestResultBytes + marginBytes / 2);
                }
            }
            if (!hadMargin) {
                return false;
            }
        }
        return true;
    }

    /** Returns the number behind the keys of this get whose values a session can keep together, as far as is known. */
    long endOfFitting(MultiKeyGet get) {
        long roomBytes = get.first == queue.head() ? services.outputMaxBytes() : ownRoomBytes();
        long heapRoomBytes = services.memory().answers.size().reserveBytes();
        for (long number = get.first; number < get.end; number++) {
            Command read = queue.get(number);
            roomBytes -= read.expectedBytes;
            heapRoomBytes -= bytesOf(read, read.expectedBytes);
            if (number > queue.head() && (roomBytes < 0 || heapRoomBytes < 0)) {
                return number;
            }
        }
        return get.end;
    }

    /**
     * Claims room for the values that a run returns, if there is spare room. The last command of the run holds the
     * claim.
     *
     * @param partitions how many partitions of the run return values
     */
    boolean claimForRun(Command last, int partitions) {
        long bytes = (long) partitions * RunExecutor.RESULTS_MAX_BYTES;
        if (!claim.growIfSpare(neededBytes() + bytes)) {
            return false;
        }
        claim.stopWaiting();
        queue.setAnswerBytes(last, bytes);
        return true;
    }

    private boolean grow(long bytes, Command command, int lane) {
        long totalBytes = neededBytes() + bytes;
        if (command != queue.first() || client.unreadBytes() > FIRST_BUFFER_BYTES) {
            return claim.growIfSpare(totalBytes); // otherwise the session tries again after its next reply was read
        }
        waitingFor = queue.head();
        return claim.grow(totalBytes, lane);
    }

    // ---- when a result has arrived

    /** Claims room for the result of a read, and returns whether the session may keep the result. */
    boolean admit(Command read, int length, int arrayLength) {
        if (fitsFirstBuffer(read, length)) {
            return true;
        }
        if (length > ownRoomBytes() && read != queue.first()) {
            return false;
        }
        long bytes = isWrittenAtOnce(read) && !claimForReplies() ? Regions.of(length) : bytesOf(read, length);
        // If the result is a large part of its array, claim the whole array, so that the queue need not copy the
        // result.
        boolean sharesArray = read.answerBytes == 0 && !isWrittenAtOnce(read) && length >= arrayLength / 4;
        return (sharesArray && setBytes(read, Regions.of(arrayLength))) || setBytes(read, bytes);
    }

    private boolean setBytes(Command command, long bytes) {
        if (bytes > command.answerBytes && !claim.growIfSpare(neededBytes() - command.answerBytes + bytes)) {
            return false;
        }
        queue.setAnswerBytes(command, bytes);
        return true;
    }

    /** Reduces the room that a command has claimed in advance to the size of its result. */
    void shrinkClaim(Command command, int length) {
        queue.setAnswerBytes(command, Math.min(command.answerBytes, bytesOf(command, length)));
    }

    /** Keeps a result that has room in the queue, until its reply is written. */
    void keep(Command command, byte[] results, int from, int to) {
        expect(command.result == null, "a result replaces no other result");
        if (command.hints != null) {
            queue.setResult(command, command.hints.putInto(results, from, to), 0, to - from);
        } else if (isWrittenAtOnce(command) && claimForReplies()) {
            queue.keepResult(command, results, from, to);
        } else {
            queue.setResult(command, results, from, to);
        }
    }
}
