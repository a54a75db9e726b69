package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Target;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Clients that protect a value by a lock. The client that holds the lock sends two commands at once: a write of the
 * value, and the release of the lock. The next client that gets the lock, at any node, must find the written value.
 *
 * <p>If a client loses its connection, it may never release the lock. Then the clients use another lock.
 */
final class LockTurns implements Clients {
    private static final int CLIENTS = 4;
    private static final int PAUSE_MAX_MILLIS = 30;
    private static final int STUCK_MILLIS = 500;
    private static final int PIPELINED_ONE_IN = 2;
    private static final int ANY_ONE_IN = 4;

    /** A lock and the value that it protects. */
    private static final class Pair {
        final String lock;
        final String data;
        /** The value that the last holder wrote. */
        int version;
        /** The last time at which a client got the lock. */
        long heldMillis;

        Pair(int number, long nowMillis) {
            lock = "lock" + number;
            data = "data" + number;
            heldMillis = nowMillis;
        }
    }

    private final Target cluster;
    private final Random random;
    private final Coverage coverage;
    private final TextClient[] clients = new TextClient[CLIENTS];
    private final List<Pair> pairs = new ArrayList<>();
    private boolean stopped;
    private int tempo;

    LockTurns(Target cluster, Random random, Coverage coverage) {
        this.cluster = cluster;
        this.random = random;
        this.coverage = coverage;
    }

    @Override
    public void start(int newTempo) {
        tempo = newTempo;
        for (int client = 0; client < CLIENTS; client++) {
            clients[client] = connect();
            act(client);
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public boolean isAnswered() {
        for (TextClient client : clients) {
            if (client.waiting() > 0) {
                return false;
            }
        }
        return true;
    }

    private TextClient connect() {
        return cluster.client(cluster.anyNode(random));
    }

    private void act(int number) {
        if (stopped) {
            return;
        }
        if (clients[number].isClosed()) {
            clients[number] = connect();
        }
        if (clients[number].waiting() == 0) {
            take(clients[number], pair());
        }
        cluster.world().after(1 + random.nextInt(PAUSE_MAX_MILLIS * tempo), () -> act(number));
    }

    /**
     * Returns the lock that a client should try to get next. Usually this is the newest lock. If no client has got the
     * newest lock for {@link #STUCK_MILLIS}, that lock was probably never released, so this method creates a new one.
     * Sometimes this method returns a random lock, because an old lock may be free again.
     */
    private Pair pair() {
        if (!pairs.isEmpty() && random.nextInt(ANY_ONE_IN) == 0) {
            return pairs.get(random.nextInt(pairs.size()));
        }
        Pair last = pairs.isEmpty() ? null : pairs.get(pairs.size() - 1);
        if (last == null || cluster.world().wallMillis() - last.heldMillis > STUCK_MILLIS) {
            last = new Pair(pairs.size(), cluster.world().wallMillis());
            pairs.add(last);
        }
        return last;
    }

    private void take(TextClient client, Pair pair) {
        String lock = "add " + pair.lock + " 0 0 1\r\n1";
        if (random.nextInt(PIPELINED_ONE_IN) == 0) {
            boolean[] held = new boolean[1];
            client.send(lock, answer -> held[0] = answer.equals("STORED"));
            client.send("get " + pair.data, answer -> use(client, pair, held[0], answer));
        } else {
            client.send(lock, held -> {
                if (held.equals("STORED")) {
                    client.send("get " + pair.data, answer -> use(client, pair, true, answer));
                }
            });
        }
    }

    private void use(TextClient client, Pair pair, boolean held, String answer) {
        if (!held) {
            return;
        }
        pair.heldMillis = cluster.world().wallMillis();
        String write = "";
        if (answer.equals("END") || answer.startsWith("VALUE ")) {
            requireLast(pair, answer.equals("END") ? 0 : Integer.parseInt(TextClient.valueOf(answer)));
            coverage.saw(Workload.TURN);
            pair.version++;
            String value = Integer.toString(pair.version);
            write = "set " + pair.data + " 0 0 " + value.length() + " noreply\r\n" + value + "\r\n";
        }
        client.sendOnly(write + "delete " + pair.lock + " noreply\r\n");
    }

    private void requireLast(Pair pair, int found) {
        if (found != pair.version) {
            throw cluster.failure(
                    "Who holds " + pair.lock + " reads " + pair.data + " = " + found + ", but the holder before wrote "
                            + pair.version + " and then released the lock on the same connection",
                    null);
        }
    }

    @Override
    public void verify(int node) {
        TextClient client = cluster.reader(node);
        for (Pair pair : pairs) {
            if (client.value(pair.lock) == null) {
                String value = client.value(pair.data);
                requireLast(pair, value == null ? 0 : Integer.parseInt(value));
            }
        }
        client.close();
    }
}
