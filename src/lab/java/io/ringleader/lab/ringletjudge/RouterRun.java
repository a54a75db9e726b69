package io.ringleader.lab.ringletjudge;

import static io.ringleader.lab.ringletjudge.Trial.oneOf;

import io.ringleader.lab.ringletjudge.Call.Verb;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** A run of stage 3: clients use the router of node 1, in simulated time. The judge plays the five nodes. */
final class RouterRun {
    private static final List<Long> NODES = List.of(1L, 2L, 3L, 4L, 5L);

    /** Node 1 has a replica of partition 0, but not of partition 1. */
    private static final int PARTITIONS = 2;

    private static final int REQUESTS_PER_SECOND_AND_COMMAND_MAX = 400;
    private static final int NEEDLESS_SESSIONS_MAX = 2;
    private static final long QUIET_AFTER_MILLIS = 5_000;
    private static final IOException NO_ANSWER = new IOException("The node gives no answer.");

    private record Faults(String title, List<Health> kinds, boolean hasEvictions) {}

    private static final List<Faults> FAULTS = List.of(
            new Faults("without faults", List.of(), false),
            new Faults("with dead and hanging nodes", List.of(Health.DEAD, Health.HANGING), false),
            new Faults("with lost answers", List.of(Health.LOSING, Health.DEAD), false),
            new Faults("with slow nodes and late requests", List.of(Health.SLOW, Health.LATE), false),
            new Faults("with sessions that expire during a write", List.of(Health.FORGETTING), false),
            new Faults("with all faults and evicted sessions", List.of(Health.values()), true));

    private final Parts parts;
    private final Story story;
    private final Faults faults;
    private final Thread thread = Thread.currentThread();
    private final SimulatedClock clock = new SimulatedClock();
    private final Map<Long, Health> health = new HashMap<>();
    private final List<CountingPartition> partitions = new ArrayList<>();
    private final List<List<Long>> nodesByPartition = new ArrayList<>();
    private final Map<String, RouterPromises> commandsByKey = new LinkedHashMap<>();
    private final Function<Call, CompletableFuture<String>> router;

    /** For each session, when a client got an error because the session had expired. */
    private final Map<Long, Long> failedSessions = new HashMap<>();

    private final Set<Integer> writtenPartitions = new HashSet<>();
    private final int[] needlessSessions = new int[PARTITIONS];
    private int nextKey = 1;
    private int openCommands;
    private long lastReplyMillis;
    private long second;
    private int requestsInSecond;
    private int commandsInSecond;

    /** A future would swallow an exception, so the run keeps the first damage, and throws it after the task. */
    private volatile Damage damage;

