package io.ringleader.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.browser.JsonReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private final HttpCluster cluster = new HttpCluster(5);
    private final History history = new History();
    private final int leader = cluster.leaderOf(0);
    private final int other = leader % 3 + 1;

    HistoryTest() {
        history.add(cluster.facts(other));
    }

    private List<?> told(String name) {
        String message = history.message(other, Optional.of(cluster.facts(other)));
        return (List<?>) ((Map<?, ?>) JsonReader.parse(message)).get(name);
    }

    @Test
    void itKnowsWhoWentAwayAndWhoLeadsSince() {
        cluster.crash(leader);
        cluster.runMillis(10_000);
        history.add(cluster.facts(other));

        assertThat(told("events"))
                .anySatisfy(event -> assertThat(event.toString()).contains("kind=down", "node=" + (double) leader))
                .anySatisfy(event -> assertThat(event.toString())
                        .contains("kind=leader", "partitions=[0.0")
                        .doesNotContain("node=" + (double) leader));
    }

    @Test
    void itKnowsAnElectionOfTheLastSeconds() {
        cluster.crash(leader);
        cluster.runMillis(5_000);
        assertThat(told("events"))
                .anySatisfy(event -> assertThat(event.toString())
                        .contains("kind=leader", "partitions=[0.0")
                        .doesNotContain("node=" + (double) leader));
    }

    @Tag("long")
    @Test
    void itKeepsTheCommandsOfOneHour() {
        for (int i = 0; i < 400; i++) {
            cluster.client(other).ask("get a");
            cluster.runMillis(History.STEP_MILLIS);
            history.add(cluster.facts(other));
        }
        assertThat(told("past")).hasSizeBetween(359, 360);
        assertThat(told("past").get(358).toString()).contains("reads=[", "1.0");
    }

    @Test
    void itKnowsTheCommandsOfTheLastSeconds() {
        assertThat(told("past")).isEmpty();
        cluster.client(other).ask("get a");
        assertThat(told("past")).hasSize(1);
    }
}
