package io.ringleader.lab.modelcheck;

import io.ringleader.lab.modelcheck.Facts.Life;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Effects;
import io.ringleader.raft.HardState;
import io.ringleader.raft.TermReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The history of the cluster. No node knows it, but the checks of the safety properties need it. It is a part of the
 * explored state: two states with different histories are different states.
 *
 * @param leaders the leader of each term, from term 1
 * @param votes for each term and node, the candidate that the node has voted for, according to its disk
 * @param committed the entries known to be committed, from index 1
 * @param reads the number of a read is its place in the list
 */
record Ghost(List<Long> leaders, List<Long> votes, List<Committed> committed, List<Read> reads) {
    /**
     * @param mustSee the highest index that was committed when the read arrived
     * @param report the term report that was made for the read; null if there is none
     */
    record Read(int mustSee, TermReport report) {}

    /**
     * @param knownInTerm the term of the first node that knew that the entry was committed
     * @param configuration the voters from this entry on
     */
    record Committed(long term, long knownInTerm, Configuration configuration) {}

    /** Thrown if a property does not hold. */
    static final class Broken extends RuntimeException {
        private static final long serialVersionUID = 1;

        Broken(String message) {
            super(message);
        }
    }

    static Ghost initial(Bounds bounds) {
        int terms = (int) bounds.maxTerm();
        List<Long> nobody = Collections.nCopies(terms, HardState.NOBODY);
        return new Ghost(nobody, Collections.nCopies(terms * bounds.servers(), HardState.NOBODY), List.of(), List.of());
    }

    Ghost asked(TermReport report) {
        List<Read> more = new ArrayList<>(reads);
        more.add(new Read(committed.size(), report));
        return new Ghost(leaders, votes, committed, more);
    }

    /**
     * Updates the history after a step of one node. The first node is 0.
     *
     * @throws Broken if a property does not hold any more
     */
    Ghost after(int node, Facts[] all, List<Effects.Read> served) {
        Facts now = all[node];
        for (Effects.Read read : served) {
            int mustSee = reads.get((int) read.readId()).mustSee();
            require(
                    read.readIndex() >= mustSee,
                    "Stale read: node " + (node + 1) + " serves a read at index " + read.readIndex() + ", and "
                            + mustSee + " was committed before it was asked for");
        }
        Ghost ghost = withLeader(node, now).withVote(node, all.length, now).withCommitted(node, all);
        logMatching(node, all);
        ghost.oneChangeAtATime(node, now);
        ghost.membersStay(node, all);
        for (int i = 0; i < all.length; i++) {
            ghost.leaderCompleteness(i, all[i]);
        }
        return ghost;
    }

    /** At most one leader can be elected in a given term (§5.2). */
    private Ghost withLeader(int node, Facts now) {
        if (!now.isLeader()) {
            return this;
        }
        int at = (int) now.term() - 1;
        long known = leaders.get(at);
        require(
                known == HardState.NOBODY || known == node + 1,
                "Election Safety: nodes " + known + " and " + (node + 1) + " were both elected in term " + now.term());
        return known == node + 1 ? this : new Ghost(set(leaders, at, node + 1L), votes, committed, reads);
    }

    /** A node votes for only one candidate in each term, even if it restarts. */
    private Ghost withVote(int node, int nodes, Facts now) {
        HardState hard = now.disk().hardState();
        if (hard.votedFor() == HardState.NOBODY) {
            return this;
        }
        int at = ((int) hard.term() - 1) * nodes + node;
        long known = votes.get(at);
        require(
                known == HardState.NOBODY || known == hard.votedFor(),
                "One Vote per Term: node " + (node + 1) + " has voted for " + known + " and for " + hard.votedFor()
                        + " in term " + hard.term());
        return known == hard.votedFor() ? this : new Ghost(leaders, set(votes, at, hard.votedFor()), committed, reads);
    }

