package io.ringleader.lab.movejudge;

import static io.ringleader.lab.movejudge.MoveParts.ELSEWHERE;
import static io.ringleader.lab.movejudge.Story.quote;

import io.ringleader.lab.movejudge.Story.OfPartition;
import io.ringleader.lab.movejudge.Story.OfServer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * What each entry has done at the first server that applied it. The other servers of the group must agree with that
 * server, and at most one group may serve a partition. The ledger cannot read a student's state. So it asks the machine
 * for each key, and measures the length of the saved state.
 */
final class Ledger {
    static final List<Integer> GROUPS = List.of(0, 1);

    /** For each of Ringlet's partitions, the group that serves it at first. */
    static final List<Integer> OWNERS = List.of(0, 1, 0, 1, 0, 1, 0, 1);

    /** A smaller change of a saved state is only a number that gets another digit. */
    private static final int NOTABLE_CHARS = 10;

    private static final String ADVICE_ON_STATE =
            "Change the state only in apply and load. Save every field, and load every field.";

    /** @param view for each partition, the machine's reply to a read after this entry */
    private record Entry(OfServer server, String command, String reply, List<String> view) {}

    private final List<NavigableMap<Long, Entry>> entries = List.of(new TreeMap<>(), new TreeMap<>());
    private final Set<String> sent = new HashSet<>();
    private final Map<Long, Long> ranks = new HashMap<>();
    /** The commands "move" after which a group has continued to serve. The story tells only of the first copy. */
    private final Set<String> ignoredMoves = new HashSet<>();

    private final Commands commands;
    private final Story story;
    private final List<String> probes;

    Ledger(Commands commands, Story story) {
        this.commands = commands;
        this.story = story;
        probes = Commands.PARTITIONS.stream()
                .map(partition -> commands.client(commands.gets(partition)))
                .toList();
    }

    void noteSent(String command) {
        sent.add(command);
    }

    boolean wasSent(String command) {
        return sent.contains(command);
    }

    /** Returns the highest index that any server of the group has applied. */
    long newest(int group) {
        return entries.get(group).isEmpty() ? 0 : entries.get(group).lastKey();
    }

    /** Returns the first index after the given one that any server of the group has applied. */
    Optional<Long> next(int group, long index) {
        return Optional.ofNullable(entries.get(group).higherKey(index));
    }

    boolean serves(int group, int partition) {
        Map.Entry<Long, Entry> last = entries.get(group).lastEntry();
        return last == null
                ? OWNERS.get(partition) == group
                : !last.getValue().view().get(partition).equals(ELSEWHERE);
    }

    /**
     * Numbers the versions of a key in the order in which the logs have made them. The checker demands rising versions,
     * but a student's store promises only new versions.
     */
    long rank(long version) {
        return ranks.computeIfAbsent(version, _ -> ranks.size() + 1L);
    }

    String probe(Machine machine, int partition) {
        String reply = machine.read(probes.get(partition));
        if (reply == null) {
            throw story.failHere("Shards.read returns null, but must return a reply or " + ELSEWHERE + ".");
        }
        return reply;
    }

    /** Lets a server apply an entry, and returns the reply. */
    String apply(OfServer server, long index, String command, Machine machine, Supplier<String> apply) {
        int group = server.group();
        Entry earlier = entries.get(group).get(index);
        if (earlier != null) {
            String reply = requireSame(server, index, earlier, apply.get());
            if (!commands.isOfClient(command)) {
                Commands.PARTITIONS.forEach(partition -> requireSameService(server, index, machine, partition));
            }
            return reply;
        }
        if (index < newest(group)) {
            throw story.failHere("Another server of the group has skipped entry " + index + ". Apply each command.");
        }
        boolean isMeasured = !commands.isOfClient(command);
        int lengthBefore = isMeasured ? machine.save().length() : 0;
        String reply = apply.get();
        int growth = isMeasured ? machine.save().length() - lengthBefore : 0;
        List<String> view = Commands.PARTITIONS.stream()
                .map(partition -> probe(machine, partition))
                .toList();
        Entry entry = new Entry(server, command, reply, view);
        tell(index, entry, growth);
        entries.get(group).put(index, entry);
        Item.parse(view.get(Commands.NAME)).flatMap(Item::version).ifPresent(this::rank);
        Commands.PARTITIONS.forEach(partition -> requireOneGroup(partition, server));
        return reply;
    }

