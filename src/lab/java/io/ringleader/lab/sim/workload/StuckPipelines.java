package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.loop.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Clients of one gateway send pipelines of writes to one partition, while a frozen proxy holds many keys there. So their
 * commands step aside, and take turns. The writes of each connection must still take effect in their order.
 *
 * <p>The locks keep out all readers that could see a wrong order. But a partition hands out its cas ids in order, so the
 * answers of a connection must have rising cas ids. All nodes must be healthy, and an object runs only once.
 */
public final class StuckPipelines extends PausingClients<SimCluster> {
    /** The keys of {@link Bystanders} have lower numbers. */
    private static final int FIRST_KEY = 88;

    private static final int FREE_KEYS = 4;
    private static final int PIPELINE_MAX = 6;

    /** Longer than leaders wait for a frozen proxy. */
    private static final long MILLIS = 700;

    private static final String STORED = "HD c";

    private final Coverage coverage;
    private final int partition;
    /** The first {@link #FREE_KEYS} keys stay free, and the proxy locks all other keys. */
    private final List<String> keys;
    /** By client: the cas id in its last answer. */
    private final long[] casIds;

    public StuckPipelines(SimCluster cluster, Random random, Coverage coverage) {
        super(cluster, random, pick(random, 6, 12, 20));
        this.coverage = coverage;
        partition = random.nextInt(cluster.config().partitions());
        keys = IntStream.range(0, FREE_KEYS + 4 + random.nextInt(5))
                .mapToObj(i -> cluster.keyOf(partition, FIRST_KEY + i))
                .toList();
        casIds = new long[clients.length];
    }

    /** The clients use the gateway, which must not be the proxy. */
    public void besideFrozenProxy(int gateway, int proxy) {
        TextClient creator = cluster.client(gateway);
        keys.forEach(key -> creator.ask(TextClient.set(key, 0, "1")));
        creator.close();
        List<String> locked = new ArrayList<>(keys.subList(FREE_KEYS, keys.size()));
        locked.add(cluster.keyOf((partition + 1) % cluster.config().partitions(), FIRST_KEY));
        HotKeys hot = new HotKeys(cluster, random, locked);
        TextClient holder = hot.lockAt(proxy, List.of(hot.transaction()));
        if (hot.isAnyLocked()) {
            coverage.saw(Sight.PIPELINES_BESIDE_FROZEN_PROXY);
        }
        cluster.note(SimCluster.host(proxy) + " freezes with the keys " + locked + ", and " + clients.length
                + " clients send pipelines to " + SimCluster.host(gateway));
        cluster.proxies().get(proxy).process.standStill(MILLIS * Clock.NANOS_PER_MILLI);
        for (int client = 0; client < clients.length; client++) {
            reconnect(client, gateway);
        }
        start(1);
        cluster.runMillis(MILLIS);
        stop();
        cluster.runUntil(this::isAnswered, 4 * cluster.options().commandTimeoutMillis, "all pipelines are answered");
        List.of(clients).forEach(TextClient::close);
        holder.close();
    }

    @Override
    void begin(int client) {
        for (int left = random.nextInt(PIPELINE_MAX); left >= 0; left--) {
            String key = keys.get(random.nextInt(keys.size()));
            boolean isLast = left == 0;
            clients[client].send("ms " + key + pick(random, " 1 MR", " 1") + " c\r\n1", answer -> {
                requireOrder(client, key, answer);
                if (isLast) {
                    rest(client);
                }
            });
        }
    }

    /** The check Answers judges the errors. */
    private void requireOrder(int client, String key, String answer) {
        if (!answer.startsWith(STORED)) {
            return;
        }
        long casId = Long.parseLong(answer.substring(STORED.length()));
        if (casId <= casIds[client]) {
            throw cluster.failure("A write passes an earlier write of its connection: " + key + " gets the cas id "
                    + casId + ", but the earlier write got " + casIds[client]);
        }
        casIds[client] = casId;
    }
}
