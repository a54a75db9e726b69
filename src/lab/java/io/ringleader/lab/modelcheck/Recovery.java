package io.ringleader.lab.modelcheck;

import io.ringleader.lab.modelcheck.NodeStates.Transition;
import io.ringleader.raft.Configuration;
import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * Checks that a group can still make progress. If there are no more faults, some server must be able to become the
 * leader, commit an entry and complete the change of the voters. A group that never answers again is as bad as one that
 * gives wrong answers, and no property of {@link Ghost} would notice it.
 *
 * <p>The check ignores messages in flight, because they may be lost.
 */
final class Recovery {
    /** Is notified of each step. */
    interface Observer {
        void took(int node, Transition transition);
    }

    /**
     * Enough heartbeat intervals for a leader to bring a learner up to date, to enter and leave a joint configuration,
     * and to transfer its leadership once.
     */
    private static final int MAX_TICKS = 20;

    private static final int ATTEMPTS = 2;

    private final Bounds bounds;
    private final NodeStates nodeStates;
    /** Hashes of groups that can make progress. */
    private final LongSet able = new LongSet();

    Recovery(Bounds bounds, NodeStates nodeStates) {
        this.bounds = bounds;
        this.nodeStates = nodeStates;
    }

    /** @param nodes an array that begins with the number of each node's state */
    boolean isPossible(int[] nodes) {
        int[] now = Arrays.copyOf(nodes, bounds.servers());
        if (!able.add(ClusterState.fingerprint(now))) {
            return true;
        }
        for (int node = 0; node < now.length; node++) {
            if (!facts(now, node).up() && !facts(now, node).gone()) {
                run(now, node, Input.RESTART.with(0), (at, transition) -> {});
            }
        }
        // In the first attempt, an old leader may only learn that it was replaced. So each server has two attempts.
        for (int attempt = 0; attempt < ATTEMPTS * now.length; attempt++) {
            int node = attempt % now.length;
            if (facts(now, node).up() && goesOnUnder(node, now)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the group makes progress if this node starts an election now. */
    private boolean goesOnUnder(int candidate, int[] nodes) {
        // The node may lose its first election, because another node has a higher term or is a candidate of the same
        // term.
        for (int i = 0; i < 2 && mayRun(facts(nodes, candidate)); i++) {
            run(nodes, candidate, Input.campaign(candidate), (at, transition) -> {});
        }
        for (int ticks = 0; ticks < MAX_TICKS; ticks++) {
            int leader = leader(nodes);
            if (leader < 0) {
                return false;
            }
            Facts facts = facts(nodes, leader);
            Configuration goal = goal(nodes, facts);
            boolean isSettled = facts.commitIndex() == facts.lastIndex()
                    && !facts.configuration().isJoint();
            if (isSettled && facts.configuration().voters().equals(goal.voters())) {
                return true;
            }
            // Asks for the change again and again, as real nodes do, because learners need time to catch up.
            boolean isAsked = isSettled && ticks % 2 == 0;
            int input = isAsked ? nodeStates.change(nodes, leader, goal) : Input.TICK.with(0);
            run(nodes, leader, input, (at, transition) -> {});
        }
        return false;
    }

    private static boolean mayRun(Facts candidate) {
        return candidate.up() && !candidate.isLeader();
    }

    /** The leader of the latest term; -1 if there is none. */
    private int leader(int[] nodes) {
        int leader = -1;
        for (int node = 0; node < nodes.length; node++) {
            boolean isLater = leader < 0
                    || facts(nodes, node).term() > facts(nodes, leader).term();
            leader = facts(nodes, node).isLeader() && isLater ? node : leader;
        }
        return leader;
    }

    /**
     * Returns the voters of the last change in the bounds if all of them are running. Otherwise the voters stay the
     * same.
     */
    private Configuration goal(int[] nodes, Facts leader) {
        if (bounds.changes().isEmpty()) {
            return leader.configuration();
        }
        Configuration last = bounds.changes().getLast();
        boolean isPossible = last.voters().stream()
                .allMatch(server -> facts(nodes, server.intValue() - 1).up());
        return isPossible ? last : leader.configuration();
    }

    private Facts facts(int[] nodes, int node) {
        return nodeStates.facts(nodes[node]);
    }

    /** Gives an input to one node. Then all messages arrive in the order of sending, and all writes become durable. */
    void run(int[] nodes, int node, int input, Observer observer) {
        ArrayDeque<int[]> next = new ArrayDeque<>();
        next.add(new int[] {node, input});
        while (!next.isEmpty()) {
            int[] step = next.poll();
            int at = step[0];
            boolean isDone =
                    step[1] == Input.PERSIST.with(0) && !facts(nodes, at).batchesWaiting();
            if (isDone || facts(nodes, at).gone()) {
                continue;
            }
            Transition transition = nodeStates.take(nodes[at], step[1]);
            if (transition.failure() != null) {
                throw transition.failure();
            }
            nodes[at] = transition.next();
            observer.took(at, transition);
            if (facts(nodes, at).batchesWaiting()) {
                next.add(new int[] {at, Input.PERSIST.with(0)});
            }
            for (int message : transition.sent()) {
                int target = (int) nodeStates.message(message).to() - 1;
                next.add(new int[] {target, Input.RECEIVE.with(message)});
            }
        }
    }
}
