package io.ringleader.storage.disk;

import static io.ringleader.invariant.Invariant.expect;

import java.util.TreeSet;

/** Numbers the calls of a file system, and knows which of them have not returned yet. Any thread may use it. */
final class OpenCalls {
    private final TreeSet<Long> open = new TreeSet<>();
    private long last;

    /** Returns the number of the call, which the caller must pass to {@link #end}. */
    synchronized long begin() {
        open.add(++last);
        return last;
    }

    synchronized void end(long call) {
        boolean wasOpen = open.remove(call);
        expect(wasOpen, "a call of the file system ends once");
    }

    /** See {@link Disk#oldestOpenCall}. */
    synchronized long oldest() {
        return open.isEmpty() ? 0 : open.first();
    }
}
