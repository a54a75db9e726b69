package io.ringleader.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingRecord;
import io.ringleader.gateway.ServerIds;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.node.cluster.ClusterBootstrap.NewNode;
import io.ringleader.raft.HardState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests how three new nodes begin a cluster, in every possible order of events: messages are sent, delivered and lost,
 * disks finish writes, connections break, one process crashes, and one disk is lost. Nodes may repeat each message at
 * any time, so the test needs only one message at a time between two nodes.
 */
class ClusterBootstrapTest {
    private static final int NODES = 3;
    private static final RingRecord RING =
            new ClusterOptions().changed(options -> {}).ringRecord();
    private static final TreeSet<Integer> ALL = new TreeSet<>(List.of(1, 2, 3));
    private static final int STATES_MAX = 5_000_000;

    /**
     * A node.
     *
     * @param cluster the cluster on its disk, or null
     * @param keeping the cluster that is being written to its disk, or null
     * @param founder the server from which the node accepts a cluster
     * @param followers if this node is the founder, the nodes that follow it, with their servers
     */
    private record Member(
            long server, Cluster cluster, Cluster keeping, long founder, SortedMap<Integer, Long> followers) {
        static Member begun(int node, int life) {
            return new Member((long) life << 16 | node, null, null, 0, new TreeMap<>());
        }

        ClusterBootstrap bootstrap() {
            ClusterBootstrap bootstrap = new ClusterBootstrap(RING, server, true);
            followers.forEach((node, follower) -> bootstrap.onNewNode(node, new NewNode(follower, server)));
            if (founder != HardState.NOBODY && founder != server) {
                bootstrap.onNewNode(1, new NewNode(founder, founder));
            }
            return bootstrap;
        }

        private Member after(ClusterBootstrap bootstrap, int node, NewNode heard) {
            SortedMap<Integer, Long> kept = new TreeMap<>(followers);
            if (heard != null && heard.founder() == server) {
                kept.put(node, heard.server());
            }
            kept.keySet().removeAll(bootstrap.missing());
            return new Member(
                    server,
                    cluster,
                    keeping,
                    bootstrap.greeting().founder(),
                    ServerIds.nodeOf(server) == 1 ? kept : followers);
        }

        Member onNewNode(int node, NewNode heard) {
            ClusterBootstrap bootstrap = bootstrap();
            bootstrap.onNewNode(node, heard);
            return after(bootstrap, node, heard);
        }

        Member lost(int node) {
            ClusterBootstrap bootstrap = bootstrap();
            bootstrap.lost(node);
            return after(bootstrap, node, null);
        }

        Member keeps(Cluster found) {
            return new Member(server, null, found, founder, followers);
        }

        /** Ends the process, and starts it again with the content of its disk. */
        Member restarted() {
            return new Member(server, cluster, null, 0, new TreeMap<>());
        }

        /** The message that {@link ClusterEntry} sends to other nodes. */
        Object says() {
            return cluster != null
                    ? cluster
                    : keeping != null ? null : bootstrap().greeting();
        }
    }

    /** @param links the message on the way from each node to each other node, or null */
    private record State(List<Member> members, List<Object> links, int losses, int crashes, int founded) {
        State with(int node, Member member) {
            List<Member> changed = new ArrayList<>(members);
            changed.set(node - 1, member);
            return new State(changed, links, losses, crashes, founded);
        }

        State sent(int from, int to, Object message) {
            List<Object> changed = new ArrayList<>(links);
            changed.set(link(from, to), message);
            return new State(members, changed, losses, crashes, founded);
        }

        static int link(int from, int to) {
            return (from - 1) * NODES + to - 1;
        }

        Member member(int node) {
            return members.get(node - 1);
        }

        Object onItsWay(int from, int to) {
            return links.get(link(from, to));
        }
    }

    private static State beginning() {
        List<Object> links = new ArrayList<>();
        for (int i = 0; i < NODES * NODES; i++) {
            links.add(null);
        }
        return new State(ALL.stream().map(node -> Member.begun(node, 1)).toList(), links, 0, 0, 0);
    }

