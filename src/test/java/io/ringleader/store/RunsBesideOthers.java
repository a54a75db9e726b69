package io.ringleader.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.store.command.Hash64;
import io.ringleader.store.command.Op;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Visits all orders in which commands of several clients can reach two partitions with real stores. The last client
 * sends one command at a time. Each other client sends a run, and if a partition refuses it, continues with one command
 * at a time.
 *
 * <p>At the end, one order of all commands must explain all results. This order must keep the order in which each
 * client sent its commands, and must agree with real time.
 */
final class RunsBesideOthers {
    private static final int[] BOTH = {0, 1};
    /** A command that was carried out, and when it was sent and answered. */
    private record Done(int client, Command command, String result, int sentAt, int answeredAt) {
        @Override
        public String toString() {
            return String.format(
                    "client %d, %d to %d: %s %s = %s",
                    client, sentAt, answeredAt, Op.name(command.op()), command.key(), result);
        }
    }

    private final List<List<Command>> clients;
    private final Set<String> seen = new HashSet<>();
    private int ends;

    private Participant[] partitions;
    private List<Client> actors;
    private List<Done> done;
    private int now;

    /** @param clients the commands of each client; the last client sends one at a time. Keys begin with a or b */
    RunsBesideOthers(List<List<Command>> clients) {
        this.clients = clients;
    }

    /** Visits all states, and returns how many different ends there are. */
    int visitAll() {
        List<Integer> choices = new ArrayList<>();
        while (true) {
            int[] widths = follow(choices);
            int last = choices.size() - 1;
            while (last >= 0 && choices.get(last) + 1 >= widths[last]) {
                choices.remove(last--);
            }
            if (last < 0) {
                return ends;
            }
            choices.set(last, choices.get(last) + 1);
        }
    }

    /**
     * Makes these choices, and after them always the first possible choice. Returns the number of possible choices for
     * each step.
     */
    private int[] follow(List<Integer> choices) {
        begin();
        List<Integer> widths = new ArrayList<>();
        while (true) {
            boolean isNew = widths.size() < choices.size() || seen.add(state());
            if (!isNew) {
                break;
            }
            List<Runnable> next = new ArrayList<>();
            actors.forEach(actor -> next.addAll(actor.steps()));
            if (next.isEmpty()) {
                ends++;
                requireOrder();
                break;
            }
            if (widths.size() == choices.size()) {
                choices.add(0);
            }
            int choice = choices.get(widths.size());
            widths.add(next.size());
            next.get(choice).run();
        }
        return widths.stream().mapToInt(Integer::intValue).toArray();
    }

    private void begin() {
        partitions = new Participant[] {new Participant(0), new Participant(1)};
        for (Participant each : partitions) {
            each.plainOf(9, Command.set(each == partitions[0] ? "a" : "b", "1"));
        }
        actors = new ArrayList<>();
        for (int i = 0; i < clients.size(); i++) {
            actors.add(new Client(i, clients.get(i), i < clients.size() - 1));
        }
        done = new ArrayList<>();
        now = 0;
    }

    private String state() {
        StringBuilder text = new StringBuilder();
        for (Participant each : partitions) {
            text.append(Arrays.hashCode(Results.snapshot(each.store)))
                    .append(each.store.unsettled().size());
        }
        actors.forEach(actor -> text.append(actor));
        return text.append(done).toString();
    }

    private static int partitionOf(Command command) {
        return command.key().charAt(0) - 'a';
    }

    private final class Client {
        private final int number;
        private final List<Command> commands;
        private final List<List<String>> results = new ArrayList<>(Arrays.asList(null, null));
        private final boolean[] told = new boolean[2];
        private boolean runs;
        private boolean committed;
        private int next;
        private int sentAt;

        Client(int number, List<Command> commands, boolean runs) {
            this.number = number;
            this.commands = commands;
            this.runs = runs;
        }

        @Override
        public String toString() {
            return " " + number + runs + committed + next + results + Arrays.toString(told) + sentAt;
        }

