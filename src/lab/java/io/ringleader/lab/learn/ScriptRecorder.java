package io.ringleader.lab.learn;

import io.ringleader.lab.script.MessageText;
import io.ringleader.lab.script.NodeEvents;
import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.RaftNode;
import io.ringleader.lab.script.Settings;
import io.ringleader.lab.trace.TraceEvent;
import io.ringleader.lab.trace.TraceEvent.LinkState;
import io.ringleader.lab.trace.TraceEvent.Phase;
import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Message;
import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Records the run of a script as a trace for a browser.
 *
 * <p>The clock of a script stands still while messages arrive. In the trace, each node has a clock that advances with
 * every event, and a message takes some milliseconds. So events that happen in parallel are side by side in the
 * picture, and every effect is below its cause.
 */
final class ScriptRecorder implements NodeEvents {
    private static final long STEP_NANOS = 100_000;
    private static final long HOP_NANOS = 10_000_000;
    private static final int PARTITION = 0;
    private static final int CLIENT = 1;

    private record UnderWay(long id, long sentNanos) {}

    /**
     * A command that a client has proposed to a node. The client gets its answer when this node has applied an entry at
     * the index.
     */
    private record Asked(long operation, int node, long index, long term) {}

    private record Link(int from, int to) {}

    private final List<TraceEvent> events = new ArrayList<>();
    /**
     * The events that the current command of the script has caused, in the order in which they were recorded. The
     * method {@link #commandDone} sorts them by time.
     */
    private final List<TraceEvent> happening = new ArrayList<>();

    private final Map<Integer, Long> clocks = new HashMap<>();
    /** The messages in flight, by identity. A message that was duplicated is in flight several times. */
    private final Map<Message, Deque<UnderWay>> underWay = new IdentityHashMap<>();

    private final Map<Integer, Long> commits = new HashMap<>();
    private final List<Asked> asked = new ArrayList<>();
    private final Map<Long, Long> reads = new HashMap<>();
    private final Set<Link> cut = new HashSet<>();
    /** The log of each node according to the recorded events: the terms of the entries, by index. */
    private final Map<Integer, SortedMap<Long, Long>> logs = new HashMap<>();

    private RaftCluster cluster;
    private long beginNanos;
    private long messages;
    private long operations;

    /** @param title the title of the page */
    void begin(RaftCluster watched, String title) {
        cluster = watched;
        int nodes = cluster.nodes().size();
        events.add(0, new TraceEvent.Run(0, new Settings().seed(), nodes, 1, nodes, title));
        cluster.watch(this);
    }

    /** Adds a comment of the script. */
    void explain(String text) {
        if (!text.isEmpty()) {
            beginNanos += HOP_NANOS;
            events.add(new TraceEvent.Explanation(beginNanos, text));
        }
    }

    /**
     * Called after each command of the script. Also records which links the command has changed, and which messages are
     * lost. A message is lost if it has not arrived and is not in flight any more.
     */
    void commandDone() {
        tellLinks();
        tellCopiesAndLosses();
        happening.sort(Comparator.comparingLong(TraceEvent::atNanos));
        events.addAll(happening);
        happening.clear();
        beginNanos = events.getLast().atNanos();
    }

    List<TraceEvent> events() {
        return events;
    }

    RaftCluster cluster() {
        return cluster;
    }

    private void tellLinks() {
        for (RaftNode from : cluster.nodes()) {
            for (RaftNode to : cluster.nodes()) {
                Link link = new Link(from.id, to.id);
                if (cluster.network.isCut(from.id, to.id) != cut.contains(link)) {
                    boolean isCut = cut.add(link);
                    if (!isCut) {
                        cut.remove(link);
                    }
                    LinkState state = isCut ? LinkState.CUT : LinkState.MENDED;
                    happening.add(new TraceEvent.LinkChanged(beginNanos, from.id, to.id, state, ""));
                }
            }
        }
    }

    private void tellCopiesAndLosses() {
        Map<Message, Integer> inFlight = new IdentityHashMap<>();
        for (Message message : cluster.network.inFlight()) {
            if (inFlight.merge(message, 1, Integer::sum) > underWay.get(message).size()) {
                tellSent(message, beginNanos);
            }
        }
        List<TraceEvent.Dropped> lost = new ArrayList<>();
        underWay.forEach((message, copies) -> {
            while (copies.size() > inFlight.getOrDefault(message, 0)) {
                lost.add(dropped(message, copies.pollLast()));
            }
        });
        underWay.values().removeIf(Deque::isEmpty);
        lost.sort(Comparator.comparingLong(TraceEvent.Dropped::id));
        happening.addAll(lost);
    }

