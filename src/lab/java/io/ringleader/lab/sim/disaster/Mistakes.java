package io.ringleader.lab.sim.disaster;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.recover.Recovery;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.FileSettings;
import io.ringleader.config.Schema;
import io.ringleader.config.SettingsOrder;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Draws;
import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SecondProcess;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.fault.Scene;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The last phase of a run: careless operators work on a healthy cluster, in a random order. They start copies of nodes and
 * forget them, apply settings, and restart nodes with stale files. After each step, the cluster must serve, and must
 * have all durable items, even if a client clears the cache.
 */
public final class Mistakes {
    private static final String CACHED = "app:";
    /** Within this time, the other nodes refuse a copy for the first time, which bars the copy. */
    private static final long REFUSED_MILLIS = 100;
    /** After this time, the refusals alone show a copy that its rival lives. */
    private static final long SURE_MILLIS = 8_000;
    /** Longer than a refused process waits before it asks whether its rival has gone. */
    private static final long REBOOT_MILLIS = 8_000;
    /** Nodes report their files once a second. */
    private static final long REPORTED_MILLIS = 2_000;

    private static final long PATIENCE_MILLIS = 120_000;

    private final Scene scene;
    private final SimCluster cluster;
    private final Random random;
    private final Coverage coverage;
    private final Witnesses clients;
    private final List<Integer> nodes;
    /** The node that the operators copy. */
    private final int original;
    /** The first file, and then each applied file. */
    private final List<ClusterConfig> files = new ArrayList<>();
    /** The keys inside the cache that the applied files keep. */
    private final List<String> kept = new ArrayList<>();

    private final Map<String, String> items = new TreeMap<>();

    /** The cluster must be healthy and at rest. */
    public Mistakes(Scene scene, Random random, Coverage coverage) {
        this.scene = scene;
        this.cluster = scene.cluster();
        this.random = random;
        this.coverage = coverage;
        clients = new Witnesses(cluster, random);
        nodes = cluster.ring().nodeIds();
        original = anyNode();
    }

    public void run() {
        cluster.nodes().stream().filter(node -> !nodes.contains(node)).forEach(cluster::putAway);
        files.add(cluster.file(cluster.ring()));
        nodes.forEach(node -> cluster.configure(node, files.get(0)));
        MemoryDisk copy = cluster.disk(original).copy(random.nextLong());
        items.putAll(clients.overwrite(Set.of()));
        List<Runnable> mistakes = new ArrayList<>(Collections.<Runnable>nCopies(pick(random, 0, 1, 2, 3), this::apply));
        if (nodes.size() > 1 && (mistakes.isEmpty() || random.nextBoolean())) {
            mistakes.add(random.nextInt(mistakes.size() + 1), () -> startCopy(copy));
        }
        for (Runnable mistake : mistakes) {
            mistake.run();
            requireItems();
            if (random.nextInt(3) == 0) {
                restartAll();
            }
        }
        restartAll();
        if (nodes.size() > 1 && !kept.isEmpty() && random.nextBoolean()) {
            overruleRollout();
        }
        cluster.awaitPlacement();
        cluster.awaitEqualReplicas();
    }

    private int anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private void requireItems() {
        if (!kept.isEmpty()) {
            clients.insist("flush_all");
        }
        clients.requireItems(new Contents(items, items, items), "A mistake of an operator loses data");
    }

    // ---- copies

    /**
     * The copy starts with the addresses of the real nodes, and stays. Later the real node reboots. If the real node were
     * down at the start of the copy, the other nodes could recognise only a recovered copy, see docs/rare-procedures.md.
     */
    private void startCopy(MemoryDisk disk) {
        boolean isRecovered = random.nextInt(3) > 0 && practiseRecovery(disk);
        cluster.runMillis(REPORTED_MILLIS + cluster.options().lookUpsMillis());
        if (isRecovered && random.nextBoolean()) {
            cluster.kill(original);
        }
        disk.killProcess();
        SecondProcess.withFile(cluster, original, disk, SecondProcess.wrongFile(cluster, original))
                .keepBusy(strayCommands());
        coverage.saw(Sight.CLONE_STARTED);
        long bothMillis = pick(random, REFUSED_MILLIS, 1_000L, SURE_MILLIS);
        cluster.runMillis(bothMillis + 4 * cluster.options().lookUpsMillis());
        restart(original, pick(random, 0L, REBOOT_MILLIS, REBOOT_MILLIS));
    }

    /** Returns false if the command has refused, for example because the copy has a quorum by itself. */
    private boolean practiseRecovery(MemoryDisk disk) {
        SecondProcess copy = SecondProcess.forTests(cluster, original, disk);
        copy.keepBusy(strayCommands());
        cluster.runMillis(REPORTED_MILLIS);
        try {
            Recovery recovery =
                    new Recovery(SecondProcess.fileForTests(cluster), new Terminal(cluster, PATIENCE_MILLIS));
            recovery.carryOut(recovery.plan());
            coverage.saw(Sight.RECOVERY_PRACTISED);
            return true;
        } catch (CommandFailedException | InterruptedException e) {
            cluster.note("recover refuses the copy: " + e.getMessage());
            return false;
        } finally {
            copy.kill();
        }
    }

