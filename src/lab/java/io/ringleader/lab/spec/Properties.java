package io.ringleader.lab.spec;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Role;
import java.util.Collection;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The safety properties of Figure 3, and other properties that they depend on. After each step, most properties are
 * checked only for the server that has changed, because the other servers were checked before.
 */
final class Properties {
    private Properties() {}

    /**
     * Checks all properties after a step of one server.
     *
     * @param before the state of this server before the step
     * @param after its state after the step
     * @param all the states of all servers, including {@code after}
     */
    static void check(Server before, Server after, Collection<Server> all, History history) {
        checkExceptOwnTerm(before, after, all, history);
        if (after.commitIndex() > before.commitIndex()) {
            commitmentByOwnTerm(after);
        }
    }

    /** Checks all properties except {@link #commitmentByOwnTerm}. */
    static void checkExceptOwnTerm(Server before, Server after, Collection<Server> all, History history) {
        monotonic(before, after);
        electionSafety(before, after, history);
        require(after.role() == Role.FOLLOWER || after.isVoter(), "Voters Only", after, () -> "it is no voter");
        if (after.removed() && !before.removed()) {
            removal(after, all, history);
        }
        if (after.log() != before.log()) {
            leaderAppendOnly(before, after);
            logMatching(before, after, history);
        }
        if (after.snapshot() != before.snapshot()) {
            agreedBeginning(after, history);
        }
        if (after.configuration() != before.configuration()) {
            oneChangeAtATime(after, history);
        }
        if (after.commitIndex() > before.commitIndex()) {
            committed(before, after, all, history);
            all.forEach(server -> leaderCompleteness(server, history, before.commitIndex()));
        }
        if (after.isLeader() && !before.isLeader()) {
            leaderCompleteness(after, history, 0);
        }
    }

    /**
     * Checks that the term and the commit index of a server never fall, and that the server does not change its vote
     * within a term. Restarts are not checked here, because a crash may lower the commit index.
     */
    private static void monotonic(Server before, Server after) {
        require(
                after.currentTerm() >= before.currentTerm(),
                "Monotonic Terms",
                after,
                () -> "its term was higher before");
        require(
                after.commitIndex() >= before.commitIndex(),
                "Monotonic Commit",
                after,
                () -> "it had committed more before");
        require(
                after.currentTerm() > before.currentTerm()
                        || before.votedFor() == HardState.NOBODY
                        || before.votedFor() == after.votedFor(),
                "One Vote per Term",
                after,
                () -> "it had voted for " + before.votedFor() + " in this term");
    }

    /**
     * At most one leader can be elected in a given term (§5.2). A majority of the voters must have voted for the
     * leader, and these votes must be on disk. In a joint configuration, the leader needs a majority of the old voters
     * and a majority of the new voters (§6).
     */
    private static void electionSafety(Server before, Server after, History history) {
        if (!after.isLeader()) {
            return;
        }
        long term = after.currentTerm();
        long leader = history.leader(term, after.id());
        require(leader == after.id(), "Election Safety", after, () -> "server " + leader + " was elected in its term");
        require(
                before.isLeader()
                        || Membership.isMajority(
                                after.configuration(), voter -> history.hasVoted(term, voter, after.id())),
                "Election Safety",
                after,
                () -> "it leads term " + term + ", but only "
                        + after.configuration().servers().stream()
                                .filter(voter -> history.hasVoted(term, voter, after.id()))
                                .toList()
                        + " recorded a vote for it in that term");
    }

    /** A server has at most one durable vote in each term, even if it crashes. */
    static void oneVotePerTerm(Server server, History history) {
        HardState disk = server.disk().hardState();
        if (disk.votedFor() != HardState.NOBODY) {
            long known = history.vote(disk.term(), server.id(), disk.votedFor());
            require(
                    known == disk.votedFor(),
                    "One Vote per Term",
                    server,
                    () -> "its disk has a vote for " + disk.votedFor() + ", and had one for " + known
                            + " in the same term");
        }
    }

    /** A leader never overwrites or deletes entries in its log; it only appends new entries (§5.3). */
    private static void leaderAppendOnly(Server before, Server after) {
        if (before.isLeader() && after.isLeader() && before.currentTerm() == after.currentTerm()) {
            long last = before.log().lastIndex();
            require(
                    after.log().lastIndex() >= last
                            && (!before.log().has(last)
                                    || !after.log().has(last)
                                    || before.log()
                                            .entry(last)
                                            .equals(after.log().entry(last))),
                    "Leader Append-Only",
                    after,
                    () -> "its log was " + before.log());
        }
    }

    /**
     * If two logs contain an entry with the same index and term, then the logs are identical in all entries up through
     * the given index (§5.3). To check this, {@link History} remembers each entry as its leader created it, and the
     * term of the previous entry in the leader's log. When a server gets an entry, both must be the same in its log.
     */
    static void logMatching(Server before, Server after, History history) {
        Log log = after.log();
        for (long i = log.lastIndex(); log.has(i); i--) {
            Entry entry = log.entry(i);
            if (before.log().has(i) && before.log().entry(i) == entry) {
                return;
            }
            long termBefore = log.term(i - 1);
            History.Created created = history.created(entry, termBefore);
            require(
                    created.entry().equals(entry) && created.termBefore() == termBefore,
                    "Log Matching",
                    after,
                    () -> "its " + entry + " after term " + termBefore + " is not the " + created.entry()
                            + " after term " + created.termBefore() + " that was created");
        }
    }