    /** Returns all states that can follow without a failure. */
    private static List<State> steps(State state) {
        List<State> next = new ArrayList<>();
        for (int node : ALL) {
            Member member = state.member(node);
            if (member.keeping() != null) {
                next.add(state.with(node, new Member(member.server(), member.keeping(), null, 0, new TreeMap<>())));
            } else if (member.cluster() == null) {
                member.bootstrap().found(() -> 2L * state.founded()).ifPresent(found -> {
                    State with = state.with(node, member.keeps(found));
                    next.add(
                            new State(with.members(), with.links(), with.losses(), with.crashes(), with.founded() + 1));
                });
            }
            for (int other : ALL) {
                if (other != node) {
                    if (state.onItsWay(node, other) == null && member.says() != null) {
                        next.add(state.sent(node, other, member.says()));
                    } else if (state.onItsWay(node, other) != null) {
                        next.add(delivered(state, node, other));
                    }
                }
            }
        }
        return next;
    }

    /** Delivers a message in the way {@link ClusterEntry} does. */
    private static State delivered(State state, int from, int to) {
        Object message = state.onItsWay(from, to);
        State after = state.sent(from, to, null);
        Member member = state.member(to);
        if (member.cluster() != null) {
            return after;
        } else if (message instanceof NewNode heard) {
            return after.with(to, member.onNewNode(from, heard));
        }
        boolean joins = member.keeping() == null && member.bootstrap().joins(from);
        return joins ? after.with(to, member.keeps((Cluster) message)) : after;
    }

    private static List<State> failures(State state, int lossesMax, int crashesMax) {
        List<State> next = new ArrayList<>();
        for (int node : ALL) {
            for (int other : ALL) {
                if (other != node) {
                    State cut = state.sent(node, other, null);
                    next.add(
                            state.member(node).cluster() == null
                                    ? cut.with(node, state.member(node).lost(other))
                                    : cut);
                }
            }
            State gone = state;
            for (int other : ALL) {
                gone = gone.sent(other, node, null); // its own messages may still arrive
            }
            if (state.losses() < lossesMax) {
                State begun = gone.with(node, Member.begun(node, 2 + state.losses()));
                next.add(new State(
                        begun.members(), begun.links(), state.losses() + 1, state.crashes(), state.founded()));
            }
            if (state.crashes() < crashesMax) {
                State again = gone.with(node, state.member(node).restarted());
                next.add(new State(
                        again.members(), again.links(), state.losses(), state.crashes() + 1, state.founded()));
            }
        }
        return next;
    }

    private static void check(State state) {
        List<Cluster> clusters = state.members().stream()
                .map(Member::cluster)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        assertThat(clusters).as("the clusters in %s", state).hasSizeLessThan(2);
        for (Cluster cluster : clusters) {
            assertThat(cluster.founders().keySet()).isEqualTo(ALL);
            long gone = state.members().stream()
                    .filter(member -> !cluster.founders().containsValue(member.server()))
                    .count();
            assertThat(gone).as("founders without their disks in %s", state).isLessThanOrEqualTo(state.losses());
        }
    }

    private static boolean isDone(State state) {
        return state.members().stream().allMatch(member -> member.cluster() != null);
    }

    /**
     * Visits all states that can follow, and checks each of them. From every state, it must still be possible that all
     * nodes join one cluster.
     */
    private static int explore(int lossesMax, int crashesMax) {
        Map<State, Integer> numbers = new HashMap<>();
        List<State> states = new ArrayList<>();
        List<List<Integer>> before = new ArrayList<>();
        numbers.put(beginning(), 0);
        states.add(beginning());
        before.add(new ArrayList<>());
        for (int i = 0; i < states.size(); i++) {
            State state = states.get(i);
            check(state);
            List<State> steps = steps(state);
            List<State> next = new ArrayList<>(steps);
            next.addAll(failures(state, lossesMax, crashesMax));
            for (int j = 0; j < next.size(); j++) {
                Integer number = numbers.putIfAbsent(next.get(j), states.size());
                if (number == null) {
                    number = states.size();
                    states.add(next.get(j));
                    before.add(new ArrayList<>(2));
                }
                if (j < steps.size()) {
                    before.get(number).add(i);
                }
            }
            assertThat(states).hasSizeLessThan(STATES_MAX);
        }
        ArrayDeque<Integer> work = new ArrayDeque<>();
        boolean[] reaches = new boolean[states.size()];
        for (int i = 0; i < reaches.length; i++) {
            reaches[i] = isDone(states.get(i));
            if (reaches[i]) {
                work.add(i);
            }
        }
        while (!work.isEmpty()) {
            for (int earlier : before.get(work.poll())) {
                if (!reaches[earlier]) {
                    reaches[earlier] = true;
                    work.add(earlier);
                }
            }
        }
        for (int i = 0; i < reaches.length; i++) {
            assertThat(reaches[i])
                    .as("whether a cluster can begin in %s", states.get(i))
                    .isTrue();
        }
        return states.size();
    }

