package io.ringleader.store.transaction;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.item.Item;
import io.ringleader.store.old.OldProxyTurns;
import io.ringleader.store.transaction.TransactionRecord.State;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Writes and reads the {@link Transactions} in a partition's snapshot: the records, the {@link LockBans}, and any
 * {@link OldProxyTurns}. The locks and the queue are not saved, because they follow from the records.
 */
public final class TransactionSnapshot {
    private static final byte[] EMPTY = {};

    private TransactionSnapshot() {}

    /** Returns whether a snapshot needs {@code StoreSnapshot.QUEUE_VERSION}. */
    public static boolean needsQueueVersion(Transactions transactions) {
        return !transactions.turns().isEmpty()
                || transactions.records().stream().anyMatch(TransactionRecord::hasStartTime);
    }

    /** Returns the bytes for a snapshot; empty if there is nothing to remember. Equal states give equal bytes. */
    public static byte[] of(Transactions transactions) {
        OldProxyTurns turns = transactions.turns();
        if (transactions.isEmpty() && transactions.bans().isEmpty() && turns.isEmpty()) {
            return EMPTY;
        }
        ByteWriter out = new ByteWriter();
        Collection<TransactionRecord> all = transactions.records();
        out.putInt(all.size());
        all.forEach(record -> record.writeTo(out));
        transactions.bans().writeTo(out);
        if (!turns.isEmpty()) {
            turns.writeTo(out);
        }
        return out.toByteArray();
    }

    /** Loads the bytes that {@link #of} has written. */
    public static void restore(byte[] snapshot, Transactions transactions) {
        if (snapshot.length == 0) {
            return;
        }
        FieldReader in = new FieldReader(snapshot);
        for (int left = in.readCount(TransactionId.BYTES); left > 0; left--) {
            transactions.restore(TransactionRecord.read(in));
        }
        transactions.bans().readFrom(in);
        if (!in.isAtEnd()) {
            transactions.turns().readFrom(in.readCount(2 * Long.BYTES), in::readLong);
        }
        if (!in.isAtEnd()) {
            throw new MalformedBytesException("Bytes follow the transactions of a snapshot.");
        }
        // Suppose a damaged snapshot contains a transaction twice. Then the second record has replaced the first, so
        // a new snapshot has other bytes.
        if (!Arrays.equals(of(transactions), snapshot)) {
            throw new MalformedBytesException(
                    "The transactions of a snapshot are not written as a node writes them, for example not in order.");
        }
    }

    // ---- for backups

    /**
     * Returns whether the snapshot contains a hold of this holder, and no prepared
     * transaction. If not, a backup must not use the snapshot. Suppose a transaction was prepared here when the hold
     * began. It may have been committed since then, although this replica does not know it yet. Then the backup would
     * contain the changes of the transaction in other partitions, but not in this partition.
     *
     * @param snapshot the bytes that {@link #of} has written
     */
    public static boolean isHeldBy(int holder, byte[] snapshot) {
        if (snapshot.length == 0) {
            return false;
        }
        FieldReader in = new FieldReader(snapshot);
        for (int left = in.readCount(TransactionId.BYTES); left > 0; left--) {
            if (TransactionRecord.read(in).state == State.PREPARED) {
                return false;
            }
        }
        LockBans saved = new LockBans(hash -> {});
        saved.readFrom(in);
        return saved.isHeldBy(holder);
    }

    /**
     * Returns the old versions of the items that prepared runs have changed, see {@link RunExecutor#readSaved}.
     *
     * @param snapshot the bytes that {@link #of} has written
     */
    public static Map<ByteBuffer, Item> savedByRuns(byte[] snapshot) {
        Map<ByteBuffer, Item> saved = new HashMap<>();
        FieldReader in = new FieldReader(snapshot);
        for (int left = snapshot.length == 0 ? 0 : in.readCount(TransactionId.BYTES); left > 0; left--) {
            TransactionRecord record = TransactionRecord.read(in);
            if (record.isRun) {
                RunExecutor.readSaved(record.parts, saved);
            }
        }
        return saved;
    }

    /** Like the other {@code savedByRuns}, for the present state. */
    public static Map<ByteBuffer, Item> savedByRuns(Transactions transactions) {
        Map<ByteBuffer, Item> saved = new HashMap<>();
        transactions.records().stream()
                .filter(record -> record.isRun && record.state == State.PREPARED)
                .forEach(record -> RunExecutor.readSaved(record.parts, saved));
        return saved;
    }
}
