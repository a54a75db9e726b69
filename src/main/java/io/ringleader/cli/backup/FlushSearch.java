package io.ringleader.cli.backup;

import io.ringleader.backup.StoppedNode;
import io.ringleader.backup.StoppedNode.End;
import io.ringleader.backup.TrashedReplica;
import io.ringleader.loop.Reason;
import io.ringleader.storage.trash.CacheFlushes;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the state of one partition before its Nth last {@code flush_all}. Each node takes snapshots at other times, so
 * any log or trash may be the only one that still has this flush.
 */
final class FlushSearch {
    /** @param loader null if the state had nothing but evictable items, and the trash has not kept it */
    private record Flush(End place, Moment.Loader loader) {
        /**
         * Flushes are ordered by term and index, because a recovery may use an index again. A trash knows only the last term
         * of each file, so two nodes may name different terms for one flush. The higher term keeps the order.
         */
        Flush merge(Flush other) {
            return place.compareTo(other.place) < 0
                    ? other.merge(this)
                    : new Flush(place, loader == null ? other.loader : loader);
        }
    }

    private final int partition;
    private final int number;
    private final PrintWriter terminal;
    /** By index: the flushes after which some node has the whole history of the partition. */
    private final Map<Long, Flush> sure = new TreeMap<>();
    /** By index: all flushes. Between two of them, there may have been another flush. */
    private final Map<Long, Flush> all = new TreeMap<>();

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
        search(
                node.trash(),
                isCurrent,
                new HashSet<>(logged.stream().map(End::index).toList()));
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
        Deque<CacheFlushes.Flush> ofCaches = new ArrayDeque<>();
        try {
            if (!trash.isEmpty()) {
                ofCaches.addAll(
                        new CacheFlushes(trash.get(0).disk(), trash.get(0).prefix(), partition).read());
            }
        } catch (IOException e) {
            terminal.println("The backup may miscount the flushes of partition " + partition + ": " + Reason.of(e));
            isUnbroken = false;
        }
        for (TrashedReplica replica : trash) {
            if (replica.file().partition() != partition || newer.size() >= number) {
                continue;
            }
            countAfter(replica.file().millis(), ofCaches, isUnbroken);
            isUnbroken &= !replica.wasGivenUp();
            try {
                for (End flush : replica.flushes()) {
                    add(flush, () -> replica.loadBeforeFlush(flush.index()), isUnbroken);
                    newer.add(flush.index());
                }
            } catch (IOException e) {
                terminal.println(replica + " cannot be read, so the backup does not use it: " + Reason.of(e));
                isUnbroken = false;
            }
        }
        if (newer.size() < number) {
            countAfter(Long.MIN_VALUE, ofCaches, isUnbroken);
        }
    }

    private void countAfter(long millis, Deque<CacheFlushes.Flush> ofCaches, boolean isSure) {
        while (!ofCaches.isEmpty() && ofCaches.getLast().millis() > millis) {
            CacheFlushes.Flush flush = ofCaches.removeLast();
            add(new End(flush.term(), flush.index()), null, isSure);
        }
    }

    private void add(End place, Moment.Loader loader, boolean isSure) {
        all.merge(place.index(), new Flush(place, loader), Flush::merge);
        if (isSure) {
            sure.merge(place.index(), new Flush(place, loader), Flush::merge);
        }
    }

    /** Returns the state before the wanted flush; empty if no node has it. */
    Optional<Moment> found(long nowMillis, boolean hasMajority) {
        boolean isSure = sure.size() >= number;
        Optional<Flush> found = (isSure ? sure : all)
                .values().stream()
                        .sorted(Comparator.comparing(Flush::place).reversed())
                        .skip(number - 1)
                        .findFirst();
        if (found.isPresent() && found.get().loader() == null) {
            terminal.println("Partition " + partition + " had only evictable items, and the trash has not kept them.");
        }
        return found.map(Flush::loader).map(loader -> new Moment(loader, null, nowMillis, isSure && hasMajority));
    }
}