    private String requireSame(OfServer server, long index, Entry earlier, String reply) {
        if (!earlier.reply().equals(reply)) {
            throw story.failHere("The replicas disagree. At entry " + index + ", " + server + " replies " + quote(reply)
                    + ", but server " + earlier.server().id() + " has replied " + quote(earlier.reply())
                    + ".\n  " + ADVICE_ON_STATE);
        }
        return reply;
    }

    /** A server may ignore a step of a move that another server has taken, although both give the same reply. */
    private void requireSameService(OfServer server, long index, Machine machine, int partition) {
        Entry earlier = entries.get(server.group()).get(index);
        boolean serves = !probe(machine, partition).equals(ELSEWHERE);
        if (serves == earlier.view().get(partition).equals(ELSEWHERE)) {
            throw story.fail(
                    "The replicas disagree. After entry " + index + ", " + (serves ? server : earlier.server())
                            + " serves partition " + partition + ", but server "
                            + (serves ? earlier.server() : server).id() + " does not.\n  " + ADVICE_ON_STATE,
                    story.last(4, server, earlier.server()),
                    story.step(
                            server, server + " applies entry " + index + ": " + commands.describe(earlier.command())));
        }
    }

    /** Tells of an entry that has changed who serves a partition, or should have, or that has added or dropped data. */
    private void tell(long index, Entry entry, int growth) {
        int group = entry.server().group();
        Map<Story.Topic, String> effects = new LinkedHashMap<>();
        for (int partition : Commands.PARTITIONS) {
            boolean serves = !entry.view().get(partition).equals(ELSEWHERE);
            String move = Commands.move(partition, 1 - group);
            if (serves != serves(group, partition)) {
                ignoredMoves.remove(move);
                effects.put(
                        new OfPartition(partition),
                        (serves ? "begins to serve" : "stops serving") + " partition " + partition);
            } else if (serves && entry.command().equals(move) && ignoredMoves.add(move)) {
                effects.put(new OfPartition(partition), "continues to serve partition " + partition);
            }
        }
        if (effects.isEmpty() && Math.abs(growth) >= NOTABLE_CHARS) {
            effects.put(
                    Commands.topicOf(entry.command()),
                    (growth > 0 ? "adds " : "drops ") + Math.abs(growth) + " characters of its state");
        }
        effects.forEach((topic, effect) -> story.tell(
                topic,
                "group " + group + " " + effect + ", at entry " + index + ": " + commands.describe(entry.command())
                        + copyRemark(group, entry.command())));
    }

    /** The judge's own commands repeat all the time, so only a copy of a student's command is worth a remark. */
    private String copyRemark(int group, String command) {
        return entries.get(group).entrySet().stream()
                .filter(each -> each.getValue().command().equals(command))
                .filter(_ -> !command.startsWith("move ") && !commands.isOfClient(command))
                .map(each -> ", a copy of entry " + each.getKey())
                .findFirst()
                .orElse("");
    }

    private void requireOneGroup(int partition, OfServer server) {
        if (serves(0, partition) && serves(1, partition)) {
            throw story.fail(
                    "Both groups serve partition " + partition + ", so they can give different answers.\n  The old"
                            + " group must stop before the new group begins, and a late copy must change nothing,"
                            + " also after a snapshot.",
                    story.last(5, new OfPartition(partition)),
                    story.last(1, server).toArray(Story.Step[]::new));
        }
    }

    /** Checks a machine that has just loaded the snapshot with this index. */
    void requireLoaded(OfServer server, long index, Machine machine) {
        Map.Entry<Long, Entry> saved = entries.get(server.group()).floorEntry(index);
        for (int partition : saved == null ? List.<Integer>of() : Commands.PARTITIONS) {
            String expected = saved.getValue().view().get(partition);
            String found = probe(machine, partition);
            if (!found.equals(expected)) {
                throw story.failHere("After a snapshot up to entry " + index + ", " + commands.gets(partition)
                        + " gives " + quote(found) + ". But at that entry it gave " + quote(expected)
                        + ".\n  Save and load the whole state, and give raft.compact the index of that state.");
            }
        }
    }
}
