package io.ringleader.lab.spec;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Role;
import io.ringleader.raft.SnapshotPoint;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The state of one server, as in the upper left box of Figure 2. Immutable: an {@link Action} returns a new state.
 *
 * @param id the id of this server. No other server ever has the same id: a node that has lost its disk creates a server
 *     with a new id
 * @param hardState the latest term that the server has seen, and its vote in that term
 * @param log the log in memory, which may have entries that are not on disk yet
 * @param snapshot the last entry in the server's latest snapshot. The log may still have entries before it
 * @param commitIndex the highest entry known to be committed
 * @param part the role of the server, and the state that belongs to the role
 * @param following the reads that wait here while the server is not the leader
 * @param removed whether the server knows that it was removed from the group. Then its replica is deleted
 * @param disk what is on the disk of the server, and what waits to be written
 */
public record Server(
        long id,
        HardState hardState,
        Log log,
        SnapshotPoint snapshot,
        long commitIndex,
        Part part,
        Following following,
        boolean removed,
        Disk disk) {

    /**
     * The state that is reset when the role changes.
     *
     * @param leader the leader of the current term, {@link HardState#NOBODY} if the server does not know it
     * @param votes the servers that have voted for this server
     * @param preVotes the servers that would vote for this server in the next term; empty if it does not ask them
     * @param leading the state of a leader, {@link Leading#NOT} for other roles
     */
    record Part(Role role, long leader, SortedSet<Long> votes, SortedSet<Long> preVotes, Leading leading) {
        static Part of(Role role, long leader) {
            return new Part(role, leader, new TreeSet<>(), new TreeSet<>(), Leading.NOT);
        }
    }

    /**
     * Returns a server that has restarted (action Restart). Its persistent state comes from the disk, and its volatile
     * state has its initial values.
     */
    static Server restarted(long id, Disk disk) {
        SnapshotPoint snapshot = disk.log().base();
        Part follower = Part.of(Role.FOLLOWER, HardState.NOBODY);
        return new Server(
                id, disk.hardState(), disk.log(), snapshot, snapshot.index(), follower, Following.NOT, false, disk);
    }

    long currentTerm() {
        return hardState.term();
    }

    long votedFor() {
        return hardState.votedFor();
    }

    Role role() {
        return part.role();
    }

    long leader() {
        return part.leader();
    }

    Leading leading() {
        return part.leading();
    }

    boolean isLeader() {
        return role() == Role.LEADER;
    }

    /** Returns the newest configuration in the log. It counts even if it is not committed (§6). */
    Configuration configuration() {
        return log.configuration();
    }

    /**
     * Returns whether this server is a voter according to its own configuration. If not, it starts no election. But it
     * still votes for others, because its configuration may be out of date (§6).
     */
    boolean isVoter() {
        return configuration().names(id);
    }

    boolean asksForPreVotes() {
        return !part.preVotes().isEmpty();
    }

    boolean hasPreVotesOfMajority() {
        return Membership.isMajority(configuration(), part.preVotes()::contains);
    }

    boolean hasVotesOfMajority() {
        return Membership.isMajority(configuration(), part.votes()::contains);
    }

    // ---- each of these methods returns a changed copy

    Server inTerm(long term, long vote) {
        HardState changed = new HardState(term, vote);
        return new Server(id, changed, log, snapshot, commitIndex, part, following, removed, disk);
    }

    /** Returns this server in the given role. A new role resets the votes and the state of a leader. */
    Server as(Role role, long leader) {
        return role == Role.FOLLOWER && role == role() && leader == leader() ? this : with(Part.of(role, leader));
    }

    Server withVote(long voter) {
        SortedSet<Long> votes = new TreeSet<>(part.votes());
        votes.add(voter);
        return with(new Part(role(), leader(), votes, part.preVotes(), leading()));
    }

    Server withPreVote(long voter) {
        SortedSet<Long> preVotes = new TreeSet<>(part.preVotes());
        preVotes.add(voter);
        return with(new Part(role(), leader(), part.votes(), preVotes, leading()));
    }

    Server withoutPreVotes() {
        return with(new Part(role(), leader(), part.votes(), new TreeSet<>(), leading()));
    }

    Server with(Leading leading) {
        return with(new Part(role(), leader(), part.votes(), part.preVotes(), leading));
    }

    private Server with(Part changed) {
        return new Server(id, hardState, log, snapshot, commitIndex, changed, following, removed, disk);
    }

    Server with(Following changed) {
        return new Server(id, hardState, log, snapshot, commitIndex, part, changed, removed, disk);
    }

    Server with(Log changed) {
        return with(changed, snapshot, commitIndex);
    }

    Server with(Log newLog, SnapshotPoint newSnapshot, long newCommitIndex) {
        return new Server(id, hardState, newLog, newSnapshot, newCommitIndex, part, following, removed, disk);
    }

    /** Raises the commit index to this index. If the commit index is already higher, it stays the same. */
    Server committedTo(long index) {
        return index <= commitIndex ? this : with(log, snapshot, index);
    }

    Server asRemoved() {
        return new Server(id, hardState, log, snapshot, commitIndex, part, following, true, disk);
    }

    Server with(Disk changed) {
        return new Server(id, hardState, log, snapshot, commitIndex, part, following, removed, changed);
    }

    @Override
    public String toString() {
        return "server " + id + ": " + role() + ", term " + currentTerm() + ", voted for " + votedFor() + ", leader "
                + leader() + ", commit " + commitIndex + ", log " + log + ", snapshot " + snapshot + ", configuration "
                + configuration() + (part.votes().isEmpty() ? "" : ", votes of " + part.votes())
                + (asksForPreVotes() ? ", preliminary votes of " + part.preVotes() : "")
                + (isLeader() ? ", " + leading() : "") + (removed ? ", removed" : "") + "; on disk: " + disk;
    }
}
