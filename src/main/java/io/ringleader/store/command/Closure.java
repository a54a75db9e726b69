package io.ringleader.store.command;

import io.ringleader.ring.Ring;

/**
 * Says for which repartition a partition is closed. A closed partition never opens again. It refuses all commands of clients,
 * evicts nothing, and its time stands still. It only ends its prepared transactions. After that it is <em>final</em>: all its
 * replicas have the same visible items forever.
 *
 * @param partitions how many partitions the next cluster will have
 */
public record Closure(int partitions, boolean wantsPartitionKeys) {
    public static final int BYTES = Integer.BYTES + 1;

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
        out.putByte(wantsPartitionKeys ? 1 : 0);
    }

    /** @throws MalformedBytesException if the bytes are not what {@link #writeTo} writes */
    public static Closure decode(byte[] bytes, int offset, int length) {
        int partitions = length == BYTES ? ByteWriter.getInt(bytes, offset) : 0;
        if (partitions < 1 || partitions > Ring.MAX_PARTITIONS || (bytes[offset + Integer.BYTES] & ~1) != 0) {
            throw new MalformedBytesException("The closure of a partition at offset " + offset + " is illegal.");
        }
        return new Closure(partitions, bytes[offset + Integer.BYTES] == 1);
    }
}
