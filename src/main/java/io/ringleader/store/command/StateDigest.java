package io.ringleader.store.command;

/**
 * A hash of the state of one replica directly after the entry {@code index}. The replica sends the hash through the
 * partition's log, so that all replicas can compare it with the hash of their own state.
 *
 * @param index the index of the last entry that the replica had applied
 * @param server the id of the replica in Raft
 * @param value the hash, see {@code SnapshotCapture.digest}
 * @param format how the hash was computed. Digests of different formats cannot be compared
 */
public record StateDigest(long index, long server, long value, int format) {
    /** The hash of a snapshot whose items are in order. Release 1.3.0 ignores all other formats. */
    public static final int ORDERED_FORMAT = 5;
    /** The sum of the hashes of the parts of a snapshot, see {@code CaptureDigest}. */
    public static final int SUM_FORMAT = 261;

    static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

    public static StateDigest read(long index, byte[] buffer, int at) {
        return new StateDigest(
                index,
                ByteWriter.getLong(buffer, at),
                ByteWriter.getLong(buffer, at + Long.BYTES),
                ByteWriter.getInt(buffer, at + 2 * Long.BYTES));
    }
}
