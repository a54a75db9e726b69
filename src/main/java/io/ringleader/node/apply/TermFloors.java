package io.ringleader.node.apply;

import io.ringleader.node.apply.PartitionTimes.Stamp;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * For each partition, a lower bound for the clock of its newest leader. One leader stamps all entries of a term with one clock.
 * So {@link Downtime} can note this floor once, and the note also holds for the entries that arrive later in the term.
 *
 * <p>But a leader's clock can lose time. Suppose a single node is paused for an hour, of which it counts 3 s, grants a lock, and
 * is killed: by the old floor, the lock would be an hour old. So a stamp below the floor <i>breaks</i> the floor, and the note is
 * deleted before the entry gets into the log.
 *
 * <p>The raft loop changes the floors, and any thread may read them.
 */
final class TermFloors {
    /** A new floor is this far below the stamp, so that the usual delays of entries do not break it. */
    private static final long MARGIN_MILLIS = 500;

    /** @param aheadMillis no entry has arrived with a stamp that was less than this far ahead of the monotonic clock */
    record Floor(long term, Stamp time, long aheadMillis) {}

    private final AtomicReferenceArray<Floor> floors;
    private Runnable whenNewTerm = () -> {};
    private Runnable whenBroken = () -> {};

    TermFloors(int partitions) {
        floors = new AtomicReferenceArray<>(partitions);
    }

    /** Called before the loops run. The raft loop runs these actions after it has changed a floor. */
    void listen(Runnable onNewTerm, Runnable onBroken) {
        whenNewTerm = onNewTerm;
        whenBroken = onBroken;
    }

    /** Called before the loops run, with a floor of an earlier process. */
    void resume(int partition, Floor floor) {
        floors.set(partition, floor);
    }

    /** Returns null if the partition has no floor. */
    Floor of(int partition) {
        return floors.get(partition);
    }

    /** @param aheadMillis how far the stamp of this term's leader is ahead of the monotonic clock */
    void onStamp(int partition, long term, Stamp stamp, long aheadMillis) {
        Floor old = floors.get(partition);
        if (old == null || term > old.term) {
            set(partition, term, stamp, aheadMillis - MARGIN_MILLIS);
            whenNewTerm.run();
        } else if (term < old.term || aheadMillis < old.aheadMillis) {
            set(partition, term, stamp, aheadMillis - MARGIN_MILLIS);
            whenBroken.run();
        } else if (stamp.timeMillis() - old.time.timeMillis(stamp.passedMillis()) > 2 * MARGIN_MILLIS) {
            // The file may still have the old floor, so the limit must not fall.
            set(partition, term, stamp, Math.max(old.aheadMillis, aheadMillis - MARGIN_MILLIS));
        }
    }

    private void set(int partition, long term, Stamp stamp, long aheadMillis) {
        Stamp time = new Stamp(stamp.timeMillis() - MARGIN_MILLIS, stamp.passedMillis());
        floors.set(partition, new Floor(term, time, aheadMillis));
    }

    /** Breaks the floor, because the replica gets entries whose stamps it does not see. */
    void drop(int partition) {
        if (floors.getAndSet(partition, null) != null) {
            whenBroken.run();
        }
    }
}
