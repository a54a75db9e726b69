package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.replica.LeaderPolicy.Action;
import io.ringleader.node.replica.LeaderPolicy.Commits;
import io.ringleader.node.replica.LeaderPolicy.Decision;
import io.ringleader.node.replica.LeaderPolicy.Election;
import io.ringleader.node.replica.LeaderPolicy.State;
import io.ringleader.node.replica.LeaderPolicy.Successors;
import io.ringleader.node.replica.LeaderRule.Fitness;
import io.ringleader.node.replica.LeaderRule.Voter;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each row of a table. Node 1 has the policy, and its log ends with entry 10. */
class LeaderPolicyTest {
    private static final long T = 500_000_000;
    /**
     * The state, the facts, the delay and the action. T is the shortest election timeout, and the election timer has
     * expired unless a row says otherwise. The pause after a vote is random, and the table has the longest pause.
     */
    private static final String TABLE = """
            FOLLOWING | nothing else                                                | 0 T    | CAMPAIGN
            FOLLOWING | its timer runs                                              | always | WAIT
            FOLLOWING | it stops, hangs or is reverted                              | always | WAIT
            FOLLOWING | a better voter is up                                        | 2 T    | CAMPAIGN
            FOLLOWING | a better voter is up; the leader's process has ended        | 0 T    | CAMPAIGN
            VOTING    | nothing else                                                | always | WAIT
            PAUSING   | its vote has taken 1 T                                      | 4 T    | CAMPAIGN
            PAUSING   | it has stepped down                                         | 6 T    | CAMPAIGN
            LEADING   | nothing else                                                | always | WAIT
            LEADING   | an entry waits                                              | 6 T    | STEP_DOWN
            LEADING   | an entry waits; it has stepped down before without a commit | 12 T   | STEP_DOWN
            LEADING   | an entry waits; its election has taken 1 T                  | 6 T    | STEP_DOWN
            LEADING   | an entry waits; its election has taken 4 T                  | 16 T   | STEP_DOWN
            LEADING   | an entry waits; its election has taken 9 T                  | 20 T   | STEP_DOWN
            LEADING   | an entry waits; its election has taken 4 T; slow commits    | 16 T   | STEP_DOWN
            LEADING   | an entry waits; its election has taken 4 T; fast commits    | 6 T    | STEP_DOWN
            LEADING   | only its disk lacks an entry; its election has taken 4 T    | 6 T    | STEP_DOWN
            LEADING   | an entry waits; the other voters are behind                 | 20 T   | STEP_DOWN
            LEADING   | an entry waits; a disk is slow                              | 80 T   | STEP_DOWN
            LEADING   | an entry waits; the other disks do not work                 | always | WAIT
            LEADING   | a better voter is up                                        | 0 T    | PROVE
            LEADING   | the preferred leader is up                                  | 10 T   | PROVE
            PROVING   | a better voter is up                                        | always | WAIT
            PROVING   | a better voter is up; the successor has the proof           | 0 T    | TRANSFER
            """;

    private static final Set<String> FACTS = Set.of(
            "nothing else",
            "its timer runs",
            "it stops, hangs or is reverted",
            "a better voter is up",
            "the leader's process has ended",
            "its vote has taken 1 T",
            "it has stepped down",
            "an entry waits",
            "its election has taken 1 T",
            "its election has taken 4 T",
            "its election has taken 9 T",
            "slow commits",
            "fast commits",
            "only its disk lacks an entry",
            "it has stepped down before without a commit",
            "the other voters are behind",
            "a disk is slow",
            "the other disks do not work",
            "the preferred leader is up",
            "the successor has the proof");

    private final LeaderPolicy policy = new LeaderPolicy(RaftTimes.of(T / 10, T));
    private List<String> facts;
    private Decision last;

    static Stream<Arguments> rows() {
        return TABLE.lines()
                .map(line -> line.split("\\s*\\|\\s*"))
                .map(cells -> Arguments.of(State.valueOf(cells[0]), cells[1], cells[2], Action.valueOf(cells[3])));
    }

