package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.budget.Budget;
import io.ringleader.config.Schema;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** Brings one proxy into situations that random faults seldom cause, because each needs several steps at the right moments. */
public final class ProxyScripts {
    /** A node claims memory in one of these budgets before it reads a long frame. */
    private static final Set<String> INPUT_BUDGETS = Set.of("commands", "commits");

    /** A batch of this size arrives in several packets. */
    private static final int FRAME_BYTES = 24 << 10;

    private static final int FRAME_TRIES = 8;

    /** Within this time, a node passes on a complete frame, or notices a reset. */
    private static final int AT_ONCE_MILLIS = 100;

    private static final int TRANSACTIONS = 4;

    /** The keys of other workloads have lower numbers. */
    private static final int FIRST_KEY = 64;

    /** A refusal is old after one command timeout. Then one sweep fences off its proxy, and the next sweep forgets it. */
    private static final int TIMEOUTS_ASLEEP = 3;

    private final SimCluster cluster;
    private final Random random;
    private final Coverage coverage;

    /** All nodes must be up, and the cluster must be at rest. */
    public ProxyScripts(SimCluster cluster, Random random, Coverage coverage) {
        this.cluster = cluster;
        this.random = random;
        this.coverage = coverage;
    }

    /**
     * Runs some of the scripts.
     *
     * @param keepsItems whether each write fits into the memory, and no delayed flush removes it
     */
    public void run(boolean keepsItems) {
        List<Script> scripts = keepsItems
                ? List.of(
                        this::killWithinFrame,
                        this::delayLinks,
                        this::cutOffAtStart,
                        this::refuseBegin,
                        this::sleepInTransactions)
                : List.of(this::killWithinFrame);
        List<Script> drawn = new ArrayList<>(Draws.some(random, scripts, 2));
        if (keepsItems && cluster.options().proxyStateMaxBytes > 0 && random.nextBoolean()) {
            drawn.set(
                    0, this::sleepInTransactions); // only with a small limit do leaders forget its refused transactions
        }
        for (Script script : drawn) {
            cluster.proxies().awaitLinks();
            int proxy = Draws.some(random, cluster.proxies().started(), 1).get(0);
            script.run(proxy, cluster.anyNode(random));
        }
        cluster.proxies().awaitLinks();
    }

    private interface Script {
        void run(int proxy, int node);
    }

    /** Clients give up their writes, which are on delayed links. */
    public void delayLinks(int proxy, int node) {
        if (new ImpatientClients(cluster, random).runWithDelay(proxy, node) > 0) {
            coverage.saw(Sight.PROXY_LINKS_DELAYED);
        }
    }

    /** Some clients give up a starting proxy, and other clients wait for it. */
    public void cutOffAtStart(int proxy, int node) {
        new ImpatientClients(cluster, random).runAtStart(proxy, node);
    }

    // ---- a proxy dies while a node has a part of its frame

    /** The nodes must give back the memory for the frame at once. */
    public void killWithinFrame(int proxy, int node) {
        cluster.requireNothingLeftBehind();
        boolean isWithin = false;
        for (int tries = 0; tries < FRAME_TRIES && !isWithin; tries++) {
            isWithin = stopWithinFrame(proxy);
        }
        cluster.note("kill " + SimCluster.host(proxy) + (isWithin ? " within a frame" : ""));
        cluster.proxies().get(proxy).process.kill();
        cluster.heal();
        cluster.runMillis(AT_ONCE_MILLIS);
        if (isWithin && inputBytes() > 0) {
            cluster.reportTiming("A node keeps the memory for the frame of a dead proxy", inputBytes() + " bytes");
            cluster.runUntil(
                    () -> inputBytes() == 0, cluster.options().commandTimeoutMillis, "the nodes free this memory");
        } else if (isWithin) {
            coverage.saw(Sight.PROXY_KILLED_IN_FRAME);
        }
        cluster.proxies().restart(proxy);
    }

    /** Cuts the proxy off when a node begins to read a long frame. Returns false, and ends the cut, if the frame was complete. */
    private boolean stopWithinFrame(int proxy) {
        String value = "f".repeat((int) Math.min(FRAME_BYTES, cluster.options().itemMaxBytes));
        TextClient client = cluster.clientHost().unjudgedClient(proxy);
        // The key does not exist, so these commands need no room for items.
        client.sendOnly(
                (TextClient.store("replace", "framed", 0, value) + "\r\n").repeat(FRAME_BYTES / value.length()));
        boolean isWithin = cluster.world().runUntil(() -> inputBytes() > 0, AT_ONCE_MILLIS);
        if (isWithin) {
            cluster.isolate(proxy);
            isWithin = !cluster.world().runUntil(() -> inputBytes() == 0, AT_ONCE_MILLIS);
        }
        if (!isWithin) {
            cluster.heal();
        }
        client.close();
        return isWithin;
    }

    private long inputBytes() {
        return cluster.nodes().stream()
                .filter(cluster::isUp)
                .flatMap(node -> cluster.probe(node).ledger().budgets().stream())
                .filter(budget -> INPUT_BUDGETS.contains(budget.size().name()))
                .mapToLong(Budget::usedBytes)
                .sum();
    }

