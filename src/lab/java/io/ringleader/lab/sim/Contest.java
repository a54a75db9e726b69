package io.ringleader.lab.sim;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.fault.TimeFaults;
import io.ringleader.lab.sim.workload.Bystanders;
import io.ringleader.lab.sim.workload.Rivals;
import io.ringleader.lab.sim.workload.StuckPipelines;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongConsumer;

/**
 * Clients compete for locks before any fault has happened, so nothing excuses a long wait. {@link Rivals} must not starve,
 * {@link Bystanders} must not notice the locks, and {@link StuckPipelines} must keep their order. Meanwhile some proxies have only a single link.
 */
record Contest(SimCluster cluster, Random random, Coverage coverage) {
    /** A link takes at most this share of the command timeout, so that the timeout is enough for many turns. */
    private static final int DELAYS_PER_TIMEOUT = 500;

    /** In a crowd, the timeout must be enough for a turn of each client, and a turn takes a few round trips. */
    private static final int DELAYS_PER_CLIENT = 20;

    private static final int JUMPS_MAX = 4;

    /** Whose wall clocks are wrong and jump during the race. */
    enum WrongClocks {
        NONE,
        PROXIES,
        ALL
    }

    void run(Optional<Rivals> rivals, WrongClocks wrongClocks) {
        Proxies proxies = cluster.proxies();
        List<Integer> narrowed =
                proxies.started().stream().filter(proxy -> random.nextBoolean()).toList();
        narrowed.forEach(proxy -> proxies.restartWithSingleLink(proxy, cluster.anyNode(random)));
        cluster.runMillis(OrdinaryDay.RETURN_MILLIS);
        proxies.awaitLinks();
        rivals.ifPresent(each -> race(each, wrongClocks));
        watchBystanders();
        watchPipelines();
        cluster.requireNothingLeftBehind();
        narrowed.forEach(proxies::restartWithUsualLinks);
        proxies.awaitLinks();
    }

    /** The race lasts so long that a starving transaction times out. */
    void race(Rivals rivals, WrongClocks wrongClocks) {
        long timeoutMillis = cluster.options().commandTimeoutMillis;
        delayLinks(timeoutMillis / Math.max(DELAYS_PER_TIMEOUT, DELAYS_PER_CLIENT * rivals.size()));
        List<Integer> gateways = drawGateways();
        for (int gateway : gateways) {
            if (wrongClocks == WrongClocks.ALL || (wrongClocks == WrongClocks.PROXIES && Proxies.isProxy(gateway))) {
                moveClock(gateway, timeoutMillis);
            }
        }
        rivals.race(gateways, timeoutMillis * 5 / 4);
        delayLinks(0);
        for (int node : cluster.nodes()) {
            TextClient client = cluster.client(node);
            if (!client.ask("stats transactions").contains("STAT settled 0\r\n")) {
                cluster.reportTiming("A leader ends the transaction of a healthy gateway", "node " + node);
            }
            client.close();
        }
    }

    /** Sets the wall clock wrong, may let it jump a few times, and sets it back after this time. */
    private void moveClock(int gateway, long millis) {
        MachineClock clock = Proxies.isProxy(gateway) ? cluster.proxies().get(gateway).clock : cluster.clock(gateway);
        LongConsumer setOffset = offsetMillis -> {
            cluster.note("the clock of " + SimCluster.host(gateway) + " is off by " + offsetMillis + " ms");
            clock.setOffsetMillis(offsetMillis);
        };
        long beforeMillis = clock.offsetMillis();
        setOffset.accept(TimeFaults.anyOffsetMillis(random));
        for (int jumps = pick(random, 0, 1, JUMPS_MAX); jumps > 0; jumps--) {
            cluster.world().after(random.nextLong(millis), () -> setOffset.accept(TimeFaults.anyOffsetMillis(random)));
        }
        cluster.world().after(millis, () -> setOffset.accept(beforeMillis));
    }

    void watchBystanders() {
        List<Integer> gateways = drawGateways();
        int first = gateways.get(0);
        int second = gateways.get(1 % gateways.size());
        long delayMillis = pick(random, 0, 0, 1, 5);
        // Without a delay, a message takes up to 1 ms. A sync may have to wait for the previous sync.
        long roundTripMillis = 2 * (delayMillis + 1) + 1 + 2 * cluster.options().diskDelayNanos / 1_000_000;
        delayLinks(delayMillis);
        new Bystanders(cluster, random, coverage, first, roundTripMillis).besideBusyGateway(second);
        if (Proxies.isProxy(first)) {
            new Bystanders(cluster, random, coverage, second, roundTripMillis).besideFrozenProxy(first);
        }
        delayLinks(0);
    }

    private void watchPipelines() {
        cluster.proxies().awaitLinks();
        List<Integer> gateways = drawGateways();
        if (Proxies.isProxy(gateways.get(0))) {
            new StuckPipelines(cluster, random, coverage).besideFrozenProxy(gateways.get(1), gateways.get(0));
        }
    }

    /** The proxies come first, because most applications use them. */
    private List<Integer> drawGateways() {
        List<Integer> gateways =
                new ArrayList<>(Draws.some(random, cluster.proxies().started(), Integer.MAX_VALUE));
        gateways.addAll(Draws.some(random, cluster.nodes(), pick(random, 2, Integer.MAX_VALUE)));
        return gateways;
    }

    private void delayLinks(long millis) {
        cluster.note("all links between nodes and proxies are delayed by " + millis + " ms");
        List<Integer> servers = new ArrayList<>(cluster.nodes());
        servers.addAll(cluster.proxies().all());
        for (int from : servers) {
            servers.forEach(to -> cluster.world().delayLink(SimCluster.host(from), SimCluster.host(to), millis));
        }
    }
}
