package io.ringleader.store;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.command.TransactionId;

/** What a participant stores about one transaction. This class is not thread-safe. */
final class TransactionRecord {
    enum State {
        /** The conditions of the transaction hold, and its keys are locked until the outcome is known. */
        PREPARED,
        /** The transaction has taken effect. The record is kept as long as another node may ask for the outcome. */
        COMMITTED,
        /**
         * Another node asked for the outcome before the transaction was prepared here, and got the result NOTHING. So
         * the transaction must never be prepared here.
         */
        REFUSED;

        private static final State[] VALUES = values();

        static State ofCode(int code) {
            if (code < 0 || code >= VALUES.length) {
                throw new MalformedBytesException("No state of a transaction has the code " + code + ".");
            }
            return VALUES[code];
        }
    }

    static final byte[] NO_PARTS = {};
    private static final int[] NOBODY = {};
    private static final int PINNED = 1;
    private static final int RUN = 1 << 1;

    final TransactionId id;
    State state;
    /** Time of the PREPARE or RUN; for a refused transaction, time of the SETTLE that refused it. */
    final long timeMillis;
    /**
     * Until this time, commands outside transactions wait for the keys of this transaction. After this time, they are
     * refused.
     */
    long waitUntilMillis;
    /**
     * Whether another node has asked for the outcome and was told that this participant has voted YES. Then the
     * coordinator can no longer withdraw the transaction.
     */
    boolean pinned;

    /**
     * Whether the transaction is a run, see {@link RunExecutor}. {@link LastChanges} does not record the changes of a
     * run, because a client is allowed to see only some of them.
     */
    boolean isRun;

    int[] participants = NOBODY;
    /** By how many bytes the items may grow when the transaction ends. */
    long reservedBytes;

    /**
     * What the transaction does with each key when it commits. A run has changed the items already, so its parts
     * contain the old versions of these items, for the case that the run aborts.
     */
    byte[] parts = NO_PARTS;

    TransactionRecord(TransactionId id, State state, long timeMillis) {
        this.id = id;
        this.state = state;
        this.timeMillis = timeMillis;
    }

    /** Clears the fields that only a prepared transaction needs. */
    void finish(State end) {
        expect(state == State.PREPARED, "only a prepared transaction ends");
        state = end;
        pinned = false;
        isRun = false;
        waitUntilMillis = 0;
        reservedBytes = 0;
        parts = NO_PARTS;
    }

    void writeTo(ByteWriter out) {
        id.writeTo(out);
        out.putByte(state.ordinal());
        out.putLong(timeMillis);
        out.putLong(waitUntilMillis);
        out.putByte((pinned ? PINNED : 0) | (isRun ? RUN : 0));
        out.putLong(reservedBytes);
        out.putInt(participants.length);
        for (int partition : participants) {
            out.putInt(partition);
        }
        out.putInt(parts.length);
        out.putBytes(parts, 0, parts.length);
    }

    static TransactionRecord read(FieldReader in) {
        TransactionId id = new TransactionId(in.readInt(), in.readLong(), in.readLong());
        State state = State.ofCode(in.readByte());
        TransactionRecord record = new TransactionRecord(id, state, in.readLong());
        record.waitUntilMillis = in.readLong();
        int bits = in.readByte();
        record.pinned = (bits & PINNED) != 0;
        record.isRun = (bits & RUN) != 0;
        record.reservedBytes = in.readLong();
        record.participants = new int[in.readCount(Integer.BYTES)];
        for (int i = 0; i < record.participants.length; i++) {
            record.participants[i] = in.readInt();
        }
        record.parts = in.readBytes();
        return record;
    }
}
