package io.ringleader.node.replica;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.node.apply.PartitionTimes;
import io.ringleader.raft.Raft;

/** How far the store of one partition has come in the log. {@link ApplyQueue} drives it. */
final class ApplyCursor {
    /** A store that lacks more entries than this is far behind. */
    private static final int BEHIND_ENTRIES = 1_000;

    /** The last entry that was passed to the store. The store applies it before everything that is passed later. */
    private long passed;
    /** The last entry whose payload had to be read from the disk. If it was not passed yet, it is being read. */
    private long read;
    /** The last entry that the store has certainly applied. It is exact only while the store catches up. */
    private long applied;

    /** 0 while the store has the state after {@link #passed}. Otherwise see {@link #detach}. */
    private long resumesAt;

    /** Rises when a snapshot replaces the entries, so that a read of the former entries is ignored. */
    private int restarts;
    /** The last time stamp that the log has got, see {@link PartitionTimes#applied}. */
    private PartitionTimes.Stamp arrived = PartitionTimes.Stamp.NONE;

    ApplyCursor(long snapshotIndex) {
        passed = snapshotIndex;
    }

    /** Returns whether the store finds the entry applied when it begins the next task that is passed to it. */
    boolean has(long index) {
        return passed >= index && !isDetached();
    }

    /** Returns whether the store must get no entries, reads or captures, see {@link SnapshotLoads}. */
    boolean isDetached() {
        return resumesAt > 0;
    }

    /** @param index the last entry of the snapshot that the store has loaded; the highest number while it has no state */
    void detach(long index) {
        resumesAt = index;
    }

    long resumesAt() {
        return resumesAt;
    }

    long passed() {
        return passed;
    }

    boolean isReading() {
        return passed < read;
    }

    /**
     * Returns whether the store has not yet applied all entries that had to be read from the disk. Then it can be
     * far behind, as after a restart, and this replica should not lead.
     */
    boolean catchesUp() {
        return applied < read;
    }

    /** Returns whether the log has many more entries, or the next entry is only on disk. */
    boolean hasFarToGo(Raft raft) {
        boolean hasNext = passed >= raft.logBase().index() && passed < raft.lastIndex();
        return hasNext
                && (raft.lastIndex() - passed > BEHIND_ENTRIES
                        || !raft.entry(passed + 1).isInMemory());
    }

    /**
     * Returns the last entry that counts as applied. Usually this includes the few entries that were passed to the
     * store just now. Otherwise a replica under load would seem to fall behind again and again.
     */
    long lastApplied() {
        return catchesUp() ? applied : passed;
    }

    PartitionTimes.Stamp arrived() {
        return arrived;
    }

    int restarts() {
        return restarts;
    }

    void onArrived(PartitionTimes.Stamp stamp) {
        arrived = stamp;
    }

    void onReading(long last) {
        require(!isReading() && last > passed, "a replica reads one piece at a time");
        applied = lastApplied();
        read = last;
    }

    void onPassed(long last) {
        passed = last;
    }

    void onApplied(long last) {
        expect(last <= passed, "the store applies only what it has received");
        applied = Math.max(applied, last);
    }

    void restart(long index) {
        require(index >= passed, "a snapshot takes no applied entry back");
        passed = index;
        read = 0;
        applied = 0;
        resumesAt = 0;
        restarts++;
    }
}
