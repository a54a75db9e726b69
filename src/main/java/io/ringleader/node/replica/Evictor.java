package io.ringleader.node.replica;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.budget.Budget;
import io.ringleader.config.ClusterConfig;
import io.ringleader.gateway.ServerIds;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.loop.Ticker;
import io.ringleader.mark.Marks;
import io.ringleader.node.apply.CacheMessage;
import io.ringleader.node.apply.CacheMessage.Usage;
import io.ringleader.node.apply.CacheMessage.Uses;
import io.ringleader.node.apply.StoreCache;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.store.Victims;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.item.CachedItems;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Makes room by evicting cached items from the partitions that this node leads. Whenever sizes have changed, it
 * computes the {@link MemoryShortage} of each node, lets the store choose {@link Victims}, and deletes them through the log.
 * So replicas stay equal, although each of them knows other accesses.
 *
 * <p>A write waits only for evictions that can happen. A leader reports the {@link Usage} of its partition while it can
 * commit, and all items of a partition without recent reports count as durable. Suppose all cached items are in
 * a partition without a majority: without this rule, the writes of all other partitions would wait for it.
 * If this node has lost its connections to the quorum of a partition, it does not wait until the reports are old.
 *
 * <p>Only the raft loop uses this class.
 */
public final class Evictor implements StoreCache.Listener {
    /** The pause after a choice that has led to no entry, for example because transactions lock all cached items. */
    private static final long PAUSE_NANOS = 5 * Clock.NANOS_PER_MILLI;

    /** Leaders report once a second. A report stays valid for at least this long, which covers an election. */
    private static final long VALID_MIN_SECONDS = 3;

    private static final int ENTRY_MAX_BYTES = 64 << 10;
    /** If the store is behind with this many bytes of other nodes' uses, further uses are dropped. */
    private static final long USES_MAX_BYTES = 128 << 10;
    /** The memory that a message with uses takes in addition to its hashes. */
    private static final int USES_OVERHEAD_BYTES = 128;

    /** Sends messages to the nodes whose release knows them. */
    public interface Others {
        void send(int node, CacheMessage message);

        void announce(CacheMessage message);
    }

    /** An entry with evictions that the reports of the store do not include yet. */
    private record InFlight(long term, long index, long itemBytes) {}

    private final int self;
    private final Loop loop;
    private final Clock clock;
    private final GroupTable groups;
    private final MemoryShares shares;
    private final HealthReports health;
    private final LoopRef<StoreHost> store;
    private final Others others;
    private final int entryMaxBytes;
    private final long validSeconds;
    private final Ticker aging;
    private final LoopRef<Evictor> reference;

    // by partition
    private final Map<Integer, Usage> own = new TreeMap<>();
    private final Map<Integer, Usage> ofLeaders = new TreeMap<>();
    private final Map<Integer, InFlight> inFlight = new TreeMap<>();
    private final Map<Integer, Long> reportedSecond = new TreeMap<>();

    /** The partitions whose last report has arrived although this node is not connected to their quorum. */
    private final Set<Integer> relayed = new TreeSet<>();
    /** The partitions whose evictions no write waits for, as of the last {@link #makeRoom}. */
    private final Set<Integer> silent = new TreeSet<>();

    /** For how long this node has been able to evict. So after an outage, the other leaders get time to report. */
    private long seconds;

    /** The partitions whose waiting writes were released since the last report of the store. */
    private final Set<Integer> released = new TreeSet<>();

    private final Budget.Claim queuedUses;
    private CachePrefixes prefixes = CachePrefixes.NONE;
    private boolean isChoosing;

    /** @param queuedUses for the uses of other nodes that wait for the store */
    Evictor(
            int self,
            Loop loop,
            Clock clock,
            GroupTable groups,
            MemoryShares shares,
            HealthReports health,
            Budget.Claim queuedUses,
            LoopRef<StoreHost> store,
            Others others,
            ClusterConfig config) {
        this.self = self;
        this.loop = loop;
        this.clock = clock;
        this.groups = groups;
        this.shares = shares;
        this.health = health;
        this.store = store;
        this.others = others;
        this.queuedUses = queuedUses;
        entryMaxBytes = (int) Math.min(ENTRY_MAX_BYTES, config.limits().batchMaxBytes() / 2);
        validSeconds = Math.max(VALID_MIN_SECONDS, config.timeouts().commandTimeoutMillis() / 2 / 1_000);
        aging = new Ticker(loop, 1_000 * Clock.NANOS_PER_MILLI, this::age);
        reference = new LoopRef<>(loop);
        reference.set(this);
        shares.whenShared(this::makeRoom);
    }

    /** Sets the prefixes on which all nodes agree. */
    public void use(CachePrefixes agreed) {
        if (!agreed.equals(prefixes)) {
            prefixes = agreed;
            own.clear();
            ofLeaders.clear();
            reportedSecond.clear();
            seconds = 0;
            aging.start();
            store.run(stores -> stores.cache.use(agreed, reference));
            shares.onEvictable(Map.of());
            makeRoom();
        }
    }

    // ---- news

