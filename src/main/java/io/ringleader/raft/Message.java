package io.ringleader.raft;

import java.util.List;

/**
 * What the replicas of one group send to each other: the RPCs of Figure 2 and Figure 13, as one-way messages. A message
 * may be lost, delayed, duplicated or reordered.
 *
 * <p>A replica also sends two kinds of messages to itself: its own vote, and the acknowledgement of its own entries.
 * Like all votes and acknowledgements, these messages wait for the disk. So a leader counts itself only for entries
 * that are really on its disk.
 *
 * <p>Suppose leader 1 has a slow disk, and is replaced before its entry 7 is on this disk. The new leader overwrites
 * entry 7. The late acknowledgement of server 1 to itself has an old term, so server 1 ignores it.
 */
public sealed interface Message {
    /** Returns the id of the sender. */
    long from();

    /** Returns the id of the receiver, which may be the sender itself. */
    long to();

    /**
     * Returns the sender's current term. There are two exceptions: a {@link PreVote} and a granted {@link PreVoteReply}
     * contain the term of the election that may follow.
     */
    long term();

    /**
     * Returns whether the message promises that something is on the sender's disk. The owner sends such a message only
     * when all earlier {@link Durable} records are on disk. All other messages may be sent at once.
     *
     * <p>For example, a {@link RequestVote} promises a term and a last log index. Suppose the candidate sent it before
     * both were on disk, and crashed after others had voted. After the restart, the candidate could start an election
     * in the same term again. The votes of the first election would still count, although the candidate's log is now
     * shorter.
     */
    default boolean waitsForDisk() {
        return switch (this) {
            case RequestVote _, VoteReply _, AppendReply _ -> true;
            case SnapshotReply reply -> reply.installed();
            case PreVote _,
                    PreVoteReply _,
                    AppendEntries _,
                    Heartbeat _,
                    HeartbeatReply _,
                    ReadIndex _,
                    ReadIndexReply _,
                    InstallSnapshot _,
                    TimeoutNow _,
                    Removed _ -> false;
        };
    }

    /**
     * Asks whether the receiver would vote for the sender in {@code term}. The receiver changes neither its term nor
     * its vote (thesis §9.6).
     */
    record PreVote(long from, long to, long term, long lastLogIndex, long lastLogTerm) implements Message {}

    /** Reply to PreVote. */
    record PreVoteReply(long from, long to, long term, boolean granted) implements Message {}

    /**
     * RequestVote RPC.
     *
     * @param transfer whether the leader asked for this election. If so, voters do not refuse it, although they still
     *     have a leader (thesis §4.2.3)
     */
    record RequestVote(long from, long to, long term, long lastLogIndex, long lastLogTerm, boolean transfer)
            implements Message {}

    /** Reply to RequestVote. */
    record VoteReply(long from, long to, long term, boolean granted) implements Message {}

    /** AppendEntries RPC. The leader does not wait until the entries are on its own disk (thesis §10.2.1). */
    record AppendEntries(
            long from, long to, long term, long prevLogIndex, long prevLogTerm, List<Entry> entries, long leaderCommit)
            implements Message {
        /**
         * Returns the same message, but with the given copies of its entries. The copies contain the payloads, which
         * were read from disk.
         */
        public AppendEntries with(List<Entry> copies) {
            return new AppendEntries(from, to, term, prevLogIndex, prevLogTerm, copies, leaderCommit);
        }
    }

    /**
     * Reply to AppendEntries. On success, the follower's log equals the leader's log up to {@code matchIndex}. On
     * failure, {@code rejectedIndex} is the {@code prevLogIndex} that did not match. Then {@code conflictTerm} and
     * {@code conflictIndex} tell the leader from where to try again (§5.3).
     *
     * @param conflictTerm the term of the follower's entry at {@code rejectedIndex}, 0 if the follower's log ends
     *     before that index
     * @param conflictIndex the index of the follower's first entry with {@code conflictTerm}. If {@code conflictTerm}
     *     is 0, the index after the follower's last entry
     */
    record AppendReply(
            long from,
            long to,
            long term,
            boolean success,
            long matchIndex,
            long rejectedIndex,
            long conflictTerm,
            long conflictIndex)
            implements Message {
        public static AppendReply matched(long from, long to, long term, long matchIndex) {
            return new AppendReply(from, to, term, true, matchIndex, 0, 0, 0);
        }

        public static AppendReply refused(
                long from, long to, long term, long rejectedIndex, long conflictTerm, long conflictIndex) {
            return new AppendReply(from, to, term, false, 0, rejectedIndex, conflictTerm, conflictIndex);
        }
    }

    /**
     * The empty AppendEntries of §5.2. It is a separate type of message, without {@code prevLogIndex} and
     * {@code prevLogTerm}, because the receiver does not compare its log with the leader's log.
     *
     * @param commitIndex the index up to which the receiver may commit. The leader knows that both logs are equal up to
     *     this index
     * @param readRound the number of this round of heartbeats. If a majority replies to the round, the leader may
     *     answer reads (thesis §6.4)
     */
    record Heartbeat(long from, long to, long term, long commitIndex, long readRound) implements Message {}

    /** Reply to Heartbeat. It says nothing about the follower's log, so it never raises the follower's match index. */
    record HeartbeatReply(long from, long to, long term, long readRound) implements Message {}

    /**
     * A follower asks the leader for a read index, for all reads that the follower has received so far (thesis §6.4).
     *
     * @param ask the number of this message. A follower gives each ReadIndex a higher number than the previous one.
     *     After a restart, the follower does not use the old numbers again
     */
    record ReadIndex(long from, long to, long term, long ask) implements Message {}

    /**
     * Reply to ReadIndex. The sender was still the leader of its term after the reads had arrived at the follower.
     *
     * @param ask the number of the ReadIndex
     * @param readIndex the commit index that the leader had when the ReadIndex arrived, or a later commit index
     */
    record ReadIndexReply(long from, long to, long term, long ask, long readIndex) implements Message {}

    /**
     * One chunk of a snapshot (Figure 13).
     *
     * @param data a piece of the snapshot file
     * @param done whether this is the last chunk
     */
    record InstallSnapshot(
            long from, long to, long term, SnapshotPoint snapshot, long offset, byte[] data, boolean done)
            implements Message {
        @Override
        public String toString() {
            return "InstallSnapshot[from=" + from + ", to=" + to + ", term=" + term + ", snapshot=" + snapshot
                    + ", offset=" + offset + ", bytes=" + data.length + ", done=" + done + "]";
        }
    }

    /**
     * Reply to a chunk.
     *
     * @param nextOffset where the next chunk must begin
     * @param installed whether everything in the snapshot is on the follower's disk, so that the follower needs no more
     *     chunks
     */
    record SnapshotReply(long from, long to, long term, SnapshotPoint snapshot, long nextOffset, boolean installed)
            implements Message {}

    /** Leadership transfer: the receiver starts an election at once (thesis §3.10). */
    record TimeoutNow(long from, long to, long term) implements Message {}

    /**
     * Notifies the receiver that it was removed from the group. The log is committed up to the entry with
     * {@code committedTerm} and {@code committedIndex}, and the configuration at that entry does not name the receiver.
     *
     * <p>A voter obeys even if its own term is higher than {@code term}, because a removed replica may have a higher
     * term than the group.
     *
     * @param fromLeader whether the sender is the leader of {@code term}
     */
    record Removed(long from, long to, long term, boolean fromLeader, long committedTerm, long committedIndex)
            implements Message {}
}
