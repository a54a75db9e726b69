package io.ringleader.memcached;

import io.ringleader.memcached.RequestHandler.Kind;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.Encodable;
import io.ringleader.store.command.ItemCommand;
import io.ringleader.store.command.Op;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * One command, as a view of the input buffer. Each parser reuses one object for all its commands, so the content is
 * valid only during {@link RequestHandler#command}. A field that the operation does not have is 0.
 */
public final class Request implements Encodable {
    private static final byte[] RING_ORDER_KEY = "ringleader:ring".getBytes(StandardCharsets.US_ASCII);

    Operation op = Operation.GET;
    byte[] buffer = Words.NO_BYTES;

    /**
     * Start of the request in the buffer. All other offsets are relative to this one. So they stay valid if the caller
     * moves an incomplete request to another place before it passes more bytes.
     */
    int base;

    int keyStart;
    int keyLength;
    int valueStart;
    int valueLength;
    int clientFlags;
    long exptime;
    long cas;
    long delta;
    boolean noreply;
    boolean isOfOperator;
    /**
     * Whether the command is a set. A set overwrites any item, but a binary or meta set may have the condition that the
     * item has a certain cas id.
     */
    boolean isSet;
    /** The command for a classic set: {@link Op#SET} or {@link Op#SET_OR_REMOVE}. */
    byte setOp = Op.SET;
    /** The meta command; null for other commands. */
    MetaCommand meta;
    /** A key that was decoded from base64; null if the key in the buffer was not encoded. */
    byte[] decodedKey;
    /**
     * The command for the store, if it needs options that a classic command such as get or set does not have; otherwise
     * null.
     */
    ItemCommand itemCommand;
    /** Writes the reply if the command is binary, or if it is a refused {@code set}; null for other commands. */
    Reply reply;

    Request() {}

    void clear(Operation newOp) {
        op = newOp;
        keyStart = 0;
        keyLength = 0;
        valueStart = 0;
        valueLength = 0;
        clientFlags = 0;
        exptime = 0;
        cas = 0;
        delta = 0;
        noreply = false;
        isOfOperator = false;
        isSet = newOp == Operation.SET;
        setOp = Op.SET;
        meta = null;
        decodedKey = null;
        itemCommand = null;
        reply = null;
    }

    public Operation op() {
        return op;
    }

    /** Returns the array that contains the value. The array belongs to the connection, so copy what you keep. */
    public byte[] buffer() {
        return buffer;
    }

    /** Returns the array that contains the key. Copy what you keep, as for {@link #buffer}. */
    public byte[] keyBuffer() {
        return decodedKey == null ? buffer : decodedKey;
    }

    /** Index of the key in {@link #keyBuffer}. */
    public int keyOffset() {
        return decodedKey == null ? base + keyStart : 0;
    }

    /** 1 to 250; 0 for flush_all. */
    public int keyLength() {
        return keyLength;
    }

    /** Index of the value in {@link #buffer}. Only for set, add, replace, append, prepend and cas. */
    public int valueOffset() {
        return base + valueStart;
    }

    /** Length of the value, 0 to itemMaxBytes. */
    public int valueLength() {
        return valueLength;
    }

    /** The client's flags, unsigned. Only for storage commands; append and prepend keep the flags of the item. */
    public int clientFlags() {
        return clientFlags;
    }

    /**
     * Returns the expiry time as the client sent it. 0 means that the item never expires. A number from 1 to 2592000
     * means seconds from now, and a greater number is a Unix time in seconds. A negative number means that the item
     * expires immediately. For flush_all, this is the delay in the same form, but 0 means immediately.
     */
    public long exptime() {
        return meta == null ? exptime : meta.exptime();
    }

    /** The cas id to compare with, unsigned. Only for cas. */
    public long cas() {
        return cas;
    }

    /** The number to add or subtract, unsigned. Only for incr and decr. */
    public long delta() {
        return delta;
    }

    /** Whether the client wants no reply, not even an error. */
    public boolean noreply() {
        return noreply;
    }

    /** What the command needs from the store. */
    public Kind kind() {
        return meta != null ? meta.kind() : op.kind();
    }

    /**
     * Whether the reply may tell when the item was last read, as for the meta command {@code me}. Such a reply depends
     * on the node that serves the command.
     */
    public boolean showsAccesses() {
        return meta != null && meta.showsAccesses();
    }

    /** Whether the command must go through the log. */
    public boolean isWrite() {
        return kind() != Kind.READ;
    }

    /** Whether the command is for all keys. */
    public boolean isForAllKeys() {
        return op == Operation.FLUSH_ALL;
    }

    /** Whether this is {@code backup flush}, which removes all items whatever the settings are. */
    public boolean isOfOperator() {
        return isOfOperator;
    }

    /** Whether this is a transaction or a change of the ring. Such a command is not simply sent to one partition. */
    public boolean isForCluster() {
        return isTransaction() || isRingOrder();
    }

    /** Whether this is a transaction. {@link TransactionText} reads it from the value. */
    public boolean isTransaction() {
        return isAppend() && TransactionText.isKey(keyBuffer(), keyOffset(), keyLength);
    }

    /**
     * Whether this would store an item under the key for transactions. The gateway refuses such a request, because its client
     * would mistake {@code STORED} for a commit. Of all plain commands, only {@code ms} with {@code ME} is allowed, so that {@code restore} can bring back
     * an item of an earlier release.
     */
    public boolean storesAtTransactionKey() {
        if (!TransactionText.isKey(keyBuffer(), keyOffset(), keyLength) || isAppend()) {
            return false;
        }
        if (itemCommand != null) {
            return itemCommand.mayStore() && !(meta != null && itemCommand.isAdd());
        }
        return switch (op) {
            case SET, ADD, REPLACE, CAS, PREPEND -> true;
            default -> false;
        };
    }

    /** Whether this is an operator's order to change the ring. */
    public boolean isRingOrder() {
        return isAppend()
                && Arrays.equals(
                        keyBuffer(), keyOffset(), keyOffset() + keyLength, RING_ORDER_KEY, 0, RING_ORDER_KEY.length);
    }

    private boolean isAppend() {
        return op == Operation.APPEND || (itemCommand != null && itemCommand.isAppend());
    }

    /** Whether the result may contain a value. */
    public boolean isRetrieval() {
        return meta == null ? op.isRetrieval() : meta.returnsValue();
    }

    /** The object that writes the reply. */
    public Reply reply() {
        if (reply != null) {
            return reply;
        }
        return meta == null ? TextReplies.of(op, noreply) : meta;
    }

    /**
     * Turns a set whose value is too large into a removal of the old item. The client still gets the reply that the
     * set was refused.
     */
    void becomeRemoval(byte[] refusal) {
        reply = new RefusedSet(reply(), refusal);
        itemCommand = new ItemCommand().remove();
        if (op == Operation.CAS) {
            itemCommand.compare(cas);
        }
        op = Operation.DELETE;
        meta = null;
        valueLength = 0;
    }

    byte[] copyOfKey() {
        return Arrays.copyOfRange(keyBuffer(), keyOffset(), keyOffset() + keyLength);
    }

    /** Writes the command for the store. */
    @Override
    public void encode(ByteWriter out) {
        if (itemCommand == null) {
            encodeClassic(out);
        } else if (itemCommand.op() == Op.STORE) {
            itemCommand.writeTo(out, keyBuffer(), keyOffset(), keyLength, buffer, valueOffset(), valueLength);
        } else {
            itemCommand.writeTo(out, keyBuffer(), keyOffset(), keyLength);
        }
    }

    private void encodeClassic(ByteWriter out) {
        int key = keyOffset();
        int value = valueOffset();
        switch (op) {
            case GET, GETS -> CommandWriter.get(out, buffer, key, keyLength);
            case GAT, GATS -> CommandWriter.withNumber(out, Op.GAT, buffer, key, keyLength, exptime);
            case SET ->
                CommandWriter.store(
                        out, setOp, buffer, key, keyLength, clientFlags, exptime, buffer, value, valueLength);
            case ADD ->
                CommandWriter.store(
                        out, Op.ADD, buffer, key, keyLength, clientFlags, exptime, buffer, value, valueLength);
            case REPLACE ->
                CommandWriter.store(
                        out, Op.REPLACE, buffer, key, keyLength, clientFlags, exptime, buffer, value, valueLength);
            case CAS ->
                CommandWriter.cas(out, buffer, key, keyLength, clientFlags, exptime, cas, buffer, value, valueLength);
            case APPEND -> CommandWriter.extend(out, Op.APPEND, buffer, key, keyLength, buffer, value, valueLength);
            case PREPEND -> CommandWriter.extend(out, Op.PREPEND, buffer, key, keyLength, buffer, value, valueLength);
            case DELETE -> CommandWriter.delete(out, buffer, key, keyLength);
            case INCR -> CommandWriter.withNumber(out, Op.INCR, buffer, key, keyLength, delta);
            case DECR -> CommandWriter.withNumber(out, Op.DECR, buffer, key, keyLength, delta);
            case TOUCH -> CommandWriter.withNumber(out, Op.TOUCH, buffer, key, keyLength, exptime);
            case FLUSH_ALL -> CommandWriter.flushAll(out, exptime);
            case INSPECT -> throw new IllegalStateException("There is no classic command that inspects an item.");
        }
    }
}
