package io.ringleader.lab.modelcheck;

import io.ringleader.lab.modelcheck.Facts.Life;
import io.ringleader.lab.modelcheck.NodeStates.Transition;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.InvariantViolation;
import io.ringleader.raft.Message;
import io.ringleader.raft.ReplicaStatus;
import io.ringleader.raft.TermReport;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Explores all states within the {@link Bounds}. The search is breadth first, so that it finds the shortest path to a
 * violation.
 */
final class ModelChecker {
    /** Situations that the exploration must reach. Otherwise it proves little. */
    enum Reached {
        ELECTED,
        ELECTED_IN_A_LATER_TERM,
        TWO_LEADERS,
        COMMITTED,
        TRUNCATED,
        /** A server has overwritten an entry that was on the disks of a majority (Figure 8d). */
        MAJORITY_OVERWRITTEN,
        RESTARTED,
        WRITES_LOST,
        SNAPSHOT_INSTALLED,
        READ_SERVED,
        READ_SERVED_BY_FOLLOWER,
        READ_SERVED_BY_REPORT,
        HANDED_OVER,
        /** A node uses a joint configuration. */
        JOINT,
        /** The configuration after a joint configuration was committed. */
        VOTERS_CHANGED,
        /** One leader began a change of the voters, and another leader completed it. */
        CHANGE_COMPLETED_BY_ANOTHER_LEADER,
        /** A server has deleted a configuration from its log, and uses the previous configuration again. */
        CHANGE_TAKEN_BACK,
        DISK_LOST,
        SERVER_DELETED
    }

