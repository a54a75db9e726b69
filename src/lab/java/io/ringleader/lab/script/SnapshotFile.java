package io.ringleader.lab.script;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.InvariantViolation;
import io.ringleader.raft.SnapshotPoint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A snapshot file in tests: a configuration, and the list of entries that the state machine has applied. */
final class SnapshotFile {
    private static final int HEADER_BYTES = 8 + 8 + 1 + 1;

    private SnapshotFile() {}

    static byte[] encode(Configuration configuration, List<Entry> applied) {
        byte[] head = configuration.encode();
        int length = applied.stream()
                .mapToInt(entry -> HEADER_BYTES + entry.payload().length)
                .sum();
        ByteBuffer buffer = ByteBuffer.allocate(1 + head.length + length);
        buffer.put((byte) head.length).put(head);
        for (Entry entry : applied) {
            buffer.putLong(entry.index()).putLong(entry.term()).put(entry.type().code());
            buffer.put((byte) entry.payload().length).put(entry.payload());
        }
        return buffer.array();
    }

    /** Returns the index and the term of the last of these entries. */
    static SnapshotPoint point(List<Entry> applied) {
        Entry last = applied.getLast();
        return new SnapshotPoint(last.index(), last.term());
    }

    /** The voters as of the snapshot. */
    static Configuration configuration(byte[] bytes) {
        return Configuration.decode(bytes, 1, bytes[0]);
    }

    /**
     * Returns the entries in a snapshot file. Fails if the bytes are not from {@link #encode}, for example because
     * chunks were mixed up.
     */
    static List<Entry> decode(byte[] bytes) {
        List<Entry> applied = new ArrayList<>();
        ByteBuffer buffer = ByteBuffer.wrap(bytes).position(1 + bytes[0]);
        while (buffer.hasRemaining()) {
            long index = buffer.getLong();
            long term = buffer.getLong();
            EntryType type = EntryType.ofCode(buffer.get());
            byte[] payload = new byte[buffer.get()];
            buffer.get(payload);
            if (index != applied.size() + 1) {
                throw new InvariantViolation("Entry " + index + " of a snapshot file follows " + applied.size() + ".");
            }
            applied.add(new Entry(index, term, type, payload));
        }
        return applied;
    }
}
