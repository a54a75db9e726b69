package io.ringleader.lab.sim.check;

import io.ringleader.raft.Created;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Entry;
import io.ringleader.raft.LogRecords;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the records of one replica as a program does that uses {@code raft} as a library. After each restart,
 * {@link LogRecords} must find the same state as the log of the node.
 */
final class LibraryLog {
    private static final byte[] NO_PAYLOAD = {};

    private List<Durable> records;

    LibraryLog(long server) {
        records = new ArrayList<>(List.of(Created.learner(server)));
    }

    void add(Durable record) {
        records.add(
                record instanceof Entry entry
                        ? new Entry(entry.index(), entry.term(), entry.type(), NO_PAYLOAD)
                        : record);
    }

    boolean recovers(Raft raft) {
        records.add(raft.snapshot()); // the node may have found a snapshot that its log does not mention yet
        records = LogRecords.decode(LogRecords.encode(LogRecords.compact(records)));
        PersistentState found = PersistentState.recover(records, snapshot -> raft.configurationAt(snapshot.index()));
        return found.hardState().term() == raft.term()
                && found.hardState().votedFor() == raft.votedFor()
                && found.snapshot().index() + found.entries().size() == raft.lastIndex()
                && found.entries().stream()
                        .allMatch(entry -> raft.entry(entry.index()).term() == entry.term());
    }
}