    // ---- a proxy gets ready in the middle of a transaction

    /**
     * A client begins a transaction at a starting proxy, and does not read the answers. The proxy is ready only after it has
     * refused the first half of the transaction. Then the second half must not take effect.
     */
    public void refuseBegin(int proxy, int node) {
        cluster.isolate(proxy);
        cluster.proxies().restart(proxy);
        List<String> keys = List.of("begun" + cluster.nowMillis(), "ended" + cluster.nowMillis());
        TextClient client = cluster.clientHost().unjudgedClient(proxy);
        client.sendOnly("begin\r\n" + (random.nextBoolean() ? TextClient.set(keys.get(0), 0, "x") + "\r\n" : ""));
        cluster.runMillis(Schema.COMMAND.fallback() + 2 * AT_ONCE_MILLIS);
        cluster.heal();
        if (random.nextBoolean()) {
            cluster.proxies().awaitLinks();
        }
        client.sendOnly(TextClient.set(keys.get(1), 0, "x") + "\r\n" + pick(random, "commit", "rollback") + "\r\n");
        List<String> last = new ArrayList<>();
        client.expect(last::add);
        cluster.runUntil(() -> !last.isEmpty(), 20_000 + 2 * cluster.options().commandTimeoutMillis, "a proxy answers");
        client.close();
        TextClient reader = cluster.reader(node);
        for (String key : keys) {
            if (reader.value(key) != null) {
                throw cluster.failure("A part of a refused transaction has taken effect: " + key
                        + ", after the answers " + client.unasked() + " and " + last);
            }
        }
        reader.close();
        coverage.saw(Sight.PROXY_UNREADY_IN_TRANSACTION);
    }

    // ---- a proxy sleeps while the nodes abort its transactions

    /**
     * The machine of a proxy is suspended when one partition has voted, and the other partition has lost its PREPAREs. The
     * nodes abort the transactions. The proxy does not notice its sleep, and repeats the PREPAREs, which must not succeed.
     */
    public void sleepInTransactions(int proxy, int node) {
        cluster.awaitLeaders();
        int deaf = cluster.leaderOf(0);
        int voting = IntStream.range(0, cluster.config().partitions())
                .filter(partition -> cluster.leaderOf(partition) != deaf)
                .findFirst()
                .orElse(0);
        if (voting == 0) {
            return;
        }
        // Like most partitions, the deaf partition has already seen a transaction of this proxy.
        TextClient first = cluster.client(proxy);
        first.ask(TextClient.transaction("delete " + cluster.keyOf(0, FIRST_KEY) + "\r\n"));
        first.close();
        cluster.world().cutLink(SimCluster.host(proxy), SimCluster.host(deaf));
        Map<List<String>, String> answers = new LinkedHashMap<>();
        for (int i = FIRST_KEY; i < FIRST_KEY + TRANSACTIONS; i++) {
            List<String> keys = List.of(cluster.keyOf(0, i), cluster.keyOf(voting, i));
            TextClient client = cluster.clientHost().unjudgedClient(proxy);
            String sets = TextClient.set(keys.get(0), 0, "x") + "\r\n" + TextClient.set(keys.get(1), 0, "x") + "\r\n";
            client.send(TextClient.transaction(sets), answer -> {
                answers.put(keys, answer);
                client.close();
            });
        }
        cluster.runMillis(AT_ONCE_MILLIS / 2);
        long timeoutMillis = cluster.options().commandTimeoutMillis;
        long awakeMillis = cluster.nowMillis() + TIMEOUTS_ASLEEP * timeoutMillis + 1_000;
        cluster.proxies().get(proxy).sleep(awakeMillis - cluster.nowMillis());
        cluster.world().loseConnection(SimCluster.host(proxy), SimCluster.host(deaf));
        cluster.heal();
        long maxMillis = (TIMEOUTS_ASLEEP + 4) * timeoutMillis + 10_000;
        cluster.runUntil(() -> answers.size() == TRANSACTIONS, maxMillis, "a proxy answers after its sleep");
        if (cluster.nowMillis() < awakeMillis) { // the proxy has answered everything before its sleep
            cluster.runMillis(awakeMillis - cluster.nowMillis());
        }
        cluster.proxies().awaitLinks();
        cluster.requireNothingLeftBehind();
        TextClient reader = cluster.reader(node);
        answers.forEach((keys, answer) -> requireWhole(reader, keys, answer));
        reader.close();
        coverage.saw(Sight.PROXY_SLEPT_IN_TRANSACTIONS);
    }

    private void requireWhole(TextClient reader, List<String> keys, String answer) {
        List<String> stored =
                keys.stream().filter(key -> reader.value(key) != null).toList();
        boolean isRight = answer.equals("STORED")
                ? stored.equals(keys)
                : stored.isEmpty() || (stored.equals(keys) && TextClient.isUnknown(answer));
        if (!isRight) {
            throw cluster.failure("The transaction of a proxy that has slept is broken: it has stored " + stored
                    + " of " + keys + ", and was answered " + answer);
        }
        stored.forEach(key -> reader.ask("delete " + key));
    }
}
