package io.ringleader.gateway.session;

import io.ringleader.loop.Clock;

/**
 * Makes one {@link MultiKeyGet} of successive quiet reads, because the binary protocol and the meta commands have no other
 * way to get several keys. Such a <i>request</i> may arrive in pieces, so no read is sent before the request has ended:
 *
 * <ul>
 * <li>at a command that is not a quiet read, such as {@code mn}. If this command is a read, it is the request's last key;
 * <li>after as many keys as the queue holds;
 * <li>after {@link #SILENCE_NANOS} without input, because the protocol does not require an end;
 * <li>after half of the command timeout, so that a client that keeps sending keys gets its answers.
 * </ul>
 */
final class QuietGets {
    private static final long SILENCE_NANOS = 50 * Clock.NANOS_PER_MILLI;
    private static final long NONE = -1;

    private final ClientServices services;
    private final ClientConnection client;
    private final CommandQueue queue;
    private final SessionTimer alarm;

    /** The first read of the request that waits for its end; {@link #NONE} if no request waits. */
    private long unfinished = NONE;
    /** All commands from {@link #unfinished} up to this number are quiet reads. */
    private long searched;
    /** Since when the request has been waiting for its client. */
    private long sinceNanos;
    /** How much input the session had parsed at its last acknowledgement. */
    private long acknowledgedBytes;

    QuietGets(ClientServices services, ClientConnection client, CommandQueue queue, Runnable wakeSession) {
        this.services = services;
        this.client = client;
        this.queue = queue;
        alarm = new SessionTimer(services.loop(), wakeSession);
    }

    /** Whether the queue has only a request that waits for its end, so that no reply will make room for its other keys. */
    boolean blockQueue() {
        return unfinished == queue.head();
    }

    /**
     * Joins the reads of the request that begins with this quiet read. Returns false if the request has not ended yet.
     *
     * @param isReadStalled whether the next command in the input is a read that waits for memory
     */
    boolean join(long first, boolean isReadStalled, long nowNanos) {
        if (unfinished != first) {
            unfinished = first;
            searched = first;
            sinceNanos = nowNanos;
        }
        searched = endOfQuietReads(first, Math.min(searched, queue.tail()));
        if (searched == queue.tail() && !isFull(first, searched) && awaitMore(isReadStalled, nowNanos)) {
            return false;
        }
        unfinished = NONE;
        long end = withLastRead(first, searched);
        if (end - first > 1) {
            MultiKeyGet get = new MultiKeyGet(first, (int) (end - first));
            for (long number = first; number < end; number++) {
                queue.get(number).joinGet(get);
            }
        }
        return true;
    }

    /** Returns whether more keys may follow. If so, the session wakes up when the answer may have changed. */
    private boolean awaitMore(boolean isReadStalled, long nowNanos) {
        if (client.isClosing() || (client.isStalled() && !isReadStalled)) {
            return false;
        }
        sinceNanos = isReadStalled ? nowNanos : sinceNanos;
        boolean isTooSlow = nowNanos - sinceNanos >= services.memory().commands.maxWaitNanos() / 2;
        long leftNanos = client.lastInputNanos() + SILENCE_NANOS - nowNanos;
        // Suppose the garbage collector has paused this process: the next piece may have arrived meanwhile.
        if ((leftNanos <= 0 || isTooSlow) && !isReadStalled && !client.socket().hasUnreadInput()) {
            return false;
        }
        if (acknowledgedBytes != client.parsedBytes()) {
            acknowledgedBytes = client.parsedBytes();
            client.socket().acknowledgeInput();
        }
        alarm.setUnlessSet(leftNanos > 0 ? leftNanos : SILENCE_NANOS);
        return true;
    }

    /** Returns the number behind the reads that belong to the same request as the first command, as far as they have arrived. */
    long endOfFirstRequest() {
        long head = queue.head();
        Command first = queue.first();
        if (first.get != null) {
            return first.get.end;
        }
        return first.isQuietRead() ? withLastRead(head, endOfQuietReads(head, head)) : head + 1;
    }

    private long endOfQuietReads(long first, long from) {
        long end = from;
        while (queue.has(end) && !isFull(first, end) && queue.get(end).isQuietRead()) {
            end++;
        }
        return end;
    }

    private long withLastRead(long first, long end) {
        return queue.has(end) && !isFull(first, end) && queue.get(end).isSingleRead() ? end + 1 : end;
    }

    private boolean isFull(long first, long end) {
        return end - first >= services.pipelineMaxCommands();
    }

    /** Makes single reads of a request that is not accepted yet. The next step joins them again, as far as they are still reads. */
    void dissolve(MultiKeyGet get) {
        for (long number = get.first; number < get.end && queue.has(number); number++) {
            queue.get(number).leaveGet();
        }
    }
}
