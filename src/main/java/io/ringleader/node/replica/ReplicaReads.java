package io.ringleader.node.replica;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.mark.Marks;
import io.ringleader.node.BatchRequest;
import io.ringleader.node.BatchResult;
import io.ringleader.node.Servers;
import io.ringleader.node.apply.PartitionTimes;
import io.ringleader.node.apply.Pending.ReadWork;
import io.ringleader.node.apply.ResultSender;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.Raft;
import io.ringleader.store.CommandBatch;
import io.ringleader.store.ReadKeys;
import java.util.OptionalLong;

/**
 * Passes reads to the store as soon as the store will not return old values: at once by a
 * {@linkplain ReadLeases read lease}, or otherwise when Raft has found their read index.
 */
public final class ReplicaReads {
    /** If more entries and keys than this wait to be applied, a read index is faster than a search for the keys. */
    private static final int SEARCHED_MAX = 4_096;

    private final int self;
    private final RaftHost host;
    private final Loop loop;
    private final Clock clock;
    private final StoreFeed feed;
    private final ResultSender sender;

    ReplicaReads(int self, RaftHost host, Loop loop, Clock clock, StoreFeed feed, ResultSender sender) {
        this.self = self;
        this.host = host;
        this.loop = loop;
        this.clock = clock;
        this.feed = feed;
        this.sender = sender;
    }

    void onRequest(BatchRequest request) {
        PartitionGroup group = host.group(request.partition());
        if (group != null && !group.raft.isLeader() && host.health.own().syncs() == Health.Syncs.HANGING) {
            refuse(request, group.leader()); // otherwise the router would wait for this replica again and again
        } else if (group == null || host.leases().holderNanos() == 0 || !serveByLease(group, request)) {
            askRaft(request);
        }
    }

    /** Called when another node has asked for a read lease, or has granted one. */
    public void onLeaseNote(int partition, LeaseNote note) {
        PartitionGroup group = host.group(partition);
        if (group != null) {
            group.leases.onNote(note, clock.monotonicNanos());
            host.touch(group);
        }
    }

    /** Returns whether the replica of this node holds a read lease now. */
    public boolean holdsLease(int partition) {
        PartitionGroup group = host.group(partition);
        return group != null && group.leases.isHeld(clock.monotonicNanos());
    }

    // ---- by a read lease

    /** Returns whether the reads were passed to the store. */
    private boolean serveByLease(PartitionGroup group, BatchRequest request) {
        ReadKeys keys = ReadKeys.of(request.bytes());
        if (keys == null || !group.leases.onReads(clock.monotonicNanos())) {
            host.touch(group); // a leader may have asked itself for a lease
            return false;
        }
        OptionalLong stampMillis = searchUnapplied(group, keys);
        if (stampMillis.isEmpty() || (keys.mayAnyChange() && !request.mayDefer())) {
            Marks.reached("the holder of a read lease has an entry that may change the key");
            return false;
        }
        ReadWork read = new ReadWork(request, group.timeMillis());
        Runnable otherwise = () -> loop.execute(() -> askRaft(request));
        feed.add(store ->
                store.reads.serveByLease(read, keys, stampMillis.getAsLong(), request.from() == self, otherwise));
        return true;
    }

    /**
     * Searches the keys in the entries that may be committed, and that the store has not received. The store has the
     * present values of all other keys. Returns the highest time stamp of these entries; empty if they cannot be
     * searched.
     */
    private static OptionalLong searchUnapplied(PartitionGroup group, ReadKeys keys) {
        Raft raft = group.raft;
        long passed = group.cursor.passed();
        // A leader that is caught up knows what is committed. A newer leader would need the acknowledgement of this
        // holder, and would depose it.
        long last = raft.isLeader() && raft.isCaughtUp() ? raft.commitIndex() : raft.lastIndex();
        if (passed < raft.logBase().index()) {
            return OptionalLong.empty(); // a snapshot has replaced the entries
        }
        int most = Marks.size("entries and keys that a holder of a read lease searches", 4, SEARCHED_MAX);
        long stampMillis = 0;
        for (long index = passed + 1; index <= last; index++) {
            Entry entry = raft.entry(index);
            if (last - passed + keys.searched() > most || !entry.isInMemory()) {
                return OptionalLong.empty();
            } else if (PartitionTimes.hasStamp(entry)) {
                keys.search(entry.bytes(), entry.offset(), entry.length());
                stampMillis = Math.max(stampMillis, CommandBatch.timeMillis(entry.bytes(), entry.offset()));
            }
        }
        return OptionalLong.of(stampMillis);
    }

    // ---- by a read index

    private void askRaft(BatchRequest request) {
        PartitionGroup group = host.group(request.partition());
        // Without read leases, a follower serves only the clients of its own node.
        if (group == null
                || !(group.raft.isLeader()
                        || request.from() == self
                        || host.leases().leadersWaitNanos() > 0)) {
            refuse(request, group == null ? Servers.NO_NODE : group.leader());
        } else if (group.raft.isLeader() && !group.knowsTime()) {
            // Raft could not confirm this read yet, and would keep all reads until it can. So keep only the newest
            // reads of each node here.
            group.keepEarly(request).ifPresent(host::refuseAsBusy);
        } else {
            group.read(new ReadWork(request, group.timeMillis()), clock.monotonicNanos());
            host.touch(group);
        }
    }

    /** Handles the reads that Raft has confirmed or refused. Called after the new entries were passed to the store. */
    void carryOut(PartitionGroup group, Effects effects) {
        for (Effects.Read ready : effects.reads()) {
            if (group.leases.isProof(ready.readId())) {
                group.leases.onProved(ready.readId(), clock.monotonicNanos());
            } else {
                serve(group, ready);
            }
        }
        for (long readId : effects.refusedReads()) {
            if (group.leases.isProof(readId)) {
                group.leases.onProofFailed(readId);
            } else {
                refuse(group.takeRead(readId).request(), group.leader());
            }
        }
    }

    /**
     * Passes a read to the store, behind all entries up to its read index. If the store is so far behind that it has
     * not received these entries yet, refuses the read: the router asks the leader, or repeats the read if this node
     * leads.
     */
    private void serve(PartitionGroup group, Effects.Read ready) {
        if (group.cursor.has(ready.readIndex())) {
            ReadWork read = group.takeServed(ready.readId());
            feed.add(store -> store.reads.serve(read));
            return;
        }
        BatchRequest request = group.takeRead(ready.readId()).request();
        if (group.raft.isLeader()) {
            host.refuseAsBusy(request);
        } else {
            refuse(request, group.leader());
        }
    }

    private void refuse(BatchRequest request, int leader) {
        sender.sendResult(request.from(), BatchResult.notLeader(request.id(), leader));
    }
}
