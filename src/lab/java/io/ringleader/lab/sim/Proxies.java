package io.ringleader.lab.sim;

import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord;
import io.ringleader.config.Schema;
import io.ringleader.proxy.ProxyFacts;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.ProxyState;
import io.ringleader.store.transaction.TransactionTally;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Supervises the proxies of a run, and restarts each proxy that exits. Requires that no incarnation is lent twice, and
 * that each exit has a cause: a disaster, a repartition, a takeover of the proxy's id, or too many records of aborted
 * transactions, one of which came from this proxy.
 *
 * <p>A <i>server</i> is a node or a proxy. Proxies have the numbers from 101, whatever ids they borrow.
 */
public final class Proxies {
    /** The mark at which a run must call {@link #onFencing}. */
    static final String FENCING =
            Coverage.MARK + "a node wants to fence off a proxy, to forget its refused transactions";

    private static final int FIRST = 101;
    private static final long LOOK_MILLIS = 50;
    private static final long READY_MILLIS = 20_000;
    private static final long STRANDED_MAX_MILLIS = 3_000;

    /** Most clients wait until their proxy is ready, as in a pod. */
    private static final int EARLY_ONE_IN = 10;

    private final SimCluster cluster;
    private final Map<Integer, SimProxy> latest = new TreeMap<>();

    private final Map<Integer, ProxyPlan.Choices> choices = new HashMap<>();

    /** By proxy: the choices to which it returns after its time with a single link. */
    private final Map<Integer, ProxyPlan.Choices> usualChoices = new HashMap<>();

    /** The processes that have not been ready yet. */
    private final Set<SimProxy> starting = new HashSet<>();

    /** By process: its last incarnation. A process borrows another id after a repartition. */
    private final Map<SimProxy, Long> incarnations = new HashMap<>();

    /** By incarnation: the id that was lent with it. */
    private final Map<Long, Integer> lent = new HashMap<>();

    /** By proxy: since when it is {@linkplain #isStranded stranded}. */
    private final Map<Integer, Long> strandedSinceMillis = new HashMap<>();

    /** The incarnations that a leader may fence off, because their refused transactions take too much memory. */
    private final Set<Long> fenceable = new HashSet<>();

    private ProxyPlan plan = ProxyPlan.NONE;
    private Coverage coverage;
    private boolean hadDisaster;

    Proxies(SimCluster cluster) {
        this.cluster = cluster;
    }

    public static boolean isProxy(int server) {
        return server >= FIRST;
    }

    /** Starts the proxies of the plan. Some of them know only one node. */
    void begin(ProxyPlan newPlan, Random random, Coverage counts) {
        plan = newPlan;
        coverage = counts;
        for (int proxy = FIRST; proxy < FIRST + plan.count(); proxy++) {
            choices.put(proxy, plan.drawChoices(random, cluster.config().name(), members()));
            cluster.note(SimCluster.host(proxy) + " has " + choices.get(proxy));
            start(proxy, Draws.some(random, members(), Draws.pick(random, 1, Integer.MAX_VALUE)));
        }
        if (plan.count() > 0) {
            supervise();
        }
    }

    // ---- for clients and checks

    public List<Integer> all() {
        return List.copyOf(latest.keySet());
    }

    /** Returns the latest process of the proxy. */
    public SimProxy get(int proxy) {
        return latest.get(proxy);
    }

    /** Returns how long the server may hold a command of this time. A proxy holds it until it is ready, or for the default timeout. */
    public long holdMillis(int server, long sentMillis) {
        return isProxy(server)
                ? Math.min(Schema.COMMAND.fallback(), Math.max(0, get(server).readyMillis - sentMillis))
                : 0;
    }

    /** Returns the proxies that run, and have been ready since their start. */
    public List<Integer> started() {
        return latest.keySet().stream()
                .filter(proxy -> get(proxy).process.isAlive() && !starting.contains(get(proxy)))
                .toList();
    }