    /**
     * @param violation the violation and the shortest path to it; null if there is none
     * @param depth the number of steps to the state that is farthest from the first state
     * @param seconds of processor time
     */
    record Result(
            int states,
            long steps,
            int nodeStates,
            int depth,
            double seconds,
            String violation,
            Map<Reached, Long> reached) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%,d states, %,d steps, %,d states of single nodes, depth %d, %.1f s, %,.0f states/s, reached %s",
                    states,
                    steps,
                    nodeStates,
                    depth,
                    seconds,
                    states / Math.max(seconds, 0.001),
                    reached);
        }
    }

    private record Found(int[] state, int number, int depth) {}

    private static final int NO_MESSAGE = -1;

    private final Bounds bounds;
    private final int nodes;
    private final NodeStates nodeStates;
    private final Recovery recovery;
    private final List<Ghost> ghosts = new ArrayList<>();
    private final Map<Ghost, Integer> ghostNumbers = new HashMap<>();
    private final LongSet seen = new LongSet();
    private final ArrayDeque<Found> frontier = new ArrayDeque<>();
    /** For each state, the number of the previous state. The step between the two is in the next two arrays. */
    private int[] parents = new int[1 << 16];

    private int[] nodesOfSteps = new int[1 << 16];
    private int[] inputs = new int[1 << 16];

    private final Map<Reached, Long> reached = new EnumMap<>(Reached.class);
    private final Facts[] facts;
    /** The nodes in the first state. */
    private int[] first;

    private Found from;
    private long steps;
    private String violation;
    /**
     * A violation that only the {@link Recovery} has found, with steps beyond the bounds. The exploration goes on,
     * because it may still find a shorter path to a violation.
     */
    private String violationAhead;

    ModelChecker(Bounds bounds) {
        this(bounds, Fault.NONE);
    }

    ModelChecker(Bounds bounds, Fault fault) {
        this.bounds = bounds;
        this.nodes = bounds.servers();
        this.nodeStates = new NodeStates(bounds, fault);
        this.recovery = new Recovery(bounds, nodeStates);
        this.facts = new Facts[nodes];
    }

    /** @param maxStates the exploration fails if there are more states */
    Result run(int maxStates) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        int[] fresh = new int[nodes];
        for (int i = 0; i < nodes; i++) {
            fresh[i] = nodeStates.fresh(i + 1);
        }
        first = fresh;
        from = new Found(fresh, 0, -1);
        Ghost ghost = bounds.isLed() ? elect() : Ghost.initial(bounds);
        add(ClusterState.initial(first, number(ghost)), -1, 0);
        int depth = 0;
        while (!frontier.isEmpty() && violation == null) {
            from = frontier.poll();
            depth = from.depth();
            expand();
            if (seen.size() > maxStates) {
                throw new IllegalStateException("More than " + maxStates + " states within " + bounds + ".");
            }
        }
        violation = violation == null ? violationAhead : violation;
        double seconds = (threads.getCurrentThreadCpuTime() - start) / 1e9;
        return new Result(seen.size(), steps, nodeStates.size(), depth, seconds, violation, reached);
    }

    /**
     * Changes {@link #first} to the state in which server 1 leads and all voters know that its first entry is
     * committed.
     */
    private Ghost elect() {
        Ghost[] ghost = {Ghost.initial(bounds)};
        for (Input event : List.of(Input.TIMEOUT, Input.TICK)) {
            recovery.run(first, 0, event.with(0), (node, transition) -> {
                for (int i = 0; i < nodes; i++) {
                    facts[i] = nodeStates.facts(first[i]);
                }
                ghost[0] = ghost[0].after(node, facts, transition.reads());
            });
        }
        return ghost[0];
    }

    // ---- what may happen next

    private void expand() {
        for (int node = 0; node < nodes && violation == null; node++) {
            Facts now = nodeStates.facts(from.state()[node]);
            if (now.up()) {
                expandUp(node, now);
            } else if (!now.gone()) {
                step(node, Input.RESTART.with(0), NO_MESSAGE, null);
            }
            if (!now.gone()) {
                step(node, Input.LOSE.with(0), NO_MESSAGE, Budget.LOSSES);
            }
        }
        for (int i = 0; i < ClusterState.messages(from.state(), nodes) && violation == null; i++) {
            int message = ClusterState.message(from.state(), nodes, i);
            int target = target(message);
            if (nodeStates.facts(from.state()[target]).up()) {
                step(target, Input.RECEIVE.with(message), message, null);
                step(target, Input.RECEIVE.with(message), NO_MESSAGE, Budget.DUPLICATES);
            }
        }
    }

    /** Returns the receiver of the message. The first node is 0. */
    private int target(int message) {
        return (int) nodeStates.message(message).to() - 1;
    }

    private void expandUp(int node, Facts now) {
        if (now.isLeader()) {
            step(node, Input.TICK.with(0), NO_MESSAGE, Budget.TICKS);
            step(node, Input.SILENCE.with(0), NO_MESSAGE, Budget.SILENCES);
            step(node, Input.PROPOSE.with(0), NO_MESSAGE, Budget.PROPOSALS);
            step(node, Input.READ.with(ghost().reads().size()), NO_MESSAGE, Budget.READS);
            for (int other = 1; other <= nodes; other++) {
                if (other != node + 1) {
                    step(node, Input.TRANSFER.with(other), NO_MESSAGE, Budget.TRANSFERS);
                    step(node, Input.RECONNECT.with(other), NO_MESSAGE, Budget.RECONNECTS);
                }
            }
            if (allows(Budget.CHANGES)) {
                for (Configuration wanted : bounds.changes()) {
                    int change = nodeStates.change(from.state(), node, wanted);
                    if (change != NodeStates.NONE) {
                        step(node, change, NO_MESSAGE, Budget.CHANGES);
                    }
                }
            }
        } else {
            step(node, Input.READ.with(ghost().reads().size()), NO_MESSAGE, Budget.FOLLOWER_READS);
            expandElections(node, now);
        }
        if (allows(Budget.REPORTED_READS)) {
            expandReports(node);
        }
        if (allows(Budget.MEETINGS)) {
            meet(node);
        }
        if (now.batchesWaiting()) {
            step(node, Input.PERSIST.with(0), NO_MESSAGE, null);
        }
        if (now.commitIndex() > now.snapshot().index()) {
            step(node, Input.SNAPSHOT.with(0), NO_MESSAGE, Budget.SNAPSHOTS);
        }
        for (int writes = 0; writes <= now.writesWaiting(); writes++) {
            step(node, Input.CRASH.with(writes), NO_MESSAGE, Budget.CRASHES);
        }
    }

    private void expandElections(int node, Facts now) {
        boolean mayBegin = now.term() < bounds.maxTerm();
        if (bounds.isLed()) {
            if (mayBegin && now.status().voter()) {
                step(node, Input.campaign(node), NO_MESSAGE, null);
            }
            return;
        }
        step(node, Input.QUIET.with(0), NO_MESSAGE, null);
        if (mayBegin) {
            step(node, Input.TIMEOUT.with(0), NO_MESSAGE, null);
        }
    }

    private void expandReports(int node) {
        for (int asker = 1; asker <= nodes; asker++) {
            if (asker != node + 1) {
                step(node, Input.REPORT.with(asker), NO_MESSAGE, Budget.REPORTS);
            }
        }
        for (int readId = 0; readId < ghost().reads().size(); readId++) {
            TermReport report = ghost().reads().get(readId).report();
            if (report != null && report.to() == node + 1) {
                int read = nodeStates.newsNumber(new ModelNode.ReportedRead(readId, report));
                step(node, Input.REPORTED_READ.with(read), NO_MESSAGE, Budget.REPORTED_READS);
            }
        }
    }

    private void meet(int node) {
        for (int other = 0; other < nodes; other++) {
            ReplicaStatus status = nodeStates.facts(from.state()[other]).status();
            if (other != node && status != null) {
                step(node, Input.MEET.with(nodeStates.newsNumber(status)), NO_MESSAGE, Budget.MEETINGS);
            }
        }
    }

    private boolean allows(Budget budget) {
        return budget.used(ClusterState.counters(from.state(), nodes)) < bounds.budget(budget);
    }

    private Ghost ghost() {
        return ghosts.get(ClusterState.ghost(from.state(), nodes));
    }

    // ---- one step

    /**
     * @param taken the message that leaves the network, or {@link #NO_MESSAGE}
     * @param budget the budget that the step uses; null if it uses none
     */
    private void step(int node, int input, int taken, Budget budget) {
        if (violation != null || (budget != null && !allows(budget))) {
            return;
        }
        steps++;
        Transition transition = nodeStates.take(from.state()[node], input);
        if (transition.failure() != null) {
            violation = describe(node, input, transition.failure().getMessage());
            return;
        }
        if (nodeStates.facts(transition.next()).term() > bounds.maxTerm()) {
            return;
        }
        try {
            follow(node, input, taken, budget, transition);
        } catch (Ghost.Broken e) {
            violation = describe(node, input, e.getMessage());
        }
    }

    private void follow(int node, int input, int taken, Budget budget, Transition transition) {
        for (int i = 0; i < nodes; i++) {
            facts[i] = nodeStates.facts(i == node ? transition.next() : from.state()[i]);
        }
        // A read that arrives just before its report must see the most, so earlier arrivals need no check.
        boolean readArrives = Input.of(input) == Input.READ || Input.of(input) == Input.REPORT;
        Ghost before = readArrives ? ghost().asked(transition.report()) : ghost();
        Ghost after = before.after(node, facts, transition.reads());
        int ghost = after == ghost() ? ClusterState.ghost(from.state(), nodes) : number(after);
        long counters = ClusterState.counters(from.state(), nodes);
        long used = budget == null ? counters : budget.use(counters);
        int[] sent = Arrays.stream(transition.sent())
                .filter(message -> !facts[target(message)].gone())
                .toArray();
        for (int[] next : ClusterState.after(from.state(), nodes, used, taken, sent, bounds.maxInFlight())) {
            next[node] = transition.next();
            next[nodes + 2] = ghost;
            if (add(next, node, input)) {
                note(nodeStates.facts(from.state()[node]), facts[node], transition);
                note(
                        Reached.READ_SERVED_BY_REPORT,
                        budget == Budget.REPORTED_READS && !transition.reads().isEmpty());
                requireRecovery(next, node, input);
            }
        }
    }

    private void requireRecovery(int[] state, int node, int input) {
        try {
            if (!recovery.isPossible(state)) {
                throw new Ghost.Broken(
                        "Nobody can ever lead and complete the change, even if nothing more goes wrong.");
            }
        } catch (InvariantViolation e) {
            violationAhead = violationAhead == null ? describe(node, input, e.getMessage()) : violationAhead;
        }
    }

    private boolean add(int[] state, int node, int input) {
        int number = seen.size();
        if (!seen.add(ClusterState.fingerprint(state))) {
            return false;
        }
        if (number == parents.length) {
            parents = Arrays.copyOf(parents, number * 2);
            nodesOfSteps = Arrays.copyOf(nodesOfSteps, number * 2);
            inputs = Arrays.copyOf(inputs, number * 2);
        }
        parents[number] = from.number();
        nodesOfSteps[number] = node;
        inputs[number] = input;
        frontier.add(new Found(state, number, from.depth() + 1));
        return true;
    }

    private int number(Ghost ghost) {
        Integer known = ghostNumbers.putIfAbsent(ghost, ghosts.size());
        if (known == null) {
            ghosts.add(ghost);
            return ghosts.size() - 1;
        }
        return known;
    }

    private void note(Facts before, Facts after, Transition transition) {
        note(Reached.ELECTED, after.isLeader() && !before.isLeader());
        note(Reached.ELECTED_IN_A_LATER_TERM, after.isLeader() && !before.isLeader() && after.term() > 1);
        note(Reached.TWO_LEADERS, Arrays.stream(facts).filter(Facts::isLeader).count() > 1);
        note(Reached.COMMITTED, after.up() && after.commitIndex() > before.commitIndex());
        if (before.up() && after.up() && isTruncated(before, after)) {
            noteTruncation(before, after);
        }
        note(Reached.RESTARTED, after.up() && !before.up());
        note(Reached.WRITES_LOST, before.up() && !after.up() && before.writesWaiting() > 0);
        note(Reached.READ_SERVED, !transition.reads().isEmpty());
        note(Reached.READ_SERVED_BY_FOLLOWER, !transition.reads().isEmpty() && !after.isLeader());
        note(
                Reached.SNAPSHOT_INSTALLED,
                before.up()
                        && after.up()
                        && after.snapshot().index() > before.snapshot().index()
                        && after.commitIndex() > before.commitIndex());
        for (int message : transition.sent()) {
            note(Reached.HANDED_OVER, nodeStates.message(message) instanceof Message.TimeoutNow);
        }
        note(Reached.DISK_LOST, after.life() == Life.LOST);
        note(Reached.SERVER_DELETED, after.life() == Life.REMOVED);
        if (before.up() && after.up()) {
            noteChange(before, after);
        }
    }

    private void noteTruncation(Facts before, Facts after) {
        long index = Math.min(before.lastIndex(), after.lastIndex());
        long otherHolders = Arrays.stream(facts)
                .filter(other -> other.disk().holds(index, before.termAt(index)))
                .count();
        note(Reached.TRUNCATED, true);
        note(Reached.MAJORITY_OVERWRITTEN, 1 + otherHolders > nodes / 2);
    }

    private void noteChange(Facts before, Facts after) {
        long index = after.configurations().lastKey();
        Configuration newest = after.configuration();
        note(Reached.JOINT, newest.isJoint());
        note(Reached.CHANGE_TAKEN_BACK, index < before.configurations().lastKey());
        boolean isCompleted = !newest.isJoint()
                && index > after.base().index()
                && after.commitIndex() >= index
                && before.commitIndex() < index;
        note(Reached.VOTERS_CHANGED, isCompleted);
        Long joint = after.configurations().lowerKey(index);
        note(
                Reached.CHANGE_COMPLETED_BY_ANOTHER_LEADER,
                isCompleted && joint > after.base().index() && after.termAt(joint) < after.termAt(index));
    }

    private static boolean isTruncated(Facts before, Facts after) {
        long last = Math.min(before.lastIndex(), after.lastIndex());
        return last > after.base().index() && last > before.base().index() && before.termAt(last) != after.termAt(last);
    }

    private void note(Reached what, boolean happened) {
        if (happened) {
            reached.merge(what, 1L, Long::sum);
        }
    }

    // ---- the way to a violation

    /** Returns the violation and the steps that lead to it. After each step comes the state of its node. */
    private String describe(int lastNode, int lastInput, String violated) {
        ArrayDeque<Integer> path = new ArrayDeque<>();
        for (int number = from.number(); number > 0; number = parents[number]) {
            path.push(number);
        }
        StringBuilder text = new StringBuilder(violated);
        int[] at = first.clone();
        for (int i = 0; i < nodes && bounds.isLed(); i++) {
            text.append(String.format("%n     node %d is %s", i + 1, nodeStates.facts(at[i])));
        }
        int count = 0;
        for (int number : path) {
            text.append(String.format("%n%3d. %s", ++count, line(at, nodesOfSteps[number], inputs[number])));
        }
        return text.append(String.format("%n%3d. %s", ++count, line(at, lastNode, lastInput)))
                .toString();
    }

    private String line(int[] at, int node, int input) {
        Transition transition = nodeStates.take(at[node], input);
        String what = "node " + (node + 1) + " " + words(input);
        if (transition.failure() != null) {
            return what + ": " + transition.failure();
        }
        at[node] = transition.next();
        return what + " -> " + nodeStates.facts(at[node]);
    }

    private String words(int input) {
        int argument = Input.argument(input);
        return switch (Input.of(input)) {
            case RECEIVE -> "receives " + nodeStates.message(argument);
            case TIMEOUT -> "has not heard of a leader: its election timer fires";
            case QUIET -> "has not heard of a leader for the shortest timeout";
            case CAMPAIGN -> "runs for election";
            case TICK -> "sees a heartbeat interval pass";
            case SILENCE -> "sees an election timeout pass without hearing from anybody";
            case PROPOSE -> "is given a command";
            case READ -> "is asked for read " + argument;
            case REPORT -> "reports its term for a read of node " + argument;
            case REPORTED_READ -> "is asked for " + nodeStates.subject(input);
            case TRANSFER -> "is told to hand over to node " + argument;
            case SNAPSHOT -> "takes a snapshot";
            case RECONNECT -> "has a new connection to node " + argument;
            case CHANGE -> "is asked for " + nodeStates.subject(input);
            case MEET -> "hears of " + nodeStates.subject(input);
            case LOSE -> "loses its disk";
            case PERSIST -> "has its first waiting writes on disk";
            case CRASH -> "crashes, " + argument + " of its waiting writes made it";
            case RESTART -> "starts again";
        };
    }
}
