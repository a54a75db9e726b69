package io.ringleader.node.replica;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.gateway.ServerIds;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.mark.Marks;
import io.ringleader.node.apply.Proposal.ReadWork;
import io.ringleader.node.apply.ResultSender;
import io.ringleader.raft.Raft.Proposed;
import io.ringleader.store.command.ChannelIds;
import io.ringleader.store.command.MalformedBytesException;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Proposes the batches of writes that this node receives as a leader, and the time stamps that let items expire. */
final class WriteProposer {
    private static final Logger log = LoggerFactory.getLogger(WriteProposer.class);

    private final GroupTable groups;
    private final Loop loop;
    private final Clock clock;
    private final GroupCommit groupCommit;
    private final HealthReports health;
    private final MemoryShares shares;
    private final ResultSender resultSender;
    private final int itemMaxBytes;

    WriteProposer(
            GroupTable groups,
            Loop loop,
            Clock clock,
            GroupCommit groupCommit,
            HealthReports health,
            MemoryShares shares,
            ResultSender resultSender,
            int itemMaxBytes) {
        this.groups = groups;
        this.loop = loop;
        this.clock = clock;
        this.groupCommit = groupCommit;
        this.health = health;
        this.shares = shares;
        this.resultSender = resultSender;
        this.itemMaxBytes = itemMaxBytes;
    }

    private ProposalQueue.Header headerOf(int partition) {
        return new ProposalQueue.Header(shares.limitBytes(partition), itemMaxBytes, shares.mostFreeBytes(partition));
    }

    void propose(PartitionGroup group, BatchRequest request) {
        expect(group.raft.isLeader() && !group.isReverted(), "only a leader that is not reverted takes writes");
        if (refuseForFullDisks(group, request)) {
            return;
        }
        if (group.proposals.joinEarlierCopy(request)) {
            Marks.reached("a repeated batch waits for its first entry");
            return;
        }
        if (!group.proposals.knowsTime()) {
            group.proposals.keepEarly(request).ifPresent(this::refuseAsBusy);
            return;
        }
        boolean isOfTransactions = ChannelIds.isOfTransactions(request.channelId());
        if (!isOfTransactions && group.proposals.holdsWrites()) {
            Marks.reached("a write waits for the moment of a backup");
            group.proposals.keepHeld(request).ifPresent(this::refuseAsBusy);
            return;
        }
        Proposed proposed;
        try {
            proposed = group.proposals.propose(request, headerOf(group.partition), clock.monotonicNanos());
        } catch (MalformedBytesException e) {
            log.warn("Partition {}: malformed batch of node {}: {}", group.partition, request.from(), e.getMessage());
            resultSender.sendResult(request.from(), BatchResult.failed(request.id(), Status.REFUSED));
            return;
        }
        if (isOfTransactions && proposed == Proposed.ACCEPTED) {
            group.proposals.followHolds(request, loop, () -> resumeWrites(group));
        }
        switch (proposed) {
            case ACCEPTED -> groups.touch(group);
            case NOT_LEADER ->
                resultSender.sendResult(request.from(), BatchResult.notLeader(request.id(), ServerIds.NO_NODE));
            case TOO_MUCH_UNCOMMITTED -> refuseAsBusy(request);
        }
    }

    private void resumeWrites(PartitionGroup group) {
        if (groups.has(group)) {
            groups.touch(group);
        }
    }

    /**
     * Called at each tick. Refuses the writes that have waited this long for the first commit of a new leader. Suppose
     * the leader waits 5 s for its first replies: it would then propose writes whose clients may have given up.
     */
    void refuseOldEarlyWrites(PartitionGroup group, long nanos, long nowNanos) {
        group.proposals.takeOldEarlyWrites(nanos, nowNanos).forEach(this::refuseAsBusy);
    }

    /** Refuses a request. If its sender still waits for the result, the sender repeats the request soon. */
    void refuseAsBusy(BatchRequest request) {
        resultSender.sendResult(request.from(), BatchResult.failed(request.id(), Status.BUSY));
    }

    /**
     * Refuses a write if the disks of too many voters are full, because then nothing can be committed. Also refuses a
     * write if the log of this node waits for space, but enough other voters have space. Then one of these voters will
     * soon lead, and the sender can repeat the write there. Returns whether the write was refused.
     */
    private boolean refuseForFullDisks(PartitionGroup group, BatchRequest request) {
        List<Integer> full = health.fullDisks(group.voters(), clock.monotonicNanos());
        boolean isNobodyAble =
                !full.isEmpty() && 2 * full.size() >= group.voters().size();
        if (isNobodyAble) {
            resultSender.sendResult(request.from(), BatchResult.diskFull(request.id(), full));
        } else if (groupCommit.space().logWaits()) {
            resultSender.sendResult(request.from(), BatchResult.notLeader(request.id(), ServerIds.NO_NODE));
        }
        return isNobodyAble || groupCommit.space().logWaits();
    }

    /** Returns whether so many disks are full that none of this node's groups can commit writes. */
    boolean areWritesRefused() {
        long nowNanos = clock.monotonicNanos();
        return groups.all().stream()
                .map(PartitionGroup::voters)
                .allMatch(voters -> 2 * health.fullDisks(voters, nowNanos).size() >= voters.size());
    }

    /** Called when the log of the partition needs an entry with this time (a tick), so that items can expire. */
    void onTickNeeded(int partition, ReadWork read, long nowMillis) {
        PartitionGroup group = groups.get(partition);
        if (group == null) {
            return; // the router will send the read to another node
        }
        Proposed proposed = group.proposals.appendTimeStamp(read, nowMillis);
        if (proposed == Proposed.ACCEPTED) {
            // If more batches wait here than there are nodes, refuse the oldest batch, which is probably an old copy.
            // Suppose the disks of the other voters hang: nothing is committed, and
            // each node sends its reads again about once a second.
            group.proposals.takeExcessRead(groups.ring().nodes().size()).ifPresent(this::refuseAsBusy);
            groups.touch(group);
        } else if (read != null && proposed == Proposed.TOO_MUCH_UNCOMMITTED) {
            refuseAsBusy(read.request());
        } else if (read != null) {
            BatchRequest request = read.request();
            resultSender.sendResult(request.from(), BatchResult.lost(request.id(), group.otherLeader()));
        }
    }

    void onExpired(Map<Integer, Long> entries) {
        for (Map.Entry<Integer, Long> each : entries.entrySet()) {
            PartitionGroup group = groups.get(each.getKey());
            if (group != null && group.proposals.purge(each.getValue())) {
                groups.touch(group);
                return;
            }
        }
    }
}
