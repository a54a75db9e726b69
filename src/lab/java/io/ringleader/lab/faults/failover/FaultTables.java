package io.ringleader.lab.faults.failover;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.faults.namespaces.NamespaceCluster;
import io.ringleader.lab.faults.namespaces.NamespaceCluster.Feature;
import io.ringleader.lab.faults.namespaces.Proxies;
import io.ringleader.lab.faults.namespaces.UnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Measures the effects of faults on clients, and prints a table. A scenario fails if an acknowledged write is lost, was
 * applied twice, or was not visible afterwards.
 */
final class FaultTables implements AutoCloseable {
    /** Scenarios with an equal shape use the same cluster. */
    private record Shape(
            int nodes, int replicas, Set<Feature> features, int fillMiB, Optional<ReadPolicy.Mode> proxiedReads) {}

    private final Predicate<String> isChosen;
    private final Duration hold;
    private final List<Noticed> measured = new ArrayList<>();
    private NamespaceCluster cluster;
    private Proxies proxies;
    private Shape shape;
    /** The longest wait in the scenario without a fault; 0 if that scenario was not chosen. */
    private long nothingMillis;

    /** @param hold the duration of each fault */
    FaultTables(Predicate<String> isChosen, Duration hold) {
        this.isChosen = isChosen;
        this.hold = hold;
    }

    /** The results so far, without the scenarios that could not be measured. */
    List<Noticed> measured() {
        return List.copyOf(measured);
    }

    /** Removes the proxies and the cluster. */
    @Override
    public void close() throws IOException {
        if (cluster != null) {
            try {
                proxies.close();
            } finally {
                cluster.close();
                cluster = null;
            }
        }
    }

    /** Returns what failed. */
    List<String> run(List<Scenario> scenarios) throws Exception {
        List<Scenario> chosen = scenarios.stream()
                .filter(scenario -> isChosen.test(scenario.toString()))
                .toList();
        if (chosen.isEmpty()) {
            return List.of();
        }

        System.out.print(Noticed.HEAD);
        List<String> failures = new ArrayList<>();
        int number = 0;
        for (Scenario scenario : chosen) {
            System.out.println(row(++number, scenario, failures));
        }
        return failures;
    }

    private String row(int number, Scenario scenario, List<String> failures) throws Exception {
        try {
            NamespaceCluster before = cluster;
            prepare(scenario);
            Noticed noticed = new FaultRun(number, scenario, cluster, proxies, hold).run(cluster != before);
            measured.add(noticed);
            failures.addAll(noticed.violations());
            cluster.awaitReady();
            if (scenario.name().equals(Scenario.NOTHING)) {
                nothingMillis = Math.round(noticed.gapMillis()[2]);
            }
            return noticed.row(nothingMillis);
        } catch (UnavailableException e) {
            return "| " + scenario + " | not measured: " + e.getMessage() + " | | | | | | | | |";
        } catch (IOException | AssertionError e) {
            failures.add(scenario + ": " + e);
            close();
            return "| " + scenario + " | **failed**: " + e.getMessage() + " | | | | | | | | |";
        }
    }

    /** Gives every node a replica of every partition, so that a majority of nodes is a majority of each partition. */
    private void prepare(Scenario scenario) throws IOException {
        Shape needed = new Shape(
                scenario.nodes(),
                scenario.replicas(),
                scenario.features(),
                scenario.fillMiB(),
                scenario.proxiedReads());
        if (cluster != null && needed.equals(shape)) {
            return;
        }
        close();
        Map<String, Object> settings = new HashMap<>();
        settings.put("cluster.replicas", needed.replicas());
        settings.put("cluster.partitions", 64);
        if (needed.fillMiB() > 0) {
            // more than the items need, because each partition has the same share of the memory, but not of the keys
            settings.put("limits.memory_bytes", (long) needed.fillMiB() * 3 / 2 << 20);
        }
        needed.proxiedReads().ifPresent(reads -> {
            settings.put("cluster.allow_proxies", true);
            settings.put("cluster.reads", '"' + reads.word() + '"');
        });
        proxies = new Proxies();
        cluster = NamespaceCluster.started(needed.nodes(), settings, needed.features());
        proxies.start(needed.proxiedReads().isPresent() ? needed.nodes() : 0, cluster, cluster.directory());
        shape = needed;
    }
}
