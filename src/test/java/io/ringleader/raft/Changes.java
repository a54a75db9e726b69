package io.ringleader.raft;

import io.ringleader.lab.script.NodeEvents;
import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.RaftNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Makes random changes to a cluster: creates replicas, changes the voters, and destroys nodes with their disks. A
 * leader may receive the report of a replica when it is no longer true. A node is destroyed only if each configuration
 * keeps a majority of its replicas.
 */
final class Changes {
    private static final int NODES_MAX = 7;
    private static final int VOTERS_MAX = 5;

    private final RaftCluster cluster;
    private final Random random;
    private final double rate;
    private final Consumer<RandomSchedule.Seen> counter;
    /** Reports of replicas that no node has received yet. */
    private final List<ReplicaStatus> told = new ArrayList<>();

    private final Set<Configuration> seen = new HashSet<>();
    private int lastId;
    /** The voters that {@link #complete} chooses. */
    private List<Long> goal = List.of();

    Changes(RaftCluster cluster, Random random, double rate, Consumer<RandomSchedule.Seen> counter) {
        this.cluster = cluster;
        this.random = random;
        this.rate = rate;
        this.counter = counter;
        lastId = cluster.nodes().size();
        cluster.watch(new Sightings());
    }

    /** Makes a random change, or does nothing and returns false. */
    boolean step() {
        for (RaftNode leader : cluster.leaders()) {
            Raft raft = leader.raft();
            boolean isUncommitted = !raft.configuration().equals(raft.configurationAt(raft.commitIndex()));
            if (isUncommitted && random.nextInt(50) == 0) {
                cluster.isolate(leader.id); // so that the next leader may take the change back
            }
        }
        if (random.nextDouble() >= rate) {
            return false;
        }
        switch (random.nextInt(6)) {
            case 0 -> create();
            case 1 -> destroy(any(cluster.nodes()));
            case 2 -> cluster.up().forEach(node -> told.add(node.raft().status()));
            case 3 -> tell();
            default -> cluster.leaders().stream().findAny().ifPresent(leader -> change(leader, someServers()));
        }
        return true;
    }

    private void create() {
        if (cluster.nodes().size() < NODES_MAX) {
            cluster.create(++lastId);
        }
    }

    /**
     * Destroys the node and its disk. Does nothing if a configuration in any log would lose its majority, because then
     * the group could stop for good.
     */
    private void destroy(RaftNode node) {
        boolean isBearable = cluster.nodes().stream()
                .flatMap(other -> configurations(other).stream())
                .filter(configuration -> !configuration.equals(Configuration.NONE))
                .allMatch(configuration ->
                        configuration.isMajority(server -> server != node.id && cluster.node(server) != null));
        if (isBearable && cluster.nodes().size() > 1) {
            counter.accept(RandomSchedule.Seen.DISK_LOST);
            cluster.destroy(node.id);
        }
    }

    private static List<Configuration> configurations(RaftNode node) {
        List<Configuration> found = new ArrayList<>(List.of(node.disk.created().configuration()));
        for (Entry entry : node.disk.entries()) {
            if (entry.type() == EntryType.CONFIGURATION) {
                found.add(Configuration.decode(entry.bytes(), entry.offset(), entry.length()));
            }
        }
        if (node.isUp()) {
            found.add(node.raft().configuration());
            found.add(node.raft().configurationAt(node.raft().snapshot().index()));
        }
        return found;
    }

    private void tell() {
        List<RaftNode> up = cluster.up();
        if (!told.isEmpty() && !up.isEmpty()) {
            ReplicaStatus status = told.remove(random.nextInt(told.size()));
            cluster.report(any(up).id, status);
        }
    }

    private List<Long> someServers() {
        List<Long> servers = new ArrayList<>();
        cluster.nodes().forEach(node -> servers.add((long) node.id));
        Collections.shuffle(servers, random);
        return List.copyOf(servers.subList(0, 1 + random.nextInt(Math.min(VOTERS_MAX, servers.size()))));
    }

    /**
     * Asks the leader to change the voters. As in a real cluster, each new voter must first report its replica to the
     * leader.
     */
    private void change(RaftNode leader, List<Long> voters) {
        for (long server : voters) {
            RaftNode node = cluster.node(server);
            boolean isNew = !leader.raft().configuration().names(server);
            if (isNew
                    && (node == null
                            || !node.isUp()
                            || !cluster.report(leader.id, node.raft().status()))) {
                return;
            }
        }
        cluster.changeVoters(leader.id, voters.stream().map(Long::intValue).toList());
    }

    /**
     * Chooses some voters, lets the leader change the group to them, and removes all other replicas. The schedule calls
     * this after the faults have stopped, until it returns true.
     */
    boolean complete() {
        if (rate == 0) {
            return true;
        }
        goal = goal.stream().allMatch(server -> cluster.node(server) != null) && !goal.isEmpty() ? goal : someServers();
        for (RaftNode leader : new ArrayList<>(cluster.leaders())) {
            change(leader, goal);
            for (RaftNode other : new ArrayList<>(cluster.up())) {
                // The leader removes a replica only after it has received a report of this replica.
                if (leader.isUp() && other.isUp() && !goal.contains((long) other.id)) {
                    cluster.report(leader.id, other.raft().status(), !isSettled(leader));
                }
            }
        }
        return cluster.nodes().size() == goal.size()
                && cluster.leaders().stream().anyMatch(this::isSettled);
    }

    private boolean isSettled(RaftNode leader) {
        return !leader.raft().isChanging()
                && Set.copyOf(leader.raft().configuration().voters()).equals(Set.copyOf(goal));
    }

    @Override
    public String toString() {
        return "The goal is " + goal + ".";
    }

    private RaftNode any(Collection<RaftNode> nodes) {
        return List.copyOf(nodes).get(random.nextInt(nodes.size()));
    }

    private final class Sightings implements NodeEvents {
        @Override
        public void written(RaftNode node, Durable durable) {
            if (durable instanceof Entry entry && entry.index() <= node.disk.lastIndex()) {
                boolean takesBack = node.disk.entries().stream()
                        .anyMatch(old -> old.index() >= entry.index() && old.type() == EntryType.CONFIGURATION);
                if (takesBack) {
                    counter.accept(RandomSchedule.Seen.CHANGE_TAKEN_BACK);
                }
            }
        }

        @Override
        public void applied(RaftNode node, Entry entry) {
            if (entry.type() != EntryType.CONFIGURATION) {
                return;
            }
            Configuration next = Configuration.decode(entry.bytes(), entry.offset(), entry.length());
            if (!next.isJoint() && seen.add(next)) {
                counter.accept(RandomSchedule.Seen.VOTERS_CHANGED);
                boolean isOthers = node.disk.entries().stream()
                        .anyMatch(before -> before.type() == EntryType.CONFIGURATION
                                && before.index() < entry.index()
                                && before.term() < entry.term());
                if (isOthers) {
                    counter.accept(RandomSchedule.Seen.CHANGE_COMPLETED_BY_ANOTHER_LEADER);
                }
            }
        }
    }
}