    private RouterRun(Parts parts, Story story, Faults faults) {
        this.parts = parts;
        this.story = story;
        this.faults = faults;
        NODES.forEach(node -> health.put(node, Health.WELL));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            partitions.add(new CountingPartition(1 + 1_000_000L * partition, parts.expired()));
            nodesByPartition.add(parts.nodesOf(partition, NODES.size()));
        }
        router = parts.router(this::send, clock, Duration.ofMillis(RouterPromises.TIMEOUT_MILLIS));
    }

    static void judge(Parts parts) throws InterruptedException {
        for (Faults faults : FAULTS) {
            new Trial<RouterRun>(
                            faults.title(),
                            story -> new RouterRun(parts, story, faults),
                            random -> step(random, faults),
                            run -> run.pass(3 * RouterPromises.REPLY_MAX_MILLIS))
                    .judge();
        }
    }

    private static Consumer<RouterRun> step(Random random, Faults faults) {
        int dice = random.nextInt(faults.kinds().isEmpty() ? 6 : 12);
        int partition = random.nextInt(PARTITIONS);
        if (dice < 3) {
            Verb verb = random.nextInt(4) == 0 ? Verb.GET : Verb.INCR;
            return run -> run.begin(verb, partition);
        }
        if (dice < 6) {
            long millis = oneOf(random, List.of(15L, 25L, 100L, 100L, 1_000L, 3_000L, 12_000L));
            return run -> run.pass(millis);
        }
        if (dice == 11 && faults.hasEvictions()) {
            return run -> run.evict(partition);
        }
        Health kind = random.nextInt(3) == 0 ? Health.WELL : oneOf(random, faults.kinds());
        List<Long> nodes = random.nextInt(3) == 0 ? NODES : List.of(oneOf(random, NODES));
        return run -> run.change(nodes, kind);
    }

    // ---- steps

    private void begin(Verb verb, int partition) {
        while (parts.partitionOf("k" + nextKey) != partition) {
            nextKey++;
        }
        Call call = Call.of(verb, "k" + nextKey++);
        List<Long> nodes = nodesByPartition.get(partition);
        RouterPromises command = new RouterPromises(call, partition, nodes, clock.nowMillis());
        command.observe(health, clock.nowMillis());
        commandsByKey.put(call.key(), command);
        openCommands++;
        commandsInSecond++;
        tell("A client sends " + call + ". Its partition " + partition + " is at the nodes " + nodes + ".");
        router.apply(call).whenComplete((reply, failure) -> guard(() -> onReply(command, reply, failure)));
        clock.after(Duration.ofMillis(RouterPromises.REPLY_MAX_MILLIS), () -> {
            if (command.isOpen()) {
                throw new Damage(
                        "The client still waits for the reply to %s after %d s. Only the router's timer measures"
                                + " time here, and an exception in a callback of a future prints nothing.",
                        call, RouterPromises.REPLY_MAX_MILLIS / 1_000);
            }
        });
        throwDamage();
    }

    private void pass(long millis) {
        clock.pass(millis, this::throwDamage);
    }

    private void change(List<Long> nodes, Health kind) {
        tell("From now on, " + (nodes.size() == 1 ? "node " + nodes.get(0) : "each node") + " " + kind.text + ".");
        nodes.forEach(node -> health.put(node, kind));
        commandsByKey.values().forEach(command -> command.observe(health, clock.nowMillis()));
    }

    private void evict(int partition) {
        tell("Partition " + partition + " evicts all sessions.");
        partitions.get(partition).evictAll();
    }

    // ---- what the router does

    private void onReply(RouterPromises command, String reply, Throwable failure) {
        if (reply == null) {
            throw new Damage(
                    "The client gets no reply to %s, because the future of execute ends with %s.",
                    command.call, failure);
        }
        tell("The client of " + command.call + " gets " + Story.quote(reply) + ".");
        openCommands--;
        lastReplyMillis = clock.nowMillis();
        command.onReply(reply, partitions.get(command.partition).count(command.call.key()), clock.nowMillis());
        if (reply.startsWith("SERVER_ERROR")) {
            command.expiredSessions.forEach(session -> failedSessions.putIfAbsent(session, clock.nowMillis()));
        }
        if (command.call.verb() == Verb.INCR) {
            writtenPartitions.add(command.partition);
        }
    }

    private CompletableFuture<String> send(long node, Call call) {
        CompletableFuture<String> answer = new CompletableFuture<>();
        guard(() -> {
            if (Thread.currentThread() != thread) {
                throw new Damage("The router sends from another thread. Use no executor, only the router's timer.");
            }
            story.tellOnce(
                    clock.nowMillis(),
                    List.of(node, call),
                    () -> "The router sends " + describe(call) + " to node " + node + ".");
            requirePauses();
            RouterPromises command = commandsByKey.get(call.key());
            int partition = command == null ? parts.partitionOf(call.key()) : command.partition;
            requireRightAddress(node, partition, call);
            requireSparingUse(partition, call);
            deliver(node, partition, call, answer);
        });
        return answer;
    }

    private void deliver(long node, int partition, Call call, CompletableFuture<String> answer) {
        Health kind = health.get(node);
        CompletableFuture<Optional<String>> result = new CompletableFuture<>();
        if (kind.effectMillis != Health.NEVER) {
            clock.after(
                    Duration.ofMillis(kind.effectMillis), () -> result.complete(apply(node, kind, partition, call)));
        }
        if (kind.endMillis != Health.NEVER) {
            clock.after(Duration.ofMillis(kind.endMillis), () -> {
                Optional<String> reply = result.getNow(Optional.empty());
                if (reply.isPresent()) {
                    answer(node, call, reply.get(), answer);
                } else {
                    answer.completeExceptionally(NO_ANSWER);
                }
            });
        }
    }

    /** Returns the reply, unless the node loses it. */
    private Optional<String> apply(long node, Health kind, int partition, Call call) {
        CountingPartition counters = partitions.get(partition);
        int before = counters.count(call.key());
        String reply = counters.execute(call);
        if (counters.count(call.key()) > before) {
            tell("Node " + node + " applies " + call + ". The counter is " + reply + ".");
            commandsByKey.get(call.key()).checkCount(before + 1);
            if (kind == Health.FORGETTING) {
                evict(partition);
                return Optional.empty();
            }
        }
        return kind.answers || kind == Health.FORGETTING ? Optional.of(reply) : Optional.empty();
    }

    private void answer(long node, Call call, String reply, CompletableFuture<String> answer) {
        story.tellOnce(clock.nowMillis(), "Node " + node + " answers " + call + " with " + Story.quote(reply) + ".");
        if (reply.equals(parts.expired())) {
            commandsByKey.get(call.key()).expiredSessions.add(call.session());
        }
        // As in a real node, the reply is a new string. Otherwise a router could compare it with == to
        // Sessions.EXPIRED.
        answer.complete(new String(reply.toCharArray()));
    }

    private void requirePauses() {
        if (clock.nowMillis() / 1_000 != second) {
            second = clock.nowMillis() / 1_000;
            requestsInSecond = 0;
            commandsInSecond = openCommands;
        }
        if (++requestsInSecond > REQUESTS_PER_SECOND_AND_COMMAND_MAX * Math.max(1, commandsInSecond)) {
            throw new Damage(
                    "The router floods the nodes: it sends more than %d requests in a second for one command. Pause"
                            + " after a failure, and let each attempt begin at most one further attempt.",
                    REQUESTS_PER_SECOND_AND_COMMAND_MAX);
        }
        if (openCommands == 0 && clock.nowMillis() > lastReplyMillis + QUIET_AFTER_MILLIS) {
            throw new Damage("The router still sends requests, although all clients have had their replies for 5 s.");
        }
    }

    private void requireRightAddress(long node, int partition, Call call) {
        if (partition >= PARTITIONS || (call.verb() != Verb.OPEN_SESSION && !commandsByKey.containsKey(call.key()))) {
            throw new Damage(
                    "The router sends the key %s, of partition %d, which no client has asked for. The key of a"
                            + " request chooses its partition, even for OPEN_SESSION.",
                    Story.quote(call.key()), partition);
        }
        if (!nodesByPartition.get(partition).contains(node)) {
            throw new Damage("The router asks node %d, which has no replica of partition %d.", node, partition);
        }
        if (call.verb() == Verb.INCR && !partitions.get(partition).hasOpened(call.session())) {
            throw new Damage(
                    "The router sends a write in session %d, which partition %d has never opened. Each partition has"
                            + " its own sessions, and would refuse the write.",
                    call.session(), partition);
        }
    }

    private void requireSparingUse(int partition, Call call) {
        if (call.verb() == Verb.INCR
                && failedSessions.getOrDefault(call.session(), Long.MAX_VALUE)
                        < commandsByKey.get(call.key()).startMillis) {
            throw new Damage(
                    "The router knows that session %d has expired, but uses it again. So one more client gets an error."
                            + " Compare a reply to Sessions.EXPIRED with equals, not with == or !=.",
                    call.session());
        }
        boolean hasIdleSession = faults.kinds().isEmpty() && openCommands == 1 && writtenPartitions.contains(partition);
        if (call.verb() == Verb.OPEN_SESSION
                && hasIdleSession
                && ++needlessSessions[partition] > NEEDLESS_SESSIONS_MAX) {
            throw new Damage("The router opens session after session, although it has idle sessions. That doubles the"
                    + " cost of each write, and evicts the sessions of other routers.");
        }
    }

    private static String describe(Call call) {
        return call.verb() == Verb.OPEN_SESSION ? call + " for " + call.key() : call.toString();
    }

    private void tell(String line) {
        story.tell(clock.nowMillis(), line);
    }

    private void guard(Runnable check) {
        try {
            if (damage == null) {
                check.run();
            }
        } catch (Damage e) {
            damage = e;
        }
    }

    private void throwDamage() {
        if (damage != null) {
            throw damage;
        }
    }
}
