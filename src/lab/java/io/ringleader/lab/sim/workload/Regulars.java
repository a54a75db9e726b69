package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.Proxies;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Clients that use only some nodes and partitions, and only keys of their own. So no other client can be in their way,
 * and each of their commands must succeed quickly.
 */
public final class Regulars extends PausingClients<SimCluster> {
    /** The keys of other workloads have lower numbers. */
    private static final int FIRST_KEY = 8;

    private final List<Integer> nodes;
    private final List<Integer> partitions;
    private final long waitMaxMillis;
    private final boolean mayBeFull;

    private long proxyWaitMaxMillis;

    /** @param mayBeFull whether a write may be refused for lack of memory */
    public Regulars(
            SimCluster cluster,
            Random random,
            int count,
            List<Integer> nodes,
            List<Integer> partitions,
            long waitMaxMillis,
            boolean mayBeFull) {
        super(cluster, random, partitions.isEmpty() ? 0 : count);
        this.nodes = nodes;
        this.partitions = partitions;
        this.waitMaxMillis = waitMaxMillis;
        this.mayBeFull = mayBeFull;
        proxyWaitMaxMillis = waitMaxMillis;
    }

    /** Lowers the limit for the clients of proxies. */
    public void promiseAtProxies(long millis) {
        proxyWaitMaxMillis = millis;
    }

    @Override
    void begin(int client) {
        int node = nodes.get(client % nodes.size());
        if (clients[client] == null) {
            clients[client] = cluster.clientHost().unjudgedClient(node);
        }
        List<String> keys = Draws.some(random, partitions, 2).stream()
                .map(partition -> cluster.keyOf(partition, FIRST_KEY + client))
                .toList();
        String command = switch (random.nextInt(6)) {
            case 0 -> "get " + keys.get(0);
            case 1 -> "get " + String.join(" ", keys);
            case 2 -> "gat 0 " + keys.get(0);
            case 3 -> TextClient.set(keys.get(0), 0, "x");
            default ->
                TextClient.transaction(keys.stream()
                        .map(key -> TextClient.set(key, 0, "y") + "\r\n")
                        .collect(Collectors.joining()));
        };
        long sentMillis = cluster.nowMillis();
        clients[client].send(command, answer -> {
            long waitedMillis = cluster.nowMillis() - sentMillis;
            boolean isServed = answer.equals("STORED")
                    || answer.endsWith("END")
                    || (mayBeFull && answer.startsWith("SERVER_ERROR out of memory"));
            Supplier<String> what = () -> "node " + node + " answers "
                    + answer.lines().toList() + " to " + command.lines().toList() + " after " + waitedMillis + " ms";
            if (!isServed || waitedMillis > timeoutMillis()) {
                throw cluster.failure(
                        isServed ? FailureKind.LIVENESS : FailureKind.ofAnswer(answer),
                        "Healthy partitions do not serve: " + what.get());
            } else if (waitedMillis > waitMaxMillis) {
                cluster.reportTiming("Healthy partitions let a client wait", what.get());
            } else if (Proxies.isProxy(node) && waitedMillis > proxyWaitMaxMillis) {
                cluster.reportTiming("A client of a proxy waits after a kill", what.get());
            }
            rest(client);
        });
    }

    private long timeoutMillis() {
        return Math.max(waitMaxMillis, cluster.options().commandTimeoutMillis);
    }

    /** Stops the clients, and waits for their last answers. */
    public void finish() {
        stop();
        cluster.runUntil(this::isAnswered, timeoutMillis(), "healthy partitions answer");
        Stream.of(clients).forEach(TextClient::close);
    }
}
