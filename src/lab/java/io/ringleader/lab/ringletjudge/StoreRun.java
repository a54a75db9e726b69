package io.ringleader.lab.ringletjudge;

import static io.ringleader.lab.ringletjudge.Trial.oneOf;

import io.ringleader.driver.StateMachine;
import io.ringleader.driver.StateMachineCheck;
import io.ringleader.lab.project.Mistake;
import io.ringleader.lab.project.StudentCode;
import io.ringleader.lab.project.Watchdog;
import io.ringleader.lab.ringletjudge.Call.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;

/** A run of stage 1: one client uses a store, and a model of memcached checks each reply and each item. */
final class StoreRun {
    private static final List<String> KEYS = List.of("a", "b");
    private static final List<Verb> WRITES = List.of(Verb.SET, Verb.SET, Verb.ADD, Verb.CAS, Verb.INCR, Verb.DELETE);
    private static final List<String> PLAIN_VALUES = List.of("0", "9", "41", "hello");
    private static final List<String> ODD_VALUES =
            List.of("", "007", "-1", "18446744073709551615", "18446744073709551616", "two words", "a\r\nb", "\0\u00ff");
    private static final String LARGEST_VALUE = "x".repeat(65_536);

    private final Parts parts;
    private final Story story;
    private final List<Call> log = new ArrayList<>();
    private final MemcachedModel model = new MemcachedModel();
    private Machine replica;

    private StoreRun(Parts parts, Story story) {
        this.parts = parts;
        this.story = story;
        replica = newReplica();
        if (KEYS.stream().anyMatch(key -> replica.read(Verb.GET, key).startsWith("VALUE"))) {
            throw new Damage("A new store already has an item. Keep the items in no static field.");
        }
    }

    static void judge(Parts parts) throws InterruptedException {
        for (boolean isOdd : List.of(false, true)) {
            String values = isOdd ? "unusual values" : "plain values";
            trial(parts, "with " + values, random -> step(random, isOdd, false));
            trial(parts, "with " + values + " and snapshots", random -> step(random, isOdd, true));
        }
        Optional<String> failure = StudentCode.silently(
                () -> Watchdog.run(() -> checkStateMachine(parts), Trial.RUN_LIMIT.multipliedBy(12), Optional::of));
        if (failure.isPresent()) {
            throw new Mistake("in the library's StateMachineCheck, which compares two replicas.\n" + failure.get()
                    + "\nThe words of a call are: session, sequence, verb, key, flags, number, lifetime, value.");
        }
    }

    private static void trial(Parts parts, String faults, Function<Random, Consumer<StoreRun>> draw)
            throws InterruptedException {
        new Trial<>(faults, story -> new StoreRun(parts, story), draw, run -> {}).judge();
    }

    private static Optional<String> checkStateMachine(Parts parts) {
        try {
            StateMachineCheck.run(() -> newStore(parts), (random, group) -> {
                for (int i = 0; i < 15; i++) {
                    group.submit(parts.encode(drawWrite(random, false)));
                    Verb read = oneOf(random, List.of(Verb.GET, Verb.GETS));
                    group.read(parts.encode(Call.of(read, oneOf(random, KEYS))));
                }
            });
            return Optional.empty();
        } catch (AssertionError e) {
            return Optional.of(e.getMessage());
        }
    }

    private static Consumer<StoreRun> step(Random random, boolean isOdd, boolean hasSnapshots) {
        int dice = random.nextInt(hasSnapshots ? 10 : 8);
        int behind = 1 + random.nextInt(4);
        Call write = drawWrite(random, isOdd);
        boolean isStale = random.nextInt(3) == 0;
        return switch (dice) {
            case 8 -> run -> run.replace(next -> next.restart(run.replica, run.story));
            case 9 -> run -> run.replace(next -> next.install(run.replica, behind, run.story));
            default -> run -> run.write(write, isStale);
        };
    }

    private static Call drawWrite(Random random, boolean isOdd) {
        Verb verb = oneOf(random, WRITES);
        String key = oneOf(random, KEYS);
        if (verb == Verb.INCR || verb == Verb.DELETE) {
            long amount = oneOf(random, isOdd ? List.of(0L, 1L, -1L) : List.of(1L, 5L));
            return Call.of(verb, key).withNumber(verb == Verb.INCR ? amount : 0);
        }
        long flags = oneOf(random, List.of(0L, 0L, isOdd ? 4_294_967_295L : 7L));
        String value =
                isOdd && random.nextInt(50) == 0 ? LARGEST_VALUE : oneOf(random, isOdd ? ODD_VALUES : PLAIN_VALUES);
        return new Call(0, 0, verb, key, flags, verb == Verb.CAS ? 1 + random.nextInt(9) : 0, 0, value);
    }

    private void write(Call drawn, boolean isStale) {
        long version = model.version(drawn.key());
        Call call = drawn.verb() == Verb.CAS ? drawn.withNumber(isStale ? version - 1 : version) : drawn;
        log.add(call);
        story.tell("Entry " + log.size() + ": " + call);
        String reply = replica.catchUp();
        story.add(" -> " + Story.quote(reply));
        model.checkWrite(call, reply);
        readAll();
    }

    private void replace(Consumer<Machine> fill) {
        Machine next = newReplica();
        fill.accept(next);
        replica = next;
        readAll();
    }

    private void readAll() {
        for (String key : KEYS) {
            model.checkRead(Verb.GET, key, replica.read(Verb.GET, key));
            model.checkRead(Verb.GETS, key, replica.read(Verb.GETS, key));
        }
    }

    private Machine newReplica() {
        return new Machine(parts, newStore(parts), log);
    }

    /** Its time never passes, so no alarm rings. */
    private static StateMachine newStore(Parts parts) {
        return parts.store(new SimulatedClock(), expire -> {});
    }
}
