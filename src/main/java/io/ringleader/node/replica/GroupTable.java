package io.ringleader.node.replica;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.ring.Ring;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** The table of this node's replicas, with the ring in force. It also knows which replicas have effects to carry out. */
final class GroupTable {
    /** By partition; null if this node has no replica. */
    private final PartitionGroup[] byPartition;
    /** In the order of the partitions. */
    private final List<PartitionGroup> all = new ArrayList<>();
    /** The nodes with {@code leads = false}. */
    private final Set<Integer> reluctant;
    /** By partition, see {@link #assigned}. */
    private List<List<Integer>> assigned;

    private final ArrayDeque<PartitionGroup> touched = new ArrayDeque<>();
    /** The partitions of the replicas in {@link #touched}, unless they were removed. */
    private final BitSet isTouched = new BitSet();

    private Ring ring;

    GroupTable(Ring ring, Set<Integer> reluctant) {
        this.reluctant = reluctant;
        byPartition = new PartitionGroup[ring.partitions()];
        adopt(ring);
    }

    Ring ring() {
        return ring;
    }

    void adopt(Ring next) {
        ring = next;
        assigned = IntStream.range(0, next.partitions())
                .mapToObj(partition -> next.candidates(partition, reluctant))
                .toList();
    }

    /** Returns the nodes that the ring assigns to the partition. The first is the preferred leader. */
    List<Integer> assigned(int partition) {
        return assigned.get(partition);
    }

    int preferredLeader(int partition) {
        return assigned(partition).get(0);
    }

    void add(PartitionGroup group) {
        require(get(group.partition) == null, "a node has at most one replica of a partition");
        byPartition[group.partition] = group;
        all.add(group);
        all.sort(Comparator.comparingInt(each -> each.partition));
    }

    void remove(PartitionGroup group) {
        require(has(group), "a replica is deleted once");
        byPartition[group.partition] = null;
        all.remove(group);
        isTouched.clear(group.partition);
    }

    /** Returns the replica of the partition; null if there is none. */
    PartitionGroup get(int partition) {
        return partition >= 0 && partition < byPartition.length ? byPartition[partition] : null;
    }

    /** Returns false if the replica was deleted. */
    boolean has(PartitionGroup group) {
        return get(group.partition) == group;
    }

    /** Returns a view of all replicas, in the order of their partitions. */
    Collection<PartitionGroup> all() {
        return all;
    }

    /** Returns the partitions that this node leads. */
    List<Integer> led() {
        return all().stream()
                .filter(group -> group.raft.isLeader())
                .map(group -> group.partition)
                .toList();
    }

    /** Must be called each time a replica has handled an event, so that its effects are carried out at the end of the burst. */
    void touch(PartitionGroup group) {
        group.proposals.countUncommitted();
        if (!isTouched.get(group.partition) && has(group)) {
            isTouched.set(group.partition);
            touched.add(group);
        }
    }

    boolean isTouched(PartitionGroup group) {
        return isTouched.get(group.partition);
    }

    /** Removes and returns the next replica that was touched; null if there is none. */
    PartitionGroup nextTouched() {
        for (PartitionGroup group = touched.poll(); group != null; group = touched.poll()) {
            if (has(group)) {
                isTouched.clear(group.partition);
                return group;
            }
        }
        expect(isTouched.isEmpty(), "each touched replica is flushed");
        return null;
    }
}
