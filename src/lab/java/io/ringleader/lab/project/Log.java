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

    Log(List<Entry> entries) {
        this.entries = entries;
    }

    /** Returns 0 if the log is empty. */
    public int lastIndex() {
        return entries.size();
    }

    /** Returns 0 for index 0. */
    public int term(int index) {
        requireIndex("term", index, 0, lastIndex());
        return index == 0 ? 0 : entries.get(index - 1).term();
    }

    /** Returns the entries from the index to the end. The index after the last entry gives an empty list. */
    public List<Entry> from(int index) {
        requireIndex("from", index, 1, lastIndex() + 1);
        return entries.subList(index - 1, lastIndex());
    }

    public void append(Entry entry) {
        Objects.requireNonNull(entry, "log.append needs an entry");
        if (lastIndex() == MAX_ENTRIES) {
            throw new IllegalStateException("The log has " + MAX_ENTRIES + " entries, far more than clients have sent");
        }
        entries = Stream.concat(entries.stream(), Stream.of(entry)).toList();
    }

    /** Deletes the entry at the index and all that follow it. */
    public void deleteFrom(int index) {
        requireIndex("deleteFrom", index, 1, lastIndex() + 1);
        entries = entries.subList(0, index - 1);
    }

    List<Entry> entries() {
        return entries;
    }

    private void requireIndex(String method, int index, int lowest, int highest) {
        if (index < lowest || index > highest) {
            throw new IndexOutOfBoundsException("log." + method + "(" + index + ") needs an index from " + lowest
                    + " to " + highest + ", because the last index is " + lastIndex());
        }
    }
}
