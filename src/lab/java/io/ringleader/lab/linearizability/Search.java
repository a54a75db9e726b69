package io.ringleader.lab.linearizability;

import io.ringleader.lab.linearizability.Verdict.Evidence;
import io.ringleader.lab.linearizability.Verdict.KeyVerdict;
import io.ringleader.lab.linearizability.Verdict.Linearized;
import io.ringleader.lab.linearizability.Verdict.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Searches for an order of the operations on one key that explains every answer. The search is depth first: it adds one
 * operation to the order at a time. When no operation fits, it takes back the last operation and tries another one
 * (Wing and Gong 1993).
 *
 * <p>Which operations can be next? The order must agree with real time: if operation 1 returned before operation 2 was
 * invoked, operation 1 comes first. So the next operation must have been invoked before any remaining operation
 * returned ({@link Pending}). The model decides whether the answer of this operation is possible in the present state,
 * and which states can follow.
 *
 * <p>Four rules keep the search short:
 *
 * <ul>
 *   <li>The search visits each configuration only once: {@link Configurations} (Lowe 2017).
 *   <li>Just in time (Lowe 2017, section 4): an operation must be in the order by the time it returns, but need not be
 *       there earlier. So the search first tries the operation that returns next. It tries operations with an unknown
 *       outcome last, because a valid order may leave them out.
 *   <li>Suppose a read is possible now. Then the search adds it here and tries nothing else in its place, because every
 *       valid order can be rearranged to have the read here. This is not true for a write that changes nothing here,
 *       such as a flush of an empty store: the order may need it later.
 *   <li>If several operations with an unknown outcome have the same command, the search tries only the operation that
 *       was invoked first. That operation can take effect wherever a later operation can.
 * </ul>
 *
 * <p>The search does not use recursion, because an order can be longer than the stack of a thread allows. Each object
 * is used once.
 *
 * @param <S> the states of the model
 */
final class Search<S> {
    /** An {@link Evidence} lists at most this many states. */
    static final int MAX_STATES = 16;

    private static final int NONE = -1;

    private final Model<S> model;
    private final Limits limits;
    private final List<Operation> operations;
    /** The completed operations, in the order of invocation. The number of an operation is its index in this list. */
    private final List<Operation> completed = new ArrayList<>();
    /**
     * The operations with an unknown outcome, in the order of invocation. The number of an operation is its index in
     * this list.
     */
    private final List<Operation> unknown = new ArrayList<>();
    /**
     * For each operation in {@link #unknown}, the number of the previous operation with the same command;
     * {@link #NONE} if there is none.
     */
    private final int[] twins;
    /**
     * For each operation in {@link #completed}, the number of the previous completed operation of the same client;
     * {@link #NONE} if there is none. A client's commands on one key take effect in the order in which the client sent
     * them, even if the client did not wait for the answers.
     */
    private final int[] predecessors;
    /** Whether the times of the operations matter, and not only their order. This is so if items can expire. */
    private final boolean timed;

    private final Pending pending;
    private final BitSet completedUsed = new BitSet();
    private final BitSet unknownUsed = new BitSet();
    private final Configurations<S> configurations = new Configurations<>();
    private final Deque<Frame<S>> path = new ArrayDeque<>();
    private long steps;

    /** The number of the event at which {@link #blocked} returned; -1 if {@link #blocked} is null. */
    private int blockedAt = -1;
    /**
     * The operation at which the search got stuck; null if the search never got stuck. There is an order for all
     * operations that returned before this operation, but no order that also contains this operation.
     */
    private Operation blocked;
    /** The shortest order for everything that returned before {@link #blocked}. */
    private List<Frame<S>> blockedPath = List.of();
    /** Some states of the key in which the answer of {@link #blocked} is impossible. */
    private final Set<S> blockedStates = new LinkedHashSet<>();

    /**
     * @param operations the operations on one key, in the order of invocation. Operations that were not applied must be
     *     left out
     */
    Search(Model<S> model, List<Operation> operations, Limits limits) {
        this.model = model;
        this.limits = limits;
        this.operations = operations;
        for (Operation o : operations) {
            (o.isCompleted() ? completed : unknown).add(o);
        }
        timed = operations.stream().anyMatch(o -> o.command().isTimed());
        twins = twins(unknown);
        predecessors = predecessors(completed);
        pending = new Pending(completed);
    }

