package io.ringleader.lab.sim.check;

import io.ringleader.budget.Budget;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.Trouble;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the {@link Excuse} that holds for a command. Each excuse needs evidence from the time of this command. */
final class Excuses {
    /** A command timeout of this length is enough for several elections in a row. */
    private static final long GENEROUS_MILLIS = 4_000;

    /** A slow fail-over may take this much longer than a usual one. */
    private static final long SLOWER_MILLIS = 7_000;

    /** The budgets in which commands of clients wait. */
    private static final Set<String> CLIENT_BUDGETS = Set.of("commands", "answers", "open_transactions", "commits");

    /** A commit needs at most this many syncs and tasks of a store loop, one after the other. */
    private static final int STEPS_OF_COMMIT = 3;

    /** Even the smallest batches hold this many short commands. */
    static final int COMMANDS_OF_BATCH = 4;

    private final Scene scene;
    private final SimCluster cluster;
    private final Answers.Load load;

    /** By node: how often its budgets were short at the last look. */
    private final Map<Integer, Long> shortages = new HashMap<>();

    /** By node: when one of its budgets was last short. */
    private final Map<Integer, Long> shortMillis = new HashMap<>();

    /** The work that clients have sent and that is not answered, in short commands. */
    private long inFlight;

    private long backlogMillis = Long.MIN_VALUE;

    /** These nodes must serve all partitions whatever troubles last, see {@link Progress}. */
    private Set<Integer> promised = Set.of();

    private long promisedMillis;

    Excuses(Scene scene, Answers.Load load) {
        this.scene = scene;
        this.cluster = scene.cluster();
        this.load = load;
    }

    void promise(Set<Integer> nodes) {
        promised = nodes;
        promisedMillis = cluster.nowMillis();
    }

    /** Called when a client has sent work to the node, and with a negative amount when the work has ended. */
    void onWork(int node, long work) {
        long commits = Math.max(inFlight, inFlight + work) / COMMANDS_OF_BATCH;
        inFlight += work;
        // A node refuses commands when earlier commands have waited for half of the timeout.
        if (commits * commitMillis() >= cluster.options().commandTimeoutMillis / 2) {
            backlogMillis = cluster.nowMillis();
        }
        if (cluster.isUp(node) && wasShort(node)) {
            shortMillis.put(node, cluster.nowMillis());
        }
    }

    private long commitMillis() {
        ClusterOptions options = cluster.options();
        long stepMillis = load.syncMillis() + (options.diskDelayNanos + options.storeDelayNanos) / 1_000_000;
        return Answers.COMMIT_MILLIS + STEPS_OF_COMMIT * stepMillis;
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

    /**
     * @param beginMillis when the command or its transaction began. A transaction that has found no memory refuses all
     *     its later commands
     * @param isTransaction whether the command needs locks, which the hold of a backup prevents
     */
    Excuse of(int node, long sentMillis, long beginMillis, boolean isTransaction) {
        if (!cluster.ring().nodeIds().contains(node)) {
            return Excuse.NO_MEMBER;
        }
        boolean isPromised = promised.contains(node) && sentMillis > promisedMillis;
        List<Trouble> all = troubles(sentMillis);
        List<Trouble> faults = all.stream()
                .filter(each -> !each.is(Fault.Trait.HOLDS) && (!isPromised || each.beganMillis >= promisedMillis))
                .toList();
        if (!faults.isEmpty() && !isMasked(faults, node)) {
            return faults.stream().anyMatch(each -> each.endedMillis() >= sentMillis) ? Excuse.FAULT : Excuse.RECOVERY;
        } else if (isTransaction
                && (scene.mayBeHeld.getAsBoolean() || all.stream().anyMatch(each -> each.is(Fault.Trait.HOLDS)))) {
            return Excuse.HOLD;
        } else if (load.keepsUp()) {
            return Excuse.NONE;
        } else if (shortMillis.getOrDefault(node, Long.MIN_VALUE) >= beginMillis) {
            return Excuse.MEMORY;
        }
        return backlogMillis >= sentMillis - cluster.options().commandTimeoutMillis ? Excuse.BACKLOG : Excuse.NONE;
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
