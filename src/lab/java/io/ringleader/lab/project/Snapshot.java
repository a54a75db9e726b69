package io.ringleader.lab.project;

import io.ringleader.lab.project.Rules.Entry;
import java.util.List;

/**
 * The state after the entries up to an index (§7). Only the judge makes a snapshot. The judge still sees the entries in
 * it, so the properties of Figure 3 need no special case for snapshots.
 */
public final class Snapshot {
    static final Snapshot NONE = new Snapshot(List.of(), "");

    final List<Entry> entries;
    final String state;

    Snapshot(List<Entry> entries, String state) {
        this.entries = entries;
        this.state = state;
    }

    /** Returns the index of the last entry that the snapshot replaces: "lastIncludedIndex" in Figure 13. */
    public int index() {
        return entries.size();
    }

    /** Returns the term of that entry. */
    public int term() {
        return entries.isEmpty() ? 0 : entries.getLast().term();
    }
}
