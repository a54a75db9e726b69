package io.ringleader.node.replica;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.ServerIds;
import io.ringleader.loop.Loop;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.persist.LogWriter;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.PersistentState;
import io.ringleader.storage.disk.DiskWork;
import io.ringleader.storage.trash.Trash;
import io.ringleader.storage.trash.TrashFile.Cause;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts, creates and deletes the replicas of this node. */
final class ReplicaLifecycle {
    private static final Logger log = LoggerFactory.getLogger(ReplicaLifecycle.class);

    /** The parts that keep something for each replica. */
    record Parts(
            GroupTable groups,
            GroupCommit groupCommit,
            ApplyQueue applyQueue,
            GroupSnapshots snapshots,
            MemoryShares shares,
            ReplicaReads reads,
            LeadershipTicker leaderships) {}

    private final GroupTable groups;
    private final GroupCommit groupCommit;
    private final ApplyQueue applyQueue;
    private final GroupSnapshots snapshots;
    private final MemoryShares shares;
    private final ReplicaReads reads;
    private final LeadershipTicker leaderships;
    private final RaftFactory rafts;
    private final Budget uncommitted;
    private final RaftLoopOutputs links;
    private final Loop loop;
    private final ReplicaTrash trash;

    /** Partitions whose replica this node has deleted, while some data of the replica is still on the disk. */
    private final Set<Integer> deleting = new HashSet<>();

    ReplicaLifecycle(Parts parts, RaftFactory rafts, Budget uncommitted, RaftLoopOutputs links, Loop loop) {
        groups = parts.groups;
        groupCommit = parts.groupCommit;
        applyQueue = parts.applyQueue;
        snapshots = parts.snapshots;
        shares = parts.shares;
        reads = parts.reads;
        leaderships = parts.leaderships;
        this.rafts = rafts;
        this.uncommitted = uncommitted;
        this.links = links;
        this.loop = loop;
        trash = new ReplicaTrash(links, groupCommit, loop);
    }

    /** Starts the Raft of a replica. The caller adds the store of the replica to the {@link StoreHost}. */
    PartitionGroup start(int partition, PersistentState found) {
        require(!deleting.contains(partition), "a new replica begins when the files of the old replica are gone");
        PartitionGroup group = new PartitionGroup(
                partition, rafts.start(partition, found, reads.leases()), uncommitted, links.times());
        groups.add(group);
        leaderships.add(group);
        reads.add(group);
        shares.share();
        return group;
    }

    void startEmpty(int partition, PersistentState created) {
        applyQueue.add(store -> store.add(partition));
        groups.touch(start(partition, created));
    }

    /** Returns whether this node has no replica of the partition, and has deleted all data of an earlier replica. */
    boolean mayCreate(int partition) {
        return groups.get(partition) == null && !deleting.contains(partition);
    }

    void createLearner(int partition) {
        create(partition, new Created(rafts.newServer(), Configuration.NONE));
    }

    /** Creates an empty replica. The replica sends votes and acknowledgements only after its creation is durable. */
    void create(int partition, Created created) {
        groupCommit.add(LogWriter.Append.of(partition, created));
        startEmpty(partition, PersistentState.of(created));
    }

    /** Deletes this node's replica, because the group has removed it, or will remove it. */
    void delete(PartitionGroup group) {
        int partition = group.partition;
        groups.remove(group);
        leaderships.remove(group);
        reads.remove(group);
        deleting.add(partition);
        shares.share();
        snapshots.forget(group);
        applyQueue.restart(group, group.raft.commitIndex());
        group.takeAllRequests()
                .forEach(request -> links.resultSender()
                        .sendResult(request.from(), BatchResult.lost(request.id(), ServerIds.NO_NODE)));
        links.router().run(router -> router.onLeaderChanged(partition, ServerIds.NO_NODE));
        recordDeletion(group);
        log.info("Partition {}: this node has no replica any more", partition);
    }

    private void recordDeletion(PartitionGroup group) {
        expect(group.unfinished().isEmpty(), "no request waits at a deleted replica");
        Runnable record = () -> {
            groupCommit.add(LogWriter.Append.of(group.partition, new Deleted()));
            groupCommit.whenDurable(groupCommit.token(), () -> deleteData(group.partition));
        };
        Runnable later = () -> loop.schedule(DiskWork.AGAIN_NANOS, () -> recordDeletion(group));
        trash.keep(group, Trash.Loss.of(Cause.REMOVED), Long.MAX_VALUE, record, later);
    }

    /**
     * Deletes the items, the snapshots and the log of a deleted replica. Called once the log has recorded the deletion
     * on disk.
     */
    private void deleteData(int partition) {
        require(groups.get(partition) == null && deleting.contains(partition), "no replica needs deleted files");
        Runnable forget = () -> links.log().run(writer -> {
            writer.forget(partition);
            loop.execute(() -> deleting.remove(partition));
        });
        links.store().run(store -> {
            store.remove(partition);
            links.snapshots()
                    .run(files ->
                            DiskWork.onceThereIsSpace(links.snapshots().loop(), "Snapshots cannot be deleted", () -> {
                                files.deleteAll(partition);
                                forget.run();
                            }));
        });
    }
}
