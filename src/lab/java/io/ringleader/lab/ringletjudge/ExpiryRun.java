package io.ringleader.lab.ringletjudge;

import static io.ringleader.lab.ringletjudge.Trial.oneOf;

import io.ringleader.lab.ringletjudge.Call.Verb;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A run of stage 4: three replicas of a store apply one log, in simulated time. They lag, restart and install
 * snapshots, and the proposals of their alarms are late, repeated or lost.
 */
final class ExpiryRun {
    private static final List<String> KEYS = List.of("a", "b");
    private static final List<Verb> WRITES = List.of(Verb.SET, Verb.SET, Verb.ADD, Verb.CAS, Verb.INCR, Verb.DELETE);
    private static final long LIFETIME_MAX = 10;
    private static final long LONG_LIFETIME_MAX = 30 * 24 * 60 * 60;
    private static final long GRACE_SECONDS = 2;

    /** @param kinds how many of the cases in {@link #step} a run uses */
    private record Faults(String title, int kinds) {}

    private static final List<Faults> FAULTS = List.of(
            new Faults("without faults", 13),
            new Faults("with late and lost proposals", 17),
            new Faults("with late proposals and snapshots", 23));

    /** @param hasCounted whether an incr has changed the item */
    private record Life(long fromSecond, long seconds, boolean hasCounted) {}

    private final class Replica {
        final int id;
        SimulatedClock clock;
        Machine machine;
        boolean lags;

        Replica(int id) {
            this.id = id;
            start();
        }

        /** A new process has none of the old alarms. */
        void start() {
            clock = new SimulatedClock();
            machine = new Machine(parts, parts.store(clock, expire -> onProposal(id, expire)), log);
        }
    }

    private final Parts parts;
    private final Story story;
    private final List<Call> log = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();
    private final Map<String, Life> lives = new HashMap<>();
    private final List<Call> proposals = new ArrayList<>();

    /** Applies each entry at once, and shows what clients see. Its alarms never ring. */
    private final Machine newest;

    private long nowSecond;
    private long lastFaultSecond = -1;
    private boolean holdsProposals;
    private boolean mustBeQuiet;

    private ExpiryRun(Parts parts, Story story) {
        this.parts = parts;
        this.story = story;
        newest = new Machine(parts, parts.store(new SimulatedClock(), expire -> {}), log);
        for (int id = 1; id <= 3; id++) {
            replicas.add(new Replica(id));
        }
    }

    static void judge(Parts parts) throws InterruptedException {
        for (Faults faults : FAULTS) {
            new Trial<ExpiryRun>(
                            faults.title(),
                            story -> new ExpiryRun(parts, story),
                            random -> step(random, faults.kinds()),
                            run -> run.end(LIFETIME_MAX))
                    .judge();
        }
        new Trial<ExpiryRun>(
                        "with lifetimes of up to 30 days, and snapshots",
                        story -> new ExpiryRun(parts, story),
                        ExpiryRun::longStep,
                        run -> run.end(LONG_LIFETIME_MAX))
                .judge();
    }

    private static Consumer<ExpiryRun> step(Random random, int kinds) {
        int dice = random.nextInt(kinds);
        int replica = random.nextInt(3);
        long seconds = oneOf(random, List.of(1L, 2L, 4L));
        long lifetime = oneOf(random, List.of(0L, 3L, 3L, LIFETIME_MAX));
        Verb verb = oneOf(random, WRITES);
        String key = oneOf(random, KEYS);
        boolean coin = random.nextBoolean();
        return switch (dice) {
            case 0, 1, 2, 3, 4, 5, 6 -> run -> run.write(verb, key, lifetime, coin);
            case 7, 8, 9, 10, 11, 12 -> run -> run.pass(seconds);
            case 13, 14 -> ExpiryRun::hold;
            case 15, 16 -> run -> run.release(replica == 0);
            case 17, 18 -> run -> run.lag(run.replicas.get(replica));
            case 19, 20 -> run -> run.rejoin(run.replicas.get(replica), coin);
            default -> ExpiryRun::restartAll;
        };
    }

    /** Delays no proposal, because an alarm would then ring each second for days. */
    private static Consumer<ExpiryRun> longStep(Random random) {
        long seconds = oneOf(random, List.of(300L, 100_000L, LONG_LIFETIME_MAX));
        Verb verb = oneOf(random, WRITES);
        String key = oneOf(random, KEYS);
        return switch (random.nextInt(4)) {
            case 0 -> ExpiryRun::restartAll;
            case 1 -> run -> run.pass(seconds);
            default -> run -> run.write(verb, key, seconds, true);
        };
    }

    // ---- steps

    /** @param hasVersion whether a cas names the item's version */
    private void write(Verb verb, String key, long lifetime, boolean hasVersion) {
        Call call = verb == Verb.INCR || verb == Verb.DELETE
                ? Call.of(verb, key)
                : new Call(0, 0, verb, key, 0, verb == Verb.CAS && hasVersion ? version(key) : 0, lifetime, "0");
        tell("Entry " + (log.size() + 1) + ": " + call);
        String reply = commit(call);
        story.add(" -> " + Story.quote(reply));
        if (reply.equals("STORED")) {
            lives.put(key, new Life(nowSecond, lifetime, false));
        } else if (reply.equals("DELETED")) {
            lives.remove(key);
        } else if (verb == Verb.INCR) {
            lives.computeIfPresent(key, (_, life) -> new Life(life.fromSecond(), life.seconds(), true));
        }
        checkItems();
    }

