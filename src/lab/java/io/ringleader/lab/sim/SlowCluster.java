package io.ringleader.lab.sim;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Faults;
import io.ringleader.lab.sim.fault.Slowness;
import io.ringleader.lab.sim.workload.Regulars;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A run in which all nodes are slow: their messages are late, or they get little processor time. The nodes have the
 * default election timeouts. Such a cluster must stay up: each partition may need only a few new terms in a minute, and
 * then each command of the {@link Regulars} must succeed.
 *
 * @param slowness hits every node, see {@link Slowness}
 * @param losesLeaders whether the slowness begins with a short cut of all links, so that the slow nodes must elect leaders
 */
record SlowCluster(Fault slowness, boolean losesLeaders) {
    static final long MILLIS = 60_000;
    /** A transaction may have to wait for an election, and both need several round trips of up to 2 s. */
    static final long COMMAND_TIMEOUT_MILLIS = 30_000;

    private static final long SERVICE_MILLIS = 20_000;

    /** If a round trip takes longer than an election timeout, a losing candidate may depose the winner a few times. */
    private static final int NEW_TERMS_MAX = 5;

    private static final int CUT_ELECTION_TIMEOUTS = 3;

    static SlowCluster draw(Random random) {
        Fault slowness = random.nextBoolean()
                ? Slowness.delays(pick(random, 300, 1_000, 300 + random.nextInt(701), 300 + random.nextInt(701)))
                : Slowness.stalls(pick(random, 10, 30), pick(random, 800, 1_200, 1_800));
        return new SlowCluster(slowness, random.nextBoolean());
    }

    /** Makes a healthy cluster slow until the scene is healed, and counts the new terms of the first minute. */
    void requireFewTerms(SimCluster cluster, Faults faults) {
        List<Long> termsBefore = partitionsOf(cluster).stream()
                .map(partition -> termOf(cluster, partition))
                .toList();
        faults.strikeForEver(slowness, cluster.nodes());
        if (losesLeaders) {
            cluster.nodes().forEach(cluster::isolate);
            cluster.world().after(CUT_ELECTION_TIMEOUTS * cluster.options().electionTimeoutMillis, cluster::heal);
        }
        cluster.runMillis(MILLIS);
        for (int partition : partitionsOf(cluster)) {
            long terms = termOf(cluster, partition) - termsBefore.get(partition);
            if (terms > NEW_TERMS_MAX) {
                cluster.reportTiming(
                        "A slow cluster loses its leaders",
                        "partition " + partition + " has needed " + terms + " new terms in a minute");
            }
        }
    }

    /**
     * Requires that each node and proxy serves without any error. No commands of other clients may be left, because they
     * can overload a slow cluster.
     */
    static void requireService(SimCluster cluster, Random random) {
        List<Integer> servers = Stream.concat(cluster.nodes().stream(), cluster.proxies().all().stream())
                .toList();
        Regulars regulars = new Regulars(
                cluster, random, servers.size(), servers, partitionsOf(cluster), COMMAND_TIMEOUT_MILLIS, false);
        regulars.start(2);
        cluster.runMillis(SERVICE_MILLIS);
        regulars.finish();
    }

    private static List<Integer> partitionsOf(SimCluster cluster) {
        return IntStream.range(0, cluster.config().partitions()).boxed().toList();
    }

    private static long termOf(SimCluster cluster, int partition) {
        return cluster.nodes().stream()
                .map(node -> cluster.rafts(node).get(partition))
                .filter(Objects::nonNull)
                .mapToLong(raft -> raft.term())
                .max()
                .orElseThrow();
    }

    @Override
    public String toString() {
        return slowness.name() + (losesLeaders ? " and a short cut" : "");
    }
}
