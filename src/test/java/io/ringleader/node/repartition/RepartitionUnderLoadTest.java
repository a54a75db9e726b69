package io.ringleader.node.repartition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients write to partition 0 without a pause, and one follower gets these writes late. */
class RepartitionUnderLoadTest {
    private final StockedCluster cluster = new StockedCluster(3, 3);
    private final int leader = cluster.leaderOf(0);
    private final int follower = cluster.followerOf(0);

    private void writeAgainAndAgain(TextClient client) {
        client.send(TextClient.set(cluster.keyOf(0, 100), 0, "x"), answer -> {});
        cluster.world().after(20, () -> writeAgainAndAgain(client));
    }

    @Test
    void aFollowerThatAlwaysLacksTheNewestEntriesIsNoObstacle() throws InterruptedException {
        cluster.world().delayLink(SimCluster.host(leader), SimCluster.host(follower), 100);
        writeAgainAndAgain(cluster.client(leader));
        cluster.runMillis(500);

        assertThat(cluster.repartition().ring().partitions()).isEqualTo(8);
    }

    @Tag("check")
    @Test
    void aFollowerThatIsFarBehindIsAnObstacle() {
        cluster.world().delayLink(SimCluster.host(leader), SimCluster.host(follower), 60_000);
        writeAgainAndAgain(cluster.client(leader));
        cluster.runMillis(500);

        assertThatThrownBy(cluster::repartition).hasMessageContaining("catching up");
    }
}
