package io.ringleader.gateway.session;

import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import io.ringleader.memcached.Failure;
import io.ringleader.memcached.Replies;

/**
 * The timeout of a connection's first command. It begins when the earlier commands have their replies, and all tries and keys
 * of the command share it. Suppose a get is read again because a transaction has overtaken it: the second try gets only the
 * time that is left. There are four exceptions:
 *
 * <ul>
 * <li>The time stands still while the client has not read its replies.
 * <li>A try that has waited for memory gets a whole timeout, because a shorter try would probably fail under overload.
 * <li>The timeout begins again after the pause of a repartition, because clients of a proxy should only notice a delay.
 * <li>Each piece of a long answer has its own timeout, because the length of an answer has no limit.
 * </ul>
 *
 * <p>Waits for memory and pauses together add at most one timeout.
 */
final class CommandDeadline {
    /** A loop cannot cancel a task, so a longer alarm would keep closed sessions in memory. */
    private static final long ALARM_MAX_NANOS = 100 * Clock.NANOS_PER_MILLI;

    private final ClientServices services;
    private final ClientConnection client;
    private final CommandQueue queue;
    private final SessionAlarm alarm;

    /** Since when the first command has been waiting for this gateway. */
    private long sinceNanos;
    /** If the client has unread replies, the time stands still since this moment. */
    private long stoppedNanos;
    /** How much of its time the first command had used when its last wait for memory ended. */
    private long memoryWaitNanos;
    /** How much of its time the first command had used when the last pause ended. The deadline moves by this much. */
    private long pauseWaitNanos;

    /** The number behind the keys of the first command. Outdated once the head of the queue has reached it. */
    private long endOfKeys;

    // What the session has written since the timeout began
    private boolean hasEndedCommand;
    private int writtenKeys;
    private long writtenBytes;

    CommandDeadline(ClientServices services, ClientConnection client, CommandQueue queue, Runnable wakeSession) {
        this.services = services;
        this.client = client;
        this.queue = queue;
        alarm = new SessionAlarm(services.loop(), wakeSession);
    }

    /** Returns the error for a command whose deadline has passed. */
    static Failure error(boolean write) {
        return Failure.withoutEffect(write, Replies.TIME_IS_OVER);
    }

    // ---- what moves the deadline

    /** Called when another command has become the first command. */
    void restart(long nowNanos) {
        sinceNanos = nowNanos;
        stoppedNanos = nowNanos;
        memoryWaitNanos = 0;
        pauseWaitNanos = 0;
        hasEndedCommand = false;
        writtenKeys = 0;
        writtenBytes = 0;
    }

    void onReply(Command answered) {
        hasEndedCommand |= !answered.isKey();
        writtenKeys++;
    }

    /** Called before the connection gets replies of this length. */
    void beforeWrite(long bytes) {
        if (!client.hasCommands()) {
            return;
        }
        long nowNanos = services.clock().monotonicNanos();
        writtenBytes += bytes;
        if (hasEndedCommand) {
            restart(nowNanos);
        } else if (hasWrittenPiece()) {
            Marks.reached(ClientSession.PIECE_MARK);
            restart(nowNanos);
        } else {
            sinceNanos = nowNanos - usedNanos(nowNanos);
            stoppedNanos = nowNanos;
        }
    }

    private boolean hasWrittenPiece() {
        long roomBytes = Math.min(
                services.outputMaxBytes(), services.memory().answers.size().reserveBytes());
        return writtenBytes >= roomBytes / 2 || writtenKeys >= services.pipelineMaxCommands();
    }

    void onOutputDrained(long nowNanos) {
        sinceNanos += nowNanos - stoppedNanos;
        stoppedNanos = nowNanos;
    }

    void onMemoryGranted() {
        memoryWaitNanos = Math.min(usedNanos(services.clock().monotonicNanos()), timeoutNanos());
    }

    void onPauseEnded(long nowNanos) {
        if (!hasPassed(nowNanos)) {
            pauseWaitNanos = Math.min(usedNanos(nowNanos), timeoutNanos());
        }
    }

    // ---- questions

    /**
     * Returns the time from which the router counts the timeout of a try that begins now. A command behind the first command
     * gets a whole timeout, because the client is still waiting for an earlier reply.
     */
    long sinceNanos(long number, long nowNanos) {
        long extraNanos = Math.max(memoryWaitNanos, pauseWaitNanos);
        return isOfFirst(number) ? nowNanos - usedNanos(nowNanos) + extraNanos : nowNanos;
    }

    /** Returns whether the first command of the queue is this command, or another key of the same request. */
    private boolean isOfFirst(long number) {
        if (!queue.has(number)) {
            return false;
        }
        MultiKeyGet get = queue.get(number).get;
        return number == queue.head() || number < endOfKeys() || (get != null && get == queue.first().get);
    }

    /** Returns the number behind the keys of the first {@code get} or {@code gat}, or the head if the first command is no key. */
    long endOfKeys() {
        endOfKeys = Math.max(queue.head(), Math.min(endOfKeys, queue.tail()));
        while (queue.has(endOfKeys) && queue.get(endOfKeys).isKey()) {
            endOfKeys++;
        }
        return endOfKeys;
    }

    boolean hasPassed(long nowNanos) {
        return isRunning() && leftNanos(nowNanos) < 0;
    }

    /** Lets the session look at the deadline again, if no other event may wake it in time. */
    void setAlarm(long nowNanos) {
        long leftNanos = leftNanos(nowNanos);
        if (isRunning() && leftNanos >= 0) {
            alarm.setUnlessSet(Math.min(leftNanos + Clock.NANOS_PER_MILLI, ALARM_MAX_NANOS));
        }
    }

    private boolean isRunning() {
        return !queue.isEmpty() && queue.first().type == Command.Type.PLAIN && queue.first().result == null;
    }

    private long leftNanos(long nowNanos) {
        return timeoutNanos() + pauseWaitNanos - usedNanos(nowNanos);
    }

    private long usedNanos(long nowNanos) {
        return (client.unreadBytes() > 0 ? stoppedNanos : nowNanos) - sinceNanos;
    }

    private long timeoutNanos() {
        return services.memory().answers.maxWaitNanos();
    }
}
