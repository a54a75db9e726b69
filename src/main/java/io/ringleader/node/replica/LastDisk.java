package io.ringleader.node.replica;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Decides whether this node, as a follower, may sync entries a few milliseconds late, together with later entries.
 * Fewer syncs save work, which matters if all nodes share one machine. This node may do so only if all nodes are on one
 * machine ({@link Ring#ledTogether}), and if the leader can commit the entries without this node's disk. As always, the
 * node acknowledges the entries only after the sync.
 *
 * <p>Suppose node 1 leads a partition, and nodes 2 and 3 follow. The disks of nodes 1 and 2 are a majority, so node 3
 * collects entries for some milliseconds and syncs them together.
 *
 * <p>Node 3 syncs immediately if node 2 is not connected, or reports a slow or full disk. Node 2 may also be slow
 * without a report. Then the collected entries are still not committed at the end of the delay, and node 3 stops
 * collecting for a while. Each further pause is twice as long.
 */
final class LastDisk {
    private static final long GATHER_NANOS = 5_000_000L;
    private static final long PAUSE_MIN_NANOS = 20_000_000L;
    private static final long PAUSE_MAX_NANOS = 1_000_000_000L;

    /** The state of one partition. */
    private static final class Gathering {
        private static final long NONE = 0;

        /** Index of the first collected entry. */
        private long index = NONE;

        private long sinceNanos;
        private long pauseNanos;
        private long pausesUntilNanos = Long.MIN_VALUE;

        private void end(long commitIndex, long nowNanos) {
            if (commitIndex >= index) {
                pauseNanos = 0;
            } else if (nowNanos - sinceNanos >= GATHER_NANOS / 2) {
                pauseNanos = Math.min(PAUSE_MAX_NANOS, Math.max(PAUSE_MIN_NANOS, 2 * pauseNanos));
                pausesUntilNanos = nowNanos + pauseNanos;
            } // otherwise the other disks have not had enough time for this entry
            index = NONE;
        }
    }

    private final int self;
    private final Loop loop;
    private final Clock clock;
    private final IntPredicate hasFastDisk;
    /** Syncs the collected entries now. */
    private final Runnable hurry;

    private final Map<Integer, Gathering> byPartition = new HashMap<>();
    private final List<PartitionGroup> gathering = new ArrayList<>();

    LastDisk(int self, Loop loop, Clock clock, IntPredicate hasFastDisk, Runnable hurry) {
        this.self = self;
        this.loop = loop;
        this.clock = clock;
        this.hasFastDisk = hasFastDisk;
        this.hurry = hurry;
    }

    /**
     * Returns whether the log may delay the records in these effects. It may delay entries, but never terms and votes.
     */
    boolean mayWait(Ring ring, PartitionGroup group, Effects effects, boolean holdsLease) {
        List<Durable> durables = effects.durables();
        if (!ring.isLedTogether() || group.raft.isLeader() || !isLast(group) || !areEntries(durables)) {
            return false;
        }
        long nowNanos = clock.monotonicNanos();
        Gathering state = byPartition.computeIfAbsent(group.partition, any -> new Gathering());
        if (nowNanos < state.pausesUntilNanos || holdsLease) {
            return false; // the leader waits for each holder of a read lease
        }
        if (gathering.isEmpty()) {
            loop.schedule(GATHER_NANOS, this::over);
        }
        if (state.index == Gathering.NONE) {
            state.index = ((Entry) durables.get(0)).index();
            state.sinceNanos = nowNanos;
            gathering.add(group);
        }
        return true;
    }

    private static boolean areEntries(List<Durable> durables) {
        for (Durable durable : durables) {
            if (!(durable instanceof Entry)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether the leader can commit entries without the disk of this node. Only the fast disks of the leader
     * and of voters with lower node ids count. Suppose node 1 leads, and higher ids counted, too: nodes 2 and 3 would
     * rely on each other's disk, and both would sync late.
     */
    private boolean isLast(PartitionGroup group) {
        int leader = group.leader();
        int before = 0;
        for (int voter : group.voters()) {
            if (voter == leader || voter < self) {
                before += hasFastDisk.test(voter) ? 1 : 0;
            }
        }
        return 2 * before > group.voters().size();
    }

    private void over() {
        long nowNanos = clock.monotonicNanos();
        for (PartitionGroup group : gathering) {
            byPartition.get(group.partition).end(group.raft.commitIndex(), nowNanos);
        }
        gathering.clear();
        hurry.run();
    }
}
