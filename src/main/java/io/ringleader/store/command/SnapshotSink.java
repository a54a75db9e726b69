package io.ringleader.store.command;

import java.io.IOException;

/** Receives the bytes of a snapshot, from the first to the last. */
@FunctionalInterface
public interface SnapshotSink {
    /**
     * Receives the next bytes. This method must write or copy all of them before it returns, because the caller uses
     * the array again.
     */
    void write(byte[] bytes, int offset, int length) throws IOException;

    /** Receives the key and the value of an item that has a {@link LargeValue}. */
    default void writeLarge(byte[] key, int keyOffset, int keyLength, LargeValue large) throws IOException {
        write(key, keyOffset, keyLength);
        large.readWith(this::write);
    }
}
