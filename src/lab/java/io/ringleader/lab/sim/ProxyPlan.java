package io.ringleader.lab.sim;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.config.HostPort;
import io.ringleader.config.Limits;
import io.ringleader.config.Schema;
import io.ringleader.proxy.ProxyOptions;
import io.ringleader.store.command.ChannelIds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * The proxies of a run.
 *
 * @param percent the share of the connections that go to proxies
 * @param ids if there are fewer ids than proxies, one proxy waits to take over an id
 * @param reservedTicks how long the id of a vanished proxy stays reserved
 * @param stateMaxBytes see {@link ClusterOptions#proxyStateMaxBytes}
 */
record ProxyPlan(int count, int percent, int ids, int reservedTicks, long stateMaxBytes, OnlyServers onlyServers) {
    private static final int USUAL_TICKS = 600;
    private static final int USUAL_ANNOUNCE_TICKS = 10;
    private static final int ONE_IN = 3;

    /** One refused transaction exceeds this limit, so leaders soon fence off its proxy. */
    static final long TINY_BYTES = 200;

    /** No real node has a lower limit. */
    static final long REAL_BYTES = Limits.usual(1, 1, 1).proxyStateMaxBytes();

    static final ProxyPlan NONE = usual(0, 0);

    /** Which addresses a proxy may get with {@code --only-servers}. */
    enum OnlyServers {
        /** The addresses of the nodes may change, so no proxy gets this option. */
        NEVER,
        ALL_NODES,
        /** The proxy fails with these nodes, so the run must promise nothing until all nodes are healed. */
        SOME_NODES
    }

    /**
     * The options that each process of one proxy has.
     *
     * @param onlyServers empty if the proxy dials all addresses of the ring
     */
    record Choices(Optional<String> zone, Optional<String> cluster, List<HostPort> onlyServers) {
        ProxyOptions addTo(ProxyOptions options) {
            ProxyOptions zoned = zone.map(options::withZone).orElse(options);
            ProxyOptions named = cluster.map(zoned::withCluster).orElse(zoned);
            return onlyServers.isEmpty() ? named : named.withOnlyServers();
        }

        boolean dials(HostPort address) {
            return onlyServers.isEmpty() || onlyServers.contains(address);
        }
    }

    /** Returns a plan with the limits of real nodes. */
    static ProxyPlan usual(int count, int percent) {
        return new ProxyPlan(count, percent, ChannelIds.PROXIES, USUAL_TICKS, 0, OnlyServers.NEVER);
    }

    /**
     * Draws the proxies, and adds their settings and their faults to the plan. Only storms have small limits, because storms
     * allow the timeouts that these limits cause. So the other modes need no excuse for them.
     */
    static ProxyPlan draw(Random random, Plan plan) {
        if (random.nextInt(ONE_IN) > 0 && !plan.isDayOfProxies()) {
            return NONE;
        }
        boolean isStorm = plan.mode == Mode.STORM;
        boolean hasFewIds = isStorm && random.nextInt(3) > 0;
        ProxyPlan drawn = new ProxyPlan(
                hasFewIds ? pick(random, 2, 3, 3) : pick(random, 1, 2, 2, 3),
                pick(random, 50, 80, 100),
                hasFewIds ? 2 : ChannelIds.PROXIES,
                hasFewIds ? pick(random, 5, 5, 10) : USUAL_TICKS,
                isStorm && plan.heapBytes == 0 ? pick(random, 0L, 0L, 0L, TINY_BYTES, 2L << 10, 8L << 10) : 0,
                onlyServersOf(plan));
        plan.cluster.settings = plan.cluster.settings.with(Schema.ALLOW_PROXIES, true);
        plan.cluster.proxyStateMaxBytes = drawn.stateMaxBytes;
        if (isStorm) {
            plan.faults.addFaultsOfProxies(random, plan.faultMillis, drawn.count > drawn.ids);
        }
        return drawn;
    }

    private static OnlyServers onlyServersOf(Plan plan) {
        if (plan.faults.changeRing() || plan.hasDisaster || plan.hasMistakes) {
            return OnlyServers.NEVER;
        }
        return plan.mode == Mode.STORM && plan.isShort ? OnlyServers.SOME_NODES : OnlyServers.ALL_NODES;
    }

    /** Draws the options of one proxy. Its zone is often the zone of some nodes, see {@link ClusterOptions#member}. */
    Choices drawChoices(Random random, String clusterName, List<HostPort> members) {
        int servers = switch (onlyServers) {
            case NEVER -> 0;
            case ALL_NODES -> pick(random, 0, 0, members.size());
            case SOME_NODES -> pick(random, 0, 0, 0, 1, 2, members.size());
        };
        return new Choices(
                Optional.of(pick(random, "", "", "zone0", "zone1", "zone1", "zone2", "nowhere"))
                        .filter(zone -> !zone.isEmpty()),
                random.nextBoolean() ? Optional.of(clusterName) : Optional.empty(),
                Draws.some(random, members, servers));
    }

    /**
     * These sizes of the product belong together. With few ids and the usual timer, each restart would take a minute. With a
     * short timer and the usual announcements, a healthy proxy with a single link would lose its id.
     */
    Map<String, Integer> sizes() {
        return Map.of(
                "ids of proxies", ids,
                "ticks until the id of a proxy is free", reservedTicks,
                "ticks between announcements of ids", Math.min(USUAL_ANNOUNCE_TICKS, reservedTicks / 2));
    }
}
