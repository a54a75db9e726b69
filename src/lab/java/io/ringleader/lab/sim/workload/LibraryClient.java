package io.ringleader.lab.sim.workload;

import io.ringleader.config.Schema;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Proxies;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.Call.Item;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A client that behaves like a real library. It sends pipelines, in which some commands have no answer. It takes an
 * error for the end of all answers, and gives up if an answer takes too long. Then it closes the connection, although
 * answers may be under way, and connects to another node. There it reads its keys and overwrites them, as a program
 * does that repeats its work. Afterwards it takes new keys.
 *
 * <p>No other client writes its keys, so it knows each answer in advance. This shows commands that are lost, repeated
 * or out of order.
 */
final class LibraryClient {
    private static final int KEYS = 3;
    private static final int PAUSE_MILLIS = 150;
    private static final int HASTY_MILLIS = 500;
    /** Transactions need not wait for earlier ones, and a node refuses a large value at once. */
    private static final Set<Call.Kind> MAY_OVERTAKE = Set.of(Call.Kind.SET_TOO_LARGE, Call.Kind.TRANSACTION);

    private final SimCluster cluster;
    private final OwnKeys plan;
    private final Random random;
    private final Values values;
    /** Whether the client gives up long before the command timeout, so that its writes may still be in flight. */
    private final boolean isHasty;

    private List<String> keys;
    /** The items of the keys after all commands whose outcome is known. */
    private final Map<String, Item> state = new HashMap<>();
    /** The commands whose outcome is not known, in the order in which the client has sent them. */
    private final ArrayDeque<Call> open = new ArrayDeque<>();

    /** A command in {@link #open} that has certainly taken effect, although earlier commands may have been refused. */
    private Call acknowledged;

    private int node;
    private TextClient connection;
    /** When the client has last sent a pipeline or got an answer. */
    private long activeMillis;
    /** When the client has last sent a pipeline. */
    private long sentMillis;

    /** Whether the node stood still when the client sent its last pipeline, and has answered nothing since. */
    private boolean isUnread;

    private boolean isRecovering;

    LibraryClient(SimCluster cluster, OwnKeys plan, boolean isHasty) {
        this.isHasty = isHasty;
        this.cluster = cluster;
        this.plan = plan;
        values = plan.values;
        random = cluster.world().random();
        keys = values.newKeys(KEYS);
        node = cluster.anyServer(random);
    }

    List<String> keys() {
        return keys;
    }

    boolean isIdle() {
        return open.isEmpty() && !isRecovering;
    }

    /** Sends a random pipeline, unless the client still waits for answers. */
    void act() {
        if (!isIdle()) {
            return;
        }
        List<Call> pipeline = new ArrayList<>();
        boolean quiet = false;
        for (int i = random.nextInt(plan.pipelineMax); i >= 0; i--) {
            Call.Kind kind = plan.kinds.get(random.nextInt(plan.kinds.size()));
            // The answer to such a command says nothing about an earlier command without an answer.
            boolean mustBeQuiet = quiet && MAY_OVERTAKE.contains(kind);
            boolean wanted = mustBeQuiet || random.nextDouble() < plan.quietShare;
            Call call = Call.draw(
                    kind,
                    Draws.some(random, keys, KEYS),
                    values.newWord(),
                    wanted,
                    cluster.options(),
                    cluster.fastestMillis());
            pipeline.add(call);
            quiet = call.answer() == null;
        }
        if (quiet) {
            pipeline.add(Call.read("get", Draws.some(random, keys, 1)));
        }
        send(pipeline);
    }

    /** Reads all keys. */
    void audit() {
        send(List.of(Call.read("get", keys)));
    }

    private void send(List<Call> pipeline) {
        long idleMillis = cluster.options().settings.get(Schema.CLIENT_IDLE);
        boolean isStale = idleMillis > 0 && cluster.nowMillis() - activeMillis > idleMillis / 2;
        if (connection == null || connection.isClosed() || isStale) {
            connect();
        }

        activeMillis = cluster.nowMillis();
        sentMillis = activeMillis;
        isUnread = Proxies.isProxy(node) ? !cluster.proxies().get(node).isAwake() : cluster.isStalled(node, "client");
        open.addAll(pipeline);
        TextClient used = connection;
        for (Call call : pipeline) {
            for (String command : call.commands()) {
                boolean isLast = command.equals(call.commands().getLast());
                if (call.answer() == null) {
                    used.sendOnly(command + "\r\n");
                } else {
                    used.send(command, answer -> onAnswer(used, call, isLast, answer));
                }
            }
        }
        awaitAnswer(used);
    }

    private void connect() {
        TextClient old = connection;
        connection = cluster.client(node);
        if (old != null) {
            old.close();
        }
    }

    private void awaitAnswer(TextClient used) {
        long sinceMillis = activeMillis;
        cluster.world().after(isHasty ? HASTY_MILLIS : plan.patienceMillis(), () -> {
            if ((isHasty || plan.givesUp) && used == connection && !open.isEmpty() && activeMillis == sinceMillis) {
                abandon("no answer to " + open.peek());
            }
        });
    }

