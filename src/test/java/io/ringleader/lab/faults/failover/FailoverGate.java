package io.ringleader.lab.faults.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.ringleader.lab.faults.namespaces.NamespaceCluster;
import io.ringleader.lab.faults.namespaces.NamespaceCluster.Feature;
import io.ringleader.lab.faults.namespaces.UnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Measures the effects of faults on clients, and prints a table. It takes minutes and needs root, so it runs only on
 * request: {@code make test-failover}. {@code ONLY=regex} selects faults by name, and {@code SECONDS} is the duration
 * of each. Fails if an acknowledged write is lost, was applied twice, or was not visible afterwards.
 */
class FailoverGate {
    private static final String ONLY = System.getProperty("ringleader.failover.only", "");
    private static final Duration HOLD = Duration.ofSeconds(Integer.getInteger("ringleader.failover.seconds", 15));

    /** Scenarios with an equal shape use the same cluster. */
    private record Shape(int nodes, Set<Feature> features, int fillMiB) {}

    private NamespaceCluster cluster;
    private Shape shape;
    /** The longest wait in the scenario without a fault; 0 if that scenario was not chosen. */
    private long nothingMillis;

    @AfterEach
    void removeTheCluster() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void nothingIsLostOrDoubledWhateverFails() throws Exception {
        run("failover", Scenario.faults());
    }

    @Test
    void nothingIsLostOrDoubledWhileTheRingChanges() throws Exception {
        run("ring", Scenario.rings());
    }

    /** @param table its name in the documentation */
    private void run(String table, List<Scenario> scenarios) throws Exception {
        List<Scenario> chosen = scenarios.stream()
                .filter(scenario -> scenario.name().matches(".*(" + ONLY + ").*"))
                .toList();
        if (chosen.isEmpty()) {
            return;
        }
        StringBuilder rows = new StringBuilder(Noticed.HEAD);
        System.out.print(Noticed.HEAD);
        List<String> failures = new ArrayList<>();
        int number = 0;
        for (Scenario scenario : chosen) {
            String row = row(++number, scenario, failures);
            System.out.println(row);
            rows.append(row).append('\n');
        }
        Page.write(table, rows.toString());
        assertThat(failures).isEmpty();
    }

    private String row(int number, Scenario scenario, List<String> failures) throws Exception {
        try {
            NamespaceCluster before = cluster;
            prepare(scenario);
            Noticed noticed = new FaultRun(number, scenario, cluster, HOLD).run(cluster != before);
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
            removeTheCluster();
            cluster = null;
            return "| " + scenario + " | **failed**: " + e.getMessage() + " | | | | | | | | |";
        }
    }

    /** Gives every node a replica of every partition, so that a majority of nodes is a majority of each partition. */
    private void prepare(Scenario scenario) throws IOException {
        Shape needed = new Shape(scenario.nodes(), scenario.features(), scenario.fillMiB());
        if (cluster != null && needed.equals(shape)) {
            return;
        }
        removeTheCluster();
        cluster = null;
        Map<String, Object> settings = new HashMap<>();
        settings.put("cluster.replicas", needed.nodes());
        settings.put("cluster.partitions", 64);
        if (needed.fillMiB() > 0) {
            // more than the items need, because each partition has the same share of the memory, but not of the keys
            settings.put("limits.memory_bytes", (long) needed.fillMiB() * 3 / 2 << 20);
        }
        try {
            cluster = NamespaceCluster.started(needed.nodes(), settings, needed.features());
            shape = needed;
        } catch (UnavailableException e) {
            abort(e.getMessage());
        }
    }
}
