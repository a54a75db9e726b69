package io.ringleader.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LONG;

import io.ringleader.lab.browser.JsonReader;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.node.OneThreadCluster;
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

    private List<Long> timesOf(String kind) {
        return told("events").stream()
                .map(event -> (Map<?, ?>) event)
                .filter(event -> event.get("kind").equals(kind))
                .map(event -> ((Double) event.get("at")).longValue())
                .toList();
    }

    @Test
    void aFailureHasTheTimeAtWhichTheNodeWasLost() {
        cluster.runMillis(4_000);
        long crashMillis = cluster.facts(other).wallMillis();
        cluster.crash(leader);
        cluster.runMillis(6_000);
        history.add(cluster.facts(other));

        long electionMillis = cluster.facts(other).replicas().get(0).electionMillis();
        assertThat(timesOf("down")).singleElement(LONG).isBetween(crashMillis, electionMillis);
    }

    @Test
    void itKnowsARestartOfTheLastSeconds() {
        cluster.crash(leader);
        cluster.runMillis(2_000);
        cluster.start(leader);
        cluster.runMillis(2_000);

        assertThat(timesOf("down")).hasSize(1);
        assertThat(timesOf("up"))
                .singleElement(LONG)
                .isGreaterThan(timesOf("down").get(0));
    }

    @Test
    void aLossOfLessThanASecondIsNoFailure() {
        cluster.crash(leader);
        cluster.runMillis(100);
        assertThat(cluster.facts(other).others()).anyMatch(node -> !node.reached());
        history.add(cluster.facts(other));
        cluster.start(leader);
        cluster.runMillis(2_000);

        assertThat(timesOf("down")).isEmpty();
        assertThat(timesOf("up")).isEmpty();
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

    @Test
    void itKnowsTheCommandsOfProxies() {
        OneThreadCluster proxied = OneThreadCluster.forProxies(5, options -> options.partitions = 1);
        new SimProxy(proxied, 1).awaitReady().client().ask("delete a");
        proxied.runMillis(200); // until the proxy has reported the command

        assertThat(proxied.nodes())
                .map(node -> new History().message(node, Optional.of(proxied.facts(node))))
                .filteredOn(message -> message.contains("\"writes\""))
                .hasSize(1);
    }
}
