package io.ringleader.store.command;

import io.ringleader.ring.Ring;

/**
 * Says for which repartition a partition is closed. A closed partition never opens again. It refuses all commands of clients,
 * evicts nothing, and its time stands still. It only ends its prepared transactions. After that it is <em>final</em>: all its
 * replicas have the same items forever.
 *
 * @param partitions how many partitions the next cluster will have
 * @param keepsItems whether the partition also stops to remove expired and flushed items, so that its children inherit them. A
 *     closure before version 16 of the protocol lacks this, and its partition is final only when it has removed these items
 */
public record Closure(int partitions, boolean wantsPartitionKeys, boolean keepsItems) {
    public static final int BYTES = Integer.BYTES + 1;

    private static final int PARTITION_KEYS = 1;
    private static final int KEEPS_ITEMS = 2;

    public Closure(int partitions, boolean wantsPartitionKeys) {
        this(partitions, wantsPartitionKeys, false);
    }

    /** Appends a {@link Op#CLOSE}, which has no effect if the partition has a ring record above this revision. */
    public void writeCommand(ByteWriter out, long revision) {
        out.putByte(Op.CLOSE);
        out.putByte(0);
        out.putLong(revision);
        out.putInt(BYTES);
        writeTo(out);
    }

    public void writeTo(ByteWriter out) {
        out.putInt(partitions);
        out.putByte((wantsPartitionKeys ? PARTITION_KEYS : 0) | (keepsItems ? KEEPS_ITEMS : 0));
    }

    /** @throws MalformedBytesException if the bytes are not what {@link #writeTo} writes */
    public static Closure decode(byte[] bytes, int offset, int length) {
        int partitions = length == BYTES ? ByteWriter.getInt(bytes, offset) : 0;
        int bits = length == BYTES ? bytes[offset + Integer.BYTES] : 0;
        if (partitions < 1 || partitions > Ring.MAX_PARTITIONS || (bits & ~(PARTITION_KEYS | KEEPS_ITEMS)) != 0) {
            throw new MalformedBytesException("The closure of a partition at offset " + offset + " is illegal.");
        }
        return new Closure(partitions, (bits & PARTITION_KEYS) != 0, (bits & KEEPS_ITEMS) != 0);
    }
}