    @Test
    void theTableHasEachStateAndEachAction() {
        assertThat(rows().flatMap(row -> Arrays.stream(row.get())))
                .contains((Object[]) State.values())
                .contains((Object[]) Action.values());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void thePolicyActsAtTheTimeInTheTableAndNotEarlier(State state, String given, String after, Action action) {
        facts = List.of(given.split("; "));
        assertThat(FACTS).containsAll(facts);
        long beganNanos = enter(state);
        assertThat(policy.state(beganNanos)).isEqualTo(state);

        long waitedNanos = 0;
        while (waitedNanos < 1_000 * T
                && decide(state, waitedNanos, beganNanos + waitedNanos).action() == Action.WAIT) {
            waitedNanos += T / 2;
        }

        assertThat(waitedNanos == 1_000 * T ? "always" : waitedNanos / T + " T").isEqualTo(after);
        assertThat(last.action()).isEqualTo(action);
    }

    /** Returns the time at which the policy is in the state. */
    private long enter(State state) {
        long nowNanos = 1_000_000 * T;
        if (facts.stream().anyMatch(fact -> fact.startsWith("it has stepped down"))) {
            policy.onRoleChange(true, nowNanos);
            for (int waits = 0;
                    policy.decide(commits(true), successors(), true, nowNanos).action() != Action.STEP_DOWN;
                    waits++) {
                assertThat(waits)
                        .as("election timeouts until the leader steps down")
                        .isLessThan(1_000);
                nowNanos += T;
            }
        }
        for (int timeouts : List.of(1, 4, 9)) {
            if (facts.contains("its election has taken " + timeouts + " T")) {
                policy.onVote();
                policy.onVoteWritten(0, true, 1, nowNanos);
                nowNanos += timeouts * T;
            }
        }
        boolean leads = state == State.LEADING || state == State.PROVING;
        policy.onRoleChange(leads, nowNanos);
        for (int index = 1; index < 10 && facts.stream().anyMatch(fact -> fact.endsWith(" commits")); index++) {
            policy.onStored(index, nowNanos);
            // Even in a slow network, one acknowledgement can follow directly behind another.
            nowNanos += facts.contains("slow commits") && index % 2 == 1 ? 4 * T : T / 10;
        }
        if (state == State.VOTING || facts.contains("its vote has taken 1 T")) {
            policy.onVote();
        }
        if (facts.contains("its vote has taken 1 T")) {
            policy.onVoteWritten(T, true, 1, nowNanos);
        }
        if (state == State.PROVING) {
            assertThat(policy.decide(commits(false), successors(), true, nowNanos)
                            .action())
                    .isEqualTo(Action.PROVE);
            policy.onProofAppended(10);
        }
        return nowNanos;
    }

    private Decision decide(State state, long waitedNanos, long nowNanos) {
        Election election = new Election(
                !facts.contains("it stops, hangs or is reverted"),
                facts.contains("its timer runs") ? -1 : waitedNanos,
                facts.contains("the leader's process has ended"),
                facts.contains("a better voter is up"));
        boolean leads = state == State.LEADING || state == State.PROVING;
        boolean mayProve = state == State.LEADING;
        last = leads
                ? policy.decide(commits(facts.contains("an entry waits")), successors(), mayProve, nowNanos)
                : policy.decide(election, nowNanos);
        return last;
    }

    private Commits commits(boolean waits) {
        long committed = waits ? 9 : 10;
        long fastIndex = facts.contains("a disk is slow") ? -1 : facts.contains("the other voters are behind") ? 0 : 10;
        return new Commits(
                committed,
                facts.contains("only its disk lacks an entry") ? 9 : committed,
                10,
                false,
                facts.contains("a disk is slow"),
                !facts.contains("the other disks do not work"),
                fastIndex);
    }

    private Successors successors() {
        Voter self = new Voter(1, facts.contains("a better voter is up") ? Fitness.BEHIND : Fitness.SOUND);
        long matchIndex = facts.contains("the successor has the proof") ? 10 : 9;
        int preferred = facts.contains("the preferred leader is up") ? 2 : 1;
        return new Successors(
                self,
                List.of(self, new Voter(2, Fitness.SOUND)),
                node -> matchIndex,
                preferred,
                Long.MIN_VALUE,
                true,
                false,
                false);
    }
}
