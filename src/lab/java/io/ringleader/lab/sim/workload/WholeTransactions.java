package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Operation.Outcome;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.Target;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.KeyGroup.Content;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks that each transaction takes effect completely or not at all. Some clients, the writers, change the keys of a
 * {@link KeyGroup} by transactions. Other clients read several of these keys with one command, at any node. Each answer
 * must show all changes of a transaction or none.
 *
 * <p>Other clients may flush all keys meanwhile. Such a flush must remove all changes of a transaction or none.
 */
final class WholeTransactions extends PausingClients<Target> implements Backups.Witness {
    private static final int WRITERS = 2;
    private static final int READERS = 3;

    /** After this number of transactions, the writer takes new keys. So the first write to a key is tested often. */
    private static final int TRANSACTIONS_PER_GROUP = 40;

    private static final int CONVERSATION_ONE_IN = 3;
    private static final int ANY_CONDITION_ONE_IN = 8;
    private static final int NAME_SECONDS = 600;
    private static final int OTHERS_MAX = 6;
    private static final int OTHER_KEYS = 16;

    /** A command of a transaction. */
    private record Change(String verb, String key, Content content) {
        boolean holds(Map<String, Content> before) {
            return switch (verb) {
                case "add" -> !before.containsKey(key);
                case "replace" -> before.containsKey(key);
                default -> true;
            };
        }

        String text() {
            return content == null
                    ? "delete " + key
                    : verb + " " + key + " " + content.flags() + " 0 "
                            + content.value().length() + "\r\n" + content.value();
        }
    }

    private final Coverage coverage;
    /** Whether other clients sometimes send a {@code flush_all}. Then the writers cannot know whether a key exists. */
    private final boolean isFlushed;

    private final KeyGroup[] groups = new KeyGroup[WRITERS];
    private int lastNumber;
    private int flushesUnderWay;
    /** The number of flushes that have begun. */
    private int flushes;
    /**
     * For each group, how many transactions had certainly taken effect when the oldest unfinished flush began. The
     * flush takes effect after these transactions.
     */
    private final Map<KeyGroup, Integer> leastBeforeFlush = new HashMap<>();
    /**
     * Whether the outcome of a flush is unknown. Such a flush may have removed the keys of some partitions, and may
     * remove the keys of other partitions at any time. So the readers no longer check their answers.
     */
    private boolean isUnclear;

    WholeTransactions(Target cluster, Random random, Coverage coverage, boolean isFlushed) {
        super(cluster, random, WRITERS + READERS);
        this.coverage = coverage;
        this.isFlushed = isFlushed;
        for (int writer = 0; writer < WRITERS; writer++) {
            groups[writer] = newGroup();
        }
    }

    private KeyGroup newGroup() {
        String prefix = "whole" + ++lastNumber + ".";
        return new KeyGroup(List.of(prefix + "a", prefix + "b", prefix + "c", prefix + "d"));
    }

    @Override
    void begin(int client) {
        connected(client);
        if (client >= WRITERS) {
            read(client, groups[random.nextInt(WRITERS)]);
            return;
        }
        if (groups[client].size() >= TRANSACTIONS_PER_GROUP) {
            groups[client] = newGroup();
        }
        if (!isFlushed && random.nextInt(CONVERSATION_ONE_IN) == 0) {
            converse(client, groups[client]);
        } else {
            oneRequest(client, groups[client]);
        }
    }

    // ---- writing

    private List<Change> changes(KeyGroup group) {
        Map<String, Content> before = group.newest();
        List<Change> changes = new ArrayList<>();
        for (String key : some(group.keys())) {
            Content content = new Content("v" + ++lastNumber, Integer.toString(random.nextInt(3)));
            boolean isThere = before.containsKey(key);
            if (random.nextInt(ANY_CONDITION_ONE_IN) == 0) {
                isThere = !isThere;
            }
            switch (random.nextInt(isFlushed ? 3 : 4)) {
                case 0 -> changes.add(new Change("delete", key, null));
                case 1, 2 -> changes.add(new Change("set", key, content));
                default -> changes.add(new Change(isThere ? "replace" : "add", key, content));
            }
        }
        return changes;
    }

    /** Returns at least one of the keys, in any order. */
    private List<String> some(List<String> keys) {
        return Draws.some(random, keys, 1 + random.nextInt(keys.size()));
    }

    private static Map<String, Content> contents(List<Change> changes) {
        Map<String, Content> contents = new HashMap<>();
        changes.forEach(change -> contents.put(change.key(), change.content()));
        return contents;
    }

    private void oneRequest(int client, KeyGroup group) {
        List<Change> changes = changes(group);
        boolean holds = changes.stream().allMatch(change -> change.holds(group.newest()));
        StringBuilder value = new StringBuilder("once whole" + ++lastNumber + " " + NAME_SECONDS + "\r\n");
        changes.forEach(change -> value.append(change.text()).append("\r\n"));
        group.begin(contents(changes));
        insist(client, group, TextClient.transaction(value), holds || isFlushed, true);
    }

