package io.ringleader.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.client.Members;
import io.ringleader.cli.repartition.Repartition;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.node.repartition.StockedCluster;
import io.ringleader.store.command.Closure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the metrics follow the conventions of Prometheus. */
class MetricsTest {
    private static final Pattern SAMPLE =
            Pattern.compile("([a-z][a-z0-9_]*)(?:\\{(?:[a-z]+=\"[^\"]*\",?)+})? ([-+0-9.eE]+|NaN|\\+Inf)");
    private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+) (counter|gauge|histogram|summary)");
    private static final List<String> OTHER_UNITS =
            List.of("_millis", "_nanos", "_ms", "_kib", "_mib", "_percent", "_minutes");

    private final HttpCluster cluster = new HttpCluster(1);
    private final String text;
    private final Map<String, String> types = new HashMap<>();

    MetricsTest() {
        text = cluster.get(1, "/metrics", 200);
        text.lines()
                .map(TYPE::matcher)
                .filter(Matcher::matches)
                .forEach(type -> types.put(type.group(1), type.group(2)));
    }

    @Test
    void everySampleBelongsToADescribedMetric() {
        assertThat(types).hasSizeGreaterThan(50);
        for (String line : text.lines().filter(each -> !each.startsWith("#")).toList()) {
            Matcher sample = SAMPLE.matcher(line);
            assertThat(sample.matches()).as(line).isTrue();
            String name = sample.group(1);
            String family = types.containsKey(name) ? name : name.replaceAll("_(bucket|count|sum)$", "");
            assertThat(types).containsKey(family);
            assertThat(text).contains("# HELP " + family + " ");
        }
    }

    @Test
    void namesSayWhatIsCountedInBaseUnits() {
        types.forEach((name, type) -> {
            assertThat(name.endsWith("_total")).as(name).isEqualTo(type.equals("counter"));
            assertThat(OTHER_UNITS).noneMatch(name::contains);
            assertThat(name).matches("(ringleader|jvm|process)_.*");
        });
    }

    @Test
    void anUnfinishedRepartitionShowsAsClosedPartitions() throws InterruptedException {
        assertThat(cluster.metric(1, "ringleader_partitions_closed")).hasValue(0);
        cluster.awaitVoters();
        int partitions = cluster.ring().partitions();
        Members members = Members.of(cluster.config(), new Terminal(cluster, 60_000));
        Repartition command =
                new Repartition(members, Optional.empty(), new Closure(2 * partitions, false), Set.of(), step -> {
                    if (step.startsWith(StockedCluster.CUT)) {
                        throw new Terminal.Killed();
                    }
                });
        command.plan();
        assertThatThrownBy(command::carryOut).isInstanceOf(Terminal.Killed.class);
        cluster.runMillis(2_000);
        assertThat(cluster.metric(1, "ringleader_partitions_closed")).hasValue(partitions);
    }

    @Test
    void aMonitorThatAsksForOpenMetricsReceivesIt() {
        assertThat(cluster.get(1, "/metrics", 200, "application/openmetrics-text; version=1.0.0")
                        .type())
                .startsWith("application/openmetrics-text;");
    }

    /** A Prometheus with native histograms sends such a request. */
    @Test
    void aMonitorThatPrefersProtocolBuffersGetsText() {
        String protobuf = "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily";

        assertThat(cluster.get(1, "/metrics", 200, protobuf).type()).startsWith("text/plain;");
        assertThat(cluster.get(1, "/metrics", 200, protobuf + ",application/openmetrics-text;q=0.5")
                        .type())
                .startsWith("application/openmetrics-text;");
    }
}
