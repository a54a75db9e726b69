package io.ringleader.node.repartition;

import io.ringleader.config.Limits;
import io.ringleader.config.RingRecord;
import io.ringleader.node.Environment;
import io.ringleader.node.persist.LogWriter;
import io.ringleader.ring.Ring;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.wal.WriteAheadLog;
import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.SnapshotCut;
import java.io.IOException;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;

/** Adds up what the children of this node's replicas will need. Only the snapshot loop uses this class. */
final class Survey {
    /** The last block of a snapshot file, and the block of its directory. */
    private static final long FILE_BYTES = 8 << 10;

    final Ring before;
    final RingRecord next;
    /** The partitions of this node. */
    final List<Integer> parents;
    /** How many children each partition has. */
    final int factor;

    private final int self;
    private final Ring after;
    private final boolean addsPartitionKeys;
    private final LongSummaryStatistics childHeaps = new LongSummaryStatistics();
    private long snapshotBytes;
    private long lastCas;
    private boolean hasStrayKey;

    Survey(int self, RingRecord now, RingRecord next) {
        this.self = self;
        this.next = next;
        before = now.ring();
        after = next.ring();
        parents = before.partitionsOf(self);
        factor = next.partitions() / now.partitions();
        addsPartitionKeys = next.hasPartitionKeys() && !now.hasPartitionKeys();
    }

    /** @throws Job.Refusal if the replica cannot be cut */
    SnapshotCut add(SnapshotCapture replica) throws IOException {
        SnapshotCut cut = new SnapshotCut(replica, after, factor);
        if (!cut.areItemsIntact()) {
            throw new Job.Refusal(
                    "the memory of its partition " + replica.partition() + " is damaged. Restart the node");
        } else if (cut.strayKey().isPresent()) {
            throw new Job.Refusal("partition keys would move the key "
                    + cut.strayKey().get() + " to another partition. Delete all keys with braces, or"
                    + " restore a backup into a new cluster with partition keys");
        }
        cut.heapBytes().forEach(childHeaps);
        snapshotBytes += cut.snapshotBytes() + factor * FILE_BYTES;
        return cut;
    }

    /** Reads the items only if a key may stray, because clients wait meanwhile. */
    void addFinal(SnapshotCapture replica) throws IOException {
        lastCas = Math.max(lastCas, replica.lastCas());
        hasStrayKey |= addsPartitionKeys
                && new SnapshotCut(replica, after, factor).strayKey().isPresent();
    }

    long lastCas() {
        return lastCas;
    }

    boolean hasStrayKey() {
        return hasStrayKey;
    }

    /** The old files stay, so the disk needs room for all new snapshots, and for a second log. */
    void requireDisk(Disk disk, Limits limits) throws IOException {
        long neededBytes = snapshotBytes + LogWriter.SEGMENTS_AHEAD * limits.walSegmentBytes();
        for (String name : disk.list(WriteAheadLog.DIRECTORY)) {
            neededBytes += disk.stamp(WriteAheadLog.DIRECTORY + "/" + name)
                    .map(Disk.Stamp::bytes)
                    .orElse(0L);
        }
        if (disk.usableBytes() < neededBytes) {
            throw new Job.Refusal("its disk has " + (disk.usableBytes() >> 20) + " MiB left, and the new files need "
                    + ((neededBytes >> 20) + 1) + " MiB. Make room in " + disk.describe(""));
        }
    }

    /**
     * Also counts the replicas that the next ring moves to this node, because they may arrive before any replica leaves.
     *
     * @param withCopy whether the heap must also hold the copy of a partition that a snapshot may need
     */
    void requireHeap(Environment.Restart restart, boolean withCopy) {
        long arrivals = after.partitionsOf(self).stream()
                .filter(child -> !before.replicas(child / factor).contains(self))
                .count();
        long copyBytes = withCopy ? Math.max(0, childHeaps.getMax()) : 0;
        Optional<String> obstacle =
                restart.obstacle(next, childHeaps.getSum() + (long) (arrivals * childHeaps.getAverage()) + copyBytes);
        if (obstacle.isPresent()) {
            throw new Job.Refusal(obstacle.get());
        }
    }
}
