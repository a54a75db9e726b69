package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.Proxies;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * All nodes crash while a transaction holds locks. If the nodes start seconds apart, these locks look old before any
 * leader could end them. Commands must wait for such locks, and not fail.
 */
public final class OldLocks {
    private static final String STUCK = "a transaction that cannot end";

    private final SimCluster cluster;
    private final Random random;
    private final Coverage coverage;
    private final HotKeys hot;

    public OldLocks(SimCluster cluster, Random random, Coverage coverage) {
        this.cluster = cluster;
        this.random = random;
        this.coverage = coverage;
        hot = new HotKeys(cluster, random);
    }

    /** @param outage crashes all nodes at once, and returns when the last node has started again */
    public void run(Runnable outage) {
        int gateway = cluster.anyServer(random);
        TextClient holder = hot.lockAt(gateway, List.of(hot.transaction()));
        if (hot.isAnyLocked()) {
            coverage.saw(Sight.CRASH_WITH_LOCKS);
        }
        if (Proxies.isProxy(gateway) && random.nextBoolean()) {
            cluster.proxies().restart(gateway);
        }
        outage.run();
        cluster.awaitLeaders();
        List<TextClient> clients = new ArrayList<>();
        Stream.concat(cluster.proxies().started().stream(), cluster.nodes().stream())
                .forEach(server -> hot.keys.forEach(key -> clients.add(ask(server, hot.plainCommand(key)))));
        cluster.runUntil(
                () -> clients.stream().allMatch(client -> client.waiting() == 0),
                4 * cluster.options().commandTimeoutMillis,
                "the commands for old locks are answered");
        clients.forEach(TextClient::close);
        holder.close();
    }

    /** Other errors are possible, because the gateway may not reach the new leader yet. */
    private TextClient ask(int server, String command) {
        TextClient client = cluster.client(server);
        long sentMillis = cluster.nowMillis();
        client.send(command, answer -> {
            if (answer.contains(STUCK)) {
                throw cluster.failure(
                        FailureKind.LIVENESS,
                        "A command fails at an old lock, although all partitions have leaders: "
                                + SimCluster.host(server) + " answers \"" + answer + "\" to \"" + command + "\" after "
                                + (cluster.nowMillis() - sentMillis) + " ms");
            }
        });
        return client;
    }
}
