package io.ringleader.node.apply;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.ChangeNotice;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.Ticker;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.Served;
import io.ringleader.store.item.ItemObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Tells gateways when the keys change that their clients wait for. A read begins a watch, which causes at most one
 * {@link ChangeNotice}. Watches are no part of the replicated state: a gateway reads again after each notice, and once a second.
 * So a watch may also be left out if the budget is full. Only the store loop uses this class.
 */
public final class Watches {
    private static final long WATCH_BYTES = 144;

    /** A watch ends after one to two such times, unless the gateway has read again. */
    private static final long LIFE_MILLIS = 2_000;

    private static final class Watch {
        final int gateway;

        /** The gateway, or the relay that has passed its read on. */
        final int wayBack;

        final long missedChances;

        /** The gateway has got its notice. It counts as a rival until the next change, because its next read is in flight. */
        boolean isTold;

        boolean isOld;

        Watch(BatchRequest read, long missedChances) {
            gateway = read.origin();
            wayBack = read.from();
            this.missedChances = missedChances;
        }
    }

    public final Budget budget;

    private final Budget.Claim claim;
    private final Loop loop;
    private final ResultSender sender;
    private final Ticker aging;
    private final Map<Integer, OfPartition> partitions = new TreeMap<>();

    Watches(Budget.Size size, Loop loop, ResultSender sender) {
        this.loop = loop;
        this.sender = sender;
        budget = new Budget(size, loop, LIFE_MILLIS * Clock.NANOS_PER_MILLI);
        claim = budget.claim();
        aging = new Ticker(loop, LIFE_MILLIS * Clock.NANOS_PER_MILLI, this::dropOld);
    }

    /** Called before the results of the reads are sent. */
    void add(PartitionStore store, BatchRequest request, List<Served.Watched> reads) {
        OfPartition partition = partitions.computeIfAbsent(store.partition(), any -> new OfPartition(store));
        reads.forEach(read -> partition.add(read, new Watch(request, read.missedChances())));
        aging.start();
    }

    /** Called when the store is deleted, or replaced by a snapshot. */
    void remove(int partition) {
        OfPartition removed = partitions.remove(partition);
        if (removed != null) {
            removed.onFlush();
            removed.drop(watch -> true);
        }
    }

    private boolean dropOld() {
        for (OfPartition partition : partitions.values()) {
            partition.drop(watch -> watch.isOld);
            partition.byKey.values().forEach(watches -> watches.forEach(watch -> watch.isOld = true));
        }
        partitions.values().removeIf(partition -> partition.byKey.isEmpty());
        return !partitions.isEmpty();
    }

    private void send(Watch watch, long keyHash, long rivalsLead) {
        sender.sendResult(watch.wayBack, new ChangeNotice(watch.gateway, keyHash, rivalsLead).toResult());
    }

    private final class OfPartition implements ItemObserver {
        final PartitionStore store;

        /** By the hash of the key. Each gateway has at most one watch for a key. */
        final Map<Long, List<Watch>> byKey = new HashMap<>();

        OfPartition(PartitionStore store) {
            this.store = store;
            store.observe(this);
        }

        void add(Served.Watched read, Watch watch) {
            if (!claim.growIfSpare(claim.bytes() + WATCH_BYTES)) {
                return;
            }
            List<Watch> watches = byKey.computeIfAbsent(read.keyHash(), any -> new ArrayList<>(1));
            drop(watches, other -> other.gateway == watch.gateway);
            watches.add(watch);
            long most =
                    watches.stream().mapToLong(each -> each.missedChances).max().orElseThrow();
            if (most > watch.missedChances) {
                send(watch, read.keyHash(), most - watch.missedChances);
            }
            // An item expires only with the next time stamp in the log. The gateway's next read asks for that stamp.
            if (read.dueInMillis() < LIFE_MILLIS) {
                loop.schedule(read.dueInMillis() * Clock.NANOS_PER_MILLI, () -> {
                    if (!watch.isTold && watches.contains(watch)) {
                        tell(watch, read.keyHash());
                    }
                });
            }
        }

        @Override
        public void onChange(long keyHash) {
            List<Watch> watches = byKey.get(keyHash);
            if (watches != null) {
                drop(watches, watch -> watch.isTold);
                watches.forEach(watch -> tell(watch, keyHash));
                byKey.remove(keyHash, List.of());
            }
        }

        @Override
        public void onFlush() {
            List.copyOf(byKey.keySet()).forEach(this::onChange);
        }

        private void tell(Watch watch, long keyHash) {
            watch.isTold = true;
            send(watch, keyHash, 0);
        }

        void drop(Predicate<Watch> which) {
            byKey.values().forEach(watches -> drop(watches, which));
            byKey.values().removeIf(List::isEmpty);
            store.observe(byKey.isEmpty() ? null : this);
        }

        private void drop(List<Watch> watches, Predicate<Watch> which) {
            int before = watches.size();
            watches.removeIf(which);
            claim.shrink(claim.bytes() - (before - watches.size()) * WATCH_BYTES);
        }
    }
}
