package io.ringleader.node.apply;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.ChangeNotice;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.Ticker;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.ServedReads;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.item.ItemObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Tells gateways when the keys change that their clients wait for. A read begins a watch, which causes at most two
 * {@link ChangeNotice}s of changes. Watches are no part of the replicated state: a gateway also reads once a second.
 * So a watch may also be left out if the budget is full. Only the store loop uses this class.
 *
 * <p>After a change, the replica repeats the read, and puts the result into the notice. This needs no read index: the first
 * result was linearizable, and the second result shows a later committed state. So either result may answer the same read.
 */
public final class Watches {
    private static final long WATCH_BYTES = 208;

    /** A notice has room for the longest key and a number. */
    private static final int ITEM_MAX_BYTES = 512;

    /** A lock changes twice in each handover: a client takes it, and releases it. */
    private static final int NOTICES_PER_WATCH = 2;

    private static final byte[] NO_ITEM = {};

    /** A watch ends after one to two such times, unless the gateway has read again. */
    private static final long LIFE_MILLIS = 2_000;

    private static final class Watch {
        final int gateway;

        /** The gateway, or the relay that has passed its read on. */
        final int wayBack;

        final ServedReads.Watched read;

        /** After its last notice, a gateway counts as a rival until the next change, because its next read is in flight. */
        int noticesLeft = NOTICES_PER_WATCH;

        boolean isOld;

        Watch(BatchRequest request, ServedReads.Watched read) {
            gateway = request.origin();
            wayBack = request.from();
            this.read = read;
        }

        long bytes() {
            return WATCH_BYTES + read.again().length;
        }

        long leadOf(List<Watch> rivals) {
            return rivals.stream()
                            .mapToLong(rival -> rival.read.missedChances())
                            .reduce(read.missedChances(), Math::max)
                    - read.missedChances();
        }
    }

    public final Budget budget;

    private final Budget.Claim claim;
    private final Loop loop;
    private final PartitionTimes times;
    private final ResultSender sender;
    private final Ticker aging;
    private final Map<Integer, OfPartition> partitions = new TreeMap<>();

    Watches(Budget.Size size, Loop loop, PartitionTimes times, ResultSender sender) {
        this.times = times;
        this.loop = loop;
        this.sender = sender;
        budget = new Budget(size, loop, LIFE_MILLIS * Clock.NANOS_PER_MILLI);
        claim = budget.claim();
        aging = new Ticker(loop, LIFE_MILLIS * Clock.NANOS_PER_MILLI, this::dropOld);
    }

    /** Called before the results of the reads are sent. */
    void add(PartitionStore store, BatchRequest request, List<ServedReads.Watched> reads) {
        OfPartition partition = partitions.computeIfAbsent(store.partition(), _ -> new OfPartition(store));
        reads.forEach(read -> partition.add(new Watch(request, read)));
        aging.start();
    }

    /** Called when the store is deleted, or replaced by a snapshot. */
    void remove(int partition) {
        OfPartition removed = partitions.remove(partition);
        if (removed != null) {
            removed.byKey.values().forEach(watches -> watches.forEach(this::end));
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

    /** Tells the gateway to read again. */
    private void end(Watch watch) {
        watch.noticesLeft = 0;
        send(watch, 0, NO_ITEM);
    }

    private void send(Watch watch, long rivalsLead, byte[] item) {
        ChangeNotice notice = new ChangeNotice(
                watch.gateway, watch.read.keyHash(), watch.read.readId(), rivalsLead, watch.noticesLeft == 0, item);
        sender.sendResult(watch.wayBack, notice.toResult());
    }

    private final class OfPartition implements ItemObserver {
        final PartitionStore store;

        /** By the hash of the key. Each gateway has at most one watch for a key. */
        final Map<Long, List<Watch>> byKey = new HashMap<>();

        /** The hashes of the keys whose notices are still to be sent. */
        final Set<Long> changed = new HashSet<>();

        OfPartition(PartitionStore store) {
            this.store = store;
            store.observe(this);
        }

        void add(Watch watch) {
            ServedReads.Watched read = watch.read;
            if (!claim.growIfSpare(claim.bytes() + watch.bytes())) {
                return;
            }
            List<Watch> watches = byKey.computeIfAbsent(read.keyHash(), _ -> new ArrayList<>(1));
            drop(watches, other -> other.gateway == watch.gateway);
            watches.add(watch);
            long lead = watch.leadOf(watches);
            if (lead > 0) {
                send(watch, lead, NO_ITEM);
            }
            // An item expires only with the next time stamp in the log. The gateway's next read asks for that stamp.
            if (read.dueInMillis() < LIFE_MILLIS) {
                loop.schedule(read.dueInMillis() * Clock.NANOS_PER_MILLI, () -> {
                    if (watch.noticesLeft > 0 && watches.contains(watch)) {
                        end(watch);
                    }
                });
            }
        }

        @Override
        public void onChange(long keyHash) {
            if (byKey.containsKey(keyHash) && changed.add(keyHash)) {
                loop.execute(() -> tellAll(keyHash)); // the entry is not applied yet
            }
        }

        @Override
        public void onFlush() {
            List.copyOf(byKey.keySet()).forEach(this::onChange);
        }

        private void tellAll(long keyHash) {
            changed.remove(keyHash);
            List<Watch> watches = byKey.getOrDefault(keyHash, new ArrayList<>());
            drop(watches, watch -> watch.noticesLeft == 0);
            watches.forEach(watch -> tell(watch, watches));
            byKey.remove(keyHash, List.of());
        }

        /** The gateway must read by itself if the key is locked, if the partition is closed, or if the item is soon due. */
        private void tell(Watch watch, List<Watch> rivals) {
            ByteWriter item = new ByteWriter();
            ServedReads served =
                    store.read(times.millis(store.partition()), watch.read.again(), 1, item, ITEM_MAX_BYTES);
            if (served.watched().isEmpty()
                    || served.watched().get(0).dueInMillis() < LIFE_MILLIS
                    || item.length() > ITEM_MAX_BYTES) {
                end(watch);
            } else {
                watch.noticesLeft--;
                send(watch, watch.leadOf(rivals), item.toByteArray());
            }
        }

        void drop(Predicate<Watch> which) {
            byKey.values().forEach(watches -> drop(watches, which));
            byKey.values().removeIf(List::isEmpty);
            store.observe(byKey.isEmpty() ? null : this);
        }

        private void drop(List<Watch> watches, Predicate<Watch> which) {
            claim.shrink(claim.bytes()
                    - watches.stream().filter(which).mapToLong(Watch::bytes).sum());
            watches.removeIf(which);
        }
    }
}