        private boolean isDecided() {
            return results.get(0) != null && results.get(1) != null;
        }

        List<Runnable> steps() {
            List<Runnable> steps = new ArrayList<>();
            for (int partition : BOTH) {
                if (runs && results.get(partition) == null) {
                    steps.add(() -> execute(partition));
                } else if (isDecided() && !told[partition]) {
                    steps.add(() -> tell(partition));
                }
            }
            if (!runs && next < commands.size() && mayBeginNext()) {
                steps.add(this::sendNext);
            }
            return steps;
        }

        private Command[] commandsFor(int partition) {
            return commands.stream()
                    .filter(each -> partitionOf(each) == partition)
                    .toArray(Command[]::new);
        }

        private void execute(int partition) {
            sentAt = sentAt == 0 ? ++now : sentAt;
            results.set(partition, partitions[partition].run(number + 1, BOTH, commandsFor(partition)));
            if (!isDecided()) {
                return;
            }
            now++;
            runs = false;
            committed = results.stream().noneMatch(each -> each.get(0).startsWith("BUSY"));
            if (committed) {
                int[] used = new int[2];
                for (Command each : commands) {
                    int from = partitionOf(each);
                    done.add(new Done(number, each, results.get(from).get(used[from]++), sentAt, now));
                }
                next = commands.size();
            }
        }

        private void tell(int partition) {
            told[partition] = true;
            partitions[partition].tell(committed ? Op.COMMIT : Op.ABORT, number + 1);
        }

        private boolean mayBeginNext() {
            Command command = commands.get(next);
            Participant partition = partitions[partitionOf(command)];
            byte[] key = command.key().getBytes(ISO_8859_1);
            return command.op() == Op.GET
                    ? !partition.read(command.key()).contains("WAITS")
                    : !partition.store.isLocked(Hash64.hash(key, 0, key.length));
        }

        private void sendNext() {
            Command command = commands.get(next++);
            Participant partition = partitions[partitionOf(command)];
            String result = command.op() == Op.GET
                    ? partition.read(command.key()).get(0)
                    : partition.plainOf(number + 1, command).get(0);
            now++;
            done.add(new Done(number, command, result, now, now));
        }
    }

    // ---- judging

    private void requireOrder() {
        if (!isExplained(new ArrayList<>(), new ArrayList<>(done))) {
            throw new AssertionError("No order of the commands explains these results: " + done);
        }
    }

    private boolean isExplained(List<Done> order, List<Done> left) {
        if (left.isEmpty()) {
            return areResultsOf(order);
        }
        for (int i = 0; i < left.size(); i++) {
            Done next = left.get(i);
            // The commands of a client are in the order in which they were sent.
            boolean mayBeNext = left.stream().allMatch(other -> other.answeredAt >= next.sentAt)
                    && left.subList(0, i).stream().allMatch(other -> other.client != next.client);
            if (mayBeNext) {
                List<Done> rest = new ArrayList<>(left);
                rest.remove(i);
                order.add(next);
                if (isExplained(order, rest)) {
                    return true;
                }
                order.remove(order.size() - 1);
            }
        }
        return false;
    }

    private static boolean areResultsOf(List<Done> order) {
        NaiveStore model = new NaiveStore();
        long sequence = 0;
        model.apply(1, 1 << 20, 1_000, 1, 1, ++sequence, List.of(Command.set("a", "1"), Command.set("b", "1")));
        for (Done each : order) {
            String expected = model.apply(1, 1 << 20, 1_000, 1, 1, ++sequence, List.of(each.command))
                    .get(0);
            if (!valueOf(expected).equals(valueOf(each.result))) {
                return false;
            }
        }
        return true;
    }

    /** Leaves out the CAS id, because the model gives other CAS ids. */
    private static String valueOf(String result) {
        return result.startsWith("VALUE") ? result.substring(result.indexOf('\'') + 1, result.length() - 1) : result;
    }
}
