package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.loop.Clock;
import java.util.List;
import java.util.Random;

/**
 * A <i>bystander</i> has its own connection and its own keys. Its <i>neighbours</i> use the same gateway and the same
 * partitions, but hold or await the locks of {@link HotKeys}. The plain commands of a bystander must not wait for these
 * locks: each must succeed within nine round trips plus 100 ms. All nodes must be healthy, and an object runs only once.
 */
public final class Bystanders extends PausingClients<SimCluster> {
    /** The keys of {@link HotKeys} have lower numbers. */
    private static final int FIRST_KEY = 84;

    /** The clients with higher numbers are the neighbours. */
    private static final int BYSTANDERS = 4;

    /** A command takes three round trips if a node relays it, and may have to wait for two earlier batches. */
    private static final int ROUND_TRIPS = 9;

    /** A replica keeps a batch at a lock for a moment before it returns the batch to the gateway. */
    private static final long PARKED_MILLIS = 100;

    /** Longer than leaders wait for a frozen proxy. */
    private static final long MILLIS = 700;

    private final Coverage coverage;
    private final HotKeys hot;
    private final int gateway;
    private final long waitMaxMillis;

    /** @param roundTripMillis the longest time for a message, a sync and the reply */
    public Bystanders(SimCluster cluster, Random random, Coverage coverage, int gateway, long roundTripMillis) {
        super(cluster, random, BYSTANDERS + pick(random, 2, 8, 16));
        this.coverage = coverage;
        this.gateway = gateway;
        hot = new HotKeys(cluster, random);
        waitMaxMillis = PARKED_MILLIS + ROUND_TRIPS * roundTripMillis;
    }

    /** A client of the other gateway locks the hot keys again and again. */
    public void besideBusyGateway(int other) {
        TextClient holder = cluster.clientHost().unjudgedClient(other);
        keepLocking(holder);
        work();
        cluster.runUntil(() -> holder.waiting() == 0, patienceMillis(), "the holder of hot keys is answered");
        holder.close();
        coverage.saw(Sight.BYSTANDERS_BESIDE_HOT_KEYS);
    }

    private void keepLocking(TextClient holder) {
        if (!isStopped() && !holder.isClosed()) {
            sendAll(holder, hot.lockingCommands(), () -> keepLocking(holder));
        }
    }

    /** The proxy freezes while its client holds the locks, so only the leaders can end these locks. */
    public void besideFrozenProxy(int proxy) {
        TextClient creator = cluster.client(gateway);
        hot.keys.forEach(key -> creator.ask(TextClient.set(key, 0, "1")));
        creator.close();
        TextClient holder = hot.lockAt(proxy, hot.lockingCommands());
        if (hot.isAnyLocked()) {
            coverage.saw(Sight.BYSTANDERS_BESIDE_FROZEN_PROXY);
        }
        cluster.note(SimCluster.host(proxy) + " freezes for " + MILLIS + " ms");
        cluster.proxies().get(proxy).process.standStill(MILLIS * Clock.NANOS_PER_MILLI);
        work();
        holder.close();
    }

    private void work() {
        cluster.note("bystanders and " + (clients.length - BYSTANDERS) + " neighbours use " + SimCluster.host(gateway));
        for (int client = 0; client < clients.length; client++) {
            reconnect(client, gateway);
        }
        start(1);
        cluster.runMillis(MILLIS);
        stop();
        cluster.runUntil(this::isAnswered, patienceMillis(), "bystanders and their neighbours are answered");
        List.of(clients).forEach(TextClient::close);
    }

    private long patienceMillis() {
        return 4 * cluster.options().commandTimeoutMillis;
    }

    @Override
    void begin(int client) {
        String hotKey = hot.keys.get(random.nextInt(hot.keys.size()));
        if (client < BYSTANDERS) {
            useOwnKey(client, cluster.keyOf(cluster.partitionOf(hotKey), FIRST_KEY + client));
            return;
        }
        List<String> commands = switch (random.nextInt(8)) {
            case 0 -> hot.lockingCommands();
            case 1 -> List.of("get " + String.join(" ", hot.keys));
            default -> List.of(hot.plainCommand(hotKey));
        };
        sendAll(clients[client], commands, () -> rest(client));
    }

    private void useOwnKey(int client, String key) {
        String command = random.nextInt(4) == 0 ? TextClient.set(key, 0, "1") : hot.plainCommand(key);
        long sentMillis = cluster.nowMillis();
        clients[client].send(command, answer -> {
            long waitedMillis = cluster.nowMillis() - sentMillis;
            // The check Answers decides whether the memory was full.
            boolean hasFailed = answer.contains("ERROR") && !answer.startsWith("SERVER_ERROR out of memory");
            String what = SimCluster.host(gateway) + " answers "
                    + answer.lines().toList() + " to " + command.lines().toList() + " after " + waitedMillis
                    + " ms, and may take " + waitMaxMillis + " ms";
            if (hasFailed || answer.equals(TextClient.LOST)) {
                throw cluster.failure(FailureKind.ofAnswer(answer), "A bystander is not served: " + what);
            } else if (waitedMillis > waitMaxMillis) {
                cluster.reportTiming("A bystander waits for the locks of other clients", what);
            }
            rest(client);
        });
    }

    private static void sendAll(TextClient client, List<String> commands, Runnable then) {
        commands.subList(0, commands.size() - 1).forEach(command -> client.send(command, answer -> {}));
        client.send(commands.getLast(), answer -> then.run());
    }
}
