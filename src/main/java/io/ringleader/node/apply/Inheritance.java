package io.ringleader.node.apply;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.loop.Ticker;
import io.ringleader.mark.Marks;
import io.ringleader.ring.Partitioning;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.item.Split;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Does the work of each {@link Split} in small slices, between the commands of clients: counts the items of the parents before a
 * repartition, and moves the items to the children afterwards. Only the store loop uses this class, except where a method says
 * otherwise.
 */
public final class Inheritance {
    /** After the start, elections and waiting clients get the processors for this long. */
    private static final long CALM_NANOS = 3_000 * Clock.NANOS_PER_MILLI;

    // Each slice takes about a millisecond.
    private static final int COUNTED_ITEMS = 4_096;
    private static final int MOVED_BYTES = 256 << 10;

    private final Loop loop;
    private final IntFunction<PartitionStore> stores;
    private final LoopRef<? extends StoreHost.Ticks> raft;
    private final Ticker moving;
    /** The partitions that have started from stubs, until the raft loop learns that they have all their items. */
    private final TreeSet<Integer> children = new TreeSet<>();

    /** @param stores returns null if this node has no replica of the partition */
    Inheritance(Loop loop, IntFunction<PartitionStore> stores, LoopRef<? extends StoreHost.Ticks> raft) {
        this.loop = loop;
        this.stores = stores;
        this.raft = raft;
        moving = new Ticker(loop, Clock.NANOS_PER_MILLI, this::move);
    }

    /** Counts the shares in these partitions, and then passes those stores that exist to the task. Any thread may call this. */
    public void whenCounted(List<Integer> partitions, Partitioning next, Consumer<List<PartitionStore>> task) {
        loop.execute(() -> {
            List<PartitionStore> parents = partitions.stream()
                    .map(stores::apply)
                    .filter(Objects::nonNull)
                    .toList();
            int mostItems = Marks.size("items that a parent counts at once", 4, COUNTED_ITEMS);
            if (parents.stream()
                    .allMatch(parent ->
                            !parent.isInheriting() && parent.splitFor(next).count(mostItems))) {
                task.accept(parents);
            } else {
                loop.schedule(Clock.NANOS_PER_MILLI, () -> whenCounted(partitions, next, task));
            }
        });
    }

    /** Called before the node starts, for a replica whose snapshot is a stub. */
    public void add(int partition) {
        children.add(partition);
    }

    void start() {
        if (!children.isEmpty()) {
            loop.schedule(CALM_NANOS, moving::start);
        }
    }

    /** Returns whether more work is left. */
    private boolean move() {
        while (!children.isEmpty() && !isInheriting(children.first())) {
            int whole = children.pollFirst();
            raft.run(ticks -> ticks.onInherited(whole));
        }
        if (!children.isEmpty()) {
            Marks.reached("items move from a parent to its children");
            stores.apply(children.first())
                    .inheritSome(Marks.size("bytes that move to children at once", 64, MOVED_BYTES));
        }
        return !children.isEmpty();
    }

    boolean isInheriting(int partition) {
        return stores.apply(partition) != null && stores.apply(partition).isInheriting();
    }

    /** Runs the task as soon as the partition can be captured, or has no replica. Ends the calm time, because somebody waits. */
    public void whenWhole(int partition, Runnable task) {
        if (isInheriting(partition)) {
            moving.start();
            loop.schedule(Clock.NANOS_PER_MILLI, () -> whenWhole(partition, task));
        } else {
            task.run();
        }
    }
}