    /**
     * Checks the entries that a server has just committed. The first server that commits an entry must be a leader, and
     * a majority must have the entry on disk. In a joint configuration, these are a majority of the old voters and a
     * majority of the new voters.
     *
     * <p>If a server has committed an entry at an index, no other server will ever commit a different entry there
     * (State Machine Safety, §5.4.3).
     */
    private static void committed(Server before, Server after, Collection<Server> all, History history) {
        for (long i = before.commitIndex() + 1; i <= after.commitIndex(); i++) {
            if (!after.log().has(i)) {
                // The server has installed a snapshot that contains this entry. A snapshot contains only committed
                // entries.
                continue;
            }
            Entry entry = after.log().entry(i);
            if (i <= history.committedIndex()) {
                require(
                        i <= history.committed().base().index()
                                || entry.equals(history.committed().entry(i)),
                        "State Machine Safety",
                        after,
                        () -> "it commits " + entry + ", where others have committed "
                                + history.committed().entry(entry.index()));
                continue;
            }
            require(after.isLeader(), "Commitment", after, () -> "no leader has committed " + entry);
            Set<Long> holders = all.stream()
                    .filter(server -> server.disk().holds(entry))
                    .map(Server::id)
                    .collect(Collectors.toSet());
            require(
                    Membership.isMajority(after.configuration(), holders::contains),
                    "Durable Commitment",
                    after,
                    () -> entry + " is only on the disks of " + holders);
            history.commit(entry, after.currentTerm());
        }
    }

    /** The last entry that a leader commits must be of its own term (§5.4.2). */
    static void commitmentByOwnTerm(Server after) {
        require(
                !after.isLeader() || after.log().term(after.commitIndex()) == after.currentTerm(),
                "Commitment by Own Term",
                after,
                () -> "it commits index " + after.commitIndex() + " by counting replicas, but this entry is of term "
                        + after.log().term(after.commitIndex()));
    }

    /**
     * Checks the newest configuration in a log. The previous configuration must be committed. Joint and other
     * configurations must also alternate: a joint configuration names the current voters and the new voters, and the
     * next configuration names only the new voters.
     *
     * <p>So if two servers use different configurations at the same time, a majority of one configuration always shares
     * a server with a majority of the other (§6).
     */
    private static void oneChangeAtATime(Server server, History history) {
        Log log = server.log();
        long newest = log.configurationIndexAt(log.lastIndex());
        if (!log.has(newest) || newest <= history.committedIndex()) {
            return;
        }
        long earlier = log.configurationIndexAt(newest - 1);
        require(
                earlier <= history.committedIndex(),
                "One Change at a Time",
                server,
                () -> "it has configurations at " + earlier + " and " + newest + ", and committed are entries up to "
                        + history.committedIndex());
        Configuration before = log.configurationAt(earlier);
        require(
                before.equals(Configuration.NONE) || Membership.mayFollow(before, log.configuration()),
                "One Change at a Time",
                server,
                () -> log.configuration() + " cannot follow " + before);
    }

    /**
     * Checks the configurations that a server knows at the beginning of its log and at its latest snapshot. They must
     * be equal to the configurations that the group has committed at these indexes. There is one exception: no log
     * entry contains the first configuration of the group, so a server that began as a learner may not know it.
     */
    static void agreedBeginning(Server server, History history) {
        for (long index :
                new long[] {server.log().base().index(), server.snapshot().index()}) {
            Configuration known = server.log().configurationAt(index);
            if (!history.committed().covers(index)) {
                continue;
            }
            Configuration committed = history.committed().configurationAt(index);
            require(
                    known.equals(committed)
                            || (known.equals(Configuration.NONE) && committed.equals(history.firstConfiguration())),
                    "Agreed Beginning",
                    server,
                    () -> "to it " + known + " votes as of index " + index + ", where " + committed + " is committed");
        }
    }

    /**
     * If a server deletes itself, then no configuration that is committed, or may become committed, names this server.
     */
    private static void removal(Server removed, Collection<Server> all, History history) {
        Log committed = history.committed();
        long last = committed.lastIndex();
        require(
                !committed.configuration().names(removed.id()),
                "Removal",
                removed,
                () -> "it is in the committed " + committed.configuration());
        for (Server server : all) {
            require(
                    server == removed
                            || !server.log().matches(last, committed.term(last))
                            || !server.configuration().names(removed.id()),
                    "Removal",
                    removed,
                    () -> "it is named by " + server);
        }
    }

    /**
     * If a log entry is committed in a given term, it is in the logs of the leaders of all higher terms (§5.4).
     *
     * @param above only the committed entries after this index are checked
     */
    private static void leaderCompleteness(Server server, History history, long above) {
        if (!server.isLeader()) {
            return;
        }
        Log committed = history.committed();
        for (long i = committed.lastIndex(); i > above && committed.has(i); i--) {
            long index = i;
            require(
                    history.knownInTerm(i) >= server.currentTerm()
                            || i < server.log().base().index()
                            || server.log().matches(i, committed.term(i)),
                    "Leader Completeness",
                    server,
                    () -> "it leads without " + committed.entry(index) + ", which was committed in term "
                            + history.knownInTerm(index));
        }
    }

    /**
     * Throws a {@link SpecViolation} if the property does not hold. Creates the message only then, because the checks
     * run very often, and nearly all of them succeed.
     */
    private static void require(boolean holds, String property, Server server, Supplier<String> violated) {
        if (!holds) {
            throw new SpecViolation(property, violated.get(), server);
        }
    }
}
