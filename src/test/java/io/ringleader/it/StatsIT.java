package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Monitoring tools that were written for memcached can read a node's {@code stats}. */
@Timeout(120)
@Tag("long")
class StatsIT {
    /** The forms of values. The first form that fits is the form of a value. */
    private static final List<String> FORMS = List.of(
            "\\d+",
            "\\d+\\.\\d{2}",
            "\\d+\\.\\d{6}",
            "yes|no",
            "on|off",
            "\\d+\\.\\d+\\.\\d+",
            "tcp:.+:\\d+",
            "conn_\\w+",
            "\\S+");
    /**
     * The settings for TLS and for items on flash disks. memcached has them only if it is built with these features.
     */
    private static final String OPTIONAL = "ssl_.*|ext_.*|slab_automove_freeratio";
    /** The release in Debian 12. A node need not report the names that later releases have added. */
    private static final String REFERENCE = "1.6.18";

    @RegisterExtension
    static final Processes PROCESSES = Processes.untilEndOfClass();

    private static ProcessCluster cluster;
    private static ReferenceMemcached memcached;

    @BeforeAll
    static void start() throws IOException {
        cluster = ProcessCluster.alone(PROCESSES, Map.of("cluster.plain_version", true))
                .start();
        Optional<Path> program = ReferenceMemcached.find();
        if (program.isPresent()) {
            memcached = ReferenceMemcached.start(PROCESSES, program.get(), "-o", "track_sizes,lru_maintainer");
        }
    }

    /** Returns the form of each value. In the names, the numbers of classes, sizes and connections are replaced. */
    private static Map<String, String> forms(int port, String kind) throws IOException {
        Map<String, String> forms = new LinkedHashMap<>();
        try (SocketClient client = new SocketClient(port)) {
            assertThat(client.set("a", "1")).isEqualTo("STORED");
            client.stats(kind)
                    .forEach((name, value) -> forms.put(
                            name.replaceAll("\\b\\d+\\b", "N"),
                            FORMS.stream().filter(value::matches).findFirst().orElseThrow()));
        }
        return forms;
    }

    private static Map<String, String> formsOfMemcached(String kind) throws IOException {
        Assumptions.assumeTrue(memcached != null, ReferenceMemcached.MISSING);
        Map<String, String> forms = forms(memcached.port, kind);
        forms.keySet().removeIf(name -> name.matches(OPTIONAL));
        forms.replace("libevent", FORMS.get(0)); // a node has no libevent, and reports 0
        return forms;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "settings", "items", "slabs", "sizes", "conns"})
    void everyNameOfMemcachedIsThereWithAValueOfTheSameForm(String kind) throws IOException {
        Map<String, String> expected = formsOfMemcached(kind);
        Map<String, String> found = forms(cluster.node(1).clientPort, kind);
        if (!memcached.version.equals(REFERENCE)) {
            expected.keySet().retainAll(found.keySet());
        }
        assertThat(found).containsAllEntriesOf(expected);
    }

    /** Tools merge these replies. Prometheus's exporter fails if {@code items} and {@code slabs} have the same name. */
    @ParameterizedTest
    @ValueSource(strings = {"items", "slabs", "sizes", "conns"})
    void listsHaveNoOtherNamesThanMemcached(String kind) throws IOException {
        assertThat(forms(cluster.node(1).clientPort, kind).keySet())
                .isSubsetOf(formsOfMemcached(kind).keySet());
    }

    @Test
    void withAPlainVersionAllOtherStatisticsAreNumbers() throws IOException {
        try (SocketClient client = cluster.node(1).connect()) {
            assertThat(client.command("version")).isEqualTo("VERSION 1.6.45");
            Map<String, String> stats = client.stats("");
            assertThat(stats.remove("version")).isEqualTo("1.6.45");
            assertThat(stats)
                    .allSatisfy((name, value) -> assertThat(value).as(name).matches("\\d+(\\.\\d+)?"));
        }
    }

    @Test
    void withAPlainVersionStatusStillShowsTheRelease() throws IOException {
        String release = PROCESSES.ringleader("version").with(0).split(" ", -1)[1];
        assertThat(PROCESSES
                        .ringleader("status", "--timeout", "30000", "--config", cluster.config())
                        .output())
                .contains(release + " (");
    }
}