    private static int[] predecessors(List<Operation> completed) {
        int[] predecessors = new int[completed.size()];
        Map<Integer, Integer> last = new HashMap<>();
        for (int i = 0; i < predecessors.length; i++) {
            Integer before = last.put(completed.get(i).client(), i);
            predecessors[i] = before == null ? NONE : before;
        }
        return predecessors;
    }

    private static int[] twins(List<Operation> unknown) {
        int[] twins = new int[unknown.size()];
        for (int i = 0; i < twins.length; i++) {
            int twin = i - 1;
            while (twin >= 0
                    && !unknown.get(twin).command().equals(unknown.get(i).command())) {
                twin--;
            }
            twins[i] = twin < 0 ? NONE : twin;
        }
        return twins;
    }

    /**
     * One step of the order: its operation, the state after it, and the candidates, which are the operations that the
     * search can try next.
     */
    private static final class Frame<S> {
        /** Null in the first frame, which comes before any operation. */
        final Operation operation;

        /**
         * The index of the operation in {@link #completed}. If the outcome of the operation is unknown, this is
         * {@code ~i}, where {@code i} is the index of the operation in {@link #unknown}.
         */
        final int move;

        final S state;
        /** The earliest possible time of this step: the latest invocation of an operation in the order so far. */
        final long nowNanos;
        /**
         * The remaining operation that returns first. The next step must take effect before this return. Null if no
         * operation remains.
         */
        final Operation target;

        private final int[] candidates;
        private int candidateCount;
        private int candidate = -1;
        /** The possible states after the current candidate that the search has not tried yet. */
        Iterator<S> states = Collections.emptyIterator();

        Frame(Operation operation, int move, S state, long nowNanos, Operation target, int[] candidates) {
            this.operation = operation;
            this.move = move;
            this.state = state;
            this.nowNanos = nowNanos;
            this.target = target;
            this.candidates = candidates;
            candidateCount = candidates.length;
        }

        int candidate() {
            return candidates[candidate];
        }

        boolean nextCandidate() {
            candidate++;
            return candidate < candidateCount;
        }

        /** Skips the remaining candidates, because the current candidate is as good as any other. */
        void commit() {
            candidateCount = candidate + 1;
        }
    }

    KeyVerdict run(String key) {
        path.push(frame(null, 0, model.initial(), Long.MIN_VALUE));
        while (!path.isEmpty()) {
            Frame<S> top = path.peek();
            if (top.target == null) {
                return new KeyVerdict(key, Result.VALID, order(path), null, null, steps);
            }
            if (steps > limits.maxSteps() || configurations.size() > limits.maxConfigurations()) {
                return new KeyVerdict(key, Result.UNDECIDED, List.of(), null, reason(), steps);
            }
            if (!extend(top)) {
                noteBlocked(top);
                path.pop();
                if (top.operation != null) {
                    takeBack(top.move);
                }
            }
        }
        return new KeyVerdict(key, Result.INVALID, List.of(), evidence(), null, steps);
    }

    private Frame<S> frame(Operation operation, int move, S state, long nowNanos) {
        int first = pending.firstToReturn();
        if (first == Pending.NONE) {
            return new Frame<>(operation, move, state, nowNanos, null, new int[0]);
        }
        Operation target = completed.get(first);
        return new Frame<>(operation, move, state, nowNanos, target, candidates(first, target.completedAt()));
    }

    /**
     * Returns the operations that the search can try next, in the order in which it tries them. The list begins with
     * {@code target}, which is the remaining completed operation that returned first.
     */
    private int[] candidates(int target, int returnOfTarget) {
        IntStream.Builder moves = IntStream.builder();
        moves.add(target);
        for (int other : pending.invokedBeforeFirstReturn()) {
            boolean isInOrder = predecessors[other] == NONE || completedUsed.get(predecessors[other]);
            if (other != target && isInOrder) {
                moves.add(other);
            }
        }
        for (int i = 0; i < twins.length && unknown.get(i).invokedAt() < returnOfTarget; i++) {
            boolean afterTwin = twins[i] == NONE || unknownUsed.get(twins[i]);
            if (afterTwin && !unknownUsed.get(i)) {
                moves.add(~i);
            }
        }
        return moves.build().toArray();
    }

