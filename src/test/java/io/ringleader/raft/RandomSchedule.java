package io.ringleader.raft;

import io.ringleader.lab.script.NodeEvents;
import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.RaftNode;
import io.ringleader.lab.script.Settings;
import io.ringleader.lab.spec.TraceValidator;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A cluster with random events and faults that all follow from one seed. At first any fault may happen, and the
 * schedule checks safety only. Then the faults stop, and the cluster must make progress within a limited time.
 */
public final class RandomSchedule {
    /**
     * The faults and outcomes that a test counts. Each of them must happen in at least one schedule, otherwise it would
     * not be tested.
     */
    enum Seen {
        ELECTED,
        STEPPED_DOWN,
        TWO_LEADERS,
        COMMITTED,
        TRUNCATED,
        SNAPSHOT_RESTORED,
        SNAPSHOT_WITHIN_A_CONFLICTING_TAIL,
        READ_SERVED,
        READ_SERVED_BY_FOLLOWER,
        READ_SERVED_BY_LEASE,
        READ_REFUSED,
        HANDED_OVER,
        CRASH_LOST_WRITES,
        COMMITTED_BEFORE_OWN_DISK,
        DISK_LOST,
        VOTERS_CHANGED,
        CHANGE_TAKEN_BACK,
        CHANGE_COMPLETED_BY_ANOTHER_LEADER,
        REMOVED
    }

    private static final long STEP = 20 * Settings.MILLI;
    private static final long LIVENESS_LIMIT = 60_000 * Settings.MILLI;

    private final Random random;
    private final RaftCluster cluster;
    private final Map<Seen, Integer> seen = new EnumMap<>(Seen.class);
    private final double lossRate;
    private final double duplicateRate;
    private final double faultRate;
    private final boolean reorders;
    private final int disksThatWait;
    /**
     * Whether leaders fail soon after their election, as in Figure 8 of the Raft paper. Often such a leader has not
     * committed an entry of its own yet.
     */
    private final boolean shortReigns;

    private final SortedMap<Integer, Integer> stepsUntilFall = new TreeMap<>();
    private int proposals;
    private final Set<Integer> paused = new HashSet<>();
    private final Set<Long> servedReads = new HashSet<>();
    private final Set<Long> refusedReads = new HashSet<>();
    /** The last read of each node. */
    private List<Long> lastReads = List.of();

    private final Changes changes;
    /** Null in schedules that do not cut off a leader on purpose. */
    private final StrandedLeader stranded;

    /** Runs the schedule of this seed, for {@code make mutants}. */
    public static void run(long seed) {
        new RandomSchedule(seed).runEvents(2_000);
    }

    RandomSchedule(long seed) {
        random = new Random(seed);
        int size = 1 + random.nextInt(5);
        Settings settings = new Settings()
                .seed(seed)
                .maxAppendBytes(random.nextBoolean() ? 150 : 1 << 20)
                .maxInflight(1 + random.nextInt(4), 1 << 20)
                .maxUncommittedBytes(1_000)
                .retainBytes(random.nextInt(4) * 100L)
                .logMemoryBytes(random.nextInt(3) * 150L);
        if (seed % 2 == 0) {
            settings.leases();
        }
        lossRate = random.nextInt(3) * 0.1;
        duplicateRate = random.nextInt(3) * 0.1;
        faultRate = random.nextInt(4) * 0.02;
        reorders = random.nextBoolean();
        shortReigns = random.nextInt(3) == 0;
        disksThatWait = shortReigns ? 0 : random.nextInt(size + 1);
        cluster = new RaftCluster(size, settings);
        cluster.watch(new Sightings());
        for (int id = 1; id <= disksThatWait; id++) {
            cluster.node(id).diskIsAutomatic(false);
            cluster.node(id).chunksWait(true);
        }
        changes = new Changes(cluster, random, random.nextInt(3) * 0.01, this::count);
        // The StrandedLeader has its own random numbers, so that the rest of the schedule stays the same.
        stranded = size > 2 && seed % 4 == 0 ? new StrandedLeader(cluster, new Random(seed)) : null;
        cluster.startAll();
    }

    Map<Seen, Integer> seen() {
        return seen;
    }

    TraceValidator validator() {
        return cluster.validator;
    }

    void runEvents(int events) {
        for (int i = 0; i < events; i++) {
            step();
            if (cluster.leaders().size() > 1) {
                count(Seen.TWO_LEADERS);
                temptOldLeaders();
            }
        }
        heal();
        mustMakeProgress();
        if (cluster.leaders().size() == 1 && cluster.nodes().size() > 2) {
            new OutlivedLeader(cluster, random, cluster.leaders().get(0), this::read).run(STEP);
        }
    }

    /**
     * Called while there is more than one leader. Asks all of them for reads. The old leaders do not know of the newest
     * leader, and must not serve these reads.
     */
    private void temptOldLeaders() {
        if (random.nextInt(4) == 0) {
            new ArrayList<>(cluster.leaders()).forEach(this::read);
        }
    }

