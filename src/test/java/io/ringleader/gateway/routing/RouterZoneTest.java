package io.ringleader.gateway.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.ring.Layout;
import io.ringleader.ring.Ring;
import io.ringleader.store.command.Result;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the router of a proxy in the zone of node 2. Node 3 leads both partitions. */
class RouterZoneTest extends RouterHarness {
    private static final int NEAR = 2;
    private static final int LEADER = 3;
    private static final long WAIT_MILLIS = ClientSide.ATTEMPT_MILLIS / 5;

    @BeforeEach
    void joinTheZone() {
        adopt(Map.of(NEAR, "here", LEADER, "there", 4, "far"));
        side.router.routes.readInZoneOfProxy("here");
        side.router.leaders.onReach(4, true);
        side.router.onLeads(0, LEADER);
        side.router.onLeads(1, LEADER);
    }

    private void adopt(Map<Integer, String> zones) {
        side.router.routes.adopt(Ring.build(List.of(NEAR, LEADER, 4), zones, 2, 3, 32, 1.25, Layout.SPREAD));
    }

    private Asked sendGet(String name) {
        client.says("get " + name + "\r\n");
        return side.next();
    }

    /** Answers the request, and returns the node that has got it. */
    private int serve(Asked asked) {
        side.answer(asked, Result.MISS);
        assertThat(client.heard()).isEqualTo("END\r\n");
        assertThat(asked.request().isInZone())
                .as("only a follower is asked to serve as a follower")
                .isEqualTo(asked.node() != LEADER);
        return asked.node();
    }

    @Test
    void readsGoToTheZoneAndWritesToTheLeader() {
        assertThat(serve(sendGet(key))).isEqualTo(NEAR);
        assertThat(sendSet().node()).isEqualTo(LEADER);
    }

    @Test
    void aLeaderInTheZoneServesTheReadsItself() {
        adopt(Map.of(NEAR, "here", LEADER, "here", 4, "far"));
        assertThat(serve(sendGet(key))).isEqualTo(LEADER);
    }

    @Test
    void afterARefusalTheReadGoesToTheLeaderWithoutABackoff() {
        side.respond(BatchResult.notLeader(sendGet(key).request().id(), LEADER));
        assertThat(serve(side.next())).isEqualTo(LEADER);
        assertThat(serve(sendGet(key))).isEqualTo(LEADER);
        side.world.runMillis(ClientSide.ATTEMPT_MILLIS);
        assertThat(serve(sendGet(key))).isEqualTo(NEAR);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_LEADER", "LOST", "BUSY", "UNREACHABLE", "TOO_LARGE", "REFUSED"})
    void theLeaderServesWhatTheZoneRefusesForAnyReason(Status status) {
        side.fail(sendGet(key), status);
        assertThat(serve(side.next())).isEqualTo(LEADER);
    }

    @Test
    void aQuickRefusalDoesNotConcernOtherPartitions() {
        side.fail(sendGet(key), Status.NOT_LEADER);
        serve(side.next());
        assertThat(serve(sendGet(other))).isEqualTo(NEAR);
    }

    @Test
    void afterASlowRefusalAllPartitionsAvoidTheNodeForAWhile() {
        Asked near = sendGet(key);
        side.world.runMillis(50);
        side.fail(near, Status.NOT_LEADER);
        serve(side.next());
        side.world.runMillis(999);
        assertThat(serve(sendGet(other))).isEqualTo(LEADER);
        side.world.runMillis(1);
        assertThat(serve(sendGet(other))).isEqualTo(NEAR);
    }

    @Test
    void aReadWaitsOnlyBrieflyInTheZoneButLongerAtTheLeader() {
        sendGet(key);
        side.world.runMillis(WAIT_MILLIS - 1);
        assertThat(side.asked).isEmpty();
        side.world.runMillis(11);
        Asked atLeader = side.next();
        side.world.runMillis(2 * WAIT_MILLIS);
        assertThat(side.asked).isEmpty();
        assertThat(serve(atLeader)).isEqualTo(LEADER);
        assertThat(serve(sendGet(other))).isEqualTo(LEADER);
    }

    @Test
    void theLeaderGetsTheReadOfALockedKey() {
        side.answer(sendSet(), Result.STORED);
        side.respond(BatchResult.ok(sendGet(key).request().id(), 0, new byte[0]));
        assertThat(side.next().node()).isEqualTo(LEADER);
        side.world.runMillis(ClientSide.ATTEMPT_MILLIS / 2);
        assertThat(side.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 20", "15, 50", "100, " + WAIT_MILLIS})
    void theWaitInTheZoneFollowsTheRoundTripsToTheLeader(long roundTripMillis, long waitMillis) {
        Asked set = sendSet();
        side.world.runMillis(roundTripMillis);
        side.answer(set, Result.STORED);
        assertThat(client.heard()).isEqualTo("STORED\r\n");

        sendGet(key);
        side.world.runMillis(waitMillis - 1);
        assertThat(side.asked).isEmpty();
        side.world.runMillis(11);
        assertThat(serve(side.next())).isEqualTo(LEADER);
    }

    @Test
    void aLateResultFromTheZoneDoesNotChangeTheLeader() {
        Asked near = sendGet(key);
        side.world.runMillis(WAIT_MILLIS + 10);
        side.next();
        serve(near);
        assertThat(sendSet().node()).isEqualTo(LEADER);
    }

    @Test
    void theReadBeforeAFlushGoesToTheLeader() {
        client.says("flush_all\r\n");
        Asked barrier = side.next();
        assertThat(barrier.node()).isEqualTo(LEADER);
        assertThat(barrier.request().write()).isFalse();
    }

    @Test
    void aResultFromTheZoneDoesNotDecideTheRulesOfTheProxy() {
        Asked near = sendGet(key);
        assertThat(side.router.awaits(near.request().id(), 0)).isFalse();
        side.fail(near, Status.BUSY);
        assertThat(side.router.awaits(side.next().request().id(), 0)).isTrue();
    }

    @Test
    void readsFollowTheZonesOfANewRing() {
        adopt(Map.of(NEAR, "far", LEADER, "there", 4, "here"));
        assertThat(serve(sendGet(key))).isEqualTo(4);
    }

    @Test
    void onlyAZoneWithoutNodesCausesAWarning() {
        try (CapturedLog log = new CapturedLog(DetourTable.class)) {
            adopt(Map.of(NEAR, "here", LEADER, "there", 4, "far"));
            assertThat(log.warnings()).isEmpty();
            adopt(Map.of(NEAR, "far", LEADER, "there", 4, "far"));
            assertThat(log.warnings()).singleElement().asString().contains("\"here\"", "[far, there]");
            assertThat(serve(sendGet(key))).isEqualTo(LEADER);
        }
    }
}
