package io.ringleader.lab.script;

import io.ringleader.lab.spec.TraceValidator;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.InvariantViolation;
import io.ringleader.raft.Message;
import io.ringleader.raft.Raft;
import io.ringleader.raft.ReplicaStatus;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.raft.StepObserver;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Runs all nodes of one Raft group in one thread. The test controls the network and the clock. After every event, the
 * {@link ClusterChecks} check all nodes, and the specification checks the step.
 *
 * <p>A {@link Variant} with a mistake does not stop the cluster. The cluster goes on even after one of the safety
 * {@link #properties} is broken. If the code of a node throws an exception, only this node crashes.
 */
public final class RaftCluster implements NodeEvents {
    public final TestNetwork network = new TestNetwork();
    public final SafetyProperties properties = new SafetyProperties(this);
    private final Map<Integer, RaftNode> nodes = new TreeMap<>();
    /** Compares every step with the specification. */
    public final TraceValidator validator = new TraceValidator();

    private final boolean isReal = Variant.is(Variant.REAL);
    private final ClusterChecks checks = new ClusterChecks(this, properties);
    private final List<NodeEvents> watchers =
            new ArrayList<>(isReal ? List.of(properties, checks) : List.of(properties));
    private final Settings settings;
    /** Nodes whose replicas are gone for good: the disk was lost, or the replica was removed from the group. */
    private final Set<Integer> lost = new HashSet<>();

    private long changes;
    private long nowNanos;
    private long reads;

    public RaftCluster(int size, Settings settings) {
        this.settings = settings;
        Configuration first =
                new Configuration(0, LongStream.rangeClosed(1, size).boxed().toList());
        for (int id = 1; id <= size; id++) {
            nodes.put(id, new RaftNode(id, first, settings, this, observer()));
        }
    }

    private StepObserver observer() {
        return isReal ? validator : StepObserver.NONE;
    }

    public static RaftCluster of(int size) {
        RaftCluster cluster = new RaftCluster(size, new Settings());
        cluster.startAll();
        return cluster;
    }

    /** Returns three nodes that have elected this node. */
    public static RaftCluster threeLedBy(int leader) {
        RaftCluster cluster = of(3);
        cluster.elect(leader);
        return cluster;
    }

    private void check() {
        properties.check();
        if (isReal) {
            checks.all();
        }
    }

    /** Lets a node handle an event, and checks the cluster. */
    private void at(RaftNode node, Runnable event) {
        at(node, false, () -> {
            event.run();
            return true;
        });
    }

    private <T> T at(RaftNode node, T ifItFails, Supplier<T> event) {
        T result = ifItFails;
        if (isReal || !node.isUp()) {
            result = event.get();
        } else {
            try {
                result = event.get();
            } catch (RuntimeException e) {
                watchers.forEach(watcher -> watcher.failed(node, e.getMessage()));
                crash(node.id);
            }
        }
        check();
        return result;
    }

    public void watch(NodeEvents watcher) {
        watchers.add(watcher);
    }

    /** Returns the node, or null if there is no such node or its replica is gone for good. */
    public RaftNode node(long id) {
        return nodes.get((int) id);
    }

    public Collection<RaftNode> nodes() {
        return nodes.values();
    }

    public List<RaftNode> up() {
        return nodes.values().stream().filter(RaftNode::isUp).toList();
    }

    public List<RaftNode> leaders() {
        return nodes.values().stream().filter(RaftNode::isLeader).toList();
    }

    public long now() {
        return nowNanos;
    }

    public void startAll() {
        nodes.values().stream().filter(node -> !node.isUp()).forEach(node -> start(node.id));
    }

    public void start(int id) {
        nodes.get(id).start(nowNanos);
        started(nodes.get(id));
        check();
    }

    public void crash(int id) {
        crash(id, 0);
    }

    public void crash(int id, int writesThatMadeIt) {
        nodes.get(id).crash(writesThatMadeIt);
        crashed(nodes.get(id));
        network.lose(id);
        check();
    }

    /**
     * Like {@link #crash}, but the node also loses its disk and never returns. Messages that it has sent before may
     * still arrive.
     */
    public void destroy(int id) {
        RaftNode node = nodes.remove(id);
        lost.add(id);
        if (node.isUp()) {
            node.crash(0);
            crashed(node);
        }
        network.loseTo(id);
        check();
    }

    /**
     * Whether the node had a replica that is gone for good: the disk was lost, or the replica was removed from the
     * group.
     */
    boolean isLost(long id) {
        return lost.contains((int) id);
    }

    /** Creates a replica on a new node, and starts it. No configuration names this replica yet. */
    public void create(int id) {
        nodes.put(id, new RaftNode(id, Configuration.NONE, settings, this, observer()));
        start(id);
    }

    /** Asks the node to change the voters. Returns whether it is the leader and accepts the change. */
    public boolean changeVoters(int id, List<Integer> voters) {
        List<Long> wanted = voters.stream().map(Integer::longValue).toList();
        Configuration next = new Configuration(++changes, wanted);
        return at(node(id), false, () -> node(id).changeVoters(next, nowNanos));
    }

    /**
     * Gives the node {@code id} the report of another replica. Returns whether this node is the leader and may make
     * that replica a voter.
     */
    public boolean report(int id, ReplicaStatus replica) {
        return report(id, replica, true);
    }

    public boolean report(int id, ReplicaStatus replica, boolean isWanted) {
        return at(node(id), false, () -> node(id).report(replica, isWanted));
    }

    /**
     * Replaces the connection between two nodes, and both nodes notice it. The messages in flight between them are
     * lost.
     */
    public void reconnect(int a, int b) {
        network.inFlight().removeIf(m -> (m.from() == a && m.to() == b) || (m.from() == b && m.to() == a));
        if (node(a).isUp() && node(b).isUp()) {
            node(a).reconnected(b);
            node(b).reconnected(a);
        }
        check();
    }

    public void isolate(int id) {
        for (int other : nodes.keySet()) {
            if (other != id) {
                network.cut(id, other);
                network.cut(other, id);
            }
        }
    }

    // ---- time

    /** Moves the clock. Each node notices this only at its next {@link #tick}. */
    public void advance(long nanos) {
        nowNanos += nanos;
    }

    public void tick(int id) {
        at(node(id), () -> node(id).tick(nowNanos));
    }

    public void tickAll(long nanos) {
        advance(nanos);
        up().forEach(node -> tick(node.id));
    }

    /** Moves the clock in small steps. After each step, all nodes notice the time, and all messages arrive. */
    public void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 50) {
            tickAll(50 * Settings.MILLI);
            settle();
        }
    }

    /** Moves the clock to the election timeout of one node. Only this node notices it. */
    public void timeout(int id) {
        long waitNanos = node(id).raft().untilElectionNanos(nowNanos);
        if (waitNanos > 0 && waitNanos < Long.MAX_VALUE) {
            nowNanos += waitNanos;
        }
        tick(id);
    }

    /** The node sends its next heartbeat. */
    public void heartbeat(int id) {
        nowNanos = (nowNanos / Settings.HEARTBEAT + 1) * Settings.HEARTBEAT;
        tick(id);
    }

    // ---- messages

    @Override
    public void sent(RaftNode node, Message message) {
        watchers.forEach(watcher -> watcher.sent(node, message));
        network.send(message);
    }

    public void deliver(Message message) {
        network.take(message);
        RaftNode target = node(message.to());
        if (target != null && target.isUp()) {
            receives(target, message);
            at(target, () -> target.receive(message, nowNanos));
        }
    }

    /**
     * Delivers the messages that are in flight now and satisfy the condition, and returns their number. Messages that
     * the nodes send in reply stay in flight.
     */
    public int deliverOnce(Predicate<Message> which) {
        List<Message> now = network.inFlight().stream().filter(which).toList();
        now.forEach(this::deliverIfInFlight);
        return now.size();
    }

    /**
     * Delivers messages that satisfy the condition {@code which}, until {@code isTrue} returns true. The clock stands
     * still.
     */
    public void deliverUntil(Predicate<Message> which, BooleanSupplier isTrue) {
        for (int rounds = 0; !isTrue.getAsBoolean(); rounds++) {
            if (rounds > 20) {
                throw new IllegalStateException("This does not happen after 20 rounds of messages.");
            }
            deliverOnce(which);
        }
    }

    /** Delivers all messages, and also the replies to them, until nothing is in flight. The clock stands still. */
    public void settle() {
        for (int rounds = 0; deliverOnce(message -> true) > 0; rounds++) {
            if (rounds > 10_000) {
                throw new InvariantViolation("Messages without end, for instance "
                        + MessageText.of(network.inFlight().get(0)) + ".");
            }
        }
    }

    /** Like {@link #settle}, but messages on clogged links stay in flight. */
    public void settleWhatIsDeliverable() {
        for (int rounds = 0; rounds < 10_000; rounds++) {
            List<Message> now = List.copyOf(network.deliverable());
            if (now.isEmpty()) {
                return;
            }
            now.forEach(this::deliverIfInFlight);
        }
        throw new InvariantViolation("Messages without end.");
    }

    // ---- commands

    public void elect(int id) {
        timeout(id);
        settle();
        if (!node(id).isLeader()) {
            throw new IllegalStateException("Node " + id + " was not elected.");
        }
    }

    public Raft.Proposed propose(int id, String text) {
        Raft.Proposed proposed = at(node(id), Raft.Proposed.NOT_LEADER, () -> node(id).propose(RaftNode.payload(text)));
        proposed(node(id), text, proposed);
        return proposed;
    }

    public long read(int id) {
        reads++;
        readAsked(node(id), reads);
        at(node(id), () -> node(id).read(reads, nowNanos));
        return reads;
    }

    public boolean transfer(int id, int target) {
        return at(node(id), false, () -> node(id).transfer(target, nowNanos));
    }

    public void snapshot(int id) {
        at(node(id), node(id)::snapshot);
    }

    public void completeDisk(int id, int writes) {
        at(node(id), () -> node(id).completeDisk(writes));
    }

    public void storeWaitingChunk(int id) {
        node(id).storeWaitingChunk();
        check();
    }

    // ---- passes the events of the nodes on to the watchers

    @Override
    public void started(RaftNode node) {
        watchers.forEach(watcher -> watcher.started(node));
    }

    @Override
    public void crashed(RaftNode node) {
        watchers.forEach(watcher -> watcher.crashed(node));
    }

    @Override
    public void removed(RaftNode node) {
        nodes.remove(node.id);
        lost.add(node.id);
        network.loseTo(node.id);
        watchers.forEach(watcher -> watcher.removed(node));
    }

    @Override
    public void receives(RaftNode node, Message message) {
        watchers.forEach(watcher -> watcher.receives(node, message));
    }

    @Override
    public void proposed(RaftNode node, String command, Raft.Proposed outcome) {
        watchers.forEach(watcher -> watcher.proposed(node, command, outcome));
    }

    @Override
    public void readAsked(RaftNode node, long readId) {
        watchers.forEach(watcher -> watcher.readAsked(node, readId));
    }

    @Override
    public void sentToSelf(RaftNode node, Message message) {
        watchers.forEach(watcher -> watcher.sentToSelf(node, message));
    }

    @Override
    public void written(RaftNode node, Durable durable) {
        watchers.forEach(watcher -> watcher.written(node, durable));
    }

    @Override
    public void durable(RaftNode node, Durable durable) {
        watchers.forEach(watcher -> watcher.durable(node, durable));
    }

    @Override
    public void applied(RaftNode node, Entry entry) {
        watchers.forEach(watcher -> watcher.applied(node, entry));
    }

    @Override
    public void restored(RaftNode node, SnapshotPoint snapshot) {
        watchers.forEach(watcher -> watcher.restored(node, snapshot));
    }

    @Override
    public void roleChanged(RaftNode node, Effects.RoleChange change) {
        watchers.forEach(watcher -> watcher.roleChanged(node, change));
    }

    @Override
    public void refused(RaftNode node, Effects.Refusal refusal) {
        watchers.forEach(watcher -> watcher.refused(node, refusal));
    }

    @Override
    public void readServed(RaftNode node, Effects.Read read) {
        watchers.forEach(watcher -> watcher.readServed(node, read));
    }

    @Override
    public void readRefused(RaftNode node, long readId) {
        watchers.forEach(watcher -> watcher.readRefused(node, readId));
    }

    /** An earlier delivery may have lost the message, for example by a crash of its receiver. */
    private void deliverIfInFlight(Message message) {
        if (network.inFlight().contains(message)) {
            deliver(message);
        }
    }
}
