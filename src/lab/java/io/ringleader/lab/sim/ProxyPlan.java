package io.ringleader.lab.sim;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.config.Schema;
import io.ringleader.store.command.ChannelIds;
import java.util.Map;
import java.util.Random;

/**
 * The proxies of a run.
 *
 * @param percent the share of the connections that go to proxies
 * @param ids if there are fewer ids than proxies, one proxy waits to take over an id
 * @param reservedTicks how long the id of a vanished proxy stays reserved
 */
record ProxyPlan(int count, int percent, int ids, int reservedTicks) {
    private static final int USUAL_TICKS = 600;
    private static final int ONE_IN = 3;

    static final ProxyPlan NONE = new ProxyPlan(0, 0, 0, USUAL_TICKS);

    /** Draws the proxies, and adds their setting and their faults to the plan. */
    static ProxyPlan draw(Random random, Plan plan) {
        if (random.nextInt(ONE_IN) > 0) {
            return NONE;
        }
        plan.cluster.settings = plan.cluster.settings.with(Schema.ALLOW_PROXIES, true);

        int percent = pick(random, 50, 80, 100);
        ProxyPlan drawn = plan.mode == Mode.STORM && random.nextInt(3) > 0
                ? new ProxyPlan(pick(random, 2, 3, 3), percent, 2, pick(random, 5, 5, 10))
                : new ProxyPlan(pick(random, 1, 2, 2, 3), percent, ChannelIds.PROXIES, USUAL_TICKS);
        if (plan.mode == Mode.STORM) {
            plan.faults.addFaultsOfProxies(random, plan.faultMillis, drawn.count > drawn.ids);
        }
        return drawn;
    }

    /** These sizes of the product belong together: with few ids and the usual timer, each restart would take a minute. */
    Map<String, Integer> sizes() {
        return Map.of("ids of proxies", ids, "ticks until the id of a proxy is free", reservedTicks);
    }
}
