package io.ringleader.lab.sim.check;

import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;
import java.util.Arrays;

/** The terms of all entries of a log from index 1 on, including the compacted entries. */
public final class LogTerms {
    private long[] terms = new long[64];
    private int last;

    long last() {
        return last;
    }

    /** Returns the term at the index; 0 at index 0 and after the end of the log. */
    long term(long index) {
        return index >= 1 && index <= last ? terms[(int) index - 1] : 0;
    }

    void append(long term) {
        if (last == terms.length) {
            terms = Arrays.copyOf(terms, 2 * last);
        }
        terms[last++] = term;
    }

    /** Removes the entry at the index and all later entries. */
    void truncateFrom(long index) {
        last = (int) Math.min(last, index - 1);
    }

    LogTerms copy() {
        LogTerms copy = new LogTerms();
        copy.terms = terms.clone();
        copy.last = last;
        return copy;
    }

    /** Returns the term of an entry in the log of this replica, or of the entry before its log. */
    public static long at(Raft raft, long index) {
        SnapshotPoint base = raft.logBase();
        return index > base.index() ? raft.entry(index).term() : base.term();
    }
}