    private TraceEvent.Dropped dropped(Message message, UnderWay sent) {
        return new TraceEvent.Dropped(
                Math.max(arrivalNanos(sent), beginNanos + 2 * STEP_NANOS),
                sent.id(),
                PARTITION,
                (int) message.from(),
                (int) message.to(),
                kindOf(message),
                message.term(),
                cluster.network.isCut(message.from(), message.to()) ? "the link is cut" : "lost");
    }

    /** Returns the numbers that the messages in flight have in the trace, in the order in which they were sent. */
    List<Long> idsInFlight() {
        Map<Message, Iterator<UnderWay>> copies = new IdentityHashMap<>();
        return cluster.network.inFlight().stream()
                .map(message -> copies.computeIfAbsent(
                                message, each -> underWay.get(each).iterator())
                        .next()
                        .id())
                .toList();
    }

    // ---- time

    private long next(RaftNode node) {
        return next(node, 0);
    }

    private long next(RaftNode node, long notBeforeNanos) {
        long before = Math.max(beginNanos, clocks.getOrDefault(node.id, 0L));
        long at = Math.max(Math.max(cluster.now(), notBeforeNanos), before + STEP_NANOS);
        clocks.put(node.id, at);
        return at;
    }

    // ---- life

    @Override
    public void started(RaftNode node) {
        happening.add(new TraceEvent.Life(next(node), node.id, Phase.START, ""));
        HardState state = node.disk.hardState();
        SnapshotPoint snapshot = node.disk.snapshot();
        happening.add(new TraceEvent.Loaded(
                next(node),
                node.id,
                PARTITION,
                state.term(),
                (int) state.votedFor(),
                snapshot.index(),
                snapshot.term(),
                node.raft().lastIndex()));
        commits.put(node.id, snapshot.index());
        tellLog(node);
    }

    /**
     * Called when a node starts. If the node's disk has entries that are missing in the trace, adds them to the trace.
     * For example, a script can write a log to the disk before the node starts.
     */
    private void tellLog(RaftNode node) {
        SortedMap<Long, Long> onDisk = new TreeMap<>();
        node.disk.entries().forEach(entry -> onDisk.put(entry.index(), entry.term()));
        SortedMap<Long, Long> told = logs.computeIfAbsent(node.id, id -> new TreeMap<>());
        told.tailMap(node.raft().lastIndex() + 1).clear();
        if (!told.tailMap(node.disk.snapshot().index() + 1).equals(onDisk)) {
            node.disk.entries().forEach(entry -> appended(node, entry));
            happening.add(new TraceEvent.Synced(
                    next(node), node.id, PARTITION, node.raft().lastIndex(), ""));
        }
    }

    @Override
    public void crashed(RaftNode node) {
        happening.add(new TraceEvent.Life(next(node), node.id, Phase.CRASH, ""));
        asked.removeIf(each -> each.node() == node.id && completed(each, "no answer", true));
    }

    // ---- messages

    @Override
    public void sent(RaftNode node, Message message) {
        tellSent(message, next(node));
    }

    private void tellSent(Message message, long at) {
        underWay.computeIfAbsent(message, each -> new ArrayDeque<>()).add(new UnderWay(++messages, at));
        happening.add(new TraceEvent.Sent(
                at,
                messages,
                PARTITION,
                (int) message.from(),
                (int) message.to(),
                kindOf(message),
                message.term(),
                MessageText.details(message).strip()));
    }

    @Override
    public void receives(RaftNode node, Message message) {
        Deque<UnderWay> copies = underWay.get(message);
        if (copies != null) {
            UnderWay sent = copies.poll();
            happening.add(new TraceEvent.Delivered(
                    next(node, arrivalNanos(sent)),
                    sent.id(),
                    PARTITION,
                    (int) message.from(),
                    (int) message.to(),
                    kindOf(message),
                    message.term()));
            if (copies.isEmpty()) {
                underWay.remove(message);
            }
        }
    }

    /**
     * Returns the time at which the message arrives in the trace. Messages that were sent at about the same time arrive
     * at the same time.
     */
    private static long arrivalNanos(UnderWay message) {
        return (message.sentNanos() / HOP_NANOS + 1) * HOP_NANOS;
    }

    private static String kindOf(Message message) {
        return message.getClass().getSimpleName();
    }

    // ---- state

    @Override
    public void roleChanged(RaftNode node, Effects.RoleChange change) {
        happening.add(new TraceEvent.RoleChanged(
                next(node), node.id, PARTITION, change.term(), change.role(), (int) change.leader(), change.reason()));
    }

