package io.ringleader.lab.movejudge;

import io.ringleader.lab.linearizability.Answer;
import io.ringleader.lab.linearizability.Checker;
import io.ringleader.lab.linearizability.Command;
import io.ringleader.lab.linearizability.HistoryRecorder;
import io.ringleader.lab.linearizability.MemcachedModel;
import io.ringleader.lab.linearizability.Operation;
import io.ringleader.lab.linearizability.Verdict;
import io.ringleader.lab.movejudge.Host.Reply;
import io.ringleader.lab.movejudge.Story.OfGroup;
import io.ringleader.lab.movejudge.Story.OfPartition;
import io.ringleader.lab.movejudge.Story.Step;
import io.ringleader.lab.ringletjudge.Call;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The commands of all clients with their replies. The simulator's checker decides whether they are linearizable. */
final class History {
    /** After a fault or a move, a lifetime may begin again. So the model forbids only an early end. */
    private static final Checker CHECKER =
            Checker.memcached(new MemcachedModel.Settings(0, TimeUnit.DAYS.toNanos(1), 0, 1 << 16));

    private record Asked(int client, Call call, long millis) {}

    private record Answered(Step step, Optional<Reply> origin) {}

    private final HistoryRecorder recorder = new HistoryRecorder();
    private final List<Asked> asked = new ArrayList<>();
    private final Map<Integer, Answered> answered = new HashMap<>();
    private final World world;

    History(World world) {
        this.world = world;
    }

    /** Returns the number of the operation. */
    int invoke(int client, Call call) {
        asked.add(new Asked(client, call, world.now()));
        Command command = switch (call.verb()) {
            case SET -> Command.set(call.value());
            case ADD -> Command.store(Command.Mode.ADD, call.value(), 0, call.lifetime());
            case CAS -> Command.cas(call.value(), world.ledger().rank(call.number()));
            case INCR -> Command.incr(call.number());
            default -> Command.get();
        };
        return recorder.invoke(client, call.key(), command, nanos());
    }

    /** @param origin the server's reply that the router has passed on, if the judge can tell */
    void complete(int operation, String reply, Optional<Reply> origin) {
        Asked ask = asked.get(operation);
        String shown = Item.parse(reply).map(Item::value).orElse(reply);
        Step step = world.story()
                .step(
                        new OfPartition(world.commands().partitionOf(ask.call())),
                        "client " + ask.client() + ": " + ask.call() + ", sent at " + ask.millis() + " ms -> "
                                + Story.quote(shown)
                                + origin.map(each -> ", from " + each.server()).orElse(""));
        answered.put(operation, new Answered(step, origin));
        if (reply.startsWith("SERVER_ERROR outcome unknown")) {
            recorder.unknown(operation, nanos());
        } else if (reply.startsWith("SERVER_ERROR")) {
            recorder.notApplied(operation, nanos());
        } else {
            recorder.completed(operation, answer(ask.call(), reply, step), nanos());
        }
    }

    private Answer answer(Call call, String reply, Step step) {
        Optional<Item> item = Item.parse(reply);
        if (item.isPresent()) {
            Answer hit = Answer.hit(item.get().value());
            boolean isCompared = world.commands().partitionOf(call) == Commands.NAME;
            return item.get()
                    .version()
                    .filter(_ -> isCompared)
                    .map(version -> hit.withCas(world.ledger().rank(version)))
                    .orElse(hit);
        }
        return switch (reply) {
            case "" -> Answer.miss();
            case "STORED", "NOT_STORED", "EXISTS", "NOT_FOUND" -> Answer.of(Answer.Status.valueOf(reply));
            case String number when number.matches("\\d{1,18}") -> Answer.number(Long.parseLong(number));
            default ->
                throw world.story()
                        .fail(
                                "A client gets a reply that fits none of its commands.\n  Pass on the shard's reply, or"
                                        + " reply " + MoveParts.ELSEWHERE + ".",
                                List.of(step));
        };
    }

    void check() {
        Optional<Verdict.KeyVerdict> invalid = CHECKER.check(recorder.history()).firstInvalid();
        if (invalid.isEmpty()) {
            return;
        }
        Verdict.Evidence evidence = invalid.get().evidence();
        Answered wrong = answered.get(evidence.unplaceable().id());
        long millis = wrong.step().millis();
        List<Step> steps = new ArrayList<>(evidence.prefix().reversed().stream()
                .map(Verdict.Linearized::operation)
                .filter(each -> each.isCompleted()
                        && each.completedAt() < evidence.unplaceable().completedAt())
                .limit(2)
                .map(Operation::id)
                .map(id -> answered.get(id).step())
                .toList()
                .reversed());
        String cause = "Only the log may decide a reply, and a partition must move with all its writes.";
        if (wrong.origin().filter(origin -> origin.index() < origin.newest()).orElse(null) instanceof Reply stale) {
            cause = "That reply comes from the state after entry " + stale.index() + ", but the group had already"
                    + " applied entry " + stale.newest() + ". A leader may lag, or may have been replaced (§8).";
            steps.addAll(world.story()
                    .lastUntil(
                            millis,
                            3,
                            stale.server(),
                            new OfGroup(stale.server().group())));
        } else {
            steps.addAll(world.story().lastUntil(millis, 4, wrong.step().topic()));
        }
        throw world.story()
                .fail(
                        "Not linearizable: no order of the commands on "
                                + invalid.get().key() + " explains the last reply.\n  " + cause,
                        steps,
                        wrong.step());
    }

    private long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(world.now());
    }
}