    /** Adds one operation to the order. Returns false if the last step has no more candidates. */
    private boolean extend(Frame<S> top) {
        while (true) {
            while (top.states.hasNext()) {
                S state = top.states.next();
                int move = top.candidate();
                take(move);
                if (configurations.add(completedUsed, unknownUsed, state)) {
                    Operation o = operation(move);
                    path.push(frame(o, move, state, Math.max(top.nowNanos, o.invokedNanos())));
                    return true;
                }
                takeBack(move);
            }
            if (!top.nextCandidate()) {
                return false;
            }
            top.states = step(top).iterator();
        }
    }

    /** Returns the possible states after the current candidate of the frame. */
    private Collection<S> step(Frame<S> top) {
        steps++;
        Operation o = operation(top.candidate());
        long earliestNanos = Math.max(top.nowNanos, o.invokedNanos());
        Collection<S> states = model.step(top.state, o, earliestNanos, top.target.completedNanos());
        if (!o.isCompleted()) {
            // If an operation with an unknown outcome changes nothing here, do not add it to the order. The search also
            // tries the order without this operation, which leads to the same state.
            return states.stream().filter(state -> !state.equals(top.state)).toList();
        }
        boolean learnsNothing = states.size() == 1 && states.contains(top.state);
        // A read that is possible here can stay here, so skip the other candidates. There is one exception. If times
        // matter, a read that was invoked after the time of this step raises the earliest possible time of all later
        // operations. Then the search must also try the other candidates.
        if (o.isLook() && learnsNothing && (!timed || o.invokedNanos() <= top.nowNanos)) {
            top.commit();
        }
        return states;
    }

    private Operation operation(int move) {
        return move >= 0 ? completed.get(move) : unknown.get(~move);
    }

    private void take(int move) {
        if (move >= 0) {
            pending.lift(move);
            completedUsed.set(move);
        } else {
            unknownUsed.set(~move);
        }
    }

    private void takeBack(int move) {
        if (move >= 0) {
            pending.unlift(move);
            completedUsed.clear(move);
        } else {
            unknownUsed.clear(~move);
        }
    }

    /** Converts a path of the search to the order of its operations. A path has its last step first. */
    private List<Linearized> order(Collection<Frame<S>> frames) {
        List<Linearized> order = new ArrayList<>(frames.size());
        for (Frame<S> frame : frames) {
            if (frame.operation != null) {
                order.add(new Linearized(frame.operation, frame.nowNanos, frame.state.toString()));
            }
        }
        Collections.reverse(order);
        return List.copyOf(order);
    }

    /**
     * Called when the search gives up this frame, because none of its candidates leads to a complete order. Remembers
     * the order up to this frame as evidence, unless another order got further.
     */
    private void noteBlocked(Frame<S> top) {
        if (top.target.completedAt() < blockedAt) {
            return;
        }
        boolean further = top.target.completedAt() > blockedAt;
        if (further) {
            blocked = top.target;
            blockedAt = blocked.completedAt();
            blockedStates.clear();
        }
        // A shorter order is better evidence, because it contains fewer unimportant operations.
        if (further || path.size() < blockedPath.size()) {
            blockedPath = new ArrayList<>(path);
        }
        if (blockedStates.size() < MAX_STATES) {
            blockedStates.add(top.state);
        }
    }

    private Evidence evidence() {
        Set<Operation> placed = new HashSet<>();
        List<Linearized> blockedOrder = order(blockedPath);
        blockedOrder.forEach(done -> placed.add(done.operation()));
        List<Operation> open = operations.stream()
                .filter(o ->
                        o != blocked && o.invokedAt() < blockedAt && o.deadline() > blockedAt && !placed.contains(o))
                .toList();
        List<String> states = blockedStates.stream().map(Object::toString).toList();
        return new Evidence(blocked, open, blockedOrder, states);
    }

    private String reason() {
        String most = blocked == null ? "" : " No order was found that gets past the return of " + blocked + ".";
        return "the search was given up after " + steps + " steps with " + configurations.size()
                + " configurations, the limits are " + limits.maxSteps() + " and " + limits.maxConfigurations() + "."
                + most;
    }
}
