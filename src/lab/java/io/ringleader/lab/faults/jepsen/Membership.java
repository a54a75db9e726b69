package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.faults.jepsen.Nemesis.Attack;
import io.ringleader.lab.faults.namespaces.Fault;
import io.ringleader.lab.faults.namespaces.NamespaceCluster;
import io.ringleader.ring.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Changes the ring of the cluster, and often causes other faults while replicas move. Each change begins only when all
 * replicas are in place. A fault destroys at most one copy of any data, and none if there are fewer than three copies.
 * This class is not thread-safe.
 */
final class Membership implements Nemesis.Plan {
    static final String NAME = "membership";
    static final int NODES = 6;
    static final int REPLICAS = 3;
    private static final int RING_NODES_MIN = 3;

    private final List<Nemesis> others;

    /** @param others nemeses whose faults may happen at the same time */
    Membership(List<Nemesis> others) {
        this.others = others;
    }

    @Override
    public Attack next(NamespaceCluster cluster, Random random) throws IOException {
        Ring now = cluster.ring();
        if (cluster.replicas() >= REPLICAS && random.nextInt(6) == 0) {
            return besideHarm(new Fault.Emptied(pick(now.nodes(), random)), cluster, random);
        }
        Fault.Reshaped ring = another(cluster, random);
        return switch (random.nextInt(6)) {
            case 0 -> new Attack(NAME, List.of(ring), false);
            case 1 -> new Attack(NAME, List.of(ring, changedAgain(ring, cluster, random)), false);
            case 2 -> afterALoss(ring, cluster, random);
            default -> besideHarm(ring, cluster, random);
        };
    }

    private static Fault.Reshaped another(NamespaceCluster cluster, Random random) {
        int replicas = replicas(cluster.replicas(), random);
        Set<Integer> members = Set.copyOf(cluster.ring().nodes());
        Set<Integer> nodes = nodes(cluster, replicas, random);
        Set<Integer> anew = new HashSet<>(nodes);
        anew.removeAll(members); // the new nodes have no data
        if (random.nextInt(3) > 0) {
            anew.clear();
        } else if (anew.isEmpty() && Math.min(replicas, cluster.replicas()) >= REPLICAS) {
            anew.add(pick(List.copyOf(nodes), random));
        }
        return new Fault.Reshaped(nodes, replicas, anew);
    }

    /**
     * Usually the same number of replicas as before. The number never changes between five and one in a single step,
     * because an operator should not do this either.
     */
    private static int replicas(int now, Random random) {
        if (now == 1) {
            return REPLICAS;
        }
        List<Integer> choice = now == REPLICAS ? List.of(REPLICAS, REPLICAS, REPLICAS, 5, 1) : List.of(5, REPLICAS);
        return pick(choice, random);
    }

    /** Draws other nodes than the ring has now, because a run is invalid if no replica moves. */
    private static Set<Integer> nodes(NamespaceCluster cluster, int replicas, Random random) {
        List<Integer> order = new ArrayList<>(cluster.ids());
        Collections.shuffle(order, random);
        int min = Math.max(RING_NODES_MIN, replicas);
        Set<Integer> nodes = Set.copyOf(order.subList(0, min + random.nextInt(order.size() - min + 1)));
        return nodes.equals(Set.copyOf(cluster.ring().nodes())) ? nodes(cluster, replicas, random) : nodes;
    }

    /** The operator changes the ring again at once. */
    private static Fault changedAgain(Fault.Reshaped first, NamespaceCluster cluster, Random random) {
        return new Fault.Reshaped(nodes(cluster, first.replicas(), random), first.replicas(), Set.of());
    }

    /** The ring changes while a node is dead. The new ring may leave out this node. */
    private static Attack afterALoss(Fault.Reshaped ring, NamespaceCluster cluster, Random random) {
        int dead = pick(cluster.ring().nodes(), random);
        if (cluster.replicas() < REPLICAS || !ring.anew().isEmpty()) {
            return new Attack(NAME, List.of(ring), false);
        }
        return new Attack(NAME + "+kill", List.of(new Fault.Killed(dead), ring), false);
    }

    private Attack besideHarm(Fault change, NamespaceCluster cluster, Random random) throws IOException {
        Attack harm = pick(others, random).plan().next(cluster, random);
        List<Fault> faults = new ArrayList<>(List.of(change));
        harm.faults().stream()
                .filter(fault -> !(change instanceof Fault.Emptied emptied && Nemeses.process(fault) == emptied.node()))
                .forEach(faults::add);
        return new Attack(NAME + "+" + harm.kind(), faults, false);
    }

    private static <T> T pick(List<T> of, Random random) {
        return of.get(random.nextInt(of.size()));
    }
}
