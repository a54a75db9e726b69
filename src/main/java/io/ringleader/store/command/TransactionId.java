package io.ringleader.store.command;

/**
 * The id of a transaction, unique in the cluster.
 *
 * @param node the coordinator: the node to which the client is connected
 * @param incarnation grows with every start of that node
 * @param number grows with every transaction of that incarnation; if a transaction is tried again, it gets a new number
 */
public record TransactionId(int node, long incarnation, long number) implements Comparable<TransactionId> {
    public static final int BYTES = Integer.BYTES + 2 * Long.BYTES;

    public static TransactionId read(byte[] buffer, int at) {
        return new TransactionId(
                ByteWriter.getInt(buffer, at),
                ByteWriter.getLong(buffer, at + Integer.BYTES),
                ByteWriter.getLong(buffer, at + Integer.BYTES + Long.BYTES));
    }

    public void writeTo(ByteWriter out) {
        out.putInt(node);
        out.putLong(incarnation);
        out.putLong(number);
    }

    @Override
    public int compareTo(TransactionId other) {
        if (node != other.node) {
            return Integer.compare(node, other.node);
        }
        return incarnation != other.incarnation
                ? Long.compare(incarnation, other.incarnation)
                : Long.compare(number, other.number);
    }
}