    @Tag("long")
    @Test
    void lostMessagesNeverMakeTwoClusters() {
        assertThat(explore(0, 1)).isGreaterThan(1_000);
    }

    @Tag("long")
    @Test
    void oneLostDiskNeverMakesASecondCluster() {
        assertThat(explore(1, 0)).isGreaterThan(1_000);
    }

    @Test
    void theFounderSaysForWhichNodesItWaits() {
        ClusterBootstrap bootstrap = new ClusterBootstrap(RING, 1, true);
        assertThat(bootstrap.missing()).containsExactly(2, 3);
        bootstrap.onNewNode(2, new NewNode(2, 1));
        bootstrap.onNewNode(3, new NewNode(3, HardState.NOBODY));
        assertThat(bootstrap.missing()).as("node 3 does not follow yet").containsExactly(3);
        assertThat(bootstrap.found(() -> 4)).isEmpty();
        bootstrap.onNewNode(3, new NewNode(3, 1));
        assertThat(bootstrap.found(() -> 4)).contains(new Cluster(5, new TreeMap<>(Map.of(1, 1L, 2, 2L, 3, 3L)), RING));
        bootstrap.lost(2);
        assertThat(bootstrap.missing()).containsExactly(2);
        assertThat(new ClusterBootstrap(RING, 2, true).missing())
                .as("the node founds no cluster")
                .isEqualTo(Set.of());
    }

    /** If the node joined another cluster, the founder could at the same time begin a new cluster with this node. */
    @Test
    void aFollowerOfAFounderJoinsNoOtherCluster() {
        ClusterBootstrap bootstrap = new ClusterBootstrap(RING, 2, true);
        assertThat(bootstrap.joins(3)).isTrue();
        bootstrap.onNewNode(1, new NewNode(1, 1));
        assertThat(bootstrap.joins(3)).isFalse();
        assertThat(bootstrap.joins(1)).isTrue();
        bootstrap.lost(1);
        assertThat(bootstrap.joins(3)).isTrue();
    }

    private static final RingRecord ALONE = new ClusterOptions()
            .changed(options -> {
                options.nodes = 1;
                options.replicas = 1;
            })
            .ringRecord();

    @Test
    void aSingleNodeFoundsItsClusterAlone() {
        assertThat(new ClusterBootstrap(ALONE, 1, true).found(() -> 8)).isPresent();
    }

    /**
     * A later ring means that the cluster exists already, even if the file names only this node. If the node has lost
     * its disk, it must join this cluster, and not begin a new one.
     */
    @Test
    void aNodeWithTheFileOfALaterRingJoinsACluster() {
        RingRecord later = new RingRecord(2, ALONE.partitions(), 1, 128, 1.25, ALONE.nodes());
        ClusterBootstrap bootstrap = new ClusterBootstrap(later, 1, true);
        assertThat(bootstrap.found(() -> 8)).isEmpty();
        assertThat(bootstrap.joins(7)).isTrue();
    }

    /**
     * The file that names its cluster was damaged. The cluster may still exist, so the node must not begin a new one.
     */
    @Test
    void aNodeThatForgotItsClusterFoundsNone() {
        ClusterBootstrap forgetful = new ClusterBootstrap(RING, 2, false);
        ClusterBootstrap founder = new ClusterBootstrap(RING, 1, true);
        forgetful.onNewNode(1, founder.greeting());
        founder.onNewNode(2, forgetful.greeting());
        founder.onNewNode(3, new NewNode(3, 1));
        assertThat(founder.missing()).containsExactly(2);
        assertThat(new ClusterBootstrap(ALONE, 1, false).found(() -> 8)).isEmpty();
        assertThat(forgetful.joins(3)).isTrue();
    }
}
