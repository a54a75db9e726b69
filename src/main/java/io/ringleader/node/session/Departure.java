package io.ringleader.node.session;

import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;

/**
 * Decides whether a client has given up when its connection ends. Suppose a set waits for a leader, and its client times
 * out and sets a newer value at another node. If this node carried on, the old value would replace the newer value.
 *
 * <p>A script such as {@code nc -N} also closes its side, but still wants its commands executed. TCP shows no difference,
 * so the time decides: a script closes at once, and a client that gives up has waited for a reply.
 */
final class Departure {
    /** Below the shortest usual timeout of client libraries, which is 500 ms. */
    static final long WAIT_NANOS = 400 * Clock.NANOS_PER_MILLI;

    private final ClientServices services;
    private final CommandQueue queue;
    private final Steps steps;

    /** When input last arrived after a reply or after backpressure, by the {@link AwakeClock}. */
    private long progressNanos;
    /** The head of the queue when input last arrived. */
    private long head = -1;

    private boolean hasEnded;

    Departure(ClientServices services, CommandQueue queue, Steps steps) {
        this.services = services;
        this.queue = queue;
        this.steps = steps;
    }

    /**
     * Called before the session reads commands.
     *
     * @param wasStalled whether the input has waited for room in the queue
     */
    void onInput(long nowNanos, boolean wasStalled) {
        long inputNanos = services.stops().awake.read(nowNanos);
        if (wasStalled || head != queue.head()) {
            progressNanos = inputNanos;
            head = queue.head();
        }
        queue.stampWith(inputNanos);
    }

    /** Called when the input ends or the connection is closed. If the client has given up, tells the steps. */
    void onEnd() {
        if (hasEnded || queue.isEmpty()) {
            return;
        }
        hasEnded = true;
        long longAgoNanos = services.stops().awake.read(services.clock().monotonicNanos()) - WAIT_NANOS;
        if (progressNanos > longAgoNanos) {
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
        if (queue.has(awaited) && queue.get(awaited).readNanos <= longAgoNanos) {
            Marks.reached("a client gives up a write");
            steps.giveUpFrom(write);
        }
    }
}
