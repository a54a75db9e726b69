package io.ringleader.node.replica;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the store loop has stopped making progress. A leader with such a store would still commit entries and
 * send heartbeats, but would answer no client.
 */
final class StoreWatch {
    private static final Logger log = LoggerFactory.getLogger(StoreWatch.class);

    private long handed;
    /** Only the store loop writes this field. */
    private volatile long done;

    private long lastDone;
    private long lastLookNanos;
    private long waitedNanos;
    private boolean hangs;

    /** Called when the store loop gets a burst of tasks. Returns the number of the burst. */
    long onHandOver() {
        return ++handed;
    }

    /** Called on the store loop. */
    void onDone(long burst) {
        done = burst;
    }

    /**
     * Returns whether the store has work, and has finished none for as long as a disk may hang. Called at least once
     * per heartbeat interval. A longer gap does not count, because then the whole process was paused.
     */
    boolean hangs(RaftTimes times, long nowNanos) {
        long nowDone = done;
        boolean waits = nowDone == lastDone && nowDone < handed;
        waitedNanos = waits ? waitedNanos + Math.min(nowNanos - lastLookNanos, times.heartbeatNanos()) : 0;
        lastDone = nowDone;
        lastLookNanos = nowNanos;
        if (!hangs && waitedNanos >= times.diskHangsNanos()) {
            log.warn("The store loop makes no progress. Until it continues, this node acts as if its disk hung");
        }
        hangs = waitedNanos >= times.diskHangsNanos();
        return hangs;
    }
}