    /** No command of a copy's clients may reach the real cluster. */
    private List<String> strayCommands() {
        String key = Draws.some(random, List.copyOf(items.keySet()), 1).get(0);
        return List.of(TextClient.set(key, 0, "stray"), pick(random, "flush_all", "delete " + key));
    }

    // ---- files

    /** Applies a file that keeps one more key. A node may miss this, and then gets a flush as soon as it starts. */
    private void apply() {
        String key = CACHED + kept.size();
        kept.add(key);
        ClusterConfig file = cluster.file(cluster.ring(), options -> {
            options.settings = options.settings.with(Schema.REFUSE_FLUSH_ALL, false);
            options.flushesOnlyCaches = true;
            options.cachePrefixes = Stream.concat(options.cachePrefixes.stream(), Stream.of(CACHED))
                    .toList();
            options.keptPrefixes = List.copyOf(kept);
        });
        files.add(file);
        int absent = anyNode();
        if (cluster.ring().replicas() >= 3 && cluster.node(absent).settings().version() > 0 && random.nextBoolean()) {
            cluster.kill(absent);
        }
        order(file);
        clients.store(List.of(key), items);
        if (!cluster.isUp(absent)) {
            cluster.configure(absent, anyFile());
            scene.start(absent);
            TextClient client = cluster.clientHost().unjudgedClient(absent);
            client.send("flush_all", answer -> client.close());
            cluster.runUntil(() -> client.waiting() == 0, PATIENCE_MILLIS, "a flush is answered");
        }
    }

    private void order(ClusterConfig file) {
        long endMillis = cluster.nowMillis() + PATIENCE_MILLIS;
        List<String> answers = new ArrayList<>();
        while (!answers.contains("STORED")) {
            if (cluster.nowMillis() > endMillis) {
                throw cluster.failure(FailureKind.LIVENESS, "Settings cannot be applied: " + answers);
            }
            answers.clear();
            int node = anyNode();
            SettingsOrder order =
                    new SettingsOrder(cluster.node(node).settings().version(), FileSettings.wantedBy(file.settings()));
            scene.operators().send(node, order.encode(file.name(), file.peerSecret()), answers::add);
            cluster.runUntil(() -> !answers.isEmpty(), PATIENCE_MILLIS, "the order of settings is answered");
            cluster.note("node " + node + " is asked to keep " + kept + ": " + answers);
            cluster.runMillis(cluster.options().electionTimeoutMillis);
        }
    }

    private ClusterConfig anyFile() {
        return files.get(random.nextInt(files.size()));
    }

    /** A rolling restart. Usually all nodes find the same file, which may be stale. */
    private void restartAll() {
        ClusterConfig file = anyFile();
        boolean isMixed = random.nextInt(4) == 0;
        cluster.note(
                "nodes restart with " + (isMixed ? "any files" : "the file that keeps " + file.get(Schema.CACHE_KEEP)));
        boolean allRefuseFlushes = true;
        for (int node : Draws.some(random, nodes, nodes.size())) {
            ClusterConfig found = isMixed ? anyFile() : file;
            allRefuseFlushes &= found.get(Schema.REFUSE_FLUSH_ALL);
            cluster.configure(node, found);
            restart(node, 0);
        }
        if (files.indexOf(file) < files.size() - 1) {
            coverage.saw(Sight.STALE_FILES);
        }
        cluster.runMillis(REPORTED_MILLIS + cluster.options().lookUpsMillis());
        if (allRefuseFlushes && !kept.isEmpty()) {
            cluster.runUntil(
                    () -> nodes.stream()
                            .allMatch(node ->
                                    cluster.node(node).settings().values().get(Schema.REFUSE_FLUSH_ALL)),
                    PATIENCE_MILLIS,
                    "restarts switch refuse_flush_all on again");
            coverage.saw(Sight.PROTECTION_RETURNED);
            order(lastFile());
        }
        requireItems();
    }

    private ClusterConfig lastFile() {
        return files.getLast();
    }

    /** A rolling restart spreads a file that keeps the wrong keys. In its middle, an operator applies the good file again. */
    private void overruleRollout() {
        ClusterConfig wrong = lastFile().with(Schema.CACHE_KEEP, List.of(CACHED + "wrong"));
        List<Integer> rollout = Draws.some(random, nodes, nodes.size());
        int firstAfterApply = rollout.get(random.nextInt(1, nodes.size()));
        for (int node : rollout) {
            if (node == firstAfterApply) {
                awaitReports();
                order(lastFile());
            }
            cluster.configure(node, wrong);
            restart(node, 0);
        }
        awaitReports();
        coverage.saw(Sight.ROLLOUT_OVERRULED);
        requireItems();
    }

    private void awaitReports() {
        cluster.awaitPlacement();
        cluster.runMillis(REPORTED_MILLIS + cluster.options().lookUpsMillis());
    }

    private void restart(int node, long downMillis) {
        if (cluster.isUp(node)) {
            cluster.kill(node);
        }
        cluster.runMillis(downMillis);
        scene.start(node);
        cluster.runMillis(random.nextLong(2 * cluster.options().electionTimeoutMillis));
    }
}