    private boolean age() {
        seconds += canEvictAny() ? 1 : 0;
        makeRoom();
        return !prefixes.isEmpty();
    }

    @Override
    public void onReports(List<StoreCache.Report> reports) {
        own.clear();
        released.clear();
        for (StoreCache.Report report : reports) {
            int partition = report.usage().partition();
            own.put(partition, report.usage());
            inFlight.computeIfPresent(partition, (_, entry) -> entry.index <= report.appliedIndex() ? null : entry);
            if (canEvict(partition)) {
                reportedSecond.put(partition, seconds);
                others.announce(report.usage());
            }
        }
    }

    /** Called when the leader of a partition has sent its usage. */
    public void onUsage(Usage usage) {
        ofLeaders.put(usage.partition(), usage);
        if (reachesQuorum(usage.partition())) {
            relayed.remove(usage.partition());
        } else {
            relayed.add(usage.partition());
        }
        // The report counts only if the evictions would make room on this node, too. Suppose the report has come
        // through another node: then the evictions do not reach the replica here. That does no harm if the replica is
        // still empty.
        PartitionGroup group = groups.get(usage.partition());
        if (group == null || group.leader() != ServerIds.NO_NODE || group.raft.lastIndex() == 0) {
            reportedSecond.put(usage.partition(), seconds);
        }
    }

    /** Sends the uses to all voters, because each of them may be the next leader. */
    @Override
    public void onUses(List<Uses> all) {
        for (Uses uses : all) {
            PartitionGroup group = groups.get(uses.partition());
            if (group != null) {
                group.voters().stream().filter(node -> node != self).forEach(node -> others.send(node, uses));
            }
        }
    }

    /** Called when another node has sent which items its clients have read. */
    public void onUsesElsewhere(Uses uses) {
        long bytes = USES_OVERHEAD_BYTES + uses.hashes().length;
        if (queuedUses.bytes() < USES_MAX_BYTES && queuedUses.growIfSpare(queuedUses.bytes() + bytes)) {
            store.run(stores -> {
                stores.cache.onUses(uses);
                loop.execute(() -> queuedUses.shrink(queuedUses.bytes() - bytes));
            });
        }
    }

    // ---- decisions

    private boolean leads(int partition) {
        PartitionGroup group = groups.get(partition);
        return group != null && group.raft.isLeader();
    }

    /**
     * Returns whether this node leads the partition, and can commit an eviction. A commit needs a majority of voters
     * that are connected, and whose disks are neither full nor hanging.
     */
    private boolean canEvict(int partition) {
        long nowNanos = clock.monotonicNanos();
        return leads(partition)
                && groups.get(partition)
                        .raft
                        .configuration()
                        .isMajority(voter -> health.isConnected(ServerIds.nodeOf(voter))
                                && health.of(ServerIds.nodeOf(voter), nowNanos).hasDisk());
    }

    /** A node that does not vote also tries the ring, because a learner may know only the voters of an old snapshot. */
    private boolean reachesQuorum(int partition) {
        PartitionGroup group = groups.get(partition);
        boolean isVoter = group != null && group.raft.isVoter();
        return (group != null && reachesMajority(group.voters()))
                || (!isVoter && reachesMajority(groups.assigned(partition)));
    }

    private boolean reachesMajority(List<Integer> nodes) {
        return 2 * nodes.stream().filter(health::isConnected).count() > nodes.size();
    }

    /** Decides which writes may wait for room, which writes have room now, and what this node evicts. */
    private void makeRoom() {
        if (prefixes.isEmpty()) {
            return;
        }
        forgetFormerLeaders();
        findSilent();
        Map<Integer, MemoryShortage> shortages = shortagesByNode();
        shares.onEvictable(mostFreeBytesByPartition(shortages));
        groups.all().forEach(this::releaseWrites);
        shortages.values().forEach(each -> choose(each.withoutGuesses(this::knowsPresentSize)));
    }

    /** A new leader may still apply old entries. Suppose the cache was full before a later flush: that size needs no eviction. */
    private boolean knowsPresentSize(int partition) {
        return shares.knowsSize(partition)
                && (!leads(partition) || groups.get(partition).proposals.knowsTime());
    }

    /** Forgets the reports about partitions that this node leads now, and the evictions of its earlier terms. */
    private void forgetFormerLeaders() {
        ofLeaders.keySet().removeIf(this::leads);
        inFlight.entrySet().removeIf(each -> !leadsIn(each.getKey(), each.getValue().term));
    }

    private boolean leadsIn(int partition, long term) {
        return leads(partition) && groups.get(partition).raft.term() == term;
    }

    private Map<Integer, MemoryShortage> shortagesByNode() {
        Map<Integer, MemoryShortage> shortages = new TreeMap<>();
        shares.rooms().forEach((node, room) -> {
            List<MemoryShortage.Partition> partitions =
                    shares.partitionsOn(node).stream().map(this::describe).toList();
            shortages.put(node, new MemoryShortage(room.bytes(), partitions));
        });
        return shortages;
    }

