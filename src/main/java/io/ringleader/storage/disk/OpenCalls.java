package io.ringleader.storage.disk;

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
        open.remove(call);
    }

    /** See {@link Disk#oldestOpenCall}. */
    synchronized long oldest() {
        return open.isEmpty() ? 0 : open.first();
    }
}
