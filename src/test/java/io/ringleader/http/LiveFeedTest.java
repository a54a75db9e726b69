package io.ringleader.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LiveFeedTest {
    @Test
    void onlyChangedReplicasAreSentAgain() {
        HttpCluster cluster = new HttpCluster(22);
        LiveFeed feed = new LiveFeed();
        assertThat(feed.messages(cluster.facts(1)))
                .hasSizeGreaterThan(1)
                .anyMatch(each -> each.contains("\"replicas\""));
        cluster.runMillis(10_000);
        feed.messages(cluster.facts(1));
        cluster.runMillis(1_000);

        assertThat(feed.messages(cluster.facts(1))).singleElement().asString().contains("\"wallMillis\"");
    }
}