    /**
     * A committed entry is on the disks of a majority (§5.3), and no other node commits a different entry there
     * (§5.4.3).
     */
    private Ghost withCommitted(int node, Facts[] all) {
        Facts now = all[node];
        if (!now.up()) {
            return this;
        }
        List<Committed> more = committed;
        for (long index = now.base().index() + 1; index <= now.commitIndex(); index++) {
            long term = now.termAt(index);
            if (index <= more.size()) {
                require(
                        more.get((int) index - 1).term() == term,
                        "State Machine Safety: node " + (node + 1) + " has committed " + index + "@" + term
                                + ", others " + index + "@"
                                + more.get((int) index - 1).term());
                continue;
            }
            List<Long> holders = holders(all, index, term);
            require(
                    now.configurationsFrom(index).stream()
                            .anyMatch(configuration -> configuration.isMajority(holders::contains)),
                    "Durable Commitment: node " + (node + 1) + " has committed " + index + "@" + term
                            + ", which is on the disks of only " + holders);
            more = new ArrayList<>(more);
            more.add(new Committed(
                    term, now.term(), now.configurationsFrom(index).get(0)));
        }
        require(
                now.commitIndex() <= more.size(),
                "State Machine Safety: node " + (node + 1) + " has a snapshot of what was never committed");
        return more == committed ? this : new Ghost(leaders, votes, more, reads);
    }

    /** The servers that have the entry on disk, and the servers whose disks are lost, because they may have had it. */
    private static List<Long> holders(Facts[] all, long index, long term) {
        List<Long> holders = new ArrayList<>();
        for (int i = 0; i < all.length; i++) {
            if (all[i].gone() || all[i].disk().holds(index, term)) {
                holders.add(i + 1L);
            }
        }
        return holders;
    }

    /** A configuration is appended only when the previous one is committed (§6, thesis §4.1). */
    private void oneChangeAtATime(int node, Facts now) {
        List<Long> uncommitted = now.configurations().tailMap(now.base().index(), false).keySet().stream()
                .filter(index -> !isCommitted(index, now.termAt(index)))
                .toList();
        require(
                uncommitted.size() <= 1,
                "One Change at a Time: in the log of node " + (node + 1) + " the configurations at " + uncommitted
                        + " are not committed");
    }

    private boolean isCommitted(long index, long term) {
        return index <= committed.size() && committed.get((int) index - 1).term() == term;
    }

    /**
     * A server deletes itself only if the group can continue without it. Otherwise the group could miss its vote and
     * its entries (yugabyte-db#82).
     */
    private void membersStay(int node, Facts[] all) {
        if (all[node].life() != Life.REMOVED) {
            return;
        }
        long server = node + 1L;
        Configuration newest = committed.getLast().configuration();
        require(!newest.names(server), "Members Stay: node " + server + " has deleted itself and votes in " + newest);
        Facts leader = null;
        for (Facts one : all) {
            leader = one.isLeader() && (leader == null || one.term() > leader.term()) ? one : leader;
        }
        require(
                leader == null || !leader.configuration().names(server),
                "Members Stay: node " + server + " has deleted itself, and the leader of the latest term counts on it");
    }

    /** An entry committed in a term is in the logs of the leaders of all higher terms (§5.4). */
    private void leaderCompleteness(int node, Facts now) {
        if (!now.isLeader()) {
            return;
        }
        for (long index = committed.size(); index > now.base().index(); index--) {
            Committed entry = committed.get((int) index - 1);
            require(
                    entry.knownInTerm() >= now.term()
                            || (index <= now.lastIndex() && now.termAt(index) == entry.term()),
                    "Leader Completeness: node " + (node + 1) + " leads term " + now.term() + " without " + index + "@"
                            + entry.term() + ", which was committed in term " + entry.knownInTerm());
        }
    }

    /** If two logs contain an entry with the same index and term, they are identical up to there (§5.3). */
    private static void logMatching(int node, Facts[] all) {
        Facts one = all[node];
        for (Facts other : all) {
            boolean same = false;
            long from = Math.max(one.base().index(), other.base().index()) + 1;
            for (long i = Math.min(one.lastIndex(), other.lastIndex()); i >= from; i--) {
                boolean equal = one.termAt(i) == other.termAt(i);
                require(
                        equal || !same,
                        "Log Matching: the log of node " + (node + 1) + ", " + one + ", and that of another, " + other
                                + ", agree after they have differed");
                same = equal;
            }
        }
    }

    private static List<Long> set(List<Long> list, int at, long value) {
        List<Long> changed = new ArrayList<>(list);
        changed.set(at, value);
        return changed;
    }

    private static void require(boolean holds, String violated) {
        if (!holds) {
            throw new Broken(violated + ".");
        }
    }
}
