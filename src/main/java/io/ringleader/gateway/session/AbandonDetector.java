package io.ringleader.gateway.session;

import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import io.ringleader.memcached.InputPreview;
import java.nio.ByteBuffer;

/**
 * Decides whether a client has given up when its connection ends. Suppose a set waits for a leader, and its client times
 * out and sets a newer value at another gateway. If this gateway carried on, the old value would replace the newer
 * value.
 *
 * <p>A script such as {@code nc -N} also closes its side, but still wants its commands executed. TCP shows no difference,
 * so the time decides: a script closes at once, and a client that gives up has waited for a reply. A client that
 * ends with {@code quit} has not given up: libmemcached ends its buffered writes in this way, and reports no error for them.
 */
public final class AbandonDetector {
    /** Below the shortest usual timeout of client libraries, which is 500 ms. */
    public static final long WAIT_NANOS = 400 * Clock.NANOS_PER_MILLI;
    /** With so little unread input, a connection can read on without waiting for memory. */
    private static final int WATCHED_MAX_BYTES = 256;

    private static final int NOT_STALLED = -1;

    private final ClientServices services;
    private final CommandQueue queue;
    private final CommandCanceller canceller;

    /** When input last arrived after a reply or after backpressure, by the {@link AwakeClock}. */
    private long progressNanos;
    /** The head of the queue when input last arrived. */
    private long head = -1;

    /** How much input waits for room in the queue. */
    private int stalledBytes = NOT_STALLED;

    /** How long the first input waited for a starting proxy. */
    private long earlierWaitNanos;

    /** Whether a {@code quit} is in the input that waits for room. */
    private boolean isQuitWaiting;
    /** Whether the client has sent {@code quit} or has given up. */
    private boolean isDecided;

    private boolean hasEnded;
    /** {@link #WAIT_NANOS} before the end of the connection. The client has waited for each command that is older. */
    private long cutoffNanos;

    AbandonDetector(ClientServices services, CommandQueue queue, CommandCanceller canceller) {
        this.services = services;
        this.queue = queue;
        this.canceller = canceller;
    }

    void continueWait(long waitedNanos) {
        earlierWaitNanos = waitedNanos;
    }

    /** Called before the session reads commands from the input. */
    void onInput(long nowNanos, ByteBuffer in) {
        if (hasEnded || (watchesForEnd() && in.remaining() == stalledBytes)) {
            return; // nothing new has arrived
        }
        long inputNanos = services.stops().awake.read(nowNanos) - earlierWaitNanos;
        earlierWaitNanos = 0;
        if (stalledBytes > WATCHED_MAX_BYTES || head != queue.head()) {
            progressNanos = inputNanos;
            head = queue.head();
        }
        queue.stampWith(inputNanos);
    }

    void onQuit() {
        isDecided = true;
    }

    /** Called when the session has read commands, before they begin. */
    void afterInput(boolean isStalled, ByteBuffer in) {
        stalledBytes = isStalled ? in.remaining() : NOT_STALLED;
        isQuitWaiting = watchesForEnd() && new InputPreview().read(in).hasQuit();
        if (hasEnded) {
            giveUpAwaitedWrite();
        }
    }

    /**
     * Returns whether the connection is read although its commands wait for room. Suppose the node is cut off, and waiting
     * writes have used up the memory for commands: the node must still notice the clients that give up.
     */
    boolean watchesForEnd() {
        return stalledBytes != NOT_STALLED && stalledBytes <= WATCHED_MAX_BYTES;
    }

    /** Called when the input ends or the connection is closed. If the client has given up, cancels its commands. */
    void onEnd() {
        if (hasEnded || (queue.isEmpty() && stalledBytes == NOT_STALLED)) {
            return;
        }
        hasEnded = true;
        cutoffNanos = services.stops().awake.read(services.clock().monotonicNanos()) - WAIT_NANOS;
        giveUpAwaitedWrite();
    }

    private void giveUpAwaitedWrite() {
        if (isDecided || isQuitWaiting) {
            return;
        }
        if (progressNanos > cutoffNanos) {
            return; // Suppose a long script has filled the queue during an election: its end could not arrive earlier.
        }
        long write = queue.head();
        while (queue.has(write) && !queue.get(write).isOpenWriteWithReply()) {
            write++;
        }
        // The client of a quiet write waits only if it has also sent a command such as mn.
        long awaited = write;
        while (queue.has(awaited) && queue.get(awaited).isQuiet()) {
            awaited++;
        }
        if (queue.has(awaited) && queue.get(awaited).readNanos <= cutoffNanos) {
            Marks.reached("a client gives up a write");
            isDecided = true;
            countCancelledFrom(write);
            canceller.giveUpFrom(write);
        }
    }

    private void countCancelledFrom(long write) {
        for (long number = write; queue.has(number); number++) {
            if (queue.get(number).isOpenWrite()) {
                services.stats().onCancelledWrite();
            }
        }
    }
}