    @Override
    public void written(RaftNode node, Durable durable) {
        switch (durable) {
            case HardState(long term, long votedFor) ->
                happening.add(new TraceEvent.TermChanged(next(node), node.id, PARTITION, term, (int) votedFor));
            case Entry entry -> appended(node, entry);
            case SnapshotPoint point
            when point.index() <= node.appliedIndex() ->
                happening.add(
                        new TraceEvent.SnapshotTaken(next(node), node.id, PARTITION, point.index(), point.term()));
            case SnapshotPoint _, Created _, Deleted _ -> {}
        }
    }

    /** Records an entry. Consecutive entries of one term become a single event. */
    private void appended(RaftNode node, Entry entry) {
        SortedMap<Long, Long> log = logs.get(node.id);
        log.tailMap(entry.index()).clear();
        log.put(entry.index(), entry.term());
        if (last() instanceof TraceEvent.Appended run
                && run.node() == node.id
                && run.term() == entry.term()
                && run.toIndex() == entry.index() - 1) {
            replaceLast(new TraceEvent.Appended(
                    run.atNanos(), node.id, PARTITION, run.fromIndex(), entry.index(), run.term()));
        } else {
            happening.add(new TraceEvent.Appended(
                    next(node), node.id, PARTITION, entry.index(), entry.index(), entry.term()));
        }
    }

    @Override
    public void durable(RaftNode node, Durable durable) {
        long index = durable instanceof Entry entry ? entry.index() : 0;
        if (last() instanceof TraceEvent.Synced sync && sync.node() == node.id) {
            replaceLast(new TraceEvent.Synced(
                    sync.atNanos(), node.id, PARTITION, Math.max(index, sync.index()), sync.what()));
        } else {
            happening.add(new TraceEvent.Synced(next(node), node.id, PARTITION, index, ""));
        }
    }

    @Override
    public void restored(RaftNode node, SnapshotPoint snapshot) {
        happening.add(
                new TraceEvent.SnapshotInstalled(next(node), node.id, PARTITION, snapshot.index(), snapshot.term()));
        commits.put(node.id, snapshot.index());
    }

    @Override
    public void applied(RaftNode node, Entry entry) {
        long commit = node.raft().commitIndex();
        if (commit > commits.getOrDefault(node.id, 0L)) {
            commits.put(node.id, commit);
            happening.add(new TraceEvent.Committed(next(node), node.id, PARTITION, commit));
        }
        if (last() instanceof TraceEvent.Applied before && before.node() == node.id) {
            replaceLast(new TraceEvent.Applied(before.atNanos(), node.id, PARTITION, entry.index()));
        } else {
            happening.add(new TraceEvent.Applied(next(node), node.id, PARTITION, entry.index()));
        }
        asked.removeIf(each -> each.node() == node.id
                && each.index() == entry.index()
                && completed(each, each.term() == entry.term() ? "committed" : "another entry took its place", false));
    }

    private TraceEvent last() {
        return happening.isEmpty() ? null : happening.getLast();
    }

    private void replaceLast(TraceEvent event) {
        happening.set(happening.size() - 1, event);
    }

    // ---- clients

    @Override
    public void proposed(RaftNode node, String command, Raft.Proposed outcome) {
        long operation = ++operations;
        happening.add(new TraceEvent.Invoked(beginNanos, CLIENT, operation, PARTITION, command, "propose"));
        Asked question = new Asked(
                operation, node.id, node.raft().lastIndex(), node.raft().term());
        if (outcome != Raft.Proposed.ACCEPTED) {
            completed(question, outcome.toString(), false);
        } else if (question.index() <= node.appliedIndex()) {
            completed(question, "committed", false);
        } else {
            asked.add(question);
        }
    }

    private boolean completed(Asked question, String answer, boolean unknown) {
        happening.add(new TraceEvent.Completed(
                next(cluster.node(question.node())),
                CLIENT,
                question.operation(),
                TraceEvent.NOT_KNOWN,
                answer,
                unknown));
        return true;
    }

    @Override
    public void readAsked(RaftNode node, long readId) {
        reads.put(readId, ++operations);
        happening.add(new TraceEvent.Invoked(beginNanos, CLIENT, operations, PARTITION, "node " + node.id, "read"));
    }

    @Override
    public void readServed(RaftNode node, Effects.Read read) {
        answered(node, read.readId(), "as of " + read.readIndex());
    }

    @Override
    public void readRefused(RaftNode node, long readId) {
        answered(node, readId, "refused");
    }

    private void answered(RaftNode node, long readId, String answer) {
        happening.add(
                new TraceEvent.Completed(next(node), CLIENT, reads.get(readId), TraceEvent.NOT_KNOWN, answer, false));
    }
}
