package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.RivalHistory.Read;
import io.ringleader.lab.sim.workload.RivalHistory.Transaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Clients at several gateways whose transactions compete for a few <i>shared</i> keys. The first shared key is the <i>hot</i>
 * key. {@link RivalHistory} requires a reason for each refusal, and finds stale reads. In a healthy cluster, {@link #race} also
 * requires that no client starves.
 */
public final class Rivals extends PausingClients<SimCluster> {
    /** No other workload uses the keys with this number and the next few numbers. */
    private static final int FIRST_KEY = 72;

    /** No run takes this much from a counter, so no {@code decr} may be refused. */
    private static final int COUNTERS_BEGIN = 1_000_000;

    /** The keys of all other workloads have lower numbers. */
    private static final int FIRST_OWN_KEY = 100;

    private static final long KEEP_ALIVE_MILLIS = 200;
    private static final int GUEST_PAUSE_MAX_MILLIS = 20;

    /** In a race, each rival must finish at least 1 / FAIR_SHARE of the moves that an average rival finishes. */
    private static final int FAIR_SHARE = 8;

    /** The kinds of transactions and plain commands. */
    public enum Move {
        /** Sets two keys without reading them. */
        BLIND,
        /** Sets all keys without reading them. */
        WIDE,
        /** Reads two keys, and changes each with {@code cas}, or with {@code check} and {@code incr}. */
        CAS,
        /** Reads two keys, and changes at most one. So it locks or touches a key, but gives no reason to refuse a rival there. */
        CHECK,
        /** Reads and sets two keys between {@code begin} and {@code commit}. */
        INTERACTIVE,
        /** Like {@link #BLIND} or {@link #CAS}, but has a name, and goes to two connections at the same time. */
        TWICE,
        /** Moves an amount between two counters with {@code decr} and {@code incr}, and sometimes also sets the hot key. */
        SUM,
        /** Client i sets the keys i and i + 1. For example, three clients set AB, BC and CA. */
        RING,
        /** Sets the hot key, and the client's own key in another partition. */
        TAIL,
        /**
         * Sets the hot key and a second key of the same partition, and then reads the second key at all nodes. Such a
         * transaction may commit in the entry that ends another transaction, although that entry does not name the second key.
         */
        LOCAL,
        /** Replaces the hot key or the other key of a rival, without a transaction. */
        PLAIN_WRITE,
        /** Reads the hot key or the other key of a rival. */
        PLAIN_READ
    }

    /**
     * @param clients how many rivals there are. Each rival draws each move from {@code moves}
     * @param guests for each further client, its only move
     * @param pauseMaxMillis the longest pause between two moves outside a race
     */
    public record Habits(int clients, int keys, List<Move> moves, List<Move> guests, int pauseMaxMillis) {
        private static final int CROWD_MIN = 24;

        private static final List<Move> MIXED =
                List.of(Move.BLIND, Move.WIDE, Move.CAS, Move.CHECK, Move.INTERACTIVE, Move.TWICE, Move.SUM);

        private static final List<Move> GUESTS = List.of(Move.LOCAL, Move.LOCAL, Move.PLAIN_WRITE, Move.PLAIN_READ);

        public Habits(int clients, int keys, List<Move> moves) {
            this(clients, keys, moves, List.of(), 80);
        }

        /** Returns whether there is a ring, a crowd, or a guest. */
        public boolean isDense() {
            return moves.contains(Move.RING) || clients >= CROWD_MIN || !guests.isEmpty();
        }

        /** Blind writers never leave their keys free for a read, so they are the likeliest to starve each other. */
        public static Habits draw(Random random) {
            List<Move> moves =
                    random.nextInt(4) == 0 ? List.of(Move.BLIND) : Draws.some(random, MIXED, pick(random, 2, 3, 5));
            return new Habits(pick(random, 2, 2, 3, 6), pick(random, 2, 2, 4), moves);
        }

        /** Draws a ring, a crowd, or a few rivals with guests. Their pauses are so short that they also meet during faults. */
        public static Habits drawDense(Random random) {
            int ringKeys = pick(random, 3, 3, 4, 5);
            List<Move> ofCrowd = pick(
                    random,
                    List.of(Move.BLIND),
                    List.of(Move.BLIND),
                    List.of(Move.TAIL),
                    List.of(Move.SUM),
                    Draws.some(random, MIXED, 2));
            Habits rivals = pick(
                    random,
                    new Habits(ringKeys * pick(random, 1, 1, 2), ringKeys, List.of(Move.RING)),
                    new Habits(pick(random, CROWD_MIN, 36, 48), pick(random, 2, 2, 3), ofCrowd),
                    new Habits(pick(random, 3, 6, 12), 2, List.of(pick(random, Move.BLIND, Move.TAIL, Move.SUM))));
            List<Move> guests = Draws.some(random, GUESTS, pick(random, 0, 2, GUESTS.size()));
            return new Habits(rivals.clients, rivals.keys, rivals.moves, guests, rivals.clients * pick(random, 2, 8));
        }
    }

    private final RivalHistory history = new RivalHistory();
    private final Coverage coverage;
    private final Habits habits;
    private final List<String> keys;
    private final Set<String> usedKeys;
    private final List<String> counters;
    private final Balances balances = new Balances(COUNTERS_BEGIN);
    private boolean hasCounters;
    private int workingRivals;
    private boolean mayBeFlushed;
    private boolean isRacing;

    public Rivals(SimCluster cluster, Random random, Coverage coverage, Habits habits) {
        super(cluster, random, habits.clients + habits.guests.size());
        this.coverage = coverage;
        this.habits = habits;
        pauseMaxMillis = habits.pauseMaxMillis;
        workingRivals = habits.clients;
        keys = IntStream.range(0, habits.keys)
                .mapToObj(i -> cluster.keyOf(i % cluster.config().partitions(), FIRST_KEY + i))
                .toList();
        counters = IntStream.range(0, 2)
                .mapToObj(i -> cluster.keyOf(i % cluster.config().partitions(), FIRST_OWN_KEY + size() + i))
                .toList();
        usedKeys = new LinkedHashSet<>(keys);
    }

    /** Returns the number of rivals and guests. */
    public int size() {
        return clients.length;
    }

    /** Outside a race, only this many rivals and all guests work. */
    public void limitTo(int rivals) {
        workingRivals = Math.min(rivals, habits.clients);
    }

    /** From now on, other clients may flush the keys. The history cannot explain that, so only the other checks remain. */
    public void expectFlushes() {
        mayBeFlushed = true;
    }

    /**
     * Spreads the clients over these gateways, and lets the rivals work without pauses. No command may fail, and each rival
     * must get its turns.
     */
    public void race(List<Integer> gateways, long millis) {
        isRacing = true;
        long endMillis = cluster.nowMillis() + millis;
        int[] moves = new int[clients.length];
        List<Integer> finished = new ArrayList<>();
        for (int i = 0; i < clients.length; i++) {
            int client = i;
            // A client of the leader gets its answer before the followers know of the commit.
            boolean usesLeader = isGuest(client) && random.nextBoolean();
            reconnect(client, usesLeader ? cluster.leaderOf(0) : gateways.get(client % gateways.size()));
            moveUntil(client, endMillis, moves, () -> finished.add(client));
        }
        long maxMillis = millis + 4 * cluster.options().commandTimeoutMillis;
        cluster.runUntil(() -> finished.size() == clients.length, maxMillis, "all rivals are answered");
        isRacing = false;
        List.of(clients).forEach(TextClient::close);
        verify(gateways.get(0));
        requireFairShares(Arrays.copyOf(moves, habits.clients));
        coverage.saw(Sight.RIVALS_RACED);
    }

    /** @param moves counts the moves of each client that have ended in time */
    private void moveUntil(int client, long endMillis, int[] moves, Runnable then) {
        move(client, () -> {
            if (cluster.nowMillis() >= endMillis) {
                then.run();
                return;
            }
            moves[client]++;
            Runnable next = () -> moveUntil(client, endMillis, moves, then);
            if (isGuest(client)) {
                cluster.world().after(1 + random.nextInt(GUEST_PAUSE_MAX_MILLIS), next);
            } else {
                next.run();
            }
        });
    }

    /** A refusal also counts as a move, because a client that reads first may always lose against faster clients. */
    private void requireFairShares(int[] moves) {
        IntSummaryStatistics all = IntStream.of(moves).summaryStatistics();
        if (all.getMin() == 0 || FAIR_SHARE * all.getMin() < all.getAverage()) {
            cluster.reportTiming(
                    "A rival gets too few turns in a healthy cluster",
                    "the rivals have finished " + Arrays.toString(moves) + " moves");
        }
    }

    private boolean isGuest(int client) {
        return client >= habits.clients;
    }

    @Override
    void begin(int client) {
        if (client >= workingRivals && !isGuest(client)) {
            retire();
            return;
        }
        connected(client);
        move(client, () -> rest(client));
    }

    private void move(int number, Runnable then) {
        Move move = isGuest(number)
                ? habits.guests.get(number - habits.clients)
                : habits.moves.get(random.nextInt(habits.moves.size()));
        TextClient client = clients[number];
        List<String> used = keysOf(move, number);
        usedKeys.addAll(used);
        switch (move) {
            case INTERACTIVE -> interact(client, used, then);
            case SUM -> count(client, used, then);
            case LOCAL -> writeAndReadEverywhere(client, used, then);
            case PLAIN_WRITE -> replace(client, used.get(0), then);
            case PLAIN_READ -> read(client, used, then, reads -> then.run());
            default -> transact(client, move, used, then);
        }
    }

    private List<String> keysOf(Move move, int client) {
        return switch (move) {
            case WIDE -> keys;
            case SUM -> keys.subList(0, random.nextInt(2));
            case RING -> List.of(keys.get(client % keys.size()), keys.get((client + 1) % keys.size()));
            case TAIL -> List.of(keys.get(0), ownKey(client));
            case LOCAL -> List.of(keys.get(0), cluster.keyOf(0, FIRST_OWN_KEY + client));
            case PLAIN_WRITE, PLAIN_READ ->
                random.nextBoolean() ? keys.subList(0, 1) : Draws.some(random, List.copyOf(usedKeys), 1);
            default -> Draws.some(random, keys, 2);
        };
    }

    /** If there are several partitions, this key is not in the partition of the hot key. */
    private String ownKey(int client) {
        int others = cluster.config().partitions() - 1;
        return cluster.keyOf(others == 0 ? 0 : 1 + client % others, FIRST_OWN_KEY + client);
    }

    /** The readers connect first, so that they can ask at the moment of the answer. A node may close an idle reader. */
    private void writeAndReadEverywhere(TextClient client, List<String> pair, Runnable then) {
        List<TextClient> readers = cluster.nodes().stream().map(cluster::client).toList();
        int[] missing = {readers.size()};
        String second = pair.get(1);
        transact(client, Move.LOCAL, pair, () -> {
            long askedAt = history.now();
            readers.forEach(reader -> reader.send("gets " + second, answer -> {
                if (answer.endsWith("END")) {
                    history.onRead(second, askedAt, answer);
                    coverage.saw(Sight.SECOND_KEY_READ);
                } else if (isRacing && !answer.equals(TextClient.LOST)) {
                    throw cluster.failure(FailureKind.ofAnswer(answer), "A read fails in a healthy cluster: " + answer);
                }
                reader.close();
                if (--missing[0] == 0) {
                    then.run();
                }
            }));
        });
    }

    /** @param changed the shared keys that the transaction also sets */
    private void count(TextClient client, List<String> changed, Runnable then) {
        if (!hasCounters) {
            StringBuilder adds = new StringBuilder();
            counters.forEach(key -> adds.append(TextClient.store("add", key, 0, "" + COUNTERS_BEGIN) + "\r\n"));
            send(client, TextClient.transaction(adds), answer -> {
                hasCounters |= RivalHistory.isSuccess(answer) || RivalHistory.isRefusal(answer);
                then.run();
            });
            return;
        }
        List<String> pair = Draws.some(random, counters, 2);
        int amount = 1 + random.nextInt(9);
        Transaction transaction = history.begin(List.of(), changed);
        Balances.Request transfer = balances.begin(Map.of(pair.get(0), -amount, pair.get(1), amount));
        StringBuilder parts = new StringBuilder(Balances.transfer(pair.get(0), pair.get(1), amount));
        changed.forEach(key -> parts.append(TextClient.set(key, 0, "" + transaction.number) + "\r\n"));
        commit(client, transaction, TextClient.transaction(parts), answer -> {
            transfer.onAnswer(answer);
            if (RivalHistory.isSuccess(answer)) {
                coverage.saw(Sight.RIVAL_COUNTED);
            }
            hasCounters &= !RivalHistory.isRefusal(answer); // a flush has removed them
            then.run();
        });
    }

    /** A refused {@code set} might remove the key. A refused {@code replace} has only found that the key is missing. */
    private void replace(TextClient client, String key, Runnable then) {
        long askedAt = history.now();
        Transaction write = history.begin(List.of(), List.of(key));
        send(client, TextClient.store("replace", key, 0, Integer.toString(write.number)), answer -> {
            if (RivalHistory.isRefusal(answer)) {
                history.onRead(key, askedAt, "END");
            } else {
                write.onAnswer(answer);
            }
            then.run();
        });
    }

    private void transact(TextClient client, Move move, List<String> used, Runnable then) {
        boolean isBlind = move == Move.TWICE ? random.nextInt(4) == 0 : move != Move.CAS && move != Move.CHECK;
        List<String> changed = move == Move.CHECK ? used.subList(0, random.nextInt(2)) : used;
        read(client, isBlind ? List.of() : used, then, reads -> {
            Transaction transaction = history.begin(reads, changed);
            String value = Integer.toString(transaction.number);
            StringBuilder parts = new StringBuilder();
            for (int i = 0; i < used.size(); i++) {
                parts.append(isBlind ? TextClient.set(used.get(i), 0, value) : part(reads.get(i), changed, value));
                parts.append("\r\n");
            }
            if (move == Move.TWICE) {
                sendTwice(client, transaction, parts.toString(), then);
            } else {
                commit(client, transaction, TextClient.transaction(parts), answer -> then.run());
            }
        });
    }

    private String part(Read read, List<String> changed, String value) {
        String check = "check " + read.key() + " " + read.casId();
        boolean updates = read.writer() != RivalHistory.NOBODY && random.nextBoolean();
        if (!changed.contains(read.key())) {
            return updates ? check + "\r\ntouch " + read.key() + " 0" : check;
        } else if (updates) {
            return check + "\r\nincr " + read.key() + " " + (Integer.parseInt(value) - read.writer());
        }
        return read.writer() == RivalHistory.NOBODY
                ? TextClient.store("add", read.key(), 0, value)
                : "cas " + read.key() + " 0 0 " + value.length() + " " + read.casId() + "\r\n" + value;
    }

    /** Deletes the name when no copy can arrive any more, so that names do not fill the memory. */
    private void sendTwice(TextClient client, Transaction transaction, String parts, Runnable then) {
        String name = "rival" + transaction.number;
        String request = TextClient.transaction("once " + name + " 0\r\n" + parts);
        TextClient twin = cluster.client(isRacing ? anyReadyServer() : cluster.anyServer(random));
        List<String> answers = new ArrayList<>();
        Consumer<String> onAnswer = answer -> {
            answers.add(answer);
            if (answers.size() < 2) {
                keepAlive(client, () -> answers.size() < 2);
                return;
            }
            twin.close();
            if (answers.stream().allMatch(RivalHistory::isSuccess)) {
                coverage.saw(Sight.NAME_SENT_TWICE);
                send(client, "delete " + name, deleted -> then.run());
            } else {
                then.run();
            }
        };
        commit(twin, transaction, request, onAnswer);
        commit(client, transaction, request, onAnswer);
    }

    /** A gateway closes an idle connection, and the client is idle while its twin waits for an answer. */
    private void keepAlive(TextClient client, BooleanSupplier isWaiting) {
        cluster.world().after(KEEP_ALIVE_MILLIS, () -> {
            if (isRacing && isWaiting.getAsBoolean() && client.waiting() == 0) {
                send(client, "version", answer -> keepAlive(client, isWaiting));
            }
        });
    }

    private int anyReadyServer() {
        return cluster.proxies()
                .draw(random)
                .filter(cluster.proxies().started()::contains)
                .orElseGet(() -> cluster.anyNode(random));
    }

    private void interact(TextClient client, List<String> pair, Runnable then) {
        Runnable giveUp = () -> {
            client.close();
            then.run();
        };
        send(client, "begin", begun -> {
            if (!begun.equals("OK")) {
                giveUp.run();
                return;
            }
            read(client, pair, giveUp, reads -> {
                Transaction transaction = history.begin(reads, pair);
                String value = Integer.toString(transaction.number);
                pair.forEach(key -> send(client, TextClient.set(key, 0, value), answer -> {}));
                commit(client, transaction, "commit", answer -> then.run());
            });
        });
    }

    /** Reads each key with its own command, because a get of several keys may pause the transactions. */
    private void read(TextClient client, List<String> wanted, Runnable onFailure, Consumer<List<Read>> then) {
        long askedAt = history.now();
        List<Read> reads = new ArrayList<>();
        for (String key : wanted) {
            send(client, "gets " + key, answer -> {
                if (answer.endsWith("END")) {
                    reads.add(history.onRead(key, askedAt, answer));
                }
                if (reads.size() == wanted.size()) {
                    then.accept(reads);
                } else if (key.equals(wanted.getLast())) {
                    onFailure.run();
                }
            });
        }
        if (wanted.isEmpty()) {
            then.accept(reads);
        }
    }

    private void commit(TextClient client, Transaction transaction, String request, Consumer<String> then) {
        send(client, request, answer -> {
            transaction.onAnswer(answer);
            if (RivalHistory.isRefusal(answer)) {
                coverage.saw(Sight.RIVAL_REFUSED);
            }
            then.accept(answer);
        });
    }

    private void send(TextClient client, String command, Consumer<String> then) {
        long sentMillis = cluster.nowMillis();
        client.send(command, answer -> {
            if (isRacing && (answer.contains("ERROR") || answer.equals(TextClient.LOST))) {
                throw cluster.failure(
                        FailureKind.ofAnswer(answer),
                        "A rival starves in a healthy cluster: it gets \"" + answer + "\" for "
                                + command.lines().toList() + " after " + (cluster.nowMillis() - sentMillis) + " ms");
            }
            then.accept(answer);
        });
    }

    @Override
    public void verify(int node) {
        TextClient reader = cluster.reader(node);
        for (String key : usedKeys) {
            long askedAt = history.now();
            String answer = reader.ask("gets " + key);
            if (!answer.endsWith("END")) {
                throw cluster.failure(
                        FailureKind.ofAnswer(answer),
                        "A read fails although all nodes are up: node " + node + " answers " + answer);
            }
            history.onRead(key, askedAt, answer);
        }
        Optional<String> wrongCounter = hasCounters ? wrongCounter(reader) : Optional.empty();
        reader.close();
        history.violation().or(() -> wrongCounter).filter(_ -> !mayBeFlushed).ifPresent(violation -> {
            throw cluster.failure(violation);
        });
    }

    private Optional<String> wrongCounter(TextClient reader) {
        Balances.Request read = balances.begin(Map.of());
        List<TextClient.Item> items = TextClient.items(reader.ask("get " + String.join(" ", counters)));
        long sum = items.stream()
                .mapToLong(item -> Long.parseLong(item.value().stripTrailing()))
                .sum();
        if (sum != 2L * COUNTERS_BEGIN) {
            return Optional.of("The counters of the rivals have a wrong sum: " + items);
        }
        return items.stream()
                .flatMap(item -> read.violation(item.key(), item.value()).stream())
                .findFirst();
    }
}
