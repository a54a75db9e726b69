package io.ringleader.lab.sim.check;

import io.ringleader.budget.Budget;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.Trouble;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Finds the {@link Excuse} that holds for a command. Each excuse needs evidence from the time of this command. */
final class Excuses {
    /** A command timeout of this length is enough for several elections in a row. */
    private static final long GENEROUS_MILLIS = 4_000;

    /** A slow fail-over may take this much longer than a usual one. */
    private static final long SLOWER_MILLIS = 7_000;

    /** The budgets in which commands of clients wait. */
    private static final Set<String> CLIENT_BUDGETS = Set.of("commands", "answers", "open_transactions", "commits");

    private static final long LOOK_MILLIS = 100;
    /** A router that has failed pauses for at most 100 ms. Then it sends the commands that have waited. */
    private static final long RETRY_MILLIS = 150;

    private final Scene scene;
    private final SimCluster cluster;
    private final Answers.Load load;
    final Backlog backlog;
    final RouteWatch routes;

    /** By node: how often its budgets were short at the last look. */
    private final Map<Integer, Long> shortages = new HashMap<>();

    /** By node: when one of its budgets was last short. */
    private final Map<Integer, Long> shortMillis = new HashMap<>();

    /** By node: when it last had a batch that had waited for {@link #lateMillis}. */
    private final Map<Integer, Long> queuedMillis = new HashMap<>();
    /** By partition: when a write last waited for evictions. */
    private final Map<Integer, Long> evictionsMillis = new HashMap<>();
    /** When a leader last refused new transactions. */
    private long heldMillis = Long.MIN_VALUE;
    /** Until when clients have asked for holds. */
    private long askedHoldMillis = Long.MIN_VALUE;

    /** These nodes must serve all partitions whatever troubles last, see {@link Progress}. */
    private Set<Integer> promised = Set.of();

    private long promisedMillis;

    Excuses(Scene scene, Answers.Load load) {
        this.scene = scene;
        this.cluster = scene.cluster();
        this.load = load;
        backlog = new Backlog(cluster, load);
        routes = new RouteWatch(scene, settlingMillis());
        watchLeaders();
    }

    void promise(Set<Integer> nodes) {
        promised = nodes;
        promisedMillis = cluster.nowMillis();
    }

    /** Called when a client has sent work to the node, and with a negative amount when the work has ended. */
    void onWork(int node, long work) {
        routes.lookIfDue();
        backlog.add(work);
        if (cluster.isUp(node) && wasShort(node)) {
            shortMillis.put(node, cluster.nowMillis());
        }
        if (cluster.isUp(node) && backlog.wasExcessive(cluster.nowMillis()) && hasLateBatch(node)) {
            queuedMillis.put(node, cluster.nowMillis());
        }
    }

    /** A node refuses commands only when earlier commands have waited twice as long. */
    private long lateMillis() {
        return cluster.options().commandTimeoutMillis / 4;
    }

    private boolean hasLateBatch(int node) {
        return IntStream.range(0, cluster.config().partitions())
                .anyMatch(partition -> cluster.node(node).hasOldBatch(partition, lateMillis()));
    }

    private long settlingMillis() {
        return RETRY_MILLIS + Backlog.STEPS_OF_COMMIT * backlog.commitMillis();
    }

