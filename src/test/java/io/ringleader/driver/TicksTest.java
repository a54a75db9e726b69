package io.ringleader.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Created;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.Raft;
import io.ringleader.raft.RaftConfig;
import io.ringleader.raft.Role;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Ticks a follower that hears from no leader. */
class TicksTest {
    private static final RaftConfig CONFIG = RaftConfig.defaults();
    private static final long MINUTE = 60_000_000_000L;

    private final Raft raft =
            new Raft(PersistentState.of(Created.voter(1, List.of(1L, 2L, 3L))), CONFIG, new Random(1), 0);
    private final Ticks ticks = new Ticks(raft, CONFIG, 0);

    @Test
    void aPauseOfTheThreadStartsNoElection() {
        ticks.tick(MINUTE);
        assertThat(raft.role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void ticksThatAreALittleLatePostponeNothing() {
        long deadline = raft.untilElectionNanos(0);
        for (long now = 0; now < deadline; now += CONFIG.heartbeatNanos()) {
            ticks.tick(now);
        }
        ticks.tick(deadline);
        assertThat(raft.role()).isEqualTo(Role.PRE_CANDIDATE);
    }

    @Test
    void aThreadThatPausesAfterEachTickStillCampaigns() {
        for (long tick = 1; tick <= CONFIG.electionTimeoutMaxNanos() / CONFIG.heartbeatNanos(); tick++) {
            ticks.tick(tick * MINUTE);
        }
        assertThat(raft.role()).isEqualTo(Role.PRE_CANDIDATE);
    }
}
