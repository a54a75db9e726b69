package io.ringleader.raft;

import io.ringleader.raft.Message.ReadIndex;
import io.ringleader.raft.Message.ReadIndexReply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Serves linearizable reads at a follower (thesis §6.4). The follower asks the leader for the read index with a
 * {@link ReadIndex} message. Then the follower waits until it has committed all entries up to the read index, and
 * answers from its own state machine. All reads that arrive in one burst of events share one ReadIndex message.
 *
 * <p>If no reply arrives, the follower sends another ReadIndex message. If the follower cannot serve a read soon, it
 * refuses the read, and the client's node sends the read to the leader.
 */
final class FollowerReads {
    /**
     * The most reads that may wait at this follower. Usually only a few wait, because the node gathers the reads
     * of its clients in batches, and each batch counts as one read here.
     */
    static final int MAX_WAITING = 64;

    private static final long NONE = -1;

    private static final class Waiting {
        final long readId;
        final long sinceNanos;
        /**
         * The number of the first {@link ReadIndex} that was sent after this read had arrived, {@link #NONE} if none
         * was sent yet.
         */
        long ask = NONE;
        /** The read index that the leader has sent for this read, {@link #NONE} if it has not arrived yet. */
        long readIndex = NONE;

        long answeredNanos;

        Waiting(long readId, long sinceNanos) {
            this.readId = readId;
            this.sinceNanos = sinceNanos;
        }
    }

    private final RaftState state;
    private final List<Waiting> waiting = new ArrayList<>();
    /** The term in which the waiting reads arrived. {@link #leader} is the leader of that term. */
    private long leaderTerm;

    private long leader = HardState.NOBODY;
    /**
     * The number of the last {@link ReadIndex} that this follower has sent, {@link #NONE} if it has sent none. After a
     * restart, the numbers begin at a new random number. So a late reply from before the restart matches no waiting
     * read.
     */
    private long lastAsk = NONE;

    private boolean askWanted;
    private long askAgainNanos;

    FollowerReads(RaftState state) {
        this.state = state;
    }

    void request(long readId, long nowNanos) {
        if (admit(readId)) {
            waiting.add(new Waiting(readId, nowNanos));
            askWanted = true;
        }
    }

    /** Adds a read whose read index the leader has sent in a {@link TermReport}. */
    void awaitCommit(long readId, long readIndex, long nowNanos) {
        state.commitTo(Math.min(readIndex, sharedIndex()));
        if (admit(readId)) {
            Waiting read = new Waiting(readId, nowNanos);
            read.readIndex = readIndex;
            read.answeredNanos = nowNanos;
            waiting.add(read);
        }
    }

    /** Refuses the read and returns false, unless it may wait at this follower. */
    private boolean admit(long readId) {
        refuseIfLeaderChanged();
        boolean mayAsk = state.leader() != HardState.NOBODY && state.isVoter();
        if (!mayAsk || waiting.size() >= MAX_WAITING) {
            state.effects().refuseRead(readId);
            return false;
        }
        leaderTerm = state.term();
        leader = state.leader();
        return true;
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    /**
     * Called when the leader has sent a read index. The read index is valid for all reads that had arrived when this
     * follower sent the {@link ReadIndex}. A read that arrived later may need a higher read index.
     */
    void onReply(ReadIndexReply reply, long nowNanos) {
        state.commitTo(Math.min(reply.readIndex(), sharedIndex()));
        if (reply.ask() > lastAsk) {
            return; // this reply answers a ReadIndex from before a restart
        }
        for (Waiting read : waiting) {
            if (read.readIndex == NONE && read.ask != NONE && read.ask <= reply.ask()) {
                read.readIndex = reply.readIndex();
                read.answeredNanos = nowNanos;
            }
        }
    }

    /**
     * Returns the index up to which the logs of this follower and of the leader are certainly equal, 0 if unknown. Only
     * the leader creates entries of the current term. So if the last entry of this log has the current term, both logs
     * are equal up to that entry (Log Matching, §5.3).
     *
     * <p>Up to this index, the follower may commit what the leader has committed, even if the entries are not on the
     * follower's own disk yet. A majority has these entries on disk.
     */
    private long sharedIndex() {
        return state.log.lastTerm() == state.term() ? state.log.lastIndex() : 0;
    }

    /**
     * Serves each read whose read index this follower has committed, and refuses each read that has waited too long. If
     * a remaining read has no read index yet, asks the leader for one: at once for a new read, and again after each
     * heartbeat interval.
     */
    void flush(long nowNanos) {
        refuseIfLeaderChanged();
        boolean unanswered = false;
        for (Iterator<Waiting> reads = waiting.iterator(); reads.hasNext(); ) {
            Waiting read = reads.next();
            if (read.readIndex != NONE && read.readIndex <= state.commitIndex()) {
                state.effects().read(read.readId, read.readIndex);
                reads.remove();
            } else if (isOverdue(read, nowNanos)) {
                state.effects().refuseRead(read.readId);
                reads.remove();
            } else {
                unanswered |= read.readIndex == NONE;
            }
        }
        if (unanswered && (askWanted || nowNanos >= askAgainNanos)) {
            ask(nowNanos);
        }
        askWanted = false;
    }

    /**
     * Returns whether the read has waited too long. A read may wait one election timeout for its read index. Then it
     * may wait one heartbeat interval for the entries up to the read index. After that time, it is faster to send the
     * read to the leader.
     */
    private boolean isOverdue(Waiting read, long nowNanos) {
        return read.readIndex == NONE
                ? nowNanos - read.sinceNanos >= state.config.electionTimeoutMinNanos()
                : nowNanos - read.answeredNanos >= state.config.heartbeatNanos();
    }

    private void ask(long nowNanos) {
        if (lastAsk == NONE) {
            lastAsk = state.random.nextLong() >>> 2;
        }
        lastAsk++;
        for (Waiting read : waiting) {
            if (read.ask == NONE) {
                read.ask = lastAsk;
            }
        }
        askAgainNanos = nowNanos + state.config.heartbeatNanos();
        state.send(new ReadIndex(state.self, leader, leaderTerm, lastAsk));
    }

    private void refuseIfLeaderChanged() {
        if (leaderTerm != state.term() || leader != state.leader()) {
            waiting.forEach(read -> state.effects().refuseRead(read.readId));
            waiting.clear();
        }
    }

    String describe(long nowNanos) {
        StringBuilder text = new StringBuilder(lastAsk == NONE ? "" : ", asked up to " + lastAsk);
        for (Waiting read : waiting) {
            text.append(
                    ", read " + read.readId + " asked with " + read.ask + " read index " + read.readIndex + " since ");
            text.append(nowNanos - read.sinceNanos + " and ");
            text.append(read.readIndex == NONE ? 0 : nowNanos - read.answeredNanos);
        }
        return text + (waiting.isEmpty() ? "" : ", asks again in " + Math.max(0, askAgainNanos - nowNanos));
    }
}