    private void step() {
        if (shortReigns) {
            reign();
        }
        if (stranded != null) {
            stranded.step();
        }
        int dice = random.nextInt(100);
        if (random.nextDouble() < faultRate) {
            fault();
        } else if (changes.step()) {
            return;
        } else if (dice < 60) {
            network();
        } else if (dice < 75) {
            pass();
        } else if (dice < 85) {
            withAny(node -> cluster.propose(node.id, "p" + ++proposals));
        } else if (dice < 90) {
            withAny(this::read);
        } else if (dice < 97) {
            int id = anyId();
            if (cluster.node(id).isUp()) {
                cluster.completeDisk(id, 1 + random.nextInt(5));
                cluster.storeWaitingChunk(id);
            }
        } else if (dice < 98) {
            withAny(node -> cluster.snapshot(node.id));
        } else {
            withAny(node -> transfer(node));
        }
    }

    private void reign() {
        stepsUntilFall.keySet().removeIf(id -> cluster.node(id) == null);
        stepsUntilFall.replaceAll((id, steps) -> steps - 1);
        while (!stepsUntilFall.isEmpty() && stepsUntilFall.containsValue(0)) {
            int fallen = stepsUntilFall.keySet().stream()
                    .filter(id -> stepsUntilFall.get(id) == 0)
                    .findFirst()
                    .orElseThrow();
            stepsUntilFall.remove(fallen);
            if (random.nextBoolean()) {
                crash(fallen);
            } else {
                isolateOrCut(fallen);
                for (int i = random.nextInt(4); i > 0 && cluster.node(fallen).isUp(); i--) {
                    cluster.propose(fallen, "p" + ++proposals);
                }
            }
        }
        if (random.nextInt(30) == 0) {
            cluster.nodes().stream().filter(node -> !node.isUp()).findAny().ifPresent(node -> cluster.start(node.id));
        }
        if (random.nextInt(60) == 0) {
            // Take snapshots before the links are healed. So a node that returns with conflicting entries needs entries
            // that the leader has compacted.
            new ArrayList<>(cluster.leaders()).forEach(node -> cluster.snapshot(node.id));
            cluster.network.healAll();
        }
    }

    /** Moves the clock. Either all nodes notice it, or only some of them. */
    private void pass() {
        cluster.advance(random.nextInt(shortReigns ? 3 : 8) == 0 ? STEP * 20 : STEP);
        boolean all = random.nextInt(4) > 0;
        for (RaftNode node : cluster.up()) {
            if (!paused.contains(node.id) && (all || random.nextBoolean())) {
                cluster.tick(node.id);
            }
        }
    }

    private void network() {
        List<Message> deliverable = cluster.network.deliverable();
        if (deliverable.isEmpty()) {
            return;
        }
        Message message = deliverable.get(reorders ? random.nextInt(deliverable.size()) : 0);
        if (random.nextDouble() < lossRate) {
            cluster.network.inFlight().remove(message);
            return;
        }
        cluster.deliver(message);
        if (random.nextDouble() < duplicateRate) {
            cluster.network.send(message);
        }
    }

    private void fault() {
        int node = anyId();
        switch (random.nextInt(8)) {
            case 0 -> crash(node);
            case 1, 2 ->
                cluster.nodes().stream()
                        .filter(other -> !other.isUp())
                        .findFirst()
                        .ifPresent(other -> cluster.start(other.id));
            case 3 -> isolateOrCut(node);
            case 4 -> {
                cluster.network.healAll();
                paused.clear();
            }
            case 5 -> clog(node);
            case 6 -> pause();
            default -> {
                int other = anyId();
                if (other != node) {
                    cluster.reconnect(node, other);
                }
            }
        }
    }

    private void crash(int id) {
        if (cluster.node(id).isUp()) {
            if (cluster.node(id).disk.hasPendingWrites()) {
                count(Seen.CRASH_LOST_WRITES);
            }
            cluster.crash(id, random.nextInt(3));
        }
    }

    /** Cuts most links of a node, in one direction or in both. */
    private void isolateOrCut(int node) {
        boolean out = random.nextBoolean();
        boolean in = !out || random.nextBoolean();
        for (RaftNode other : cluster.nodes()) {
            if (other.id != node && random.nextInt(3) > 0) {
                if (out) {
                    cluster.network.cut(node, other.id);
                }
                if (in) {
                    cluster.network.cut(other.id, node);
                }
            }
        }
    }

    /** Delays all messages from a node, or all messages to it. */
    private void clog(int node) {
        boolean out = random.nextBoolean();
        for (RaftNode other : cluster.nodes()) {
            if (other.id != node) {
                cluster.network.clog(out ? node : other.id, out ? other.id : node);
            }
        }
    }

    /**
     * Pauses a node, preferably a leader. Until the network is healed, the node receives no messages and does not
     * notice the time. Clients still reach it, so an old leader could answer them.
     */
    private void pause() {
        withAny(node -> {
            paused.add(node.id);
            for (RaftNode other : cluster.nodes()) {
                cluster.network.clog(other.id, node.id);
            }
        });
    }