    private void watchLeaders() {
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            int leader = cluster.leaderOf(partition);
            if (leader != 0 && cluster.node(leader).storeHost.isHeld(partition)) {
                heldMillis = cluster.nowMillis();
            }
            if (leader != 0 && cluster.node(leader).storeHost.cache.hasWaiters(partition)) {
                evictionsMillis.put(partition, cluster.nowMillis());
            }
        }
        cluster.world().after(LOOK_MILLIS, this::watchLeaders);
    }

    boolean hasAwaitedEvictionsSince(int partition, long millis) {
        return evictionsMillis.getOrDefault(partition, Long.MIN_VALUE) >= millis;
    }

    void onHoldAsked(long millis) {
        askedHoldMillis = Math.max(askedHoldMillis, cluster.nowMillis() + millis);
    }

    /** Returns whether a hold was really in force since this time, because a client has asked for it or a fault has kept it. */
    boolean wasHeldSince(long sentMillis) {
        return heldMillis >= sentMillis - LOOK_MILLIS
                && (askedHoldMillis >= sentMillis
                        || scene.mayBeHeld.getAsBoolean()
                        || !troubles(sentMillis).isEmpty());
    }

    /** Returns whether a budget of the node has been short since the last call. */
    private boolean wasShort(int node) {
        long count = 0;
        boolean hasWaiters = false;
        for (Budget budget : cluster.node(node).ledger().budgets()) {
            if (CLIENT_BUDGETS.contains(budget.size().name())) {
                count += budget.shortages();
                hasWaiters |= budget.waiters() > 0;
            }
        }
        Long before = shortages.put(node, count);
        return hasWaiters || count > (before == null ? 0 : before);
    }

    /** Returns the troubles from which the cluster may not have recovered at this time. */
    List<Trouble> troubles(long sentMillis) {
        long usualMillis = sentMillis - Progress.promisedMillis(cluster.options(), load.syncMillis());
        return scene.harmSince(usualMillis - SLOWER_MILLIS).stream()
                .filter(each -> each.endedMillis() >= usualMillis || each.is(Fault.Trait.SLOW_FAILOVER))
                .toList();
    }

    /** Returns whether the routes from the node to these partitions have worked since shortly before this time. */
    boolean haveWorked(int node, List<Integer> partitions, long sentMillis) {
        long sinceMillis = sentMillis - settlingMillis();
        return partitions.stream().allMatch(partition -> routes.hasWorkedSince(node, partition, sinceMillis));
    }

    /**
     * @param partitions the partitions whose faults may have caused an error
     * @param beginMillis when the command or its transaction began. A transaction that has found no memory refuses all
     *     its later commands
     * @param isTransaction whether the command needs locks, which the hold of a backup prevents
     */
    Excuse of(int node, List<Integer> partitions, long sentMillis, long beginMillis, boolean isTransaction) {
        if (!cluster.ring().nodeIds().contains(node)) {
            return Excuse.NO_MEMBER;
        }
        boolean isPromised = promised.contains(node) && sentMillis > promisedMillis;
        List<Trouble> faults = troubles(sentMillis).stream()
                .filter(each -> !each.is(Fault.Trait.HOLDS) && (!isPromised || each.beganMillis >= promisedMillis))
                .toList();
        if (!faults.isEmpty() && !isMasked(faults, node) && !haveWorked(node, partitions, beginMillis)) {
            return faults.stream().anyMatch(each -> each.endedMillis() >= sentMillis) ? Excuse.FAULT : Excuse.RECOVERY;
        } else if (isTransaction && wasHeldSince(beginMillis)) {
            return Excuse.HOLD;
        } else if (load.keepsUp()) {
            return Excuse.NONE;
        } else if (shortMillis.getOrDefault(node, Long.MIN_VALUE) >= beginMillis) {
            return Excuse.MEMORY;
        }
        boolean hasWaited = cluster.nowMillis() - beginMillis >= lateMillis()
                || queuedMillis.getOrDefault(node, Long.MIN_VALUE) >= beginMillis;
        return hasWaited && backlog.wasExcessive(sentMillis) ? Excuse.BACKLOG : Excuse.NONE;
    }

    /** Whether only one of three replicas has failed, and the timeout is long enough for a fail-over. */
    private boolean isMasked(List<Trouble> faults, int node) {
        Trouble first = faults.get(0);
        return faults.stream().allMatch(each -> each.hit == first.hit)
                && first.is(Fault.Trait.MASKED)
                && first.hit.node() != node
                && faults.containsAll(scene.harm())
                && cluster.ring().version() == 1
                && cluster.config().replicas() >= 3
                && cluster.options().slowWorkMillis() + load.syncMillis() == 0
                && cluster.options().commandTimeoutMillis >= GENEROUS_MILLIS;
    }
}
