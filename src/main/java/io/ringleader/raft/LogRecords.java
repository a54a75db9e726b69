package io.ringleader.raft;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Helps an owner that keeps the {@link Durable} records of one replica in a file: converts the records to bytes and
 * back, and finds the records that are still needed. {@link PersistentState#recover} restarts a replica from them.
 *
 * <p>A record is one byte for its kind, followed by its fields. Later releases can read these bytes. They have no
 * checksum, so the owner must add one to notice an incomplete write.
 */
public final class LogRecords {
    private static final int HARD_STATE = 1;
    private static final int ENTRY = 2;
    private static final int SNAPSHOT = 3;
    private static final int CREATED = 4;
    private static final int DELETED = 5;

    private LogRecords() {}

    /** Returns the bytes of the records, one after the other. */
    public static byte[] encode(List<? extends Durable> records) {
        ArrayOutput out = new ArrayOutput();
        for (Durable record : records) {
            switch (record) {
                case HardState hardState -> {
                    out.putByte(HARD_STATE);
                    out.putLong(hardState.term());
                    out.putLong(hardState.votedFor());
                }
                case Entry entry -> {
                    out.putByte(ENTRY);
                    out.putLong(entry.index());
                    MessageCodec.writeEntry(out, entry);
                }
                case SnapshotPoint snapshot -> {
                    out.putByte(SNAPSHOT);
                    MessageCodec.writePoint(out, snapshot);
                }
                case Created created -> {
                    out.putByte(CREATED);
                    out.putLong(created.server());
                    MessageCodec.writeBytes(out, created.configuration().encode());
                }
                case Deleted _ -> out.putByte(DELETED);
            }
        }
        return out.toByteArray();
    }

    /**
     * Returns the records that {@link #encode} has written. Their entries point into the array, so do not change it.
     *
     * @throws IllegalArgumentException if the bytes are not whole records
     */
    public static List<Durable> decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        List<Durable> records = new ArrayList<>();
        try {
            while (in.hasRemaining()) {
                records.add(read(in));
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(
                    "The bytes end in the middle of record " + (records.size() + 1) + ".", e);
        }
        return records;
    }

    private static Durable read(ByteBuffer in) {
        int kind = in.get();
        return switch (kind) {
            case HARD_STATE -> new HardState(in.getLong(), in.getLong());
            case ENTRY -> MessageCodec.readEntry(in.getLong(), in);
            case SNAPSHOT -> MessageCodec.readPoint(in);
            case CREATED -> {
                long server = in.getLong();
                byte[] configuration = MessageCodec.readBytes(in);
                yield new Created(server, Configuration.decode(configuration, 0, configuration.length));
            }
            case DELETED -> new Deleted();
            default ->
                throw new IllegalArgumentException(
                        "The record at byte " + (in.position() - 1) + " has the unknown kind " + kind + ".");
        };
    }

    /**
     * Returns the records that a restart needs: {@link Created}, the last {@link HardState}, the last
     * {@link SnapshotPoint}, and the entries after the snapshot. The owner may replace its log by the result, if it
     * does so atomically.
     *
     * @param records all records of the replica, in the order in which they were written
     * @throws IllegalArgumentException if a record is missing, or the replica was deleted
     */
    public static List<Durable> compact(List<? extends Durable> records) {
        PersistentState state = replay(records);
        List<Durable> needed = new ArrayList<>(List.of(records.get(0), state.hardState(), state.snapshot()));
        needed.addAll(state.entries());
        return needed;
    }

    /** Returns the state after these records, but with the first configuration, even if there is a snapshot. */
    static PersistentState replay(List<? extends Durable> records) {
        if (records.isEmpty() || !(records.get(0) instanceof Created created)) {
            throw new IllegalArgumentException("The log does not begin with the record Created. Before the first start"
                    + " of a replica, write Created.voter(id, voters) to its log.");
        }
        HardState hardState = HardState.INITIAL;
        SnapshotPoint snapshot = SnapshotPoint.NONE;
        List<Entry> entries = new ArrayList<>();
        for (Durable record : records.subList(1, records.size())) {
            if (record instanceof HardState next && next.term() >= hardState.term()) {
                hardState = next;
            } else if (record instanceof Entry entry
                    && entry.term() <= hardState.term()
                    && entry.index() > snapshot.index()
                    && entry.index() <= snapshot.index() + entries.size() + 1) {
                // The entry replaces all entries with the same or a higher index (§5.3).
                entries.subList((int) (entry.index() - snapshot.index() - 1), entries.size())
                        .clear();
                entries.add(entry);
            } else if (record instanceof SnapshotPoint next
                    && next.term() <= hardState.term()
                    && next.index() >= snapshot.index()) {
                discard(entries, next.index() - snapshot.index(), next.term());
                snapshot = next;
            } else if (record instanceof Deleted) {
                throw new IllegalArgumentException("Replica " + created.server() + " was removed from its group. Do not"
                        + " start it again: delete its files, and create a learner with a new id.");
            } else {
                throw new IllegalArgumentException("The " + record.getClass().getSimpleName() + " " + record
                        + " cannot follow a log with the term " + hardState.term() + ", the snapshot " + snapshot
                        + " and the last index " + (snapshot.index() + entries.size())
                        + ". Write Created once, and then every record of Effects.durables(), in order.");
            }
        }
        return new PersistentState(created.server(), hardState, snapshot, created.configuration(), entries);
    }

    /**
     * Discards the first entries, which a snapshot contains. If the last of them does not have the term of the
     * snapshot, the later entries do not follow the snapshot, and are discarded too (Figure 13, steps 6 and 7).
     */
    private static void discard(List<Entry> entries, long count, long lastTerm) {
        boolean matches = count == 0
                || (count <= entries.size() && entries.get((int) count - 1).term() == lastTerm);
        entries.subList(0, matches ? (int) count : entries.size()).clear();
    }
}
