package io.ringleader.backup;

import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.command.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/** Applies the entries of a stopped replica to its snapshot, up to a chosen {@code flush_all} or to the end. */
final class StateReplay {
    /** Stands for "no flush" where the index of a flush is expected. */
    static final long TO_THE_END = Long.MAX_VALUE;

    final PartitionStore store;
    /** The entries at which a {@code flush_all} has taken effect so far. */
    final List<StoppedNode.End> flushes = new ArrayList<>();

    private final long flushIndex;
    private final ByteWriter results = new ByteWriter();

    /** @param flushIndex the entry with the {@code flush_all} before which the replay stops */
    StateReplay(PartitionStore snapshot, long flushIndex) {
        this.store = snapshot;
        this.flushIndex = flushIndex;
    }

    void apply(Entry entry) {
        if (entry.index() == flushIndex) {
            store.applyUntilFlush(entry.bytes(), entry.offset(), entry.length());
        } else if (entry.index() < flushIndex) {
            results.clear();
            int length = entry.type() == EntryType.COMMANDS ? entry.length() : 0;
            store.apply(entry.index(), entry.bytes(), entry.offset(), length, results);
            if (store.flushIndex() == entry.index()) {
                flushes.add(new StoppedNode.End(entry.term(), entry.index()));
            }
        }
    }
}