    /** Sends the transaction. If its outcome is unknown, sends the same transaction again, to any node. */
    private void insist(int client, KeyGroup group, String request, boolean holds, boolean isFirst) {
        clients[client].send(request, answer -> {
            boolean isRefused = answer.equals("NOT_STORED");
            if (answer.equals("STORED") || isRefused) {
                if (isRefused == holds) {
                    throw cluster.failure("The answer is " + answer + " to " + request);
                }
                group.end(!isRefused);
                coverage.saw(isRefused ? Sight.TRANSACTION_REFUSED : Sight.TRANSACTION_DONE);
                rest(client);
            } else if (isFirst && !TextClient.isUnknown(answer)) {
                group.end(false);
                rest(client);
            } else if (isFlushed) {
                groups[client] = newGroup(); // a flush removes the name, so a repetition could take effect twice
                rest(client);
            } else if (isStopped()) {
                rest(client);
            } else {
                afterPause(() -> {
                    reconnect(client, cluster.anyServer(random));
                    insist(client, group, request, holds, false);
                });
            }
        });
    }

    /**
     * Changes the keys of the group by a transaction of several commands, from {@code begin} to {@code commit}. If an
     * {@code add} finds that its key exists, the {@code add} changes nothing. The other commands of the transaction
     * still take effect.
     */
    private void converse(int client, KeyGroup group) {
        Map<String, Content> before = group.newest();
        List<Change> changes = changes(group);
        TextClient asking = clients[client];
        asking.send("begin", any -> {});
        for (Change change : changes) {
            asking.send(change.text(), answer -> requireRight(change, before, answer));
        }
        group.begin(
                contents(changes.stream().filter(change -> change.holds(before)).toList()));
        asking.send("commit", answer -> {
            if (TextClient.isUnknown(answer)) {
                groups[client] = newGroup(); // the transaction may take effect at any time
            } else {
                group.end(answer.equals("COMMITTED"));
            }
            rest(client);
        });
    }

    private void requireRight(Change change, Map<String, Content> before, String answer) {
        String right = change.holds(before) ? "STORED" : "NOT_STORED";
        if (change.content() == null) {
            right = before.containsKey(change.key()) ? "DELETED" : "NOT_FOUND";
        }
        if (!answer.equals(right) && !answer.equals(TextClient.LOST) && !answer.startsWith("SERVER_ERROR")) {
            throw cluster.failure("In a transaction, the answer is " + answer + " to " + change + ", not " + right);
        }
    }

    // ---- reading

    private void read(int client, KeyGroup group) {
        List<String> keys = some(group.keys());
        int least = group.least();
        int flushesBefore = flushes;
        boolean isFlushing = flushesUnderWay > 0;
        sendOthers(client);
        clients[client].send("get " + String.join(" ", keys), answer -> {
            if (answer.endsWith("END") && !isUnclear && !isFlushing && flushes == flushesBefore) {
                require(group, least, keys, answer);
                coverage.saw(
                        group.size() > least && keys.size() > 1 ? Sight.WHOLE_GET_BESIDE_TRANSACTION : Sight.WHOLE_GET);
            }
            rest(client);
        });
        sendOthers(client);
    }

    /**
     * Sends some writes of other keys without waiting for their answers. So the command that the client sends before or
     * after them is part of a pipeline, and the node may execute it together with them.
     */
    private void sendOthers(int client) {
        for (int i = random.nextInt(OTHERS_MAX + 1); i > 0; i--) {
            clients[client].send("incr beside" + random.nextInt(OTHER_KEYS) + " 1", any -> {});
        }
    }

    private void require(KeyGroup group, int least, List<String> keys, String answer) {
        Map<String, Content> found = new TreeMap<>();
        TextClient.items(answer).forEach(item -> found.put(item.key(), new Content(item.value(), item.flags())));
        require(group, least, keys, found, "A get of " + keys, true);
    }

    private void require(
            KeyGroup group, int least, List<String> keys, Map<String, Content> found, String who, boolean isCommitted) {
        String wrong = group.judge(least, keys, found, isCommitted);
        if (!wrong.isEmpty()) {
            throw cluster.failure(who + " shows " + wrong);
        }
    }

    @Override
    public Consumer<Map<String, Content>> beforeBackup(boolean isCommitted) {
        Map<KeyGroup, Integer> least = new HashMap<>();
        for (KeyGroup group : groups) {
            least.put(group, group.least());
        }
        return items -> least.forEach((group, count) -> {
            Map<String, Content> found = new TreeMap<>(items);
            found.keySet().retainAll(group.keys());
            require(group, count, group.keys(), found, "A backup", isCommitted);
        });
    }

    @Override
    public void verify(int node) {
        if (isUnclear) {
            return;
        }
        TextClient client = cluster.reader(node);
        for (KeyGroup group : groups) {
            require(group, group.least(), group.keys(), client.ask("get " + String.join(" ", group.keys())));
        }
        client.close();
    }

    // ---- flushes of all keys

    /** Called when a client of {@link MixedWorkload} sends a {@code flush_all}. */
    void flushBegun() {
        if (flushesUnderWay == 0) {
            leastBeforeFlush.clear();
            for (KeyGroup group : groups) {
                leastBeforeFlush.put(group, group.least());
            }
        }
        flushes++;
        flushesUnderWay++;
    }

    /** Called when the flush was answered, or when it is certain that no answer will come. */
    void flushEnded(Outcome outcome) {
        flushesUnderWay--;
        if (outcome == Outcome.NOT_APPLIED) {
            return;
        }
        isUnclear |= outcome == Outcome.UNKNOWN;
        for (KeyGroup group : groups) {
            group.flushed(leastBeforeFlush.getOrDefault(group, 0));
        }
    }
}
