package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A fault has hit the quorum of some partitions. A <i>bystander</i> sends pipelines for the healthy partitions, first alone, and
 * then beside <i>neighbours</i> whose pipelines need all partitions. The gateway merges their runs, but the neighbours must not
 * slow the bystander much. This check compares mean waits, because a fail-over may delay a single pipeline. An object runs only once.
 */
public final class PipelinesBesideFault extends PausingClients<SimCluster> {
    /** This class deletes its keys, so they come after the own keys of all {@link Rivals}. */
    private static final int FIRST_KEY = 1_000;

    private static final int BYSTANDER = 0;
    private static final int NEIGHBOURS = 4;
    private static final int COMMANDS = 12;
    private static final int FILL_BYTES = 100_000;
    private static final int FILLS_MAX = 1_000;
    private static final long ALONE_MILLIS = 100;
    private static final long BESIDE_MILLIS = 500;
    /** A gateway needs some slow runs to adapt to them. */
    private static final long LEAD_IN_MILLIS = 3_000;

    /** A pipeline may wait for the run in flight, share a run that dies, and then try again. */
    private static final int RUNS = 3;
    /** A gateway waits at least 50 ms for the votes of a run, and may do so for two runs. */
    private static final long PATIENCE_MILLIS = 100;
    /** If votes are slow but arrive, a gateway waits up to 150 ms for each of two runs. */
    private static final long SLOW_PATIENCE_MILLIS = 400;

    private final int gateway;
    private final List<Integer> healthy;
    private final List<Integer> all;
    private boolean hasNeighbours;

    // Of the bystander, since the present phase began
    private int pipelines;
    private long waitedMillis;

    private boolean isBystanderWaiting;

    public PipelinesBesideFault(SimCluster cluster, Random random, int gateway, List<Integer> healthy) {
        super(cluster, random, 1 + NEIGHBOURS);
        this.gateway = gateway;
        this.healthy = healthy;
        all = IntStream.range(0, cluster.config().partitions()).boxed().toList();
        pauseMaxMillis = 20;
    }

    /** A full disk refuses writes only when the log has used up its segments. A {@code replace} of no item fills only the log. */
    public void fillLog() {
        int hit =
                all.stream().filter(each -> !healthy.contains(each)).findFirst().orElseThrow();
        String value = "7".repeat((int) Math.min(FILL_BYTES, cluster.options().itemMaxBytes / 2));
        String command = TextClient.store("replace", cluster.keyOf(hit, FIRST_KEY), 0, value);
        TextClient client = cluster.clientHost().unjudgedClient(gateway);
        long timeoutMillis = cluster.options().commandTimeoutMillis;
        String[] answer = {"NOT_STORED"};
        for (int i = 0; i < FILLS_MAX && answer[0].equals("NOT_STORED"); i++) {
            answer[0] = null;
            client.sendWithin(timeoutMillis, command, text -> answer[0] = text);
            cluster.runUntil(() -> answer[0] != null, 2 * timeoutMillis, "a write for a full disk ends");
        }
        client.close();
    }

    /** @param isSlow whether the other partitions may answer slowly, instead of refusing or being silent */
    public void run(boolean isSlow) {
        start(1);
        long aloneMillis = meanWaitMillis(ALONE_MILLIS);
        cluster.note("neighbours send pipelines for all partitions to " + SimCluster.host(gateway));
        hasNeighbours = true;
        cluster.runMillis(LEAD_IN_MILLIS);
        long besideMillis = meanWaitMillis(BESIDE_MILLIS);
        stop();
        for (TextClient client : clients) {
            client.close();
        }
        if (besideMillis > RUNS * aloneMillis + (isSlow ? SLOW_PATIENCE_MILLIS : PATIENCE_MILLIS)) {
            cluster.reportTiming(
                    "A pipeline waits for the partitions of other clients",
                    SimCluster.host(gateway) + " needs " + besideMillis + " ms instead of " + aloneMillis + " ms");
        }
    }

    private long meanWaitMillis(long phaseMillis) {
        pipelines = 0;
        waitedMillis = 0;
        cluster.runMillis(phaseMillis);
        cluster.runUntil(
                () -> pipelines > 0 && !isBystanderWaiting,
                COMMANDS * cluster.options().commandTimeoutMillis,
                "healthy partitions answer a pipeline");
        return waitedMillis / pipelines;
    }

    /** {@link Regulars} judges the errors of healthy partitions. */
    @Override
    void begin(int client) {
        if (clients[client] == null || clients[client].isClosed()) {
            clients[client] = cluster.clientHost().unjudgedClient(gateway);
        }
        if (client == BYSTANDER) {
            long sentMillis = cluster.nowMillis();
            isBystanderWaiting = true;
            send(client, healthy, () -> {
                isBystanderWaiting = false;
                pipelines++;
                waitedMillis += cluster.nowMillis() - sentMillis;
                rest(client);
            });
        } else if (hasNeighbours) {
            send(client, all, () -> rest(client));
        } else {
            rest(client);
        }
    }

    /** A {@code delete} needs no memory, so a full store cannot delay it. */
    private void send(int client, List<Integer> partitions, Runnable onAnswered) {
        StringBuilder pipeline = new StringBuilder();
        for (int i = 0; i < COMMANDS; i++) {
            String key = cluster.keyOf(partitions.get(i % partitions.size()), FIRST_KEY + client);
            pipeline.append("delete ").append(key).append("\r\n");
            clients[client].expect(i < COMMANDS - 1 ? answer -> {} : answer -> onAnswered.run());
        }
        clients[client].sendOnly(pipeline.toString());
    }
}
