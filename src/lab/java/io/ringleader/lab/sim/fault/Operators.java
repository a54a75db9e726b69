package io.ringleader.lab.sim.fault;

import io.ringleader.config.RingOrder;
import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.repartition.NextCluster;
import io.ringleader.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Operators who change the nodes of the cluster while clients use it. They follow the documentation: they start the new
 * nodes, apply the new ring, put this ring into the configuration files of all nodes, and stop nodes without replicas.
 * But the operators forget some files, and do not know of each other.
 */
public final class Operators {
    private static final long ASK_AGAIN_MILLIS = 300;
    private static final int TIMES_ASKED = 6;
    private static final long CORRECTED_MILLIS = 20_000;
    /** Within this time, a node notices that its disk has space again. */
    private static final long ADOPTED_MILLIS = 1_500;

    private static final int FILES_FORGOTTEN_ONE_IN = 4;
    private static final int PUT_AWAY_ONE_IN = 30;

    /** A proxy needs this long to hear of a ring, or to dial a node again after a trouble. */
    private static final long HEARD_MILLIS = 500;

    /** The ring that added this member came into force between these two times. */
    private record Addition(RingRecord.Member member, long earliestMillis, long latestMillis) {
        boolean overlaps(Trouble trouble) {
            return trouble.beganMillis <= latestMillis + HEARD_MILLIS
                    && trouble.endedMillis >= earliestMillis - HEARD_MILLIS;
        }
    }

    private final Scene scene;
    private final SimCluster cluster;
    /** The rings that have been in force, the newest last. */
    private final List<RingRecord> rings = new ArrayList<>();
    /** The rings that an operator is trying to put into force. */
    private final Set<RingRecord> ordered = new HashSet<>();
    /** Ordered rings that may still come into force. Suppose the disks are full: nodes then adopt a committed ring late. */
    private final Set<RingRecord> possible = new HashSet<>();

    private final List<Addition> additions = new ArrayList<>();
    /** When {@link #rings} has last asked the nodes. */
    private long askedMillis;

    Operators(Scene scene) {
        this.scene = scene;
        cluster = scene.cluster();
        rings.add(cluster.ring());
    }

    /** Returns all rings that were seen in force, the newest last. */
    public List<RingRecord> rings() {
        RingRecord newest = cluster.ring();
        RingRecord last = rings.getLast();
        if (newest.version() > last.version()) {
            rings.add(newest);
            newest.nodes().stream()
                    .filter(member -> !last.nodes().contains(member))
                    .forEach(member -> additions.add(new Addition(member, askedMillis, cluster.nowMillis())));
        }
        askedMillis = cluster.nowMillis();
        return rings;
    }

    /** Returns the members that were added to the ring while this proxy had a trouble. */
    public List<RingRecord.Member> addedDuringTroubleOf(int proxy) {
        rings();
        return additions.stream()
                .filter(addition -> scene.troublesOf(proxy, 0).stream().anyMatch(addition::overlaps))
                .map(Addition::member)
                .toList();
    }

    /**
     * Starts the new nodes, and then asks one node after the other to put the ring into force, until a node accepts it.
     */
    public void order(RingRecord next) {
        if (overfills(next) || !scene.atlas().expect(next)) {
            return;
        }
        cluster.note("ring " + next.version() + " is ordered: " + next.replicas() + " replicas, "
                + next.layout().word() + ", nodes " + next.nodeIds());
        ordered.add(next);
        possible.add(next);
        use(next);
        ask(next, TIMES_ASKED);
    }

    /** Returns whether a node with a small, full heap would get more replicas. {@code apply} refuses such a ring. */
    private boolean overfills(RingRecord next) {
        Ring first = cluster.config().buildRing();
        int most = first.nodes().stream().mapToInt(first::replicaCount).max().orElseThrow();
        return cluster.options().smallHeapBytes > 0
                && next.nodeIds().stream().anyMatch(node -> next.ring().replicaCount(node) > most);
    }

    private void ask(RingRecord next, int times) {
        List<Integer> up = cluster.nodes().stream().filter(cluster::isUp).toList();
        if (times == 0 || up.isEmpty()) {
            ordered.remove(next);
            return;
        }
        int node = scene.oneOf(up);
        send(node, next, answer -> {
            cluster.note("node " + node + " is asked for ring " + next.version() + ": " + answer);
            if (answer.equals("STORED")) {
                ordered.remove(next);
                distribute(next);
            } else {
                scene.later(scene.aboutMillis(ASK_AGAIN_MILLIS), () -> ask(next, times - 1));
            }
        });
    }

