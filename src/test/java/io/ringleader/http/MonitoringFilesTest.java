package io.ringleader.http;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.Schema;
import io.ringleader.lab.browser.JsonReader;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

/**
 * Checks that the dashboard and the alerts in {@code deploy} use only metrics that a node or a proxy has, and that each alert
 * fires when it should.
 */
class MonitoringFilesTest {
    private static final Path DASHBOARD = Path.of("deploy/grafana/ringleader.json");
    private static final Path ALERTS = Path.of("deploy/prometheus/alerts.yml");
    private static final Path TESTS = Path.of("deploy/prometheus/alerts.test.yml");

    private static final Pattern METRIC = Pattern.compile("\\b((?:ringleader|jvm|process)_\\w+)(?:\\{([^}]*)})?");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=~?\"");
    private static final Pattern GROUPED = Pattern.compile("\\bby \\(([^)]*)\\)");
    private static final Pattern ALERT = Pattern.compile("- alert: (\\w+)");
    /** Prometheus adds these labels itself. Every histogram has {@code le}. */
    private static final List<String> ADDED = List.of("job", "instance", "le");

    private final String metrics;

    MonitoringFilesTest() throws InterruptedException {
        HttpCluster cluster =
                new HttpCluster(3, options -> options.settings = options.settings.with(Schema.ALLOW_PROXIES, true));
        int leader = cluster.leaderOf(0);
        TextClient client = cluster.client(leader);
        client.ask("get a");
        metrics = cluster.get(leader, "/metrics", 200)
                + ProxySiteTest.metrics(cluster, new SimProxy(cluster, 1).awaitReady());
    }

    @Test
    void theDashboardUsesMetricsThatExist() throws IOException {
        List<String> asked = new ArrayList<>();
        expressions(JsonReader.parse(Files.readString(DASHBOARD)), asked);

        assertThat(asked).hasSizeGreaterThan(20).allSatisfy(this::requireAnswer);
    }

    @Test
    void theAlertsUseMetricsThatExist() throws IOException {
        List<String> watched = Files.readAllLines(ALERTS).stream()
                .filter(line -> line.strip().startsWith("expr: "))
                .toList();

        assertThat(watched).hasSizeGreaterThan(10).allSatisfy(this::requireAnswer);
    }

    @Test
    void theManualListsExactlyTheMetricsThatExist() throws IOException {
        String page = Files.readString(Path.of("docs/commands.md"));
        String tables = page.substring(page.indexOf("| about |"));

        assertThat(firstGroups("`(\\w+)`", tables))
                .hasSameElementsAs(firstGroups("(?m)^# TYPE ringleader_(\\w+) ", metrics));
    }

    private static Set<String> firstGroups(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(each -> each.group(1))
                .collect(toCollection(TreeSet::new));
    }

    @Test
    void anOperatorFindsWhatToDoForEachAlert() throws IOException {
        String page = Files.readString(Path.of("docs/monitoring.md"));
        Matcher alerts = ALERT.matcher(Files.readString(ALERTS));
        while (alerts.find()) {
            assertThat(page).contains("| `" + alerts.group(1) + "` |");
        }
    }

    @Tag("slow")
    @Test
    void eachAlertFiresWhenItShould() throws Exception {
        String tests = Files.readString(TESTS);
        Matcher alerts = ALERT.matcher(Files.readString(ALERTS));
        while (alerts.find()) {
            assertThat(tests).containsPattern("alertname: " + alerts.group(1) + "\\s+exp_alerts:\\s+- exp_labels");
        }
        List<String> asked = new ArrayList<>();
        expressions(JsonReader.parse(Files.readString(DASHBOARD)), asked);
        assertThat(Pattern.compile("- expr: '(.+)'").matcher(tests).results())
                .isNotEmpty()
                .allSatisfy(expression ->
                        assertThat(asked).contains(expression.group(1).replace("job=\"ringleader\"", "job=\"$job\"")));

        Process promtool;
        try {
            promtool = new ProcessBuilder("promtool", "test", "rules", TESTS.toString())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new TestAbortedException(
                    "There is no promtool (Debian's package prometheus), so no alert is tested.");
        }
        String said = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(said).isZero();
    }

    private static void expressions(Object json, List<String> found) {
        if (json instanceof Map<?, ?> map) {
            if (map.get("expr") instanceof String expression) {
                found.add(expression);
            }
            map.values().forEach(value -> expressions(value, found));
        } else if (json instanceof List<?> list) {
            list.forEach(value -> expressions(value, found));
        }
    }

    /** Requires that a node or a proxy has all metrics and labels of the expression. */
    private void requireAnswer(String expression) {
        Matcher named = METRIC.matcher(expression);
        List<String> labels = new ArrayList<>();
        Matcher grouped = GROUPED.matcher(expression);
        while (grouped.find()) {
            labels.addAll(List.of(grouped.group(1).split(", *")));
        }
        while (named.find()) {
            String name = named.group(1);
            Matcher chosen = LABEL.matcher(named.group(2) == null ? "" : named.group(2));
            List<String> all = new ArrayList<>(labels);
            while (chosen.find()) {
                all.add(chosen.group(1));
            }
            all.removeAll(ADDED);
            assertThat(metrics.lines().filter(line -> line.matches(name + "[ {].*")))
                    .as("samples of %s with %s", name, all)
                    .isNotEmpty()
                    .allMatch(line -> all.stream().allMatch(label -> line.contains(label + "=\"")));
        }
    }
}
