package io.ringleader.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.OneThreadCluster;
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

    @Test
    void theRingIsSentAtFirstAndAfterAChange() {
        OneThreadCluster cluster = OneThreadCluster.withSpares(22, 1, 2);
        LiveFeed feed = new LiveFeed();
        assertThat(feed.messages(cluster.facts(1)).get(0)).contains("\"ring\":{\"version\":1,");
        assertThat(feed.messages(cluster.facts(1)).get(0)).contains("\"ring\":null");

        cluster.apply(3, 1, 2, 3, 4);

        assertThat(feed.messages(cluster.facts(1)).get(0)).contains("\"ring\":{\"version\":2,");
    }

    @Test
    void theRingHasTheAddressAndTheZoneOfEachNode() {
        OneThreadCluster cluster = OneThreadCluster.running(22, options -> options.zones = 3);

        assertThat(new LiveFeed().messages(cluster.facts(1)).get(0))
                .contains("{\"node\":2,\"address\":\"" + cluster.member(2).client() + "\",\"zone\":\"zone2\"}");
    }
}
