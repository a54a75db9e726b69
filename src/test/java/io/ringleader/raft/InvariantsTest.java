package io.ringleader.raft;

import static io.ringleader.raft.HardState.NOBODY;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.script.RaftNode;
import io.ringleader.lab.script.Settings;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each row breaks an invariant on purpose, and {@link Invariants} must find this. Two invariants have no row, because
 * {@link RaftLog} and {@link Progress} never let a test break them.
 */
class InvariantsTest {
    private static final String WHY = "for the test";

    /** Returns the state of node 1 in a group of three, after it has started with this log. */
    private static RaftState state(long term, long vote, String log) {
        PersistentState stored = new PersistentState(
                1,
                new HardState(term, vote),
                SnapshotPoint.NONE,
                new Configuration(0, List.of(1L, 2L, 3L)),
                RaftNode.entries(log));
        return new RaftState(stored, new Settings().config(), new Random(1), 0);
    }

    private static RaftState leader() {
        RaftState state = state(2, 1, "[1@1 2@2]");
        state.become(Role.LEADER, 1, WHY);
        for (long voter : state.configuration().voters()) {
            state.addProgress(new Progress(voter, 3, 0));
        }
        return state;
    }

    /** @param steps the invariants hold before each step, and the last step breaks one */
    @SafeVarargs
    @SuppressWarnings("varargs")
    private static Arguments row(String violated, RaftState state, Consumer<RaftState>... steps) {
        return Arguments.of(violated, state, List.of(steps));
    }

    static List<Arguments> violations() {
        return List.of(
                row(
                        "the snapshot holds uncommitted entries",
                        state(1, NOBODY, "[1@1 2@1]"),
                        s -> s.log.compact(new SnapshotPoint(2, 1), 0)),
                row(
                        "commit index beyond the last entry",
                        state(1, NOBODY, "[1@1 2@1]"),
                        s -> s.commitTo(2),
                        s -> s.log.truncateFrom(2)),
                row("an entry of a later term", state(1, NOBODY, "[1@2]")),
                row("did not vote for itself", state(1, 2, "[]"), s -> s.become(Role.CANDIDATE, NOBODY, WHY)),
                row("follows itself", state(1, 1, "[]"), s -> s.become(Role.FOLLOWER, 1, WHY)),
                row("keeps match indexes without leading", leader(), s -> s.become(Role.FOLLOWER, NOBODY, WHY)),
                row("believes that another node is the leader", leader(), s -> s.become(Role.LEADER, 2, WHY)),
                row(
                        "match index beyond the leader's log",
                        leader(),
                        s -> s.progressOf(2).acknowledged(3, 0)),
                row("a leader shortened its log", leader(), s -> s.log.truncateFrom(2)),
                row("the term fell", state(5, NOBODY, "[]"), s -> s.enterTerm(4, NOBODY)),
                row(
                        "the commit index fell",
                        state(1, NOBODY, "[1@1 2@1]"),
                        s -> s.commitTo(2),
                        s -> s.commitSnapshot(new SnapshotPoint(1, 1))),
                row("changed its vote within a term", state(1, 2, "[]"), s -> s.voteFor(3)),
                // A node that starts an election forgets its leader. The check must still remember this leader.
                row(
                        "two leaders in one term",
                        state(1, NOBODY, "[]"),
                        s -> s.contactedByLeader(2, 0),
                        s -> s.become(Role.PRE_CANDIDATE, NOBODY, WHY),
                        s -> s.become(Role.FOLLOWER, NOBODY, WHY),
                        s -> s.contactedByLeader(3, 0)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("violations")
    void aViolationIsCaught(String violated, RaftState state, List<Consumer<RaftState>> steps) {
        Invariants invariants = new Invariants();
        for (Consumer<RaftState> step : steps) {
            invariants.check(state);
            step.accept(state);
        }
        assertThatThrownBy(() -> invariants.check(state))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContainingAll(violated, "Node 1", "term " + state.term());
    }
}
