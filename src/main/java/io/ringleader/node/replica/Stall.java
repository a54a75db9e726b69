package io.ringleader.node.replica;

import static io.ringleader.invariant.Invariant.expect;

/**
 * Notices that another loop, such as the log or the store, has work from the raft loop and finishes none of it. All
 * times are {@linkplain PauseDetector#runningNanos running times}, because the other loop cannot work while the process pauses.
 */
final class Stall {
    private long handed;
    /** The other loop may write this field. */
    private volatile long done;

    private long lastDone;
    /** When the raft loop last saw progress, or gave work to an idle loop. */
    private long sinceNanos;

    /** Called when the other loop gets a piece of work. Returns the number of the piece. */
    long onHandOver(long nowNanos) {
        sinceNanos = handed == done ? nowNanos : sinceNanos;
        return ++handed;
    }

    void onDone(long piece) {
        expect(piece >= done, "a loop finishes its work in order");
        done = piece;
    }

    long handed() {
        return handed;
    }

    long done() {
        return done;
    }

    /** Returns for how long the other loop has had work and has finished none. Called regularly. */
    long nanos(long nowNanos) {
        long nowDone = done;
        sinceNanos = nowDone == lastDone && nowDone < handed ? sinceNanos : nowNanos;
        lastDone = nowDone;
        return nowNanos - sinceNanos;
    }
}