    private void onAnswer(TextClient used, Call call, boolean isLast, String answer) {
        if (used != connection || isRecovering) {
            return;
        }
        if (mayHideExpiry(call)) {
            abandon("a command without an answer may have met an expired item");
            return;
        }
        boolean mayHideRefusal = open.peek() != call && plan.hasRefusedWritesSince.test(sentMillis);
        boolean failed =
                answer.equals(TextClient.LOST) || (answer.contains("SERVER_ERROR") && !answer.contains("too large"));
        // If a silent command fails, the node closes the connection. So even a failed read shows that none has failed.
        while (!mayHideRefusal && (failed ? answer.contains("not read") : isLast) && open.peek() != call) {
            open.poll().effect().accept(state);
        }
        if (failed) {
            if (isLast && answer.startsWith("SERVER_ERROR not applied")) {
                open.removeIf(each -> each == call);
            }
            if (mayHideRefusal || answer.contains("out of memory")) {
                addRefusedCalls();
            }
            abandon(call + " is answered " + answer);
        } else if (isLast && mayHideRefusal) {
            acknowledged = call;
            addRefusedCalls();
            abandon("a write with noreply may have found no memory");
        } else if (isLast) {
            String right = open.peek().answer().apply(state);
            if (!answer.equals(right) && open.peek().mayAnswer(answer, state, cluster.fastestMillis())) {
                abandon("its items may have expired");
                return;
            } else if (!answer.equals(right)) {
                throw cluster.failure(("A client gets a wrong answer for its own keys: " + call + " is answered "
                                + answer + ", not " + right)
                        .replace("\r\n", " "));
            }
            open.poll().effect().accept(state);
            isUnread = false;
            activeMillis = cluster.nowMillis();
            awaitAnswer(used);
        }
    }

    /** Returns whether a command without an answer comes before this call, and may have met an item that has expired. */
    private boolean mayHideExpiry(Call call) {
        Map<String, Item> before = new HashMap<>(state);
        for (Call silent : open) {
            if (silent == call) {
                return false;
            }
            if (before.values().stream().anyMatch(item -> item.mayHaveExpired(cluster.fastestMillis()))) {
                return true;
            }
            silent.effect().accept(before);
        }
        return false;
    }

    // ---- after a failure

    /** The node may have refused any of the open commands, and a refused set may remove the old value. */
    private void addRefusedCalls() {
        boolean allSetsRemove = cluster.options().settings.get(Schema.REFUSED_SET_REMOVES);
        List<Call> sent = List.copyOf(open);
        open.clear();
        for (Call each : sent) {
            open.addAll(each == acknowledged ? List.of(each) : List.of(each, each.refused(allSetsRemove)));
        }
    }

    private void abandon(String why) {
        cluster.note("a client of " + node + " gives up " + open + ": " + why);

        isRecovering = true;
        connection.close();
        connection = null;
        recover(node);
    }

    /** Asks any node for the keys, again and again until a node answers. */
    private void recover(int abandonedNode) {
        ask("get " + String.join(" ", keys), answer -> {
            if (!answer.endsWith("END")) {
                cluster.world().after(PAUSE_MILLIS, () -> recover(abandonedNode));
                return;
            }
            keys.forEach(key -> requirePossible(key, answer));
            List<String> abandoned = keys;
            String word = values.newWord();
            String sets = keys.stream()
                    .map(key -> TextClient.set(key, 0, word) + "\r\n")
                    .collect(Collectors.joining());
            ask(TextClient.transaction(sets), stored -> {
                if (stored.equals("STORED") && !isHasty) {
                    plan.overwritten.add(new OwnKeys.Overwritten(
                            abandoned, word, abandonedNode, isUnread, activeMillis, cluster.nowMillis()));
                }
                keys = values.newKeys(KEYS);
                state.clear();
                open.clear();
                isRecovering = false;
            });
        });
    }

    /** Sends one command on a new connection to a random node. A node that does not answer in time counts as lost. */
    private void ask(String command, Consumer<String> answer) {
        node = cluster.anyServer(random);
        TextClient once = cluster.client(node);
        once.sendWithin(plan.patienceMillis(), command, text -> {
            once.close();
            answer.accept(text);
        });
    }

    /** Requires that some of the open commands, in their order, explain the value of the key in this answer. */
    private void requirePossible(String key, String answer) {
        Set<Map<String, Item>> states = new HashSet<>(List.of(new HashMap<>(state)));
        addExpired(states);
        for (Call call : open) {
            List<Map<String, Item>> earlier = List.copyOf(states);
            if (call == acknowledged) {
                states.clear();
            }
            for (Map<String, Item> before : earlier) {
                Map<String, Item> after = new HashMap<>(before);
                call.effect().accept(after);
                states.add(after);
            }
            addExpired(states);
        }
        Matcher found = Pattern.compile("VALUE " + key + " 0 \\d+\r\n(.*)").matcher(answer);
        String value = found.find() ? found.group(1) : null;
        if (states.stream()
                .noneMatch(each ->
                        Objects.equals(each.containsKey(key) ? each.get(key).value() : null, value))) {
            throw cluster.failure("A key has an impossible value: " + key + " was " + state.get(key) + ", and is "
                    + value + " after perhaps " + open);
        }
    }

    private void addExpired(Set<Map<String, Item>> states) {
        long fastestMillis = cluster.fastestMillis();
        List.copyOf(states).forEach(each -> states.addAll(Call.afterExpiry(each, fastestMillis)));
    }
}
