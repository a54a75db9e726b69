package io.ringleader.lab.modelcheck;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Message;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.ReplicaStatus;
import io.ringleader.raft.TermReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * All visited states of single nodes, and all messages, each with a number. The next state of a node depends only on
 * its present state and the input. So the real Raft runs once for each pair of state and input. When the same pair
 * occurs again in another state of the cluster, the result is looked up.
 *
 * <p>A Raft cannot be copied. To try an input in a state, the class creates a new Raft and repeats the inputs that
 * first led to this state.
 */
final class NodeStates {
    /**
     * The result of an input at a node.
     *
     * @param failure the exception of the node; null if there was none
     */
    record Transition(int next, int[] sent, List<Effects.Read> reads, TermReport report, RuntimeException failure) {}

    private static final class NodeState {
        final int node;
        final Facts facts;
        final int parent;
        final int input;
        final Map<Integer, Transition> transitions = new HashMap<>();

        NodeState(int node, Facts facts, int parent, int input) {
            this.node = node;
            this.facts = facts;
            this.parent = parent;
            this.input = input;
        }
    }

    static final int NONE = -1;

    private final Bounds bounds;
    private final Fault fault;
    private final List<NodeState> states = new ArrayList<>();
    private final Map<String, Integer> stateNumbers = new HashMap<>();
    private final List<Message> messages = new ArrayList<>();
    private final Map<String, Integer> messageNumbers = new HashMap<>();
    /** The news that a node gets about other servers, see {@link #newsNumber}. */
    private final List<Object> news = new ArrayList<>();

    private final Map<Object, Integer> newsNumbers = new HashMap<>();

    NodeStates(Bounds bounds, Fault fault) {
        this.bounds = bounds;
        this.fault = fault;
    }

    int size() {
        return states.size();
    }

    Facts facts(int state) {
        return states.get(state).facts;
    }

    Message message(int number) {
        return messages.get(number);
    }

    int fresh(int node) {
        return number(new ModelNode(node, bounds, fault, bounds.firstDisk(node), true), node, NONE, 0);
    }

    /** The number of a {@link ModelNode.Change}, {@link ModelNode.ReportedRead} or {@link ReplicaStatus}. */
    int newsNumber(Object piece) {
        Integer known = newsNumbers.putIfAbsent(piece, news.size());
        if (known != null) {
            return known;
        }
        news.add(piece);
        return news.size() - 1;
    }

    /**
     * The input that asks a node to change the voters. Each server that becomes a voter must be running, because the
     * input contains its status.
     *
     * @param states the states of all nodes
     * @return {@link #NONE} if one of these servers is not running
     */
    int change(int[] states, int node, Configuration wanted) {
        List<ReplicaStatus> newcomers = wanted.voters().stream()
                .filter(server -> !facts(states[node]).configuration().names(server))
                .map(server -> facts(states[server.intValue() - 1]).status())
                .toList();
        return newcomers.contains(null) ? NONE : Input.CHANGE.with(newsNumber(new ModelNode.Change(wanted, newcomers)));
    }

    /**
     * Returns the message or the news whose number is the argument of the input. Returns null if the argument means
     * something else.
     */
    Object subject(int input) {
        int argument = Input.argument(input);
        return switch (Input.of(input)) {
            case RECEIVE -> messages.get(argument);
            case CHANGE, MEET, REPORTED_READ -> news.get(argument);
            default -> null;
        };
    }

    Transition take(int state, int input) {
        return states.get(state).transitions.computeIfAbsent(input, i -> run(state, i));
    }

    private Transition run(int state, int input) {
        ModelNode node = rebuild(state);
        try {
            ModelNode.Output output = take(node, input);
            int[] sent = output.sent().stream().mapToInt(this::messageNumber).toArray();
            return new Transition(
                    number(node, states.get(state).node, state, input), sent, output.reads(), output.report(), null);
        } catch (RuntimeException e) {
            return new Transition(state, new int[0], List.of(), null, e);
        }
    }

    private ModelNode.Output take(ModelNode node, int input) {
        return node.take(input, subject(input));
    }

    /** Creates the node and repeats its inputs since its start or its last crash. */
    private ModelNode rebuild(int state) {
        ArrayDeque<Integer> inputs = new ArrayDeque<>();
        int at = state;
        while (states.get(at).parent != NONE && states.get(at).facts.up()) {
            inputs.push(states.get(at).input);
            at = states.get(at).parent;
        }
        NodeState first = states.get(at);
        StableStorage disk = first.parent == NONE ? bounds.firstDisk(first.node) : first.facts.disk();
        ModelNode node = new ModelNode(first.node, bounds, fault, disk, first.facts.up());
        inputs.forEach(input -> take(node, input));
        return node;
    }

    private int number(ModelNode node, int id, int parent, int input) {
        Integer known = stateNumbers.putIfAbsent(node.describe(), states.size());
        if (known != null) {
            return known;
        }
        states.add(new NodeState(id, node.facts(), parent, input));
        return states.size() - 1;
    }

    private int messageNumber(Message message) {
        String text = message.toString();
        if (message instanceof InstallSnapshot chunk) {
            text += Configuration.decode(chunk.data(), 0, chunk.data().length);
        }
        Integer known = messageNumbers.putIfAbsent(text, messages.size());
        if (known != null) {
            return known;
        }
        messages.add(message);
        return messages.size() - 1;
    }
}
