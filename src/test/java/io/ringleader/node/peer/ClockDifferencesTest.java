package io.ringleader.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What two nodes say about wrong clocks and late messages. */
class ClockDifferencesTest {
    private final OneThreadCluster cluster = OneThreadCluster.ofSize(1, 2, 1);
    private final CapturedLog log = new CapturedLog(ClockDifferences.class);

    @BeforeEach
    void exchangeReadings() {
        cluster.runMillis(2_000);
    }

    @AfterEach
    void releaseLog() {
        log.close();
    }

    @Test
    void aNodeThatLagsSaysSoAndBlamesNoClock() {
        delayMessagesOfNode2();
        assertThat(log.warnings()).singleElement().asString().contains("This node lags", "node 2");
    }

    @Tag("check")
    @Test
    void aLongLagIsNotCalledAWrongClock() {
        delayMessagesOfNode2();
        cluster.runMillis(200_000);
        assertThat(log.warnings())
                .anyMatch(each -> each.contains("still seem 3.6 s old"))
                .noneMatch(each -> each.contains("The clock of"));
    }

    @Tag("check")
    @Test
    void aWrongClockIsReportedAfterALongLag() {
        delayMessagesOfNode2();
        cluster.runMillis(200_000);
        cluster.world().delayLink(SimCluster.host(2), SimCluster.host(1), 0);
        cluster.runMillis(10_000);
        log.clear();
        cluster.skew(2, -3_600);
        requireOnlyWarningsAboutClocks();
    }

    @Test
    void aClockThatIsSetBackIsNoLag() {
        cluster.skew(2, -3_600);
        requireOnlyWarningsAboutClocks();
    }

    @Test
    void aClockThatIsSetForwardIsNoLag() {
        cluster.skew(1, 3_600);
        requireOnlyWarningsAboutClocks();
    }

    @Test
    void aWrongClockAfterARestartIsNoLag() {
        cluster.kill(2);
        cluster.skew(2, -3_600);
        cluster.runMillis(10_000);
        cluster.start(2);
        requireOnlyWarningsAboutClocks();
    }

    @Test
    void aNodeThatLagsStillReportsAWrongClockWithoutTheLag() {
        cluster.skew(2, -5_000);
        cluster.runMillis(2_000);
        delayMessagesOfNode2();
        assertThat(log.warnings()).anyMatch(each -> each.contains("node 2 is 5.0 s behind"));
    }

    @Tag("check")
    @Test
    void aClockThatDriftsBackIsReported() {
        for (int second = 1; second <= 300; second++) {
            cluster.skew(2, -7L * second);
            cluster.runMillis(1_000);
        }
        assertThat(log.warnings()).anyMatch(each -> each.contains("behind")).noneMatch(each -> each.contains("lags"));
    }

    /** The delay grows slowly, like a backlog, so the connections stay open. */
    private void delayMessagesOfNode2() {
        for (int millis = 100; millis <= 3_600; millis += 100) {
            cluster.world().delayLink(SimCluster.host(2), SimCluster.host(1), millis);
            cluster.runMillis(300);
        }
        cluster.runMillis(20_000);
    }

    private void requireOnlyWarningsAboutClocks() {
        cluster.runMillis(12_000);
        assertThat(log.warnings()).hasSize(2);
        assertThat(log.warnings()).anyMatch(each -> each.contains("node 2 is 3.6 s behind"));
        assertThat(log.warnings()).anyMatch(each -> each.contains("node 1 is 3.6 s ahead"));
    }
}
