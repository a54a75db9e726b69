package io.ringleader.lab.movejudge;

import io.ringleader.lab.movejudge.Story.OfGroup;
import io.ringleader.lab.movejudge.Story.OfPartition;
import io.ringleader.lab.movejudge.Story.OfServer;
import io.ringleader.lab.project.Group;
import io.ringleader.lab.project.Mistake;
import io.ringleader.lab.ringletjudge.Call;
import io.ringleader.lab.ringletjudge.Call.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One run from a seed: a start without faults, four clients with faults and moves, and then the checks of progress. */
final class Run {
    private static final int FAULT_MILLIS = 8_000;

    /** Enough for the slowest Raft that "Write your own Raft" accepts. */
    private static final int PATIENCE_SECONDS = 60;

    private static final int REPEAT_MILLIS = 500;
    private static final int LARGE_VALUE_CHARS = 20_000;

    final List<Group> groups;

    private final World world;
    private final Story story;
    private final Ledger ledger;
    private final Commands commands;
    private final Servers servers;
    private final History history;
    private final boolean hasMoves;
    private final List<Client> clients = new ArrayList<>();

    Run(MoveParts parts, long seed, boolean hasMoves, BiFunction<Integer, SplittableRandom, Group> newGroup) {
        this.hasMoves = hasMoves;
        world = World.of(parts, seed);
        story = world.story();
        ledger = world.ledger();
        commands = world.commands();
        groups = Ledger.GROUPS.stream()
                .map(group -> newGroup.apply(group, world.random().split()))
                .toList();
        servers = new Servers(world, groups);
        history = new History(world);
    }

    /** Returns the report of the first mistake, or nothing if the run has passed. */
    Optional<String> run() {
        try {
            servers.startAll();
            IntStream.rangeClosed(1, 4).forEach(id -> clients.add(new Client(id, world, servers, history)));
            requireReply(set(Commands.COUNTER, "0"));
            injectFaults();
            requireRecovery();
            if (hasMoves) {
                requireMove();
            }
            history.check();
            return Optional.empty();
        } catch (RuntimeException | Error e) {
            RuntimeException failure = story.failBy(e);
            return Optional.of(story.mistake().orElseThrow(() -> failure).getMessage());
        }
    }

    /** Ends a run whose thread does not return. */
    Optional<String> fail(String sentence) {
        return Optional.of(story.failHere(sentence).getMessage());
    }

    private void injectFaults() {
        servers.setFaults(true);
        clients.forEach(Client::work);
        SplittableRandom random = world.random();
        for (int millis = 0; millis < FAULT_MILLIS; millis++) {
            int group = random.nextInt(2);
            if (world.oneIn(600)) {
                OfServer victim = world.oneIn(3) ? new OfServer(group, 1 + random.nextInt(3)) : servers.leaderOf(group);
                if (world.oneIn(2)) {
                    servers.isolate(victim, 500 + random.nextInt(1_000));
                } else {
                    servers.crash(victim, 50 + random.nextInt(600));
                }
            }
            if (hasMoves && world.oneIn(150)) {
                servers.toLeader(group, Commands.move(random.nextInt(Commands.PARTITIONS.size()), 1 - group), _ -> {});
            }
            passMillisecond();
        }
        servers.setFaults(false);
    }

    private void requireRecovery() {
        history.check();
        for (int partition : Commands.PARTITIONS) {
            require(() -> owner(partition).isPresent(), () -> {}, () -> unserved(partition));
        }
        require(() -> clients.stream().noneMatch(Client::isWaiting), () -> {}, this::routerHangs);
        Commands.PARTITIONS.forEach(partition -> requireReply(commands.gets(partition)));
        history.check();
        if (!askUntil(commands.gets(Commands.LOCK), String::isEmpty)) {
            throw story.fail(
                    commands.key(Commands.LOCK) + " has a lifetime of 1 s, but is still there after " + PATIENCE_SECONDS
                            + " s without faults.\n  An EXPIRE is a request like any other, and must reach the shard.",
                    story.last(4, new OfPartition(Commands.LOCK)));
        }
    }