    /** Evictions can give a partition only as much room as they can make on each of its nodes. */
    private Map<Integer, Long> mostFreeBytesByPartition(Map<Integer, MemoryShortage> shortages) {
        Map<Integer, Long> byNode = new TreeMap<>();
        shortages.forEach((node, shortage) -> byNode.put(node, shortage.mostFreeBytes()));
        Map<Integer, Long> byPartition = new TreeMap<>();
        for (PartitionGroup group : groups.all()) {
            long bytes = byNode.get(self);
            for (int node : group.voters()) {
                bytes = Math.min(bytes, byNode.getOrDefault(node, Long.MAX_VALUE));
            }
            if (silent.contains(group.partition)) {
                // The shortages leave out the cached items of a silent partition. But they count for the partition's
                // own writes, because a partition that commits a write can also commit an eviction.
                bytes += describe(group.partition).cachedBytes();
            }
            byPartition.put(group.partition, bytes);
        }
        return byPartition;
    }

    /**
     * Finds the partitions that probably cannot evict: their last report is old, or this node has lost the connections
     * to their quorum. Lost connections count only while this node can evict, because otherwise it may be cut off itself.
     */
    private void findSilent() {
        silent.clear();
        boolean hasLostNodes = !shares.rooms().keySet().stream().allMatch(health::isConnected) && canEvictAny();
        for (int partition = 0; partition < groups.ring().partitions(); partition++) {
            boolean isOld = seconds - reportedSecond.getOrDefault(partition, 0L) > validSeconds;
            boolean lacksQuorum = hasLostNodes && !relayed.contains(partition) && !reachesQuorum(partition);
            if ((isOld || lacksQuorum) && !canEvict(partition)) {
                silent.add(partition);
            }
        }
        if (!silent.isEmpty()) {
            Marks.reached("a node counts on no evictions of a silent partition");
        }
    }

    private boolean canEvictAny() {
        return groups.led().stream().anyMatch(this::canEvict);
    }

    private MemoryShortage.Partition describe(int partition) {
        Usage usage = ofLeaders.getOrDefault(partition, own.get(partition));
        InFlight entry = inFlight.get(partition);
        long evictedBytes = entry == null || silent.contains(partition) ? 0 : entry.itemBytes;
        return new MemoryShortage.Partition(
                partition,
                leads(partition),
                silent.contains(partition),
                shares.assumedSize(partition) - evictedBytes,
                usage == null ? CachedItems.UNKNOWN : usage.durableBytes(),
                usage == null ? 0 : usage.wantedBytes());
    }

    /** Releases the writes at most once per report. Suppose the store hangs: otherwise these tasks would pile up. */
    private void releaseWrites(PartitionGroup group) {
        Usage usage = own.get(group.partition);
        if (usage != null && usage.wantedBytes() > 0) {
            long freeBytes = shares.limitBytes(group.partition) - shares.assumedSize(group.partition);
            if (freeBytes >= Math.min(usage.wantedBytes(), shares.mostFreeBytes(group.partition))
                    && released.add(group.partition)) {
                store.run(stores -> stores.cache.release(group.partition));
            }
        }
    }

    /**
     * Lets the store choose victims, if this node must evict any. Usually it first waits for all earlier evictions, so
     * that it can compare the items of all partitions. But a waiting write must not depend on one slow partition.
     */
    private void choose(MemoryShortage shortage) {
        long bytes = isChoosing ? 0 : shortage.ownBytes();
        if (bytes == 0) {
            return;
        }
        boolean isUrgent = shortage.isUrgent();
        List<Integer> partitions = shortage.led().stream()
                .filter(each -> each.cachedBytes() > 0)
                .map(MemoryShortage.Partition::number)
                .toList();
        List<Integer> ready =
                partitions.stream().filter(each -> !inFlight.containsKey(each)).toList();
        if (isUrgent ? !ready.isEmpty() : ready.equals(partitions)) {
            isChoosing = true;
            CachePrefixes chosenBy = prefixes;
            store.run(stores -> {
                Map<Integer, Victims.Eviction> victims = stores.cache.choose(ready, bytes, isUrgent, entryMaxBytes);
                loop.execute(() -> evict(chosenBy.equals(prefixes) ? victims : Map.of()));
            });
        }
    }

    private void evict(Map<Integer, Victims.Eviction> victims) {
        expect(isChoosing, "the store makes one choice of victims at a time");
        boolean any = false;
        for (Map.Entry<Integer, Victims.Eviction> each : victims.entrySet()) {
            PartitionGroup group = groups.get(each.getKey());
            if (group != null && group.proposals.evict(each.getValue())) {
                Marks.reached("a leader evicts items");
                expect(!inFlight.containsKey(group.partition), "a partition has at most one eviction in flight");
                expect(!prefixes.isEmpty(), "a node without cache prefixes evicts nothing");
                long itemBytes = each.getValue().itemBytes();
                inFlight.put(group.partition, new InFlight(group.raft.term(), group.raft.lastIndex(), itemBytes));
                groups.touch(group);
                any = true;
            }
        }
        isChoosing = !any;
        if (!any) {
            loop.schedule(PAUSE_NANOS, () -> {
                isChoosing = false;
                makeRoom();
            });
        }
    }
}
