package io.ringleader.storage.wal;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.raft.Entry;
import io.ringleader.raft.ReleasedEntries;
import java.util.AbstractList;
import java.util.TreeMap;

/**
 * Consecutive entries of one group, as {@link Replay} finds them. A node may find millions of entries while it needs
 * its memory for the items. So an entry takes only 12 bytes here, and {@link #get} creates a new object each time. Only
 * entries with payloads are kept as objects.
 */
final class HeldEntries extends AbstractList<Entry> {
    private final ReleasedEntries entries = new ReleasedEntries();
    private final EntryPlaces places = new EntryPlaces();
    /** Maps the first index of each term to the term. */
    private final TreeMap<Long, Long> terms = new TreeMap<>();
    /** By index: the entries with payloads. */
    private final TreeMap<Long, Entry> loaded = new TreeMap<>();
    /** The index of the first entry. */
    private long first;

    @Override
    public int size() {
        return entries.count();
    }

    @Override
    public Entry get(int position) {
        long index = first + position;
        Entry whole = loaded.get(index);
        return whole != null
                ? whole
                : Entry.onDisk(
                        index, terms.floorEntry(index).getValue(), entries.type(position), entries.length(position));
    }

    long firstIndex() {
        return first;
    }

    /** Returns the place of the entry in the log, see {@link EntryPlaces}. */
    long placeOf(int position) {
        return places.get(first + position);
    }

    /** Adds the next entry, or any entry if there is none. */
    void add(Entry entry, long place) {
        if (isEmpty()) {
            first = entry.index();
        }
        require(entry.index() == first + size(), "a replay collects consecutive entries");
        entries.add(entry);
        places.add(entry.index(), place);
        if (terms.isEmpty() || terms.lastEntry().getValue() != entry.term()) {
            terms.put(entry.index(), entry.term());
        }
        if (entry.isInMemory()) {
            loaded.put(entry.index(), entry);
        }
    }

    /** Forgets the entries from the index on. */
    void truncateFrom(long index) {
        while (!isEmpty() && first + size() > index) {
            entries.removeLast();
        }
        terms.tailMap(index, true).clear();
        loaded.tailMap(index, true).clear();
        if (isEmpty()) {
            places.clear(); // the next entry may be any entry
        }
    }

    /** Forgets the entries up to the index. */
    void discardTo(long index) {
        int count = (int) Math.max(0, Math.min(size(), index + 1 - first));
        entries.removeFirst(count);
        first += count;
        places.discardTo(index);
        loaded.headMap(index, true).clear();
    }
}
