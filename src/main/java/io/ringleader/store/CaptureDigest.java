package io.ringleader.store;

import io.ringleader.store.command.Hash64;
import io.ringleader.store.command.LargeValue;
import io.ringleader.store.command.SnapshotSink;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Computes {@link SnapshotCapture#digest} piece by piece. The digest of a capture in order is the hash of its snapshot. The
 * digest of a capture by page must not depend on the order, so it is the sum of the hashes of the header and of each item.
 * This class is not thread-safe.
 */
public final class CaptureDigest implements SnapshotSink {
    private final SnapshotEncoder encoder;
    private long sum;
    private long hash = Hash64.SEED;

    public CaptureDigest(SnapshotCapture capture) {
        encoder = new SnapshotEncoder(capture, capture.isByPage() ? this::endPart : null);
    }

    /** Adds the next piece of the snapshot to the digest, about {@code bytes} bytes. Returns whether more follow. */
    public boolean read(long bytes) {
        try {
            return encoder.writePiece(bytes, this);
        } catch (IOException e) {
            throw new UncheckedIOException("Hashing does no I/O.", e);
        }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        hash = Hash64.hash(hash, bytes, offset, length);
    }

    /** Hashes key and value in one step, as does a replica that has both in one array. */
    @Override
    public void writeLarge(byte[] key, int keyOffset, int keyLength, LargeValue large) {
        hash = Hash64.hash(hash, key, keyOffset, keyLength, large);
    }

    private void endPart() {
        sum += hash;
        hash = Hash64.SEED;
    }

    public long value() {
        return encoder.hasParts() ? sum : hash;
    }
}
