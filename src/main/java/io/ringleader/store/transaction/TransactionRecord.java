package io.ringleader.store.transaction;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.command.PartReader;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import java.util.Comparator;

/** What a participant stores about one transaction. This class is not thread-safe. */
public final class TransactionRecord {
    public enum State {
        /** The conditions of the transaction hold, and its keys are locked until the outcome is known. */
        PREPARED,
        /** The transaction has taken effect. The record is kept as long as another node may ask for the outcome. */
        COMMITTED,
        /**
         * The transaction must never be prepared here. Either it has left the queue without the vote YES, or another node
         * asked for the outcome before the PREPARE arrived, and got the result NOTHING.
         */
        REFUSED,
        /** The transaction is in the {@link LockQueue}. It has neither a vote nor locks here. */
        WAITING;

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
    private static final int START_TIME = 1 << 2;

    static final Comparator<TransactionRecord> OLDEST_FIRST =
            Comparator.<TransactionRecord>comparingLong(each -> each.startTime).thenComparing(each -> each.id);

    public final TransactionId id;
    State state;
    /** When the transaction has locked its keys. Without locks, this is the time of its first entry. */
    long timeMillis;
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

    /** Earlier for an older transaction. A refused transaction has a start time only if it has waited here. */
    long startTime = TransactionCommands.NO_START_TIME;

    /**
     * The entry whose PREPARE or queue has locked the keys; 0 for a run. Snapshots lack this index, so no vote may depend on it.
     * See {@link KeyLocks#hidesFromWaitingRead}.
     */
    long lockIndex;

    public int[] participants = NOBODY;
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

    boolean hasStartTime() {
        return startTime != TransactionCommands.NO_START_TIME;
    }

    boolean isYoungerThan(TransactionRecord other) {
        return OLDEST_FIRST.compare(this, other) > 0;
    }

    /** Whether the transaction holds its keys, or waits for them. */
    boolean isOpen() {
        return state == State.PREPARED || state == State.WAITING;
    }

    /** Whether the transaction has left the queue without the vote YES. Its only PREPARE has arrived, so it gets no other vote. */
    boolean isFormerWaiter() {
        return state == State.REFUSED && hasStartTime();
    }

    PartReader readParts() {
        return new PartReader().reset(parts, 0, parts.length);
    }

    /** Clears the fields that only an open transaction needs. */
    void finish(State end) {
        expect(isOpen(), "only an open transaction ends");
        startTime = end == State.REFUSED ? startTime : TransactionCommands.NO_START_TIME;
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
        out.putByte((pinned ? PINNED : 0) | (isRun ? RUN : 0) | (hasStartTime() ? START_TIME : 0));
        if (hasStartTime()) {
            out.putLong(startTime);
        }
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
        record.startTime = (bits & START_TIME) != 0 ? in.readLong() : TransactionCommands.NO_START_TIME;
        record.reservedBytes = in.readLong();
        record.participants = new int[in.readCount(Integer.BYTES)];
        for (int i = 0; i < record.participants.length; i++) {
            record.participants[i] = in.readInt();
        }
        record.parts = in.readBytes();
        return record;
    }
}
