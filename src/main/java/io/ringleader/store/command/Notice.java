package io.ringleader.store.command;

import java.nio.ByteBuffer;

/**
 * What a replica tells a coordinator without a request: the vote of a transaction that has waited or has passed a waiter, or a
 * wound. A notice may get lost, which costs only time.
 *
 * @param vote a vote from a committed entry, or {@link Vote#WOUNDED}
 * @param part see {@link ResultReader#part}
 * @param newestStartTime the latest start time that the replica has seen
 */
public record Notice(TransactionId id, int partition, byte vote, int part, long newestStartTime) {
    /** Only a faulty proxy sends a later start time. Notices leave it out, because the clocks that follow it could overflow. */
    public static final long START_TIME_MAX = 1L << 61;

    private static final int BYTES = TransactionId.BYTES + Integer.BYTES + 1 + Integer.BYTES + Long.BYTES;

    /** The id of the gateway that coordinates the transaction. */
    public int gateway() {
        return id.node();
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(BYTES);
        id.writeTo(out);
        out.putInt(partition);
        out.putByte(vote);
        out.putInt(part);
        out.putLong(newestStartTime);
        return out.toByteArray();
    }

    /** @throws MalformedBytesException if the bytes have the wrong length */
    public static Notice decode(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new MalformedBytesException("A notice has " + bytes.length + " bytes instead of " + BYTES + ".");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).position(TransactionId.BYTES);
        return new Notice(TransactionId.read(bytes, 0), in.getInt(), in.get(), in.getInt(), in.getLong());
    }
}
