package io.ringleader.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Created;
import io.ringleader.raft.Message;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.Raft;
import io.ringleader.raft.RaftConfig;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replica 1 leads alone, and changes its voters. All replicas run in one thread, with simulated time. */
class VotersTest {
    private final Map<Long, Raft> rafts = new HashMap<>();
    private final Raft leader = start(Created.voter(1, List.of(1L)));
    private final Queue<Frame> frames = new ArrayDeque<>();
    private final Voters voters = new Voters(leader, frames::add, 0);
    private long nowNanos;

    @BeforeEach
    void elect() {
        pass(2_000);
        assertThat(leader.isLeader()).isTrue();
    }

    @Test
    void aChangeThatIsRepeatedEvery20MillisFinishesForAllCallers() {
        start(Created.learner(2));
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        while (calls.size() < 100 && (calls.isEmpty() || !calls.get(0).isDone())) {
            calls.add(calls.size() % 2 == 0 ? change(1L, 2L) : change(2L, 1L));
            pass(20);
        }

        assertThat(leader.configuration().voters()).containsExactly(1L, 2L);
        assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
    }

    @Test
    void aChangeToOtherVotersReplacesTheWaitingChange() {
        start(Created.learner(3));
        List<CompletableFuture<Void>> replaced = List.of(change(1L, 2L), change(1L, 2L));
        CompletableFuture<Void> last = change(1L, 3L);
        pass(1_000);

        assertThat(replaced).map(VotersTest::failure).allMatch(e -> e.contains("unknown: another change"));
        assertThat(last).isCompleted();
        assertThat(leader.configuration().voters()).containsExactly(1L, 3L);
    }

    @Test
    void aRepeatedChangeStillRefusesAReplicaThatWasAVoter() {
        start(Created.voter(2, List.of(1L, 2L)));
        List<CompletableFuture<Void>> calls = List.of(change(1L, 2L), change(1L, 2L));
        pass(200);

        assertThat(calls).map(VotersTest::failure).allMatch(e -> e.contains("Replica 2 has been a voter before"));
        assertThat(leader.configuration().voters()).containsExactly(1L);
    }

    @Test
    void onlyTheLast1000CallsWaitForAReplicaThatIsDown() {
        CompletableFuture<Void> first = change(1L, 2L);
        CompletableFuture<Void> second = change(1L, 2L);
        for (int call = 3; call <= 1_001; call++) {
            var unused = change(1L, 2L);
        }

        assertThat(failure(first)).contains("unknown");
        assertThat(second).isNotDone();
    }

    private Raft start(Created created) {
        rafts.put(
                created.server(),
                new Raft(PersistentState.of(created), RaftConfig.defaults(), new Random(1), nowNanos));
        return rafts.get(created.server());
    }

    private CompletableFuture<Void> change(Long... ids) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        voters.change(List.of(ids), done);
        return done;
    }

    private static String failure(CompletableFuture<Void> call) {
        return call.handle((nothing, e) -> String.valueOf(e)).getNow("no failure");
    }

    private void pass(int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            nowNanos += 10_000_000;
            voters.poll(nowNanos);
            for (Raft raft : rafts.values()) {
                raft.tick(nowNanos);
                raft.flush(nowNanos);
                for (Message message : raft.takeEffects().messages()) {
                    rafts.get(message.to()).receive(message, nowNanos);
                }
            }
            for (Frame frame; (frame = frames.poll()) != null; ) {
                if (frame instanceof Frame.Probe && rafts.containsKey(frame.to())) {
                    voters.onStatus(rafts.get(frame.to()).status());
                }
            }
        }
    }
}
