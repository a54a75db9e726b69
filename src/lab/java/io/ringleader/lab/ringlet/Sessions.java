package io.ringleader.lab.ringlet;

import io.ringleader.lab.ringlet.Request.WriteId;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * Lets a write take effect once, even if the log has several copies of it (§8, thesis §6.3). For each session, the table
 * remembers the last write and its reply.
 */
final class Sessions {
    static final int SESSIONS_MAX = 10_000;
    static final String EXPIRED = "SERVER_ERROR outcome unknown: the session has expired";

    private record LastWrite(long sequence, String reply) {}

    /** In the order of their last writes. Only the log decides this order, so all replicas evict the same session. */
    private final SequencedMap<Long, LastWrite> table = new LinkedHashMap<>();

    private final int capacity;

    Sessions(int capacity) {
        this.capacity = capacity;
    }

    /** Returns the number of the new session. It is a log index, so an evicted session can never be opened again. */
    String open(long logIndex) {
        table.put(logIndex, new LastWrite(0, ""));
        if (table.size() > capacity) {
            table.pollFirstEntry();
        }
        return Long.toString(logIndex);
    }

    String applyOnce(WriteId id, Supplier<String> write) {
        LastWrite last = table.get(id.session());
        if (last == null) {
            // The write may be a late copy, whose original was applied before the session was evicted.
            return EXPIRED;
        }
        if (id.sequence() <= last.sequence()) {
            // A copy. If it is older than the last write, the router already has its reply, and ignores this one.
            return last.reply();
        }
        String reply = write.get();
        table.remove(id.session()); // so that put moves the session to the end
        table.put(id.session(), new LastWrite(id.sequence(), reply));
        return reply;
    }

    /** Keeps the order, because the order decides the next eviction. */
    void save(DataOutput out) throws IOException {
        out.writeInt(table.size());
        for (Map.Entry<Long, LastWrite> session : table.entrySet()) {
            out.writeLong(session.getKey());
            out.writeLong(session.getValue().sequence());
            out.writeUTF(session.getValue().reply());
        }
    }

    void load(DataInput in) throws IOException {
        table.clear();
        for (int left = in.readInt(); left > 0; left--) {
            table.put(in.readLong(), new LastWrite(in.readLong(), in.readUTF()));
        }
    }
}
