package io.ringleader.cli.backup;

import io.ringleader.backup.StoppedNode;
import io.ringleader.backup.StoppedNode.End;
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
    /** The flushes after which some node has the whole history of the partition. */
    private final NavigableMap<End, Moment.Loader> sure = new TreeMap<>();
    /**
     * All flushes, by term and index, because a recovery may use an index again. Between two of these flushes, there may
     * have been another flush.
     */
    private final NavigableMap<End, Moment.Loader> all = new TreeMap<>();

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
        List<End> logged = isCurrent ? node.flushes(partition) : List.of();
        logged.forEach(flush -> add(flush, () -> node.loadBeforeFlush(partition, flush.index()), true));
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
    private void search(List<TrashedReplica> trash, boolean isCurrent, Set<End> newer) {
        boolean isUnbroken = isCurrent;
        for (TrashedReplica replica : trash) {
            if (replica.file().partition() != partition || newer.size() >= number) {
                continue;
            }
            isUnbroken &= !replica.wasGivenUp();
            try {
                for (End flush : replica.flushes()) {
                    add(flush, () -> replica.loadBeforeFlush(flush.index()), isUnbroken);
                    newer.add(flush);
                }
            } catch (IOException e) {
                terminal.println(replica + " cannot be read, so the backup does not use it: " + Reason.of(e));
                isUnbroken = false;
            }
        }
    }

    private void add(End flush, Moment.Loader loader, boolean isSure) {
        all.put(flush, loader);
        if (isSure) {
            sure.put(flush, loader);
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
