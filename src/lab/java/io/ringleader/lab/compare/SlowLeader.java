package io.ringleader.lab.compare;

import io.ringleader.config.ReadPolicy.Mode;
import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.bench.BenchOptions;
import io.ringleader.lab.compare.Figures.Row;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the throughput while the links of a leader take 100 ms more each way. The clients use the two other nodes. Each round
 * starts new clusters, because a cluster remembers its slow leaders.
 */
final class SlowLeader extends SeparateTable {
    private static final String NAME = "slow-leader";
    private static final Row HEALTHY = new Row(NAME + ": healthy", "per second", true);
    private static final Row SLOW = new Row(NAME + ": with the slow node", "per second", true);
    private static final Row SHARE = new Row(NAME + ": what is left", "%", true);

    static final List<Row> ROWS = List.of(HEALTHY, SLOW, SHARE);

    /** Both systems send each direction on its own connection, and a relay has only one of them. So it adds both delays. */
    private static final long ROUND_TRIP_NANOS = 200_000_000;
    /** The measurement begins this long after the fault. */
    private static final double REACTION_SECONDS = 5;

    private static final int CLIENTS = 6;
    private static final int KEYS = 1_000;

    private final double seconds;

    SlowLeader(double seconds, Turns turns) {
        super(
                NAME,
                List.of(
                        new ZonedCluster("Ringleader", Mode.INDEX, Ringleader.PROGRAM),
                        new ZonedCluster("Ringleader" + Candidate.ONE_PARTITION, Mode.INDEX, Ringleader.PROGRAM),
                        new Etcd()),
                turns);
        this.seconds = seconds;
    }

    @Override
    boolean hasAllRows() {
        return true;
    }

    @Override
    void measure(int rounds) throws IOException, InterruptedException, BenchException {
        for (int round = 1; round <= rounds; round++) {
            for (Candidate system : Turns.order(systems, round)) {
                system.delay(Zones.LINK_NANOS, 0);
                turns.start(system);
                measure(system, round);
                turns.stop(List.of(system));
            }
        }
    }

    private void measure(Candidate system, int round) throws IOException, InterruptedException, BenchException {
        ReadModes.load(system.storing(KEYS, Load.VALUE_BYTES, true));
        turns.warmUp(system, List.of(system.servers), all -> ReadModes.load(options(system, all, 0, 1)));
        int leader = system instanceof Etcd etcd ? etcd.leaderIndex() : ((ZonedCluster) system).busiestLeaderIndex();
        List<InetSocketAddress> others = new ArrayList<>(system.servers);
        others.remove(leader);
        double healthy = perSecond(system, others, Turns.LEAD_IN_SECONDS);
        system.delays.changeLink(leader, Zones.LINK_NANOS + ROUND_TRIP_NANOS);
        double slow = perSecond(system, others, REACTION_SECONDS);
        add(HEALTHY, system, round, healthy);
        add(SLOW, system, round, slow);
        add(SHARE, system, round, 100 * slow / healthy);
    }

    private double perSecond(Candidate system, List<InetSocketAddress> servers, double leadInSeconds)
            throws IOException, InterruptedException, BenchException {
        return turns.measure(system, () -> ReadModes.load(options(system, servers, leadInSeconds, seconds)))
                .perSecond();
    }

    private static BenchOptions options(
            Candidate system, List<InetSocketAddress> servers, double leadInSeconds, double seconds) {
        return new BenchOptions.Builder(system.protocol, servers)
                .connections(CLIENTS, 1)
                .keys(KEYS)
                .valueBytes(Load.VALUE_BYTES, Load.VALUE_BYTES)
                .getRatio(0.5)
                .seconds(leadInSeconds, seconds)
                .build();
    }
}
