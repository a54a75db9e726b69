package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.faults.jepsen.Nemesis.Attack;
import io.ringleader.lab.faults.namespaces.Fault;
import io.ringleader.lab.faults.namespaces.NamespaceCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Repartitions twice, and kills nodes each time, and sometimes the command. The first kills come before the nodes have
 * switched. The second kills come while the nodes switch, or while they have only stubs. Later attacks are only kills.
 */
final class Repartitions implements Nemesis.Plan {
    static final String NAME = "repartition";

    /** For each repartition: how the lines begin at which the kills may come. */
    private static final List<List<String>> LINES =
            List.of(List.of("Pausing", "Closing", "Waiting", "Cutting"), List.of("Starting", "Writing", "Writing"));

    private final Nemesis.Plan kills;
    private final int partitions;

    Repartitions(int partitions, Nemesis.Plan kills) {
        this.partitions = partitions;
        this.kills = kills;
    }

    @Override
    public int partitions() {
        return partitions;
    }

    @Override
    public Attack next(NamespaceCluster cluster, Random random) throws IOException {
        Attack kill = kills.next(cluster, random);
        if (!isUnfinished(cluster)) {
            return kill;
        }
        List<String> lines = LINES.get(cluster.repartitions());
        List<Fault> faults = new ArrayList<>(kill.faults());
        faults.add(0, new Fault.Repartitioned(lines.get(random.nextInt(lines.size())), random.nextInt(3) == 0));
        return new Attack(NAME + "+kill", faults, false);
    }

    @Override
    public boolean isUnfinished(NamespaceCluster cluster) {
        return cluster.repartitions() < LINES.size();
    }
}
