package io.ringleader.lab.project;

import io.ringleader.lab.project.Rules.Entry;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The log of a student's server. As in the paper, the first index is 1. */
public final class Log {
    private static final int MAX_ENTRIES = 1_000;

    /** Each change replaces the list, so the judge can keep an earlier state without a copy. */
    private List<Entry> entries;

    private Snapshot snapshot;

    /** @param entries all entries from index 1 on. The student sees only the entries after the snapshot */
    Log(List<Entry> entries, Snapshot snapshot) {
        this.entries = entries;
        this.snapshot = snapshot;
    }

    /** Returns the snapshot that has replaced the first entries. Its index is 0 if there is none. */
    public Snapshot snapshot() {
        return snapshot;
    }

    /** Discards all entries and the old snapshot. The log then ends at the index of the new snapshot. */
    public void replaceBy(Snapshot next) {
        snapshot = Objects.requireNonNull(next, "log.replaceBy needs a snapshot");
        entries = next.entries;
    }

    /** Counts the entries of the snapshot, too. Returns 0 if the log is empty. */
    public int lastIndex() {
        return entries.size();
    }

    /** Returns 0 for index 0. */
    public int term(int index) {
        requireIndex("term", index, snapshot.index(), lastIndex());
        return index == 0 ? 0 : entries.get(index - 1).term();
    }

    /** Returns the entries from the index to the end. The index after the last entry gives an empty list. */
    public List<Entry> from(int index) {
        requireIndex("from", index, snapshot.index() + 1, lastIndex() + 1);
        return entries.subList(index - 1, lastIndex());
    }

    public void append(Entry entry) {
        Objects.requireNonNull(entry, "log.append needs an entry");
        if (lastIndex() - snapshot.index() == MAX_ENTRIES) {
            throw new IllegalStateException("The log has " + MAX_ENTRIES + " entries, far more than clients have sent");
        }
        entries = Stream.concat(entries.stream(), Stream.of(entry)).toList();
    }

    /** Deletes the entry at the index and all that follow it. */
    public void deleteFrom(int index) {
        requireIndex("deleteFrom", index, snapshot.index() + 1, lastIndex() + 1);
        entries = entries.subList(0, index - 1);
    }

    void compact(int index, String state) {
        snapshot = new Snapshot(entries.subList(0, index), state);
    }

    List<Entry> entries() {
        return entries;
    }

    private void requireIndex(String method, int index, int lowest, int highest) {
        if (index < lowest || index > highest) {
            throw new IndexOutOfBoundsException("log." + method + "(" + index + ") needs an index from " + lowest
                    + " to " + highest + ", because the last index is " + lastIndex()
                    + (snapshot.index() == 0 ? "" : ", and the snapshot ends at " + snapshot.index()));
        }
    }
}
