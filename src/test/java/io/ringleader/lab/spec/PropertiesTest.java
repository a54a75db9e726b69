package io.ringleader.lab.spec;

import static io.ringleader.lab.spec.Example.candidate;
import static io.ringleader.lab.spec.Example.change;
import static io.ringleader.lab.spec.Example.command;
import static io.ringleader.lab.spec.Example.follower;
import static io.ringleader.lab.spec.Example.leader;
import static io.ringleader.lab.spec.Example.log;
import static io.ringleader.lab.spec.Example.noop;
import static io.ringleader.lab.spec.Example.voters;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Role;
import io.ringleader.raft.SnapshotPoint;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that each property reports a state in which it does not hold, whatever steps have led to this state. */
class PropertiesTest {
    private static final Configuration OLD = voters(1, 2, 3);
    private static final Configuration NEW = voters(1, 4, 5);
    private static final Configuration JOINT = OLD.joint(NEW);

    private final History history = new History();

    @BeforeEach
    void begin() {
        history.trust(log(OLD));
    }

    private void check(Server before, Server after, Server... others) {
        List<Server> all = new ArrayList<>(List.of(others));
        all.add(after);
        Properties.check(before, after, all, history);
    }

    private static void isViolated(String property, ThrowingCallable check) {
        assertThatThrownBy(check).isInstanceOf(SpecViolation.class).hasMessageStartingWith(property + " does not hold");
    }

    private void voteFor(long candidate, long term, long... voters) {
        for (long voter : voters) {
            history.vote(term, voter, candidate);
        }
    }

    @Test
    void twoLeadersInOneTermViolateElectionSafety() {
        Log log = log(OLD, noop(1, 2));
        voteFor(1, 2, 1, 2, 3);
        check(candidate(1, 2, log), leader(1, 2, 1, 0, log));

        isViolated("Election Safety", () -> check(candidate(2, 2, log), leader(2, 2, 1, 0, log)));
    }

    @Test
    void aLeaderOfHalfAJointQuorumViolatesElectionSafety() {
        Log log = log(OLD, noop(1, 1), change(2, 1, JOINT), noop(3, 2));
        voteFor(1, 2, 1, 2, 3);
        isViolated("Election Safety", () -> check(candidate(1, 2, log), leader(1, 2, 3, 0, log)));

        voteFor(1, 2, 4);
        assertThatCode(() -> check(candidate(1, 2, log), leader(1, 2, 3, 0, log)))
                .doesNotThrowAnyException();
    }

    @Test
    void twoVotesInATermViolateOneVotePerTerm() {
        Properties.oneVotePerTerm(candidate(1, 2, log(OLD)), history);
        Server other = Server.restarted(1, new Disk(new HardState(2, 3), log(OLD), List.of()));

        isViolated("One Vote per Term", () -> Properties.oneVotePerTerm(other, history));
    }

    @Test
    void twoEntriesWithTheSameIndexAndTermViolateLogMatching() {
        Server empty = follower(2, 1, log(OLD));
        check(empty, empty.with(log(OLD, command(1, 1, "a"))));

        isViolated("Log Matching", () -> check(empty, empty.with(log(OLD, command(1, 1, "b")))));
    }

    @Test
    void aLeaderWithoutACommittedEntryViolatesLeaderCompleteness() {
        history.commit(command(1, 1, "a"), 1);
        Log log = log(OLD, noop(1, 2));
        voteFor(2, 2, 2, 3);

        isViolated("Leader Completeness", () -> check(candidate(2, 2, log), leader(2, 2, 1, 0, log)));
    }

    @Test
    void aSecondEntryAtAnIndexViolatesStateMachineSafety() {
        history.commit(command(1, 1, "a"), 1);
        Server server = follower(3, 2, log(OLD, command(1, 2, "b")));

        isViolated("State Machine Safety", () -> check(server, server.committedTo(1)));
    }

    @Test
    void anEntryOnHalfAJointQuorumViolatesDurableCommitment() {
        Log log = log(OLD, noop(1, 1), change(2, 1, JOINT));
        history.commit(noop(1, 1), 1);
        voteFor(1, 1, 1, 2, 3);
        Server server = leader(1, 1, 1, 1, log);
        Server two = follower(2, 1, log);
        Server four = follower(4, 1, log);

        isViolated("Durable Commitment", () -> check(server, server.committedTo(2), two));
        isViolated("Durable Commitment", () -> check(server, server.committedTo(2), four));
        check(server, server.committedTo(2), two, four);
    }

    @Test
    void twoConfigurationsThatAreNotCommittedViolateOneChangeAtATime() {
        Server server = follower(2, 1, log(OLD));
        Entry first = change(1, 1, JOINT);
        check(server, server.with(log(OLD, first)));

        isViolated("One Change at a Time", () -> check(server, server.with(log(OLD, first, change(2, 1, NEW)))));
    }

    @Test
    void aChangeWithoutAJointConfigurationViolatesOneChangeAtATime() {
        Server server = follower(2, 1, log(OLD));

        isViolated("One Change at a Time", () -> check(server, server.with(log(OLD, change(1, 1, NEW)))));
    }

    @Test
    void aCandidateThatDoesNotVoteViolatesVotersOnly() {
        Server learner = follower(4, 1, log(OLD));

        isViolated("Voters Only", () -> check(learner, learner.as(Role.PRE_CANDIDATE, HardState.NOBODY)));
    }

    @Test
    void theDeletionOfAServerThatMayBeNeededViolatesRemoval() {
        Server voter = follower(3, 1, log(OLD));
        isViolated("Removal", () -> check(voter, voter.asRemoved()));

        Server learner = follower(4, 1, log(OLD));
        Server leader = leader(1, 1, 1, 0, log(OLD, change(1, 1, JOINT)));
        isViolated("Removal", () -> check(learner, learner.asRemoved(), leader));
        check(learner, learner.asRemoved(), voter);
    }

    @Test
    void aSnapshotWithTheWrongVotersViolatesAgreedBeginning() {
        history.commit(noop(1, 1), 1);
        Server server = follower(2, 1, log(OLD));
        SnapshotPoint point = new SnapshotPoint(1, 1);

        isViolated("Agreed Beginning", () -> check(server, server.with(Log.of(point, NEW, List.of()), point, 1)));
    }
}
