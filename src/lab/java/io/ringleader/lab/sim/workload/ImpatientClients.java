package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Proxies;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Clients that give up a node that is cut off, and write again at another node. When the cut ends, no old write may undo a
 * new write. Patient clients and scripts share the batches of these clients, and their writes must take effect once.
 */
public final class ImpatientClients {
    private static final int CLIENTS = 10;
    private static final int PATIENCE_MILLIS = 500;
    private static final int SETTLE_MILLIS = 200;

    /** A new proxy is cut off within this time, so the cut may hit each step of its start. */
    private static final int START_MILLIS = 300;

    /** A proxy resets a silent link no earlier than this, even with short election timeouts. */
    private static final int LINK_RESET_MILLIS = 1_600;

    private final SimCluster cluster;
    private final Random random;
    private final List<String> keys = new ArrayList<>();
    private final List<String> overwritten = new ArrayList<>();
    private int busyClients;

    /** All nodes must be up, and the cluster must be at rest. */
    public ImpatientClients(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Cuts a node or proxy off for a while. Returns how many keys the clients have overwritten at the other node. */
    public int run(int cutOff, int other) {
        return run(cutOff, other, false);
    }

    /** Restarts the proxy, and cuts it off while it starts. */
    public void runAtStart(int proxy, int other) {
        run(proxy, other, true);
    }

    private int run(int cutOff, int other, boolean isStarting) {
        if (isStarting) {
            cluster.proxies().restart(cutOff);
        }
        for (int i = 0; i < CLIENTS; i++) {
            writeImpatiently(cutOff, other);
            addPatiently(cutOff);
        }
        if (isStarting) {
            cluster.runMillis(random.nextInt(START_MILLIS));
        }
        cluster.isolate(cutOff);
        // The node discards what it has sent to its peers after three election timeouts.
        long leastMillis = Proxies.isProxy(cutOff) ? LINK_RESET_MILLIS : 2 * PATIENCE_MILLIS;
        cluster.runMillis(Math.max(4 * cluster.options().electionTimeoutMillis, leastMillis) + SETTLE_MILLIS);
        cluster.heal();
        long maxMillis = 4 * cluster.options().commandTimeoutMillis + 10_000;
        cluster.runUntil(() -> busyClients == 0, maxMillis, "the clients of a node that was cut off are answered");
        cluster.requireNothingLeftBehind();
        TextClient reader = cluster.awaitLeaders().reader(other);
        for (String key : overwritten) {
            if ("old".equals(reader.value(key))) {
                throw cluster.failure("A write whose client had given up has undone a newer write: " + key);
            }
        }
        keys.forEach(key -> reader.ask("delete " + key));
        reader.close();
        return overwritten.size();
    }

    private void writeImpatiently(int node, int other) {
        String key = newKey();
        TextClient first = cluster.clientHost().unjudgedClient(node);
        first.sendOnly(oldWrite(key) + "\r\n");
        busyClients++;
        cluster.world().after(PATIENCE_MILLIS + random.nextInt(PATIENCE_MILLIS), () -> {
            if (random.nextBoolean()) {
                first.close();
            } else {
                first.endOutput();
            }
            cluster.world().after(SETTLE_MILLIS, () -> overwrite(other, key));
        });
    }

    /** Returns a plain set, a set behind another write, a run whose last bytes look like a quit, or a transaction in either form. */
    private String oldWrite(String key) {
        String set = TextClient.set(key, 0, "old");
        String two = "delete " + newKey() + "\r\n" + set;
        return switch (random.nextInt(6)) {
            case 0 -> two;
            case 1 ->
                two + "\r\n"
                        + (random.nextBoolean() ? "delete " + newKey() + ":quit" : TextClient.set(newKey(), 0, "quit"));
            case 2 -> TextClient.transaction(two + "\r\n");
            case 3 -> "begin\r\n" + set + "\r\ncommit";
            default -> set;
        };
    }

    private void overwrite(int node, String key) {
        TextClient client = cluster.clientHost().unjudgedClient(node);
        client.send(TextClient.set(key, 0, "new"), answer -> {
            if (answer.equals("STORED")) {
                overwritten.add(key);
            }
            client.close();
            busyClients--;
        });
    }

    /**
     * The key is new, so only a second execution can refuse the add. Some clients close their side early, like a script.
     * Other clients close it late, after a quit, like a library that buffers its writes.
     */
    private void addPatiently(int node) {
        TextClient client = cluster.clientHost().unjudgedClient(node);
        busyClients++;
        client.send(TextClient.store("add", newKey(), 0, "once"), answer -> {
            if (answer.equals("NOT_STORED") || answer.contains("given up")) {
                throw cluster.failure("A patient client gets a wrong answer to the add of a new key: " + answer);
            }
            client.close();
            busyClients--;
        });
        if (random.nextBoolean()) {
            cluster.world().after(SETTLE_MILLIS, client::endOutput);
        } else if (random.nextBoolean()) {
            cluster.world().after(PATIENCE_MILLIS + random.nextInt(PATIENCE_MILLIS), () -> {
                client.sendOnly("quit\r\n");
                client.endOutput();
            });
        }
    }

    private String newKey() {
        String key = "impatient" + cluster.nowMillis() + "." + keys.size();
        keys.add(key);
        return key;
    }
}
