package io.ringleader.storage.snapshot;

import io.ringleader.storage.disk.DamagedFileException;

/**
 * A snapshot file is damaged or missing. An older snapshot cannot replace it, because the log entries between the two
 * snapshots may have been deleted.
 */
public final class CorruptSnapshotException extends DamagedFileException {
    private static final long serialVersionUID = 1L;

    public CorruptSnapshotException(String file, long offset, String found) {
        super(file, offset, "A snapshot cannot be used: " + file + ", offset " + offset + ": " + found);
    }
}
