package io.ringleader.cli.backup;

import io.ringleader.backup.StoppedNode;
import io.ringleader.backup.TrashedReplica;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the state of one partition before its Nth last {@code flush_all}. Each node takes snapshots at other times, so
 * any log or trash may be the only one that still has this flush.
 */
final class FlushSearch {
    private final int partition;
    private final int number;
    private final PrintWriter terminal;
    /** By index: the flushes after which some node has the whole history of the partition. */
    private final NavigableMap<Long, Moment.Loader> sure = new TreeMap<>();
    /** By index: all flushes. Between two of them, there may have been another flush. */
    private final NavigableMap<Long, Moment.Loader> all = new TreeMap<>();

    /** @param number 1 for the last flush */
    FlushSearch(int partition, int number, PrintWriter terminal) {
        this.partition = partition;
        this.number = number;
        this.terminal = terminal;
    }

    /**
     * @param isCurrent whether the node's log ends within the newest log. Suppose a node has been down since yesterday:
     *     its last flush may not be the last flush of the cluster
     */
    void search(StoppedNode node, boolean isCurrent) throws IOException {
        List<Long> logged = isCurrent ? node.flushes(partition) : List.of();
        logged.forEach(index -> add(index, () -> node.loadBeforeFlush(partition, index), true));
        search(node.trash(), isCurrent, new HashSet<>(logged));
    }

    /** Searches a trash whose node is not among the directories. */
    void search(List<TrashedReplica> trash) {
        search(trash, false, new HashSet<>());
    }

    /**
     * Reads from the newest replica backwards, but no more replicas than necessary, because each must be loaded.
     *
     * @param newer the flushes that this node is already known to have
     */
    private void search(List<TrashedReplica> trash, boolean isCurrent, Set<Long> newer) {
        boolean isUnbroken = isCurrent;
        for (TrashedReplica replica : trash) {
            if (replica.file().partition() != partition || newer.size() >= number) {
                continue;
            }
            isUnbroken &= !replica.wasGivenUp();
            try {
                for (long index : replica.flushes()) {
                    add(index, () -> replica.loadBeforeFlush(index), isUnbroken);
                    newer.add(index);
                }
            } catch (IOException e) {
                terminal.println(replica + " cannot be read, so the backup does not use it: " + Reason.of(e));
                isUnbroken = false;
            }
        }
    }

    private void add(long index, Moment.Loader loader, boolean isSure) {
        all.put(index, loader);
        if (isSure) {
            sure.put(index, loader);
        }
    }

    /** Returns the state before the wanted flush; empty if no node has it. */
    Optional<Moment> found(long nowMillis, boolean hasMajority) {
        boolean isSure = sure.size() >= number;
        return (isSure ? sure : all)
                .descendingMap().values().stream()
                        .skip(number - 1)
                        .findFirst()
                        .map(loader -> new Moment(loader, null, nowMillis, isSure && hasMajority));
    }
}
