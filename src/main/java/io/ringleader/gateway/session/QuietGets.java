package io.ringleader.gateway.session;

import io.ringleader.loop.Clock;

/**
 * Makes one {@link MultiKeyGet} of successive quiet reads, because the binary protocol and the meta commands have no other
 * way to get several keys. Such a <i>request</i> may arrive in pieces, so no read is sent before the request has ended:
 *
 * <ul>
 * <li>at a command that is not a quiet read, such as {@code mn}. If this command is a read, it is the request's last key;
 * <li>after {@link #SILENCE_NANOS} without input, because the protocol does not require an end;
 * <li>after half of the command timeout, so that a client that keeps sending keys gets its answers.
 * </ul>
 *
 * <p>This class also joins the bursts of a long {@code get}, which ends with its line. If the queue has no room for all keys of a
 * request, the request becomes a {@link DividedGet}.
 */
final class QuietGets {
    private static final long SILENCE_NANOS = 50 * Clock.NANOS_PER_MILLI;
    private static final long NONE = -1;

    private final ClientServices services;
    private final ClientConnection client;
    private final CommandQueue queue;
    private final Runnable wakeSession;
    private final SessionAlarm alarm;

    /** The first read of the request that waits for its end; {@link #NONE} if no request waits. */
    private long unfinished = NONE;
    /** All commands from {@link #unfinished} up to this number are keys of the request. */
    private long searched;
    /** Since when the request has been waiting for its client. */
    private long sinceNanos;
    /** How much input the session had parsed at its last acknowledgement. */
    private long acknowledgedBytes;
    /** Null unless the last request was too long for the queue, and its last part has not begun. */
    private DividedGet divided;

    QuietGets(ClientServices services, ClientConnection client, CommandQueue queue, Runnable wakeSession) {
        this.services = services;
        this.client = client;
        this.queue = queue;
        this.wakeSession = wakeSession;
        alarm = new SessionAlarm(services.loop(), wakeSession);
    }

    /** Whether the queue has only a request that waits for its end, so that no reply will make room for its other keys. */
    boolean blockQueue() {
        return unfinished == queue.head();
    }

    /** Whether a request or a later part may begin with this command, so that the command needs a call of {@link #join}. */
    boolean mayBeginWith(Command command, long number) {
        return command.mayHaveNextKey() || (isLaterPart(number) && command.isSingleRead());
    }

    private boolean isLaterPart(long first) {
        return divided != null && divided.continuesAt(first);
    }

    /**
     * Joins the reads of the request or part that begins with this read. Returns false if they cannot be sent yet.
     *
     * @param isReadStalled whether the next command in the input is a read that waits for memory
     * @param isPartFull whether this read gets no memory until earlier commands are answered
     */
    boolean join(long first, boolean isReadStalled, boolean isPartFull, long nowNanos) {
        if (isLaterPart(first) && first != queue.head()) {
            return false; // the first part may still start over
        }
        if (unfinished != first) {
            unfinished = first;
            searched = first;
            sinceNanos = nowNanos;
            divided = isLaterPart(first) ? divided : null;
        }
        searched = endOfKeys(first, Math.min(searched, queue.tail()));
        boolean hasNextPart = searched == queue.tail() && isPartFull && first == queue.head();
        if (hasNextPart ? awaitIndexes(nowNanos) : searched == queue.tail() && awaitMore(isReadStalled, nowNanos)) {
            return false;
        }
        unfinished = NONE;
        long end = withLastRead(searched);
        if (divided != null) {
            joinGet(divided.addPart(queue, first, end));
        } else if (end - first > 1) {
            joinGet(new MultiKeyGet(first, (int) (end - first)));
        }
        divided = hasNextPart ? divided : null;
        return true;
    }

    private void joinGet(MultiKeyGet get) {
        for (long number = get.first; number < get.end; number++) {
            queue.get(number).joinGet(get);
        }
    }

    /** Divides the request, unless it is divided already. Returns whether its first part must still wait. */
    private boolean awaitIndexes(long nowNanos) {
        if (divided == null) {
            divided = new DividedGet(services, wakeSession, nowNanos);
        }
        long leftNanos = divided.learningNanos(nowNanos);
        if (leftNanos > 0) {
            alarm.setUnlessSet(Math.min(leftNanos, SILENCE_NANOS));
        }
        return leftNanos > 0;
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
        return first.isQuietRead() ? withLastRead(endOfKeys(head, head)) : head + 1;
    }

    /** Returns the number behind the successive quiet reads, or behind the keys of the line. The search begins at {@code from}. */
    private long endOfKeys(long first, long from) {
        boolean isLine = queue.get(first).isOfLongGet;
        long end = from;
        while (queue.has(end) && queue.get(end).mayHaveNextKey() && queue.get(end).isOfLongGet == isLine) {
            end++;
        }
        return end;
    }

    private long withLastRead(long end) {
        return queue.has(end) && queue.get(end).isSingleRead() ? end + 1 : end;
    }

    /** Makes single reads of a request that is not accepted yet. The next step joins them again, as far as they are still reads. */
    void dissolve(MultiKeyGet get) {
        for (long number = get.first; number < get.end && queue.has(number); number++) {
            queue.get(number).leaveGet();
        }
    }
}
