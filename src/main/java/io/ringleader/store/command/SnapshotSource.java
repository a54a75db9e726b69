package io.ringleader.store.command;

import java.io.IOException;

/** Provides the bytes of a snapshot, from the first to the last. */
@FunctionalInterface
public interface SnapshotSource {
    /** Reads 1 to {@code length} bytes and returns how many, or -1 at the end. */
    int read(byte[] bytes, int offset, int length) throws IOException;
}