    private void send(int node, RingRecord next, Consumer<String> answer) {
        send(node, RingOrder.of(next, cluster.config().name(), cluster.config().peerSecret()), answer);
    }

    public void send(int node, byte[] order, Consumer<String> answer) {
        // A login, and the refusal of a node with too many clients, need the text protocol.
        if (cluster.options().logsIn || cluster.options().maxConnections == Draws.FEW_CONNECTIONS) {
            String value = new String(order, StandardCharsets.ISO_8859_1);
            TextClient client = cluster.clientHost().unjudgedClient(node);
            client.send(TextClient.store("append", RingOrder.KEY, 0, value), answer.andThen(_ -> client.close()));
            return;
        }
        Append.send(cluster, node, scene.oneOf(List.of(Append.Protocol.values())), RingOrder.KEY, order, answer);
    }

    /**
     * Puts a ring with the true addresses of all nodes into force. This is needed if a machine was replaced, but the
     * ring with its new address never came into force. All nodes must be up.
     */
    public void correctAddresses() {
        RingRecord next = RingChanges.withTrueAddresses(scene, cluster.ring());
        long deadlineMillis = cluster.nowMillis() + CORRECTED_MILLIS;
        while (!cluster.ring().nodes().equals(next.nodes())) {
            List<String> answer = new ArrayList<>();
            send(cluster.anyNode(scene.random()), next, answer::add);
            cluster.runUntil(() -> !answer.isEmpty(), CORRECTED_MILLIS, "the order of a ring is answered");
            cluster.note("ring " + next.version() + " with the true addresses: " + answer);
            if (cluster.nowMillis() > deadlineMillis) {
                throw cluster.failure(FailureKind.LIVENESS, "The ring cannot be corrected: " + answer);
            }
            cluster.runMillis(ASK_AGAIN_MILLIS);
            next = RingChanges.withTrueAddresses(scene, cluster.ring());
        }
    }

    private void distribute(RingRecord ring) {
        for (int node : cluster.nodes()) {
            if (ring.nodeIds().contains(node) && scene.random().nextInt(FILES_FORGOTTEN_ONE_IN) > 0) {
                cluster.configure(node, cluster.file(ring));
            }
        }
    }

    private void use(RingRecord ring) {
        for (int node : ring.nodeIds()) {
            if (!cluster.nodes().contains(node)) {
                cluster.use(node, cluster.file(ring));
                scene.start(node);
            }
        }
    }

    /**
     * Renews the file of a node that is about to start, if the file names none of the other members of the ring. With
     * such a file, the node would take itself for a copy in a test, and would not connect to the cluster.
     * But nobody renews the file of a reverted machine that takes itself for the only voter, because its node serves.
     */
    void renewUselessFile(int node) {
        RingRecord ring = cluster.ring();
        List<RingRecord.Member> members = new ArrayList<>(membersExcept(node));
        if (isUseless(cluster.configurationOf(node).ringRecord(), node)) {
            members.add(cluster.member(node));
            cluster.configure(
                    node,
                    cluster.file(
                            ring.has(node)
                                    ? ring
                                    : ring.withVersion(ring.version() + 1).withNodes(ring.replicas(), members)));
        }
    }

    /**
     * A node that has missed a repartition must refuse a file with the new partitions. The operator then follows the manual:
     * a member gets its former file, so that the repartition can finish, and a removed node gets an empty directory.
     */
    void handleMissedRepartition(int node) {
        if (!cluster.isBehind(node)) {
            return;
        }
        RingRecord file = cluster.configurationOf(node).ringRecord();
        NextCluster.ringAtStart(cluster.disk(node).copy(0))
                .filter(stored -> file.descendsFrom(stored)
                        && !stored.descendsFrom(file) // otherwise the file only lacks a repair of the placement
                        && stored.partitioningMistake(file).isPresent())
                .ifPresent(stored -> {
                    cluster.requireRefusal(node);
                    if (stored.has(node)) {
                        cluster.configure(node, cluster.file(stored));
                    } else {
                        empty(node);
                    }
                });
    }

    /**
     * Restarts each empty member that cannot join without an operator: its file is from before a repartition, or it reports
     * that a second process has taken its id. Puts away a machine outside the ring that has such a file.
     */
    public void restartRefusedMembers() {
        RingRecord ring = cluster.ring();
        for (int node : cluster.nodes()) {
            if (cluster.isUp(node) && cluster.node(node).ring().isEmpty()) {
                RingRecord file = cluster.configurationInForce(node).ringRecord();
                boolean isOutdated = file.partitioningMistake(ring).isPresent();
                if (!ring.has(node) && isOutdated) {
                    cluster.putAway(node);
                } else if (ring.has(node) && (isOutdated || cluster.probe(node).isReplaced())) {
                    cluster.kill(node);
                    cluster.configure(node, cluster.file(ring));
                    scene.start(node);
                }
            }
        }
    }

