package io.ringleader.node.admin;

import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.SnapshotEncoder;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.item.UnreadPages;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Cuts the snapshot of a partition into replies. The encoder writes whole items, which may not fit into one reply. Any thread may
 * use this class. So the store can free even a capture in order at once, after it has waited for at most one piece.
 */
final class StatePieces {
    // Null before the capture, and after its release.
    private SnapshotCapture capture;
    private SnapshotEncoder encoder;

    private final ByteWriter encoded = new ByteWriter();
    private int sentBytes;
    private boolean hasMore = true;

    synchronized void begin(SnapshotCapture captured) {
        capture = captured;
        encoder = captured.encoder();
    }

    synchronized void release() {
        if (capture != null) {
            capture.release();
            capture = null;
            encoder = null;
        }
    }

    /**
     * Returns a line {@code BYTES} and at most this many bytes of the snapshot; nothing after its end.
     *
     * @throws UnreadPages.Revoked after the release
     */
    synchronized byte[] next(int maxBytes) {
        if (capture == null) {
            throw new UnreadPages.Revoked();
        }
        while (hasMore && sentBytes == encoded.length()) {
            encoded.clear();
            sentBytes = 0;
            try {
                hasMore = encoder.writePiece(maxBytes, encoded::putBytes);
            } catch (IOException e) {
                throw new UncheckedIOException("Encoding into memory does no I/O.", e);
            }
        }
        int length = Math.min(maxBytes, encoded.length() - sentBytes);
        ByteWriter out = new ByteWriter();
        if (length > 0) {
            ItemLines.text("BYTES " + length + "\r\n", out);
            out.putBytes(encoded.array(), sentBytes, length);
            ItemLines.text("\r\n", out);
            sentBytes += length;
        }
        return out.toByteArray();
    }
}
