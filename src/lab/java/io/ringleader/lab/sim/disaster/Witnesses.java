package io.ringleader.lab.sim.disaster;

import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The clients of a {@link Disaster}. They write until it happens, and afterwards check what the cluster has. */
final class Witnesses {
    private static final int CLIENTS = 3;
    private static final int KEYS_OF_PARTITION = 3;
    /** The keys of other workloads have lower numbers. */
    private static final int FIRST_KEY = 2;

    private static final int OTHER_KEYS_MAX = 30;
    private static final Pattern TEXT_KEY = Pattern.compile("[!-~]+");
    private static final long SERVES_MILLIS = 20_000;
    private static final long AGAIN_MILLIS = 200;
    /** The locks and records of a transaction with four keys take less than this. */
    private static final long TRANSACTION_BYTES = 2 << 10;

    private final SimCluster cluster;
    private final Random random;
    private final List<String> keys = new ArrayList<>();
    /** By partition: the highest cas id that a client has seen before the disaster. */
    private final Map<Integer, Long> lastCas = new HashMap<>();

    /** The values of the writes that were not acknowledged. */
    private final Set<String> unanswered = new HashSet<>();

    private int values;
    private boolean isStopped;
    /** The longest pause between two commands of a client. */
    int pauseMaxMillis = 300;

    boolean usesOnlyProxies;

    Witnesses(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        for (int i = 0; i < KEYS_OF_PARTITION * cluster.config().partitions(); i++) {
            keys.add(cluster.keyOf(i / KEYS_OF_PARTITION, FIRST_KEY + i % KEYS_OF_PARTITION));
        }
    }

    void start() {
        for (int client = 0; client < CLIENTS; client++) {
            write(cluster.clientHost().unjudgedClient(cluster.anyServer(random)));
        }
    }

    void stop() {
        isStopped = true;
    }

    private void write(TextClient client) {
        if (isStopped) {
            client.close();
            return;
        }
        List<String> some = Draws.some(random, keys, Draws.pick(random, 1, 2, 4));
        String value = "before" + ++values;
        unanswered.add(value);
        client.send(command(some, value), answer -> {
            if (answer.equals("STORED")) {
                unanswered.remove(value);
            }
        });
        client.send("gets " + some.get(0), answer -> {
            TextClient.items(answer)
                    .forEach(item -> lastCas.merge(cluster.partitionOf(item.key()), casOf(item), Math::max));
            cluster.world().after(1 + random.nextInt(pauseMaxMillis), () -> write(client));
        });
    }

    private static long casOf(TextClient.Item item) {
        return Long.parseLong(item.casId());
    }

    /** Returns a set of one key, or a transaction of several keys. */
    private static String command(List<String> some, String value) {
        String sets = some.stream().map(key -> TextClient.set(key, 0, value)).collect(Collectors.joining("\r\n"));
        return some.size() == 1 ? sets : TextClient.transaction(sets + "\r\n");
    }

    /**
     * Reads the keys of these clients, and some of the other keys that are never evicted. A prepared transaction that
     * was not acknowledged may be missing, but only as a whole: its coordinator may have withdrawn it. A prepared
     * transaction may also take effect although a participant has lost its vote, if its coordinator knows this vote.
     *
     * @return all items that the cluster must have from now on
     */
    Map<String, String> requireItems(Contents expected, String check) {
        Map<String, String> items = new TreeMap<>(expected.decided());
        List<String> others = items.keySet().stream()
                .filter(TEXT_KEY.asMatchPredicate())
                .filter(key -> cluster.options().cachePrefixes.stream().noneMatch(key::startsWith))
                .toList();
        Map<String, Boolean> isWithdrawn = new HashMap<>();
        for (String key : Stream.concat(keys.stream(), Draws.some(random, others, OTHER_KEYS_MAX).stream())
                .toList()) {
            String answer = insist("get " + key);
            String found = answer.equals("END") ? null : TextClient.valueOf(answer);
            String decided = expected.decided().get(key);
            String undecided = expected.undecided().get(key);
            if (unanswered.contains(decided)
                    && !decided.equals(undecided)
                    && isWithdrawn.computeIfAbsent(decided, _ -> !decided.equals(found))) {
                items.compute(key, (_, value) -> undecided);
            } else if (Objects.equals(found, expected.committed().get(key))) {
                items.compute(key, (_, value) -> found);
            }
            if (!Objects.equals(found, items.get(key))) {
                throw cluster.failure(check + ": " + key + " of partition " + cluster.partitionOf(key) + " is " + found
                        + " instead of " + items.get(key));
            }
        }
        return items;
    }

    /**
     * Writes all keys, so no key may be locked. Returns their values.
     *
     * @param partitions these partitions must give only new cas ids
     */
    Map<String, String> overwrite(Set<Integer> partitions) {
        Map<String, String> written = new TreeMap<>();
        for (String key : keys) {
            store(List.of(key), written);
            int partition = cluster.partitionOf(key);
            for (TextClient.Item item : TextClient.items(insist("gets " + key))) {
                if (partitions.contains(partition) && casOf(item) <= lastCas.getOrDefault(partition, 0L)) {
                    throw cluster.failure("A cas id is given again: " + item + ", after " + lastCas.get(partition));
                }
            }
        }
        store(Draws.some(random, keys, 4), written);
        return written;
    }

    void store(List<String> some, Map<String, String> written) {
        String value = "after" + ++values;
        String answer = insist(command(some, value));
        if (!answer.equals("STORED")) {
            throw cluster.failure("A write is refused after a disaster: " + some + " are answered " + answer);
        }
        some.forEach(key -> written.put(key, value));
    }

    /** Some storms draw a limit for the locks of proxies that is smaller than one transaction. A real limit has megabytes. */
    private boolean fitsLimitOfProxies(String command) {
        return !command.startsWith("append ") || cluster.config().limits().proxyStateMaxBytes() >= TRANSACTION_BYTES;
    }

    /** Sends the command to random servers until the answer is no error. */
    String insist(String command) {
        long timeoutMillis = cluster.options().commandTimeoutMillis;
        long endMillis = cluster.nowMillis() + SERVES_MILLIS + cluster.options().slowWorkMillis();
        while (true) {
            List<Integer> usable = usesOnlyProxies
                    ? cluster.proxies().started()
                    : cluster.nodes().stream().filter(cluster::isUp).toList();
            int node = cluster.proxies()
                    .draw(random)
                    .filter(cluster.proxies().started()::contains)
                    .filter(proxy -> fitsLimitOfProxies(command))
                    .orElseGet(() -> Draws.some(random, usable, 1).get(0));
            TextClient client = cluster.clientHost().unjudgedClient(node);
            List<String> answers = new ArrayList<>();
            client.send(command, answers::add);
            cluster.runUntil(() -> !answers.isEmpty(), 4 * timeoutMillis, "node " + node + " answers " + command);
            client.close();
            String answer = answers.get(0);
            if (!answer.startsWith("SERVER_ERROR") && !answer.equals(TextClient.LOST)) {
                return answer;
            } else if (cluster.nowMillis() > endMillis) {
                throw cluster.failure(
                        FailureKind.ofAnswer(answer),
                        "The cluster does not serve after a disaster: node " + node + " answers " + answer + " to "
                                + command.lines().toList());
            }
            // A write with an unknown outcome must not take effect after a later write.
            cluster.runMillis(TextClient.isUnknown(answer) ? timeoutMillis : AGAIN_MILLIS);
        }
    }
}
