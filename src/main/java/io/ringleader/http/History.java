package io.ringleader.http;

import io.ringleader.gateway.DurationHistogram.Histogram;
import io.ringleader.node.status.NodeFacts;
import io.ringleader.node.status.ReplicaFacts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;

/**
 * Remembers what a page needs to show the past when it is opened: how many commands there were in the last hour, the
 * last elections, and when this node lost or reached other nodes. The history takes about 1 MB at most. Any thread may use
 * it.
 */
final class History {
    /**
     * The interval between two points of the history. On all nodes, each point begins at a multiple of this interval,
     * so that a page can add up the points of all nodes.
     */
    static final long STEP_MILLIS = 10_000;

    private static final int POINTS_MAX = 360;
    private static final int EVENTS_MAX = 200;
    private static final int PARTITIONS_MAX = 64;

    /**
     * How many reads and writes there were in one interval. Each list has one count for each range of durations, like a
     * {@link Histogram}. An interval without commands gets no {@code Point}.
     */
    private record Point(long at, List<Long> reads, List<Long> writes) {}

    /**
     * @param kind {@code leader} if {@code node} has won elections, {@code down} if it can no longer be reached, {@code
     *     up} if it can be reached again
     * @param terms the term of each of the {@code partitions}
     */
    private record Event(long at, String kind, int node, List<Integer> partitions, List<Long> terms, String detail) {}

    /** The elections that one node has won in the same second are one event. */
    private record Winner(int node, long second) {}

    private record Past(int node, List<Point> past, List<Event> events) {}

    private final Deque<Point> points = new ArrayDeque<>();
    private final Deque<Event> events = new ArrayDeque<>();
    private final Map<Integer, Long> elections = new HashMap<>();
    private final Map<Integer, Long> losses = new HashMap<>();
    private final Map<Integer, Long> returns = new HashMap<>();
    private NodeFacts before;

    /** Adds the present state of the node. Must be called every {@link #STEP_MILLIS}. */
    synchronized void add(NodeFacts now) {
        commandsUntil(now, now.wallMillis() - STEP_MILLIS / 2).ifPresent(points::add);
        addEvents(now);
        while (!points.isEmpty() && points.peek().at() < now.wallMillis() - POINTS_MAX * STEP_MILLIS
                || points.size() > POINTS_MAX) {
            points.remove();
        }
        before = now;
    }

    private void addEvents(NodeFacts now) {
        for (NodeFacts.Other other : now.others()) {
            if (advance(losses, other.node(), other.lostMillis())) {
                events.add(new Event(other.lostMillis(), "down", other.node(), List.of(), List.of(), ""));
            }
            if (advance(returns, other.node(), other.backMillis())) {
                events.add(new Event(other.backMillis(), "up", other.node(), List.of(), List.of(), ""));
            }
        }
        addElections(now.replicas());
        while (events.size() > EVENTS_MAX) {
            events.remove();
        }
    }

    /** Stores the time of an event, and returns whether it is later than the time that was stored for this key. */
    private static boolean advance(Map<Integer, Long> times, int key, long millis) {
        Long last = times.put(key, millis);
        return millis > (last == null ? 0 : last);
    }

    /** Returns the commands since the last {@link #add}, as the point of the interval that contains this time. */
    private Optional<Point> commandsUntil(NodeFacts now, long wallMillis) {
        List<Long> reads = added(now, NodeFacts::reads, facts -> facts.links().reads());
        List<Long> writes = added(now, NodeFacts::writes, facts -> facts.links().writes());
        return Optional.of(new Point(wallMillis / STEP_MILLIS * STEP_MILLIS, reads, writes))
                .filter(point -> IntStream.range(0, reads.size()).anyMatch(i -> reads.get(i) + writes.get(i) > 0));
    }

    /** Returns the commands of this node's own clients and of proxies since the last {@link #add}, by duration. */
    private List<Long> added(
            NodeFacts now, Function<NodeFacts, Histogram> own, Function<NodeFacts, Histogram> ofProxies) {
        ToLongBiFunction<NodeFacts, Integer> count =
                (facts, i) -> own.apply(facts).counts().get(i)
                        + ofProxies.apply(facts).counts().get(i);
        return IntStream.range(0, own.apply(now).counts().size())
                .mapToObj(i -> count.applyAsLong(now, i) - (before == null ? 0 : count.applyAsLong(before, i)))
                .toList();
    }

    /** Adds one event for each {@link Winner}, with the partitions that it has begun to lead. */
    private void addElections(List<ReplicaFacts> replicas) {
        Map<Winner, Event> won = new HashMap<>();
        for (ReplicaFacts replica : replicas) {
            if (replica.leader() > 0 && advance(elections, replica.partition(), replica.electionMillis())) {
                Event event = won.computeIfAbsent(
                        new Winner(replica.leader(), replica.electionMillis() / 1_000),
                        winner -> new Event(
                                replica.electionMillis(),
                                "leader",
                                winner.node(),
                                new ArrayList<>(),
                                new ArrayList<>(),
                                "term " + replica.term() + ": " + replica.electionReason()));
                if (event.partitions().size() < PARTITIONS_MAX) {
                    event.partitions().add(replica.partition());
                    event.terms().add(replica.term());
                }
            }
        }
        events.addAll(won.values());
    }

    /**
     * Returns the history as JSON, for a page that is opened now.
     *
     * @param now the present state of the node; empty if the node does not answer. The history includes the events
     *     and commands since the last {@link #add}
     */
    synchronized String message(int node, Optional<NodeFacts> now) {
        now.ifPresent(this::addEvents);
        List<Point> all = new ArrayList<>(points);
        now.flatMap(facts -> commandsUntil(facts, facts.wallMillis())).ifPresent(all::add);
        return Json.of(new Past(node, all, List.copyOf(events)));
    }
}