    /** Without this check, a group could ignore each move, or keep the data of each partition forever. */
    private void requireMove() {
        int partition = Commands.NAME;
        requireReply(set(
                partition,
                world.random()
                        .ints(LARGE_VALUE_CHARS, 'a', 'z' + 1)
                        .mapToObj(Character::toString)
                        .collect(Collectors.joining())));
        require(() -> owner(partition).isPresent(), () -> {}, () -> unserved(partition));
        int from = owner(partition).orElseThrow();
        int to = 1 - from;
        int shortLength = servers.stateLength(from) - LARGE_VALUE_CHARS / 2;
        Runnable move = () -> servers.toLeader(from, Commands.move(partition, to), _ -> {});
        require(
                () -> ledger.serves(to, partition) && servers.stateLength(from) < shortLength,
                move,
                () -> owner(partition).isEmpty() ? unserved(partition) : unfinished(partition, from));
        requireReply(commands.gets(partition));
    }

    private Optional<Integer> owner(int partition) {
        return Ledger.GROUPS.stream()
                .filter(group -> ledger.serves(group, partition))
                .findFirst();
    }

    private Mistake unserved(int partition) {
        return story.fail(
                "After " + PATIENCE_SECONDS + " s without faults, no group serves partition " + partition + ".\n  The"
                        + " old group must keep the data, also in its snapshots, and repeat each step until the new group"
                        + " has confirmed this very move.",
                story.last(5, new OfPartition(partition)));
    }

    private Mistake unfinished(int partition, int from) {
        String problem = ledger.serves(from, partition)
                ? "group " + from + " still serves partition " + partition + ", although it has got "
                        + Story.quote(Commands.move(partition, 1 - from)) + " many times."
                : "the saved state of group " + from + " still has the data of partition " + partition
                        + ".\n  Drop the data when the new group has confirmed the move.";
        return story.fail(
                "After " + PATIENCE_SECONDS + " s without faults, " + problem,
                story.last(3, new OfPartition(partition)));
    }

    private Mistake routerHangs() {
        return story.fail("Your router never answers a client. Stage 3 of \"Build Ringlet\" must pass.", List.of());
    }

    private Call set(int partition, String value) {
        return new Call(0, 0, Verb.SET, commands.key(partition), 0, 0, 0, value);
    }

    private void requireReply(Call call) {
        if (askUntil(call, reply -> !reply.startsWith("SERVER_ERROR"))) {
            return;
        }
        int partition = commands.partitionOf(call);
        int group = owner(partition).orElseThrow(() -> unserved(partition));
        throw story.fail(
                "For " + PATIENCE_SECONDS + " s without faults, a client gets no reply to " + call + ". Group " + group
                        + " has committed " + servers.commitIndex(group)
                        + " entries, and has applied the log up to entry "
                        + ledger.newest(group) + ".\n  Propose each command, apply its entry, and complete its future.",
                story.last(2, new OfGroup(group)));
    }

    /** Repeats a command until its reply is good, and returns whether that has happened in time. */
    private boolean askUntil(Call call, Predicate<String> isGood) {
        Client client = clients.getFirst();
        List<String> replies = new ArrayList<>();
        return await(() -> replies.stream().anyMatch(isGood), () -> {
            if (!client.isWaiting()) {
                client.ask(call, replies::add);
            }
        });
    }

    private void require(BooleanSupplier condition, Runnable repeat, Supplier<Mistake> otherwise) {
        if (!await(condition, repeat)) {
            throw otherwise.get();
        }
    }

    /** Returns whether the condition has held in time. Meanwhile, it runs {@code repeat} twice a second. */
    private boolean await(BooleanSupplier condition, Runnable repeat) {
        for (int millis = 0; millis < PATIENCE_SECONDS * 1_000; millis++) {
            if (millis % 50 == 0 && condition.getAsBoolean()) {
                return true;
            }
            if (millis % REPEAT_MILLIS == 0) {
                repeat.run();
                // A Raft without no-ops commits the entries of earlier terms only together with a new entry (§5.4.2).
                String harmless = commands.client(commands.gets(Commands.COUNTER));
                Ledger.GROUPS.forEach(group -> servers.toLeader(group, harmless, _ -> {}));
            }
            passMillisecond();
        }
        return false;
    }

    private void passMillisecond() {
        world.clock().pass(1, () -> {});
        servers.passMillisecond();
        if (story.mistake().isPresent()) {
            throw story.mistake().get();
        }
    }
}
