package io.ringleader.node.replica;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchRequest;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.node.apply.PartitionTimes;
import io.ringleader.node.apply.Proposal;
import io.ringleader.node.apply.Proposal.ReadWork;
import io.ringleader.raft.Entry;
import io.ringleader.raft.Raft;
import io.ringleader.raft.Raft.Proposed;
import io.ringleader.store.Victims;
import io.ringleader.store.command.BatchRules;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.MalformedBytesException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The proposals of one leader: its entries in flight, and the requests that wait. */
final class ProposalQueue {
    /** An entry counts at most this much in addition to its payload: in Raft, and as a {@link Proposal}. */
    private static final int ENTRY_BYTES = 64 + Proposal.BYTES;

    /** A loop over this list allocates no iterator, unlike a loop over {@code List.of()}. */
    private static final List<BatchRequest> NONE = Collections.emptyList();

    /** What the leader writes into the header of a batch, so that all replicas decide alike. */
    record Header(long partitionMaxBytes, int itemMaxBytes, long mostFreeBytes) {}

    private final int partition;
    private final Raft raft;

    /**
     * The entries that this node has proposed as the leader and that are not committed yet, in the order of the log.
     * Each element also holds the requests that wait for its entry.
     */
    private final ArrayDeque<Proposal> inFlight = new ArrayDeque<>();
    /**
     * Requests whose entries may never be committed, because this node lost the leadership after it had proposed them.
     */
    private List<BatchRequest> orphans = NONE;

    /**
     * The requests that have arrived before this new leader {@linkplain #knowsTime knows the time}, or while it
     * {@linkplain #holdsWrites holds writes}. There is at most one batch of writes for each channel, and one batch of reads for each node.
     */
    private final TreeMap<Integer, BatchRequest> early = new TreeMap<>();
    /** No write in {@link #early} has waited for the first commit since before this time. */
    private long earlySinceNanos;
    /** The last term in which this leader knew the time of the partition; 0 if there was none. */
    private long timeKnownInTerm;
    /** The last index of the log when this leader learned the time. Its proposals come after this index. */
    private long timeKnownAtIndex;
    /** The last term in which this leader has asked its store for the time. */
    private long timeAskedInTerm;

    /** For the entries that this leader has not committed or synced yet, and the requests that it has not proposed. */
    private final Budget.Claim uncommitted;

    private final PartitionTimes times;
    private final WriteHold hold = new WriteHold();

    ProposalQueue(int partition, Raft raft, Budget uncommitted, PartitionTimes times) {
        this.partition = partition;
        this.raft = raft;
        this.uncommitted = uncommitted.claim();
        this.times = times;
    }

    /** The time of the partition, see {@link PartitionTimes}. */
    long timeMillis() {
        return times.millis(partition);
    }

    /** Returns the read with the time of its arrival. */
    ReadWork timed(BatchRequest read) {
        return new ReadWork(read, times.now(partition));
    }

    /**
     * Writes the time of the partition into the batch and proposes the batch, if this node leads.
     *
     * @throws MalformedBytesException if the batch is not legal
     */
    Proposed propose(BatchRequest write, Header header, long nowNanos) {
        long timeMillis = timeMillis();
        byte[] payload = CommandBatch.payload(
                write.bytes(), timeMillis, header.partitionMaxBytes, header.itemMaxBytes, header.mostFreeBytes);
        return propose(payload, timeMillis, write, nowNanos);
    }

