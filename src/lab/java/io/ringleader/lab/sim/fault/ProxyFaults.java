package io.ringleader.lab.sim.fault;

import static io.ringleader.lab.sim.Draws.pick;
import static io.ringleader.lab.sim.fault.Fault.Trait.HARMLESS;
import static io.ringleader.lab.sim.fault.Fault.Trait.LATE;
import static io.ringleader.lab.sim.fault.Fault.Trait.MASKED;

import io.ringleader.lab.sim.Proxies;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.loop.Clock;
import java.util.List;
import java.util.function.Consumer;

/**
 * Faults of the proxy {@link Hit#node}, and of its links to {@link Hit#others}. All kinds count as harmless, because they
 * excuse nothing at a node or at another proxy. If a masked kind hits only one link, it excuses nothing at all.
 */
public final class ProxyFaults {
    public static final Fault FROZEN = of("proxy frozen", ProxyFaults::freeze).and(LATE);
    static final Fault REFUSED = of("proxy refused until its id may be free", ProxyFaults::refuseEverywhere);

    /** Large values cross such links so slowly that their transactions may exceed the promises of an ordinary day. */
    public static final Fault DELAYED = of("links of a proxy delayed", ProxyFaults::delay);

    public static final List<Fault> ALL = List.of(
            FROZEN,
            ending("proxy killed", hit -> processOf(hit).process.kill()),
            ending("proxy stopped in good order", hit -> processOf(hit).stop()),
            ending("proxy loses its power", hit -> hit.cluster().proxies().losePower(hit.node()))
                    .and(LATE),
            of("proxy cut off", LinkFaults::isolate),
            REFUSED,
            DELAYED,
            of("proxy cut from some nodes", LinkFaults.CUT.effect()).and(MASKED),
            of("proxy cut in one direction", LinkFaults.ONE_WAY_CUT.effect()).and(MASKED),
            of("links of a proxy reset", LinkFaults.RESET.effect()).and(MASKED));

    /** With the short timer, another proxy can take over an id within this time. */
    private static final long TAKEOVER_MILLIS = 1_000;

    private ProxyFaults() {}

    private static Fault of(String name, Consumer<Hit> effect) {
        return Fault.of(name, effect, HARMLESS)
                .onlyIf(hit -> processOf(hit).process.isAlive());
    }

    private static Fault ending(String name, Consumer<Hit> end) {
        return of(
                name,
                end.andThen(hit ->
                        hit.lasts(Scene.DOWN, () -> hit.cluster().proxies().restart(hit.node()))));
    }

    private static SimProxy processOf(Hit hit) {
        return hit.cluster().proxies().get(hit.node());
    }

    private static void freeze(Hit hit) {
        processOf(hit).process.standStill(Hit.FOREVER * Clock.NANOS_PER_MILLI);
        hit.lasts("paused", () -> processOf(hit).process.standStill(0));
    }

    /** The longest delay is above the time after which a link counts as silent, and below the time of its reset. */
    private static void delay(Hit hit) {
        VirtualWorld world = hit.cluster().world();
        long millis = pick(hit.random(), 5, 50, 300, 1_000);
        boolean isOutgoing = hit.random().nextBoolean();
        for (int node :
                hit.random().nextBoolean() ? hit.others() : hit.cluster().nodes()) {
            int from = isOutgoing ? hit.node() : node;
            int to = isOutgoing ? node : hit.node();
            world.delayLink(SimCluster.host(from), SimCluster.host(to), millis);
            hit.lasts("delayed", from, to, () -> world.delayLink(SimCluster.host(from), SimCluster.host(to), 0));
        }
    }

    /** The proxy returns first to a node that refuses the possible heirs of its id. Then only the partitions can fence it off. */
    private static void refuseEverywhere(Hit hit) {
        int first = hit.cluster().anyNode(hit.random());
        Hit longer = hit.longer(2 * TAKEOVER_MILLIS);
        hit.cluster()
                .nodes()
                .forEach(node -> LinkFaults.reject(node == first ? hit.longer(TAKEOVER_MILLIS) : longer, node));
        Proxies proxies = hit.cluster().proxies();
        for (int heir : proxies.all()) {
            if (!proxies.started().contains(heir)) {
                LinkFaults.reject(new Hit(hit.scene(), hit.fault(), heir, List.of(first), 0, longer.millis()), first);
            }
        }
    }
}
