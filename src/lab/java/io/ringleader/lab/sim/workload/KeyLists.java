package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.raft.Raft;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A client that stores a key, and then asks any node for the list of its keys. A list must name no key twice. Without
 * recent troubles, it must name each stored key whose partition has a replica on the node. Even with troubles, it must
 * name each key that the same running replica has listed before.
 */
final class KeyLists extends PausingClients<SimCluster> {
    private static final Pattern KEY = Pattern.compile("^(?:key=|ITEM )(listed\\d+) ", Pattern.MULTILINE);
    private static final Pattern LAST_LINE = Pattern.compile("(END|BUSY.*|SERVER_ERROR.*|\\(connection lost\\))$");
    private static final long UNREST_MILLIS = 10_000;
    /** After this time, a node lists a replica even if it is behind, for example while it receives a snapshot. */
    private static final long CATCH_UP_MILLIS = 1_000;

    /** @param known the keys that the present replicas of the node have listed before */
    private record Asked(
            int node,
            List<String> expected,
            List<String> known,
            Map<Integer, Raft> rafts,
            List<Integer> voters,
            long millis) {}

    private final Scene scene;
    private final Coverage coverage;
    private final boolean keepsUp;
    private final List<String> stored = new ArrayList<>();
    /** By node and key: the last replica that has listed the key. */
    private final Map<Map.Entry<Integer, String>, WeakReference<Raft>> listers = new HashMap<>();

    /** @param keepsUp whether replicas catch up within the time for which a node waits before it lists its keys */
    KeyLists(Scene scene, Random random, Coverage coverage, boolean keepsUp) {
        super(scene.cluster(), random, 2);
        this.scene = scene;
        this.coverage = coverage;
        this.keepsUp = keepsUp;
    }

    @Override
    void begin(int client) {
        int node = cluster.anyNode(random);
        String key = "listed" + random.nextInt(100);
        TextClient writer = cluster.client(cluster.anyServer(random));
        writer.send(TextClient.set(key, 0, "x"), answer -> {
            writer.close();
            if (answer.equals("STORED")) {
                stored.add(key);
            }
            if (random.nextInt(4) > 0) {
                rest(client);
                return;
            }
            clients[client] = cluster.client(node);
            clients[client].sendOnly(pick(random, "lru_crawler metadump all", "stats cachedump 1 0") + "\r\n");
            List<String> known =
                    stored.stream().filter(each -> hasListed(node, each)).toList();
            Map<Integer, Raft> rafts = Map.copyOf(cluster.rafts(node));
            Asked asked = new Asked(node, List.copyOf(stored), known, rafts, votingReplicas(node), cluster.nowMillis());
            read(client, asked, new StringBuilder());
        });
    }

    private List<Integer> votingReplicas(int node) {
        return cluster.rafts(node).keySet().stream()
                .filter(partition -> cluster.rafts(node).get(partition).isVoter())
                .toList();
    }

    private boolean hasListed(int node, String key) {
        WeakReference<Raft> lister = listers.get(Map.entry(node, key));
        Raft raft = cluster.rafts(node).get(cluster.partitionOf(key));
        return lister != null && raft != null && lister.refersTo(raft);
    }

    /** A node hides a replica that turns out to be reverted. */
    private boolean isShown(Asked asked, String key) {
        int partition = cluster.partitionOf(key);
        return cluster.isUp(asked.node)
                && asked.rafts.containsKey(partition)
                && asked.rafts.get(partition).equals(cluster.rafts(asked.node).get(partition))
                && !cluster.probe(asked.node).store().isWithheld(partition);
    }

    private void read(int client, Asked asked, StringBuilder list) {
        int node = asked.node;
        clients[client].expect(lines -> {
            list.append(lines).append('\n');
            if (!LAST_LINE.matcher(lines.substring(lines.lastIndexOf('\n') + 1)).matches()) {
                read(client, asked, list);
                return;
            }
            List<String> keys =
                    KEY.matcher(list).results().map(key -> key.group(1)).toList();
            boolean isExact = keepsUp
                    && lines.endsWith("END")
                    && cluster.nowMillis() - asked.millis < CATCH_UP_MILLIS
                    && scene.harmSince(asked.millis - UNREST_MILLIS).isEmpty();
            List<String> missing = asked.expected.stream()
                    .filter(key -> !keys.contains(key))
                    .filter(key -> (isExact
                                    && asked.voters.contains(cluster.partitionOf(key))
                                    && cluster.rafts(node).containsKey(cluster.partitionOf(key)))
                            || (lines.endsWith("END") && asked.known.contains(key) && isShown(asked, key)))
                    .toList();
            if (!missing.isEmpty() || Set.copyOf(keys).size() < keys.size()) {
                throw cluster.failure(
                        "A list of keys is wrong: node " + node + " lists " + keys + ", and lacks " + missing);
            }
            keys.stream()
                    .filter(key -> isShown(asked, key))
                    .forEach(key -> listers.put(
                            Map.entry(node, key), new WeakReference<>(asked.rafts.get(cluster.partitionOf(key)))));
            if (isExact) {
                coverage.saw(Sight.KEYS_LISTED);
            }
            clients[client].close();
            rest(client);
        });
    }
}
