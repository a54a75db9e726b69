package io.ringleader.node.admin;

import io.ringleader.store.SnapshotEncoder;
import io.ringleader.store.command.ByteWriter;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Cuts the snapshot of a partition into replies. The encoder writes whole items, which may not fit into one reply. */
final class StatePieces {
    private final SnapshotEncoder encoder;
    private final ByteWriter encoded = new ByteWriter();
    private int sentBytes;
    private boolean hasMore = true;

    StatePieces(SnapshotEncoder encoder) {
        this.encoder = encoder;
    }

    /** Returns a line {@code BYTES} and at most this many bytes of the snapshot; nothing after its end. */
    byte[] next(int maxBytes) {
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
