package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.ListTransaction;
import io.ringleader.lab.linearizability.StrictSerializability;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Clients that append to lists and write registers in several partitions. A register is a key that has only one value
 * at a time. The clients use plain commands, transactions in one request, and transactions of several commands.
 *
 * <p>Some lists grow at their front, and one register falls, so that {@code prepend} and {@code decr} are used, too.
 *
 * <p>A transaction in one request has a name, so that it takes effect only once. The client repeats it until the
 * outcome is known. At the end, there must be one order of all operations that explains all answers.
 */
final class SharedLists extends PausingClients<SimCluster> {
    private static final int LISTS = 6;
    private static final int REGISTERS = 2;
    private static final String REGISTER = "register";
    private static final Set<String> REVERSED = Set.of(key(0), key(1));
    private static final String FALLING = key(LISTS);
    /** The falling register has this number minus its element. So the number soon loses a digit. */
    private static final int FALLS_FROM = 10_000_050;

    private static final int CLIENTS = 4;
    private static final int NAME_SECONDS = 600;

    /** An operation that a client has begun, with the values that it has read and the elements that it appends. */
    private static final class Wish {
        final long invoked;
        final Map<String, List<Integer>> reads = new TreeMap<>();
        final Map<String, Integer> appends = new HashMap<>();

        Wish(long invoked) {
            this.invoked = invoked;
        }
    }

    private record Refusal(Wish wish, long returned, String text) {}

    private final Coverage coverage;
    private final List<Refusal> refusals = new ArrayList<>();
    private final List<ListTransaction> done = new ArrayList<>();
    /**
     * Maps each value of a register to a list: first all earlier values that the writer of this value knew of, then the
     * value itself. Suppose that a client reads 3, which had replaced 1, and then writes 7: this map then has the list
     * 1, 3, 7 for the value 7. With these lists, the checker can judge a register like a list.
     */
    private final Map<Integer, List<Integer>> registers = new HashMap<>();

    private int lastElement;

    SharedLists(SimCluster cluster, Random random, Coverage coverage) {
        super(cluster, random, CLIENTS);
        this.coverage = coverage;
    }

    // ---- what clients do

    @Override
    void begin(int client) {
        if (clients[client] == null || clients[client].isClosed() || random.nextInt(10) == 0) {
            reconnect(client, anyServer());
        }
        Wish wish = new Wish(now());
        switch (random.nextInt(4)) {
            case 0 -> plain(client, wish);
            case 1 -> converse(client, wish);
            default -> oneRequest(client, wish);
        }
    }

    private int anyServer() {
        return cluster.proxies().draw(random).orElseGet(this::anyNode);
    }

    /** Returns a random node that is up. If no node is up, returns any node. */
    private int anyNode() {
        List<Integer> up = cluster.nodes().stream().filter(cluster::isUp).toList();
        return up.isEmpty() ? cluster.anyNode(random) : up.get(random.nextInt(up.size()));
    }

    private void plain(int client, Wish wish) {
        String key = key();
        if (random.nextBoolean() || key.startsWith(REGISTER)) {
            clients[client].send("gets " + key, answer -> {
                readInto(wish, List.of(key), answer);
                end(client, wish, answer.startsWith("VALUE ") || answer.equals("END") ? "STORED" : "NOT_STORED");
            });
            return;
        }
        clients[client].send(extension(wish, key), answer -> end(client, wish, answer));
    }

    private void oneRequest(int client, Wish wish) {
        List<String> keys = keys();
        clients[client].send("gets " + String.join(" ", keys), answer -> {
            Map<String, String> ids = readInto(wish, keys, answer);
            if (!answer.endsWith("END")) {
                end(client, wish, "NOT_STORED");
                return;
            }
            StringBuilder commands = new StringBuilder();
            keys.forEach(key -> commands.append(lines(wish, key, ids.get(key))).append("\r\n"));
            String name = "named" + ++lastElement;
            String text = "once " + name + " " + NAME_SECONDS + "\r\n" + commands;
            insist(client, wish, TextClient.transaction(text), 0);
        });
    }

