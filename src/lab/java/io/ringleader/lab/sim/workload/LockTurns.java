package io.ringleader.lab.sim.workload;

import io.ringleader.config.CommandOrder;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.Target;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Clients that protect a value by a lock. The client that holds the lock sends two commands at once: a write of the
 * value, and the release of the lock. The next client that gets the lock, at any node, must find the written value.
 *
 * <p>If a client loses its connection, it may never release the lock. Then the clients use another lock.
 */
final class LockTurns extends PausingClients<Target> {
    private static final int CLIENTS = 4;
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

    private final Coverage coverage;
    private final CommandOrder order;
    private final List<Pair> pairs = new ArrayList<>();

    /**
     * While a partition without a leader cannot evict, a write that needs room may be refused, and noreply hides that error. So
     * in such a run, the first holder only creates the item, and all later values have the same length.
     */
    private final boolean mayNeedEvictions;

    LockTurns(Target cluster, Random random, Coverage coverage) {
        this(cluster, random, coverage, false, CommandOrder.CONNECTION);
    }

    LockTurns(Target cluster, Random random, Coverage coverage, boolean mayNeedEvictions, CommandOrder order) {
        super(cluster, random, CLIENTS);
        this.order = order;
        this.mayNeedEvictions = mayNeedEvictions;
        this.coverage = coverage;
        pauseMaxMillis = 30;
    }

    @Override
    void begin(int number) {
        TextClient client = connected(number);
        Pair pair = pair();
        boolean isPipelined = random.nextInt(PIPELINED_ONE_IN) == 0;
        boolean[] held = new boolean[1];
        Consumer<String> use = answer -> {
            use(client, pair, held[0], answer);
            rest(number);
        };
        client.send("add " + pair.lock + " 0 0 1\r\n1", answer -> {
            held[0] = answer.equals("STORED");
            if (!isPipelined) {
                client.send("get " + pair.data, use);
            }
        });
        if (isPipelined) {
            separate(client);
            client.send("get " + pair.data, use);
        }
    }

    /** Keeps the next command behind the earlier commands for other keys. */
    private void separate(TextClient client) {
        if (order == CommandOrder.KEY) {
            client.send("mn", answer -> {});
        }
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
        Pair last = pairs.isEmpty() ? null : pairs.getLast();
        if (last == null || cluster.world().wallMillis() - last.heldMillis > STUCK_MILLIS) {
            last = new Pair(pairs.size(), cluster.world().wallMillis());
            pairs.add(last);
        }
        return last;
    }

    private void use(TextClient client, Pair pair, boolean held, String answer) {
        if (!held) {
            return;
        }
        pair.heldMillis = cluster.world().wallMillis();
        String write = "";
        if (answer.equals("END") || answer.startsWith("VALUE ")) {
            requireLast(pair, answer.equals("END") ? 0 : Integer.parseInt(TextClient.valueOf(answer)));
            coverage.saw(Sight.LOCK_TURN);
            pair.version += mayNeedEvictions && answer.equals("END") ? 0 : 1;
            String value = String.format(Locale.ROOT, mayNeedEvictions ? "%08d" : "%d", pair.version);
            write = TextClient.noreply(TextClient.set(pair.data, 0, value)) + "\r\n";
        }
        if (order == CommandOrder.KEY) {
            client.sendOnly(write);
            separate(client);
            write = "";
        }
        client.sendOnly(write + "delete " + pair.lock + " noreply\r\n");
    }

    private void requireLast(Pair pair, int found) {
        if (found != pair.version) {
            throw cluster.failure("The holder of " + pair.lock + " reads " + pair.data + " = " + found
                    + ", but the previous holder wrote " + pair.version
                    + " and then released the lock on the same connection");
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