    /** Returns the started proxies, without the proxies that have lost their ids or may be fenced off. */
    public List<Integer> dependable() {
        return started().stream()
                .filter(proxy -> !fenceable.contains(get(proxy).proxy.facts().incarnation()))
                .filter(proxy -> !hasHeir(get(proxy).proxy.facts()))
                .toList();
    }

    /** Returns whether another proxy has taken over the id. The former holder looks ready until it learns of this. */
    private boolean hasHeir(ProxyFacts facts) {
        return lent.entrySet().stream()
                .anyMatch(each -> each.getValue() == facts.id() && each.getKey() > facts.incarnation());
    }

    /** Draws the proxy for a new connection; empty if the client uses a node. Without proxies, uses no random number. */
    public Optional<Integer> draw(Random random) {
        if (latest.isEmpty() || random.nextInt(100) >= plan.percent()) {
            return Optional.empty();
        }
        return Draws.some(random, random.nextInt(EARLY_ONE_IN) == 0 ? all() : started(), 1).stream()
                .findFirst();
    }

    /** Returns false if a proxy may have to wait for the id of another proxy. */
    public boolean haveEnoughIds() {
        return plan.count() <= plan.ids();
    }

    /** Waits until as many proxies as the ids allow are ready, and reach exactly the members that they may dial. All members must be up. */
    public void awaitLinks() {
        long endMillis = cluster.nowMillis() + READY_MILLIS + cluster.options().slowWorkMillis();
        while (started().size() < Math.min(plan.count(), plan.ids())
                || !started().stream().allMatch(this::isLinked)) {
            if (cluster.nowMillis() > endMillis) {
                throw cluster.failure(FailureKind.LIVENESS, "Proxies do not get ready: " + latest.values());
            }
            cluster.runMillis(LOOK_MILLIS);
        }
    }

    /** Waits for the second in which a process closes all connections after a long freeze, see {@code StopDetector}. */
    void awaitEndOfFreezes() {
        if (plan.count() > 0) {
            cluster.runMillis(1_000);
        }
    }

    /** A sleeping proxy still reports the links that it had before its sleep. */
    private boolean isLinked(int proxy) {
        ProxyFacts facts = get(proxy).proxy.facts();
        return get(proxy).isAwake()
                && facts.trouble().isEmpty()
                && cluster.ring().nodes().stream()
                        .allMatch(node -> facts.nodes().getOrDefault(node.id(), false)
                                == choices.get(proxy).dials(node.client()));
    }

    // ---- the supervisor

    /** Starts a new process, which knows all members. Kills the old process if it still runs. */
    public void restart(int proxy) {
        SimProxy old = get(proxy);
        old.process.kill();
        latest.values().forEach(this::look);
        old.exitReason().ifPresent(reason -> requireCause(old, reason));
        starting.remove(old);
        incarnations.remove(old);
        start(proxy, members());
    }

    /** Restarts the proxy with {@code --only-servers}, so that this node relays all its batches. */
    void restartWithSingleLink(int proxy, int node) {
        ProxyPlan.Choices usual = choices.get(proxy);
        usualChoices.put(proxy, usual);
        List<HostPort> servers = List.of(cluster.member(node).client());
        choices.put(proxy, new ProxyPlan.Choices(usual.zone(), usual.cluster(), servers));
        cluster.note(SimCluster.host(proxy) + " may dial only node " + node);
        coverage.saw(Sight.PROXY_WITH_SINGLE_LINK);
        restart(proxy);
    }

    void restartWithUsualLinks(int proxy) {
        choices.put(proxy, usualChoices.remove(proxy));
        restart(proxy);
    }

