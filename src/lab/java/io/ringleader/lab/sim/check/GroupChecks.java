package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.spec.TermReports;
import io.ringleader.raft.Entry;
import io.ringleader.raft.Raft;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Checks the properties in Figure 3 of the Raft paper that concern all replicas of a partition together. */
final class GroupChecks {
    private final Coverage coverage;
    private final Ledger ledger;
    private final Map<Long, Promises> promises = new TreeMap<>();
    private final Map<Long, Long> leaderOfTerm = new HashMap<>();
    final TermReports reports = new TermReports();

    GroupChecks(int partition, boolean isChild, Coverage coverage) {
        this.coverage = coverage;
        ledger = new Ledger(partition, isChild, coverage);
    }

    /** Creates checks for the node's replica. They can be used until the next start of the node. */
    ReplicaChecks replica(int node) {
        return new ReplicaChecks(node, this, ledger, coverage);
    }

    Promises promises(long server) {
        return promises.computeIfAbsent(server, id -> new Promises(id, ledger, coverage));
    }

    /** Called when a node has become the leader of a term. */
    void elected(Raft raft, LogTerms log) {
        long term = raft.term();
        long server = raft.id();
        Long other = leaderOfTerm.putIfAbsent(term, server);
        ledger.require(
                other == null || other == server,
                "Election Safety",
                () -> "servers " + other + " and " + server + " lead term " + term);
        ledger.require(
                raft.configuration().isMajority(voter -> promises(voter).votedFor(server, term)),
                "Election Safety",
                () -> "server " + server + " leads term " + term + " without the durable votes of a majority of "
                        + raft.configuration());
        for (long each = ledger.committedIndex(); each > raft.logBase().index(); each--) {
            long index = each;
            ledger.require(
                    ledger.knownInTerm(index) >= term || log.term(index) == ledger.committedTerm(index),
                    "Leader Completeness",
                    () -> "server " + server + " leads term " + term + " without entry " + index + " of term "
                            + ledger.committedTerm(index) + ", known to be committed in term "
                            + ledger.knownInTerm(index));
        }
        if (leaderOfTerm.size() > 1) {
            coverage.saw(Sight.LEADER_CHANGE);
        }
        lookForFigure8(raft, log);
    }

    private void lookForFigure8(Raft raft, LogTerms log) {
        long index = ledger.committedIndex() + 1;
        if (index <= log.last() && log.term(index) < raft.term() && isOnMajority(index, log.term(index), raft)) {
            coverage.saw(Sight.FIGURE_8);
        }
    }

    /**
     * Called when a node counts an entry as committed. A majority must then have the entry on disk (§5.3 of the Raft
     * paper), and all nodes must commit the same entry at this index.
     */
    void committed(int node, Raft raft, Entry entry) {
        if (ledger.commit(node, entry, raft.term())) {
            ledger.require(
                    isOnMajority(entry.index(), entry.term(), raft),
                    "Commit needs a durable majority",
                    () -> entry + " counts as committed at node " + node + ", but is not durable on a majority of "
                            + raft.configuration());
        }
    }

    /** Checks that a leader commits entries of earlier terms only together with an entry of its own term (§5.4.2). */
    void requireOwnTerm(int node, Raft raft, Entry last) {
        ledger.require(
                !raft.isLeader() || last.term() == raft.term(),
                "Commit by an entry of one's own term",
                () -> "node " + node + " leads term " + raft.term() + " and commits " + last);
    }

    private boolean isOnMajority(long index, long term, Raft raft) {
        return raft.configuration().isMajority(voter -> promises(voter).has(index, term));
    }
}
