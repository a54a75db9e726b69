package io.ringleader.raft;

import io.ringleader.raft.Message.ReadIndex;
import io.ringleader.raft.Message.ReadIndexReply;
import java.util.ArrayDeque;

/**
 * Serves linearizable reads at the leader, without log entries (§8, thesis §6.4). When a read arrives, the leader notes
 * its commit index as the <em>read index</em> of the read. Then the leader sends a round of heartbeats. If a majority
 * answers the round, this node was still the leader when the read arrived. So no other node had committed anything
 * newer, and the read index covers everything that was committed.
 *
 * <p>All reads of a burst of events share one round, including the reads of followers ({@link FollowerReads}). A leader
 * with a {@link Lease} needs no round. A read of a follower needs no round if this follower and the leader are a
 * majority.
 */
final class Reads {
    /**
     * A request for a read index.
     *
     * @param asker this node, or the follower that will serve the read
     * @param id the id of this node's read, or the number of the follower's {@link ReadIndex}
     */
    private record Asked(long asker, long id) {}

    /**
     * A read that waits until a majority has answered a round of heartbeats, and until the read index is committed.
     */
    private record Pending(Asked asked, long readIndex, long round) {}

    private final RaftState state;
    private final Replication replication;
    private final Heartbeats heartbeats;
    private final Lease lease;
    /** The waiting reads in the order of their arrival. This is also the order of their rounds and read indexes. */
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();

    Reads(RaftState state, Replication replication, Heartbeats heartbeats, Lease lease) {
        this.state = state;
        this.replication = replication;
        this.heartbeats = heartbeats;
        this.lease = lease;
    }

    /** @param nowNanos the time on the owner's clock. The owner looked at the clock after the read had arrived */
    void request(long readId, long nowNanos) {
        accept(new Asked(state.self, readId), nowNanos);
    }

    /**
     * Handles a follower's request for the read index. Suppose {@link ReadIndex} 4 of the follower arrives late or
     * twice, while its ReadIndex 5 is already waiting. Then the leader ignores ReadIndex 4, because the reply to
     * ReadIndex 5 is also valid for the earlier reads.
     */
    void onReadIndex(ReadIndex question, long nowNanos) {
        Asked asked = new Asked(question.from(), question.ask());
        for (Pending other : pending) {
            if (covers(other.asked(), asked)) {
                return;
            }
        }
        keepOldestOf(question.from());
        accept(asked, nowNanos);
    }

    /**
     * Forgets all waiting questions of the follower except the oldest one, because the reply to the next question is
     * also valid for them. Suppose this leader can commit nothing for an hour: the follower asks again after each
     * heartbeat interval. The oldest question stays. Otherwise a follower would get no reply if a round always took
     * longer than this interval.
     */
    private void keepOldestOf(long follower) {
        for (Pending oldest : pending) {
            if (oldest.asked().asker() == follower) {
                pending.removeIf(read -> read.asked().asker() == follower && read != oldest);
                return;
            }
        }
    }

    private static boolean covers(Asked other, Asked asked) {
        return other.asker() == asked.asker() && other.id() >= asked.id();
    }

    private void accept(Asked asked, long nowNanos) {
        // A new leader does not know yet which entries are committed. But its log contains all of them, and they are
        // before the no-op with which its term begins. So until the no-op is committed, the index of the no-op is the
        // read index.
        long readIndex = Math.max(state.commitIndex(), replication.termStartIndex());
        boolean isQuestion = asked.asker() != state.self;
        if (readIndex == state.commitIndex() && (lease.isValid(nowNanos) || (isQuestion && isMajorityWith(asked)))) {
            // The reply to a follower's ReadIndex is also valid for its earlier ones, so they need no reply any more.
            pending.removeIf(earlier -> isQuestion && covers(asked, earlier.asked()));
            answer(asked, readIndex);
        } else {
            // The round must begin after the read has arrived. An earlier round does not prove that this node was still
            // the leader when the read arrived.
            pending.add(new Pending(asked, readIndex, heartbeats.wantRound()));
        }
    }

    /**
     * Returns whether this leader and the asking follower are a majority, as among three voters. Then the
     * {@link ReadIndex} proves as much as a round of heartbeats: the follower sent it after its reads had arrived, and
     * both servers were still in this term. So no newer leader had been elected when the reads arrived (§5.2).
     */
    private boolean isMajorityWith(Asked question) {
        return state.configuration().isMajority(voter -> voter == state.self || voter == question.asker());
    }

    /** Begins a round of heartbeats for the reads that have arrived since the last flush. */
    void flush(long nowNanos) {
        // Check the waiting reads even if no new round begins now, for two reasons. Their read index may have been
        // committed in this burst. And if this leader is the only voter, no reply will arrive that could cause the
        // check.
        if (heartbeats.flush(nowNanos) || !pending.isEmpty()) {
            answerConfirmed();
        }
    }

    void onHeartbeatReply() {
        if (!pending.isEmpty() || lease.isOn()) {
            answerConfirmed();
        }
    }

    private void answerConfirmed() {
        long confirmed = heartbeats.confirmedRound();
        while (!pending.isEmpty()
                && pending.peek().round() <= confirmed
                && pending.peek().readIndex() <= state.commitIndex()) {
            Pending read = pending.poll();
            answer(read.asked(), read.readIndex());
        }
    }

    private void answer(Asked asked, long readIndex) {
        if (asked.asker() == state.self) {
            state.effects().read(asked.id(), readIndex);
        } else if (state.progressOf(asked.asker()) != null) {
            // A follower that was removed gets no reply, and gives up the read by itself.
            state.send(new ReadIndexReply(state.self, asked.asker(), state.term(), asked.id(), readIndex));
        }
    }

    /**
     * Called when this leader steps down. Refuses this node's own reads. Followers that wait for a read index notice by
     * themselves that the leader has changed.
     */
    void refuseAll() {
        pending.removeIf(read -> read.asked().asker() != state.self);
        pending.forEach(read -> state.effects().refuseRead(read.asked().id()));
        pending.clear();
    }

    String describe() {
        return state.isLeader() ? ", reads " + pending : "";
    }
}