    /**
     * Returns what a transaction does with one key. If it has no condition, its read of the key does not count.
     *
     * @param id the cas id that the client has read; null if the key was missing
     */
    private String lines(Wish wish, String key, String id) {
        String check = "check " + key + " " + (id == null ? "0" : id);
        int dice = random.nextInt(id == null ? 3 : 8);
        if (dice == 0) {
            return check;
        } else if (dice < 3) {
            String value = extended(wish, key);
            String head = key + " 0 0 " + value.length();
            return (id == null ? "add " + head : "cas " + head + " " + id) + "\r\n" + value;
        }
        boolean touches = dice == 3;
        if (!touches && key.startsWith(REGISTER)) {
            List<Integer> values = wish.reads.get(key);
            extended(wish, key);
            int delta = lastElement - values.getLast();
            return check + (key.equals(FALLING) ? "\r\ndecr " : "\r\nincr ") + key + " " + delta;
        }
        String update = touches ? "touch " + key + " 0" : extension(wish, key);
        if (random.nextBoolean()) {
            return check + "\r\n" + update;
        }
        wish.reads.remove(key);
        return update;
    }

    /** Sends the transaction. If its outcome is unknown, sends the same transaction again, to any node. */
    private void insist(int client, Wish wish, String request, int times) {
        clients[client].send(request, answer -> {
            if (!TextClient.isUnknown(answer) || isStopped()) {
                if (times > 0 && answer.equals("STORED")) {
                    coverage.saw(Sight.TRANSACTION_SENT_AGAIN);
                }
                if (answer.equals("NOT_STORED") || answer.startsWith("CLIENT_ERROR")) {
                    refusals.add(new Refusal(
                            wish, now(), answer + " to " + request.lines().toList()));
                }
                // An error such as "not applied" is only about this attempt. An earlier attempt may have taken effect,
                // or may still do so.
                boolean open = times > 0 && answer.startsWith("SERVER_ERROR");
                end(client, wish, open ? TextClient.LOST : answer);
                return;
            }
            afterPause(() -> {
                reconnect(client, anyServer());
                insist(client, wish, request, times + 1);
            });
        });
    }

    private void converse(int client, Wish wish) {
        List<String> keys = keys();
        TextClient asking = clients[client];
        asking.send("begin", _ -> {});
        asking.send("gets " + String.join(" ", keys), answer -> {
            readInto(wish, keys, answer);
            if (!answer.endsWith("END")) {
                asking.send("rollback", _ -> end(client, wish, "NOT_STORED"));
                return;
            }
            for (String key : keys) {
                if (random.nextBoolean()) {
                    String value = extended(wish, key);
                    asking.send(TextClient.set(key, 0, value), _ -> {});
                }
            }
            asking.send("commit", outcome -> end(client, wish, outcome));
        });
    }

    private void end(int client, Wish wish, String answer) {
        boolean stored = answer.equals("STORED") || answer.equals("COMMITTED");
        if (stored) {
            done.add(new ListTransaction(wish.invoked, now(), wish.reads, wish.appends));
            coverage.saw(wish.reads.size() > 1 ? Sight.TRANSACTION_DONE : Sight.BESIDE_TRANSACTION);
        } else if (TextClient.isUnknown(answer)) {
            done.add(new ListTransaction(wish.invoked, ListTransaction.NEVER, Map.of(), wish.appends));
            coverage.saw(Sight.TRANSACTION_UNKNOWN);
        } else {
            coverage.saw(Sight.TRANSACTION_REFUSED);
        }
        rest(client);
    }

    // ---- lists

    private static String key(int number) {
        return number < LISTS ? "list" + number : REGISTER + number;
    }

    private String key() {
        return key(random.nextInt(LISTS + REGISTERS));
    }

    private List<String> keys() {
        List<String> all =
                IntStream.range(0, LISTS + REGISTERS).mapToObj(SharedLists::key).toList();
        return Draws.some(random, all, 1 + random.nextInt(3));
    }

    private int append(Wish wish, String key) {
        wish.appends.put(key, ++lastElement);
        return lastElement;
    }

