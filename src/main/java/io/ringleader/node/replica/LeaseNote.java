package io.ringleader.node.replica;

import io.ringleader.raft.SnapshotPoint;

/**
 * A request for a {@linkplain ReadLeases read lease}, or the reply that grants it.
 *
 * @param holder the server that asks
 * @param askedNanos the clock of the holder when it asked
 * @param committed the last entry that was committed at the grant; {@link SnapshotPoint#NONE} in a request
 */
public record LeaseNote(long holder, long askedNanos, SnapshotPoint committed) {
    boolean isRequest() {
        return committed.equals(SnapshotPoint.NONE);
    }
}
