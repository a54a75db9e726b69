package io.ringleader.lab.movejudge;

import io.ringleader.lab.movejudge.Host.Reply;
import io.ringleader.lab.movejudge.Story.OfPartition;
import io.ringleader.lab.movejudge.Story.OfServer;
import io.ringleader.lab.ringletjudge.Call;
import io.ringleader.lab.ringletjudge.Call.Verb;
import io.ringleader.lab.ringletjudge.Parts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends one command at a time through the student's router. The router knows nothing of groups. Its three nodes of a
 * partition stand for the three servers of one group, and the reply ELSEWHERE makes them stand for the other group.
 */
final class Client {
    private static final Duration ROUTER_TIMEOUT = Duration.ofSeconds(10);
    private static final int RING_NODES = 5;

    /** During faults, an attempt fails this soon. Otherwise each lost message would stop its client for seconds. */
    private static final int ATTEMPT_MILLIS = 250;

    /** An attempt at the wrong group takes an entry of the log, so it fails only after a pause. */
    private static final int ELSEWHERE_MILLIS = 30;

    private final int id;
    private final World world;
    private final Servers servers;
    private final History history;
    private final Parts ringlet;
    private final Function<Call, CompletableFuture<String>> router;
    private final List<Integer> guesses = new ArrayList<>(Ledger.OWNERS);
    private Optional<Reply> lastReply = Optional.empty();
    private Optional<Long> version = Optional.empty();
    private int values;
    private boolean isWaiting;

    Client(int id, World world, Servers servers, History history) {
        this.id = id;
        this.world = world;
        this.servers = servers;
        this.history = history;
        ringlet = world.parts().ringlet();
        router = ringlet.router(this::forward, world.clock(), ROUTER_TIMEOUT);
    }

    boolean isWaiting() {
        return isWaiting;
    }

    /** Sends random commands as long as the faults last. */
    void work() {
        if (servers.hasFaults()) {
            ask(draw(), _ -> world.after(world.random().nextInt(60), this::work));
        }
    }

    private Call draw() {
        String counter = world.commands().key(Commands.COUNTER);
        String name = world.commands().key(Commands.NAME);
        String value = "v" + id + "." + ++values;
        Call set = new Call(0, 0, Verb.SET, name, 0, 0, 0, value);
        return switch (world.random().nextInt(8)) {
            case 0, 1 -> Call.of(Verb.INCR, counter);
            case 2 -> Call.of(Verb.GET, counter);
            case 3 -> set;
            case 4, 5 -> Call.of(Verb.GETS, name);
            case 6 ->
                version.map(seen -> new Call(0, 0, Verb.CAS, name, 0, seen, 0, value))
                        .orElse(set);
            default -> new Call(0, 0, Verb.ADD, world.commands().key(Commands.LOCK), 0, 0, 1, value);
        };
    }

    void ask(Call call, Consumer<String> onReply) {
        int operation = history.invoke(id, call);
        isWaiting = true;
        lastReply = Optional.empty();
        var _ = router.apply(call).thenAccept(reply -> {
            Optional<Reply> origin = lastReply.filter(each -> each.text().equals(reply));
            // A task of its own, because a future would swallow a mistake.
            world.after(0, () -> {
                isWaiting = false;
                history.complete(operation, String.valueOf(reply), origin);
                if (call.verb() == Verb.GETS) {
                    version = Item.parse(reply).flatMap(Item::version);
                }
                onReply.accept(reply);
            });
        });
    }

    private CompletableFuture<String> forward(long node, Call call) {
        int partition = world.commands().partitionOf(call);
        int group = guesses.get(partition);
        int serverId = 1 + ringlet.nodesOf(partition, RING_NODES).indexOf(node);
        CompletableFuture<String> attempt = new CompletableFuture<>();
        Runnable fail = () -> attempt.completeExceptionally(new IOException("The attempt has failed."));
        Consumer<Reply> onReply = reply -> {
            if (reply.text().equals(MoveParts.ELSEWHERE)) {
                guesses.set(partition, 1 - group);
                world.after(ELSEWHERE_MILLIS, fail);
            } else if (!attempt.isDone()) {
                requireSession(call, reply);
                lastReply = Optional.of(reply);
                attempt.complete(reply.text());
            }
        };
        boolean isRead = call.verb() == Verb.GET || call.verb() == Verb.GETS;
        servers.send(new OfServer(group, serverId), world.commands().client(call), isRead, onReply, fail);
        if (servers.hasFaults()) {
            world.after(ATTEMPT_MILLIS, fail);
        }
        return attempt;
    }

    /** The checker would accept a lost session, because the outcome of its write is only unknown. */
    private void requireSession(Call call, Reply reply) {
        if (reply.text().equals(ringlet.expired())) {
            Story story = world.story();
            OfPartition partition = new OfPartition(world.commands().partitionOf(call));
            throw story.fail(
                    "Session " + call.session() + " of partition " + partition.number() + " is lost, although no table"
                            + " is full.\n  The sessions must go wherever the items go: to the new group, and into"
                            + " each snapshot.",
                    story.last(3, partition),
                    story.step(
                            partition,
                            "client " + id + ": " + call + " -> the session has expired, says " + reply.server()));
        }
    }
}
