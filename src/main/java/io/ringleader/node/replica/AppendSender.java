package io.ringleader.node.replica;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.budget.Budget;
import io.ringleader.raft.Entry;
import io.ringleader.raft.Message.AppendEntries;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends {@link AppendEntries} messages to followers. If a follower lags, the payloads of its next entries may be only
 * on disk. Then this class first reads the payloads, and later messages to this follower wait. Otherwise the follower
 * would get entry 900 before entry 100, and refuse entry 900.
 */
final class AppendSender {
    private record Follower(int partition, long server) {}

    private final PeerSender others;
    private final PayloadReads reads;
    private final GroupSnapshots snapshots;
    /** For the payloads that are being read. */
    final Budget budget;
    /** By follower: the messages that wait while the payloads of an earlier message are being read. */
    private final Map<Follower, ArrayDeque<AppendEntries>> waiting = new HashMap<>();

    AppendSender(PeerSender others, PayloadReads reads, GroupSnapshots snapshots, Budget budget) {
        this.budget = budget;
        this.others = others;
        this.reads = reads;
        this.snapshots = snapshots;
    }

    void send(int partition, AppendEntries message) {
        boolean isReady = PayloadReads.areInMemory(message.entries());
        if (isReady && waiting.isEmpty()) {
            others.send(partition, message);
            return;
        }
        Follower follower = new Follower(partition, message.to());
        ArrayDeque<AppendEntries> queue = waiting.get(follower);
        if (queue != null) {
            // If a follower does not answer in time, Raft repeats its probe. The new message replaces the waiting
            // messages that begin at the same entry or later.
            queue.removeIf(earlier -> earlier.prevLogIndex() >= message.prevLogIndex());
            queue.add(message);
        } else if (isReady) {
            others.send(partition, message);
        } else {
            waiting.put(follower, new ArrayDeque<>());
            read(follower, message);
        }
    }

    private void read(Follower follower, AppendEntries message) {
        expect(waiting.containsKey(follower), "later messages wait while a message is being read");
        Reading reading = new Reading(follower, message);
        if (reading.claim.grow(ApplyQueue.sizeBytes(message.entries()), Budget.ANY)) {
            reading.onGranted();
        }
    }

    /** Reads the payloads of one message, as soon as there is memory for them. */
    private final class Reading implements Budget.Waiter {
        final Budget.Claim claim = budget.claim(this);
        private final Follower follower;
        private final AppendEntries message;

        Reading(Follower follower, AppendEntries message) {
            this.follower = follower;
            this.message = message;
        }

        @Override
        public void onGranted() {
            reads.read(new PayloadReads.Request(follower.partition, message.entries(), this::end, failure -> {
                snapshots.onEntryUnreadable(follower.partition, message.prevLogIndex() + 1, failure);
                end(Optional.empty());
            }));
        }

        private void end(Optional<List<Entry>> read) {
            claim.release();
            onRead(follower, message, read);
        }
    }

    /**
     * Called when the payloads of a message were read from the disk. Sends the message with these payloads, and then
     * the messages that have waited for it.
     *
     * @param read the entries with their payloads; empty if the log has discarded them, or if they cannot be read. In
     *     this case the message is dropped, and Raft later sends the follower a snapshot
     */
    private void onRead(Follower follower, AppendEntries message, Optional<List<Entry>> read) {
        read.ifPresent(entries -> others.send(follower.partition, message.with(entries)));
        ArrayDeque<AppendEntries> queue = waiting.get(follower);
        while (!queue.isEmpty()) {
            AppendEntries next = queue.poll();
            if (!PayloadReads.areInMemory(next.entries())) {
                read(follower, next);
                return;
            }
            others.send(follower.partition, next);
        }
        waiting.remove(follower);
        expect(!waiting.isEmpty() || budget.usedBytes() == 0, "only messages that are being read take memory");
    }
}
