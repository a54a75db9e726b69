package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.RivalHistory.Read;
import io.ringleader.lab.sim.workload.RivalHistory.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Clients at several gateways whose transactions compete for a few keys. {@link RivalHistory} requires a reason for each
 * refusal. In a healthy cluster, {@link #race} also requires that no transaction starves.
 */
public final class Rivals extends PausingClients<SimCluster> {
    /** No other workload uses the keys with this number and the next few numbers. */
    private static final int FIRST_KEY = 72;

    private static final long KEEP_ALIVE_MILLIS = 200;

    /** The kinds of transactions. */
    public enum Move {
        /** Sets two keys without reading them. */
        BLIND,
        /** Sets all keys without reading them. */
        WIDE,
        /** Reads two keys, and changes them with {@code cas}. */
        CAS,
        /** Reads two keys, and changes at most one. So it locks a key, but gives no reason to refuse a rival there. */
        CHECK,
        /** Reads and sets two keys between {@code begin} and {@code commit}. */
        INTERACTIVE,
        /** Like {@link #BLIND} or {@link #CAS}, but has a name, and goes to two connections at the same time. */
        TWICE
    }

    public record Habits(int clients, int keys, List<Move> moves) {
        /** Blind writers never leave their keys free for a read, so they are the likeliest to starve each other. */
        public static Habits draw(Random random) {
            List<Move> moves = random.nextInt(4) == 0
                    ? List.of(Move.BLIND)
                    : Draws.some(random, List.of(Move.values()), pick(random, 2, 3, 5));
            return new Habits(pick(random, 2, 2, 3, 6), pick(random, 2, 2, 4), moves);
        }
    }

    private final RivalHistory history = new RivalHistory();
    private final Coverage coverage;
    private final List<Move> moves;
    private final List<String> keys;
    private boolean isRacing;

    public Rivals(SimCluster cluster, Random random, Coverage coverage, Habits habits) {
        super(cluster, random, habits.clients);
        this.coverage = coverage;
        moves = habits.moves;
        keys = IntStream.range(0, habits.keys)
                .mapToObj(i -> cluster.keyOf(i % cluster.config().partitions(), FIRST_KEY + i))
                .toList();
    }

    /** Spreads the clients over these gateways, and lets them work without pauses. No command may fail. */
    public void race(List<Integer> gateways, long millis) {
        isRacing = true;
        long endMillis = cluster.nowMillis() + millis;
        List<Integer> finished = new ArrayList<>();
        for (int i = 0; i < clients.length; i++) {
            int client = i;
            moveUntil(reconnect(client, gateways.get(client % gateways.size())), endMillis, () -> finished.add(client));
        }
        long maxMillis = millis + 4 * cluster.options().commandTimeoutMillis;
        cluster.runUntil(() -> finished.size() == clients.length, maxMillis, "all rivals are answered");
        isRacing = false;
        List.of(clients).forEach(TextClient::close);
        verify(gateways.get(0));
        coverage.saw(Sight.RIVALS_RACED);
    }

    private void moveUntil(TextClient client, long endMillis, Runnable then) {
        move(client, cluster.nowMillis() < endMillis ? () -> moveUntil(client, endMillis, then) : then);
    }

    @Override
    void begin(int client) {
        move(connected(client), () -> rest(client));
    }

    private void move(TextClient client, Runnable then) {
        Move move = moves.get(random.nextInt(moves.size()));
        List<String> used = move == Move.WIDE ? keys : Draws.some(random, keys, 2);
        if (move == Move.INTERACTIVE) {
            interact(client, used, then);
            return;
        }
        boolean isBlind = move == Move.BLIND || move == Move.WIDE || (move == Move.TWICE && random.nextInt(4) == 0);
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

    private static String part(Read read, List<String> changed, String value) {
        if (!changed.contains(read.key())) {
            return "check " + read.key() + " " + read.casId();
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
                } else if (key.equals(wanted.get(wanted.size() - 1))) {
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
                throw cluster.failure("A rival starves in a healthy cluster: it gets \"" + answer + "\" for "
                        + command.lines().toList() + " after " + (cluster.nowMillis() - sentMillis) + " ms");
            }
            then.accept(answer);
        });
    }

    @Override
    public void verify(int node) {
        TextClient reader = cluster.reader(node);
        for (String key : keys) {
            long askedAt = history.now();
            String answer = reader.ask("gets " + key);
            if (!answer.endsWith("END")) {
                throw cluster.failure("A read fails although all nodes are up: node " + node + " answers " + answer);
            }
            history.onRead(key, askedAt, answer);
        }
        reader.close();
        history.violation().ifPresent(violation -> {
            throw cluster.failure(violation);
        });
    }
}