    /** @param known the {@code --servers} of a proxy without {@code --only-servers} */
    private void start(int proxy, List<HostPort> known) {
        ProxyPlan.Choices own = choices.get(proxy);
        List<HostPort> servers = own.onlyServers().isEmpty() ? known : own.onlyServers();
        ClusterOptions options = cluster.options();
        cluster.world().setPowered(SimCluster.host(proxy), true);
        Map<String, String> passwords = options.logsIn ? options.passwords : Map.of();
        latest.put(proxy, new SimProxy(cluster, proxy, servers, passwords, own::addTo));
        starting.add(get(proxy));
    }

    /** Kills the proxy without resetting its connections. */
    public void losePower(int proxy) {
        cluster.world().setPowered(SimCluster.host(proxy), false);
        get(proxy).process.kill();
    }

    private List<HostPort> members() {
        return cluster.ring().nodes().stream().map(RingRecord.Member::client).toList();
    }

    private void supervise() {
        for (int proxy : all()) {
            look(get(proxy));
            if (!isStranded(get(proxy))) {
                strandedSinceMillis.put(proxy, cluster.nowMillis());
            }
            boolean needsOtherServers = cluster.nowMillis() - strandedSinceMillis.get(proxy) > STRANDED_MAX_MILLIS;
            if (get(proxy).exitReason().isPresent() || needsOtherServers) {
                restart(proxy);
            }
        }
        cluster.world().after(LOOK_MILLIS, this::supervise);
    }

    /** Returns whether the proxy reaches no node, and all its {@code --servers} have left. It may still know newer nodes. */
    private boolean isStranded(SimProxy process) {
        return process.isAwake()
                && Collections.disjoint(process.servers, members())
                && !process.proxy.facts().nodes().containsValue(true);
    }

    private void look(SimProxy process) {
        if (!starting.contains(process) && cluster.repartitions() == 0) {
            return;
        }
        ProxyFacts facts = process.proxy.facts();
        if (facts.id() != 0 && !Objects.equals(incarnations.put(process, facts.incarnation()), facts.incarnation())) {
            cluster.note(process.host + " has the id " + facts.id() + " and the incarnation " + facts.incarnation());
            if (lent.put(facts.incarnation(), facts.id()) != null) {
                throw cluster.failure("An incarnation is lent twice: " + facts.incarnation());
            }
        }
        if (facts.trouble().isEmpty() && starting.remove(process)) {
            process.readyMillis = cluster.nowMillis();
        }
    }

    /** From now on, a proxy may exit because its cluster has other data. */
    public void onDisaster() {
        hadDisaster = true;
    }

    /** Called when a node wants to fence off proxies. The manual allows this only if refused transactions exceed their limit. */
    void onFencing(int node) {
        TransactionTally tally = new TransactionTally();
        for (PartitionStore store : cluster.probe(node).store().stores()) {
            ProxyState state = store.memory().ofProxies();
            state.addTransactionsTo(tally, store.partition());
            state.afterRefusals(Long.MAX_VALUE).forEach(next -> fenceable.add(next.incarnation() - 1));
        }
        if (tally.refusedBytes() <= cluster.config().limits().proxyStateMaxBytes()) {
            throw cluster.failure("A node fences off a proxy without need: node " + node
                    + " has refused transactions of only " + tally.refusedBytes() + " bytes");
        }
    }

    private void requireCause(SimProxy process, String reason) {
        ProxyFacts facts = process.proxy.facts();
        if (hasHeir(facts) && reason.contains("its id")) {
            coverage.saw(Sight.PROXY_LOST_ID);
        } else if (fenceable.contains(facts.incarnation()) && reason.contains("its id")) {
            coverage.saw(Sight.PROXY_FENCED);
        } else if ((hadDisaster && (reason.contains("was recovered") || reason.contains("other data")))
                || (cluster.repartitions() > 0 && reason.contains("was repartitioned"))) {
            coverage.saw(Sight.PROXY_LOST_CLUSTER);
        } else {
            throw cluster.failure("A proxy exits without a cause: " + process.host + " says: " + reason);
        }
    }
}
