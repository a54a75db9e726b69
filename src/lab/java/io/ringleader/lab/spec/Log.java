package io.ringleader.lab.spec;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.SnapshotPoint;
import java.util.Arrays;
import java.util.List;

/**
 * The log of a server ({@code log[]} in Figure 2). Immutable. The entries up to {@link #base} were discarded, because a
 * snapshot contains them (§7). The log still knows the term of the last discarded entry, and the configuration at that
 * index.
 */
public final class Log {
    static final Log EMPTY = of(SnapshotPoint.NONE, Configuration.NONE, List.of());

    private final SnapshotPoint base;
    private final Configuration atBase;
    private final Entry[] entries;
    /** The newest configuration in the log. It is kept here, so that no method has to search the entries for it. */
    private final Configuration configuration;

    private Log(SnapshotPoint base, Configuration atBase, Entry[] entries) {
        this.base = base;
        this.atBase = atBase;
        this.entries = entries;
        this.configuration = configurationAt(lastIndex());
    }

    private Log(SnapshotPoint base, Configuration atBase, Entry[] entries, Configuration newest) {
        this.base = base;
        this.atBase = atBase;
        this.entries = entries;
        this.configuration = newest;
    }

    static Log of(SnapshotPoint base, Configuration atBase, List<Entry> entries) {
        return new Log(base, atBase, entries.toArray(Entry[]::new));
    }

    SnapshotPoint base() {
        return base;
    }

    long lastIndex() {
        return base.index() + entries.length;
    }

    long lastTerm() {
        return entries.length == 0 ? base.term() : entries[entries.length - 1].term();
    }

    boolean covers(long index) {
        return index >= base.index() && index <= lastIndex();
    }

    /** Returns whether the log still contains the entry at the index. */
    boolean has(long index) {
        return index > base.index() && index <= lastIndex();
    }

    long term(long index) {
        return index == base.index() ? base.term() : entry(index).term();
    }

    Entry entry(long index) {
        if (!has(index)) {
            throw new IllegalArgumentException("There is no entry " + index + " in " + this + ".");
        }
        return entries[(int) (index - base.index() - 1)];
    }

    boolean matches(long index, long term) {
        return covers(index) && term(index) == term;
    }

    /** Returns whether a log that ends with this index and term is at least as up-to-date as this log (§5.4.1). */
    boolean isAtMost(long otherIndex, long otherTerm) {
        return otherTerm > lastTerm() || (otherTerm == lastTerm() && otherIndex >= lastIndex());
    }

    // ---- who votes (§6)

    /** Returns the newest configuration in the log. */
    Configuration configuration() {
        return configuration;
    }

    /**
     * Returns the configuration that applies at an index: the last configuration in the log up to this index. The log
     * must cover the index.
     */
    Configuration configurationAt(long index) {
        long at = configurationIndexAt(index);
        return has(at) ? configurationIn(entry(at)) : atBase;
    }

    /**
     * Returns the index of the last configuration entry up to this index. If that entry was discarded, returns the
     * index of {@link #base}.
     */
    long configurationIndexAt(long index) {
        long at = index;
        while (has(at) && entry(at).type() != EntryType.CONFIGURATION) {
            at--;
        }
        return at;
    }

    static Configuration configurationIn(Entry entry) {
        return Configuration.decode(entry.bytes(), entry.offset(), entry.length());
    }

    // ---- changes, each of which returns a new log

    Log append(Entry entry) {
        Entry[] longer = Arrays.copyOf(entries, entries.length + 1);
        longer[entries.length] = entry;
        boolean isNews = entry.type() == EntryType.CONFIGURATION;
        return new Log(base, atBase, longer, isNews ? configurationIn(entry) : configuration);
    }

    /**
     * Returns the part of this log before the index. If a removed entry was a configuration, the last configuration
     * before the index applies again.
     */
    Log before(long index) {
        return index > lastIndex()
                ? this
                : new Log(base, atBase, Arrays.copyOf(entries, (int) (index - base.index() - 1)));
    }

    /** Returns this log without the entries up to the index, as after a snapshot. The log must cover the index. */
    Log after(long index) {
        if (index == base.index()) {
            return this;
        }
        SnapshotPoint point = new SnapshotPoint(index, term(index));
        Entry[] rest = Arrays.copyOfRange(entries, (int) (index - base.index()), entries.length);
        return new Log(point, configurationAt(index), rest, configuration);
    }

    /**
     * Returns the log after a snapshot was installed. If this log contains the last entry of the snapshot, the entries
     * after it stay. Otherwise no entry stays (Figure 13, steps 6 and 7).
     *
     * @param voting the configuration in the snapshot, which is needed if no entry stays, or if a learner has
     *     received no configuration up to there
     */
    Log under(SnapshotPoint snapshot, Configuration voting) {
        Log rest = matches(snapshot.index(), snapshot.term()) ? after(snapshot.index()) : EMPTY;
        return rest.atBase.equals(Configuration.NONE) ? new Log(snapshot, voting, rest.entries) : rest;
    }

    /** Returns whether the other log has the same base and the same entries. */
    boolean sameAs(Log other) {
        return base.equals(other.base) && atBase.equals(other.atBase) && Arrays.equals(entries, other.entries);
    }

    /**
     * Shows the base, and the terms of the entries after it. For example, {@code 2@1 | 1 1 3} means that entry 2 of
     * term 1 is the last discarded entry, and that entries 3, 4 and 5 have the terms 1, 1 and 3.
     */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder().append(base).append(" |");
        int shown = Math.max(0, entries.length - 20);
        if (shown > 0) {
            text.append(" (").append(shown).append(" more)");
        }
        for (int i = shown; i < entries.length; i++) {
            text.append(' ').append(entries[i].term());
        }
        return text.toString();
    }
}