    private void pass(long seconds) {
        long endSecond = nowSecond + seconds;
        while (nowSecond < endSecond) {
            long stride = Math.max(1, Math.min(endSecond - nowSecond, secondsWithoutAlarms()));
            nowSecond += stride;
            if (holdsProposals || replicas.stream().anyMatch(replica -> replica.lags)) {
                lastFaultSecond = nowSecond;
            }
            replicas.forEach(replica -> replica.clock.pass(1_000 * stride, () -> {}));
            if (!holdsProposals) {
                commitProposals();
            }
            checkItems();
        }
    }

    private long secondsWithoutAlarms() {
        return replicas.stream()
                .mapToLong(replica -> (replica.clock.idleMillis() - 1) / 1_000)
                .min()
                .orElseThrow();
    }

    private void hold() {
        if (!holdsProposals) {
            tell("From now on, the network delays all proposals.");
            holdsProposals = true;
        }
    }

    private void release(boolean losesThem) {
        if (holdsProposals) {
            tell(losesThem ? "The network loses the delayed proposals, and works again." : "The network works again.");
            holdsProposals = false;
            if (losesThem) {
                proposals.clear();
            }
            commitProposals();
        }
    }

    private void lag(Replica replica) {
        if (!replica.lags) {
            tell("Replica " + replica.id + " falls behind: it gets no more entries.");
            replica.lags = true;
        }
    }

    private void rejoin(Replica replica, boolean bySnapshot) {
        if (replica.lags) {
            tell("Replica " + replica.id
                    + (bySnapshot ? " loads a snapshot of the newest state." : " applies what it has missed."));
            if (bySnapshot) {
                replica.machine.load(newest);
            }
            replica.machine.catchUp();
            replica.lags = false;
            lastFaultSecond = nowSecond;
            checkItems();
        }
    }

    private void restartAll() {
        tell("Each replica saves a snapshot, restarts without its alarms, and loads the snapshot.");
        for (Replica replica : replicas) {
            Machine old = replica.machine;
            replica.start();
            replica.machine.load(old);
        }
        lastFaultSecond = nowSecond;
        checkItems();
    }

    /** Ends all faults, and waits until each item with a lifetime must be gone, and each alarm must be silent. */
    private void end(long lifetimeMax) {
        release(false);
        replicas.forEach(replica -> rejoin(replica, true));
        pass(lifetimeMax + GRACE_SECONDS + 1);
        mustBeQuiet = true;
        pass(GRACE_SECONDS);
    }

    // ---- the log

    private void onProposal(int replica, Call expire) {
        if (mustBeQuiet) {
            tell("Replica " + replica + " proposes " + expire + " again.");
            throw new Damage(
                    "An alarm for %s rings forever at replica %d, and fills the log, although nothing is left to expire.",
                    expire.key(), replica);
        }
        story.tellOnce(1_000 * nowSecond, "An alarm proposes " + expire + ".");
        proposals.add(expire);
    }

    private void commitProposals() {
        for (Call expire : proposals) {
            story.tellOnce(1_000 * nowSecond, "The log gets " + expire + ".");
            commit(expire);
            Life life = lives.get(expire.key());
            if (life != null && newest.read(Verb.GET, expire.key()).isEmpty()) {
                tell("Entry " + log.size() + ": " + expire + " removes the item.");
                requireOver(expire.key(), life);
                lives.remove(expire.key());
            }
            checkItems();
        }
        proposals.clear();
    }

    private String commit(Call call) {
        log.add(call);
        replicas.stream().filter(replica -> !replica.lags).forEach(replica -> replica.machine.catchUp());
        return newest.catchUp();
    }

    private long version(String key) {
        String header = newest.read(Verb.GETS, key).split("\r\n")[0];
        return header.isEmpty() ? 0 : Long.parseUnsignedLong(header.substring(header.lastIndexOf(' ') + 1));
    }

    // ---- the promises

    private void requireOver(String key, Life life) {
        if (life.seconds() == 0) {
            throw new Damage("The item %s has expired, although its last write gave it no lifetime.", key);
        }
        if (nowSecond < life.fromSecond() + life.seconds()) {
            throw new Damage(
                    "The item %s has expired after %d s of its %d s. If it is a lock, two clients can now hold it.",
                    key, nowSecond - life.fromSecond(), life.seconds());
        }
    }

    private void checkItems() {
        for (String key : KEYS) {
            String item = newest.read(Verb.GETS, key);
            Life life = lives.get(key);
            if (item.isEmpty() != (life == null)) {
                throw new Damage(
                        "The item %s has %s, but no entry says so.", key, life == null ? "come back" : "vanished");
            }
            if (life != null) {
                requireNotOverdue(key, life);
            }
            for (Replica replica : replicas) {
                String own = replica.lags ? item : replica.machine.read(Verb.GETS, key);
                if (!own.equals(item)) {
                    throw new Damage(
                            "The replicas disagree: gets %s returns %s at replica %d, but %s at a replica that has"
                                    + " applied the whole log without a snapshot.",
                            key, Story.quote(own), replica.id, Story.quote(item));
                }
            }
        }
    }

    private void requireNotOverdue(String key, Life life) {
        if (life.seconds() == 0
                || nowSecond <= Math.max(life.fromSecond(), lastFaultSecond) + life.seconds() + GRACE_SECONDS) {
            return;
        }
        tell("A client still reads " + key + ".");
        throw new Damage(
                "The item %s was stored at second %d with a lifetime of %d s, but is still there after %d s.%s",
                key,
                life.fromSecond(),
                life.seconds(),
                nowSecond - life.fromSecond(),
                life.hasCounted() ? " An incr neither ends nor restarts a lifetime." : "");
    }

    private void tell(String line) {
        story.tell(1_000 * nowSecond, line);
    }
}
