package io.ringleader.lab.spec;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.SnapshotPoint;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The history of the whole cluster: the leaders of all terms, all votes, all entries that were ever created, and all
 * committed entries. No single server knows all of this. {@link Properties} compares the servers with this history. To
 * save memory, the history forgets what can no longer matter.
 */
final class History {
    /** An entry as its leader created it, with the term of the previous entry. */
    record Created(Entry entry, long termBefore) {}

    final TermReports reports = new TermReports();

    private final TreeMap<Long, Long> leaderOfTerm = new TreeMap<>();
    /** For each term and each voter: the candidate that the voter has voted for. */
    private final TreeMap<Long, Map<Long, Long>> votesInTerm = new TreeMap<>();

    private final TreeMap<Long, Map<Long, Created>> createdAt = new TreeMap<>();
    /** For the index of each committed entry: the term of the leader that has committed the entry. */
    private final TreeMap<Long, Long> knownInTerm = new TreeMap<>();

    private Log committed = Log.EMPTY;
    private Configuration first = Configuration.NONE;

    Log committed() {
        return committed;
    }

    /** Returns the first voters of the group. */
    Configuration firstConfiguration() {
        return first;
    }

    long committedIndex() {
        return committed.lastIndex();
    }

    /**
     * Returns whether the entry at this point is committed. Also returns true if the entry is so old that the history
     * has forgotten it.
     */
    boolean isCommitted(SnapshotPoint point) {
        return point.index() < committed.base().index() || committed.matches(point.index(), point.term());
    }

    long knownInTerm(long index) {
        return knownInTerm.getOrDefault(index, 0L);
    }

    void commit(Entry entry, long term) {
        committed = committed.append(entry);
        knownInTerm.put(entry.index(), term);
    }

    /**
     * Called when a server starts for the first time. If its log begins after a snapshot, records that the entries in
     * the snapshot are committed, because a snapshot contains only committed entries. If it is the first server of the
     * group, records its configuration as the first voters.
     */
    void trust(Log log) {
        boolean isFirst = committed.configuration().equals(Configuration.NONE);
        if (isFirst || log.base().index() > committed.lastIndex()) {
            committed = log.before(log.base().index() + 1);
            first = isFirst ? committed.configuration() : first;
        }
    }

    /** Returns the leader of the term. If no leader of the term is known yet, records this server as the leader. */
    long leader(long term, long server) {
        Long known = leaderOfTerm.putIfAbsent(term, server);
        return known == null ? server : known;
    }

    /** Returns the latest term that had a leader; 0 if there was none. */
    long lastLedTerm() {
        return leaderOfTerm.isEmpty() ? 0 : leaderOfTerm.lastKey();
    }

    /**
     * Returns the candidate that the voter has voted for in this term. If no such vote is known yet, records a vote for
     * {@code candidate}, and returns {@code candidate}.
     */
    long vote(long term, long voter, long candidate) {
        Long known = votesInTerm.computeIfAbsent(term, t -> new HashMap<>()).putIfAbsent(voter, candidate);
        return known == null ? candidate : known;
    }

    /** Returns whether the server is known to have voted for the candidate in the term. */
    boolean hasVoted(long term, long voter, long candidate) {
        return votesInTerm.getOrDefault(term, Map.of()).getOrDefault(voter, HardState.NOBODY) == candidate;
    }

    /**
     * Returns the known entry with this index and term. If no such entry is known yet, records {@code entry} and
     * returns it.
     *
     * @param termBefore the term of the previous entry in the log
     */
    Created created(Entry entry, long termBefore) {
        Map<Long, Created> here = createdAt.computeIfAbsent(entry.index(), index -> new HashMap<>());
        Created known = here.get(entry.term());
        if (known == null) {
            known = new Created(entry, termBefore);
            here.put(entry.term(), known);
        }
        return known;
    }

    /**
     * Forgets each entry that all voters have discarded, both from the log in memory and from the log on disk. Votes and
     * leaders stay. Suppose a candidate is paused, and removed meanwhile: it may still win its old election.
     */
    void forget(Collection<Server> voters) {
        long index = Long.MAX_VALUE;
        for (Server server : voters) {
            index = Math.min(
                    index,
                    Math.min(
                            server.log().base().index(),
                            server.disk().log().base().index()));
        }
        long floor = Math.min(index, committed.lastIndex());
        if (floor > committed.base().index()) {
            createdAt.headMap(floor).clear();
            knownInTerm.headMap(floor).clear();
            committed = committed.after(floor);
        }
    }
}