    /**
     * Returns whether the request repeats a batch that this leader has not committed yet. The request then waits for
     * the entry of this batch. Suppose a commit takes longer than an attempt of the router: if each attempt became an
     * entry, the copies would delay the next commits, and cause more copies.
     */
    boolean joinEarlierCopy(BatchRequest write) {
        for (Proposal proposal : inFlight) {
            if (proposal.term == raft.term() && proposal.adopt(write)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether this leader may stamp entries with the time of the partition. A new leader must wait until its store has
     * applied all entries that were in the log when it was elected. Suppose all nodes restart in April, and the store
     * has applied only the entries up to January so far. If a client then sets an item that expires in 60 days, the
     * leader would write a date in March into the log. This date is over, so the item would expire at once.
     *
     * <p>Clients hardly wait longer, because they get their replies only after the store has applied these entries
     * anyway.
     */
    boolean knowsTime() {
        return timeKnownInTerm == raft.term();
    }

    /** Returns true once in each term: when this leader has passed all entries from before its election to the store. */
    boolean beginLearningTime() {
        boolean begins = raft.isLeader() && timeAskedInTerm != raft.term() && raft.isCaughtUp();
        timeAskedInTerm = begins ? raft.term() : timeAskedInTerm;
        return begins;
    }

    /** Called when the store has applied an entry that this node has appended as the leader of this term. */
    void timeKnown(long term) {
        timeKnownAtIndex = term == timeKnownInTerm ? timeKnownAtIndex : raft.lastIndex();
        timeKnownInTerm = term;
        if (raft.isLeader() && knowsTime()) {
            times.leads(partition, term);
        }
    }

    /**
     * Keeps a request until this leader {@linkplain #knowsTime knows the time}. The caller must refuse the returned
     * request, if there is one. This is the new request if the node has no room for it. Otherwise it is an older
     * request of the same sender, which the new request replaces.
     *
     * <p>Suppose the disks of the followers hang for a minute, and senders
     * repeat their batches every few seconds: without this rule, the leader would keep all copies.
     */
    Optional<BatchRequest> keepEarly(BatchRequest request) {
        if (!claimFor(request.bytes())) {
            return Optional.of(request);
        }
        // Reads belong to no channel, so their key is the negative id of the node, which is not the id of any channel.
        BatchRequest older = early.put(request.write() ? request.channelId() : -request.from(), request);
        countUncommitted();
        return Optional.ofNullable(older);
    }

    /** Whether a backup wants plain writes and evictions to wait. */
    boolean holdsWrites() {
        return hold.isInForce(raft.term());
    }

    /** Called when this leader has proposed a batch of transactions, which may begin or release a hold. See {@link WriteHold}. */
    void followHolds(BatchRequest proposed, Loop loop, Runnable onTimeout) {
        hold.onProposed(proposed.bytes(), raft.term(), !early.isEmpty(), loop, onTimeout);
    }

    /** Like {@link #keepEarly}, for a write during a hold. It leaves the budget's reserve to the entry that releases the hold. */
    Optional<BatchRequest> keepHeld(BatchRequest write) {
        boolean hasRoom = uncommitted.growIfSpare(uncommittedBytes() + ENTRY_BYTES + write.bytes().length);
        return hasRoom ? keepEarly(write) : Optional.of(write);
    }

    /** Returns the size of the {@link #early} requests. */
    long earlyBytes() {
        if (early.isEmpty()) {
            return 0; // saves an iterator for each message
        }
        long bytes = 0;
        for (BatchRequest request : early.values()) {
            bytes += request.bytes().length;
        }
        return bytes;
    }

    /**
     * Removes and returns the requests that need not wait any more, because this leader may propose them or is deposed.
     */
    List<BatchRequest> takeEarly() {
        if (early.isEmpty() || (raft.isLeader() && (!knowsTime() || holdsWrites()))) {
            return NONE;
        }
        List<BatchRequest> taken = List.copyOf(early.values());
        early.clear();
        countUncommitted();
        return taken;
    }

    /** Called regularly. Removes and returns the early writes if one of them may have waited this long for a commit. */
    List<BatchRequest> takeOldEarlyWrites(long nanos, long nowNanos) {
        if (early.isEmpty() || raft.commitIndex() == raft.lastIndex()) {
            earlySinceNanos = nowNanos;
        }
        if (nowNanos - earlySinceNanos < nanos) {
            return NONE;
        }
        earlySinceNanos = nowNanos;
        List<BatchRequest> taken =
                early.values().stream().filter(BatchRequest::write).toList();
        early.values().removeIf(BatchRequest::write);
        countUncommitted();
        return taken;
    }

    /** Returns whether the oldest entry that this leader has not passed to its store is at least this old. */
    boolean awaitsCommitFor(long nanos) {
        return !inFlight.isEmpty() && (timeMillis() - inFlight.peek().timeMillis) * Clock.NANOS_PER_MILLI >= nanos;
    }

    /**
     * Moves the time of the partition forward to {@code timeMillis} by appending an entry with this time. If an
     * uncommitted entry of this leader already has this time or a later one, no new entry is needed.
     *
     * <p>While a new leader does not {@linkplain #knowsTime know the time}, it refuses, as if it did not lead. Suppose
     * the last entries of its log begin a hold, and its store has not applied them. Then its time may be ahead of the
     * time stamps of these entries, and the hold would end too early.
     *
     * @param read a read to serve once the time of the partition has reached {@code timeMillis}; may be null. If the
     *     proposal is refused, the caller must answer the read
     */
    Proposed appendTimeStamp(ReadWork read, long timeMillis) {
        if (!knowsTime()) {
            return Proposed.NOT_LEADER;
        }
        Proposal last = inFlight.peekLast();
        boolean onItsWay = last != null && last.term == raft.term() && last.timeMillis >= timeMillis;
        if (!onItsWay) {
            Proposed proposed = propose(CommandBatch.tick(timeMillis), timeMillis, null, 0);
            if (proposed != Proposed.ACCEPTED) {
                return proposed;
            }
        }
        if (read != null) {
            expect(inFlight.peekLast().timeMillis >= timeMillis, "a read waits for a stamp that has its time");
            inFlight.peekLast().reads.add(read);
        }
        return Proposed.ACCEPTED;
    }

    /**
     * Appends time stamps without commands, each of which removes some expired items. Does nothing while this replica
     * does not lead, or while an earlier time stamp is not applied. Returns whether it has appended any.
     */
    boolean purge(long entries) {
        if (!knowsTime() || inFlight.stream().anyMatch(proposal -> proposal.writes.isEmpty())) {
            return false;
        }
        long timeMillis = timeMillis();
        int appended = 0;
        while (appended < entries && propose(CommandBatch.tick(timeMillis), timeMillis, null, 0) == Proposed.ACCEPTED) {
            appended++;
        }
        return appended > 0;
    }

    /** Appends an entry that removes these victims, if this replica leads. Returns whether it has appended it. */
    boolean evict(Victims.Eviction victims) {
        long timeMillis = timeMillis();
        return knowsTime()
                && !holdsWrites()
                && propose(victims.payload(timeMillis), timeMillis, null, 0) == Proposed.ACCEPTED;
    }

    /** If more than {@code max} reads wait for {@linkplain #appendTimeStamp time stamps}, removes and returns the oldest read. */
    Optional<BatchRequest> takeExcessRead(int max) {
        Proposal oldest = null;
        int count = 0;
        for (Proposal proposal : inFlight) {
            oldest = count == 0 ? proposal : oldest;
            count += proposal.reads.size();
        }
        return count > max ? Optional.of(oldest.reads.remove(0).request()) : Optional.empty();
    }

    private Proposed propose(byte[] payload, long timeMillis, BatchRequest write, long nowNanos) {
        // Check for room only if this node leads. If another node leads, the caller must learn this, even if there is
        // no room.
        boolean mayTake = raft.isLeader() && !raft.isTransferring();
        if (mayTake && !claimFor(payload)) {
            return Proposed.TOO_MUCH_UNCOMMITTED;
        }
        CommandBatch.rules(payload, BatchRules.NEWEST);
        Proposed proposed = raft.propose(payload);
        if (proposed == Proposed.ACCEPTED) {
            orphanThoseOfOtherTerms();
            expect(knowsTime(), "a leader stamps entries only when it knows the time");
            expect(inFlight.isEmpty() || inFlight.peekLast().index < raft.lastIndex(), "proposals are in log order");
            inFlight.add(new Proposal(raft.lastIndex(), raft.term(), timeMillis, write, nowNanos));
        }
        countUncommitted();
        return proposed;
    }

    /** The reserve has room for one entry, but not for the entries that a new leader has received as a follower. */
    private boolean claimFor(byte[] payload) {
        long bytes = uncommittedBytes();
        return uncommitted.growIfSpare(bytes) && uncommitted.growNow(bytes + ENTRY_BYTES + payload.length, Budget.ANY);
    }

    private long uncommittedBytes() {
        return raft.uncommittedBytes() + earlyBytes() + waitingBytes();
    }

    /**
     * Releases the memory of committed entries. Must be called each time the group's Raft has handled an event. A new
     * leader also holds the entries that it has received as a follower. If they have no room, it proposes nothing until
     * they are committed.
     */
    void countUncommitted() {
        long bytes = uncommittedBytes();
        uncommitted.shrink(bytes);
        uncommitted.growIfSpare(bytes);
    }

    /**
     * Returns about how much heap a leader needs for the entries that are not committed or not on its own disk, in addition to
     * their bytes. This matters only if there are many. Suppose disks hang for an hour, and all nodes keep sending small batches.
     */
    private long waitingBytes() {
        if (!raft.isLeader() || !knowsTime()) {
            return 0;
        }
        long doneIndex = Math.min(raft.commitIndex(), raft.matchIndex(raft.id()));
        long entries = raft.lastIndex() - Math.max(doneIndex, timeKnownAtIndex);
        return Math.max(0, entries - Proposal.USUAL_MAX) * Proposal.BYTES;
    }

    /**
     * Removes and returns the requests that wait for this entry, which goes to the store now. Returns null if this node
     * has not proposed the entry, or has lost the leadership since.
     */
    Proposal take(Entry entry) {
        Proposal first = inFlight.peek();
        expect(first == null || first.term != entry.term() || first.index >= entry.index(), "no proposal is skipped");
        return first != null && first.index == entry.index() && first.term == entry.term() ? inFlight.poll() : null;
    }

    /**
     * Removes and returns the requests whose entries may never be committed, because this node lost the leadership
     * after it had proposed them. This node may lead again by now, but in a later term. The senders must ask the new
     * leader.
     */
    List<BatchRequest> takeOrphans() {
        orphanThoseOfOtherTerms();
        List<BatchRequest> taken = orphans;
        orphans = NONE;
        return taken;
    }

    /** Removes and returns all waiting requests, because the replica is deleted. */
    List<BatchRequest> takeAllRequests() {
        List<BatchRequest> all = new ArrayList<>(takeOrphans());
        inFlight.forEach(proposal -> all.addAll(proposal.requests()));
        all.addAll(early.values());
        early.clear();
        inFlight.clear();
        uncommitted.release();
        return all;
    }

    private void orphanThoseOfOtherTerms() {
        while (!inFlight.isEmpty() && !(raft.isLeader() && inFlight.peek().term == raft.term())) {
            orphans = orphans.isEmpty() ? new ArrayList<>() : orphans;
            orphans.addAll(inFlight.poll().requests());
        }
    }

    boolean isEmpty() {
        return inFlight.isEmpty() && early.isEmpty();
    }

    /** Describes requests without a result, for tests; empty if there are none. */
    String unfinished() {
        return isEmpty()
                ? ""
                : " partition " + partition + ": " + inFlight.size() + " entries are awaited, and " + early.size()
                        + " requests are early;";
    }
}
