package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.Restarts.Cause;
import io.ringleader.lab.sim.Restarts.Moment;
import io.ringleader.lab.sim.Restarts.Victim;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.node.OneThreadCluster;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a proxy answers within 500 ms, even if a node is killed at the worst moment of a restart. */
class RestartsTest {
    private OneThreadCluster cluster;
    private long longestMillis;
    private long answeredMillis;

    @Tag("check")
    @ParameterizedTest
    @CsvSource({"3, ORDER, TARGET", "3, ORDER, SOURCE", "3, STOP, SOURCE", "5, ORDER, TARGET", "5, ORDER, SOURCE"})
    void aKillAtEachStepOfATransferDelaysWritesOnlyBriefly(int nodes, Cause cause, Victim victim) {
        Restarts restarts = start(1, nodes);
        for (Moment moment : Moment.values()) {
            assertThat(restarts.killInTransfer(cause, moment, victim)).isTrue();
            requireShortWaits();
        }
    }

    /** The seed decides whether the target dies before it learns of the transfer, so one seed may miss that case. */
    @Tag("check")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aKillWhileALeadershipReturnsDelaysWritesOnlyBriefly(long seed) {
        Restarts restarts = start(seed, 3);
        boolean isReached = restarts.killInTransfer(Cause.RETURN, Moment.BEGUN, Victim.TARGET);
        assertThat(isReached).isTrue();
        requireShortWaits();
    }

    @Test
    void aNodeThatCrashesAgainAndAgainDelaysWritesOnlyBriefly() {
        start(1, 3).crashAgainAndAgain();
        requireShortWaits();
    }

    Restarts start(long seed, int nodes) {
        cluster = OneThreadCluster.forProxies(seed, options -> {
            options.nodes = nodes;
            options.replicas = nodes;
            options.partitions = 1;
            options.useDefaults(128 << 20);
        });
        cluster.awaitVoters();
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 2));
        cluster.runMillis(1_000);
        keepCounting(new SimProxy(cluster, 1).awaitReady().client());
        return new Restarts(new Scene(cluster), cluster.ring().ring(), new Random(seed));
    }

    private void keepCounting(TextClient client) {
        client.ask(TextClient.set("counter", 0, "0"));
        answeredMillis = cluster.nowMillis();
        count(client, 1);
    }

    private void count(TextClient client, int expected) {
        client.send("incr counter 1", answer -> {
            assertThat(answer).isEqualTo(Integer.toString(expected));
            longestMillis = Math.max(longestMillis, cluster.nowMillis() - answeredMillis);
            answeredMillis = cluster.nowMillis();
            cluster.world().after(10, () -> count(client, expected + 1));
        });
    }

    void requireShortWaits() {
        long millis = Math.max(longestMillis, cluster.nowMillis() - answeredMillis);
        assertThat(millis).as("%s", cluster).isLessThan(500);
    }
}