    private List<RingRecord.Member> membersExcept(int node) {
        return cluster.ring().nodes().stream()
                .filter(member -> member.id() != node)
                .toList();
    }

    private boolean isUseless(RingRecord file, int node) {
        List<RingRecord.Member> members = membersExcept(node);
        return !members.isEmpty() && Collections.disjoint(members, file.nodes()) && !cluster.isUnaware(node);
    }

    /**
     * Restarts each member whose file has become useless while it ran, and has a ring that was never in force. Suppose node 3
     * has started with the ring [1, 3], but another operator's ring [2, 3] wins: node 3 now acts as a copy, so proxies refuse it.
     */
    public void renewFilesOfLostRings() {
        for (int node : cluster.ring().nodeIds()) {
            RingRecord file = cluster.configurationInForce(node).ringRecord();
            if (cluster.isUp(node) && !rings().contains(file) && isUseless(file, node)) {
                cluster.note("node " + node + " runs with the file of a ring that has lost");
                cluster.kill(node);
                cluster.configure(node, cluster.file(cluster.ring()));
                scene.start(node);
                cluster.awaitLeaders().awaitPlacement();
            }
        }
    }

    /** Gives healed nodes the time to adopt a committed ring. Otherwise replicas would begin to move during the checks at rest. */
    public void awaitLateRings() {
        if (possible.stream().anyMatch(ring -> ring.version() > cluster.ring().version())) {
            cluster.runMillis(ADOPTED_MILLIS);
        }
    }

    /** Puts away each reverted machine that has left the ring and does not know it, because no node may call it. */
    public void putAwayUnaware() {
        cluster.nodes().stream()
                .filter(node -> !cluster.ring().has(node) && (cluster.isUnaware(node) || knowsNoMember(node)))
                .forEach(cluster::putAway);
    }

    /** A last call of a member may reveal the revert, but not the ring. The node then stays silent, and can dial no member. */
    private boolean knowsNoMember(int node) {
        return cluster.startedUnaware(node)
                && isUseless(cluster.configurationInForce(node).ringRecord(), node)
                && cluster.node(node)
                        .ring()
                        .filter(ring -> isUseless(ring, node))
                        .isPresent();
    }

    /**
     * Does what {@code repartition} advises: renews the files, and gives each node without the new partitions an empty
     * directory. Machines outside the ring are emptied and put away.
     */
    public void followRepartition() {
        RingRecord ring = cluster.ring();
        distribute(ring);
        for (int node : Stream.concat(cluster.nodes().stream(), cluster.spares().stream())
                .toList()) {
            if (cluster.isBehind(node)) {
                cluster.putAway(node);
                empty(node);
            }
        }
        useMembers();
    }

    /** Puts every machine of the newest ring into use and starts its node. Skips machines that are in use already. */
    public void useMembers() {
        use(cluster.ring());
    }

    /**
     * Empties the directory of the node, which must be down. If the newest ring contains the node, also gives it the
     * newest configuration file. Suppose the node kept an older file with fewer nodes: then it might believe that it is
     * the first node of a new cluster.
     */
    void empty(int node) {
        scene.atlas().empty(node);
        RingRecord newest = cluster.ring();
        if (newest.nodeIds().contains(node)) {
            cluster.configure(node, cluster.file(newest));
        }
    }

    /**
     * Puts away machines whose nodes have left the ring and have no replicas any more, each after a random time. Also
     * calls {@link #useMembers}, unless the operators are still waiting for a ring that they have ordered. Call this
     * method often.
     */
    void look() {
        if (ordered.isEmpty()) {
            useMembers();
        }
        RingRecord newest = rings().getLast();
        possible.removeIf(ring -> ring.version() <= newest.version() && !ordered.contains(ring));
        for (int node : cluster.nodes()) {
            boolean isWanted = newest.has(node) || possible.stream().anyMatch(ring -> ring.has(node));
            if (!isWanted
                    && cluster.isUp(node)
                    && cluster.rafts(node).isEmpty()
                    && scene.random().nextInt(PUT_AWAY_ONE_IN) == 0) {
                cluster.putAway(node);
            }
        }
    }
}
