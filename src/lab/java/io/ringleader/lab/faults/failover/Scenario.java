package io.ringleader.lab.faults.failover;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.faults.namespaces.Fault;
import io.ringleader.lab.faults.namespaces.Link;
import io.ringleader.lab.faults.namespaces.NamespaceCluster.Feature;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A fault or a change of the ring, whose effects on clients are measured.
 *
 * @param members the number of nodes that have the data at first. The other nodes only serve clients
 * @param replicas the number of replicas of each partition at first
 * @param fillMiB the amount of data before the fault
 * @param goal the allowed effects on clients of nodes that are up and connected to a majority
 * @param proxiedReads the value of {@code cluster.reads} if all clients use proxies; empty if they use the nodes
 */
record Scenario(
        String name,
        int nodes,
        int members,
        int replicas,
        Set<Feature> features,
        int fillMiB,
        Goal goal,
        Course course,
        Optional<ReadPolicy.Mode> proxiedReads) {
    Scenario(
            String name,
            int nodes,
            int members,
            int replicas,
            Set<Feature> features,
            int fillMiB,
            Goal goal,
            Course course) {
        this(name, nodes, members, replicas, features, fillMiB, goal, course, Optional.empty());
    }

    Scenario(String name, int nodes, Set<Feature> features, int fillMiB, Goal goal, Course course) {
        this(name, nodes, nodes, nodes, features, fillMiB, goal, course);
    }

    Scenario(String name, int nodes, Goal goal, Course course) {
        this(name, nodes, Set.of(), 0, goal, course);
    }

    /**
     * @param gapMillis the longest time without an answer for 99 % of the clients, or 0 for no goal
     * @param aboveNothing whether {@code gapMillis} is added to the longest time in the scenario without a fault
     * @param ratePercent the lowest rate of successes, compared with the rate before the fault, or 0 for no goal
     */
    record Goal(long gapMillis, boolean aboveNothing, boolean noErrors, boolean stableTerms, int ratePercent) {
        static final Goal NONE = new Goal(0, false, false);
        static final Goal OF_KILL = new Goal(100, true, true, false, 0);
        static final Goal OF_POLITE_STOP = new Goal(50, true, true, false, 0);

        Goal(long gapMillis, boolean noErrors, boolean stableTerms) {
            this(gapMillis, false, noErrors, stableTerms, 0);
        }
    }

    interface Course {
        void run(Stage stage) throws IOException;
    }

    static final String NOTHING = "nothing";

    private static final int LOSS_PERCENT = 5;
    private static final int GIB_IN_MIB = 1024;

    static List<Scenario> faults() {
        List<Scenario> all = new ArrayList<>(processes());
        all.addAll(restartsAndDisks());
        all.addAll(oneMachine());
        all.addAll(slowness());
        all.addAll(links());
        all.add(new Scenario("two of five nodes killed (-9) and started again", 5, Goal.OF_KILL, stage -> {
            int leader = stage.leader();
            int other = stage.cluster().others(leader).get(0);
            stage.during(List.of(new Fault.Killed(leader), new Fault.Killed(other)), List.of(leader, other));
        }));
        all.add(new Scenario(
                "bridge with three replicas on five nodes",
                5,
                5,
                3,
                Set.of(),
                0,
                new Goal(0, true, true),
                stage -> stage.during(Fault.split(Set.of(1, 2), Set.of(4, 5)), List.of())));
        return all;
    }

    /** The failures of one node, with all clients behind proxies, for each value of {@code cluster.reads}. */
    static List<Scenario> behindProxies() {
        List<Scenario> faults = new ArrayList<>(processes());
        faults.add(leaderCutOff());
        return Stream.of(ReadPolicy.Mode.INDEX, ReadPolicy.Mode.LOCAL, ReadPolicy.Mode.LEASE)
                .flatMap(reads -> faults.stream().map(fault -> fault.behindProxies(reads)))
                .toList();
    }

    private Scenario behindProxies(ReadPolicy.Mode reads) {
        // With leases, clients must also wait until the leases of the failed node have ended.
        Goal proxied = reads == ReadPolicy.Mode.INDEX ? goal : new Goal(1500, true, goal.stableTerms());
        return new Scenario(name, nodes, members, replicas, features, fillMiB, proxied, course, Optional.of(reads));
    }

    private static List<Scenario> processes() {
        return List.of(
                new Scenario(NOTHING, 3, new Goal(0, true, false), Stage::nothing),
                new Scenario("leader killed (-9) and started again", 3, Goal.OF_KILL, stage -> {
                    int leader = stage.leader();
                    stage.during(new Fault.Killed(leader), List.of(leader));
                }),
                new Scenario("leader paused (SIGSTOP)", 3, new Goal(1500, true, false), stage -> {
                    int leader = stage.leader();
                    stage.during(new Fault.Paused(leader), List.of(leader));
                }),
                new Scenario("leader stopped politely and started again", 3, Goal.OF_POLITE_STOP, stage -> {
                    int leader = stage.leader();
                    stage.during(new Fault.Stopped(leader), List.of(leader));
                }));
    }

    private static List<Scenario> restartsAndDisks() {
        return List.of(
                new Scenario("rolling restart of all nodes", 3, Goal.OF_POLITE_STOP, stage -> {
                    for (int node : stage.cluster().ids()) {
                        stage.briefly(new Fault.Stopped(node), List.of(node));
                    }
                }),
                new Scenario(
                        "leader's disk is full",
                        3,
                        Set.of(Feature.OWN_DISKS),
                        0,
                        new Goal(1500, true, true),
                        stage -> stage.during(new Fault.FullDisk(stage.leader()), List.of())),
                new Scenario(
                        "leader's disk stands still",
                        3,
                        Set.of(Feature.OWN_DISKS),
                        0,
                        new Goal(1500, true, true),
                        stage -> stage.during(new Fault.StalledDisk(stage.leader()), List.of())));
    }

    /** All nodes have the same IP address, so one node leads all partitions. */
    private static List<Scenario> oneMachine() {
        Set<Feature> features = Set.of(Feature.ONE_MACHINE, Feature.OWN_DISKS);
        return List.of(
                new Scenario("leader of all killed (-9)", 3, features, 0, Goal.OF_KILL, stage -> {
                    int leader = stage.leader();
                    stage.during(new Fault.Killed(leader), List.of(leader));
                }),
                new Scenario("leader of all paused (SIGSTOP)", 3, features, 0, new Goal(1500, true, false), stage -> {
                    int leader = stage.leader();
                    stage.during(new Fault.Paused(leader), List.of(leader));
                }),
                new Scenario(
                        "disk of the leader of all stands still",
                        3,
                        features,
                        0,
                        new Goal(1500, true, true),
                        stage -> stage.during(new Fault.StalledDisk(stage.leader()), List.of())),
                new Scenario(
                        "disk of its first follower stands still",
                        3,
                        features,
                        0,
                        new Goal(1500, true, true),
                        stage -> stage.during(
                                new Fault.StalledDisk(
                                        stage.cluster().others(stage.leader()).get(0)),
                                List.of())));
    }

    /** A cluster with little processor time or slow links must get slow, but continue to serve. */
    private static List<Scenario> slowness() {
        Goal goal = new Goal(10_000, false, false);
        return List.of(
                new Scenario("slow nodes: all run for 30 ms, and stop for up to 800 ms", 3, goal, stage -> {
                    List<Fault> starved = stage.cluster().ids().stream()
                            .<Fault>map(node -> new Fault.Starved(node, 30, 800))
                            .toList();
                    stage.slowly(starved, List.of());
                }),
                new Scenario(
                        "slow links: 300 ms each way, and the leader of all is killed",
                        3,
                        Set.of(Feature.RELAYS),
                        0,
                        goal,
                        stage -> {
                            int leader = stage.leader();
                            stage.slowly(List.of(new Fault.SlowLinks(300), new Fault.Killed(leader)), List.of(leader));
                        }));
    }

    private static Scenario leaderCutOff() {
        return new Scenario("leader cut off from its peers", 3, new Goal(1500, true, true), stage -> {
            int leader = stage.leader();
            stage.during(Fault.split(List.of(leader), stage.cluster().others(leader)), List.of(leader));
        });
    }

    private static List<Scenario> links() {
        return List.of(
                leaderCutOff(),
                new Scenario("leader hears nobody (one way)", 3, new Goal(0, false, true), stage -> {
                    int leader = stage.leader();
                    stage.during(Fault.oneWay(stage.cluster().others(leader), List.of(leader)), List.of(leader));
                }),
                new Scenario("leader is heard by nobody (one way)", 3, new Goal(0, false, true), stage -> {
                    int leader = stage.leader();
                    stage.during(Fault.oneWay(List.of(leader), stage.cluster().others(leader)), List.of(leader));
                }),
                new Scenario(
                        "leader and one other cut apart, the third hears both",
                        3,
                        new Goal(1500, true, true),
                        stage -> {
                            int leader = stage.leader();
                            stage.during(
                                    Fault.partial(
                                            leader,
                                            stage.cluster().others(leader).get(0)),
                                    List.of());
                        }),
                new Scenario("every link loses " + LOSS_PERCENT + " % of packets", 3, Goal.NONE, stage -> {
                    List<Integer> ids = stage.cluster().ids();
                    stage.during(new Fault.Loss(Link.oneWay(ids, ids), LOSS_PERCENT), List.of());
                }),
                new Scenario(
                        "halves: two nodes and three",
                        5,
                        new Goal(0, false, true),
                        stage -> stage.during(Fault.split(Set.of(1, 2), Set.of(3, 4, 5)), List.of(1, 2))),
                new Scenario(
                        "bridge: two and two, the fifth hears all",
                        5,
                        new Goal(0, false, true),
                        stage -> stage.during(Fault.split(Set.of(1, 2), Set.of(4, 5)), List.of())));
    }

    /**
     * A GiB or more is copied while the clients work: half of it to each of two or three nodes, or all of it to one.
     */
    static List<Scenario> rings() {
        Goal goal = new Goal(1500, false, true, false, 60);
        return List.of(
                new Scenario(
                        "three replicas instead of five, then five again, 1 GiB copied",
                        5,
                        Set.of(),
                        GIB_IN_MIB / 2,
                        goal,
                        stage -> {
                            stage.changeReplicas(3);
                            stage.changeReplicas(5);
                        }),
                new Scenario(
                        "two of five nodes leave, and come back, 1 GiB copied",
                        5,
                        Set.of(),
                        GIB_IN_MIB / 2,
                        goal,
                        stage -> {
                            stage.changeNodes(Set.of(3, 4, 5), 3);
                            stage.changeNodes(Set.of(1, 2, 3, 4, 5), 3);
                            stage.changeReplicas(5);
                        }),
                new Scenario(
                        "three nodes, then five, four, and three others, 1.5 GiB copied",
                        6,
                        3,
                        3,
                        Set.of(),
                        GIB_IN_MIB / 2,
                        goal,
                        stage -> {
                            stage.changeNodes(Set.of(1, 2, 3, 4, 5), 3);
                            stage.changeNodes(Set.of(3, 4, 5, 6), 3);
                            stage.changeNodes(Set.of(4, 5, 6), 3);
                        }),
                new Scenario(
                        "machine replaced: same id, new address, empty disk, 1 GiB copied",
                        3,
                        Set.of(),
                        GIB_IN_MIB,
                        goal,
                        stage -> stage.replaceMachine(stage.leader())));
    }

    /** The full name, by which {@code --only} chooses scenarios. It is also the first cell of a row. */
    @Override
    public String toString() {
        return proxiedReads.map(reads -> "proxies, " + reads.word() + ": ").orElse("") + name;
    }
}
