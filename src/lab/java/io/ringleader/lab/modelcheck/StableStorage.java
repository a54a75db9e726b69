package io.ringleader.lab.modelcheck;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.SnapshotPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The state that a restarting node finds on its disk. Immutable.
 *
 * @param configuration the voters at the snapshot
 */
record StableStorage(HardState hardState, SnapshotPoint snapshot, Configuration configuration, List<Entry> entries) {
    /** Returns the disk of a new replica. */
    static StableStorage created(Configuration configuration) {
        return new StableStorage(HardState.INITIAL, SnapshotPoint.NONE, configuration, List.of());
    }

    /** @param files the complete snapshots, with the voters at each snapshot */
    StableStorage with(Durable durable, Map<SnapshotPoint, Configuration> files, Fault fault) {
        return switch (durable) {
            case HardState hard -> {
                long vote = fault == Fault.VOTES_ARE_NOT_WRITTEN ? HardState.NOBODY : hard.votedFor();
                yield new StableStorage(new HardState(hard.term(), vote), snapshot, configuration, entries);
            }
            case Entry entry -> withEntry(entry, fault);
            case SnapshotPoint point -> withSnapshot(point, files.get(point));
            case Created _, Deleted _ -> throw new IllegalArgumentException("Raft does not write " + durable + ".");
        };
    }

    private StableStorage withSnapshot(SnapshotPoint point, Configuration voters) {
        boolean continues = holds(point.index(), point.term());
        List<Entry> rest = entries.stream()
                .filter(entry -> continues && entry.index() > point.index())
                .toList();
        return new StableStorage(hardState, point, voters, rest);
    }

    private StableStorage withEntry(Entry entry, Fault fault) {
        int position = (int) (entry.index() - snapshot.index() - 1);
        if (fault == Fault.OVERWRITES_ARE_LOST && position < entries.size()) {
            return this;
        }
        List<Entry> changed = new ArrayList<>(entries.subList(0, position));
        changed.add(entry);
        return new StableStorage(hardState, snapshot, configuration, changed);
    }

    StableStorage withoutLastEntry() {
        return entries.isEmpty()
                ? this
                : new StableStorage(
                        hardState, snapshot, configuration, List.copyOf(entries.subList(0, entries.size() - 1)));
    }

    boolean holds(long index, long term) {
        int position = (int) (index - snapshot.index() - 1);
        return index <= snapshot.index()
                || (position < entries.size() && entries.get(position).term() == term);
    }

    @Override
    public String toString() {
        return "term " + hardState.term() + ", vote " + hardState.votedFor() + ", snapshot " + snapshot + " of "
                + configuration + ", entries "
                + entries;
    }
}
