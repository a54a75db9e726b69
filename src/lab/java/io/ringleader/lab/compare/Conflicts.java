package io.ringleader.lab.compare;

import java.io.IOException;

/**
 * Counts how often a transaction finds a key locked by another transaction, and must begin again. This happens only in
 * Ringleader, because Redis and etcd execute one transaction at a time.
 */
final class Conflicts {
    private final Candidate candidate;
    private final long attempts;
    private final long committed;

    /** Counts from this moment on. */
    Conflicts(Candidate candidate) throws IOException {
        this.candidate = candidate;
        attempts = count("attempts");
        committed = count("committed");
    }

    private long count(String stat) throws IOException {
        return candidate instanceof Ringleader ringleader ? ringleader.transactions(stat) : 0;
    }

    /** The percentage of the attempts since then that a lock has ended, or NaN without attempts. A mere wait does not count. */
    double percent() throws IOException {
        long tried = count("attempts") - attempts;
        double again = tried - (count("committed") - committed);
        return tried == 0 ? Double.NaN : 100 * again / tried;
    }
}
