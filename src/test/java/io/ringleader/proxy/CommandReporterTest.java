package io.ringleader.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.link.LinkMessage;
import io.ringleader.gateway.session.ClientStats;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandReporterTest {
    private record Link(boolean isReached, int version, List<LinkMessage> sent) implements CommandReporter.Link {
        @Override
        public void send(LinkMessage message) {
            sent.add(message);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 17, 1", "true, 16, 0", "false, 16, 1"})
    void aProxyReportsOnlyIfNoNodeCountsItsRequests(boolean isReached, int version, int reports) {
        ClientStats stats = new ClientStats();
        CommandReporter reporter = new CommandReporter(stats);
        List<LinkMessage> sent = new ArrayList<>();
        stats.writes.add(1);

        reporter.tick(List.of(new Link(true, 17, sent), new Link(isReached, version, sent)));

        assertThat(sent).hasSize(reports);
    }
}