    private void read(RaftNode node) {
        boolean leads = node.isLeader() && cluster.nodes().size() > 1;
        if (servedReads.contains(cluster.read(node.id)) && leads) {
            count(Seen.READ_SERVED_BY_LEASE);
        }
    }

    private void transfer(RaftNode node) {
        int target = anyId();
        if (cluster.transfer(node.id, target)) {
            count(Seen.HANDED_OVER);
            node.raft().abortTransferTo(anyId()); // a report that a process has ended may be wrong
        }
    }

    private void withAny(Consumer<RaftNode> action) {
        List<RaftNode> leaders = cluster.leaders();
        List<RaftNode> candidates = random.nextInt(4) > 0 && !leaders.isEmpty() ? leaders : cluster.up();
        if (!candidates.isEmpty()) {
            action.accept(candidates.get(random.nextInt(candidates.size())));
        }
    }

    private int anyId() {
        List<RaftNode> nodes = List.copyOf(cluster.nodes());
        return nodes.get(random.nextInt(nodes.size())).id;
    }

    // ---- liveness

    private void heal() {
        cluster.network.healAll();
        cluster.startAll();
        for (RaftNode node : cluster.nodes()) {
            node.diskIsAutomatic(true);
            node.chunksWait(false);
            cluster.completeDisk(node.id, Integer.MAX_VALUE);
        }
    }

    private void mustMakeProgress() {
        long limit = cluster.now() + LIVENESS_LIMIT;
        long marker = -1;
        while (cluster.now() < limit) {
            cluster.tickAll(STEP);
            cluster.settle();
            boolean isDone = changes.complete();
            if (!isDone) {
                marker = -1;
            } else if (marker < 0) {
                marker = proposeToAnyLeader();
            } else if (allHaveApplied(marker) && servedReads.containsAll(lastReads)) {
                return;
            } else if (lastReads.stream().anyMatch(refusedReads::contains) || lost(marker)) {
                marker = -1;
            }
        }
        throw new InvariantViolation("No progress within " + LIVENESS_LIMIT / Settings.MILLI
                + " ms after the faults stopped. " + changes
                + cluster.up().stream()
                        .map(node -> "\nnode " + node.id + ", applied " + node.appliedIndex() + ": "
                                + node.raft().describe(cluster.now()))
                        .collect(Collectors.joining()));
    }

    private long proposeToAnyLeader() {
        for (RaftNode leader : new ArrayList<>(cluster.leaders())) {
            if (cluster.propose(leader.id, "last") == Raft.Proposed.ACCEPTED) {
                long marker = leader.raft().lastIndex();
                lastReads = cluster.nodes().stream()
                        .map(node -> cluster.read(node.id))
                        .toList();
                return marker;
            }
        }
        return -1;
    }

    private boolean lost(long marker) {
        return cluster.nodes().stream().allMatch(node -> node.raft().lastIndex() < marker);
    }

    private boolean allHaveApplied(long marker) {
        return cluster.nodes().stream().allMatch(node -> node.appliedIndex() >= marker);
    }

    private void count(Seen what) {
        seen.merge(what, 1, Integer::sum);
    }

    private final class Sightings implements NodeEvents {
        @Override
        public void written(RaftNode node, Durable durable) {
            if (durable instanceof Entry entry && entry.index() <= node.disk.lastIndex()) {
                count(Seen.TRUNCATED);
            } else if (durable instanceof SnapshotPoint point
                    && point.index() < node.disk.lastIndex()
                    && !node.disk.has(point.index(), point.term())) {
                count(Seen.SNAPSHOT_WITHIN_A_CONFLICTING_TAIL);
            }
        }

        @Override
        public void removed(RaftNode node) {
            count(Seen.REMOVED);
        }

        @Override
        public void applied(RaftNode node, Entry entry) {
            count(Seen.COMMITTED);
            if (node.isLeader() && !node.disk.has(entry.index(), entry.term())) {
                count(Seen.COMMITTED_BEFORE_OWN_DISK);
            }
        }

        @Override
        public void restored(RaftNode node, SnapshotPoint snapshot) {
            count(Seen.SNAPSHOT_RESTORED);
        }

        @Override
        public void roleChanged(RaftNode node, Effects.RoleChange change) {
            if (change.role() == Role.LEADER) {
                count(Seen.ELECTED);
                stepsUntilFall.put(node.id, 1 + random.nextInt(30));
            } else if (change.reason().startsWith("lost contact")) {
                count(Seen.STEPPED_DOWN);
            }
        }

        @Override
        public void readServed(RaftNode node, Effects.Read read) {
            count(node.isLeader() ? Seen.READ_SERVED : Seen.READ_SERVED_BY_FOLLOWER);
            servedReads.add(read.readId());
        }

        @Override
        public void readRefused(RaftNode node, long readId) {
            count(Seen.READ_REFUSED);
            refusedReads.add(readId);
        }
    }
}
