package io.ringleader.node.replica;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.budget.Budget;
import io.ringleader.raft.Message.AppendEntries;
import java.util.ArrayDeque;

/**
 * Claims memory for the entries that this node receives as a follower, until they are on its disk. A leader commits
 * with the faster followers, so nothing else slows the leader down to the speed of this disk.
 */
final class FollowerBudget {
    /** The entries of one message. These objects are used again. */
    private final class Received {
        final Budget.Claim claim = budget.claim();
        /** The write that contains the entries. */
        private long token;

        void onWritten(long write) {
            token = write;
        }
    }

    final Budget budget;
    private final GroupCommit groupCommit;
    private final ArrayDeque<Received> spare = new ArrayDeque<>();
    private final ArrayDeque<Received> ofThisBurst = new ArrayDeque<>();
    private final ArrayDeque<Received> written = new ArrayDeque<>();
    private long durableToken;

    FollowerBudget(Budget budget, GroupCommit groupCommit) {
        this.budget = budget;
        this.groupCommit = groupCommit;
    }

    /** Returns whether the entries of this message have room. If not, the caller drops the message. */
    boolean admit(int partition, AppendEntries message) {
        if (message.entries().isEmpty()) {
            return true;
        }
        Received received = spare.isEmpty() ? new Received() : spare.pop();
        boolean hasRoom = received.claim.growNow(ApplyQueue.sizeBytes(message.entries()), partition);
        (hasRoom ? ofThisBurst : spare).add(received);
        return hasRoom;
    }

    /** Called when the groups have added their records to the group commit. */
    void atEndOfBurst() {
        while (!ofThisBurst.isEmpty()) {
            ofThisBurst.peek().onWritten(groupCommit.token());
            written.add(ofThisBurst.poll());
        }
        onDurable(durableToken);
        expect(written.isEmpty() == (budget.usedBytes() == 0), "received entries take memory until they are durable");
    }

    void onDurable(long token) {
        durableToken = token;
        while (!written.isEmpty() && written.peek().token <= token) {
            written.peek().claim.release();
            spare.push(written.poll());
        }
    }
}
