package io.ringleader.lab.faults.failover;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.faults.namespaces.Fault;
import io.ringleader.lab.faults.namespaces.NamespaceCluster;
import io.ringleader.lab.faults.namespaces.Standings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * The actions of a {@link Scenario}. Records the facts for the measurement: when the fault began and ended, and which
 * nodes were allowed to fail.
 */
final class Stage {
    /** After this time, each node that is connected to a majority knows a leader, and the leaders stay. */
    private static final Duration SETTLED = Duration.ofSeconds(5);

    private static final Duration CAUGHT_UP = Duration.ofSeconds(60);

    /** In a shorter run, a slow cluster could not be told from a cluster that serves nothing. */
    private static final Duration SLOW_MIN = Duration.ofSeconds(20);

    /** A time in which the node could not serve, because it was down or had no majority. */
    record Excuse(int node, long fromNanos, long toNanos) {}

    /**
     * By how much the term of any partition has increased.
     *
     * @param inAll during the whole fault
     * @param settled after the first seconds of the fault
     * @param leadersMoved the number of partitions whose leader changed after the first seconds. If a leadership
     *     returns to the preferred leader, neither this change nor the new term counts
     */
    record Growth(long inAll, long settled, long leadersMoved) {}

    private final NamespaceCluster cluster;
    private final Duration hold;
    private final List<Excuse> excuses = new ArrayList<>();
    private Growth growth = new Growth(0, 0, 0);

    /** @param hold the duration of each fault */
    Stage(NamespaceCluster cluster, Duration hold) {
        this.cluster = cluster;
        this.hold = hold;
    }

    NamespaceCluster cluster() {
        return cluster;
    }

    /** The node that leads most partitions. */
    int leader() throws IOException {
        return cluster.standings().busiest();
    }

    List<Excuse> excuses() {
        return excuses;
    }

    Growth growth() {
        return growth;
    }

    void nothing() {
        pause(hold);
    }

    /** Changes the number of replicas, and waits until they are in place. */
    void changeReplicas(int replicas) throws IOException {
        cluster.changeRing(Set.copyOf(cluster.ring().nodes()), replicas);
    }

    /**
     * Lets these nodes have all data, with this number of replicas of each partition. Waits until the replicas are in
     * place.
     */
    void changeNodes(Set<Integer> nodes, int replicas) throws IOException {
        cluster.changeRing(nodes, replicas);
    }

    /** Moves a node to another machine, with an empty disk and a new address. */
    void replaceMachine(int node) throws IOException {
        long fromNanos = System.nanoTime();
        cluster.replaceMachine(node);
        excuses.add(new Excuse(node, fromNanos, System.nanoTime()));
    }

    /** Injects a fault, keeps it for a while, repairs it, and waits until the cluster has recovered. */
    void during(Fault fault, Collection<Integer> excused) throws IOException {
        during(List.of(fault), excused);
    }

    void during(List<Fault> faults, Collection<Integer> excused) throws IOException {
        during(faults, excused, hold);
    }

    void briefly(Fault fault, Collection<Integer> excused) throws IOException {
        during(List.of(fault), excused, Duration.ZERO);
    }

    /**
     * Like {@link #during}, for faults that make the whole cluster slow. A slow node may not answer in time, so this method
     * asks for the terms only before and after the fault. All new terms count.
     */
    void slowly(List<Fault> faults, Collection<Integer> excused) throws IOException {
        Standings before = cluster.standings();
        long fromNanos = inject(faults);
        pause(hold.compareTo(SLOW_MIN) < 0 ? SLOW_MIN : hold);
        heal(faults, excused, fromNanos);
        long terms = growth(before, cluster.standings());
        growth = new Growth(terms, terms, 0);
    }

    private void during(List<Fault> faults, Collection<Integer> excused, Duration time) throws IOException {
        Standings before = cluster.standings();
        long fromNanos = inject(faults);
        Duration first = time.compareTo(SETTLED.multipliedBy(2)) < 0 ? time.dividedBy(2) : SETTLED;
        pause(first);
        if (!time.isZero()) {
            Standings settled = cluster.standings();
            pause(time.minus(first));
            Standings after = cluster.standings();
            growth = new Growth(growth(before, after), settledGrowth(settled, after), moved(settled, after));
        }
        heal(faults, excused, fromNanos);
    }

    /** Returns the time at which the first fault began. */
    private long inject(List<Fault> faults) throws IOException {
        long fromNanos = System.nanoTime();
        for (Fault fault : faults) {
            cluster.inject(fault);
        }
        return fromNanos;
    }

    private void heal(List<Fault> faults, Collection<Integer> excused, long fromNanos) throws IOException {
        for (Fault fault : faults) {
            cluster.heal(fault);
        }
        cluster.awaitReady();
        excused.forEach(this::awaitCaughtUp);
        long toNanos = System.nanoTime();
        excused.forEach(node -> excuses.add(new Excuse(node, fromNanos, toNanos)));
    }

    /** Waits as an operator does before the next restart. */
    private void awaitCaughtUp(int node) {
        Await.until(
                "node " + node + " is caught up",
                CAUGHT_UP,
                () -> cluster.node(node).stats("raft").entrySet().stream()
                        .noneMatch(stat -> stat.getKey().endsWith(":caught_up")
                                && stat.getValue().equals("false")));
    }

    private static long growth(Standings before, Standings after) {
        return after.terms().entrySet().stream()
                .mapToLong(term -> term.getValue() - before.terms().getOrDefault(term.getKey(), term.getValue()))
                .max()
                .orElse(0);
    }

    private long settledGrowth(Standings before, Standings after) {
        return after.terms().entrySet().stream()
                .mapToLong(term -> term.getValue()
                        - before.terms().getOrDefault(term.getKey(), term.getValue())
                        - (wentHome(term.getKey(), before, after) ? 1 : 0))
                .max()
                .orElse(0);
    }

    private long moved(Standings before, Standings after) {
        return before.leaders().entrySet().stream()
                .filter(led -> !led.getValue().equals(after.leaders().get(led.getKey())))
                .filter(led -> !wentHome(led.getKey(), before, after))
                .count();
    }

    private boolean wentHome(int partition, Standings before, Standings after) {
        Integer leader = after.leaders().get(partition);
        return leader != null
                && leader == cluster.preferredLeader(partition)
                && !leader.equals(before.leaders().get(partition));
    }

    static void pause(Duration time) {
        long endNanos = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
