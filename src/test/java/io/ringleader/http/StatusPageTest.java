package io.ringleader.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.node.status.NodeFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusPageTest {
    private static final Pattern ROW = Pattern.compile(
            "<tr data-row=\"(\\w+)\">.*\\s*<td>(.*)</td>\\s*<td class=\"limit\">(.*)</td>\\s*<td class=\"effect\">(.*)</td>");

    private final List<MatchResult> rows = ROW.matcher(
                    new String(new StatusPage().of(List.of()).body(), UTF_8))
            .results()
            .toList();

    /** {@code stats memory} shows the queues of the facts, too. */
    @Test
    void thePageHasARowForEachQueueThatTheNodeSends() {
        NodeFacts facts = new HttpCluster(22).facts(1);

        assertThat(rows.stream().map(row -> row.group(1)))
                .containsExactlyElementsOf(
                        facts.queues().stream().map(NodeFacts.Queue::name).toList());
        assertThat(new LiveFeed().messages(facts).get(0)).contains("\"queues\":" + Json.of(facts.queues()));
    }

    @Test
    void thePageExplainsTheRowsBeforeTheBudgetsInTheWordsOfTheManual() throws IOException {
        String table = rows.stream()
                .takeWhile(row -> !row.group(1).equals("requests"))
                .map(row ->
                        "| `%s` | %s | %s | %s |\n".formatted(row.group(1), row.group(2), row.group(3), row.group(4)))
                .collect(Collectors.joining())
                .replaceAll("</?code>", "`");

        assertThat(Files.readString(Path.of("docs/configuration.md")))
                .as("docs/configuration.md must have the same table as status.html")
                .contains("| --- |\n" + table + "\n");
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.1:80, 10.0.0.1:80", "db-1.shop:81, db-1.shop:81", "[fd00::1]:82, *:82", "db_1:83, *:83"})
    void thePolicyAllowsEachNodeInAFormThatBrowsersAccept(String address, String source) {
        NodeConfig node = new ClusterOptions().changed(options -> {}).nodes().get(0);
        HttpReply page = new StatusPage().of(List.of(HttpCluster.withAddress(node, HostPort.of(address))));

        assertThat(HttpCluster.text(page))
                .contains("connect-src 'self' http://" + source + ";", "data-nodes=\" http://" + address + "\"");
    }
}
