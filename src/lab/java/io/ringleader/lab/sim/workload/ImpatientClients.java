package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.Proxies;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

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

    /** The ticks of a proxy drift by less than this until the reset. */
    private static final int RESET_SLACK_MILLIS = 20;

    /** A proxy still sends batches on a link that has been silent for this long. */
    private static final int DEAF_MILLIS = 250;

    /** A proxy is linked again within this time, even if its first packet has to be sent again. */
    private static final int RECONNECT_MILLIS = 1_500;

    /** A patient write may wait for this many commits of the other clients. */
    private static final int COMMITS = 20;

    private final SimCluster cluster;
    private final Random random;
    private final List<String> keys = new ArrayList<>();
    private final List<String> overwritten = new ArrayList<>();

    /** By key: the answer to the add of a patient client. */
    private final Map<String, String> added = new TreeMap<>();

    private int busyClients;

    /** All nodes must be up, and the cluster must be at rest. */
    public ImpatientClients(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Cuts a node or proxy off for a while. Returns how many keys the clients have overwritten at the other node. */
    public int run(int cutOff, int other) {
        return run(cutOff, other, () -> cut(cutOff));
    }

    /** Restarts the proxy, and cuts it off while it starts. */
    void runAtStart(int proxy, int other) {
        cluster.proxies().restart(proxy);
        run(proxy, other, () -> {
            cluster.runMillis(random.nextInt(START_MILLIS));
            cut(proxy);
        });
    }

    /**
     * Delays the writes on the links of a proxy until the proxy has reset these links. The other direction falls silent
     * first, so the nodes still read their ends when the delay is over.
     */
    int runWithDelay(int proxy, int other) {
        String host = SimCluster.host(proxy);
        long restMillis = LINK_RESET_MILLIS + RESET_SLACK_MILLIS - DEAF_MILLIS;
        cluster.note("the links of " + host + " are delayed until their reset");
        cluster.nodes()
                .forEach(node -> cluster.world().clogLink(SimCluster.host(node), host, DEAF_MILLIS + restMillis));
        cluster.runMillis(DEAF_MILLIS);
        cluster.nodes().forEach(node -> cluster.world().clogLink(host, SimCluster.host(node), restMillis));
        return run(proxy, other, () -> cluster.runMillis(restMillis));
    }

    private void cut(int server) {
        cluster.isolate(server);
        // The node discards what it has sent to its peers after three election timeouts.
        long leastMillis = Proxies.isProxy(server) ? LINK_RESET_MILLIS : 2 * PATIENCE_MILLIS;
        cluster.runMillis(Math.max(4 * cluster.options().electionTimeoutMillis, leastMillis) + SETTLE_MILLIS);
        cluster.heal();
    }

    /** @param outage returns when the server can reach the nodes again */
    private int run(int server, int other, Runnable outage) {
        long beganMillis = cluster.nowMillis();
        Optional<SimProxy> process = Optional.ofNullable(cluster.proxies().get(server));
        for (int i = 0; i < CLIENTS; i++) {
            writeImpatiently(server, other);
            addPatiently(server);
        }
        outage.run();
        long leftMillis = beganMillis + cluster.options().commandTimeoutMillis - cluster.nowMillis();
        boolean hasTime = leftMillis >= RECONNECT_MILLIS + COMMITS * cluster.options().storeDelayNanos / 1_000_000;
        long maxMillis = 4 * cluster.options().commandTimeoutMillis + 10_000;
        cluster.runUntil(() -> busyClients == 0, maxMillis, "the clients of a node that was cut off are answered");
        boolean mustServe = process.filter(each -> each.exitReason().isEmpty()).isPresent()
                && cluster.proxies().haveEnoughIds();
        cluster.requireNothingLeftBehind();
        TextClient reader = cluster.awaitLeaders().reader(other);
        for (String key : overwritten) {
            if ("old".equals(reader.value(key))) {
                throw cluster.failure("A write whose client had given up has undone a newer write: " + key);
            }
        }
        added.forEach((key, answer) -> requireEffect(key, answer, reader.value(key) != null, mustServe, hasTime));
        keys.forEach(key -> reader.ask("delete " + key));
        reader.close();
        return overwritten.size();
    }

    /**
     * @param mustServe whether the server is a proxy that had an id and has not exited. It must keep its connections open
     * @param hasTime whether the outage has ended long enough before the command timeout
     */
    private void requireEffect(String key, String answer, boolean isStored, boolean mustServe, boolean hasTime) {
        boolean isDue = mustServe && (answer.equals(TextClient.LOST) || (hasTime && !answer.contains("out of memory")));
        if (!isStored && (isDue || answer.equals("STORED"))) {
            throw cluster.failure("The write of a patient client has no effect: " + key + " was answered " + answer);
        } else if (isStored && !answer.equals("STORED") && !TextClient.isUnknown(answer)) {
            throw cluster.failure("A refused write has taken effect: " + key + " was answered " + answer);
        }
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
        String key = newKey();
        client.send(TextClient.store("add", key, 0, "once"), answer -> {
            added.put(key, answer);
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
