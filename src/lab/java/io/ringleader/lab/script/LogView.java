package io.ringleader.lab.script;

import io.ringleader.raft.Entry;
import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;
import java.util.List;
import java.util.stream.LongStream;

/** Reads the log of a replica through the public methods of {@link Raft}. */
public record LogView(Raft raft) {
    SnapshotPoint base() {
        return raft.logBase();
    }

    public long firstIndex() {
        return base().index() + 1;
    }

    public long lastIndex() {
        return raft.lastIndex();
    }

    Entry entry(long index) {
        return raft.entry(index);
    }

    /** Returns whether the log knows the term at the index: the log has an entry there, or the index is the base. */
    boolean covers(long index) {
        return index >= base().index() && index <= lastIndex();
    }

    public long term(long index) {
        return index == base().index() ? base().term() : entry(index).term();
    }

    public boolean has(long index, long term) {
        return covers(index) && term(index) == term;
    }

    /** Returns the entries from this index on, as far as the log has them. */
    public List<Entry> from(long index) {
        return LongStream.rangeClosed(Math.max(index, firstIndex()), lastIndex())
                .mapToObj(this::entry)
                .toList();
    }
}