    /** Returns the command that adds a new element to this list. */
    private String extension(Wish wish, String key) {
        return REVERSED.contains(key)
                ? TextClient.store("prepend", key, 0, append(wish, key) + ",")
                : TextClient.store("append", key, 0, "," + append(wish, key));
    }

    /**
     * Returns a new value for the key. For a list, this is the list that the client has read, with a new element at its
     * end. For a register, this is only the new element.
     */
    private String extended(Wish wish, String key) {
        if (key.startsWith(REGISTER)) {
            List<Integer> values = new ArrayList<>(wish.reads.get(key));
            values.add(append(wish, key));
            registers.put(lastElement, values);
            return Integer.toString(key.equals(FALLING) ? FALLS_FROM - lastElement : lastElement);
        }
        List<Integer> elements = new ArrayList<>(List.of(0));
        elements.addAll(wish.reads.get(key));
        elements.add(append(wish, key));
        return inStoredOrder(key, elements).stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static List<Integer> inStoredOrder(String key, List<Integer> elements) {
        List<Integer> copy = new ArrayList<>(elements);
        if (REVERSED.contains(key)) {
            Collections.reverse(copy);
        }
        return copy;
    }

    /** Stores the values from the answer in {@link Wish#reads}. Returns the cas ids of the keys that exist. */
    private Map<String, String> readInto(Wish wish, List<String> keys, String answer) {
        Map<String, String> ids = new HashMap<>();
        keys.forEach(key -> wish.reads.put(key, List.of()));
        for (TextClient.Item item : TextClient.items(answer)) {
            ids.put(item.key(), item.casId());
            wish.reads.put(item.key(), values(item.key(), item.value()));
        }
        return ids;
    }

    private List<Integer> values(String key, String text) {
        if (key.startsWith(REGISTER)) {
            int number = Integer.parseInt(text.stripTrailing());
            List<Integer> values = registers.get(key.equals(FALLING) ? FALLS_FROM - number : number);
            if (values == null) {
                throw cluster.failure("A register has a value that nobody has written: " + key + " has " + text);
            }
            return values;
        }
        // Skip the first element. It is always 0, and exists only so that the value is never empty.
        List<Integer> elements = inStoredOrder(
                key, Arrays.stream(text.split(",")).map(Integer::valueOf).toList());
        return elements.subList(1, elements.size());
    }

    /** No key is ever removed. So the only reason is that another client has changed a key after the read. */
    private boolean hasReason(Refusal refusal) {
        return refusal.text.startsWith("NOT_STORED")
                && done.stream()
                        .filter(other -> other.invoked() <= refusal.returned)
                        .flatMap(other -> other.appends().entrySet().stream())
                        .anyMatch(append -> refusal.wish.reads.containsKey(append.getKey())
                                && !refusal.wish.reads.get(append.getKey()).contains(append.getValue()));
    }

    private long now() {
        return cluster.world().monotonicNanos();
    }

    /**
     * Requires that each key can be read, which means that no transaction has left a lock. Then requires that all
     * operations have an order. All nodes must be up, and no command may be under way.
     */
    @Override
    public void verify(int node) {
        TextClient client = cluster.reader(node);
        for (int list = 0; list < LISTS + REGISTERS; list++) {
            Wish last = new Wish(now());
            String answer = client.ask("gets " + key(list));
            if (!answer.endsWith("END")) {
                throw cluster.failure(
                        FailureKind.ofAnswer(answer), key(list) + " cannot be read at node " + node + ": " + answer);
            }
            readInto(last, List.of(key(list)), answer);
            done.add(new ListTransaction(last.invoked, now(), last.reads, Map.of()));
        }
        client.close();
        StrictSerializability.violation(done).ifPresent(wrong -> {
            throw cluster.failure("The transactions have no order: " + wrong);
        });
        refusals.removeIf(this::hasReason);
        if (!refusals.isEmpty()) {
            throw cluster.failure("A transaction is refused without a reason: " + refusals.get(0).text);
        }
    }
}
