package io.ringleader.lab.spec;

import static io.ringleader.lab.spec.Example.candidate;
import static io.ringleader.lab.spec.Example.change;
import static io.ringleader.lab.spec.Example.command;
import static io.ringleader.lab.spec.Example.follower;
import static io.ringleader.lab.spec.Example.leader;
import static io.ringleader.lab.spec.Example.log;
import static io.ringleader.lab.spec.Example.noop;
import static io.ringleader.lab.spec.Example.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.Message.Removed;
import io.ringleader.raft.Message.TimeoutNow;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests under which conditions the specification allows the steps of a change of voters. The change is from {1,2,3} to
 * {1,4,5} unless a test says otherwise.
 */
class MembershipTest {
    private static final Configuration OLD = voters(1, 2, 3);
    private static final Configuration NEW = voters(1, 4, 5);
    private static final Configuration JOINT = OLD.joint(NEW);

    /** A leader of term 2 that knows that its no-op is committed. It is asked to change the voters to {1,4,5}. */
    private static Server asked() {
        return taken(Membership.stage(NEW), leader(1, 2, 1, 1, log(OLD, noop(1, 2))))
                .with(Leading.from(1).withGoal(NEW).withMatch(4, 1).withMatch(5, 1));
    }

    private static Server taken(Action action, Server server) {
        Outcome outcome = action.rule().apply(server);
        assertThat(outcome).as(action.name()).isInstanceOf(Outcome.Taken.class);
        return ((Outcome.Taken) outcome).server();
    }

    private static String whyNot(Action action, Server server) {
        Outcome outcome = action.rule().apply(server);
        assertThat(outcome).as(action.name()).isInstanceOf(Outcome.Disabled.class);
        return ((Outcome.Disabled) outcome).why();
    }

    // ---- a change, step by step

    @Test
    void aChangeGoesThroughAJointConfiguration() {
        Server joint = taken(Membership.enterJoint(), asked());
        assertThat(joint.configuration()).isEqualTo(JOINT);

        Server changed = taken(Membership.leaveJoint(), joint.committedTo(2));

        assertThat(changed.configuration()).isEqualTo(NEW);
    }

    @Test
    void aJointConfigurationIsNotLeftBeforeItIsCommitted() {
        Server joint = taken(Membership.enterJoint(), asked());

        assertThat(whyNot(Membership.leaveJoint(), joint)).contains("no joint configuration is committed");
    }

    @Test
    void aChangeWaitsForTheOneBefore() {
        Server joint = taken(Membership.enterJoint(), asked());
        Server changed = taken(Membership.leaveJoint(), joint.committedTo(2));
        Server askedAgain = taken(Membership.stage(voters(1, 2)), changed);

        assertThat(whyNot(Membership.enterJoint(), askedAgain)).contains("the one before is not complete");
    }

    /**
     * Ongaro's bug of 2015. Suppose the leader did not wait: another leader may have committed a configuration that
     * this leader does not know.
     */
    @Test
    void aChangeWaitsForAnEntryOfTheLeadersTerm() {
        Server server = leader(1, 2, 2, 1, log(OLD, noop(1, 1), noop(2, 2)));

        assertThat(whyNot(Membership.enterJoint(), taken(Membership.stage(voters(1, 2)), server)))
                .contains("the one before is not complete");
    }

    @Test
    void aServerThatWasToldToDeleteItselfIsNotMadeAVoter() {
        Server server = asked().with(asked().leading().withRemoved(4));

        assertThat(whyNot(Membership.enterJoint(), server)).isEqualTo("it has told server 4 to delete itself");
    }

    @Test
    void aLeaderThatLeavesTransfersItsLeadershipFirst() {
        Server server = leader(2, 2, 1, 2, log(OLD, noop(1, 2), change(2, 2, JOINT)));
        Server informed = server.with(server.leading().withMatch(3, 2).withMatch(4, 2));

        assertThat(whyNot(Membership.leaveJoint(), informed)).contains("it leads to one without this leader");
        assertThat(whyNot(Replicating.timeoutNow(new TimeoutNow(2, 3, 2)), informed))
                .contains("no voter who stays");
        taken(Replicating.timeoutNow(new TimeoutNow(2, 4, 2)), informed);
    }

    // ---- majorities

    @ParameterizedTest
    @CsvSource({"2,3,false", "4,5,false", "2,4,true", "3,5,true"})
    void aJointConfigurationElectsByMajoritiesOfBothHalves(long one, long other, boolean elects) {
        Server server = candidate(1, 2, log(OLD, noop(1, 1), change(2, 1, JOINT)))
                .withVote(1)
                .withVote(one)
                .withVote(other);

        assertThat(Elections.becomeLeader().rule().apply(server) instanceof Outcome.Taken)
                .isEqualTo(elects);
    }

    @ParameterizedTest
    @CsvSource({"2,3,0", "4,5,0", "2,4,2", "3,5,2"})
    void aJointConfigurationCommitsByMajoritiesOfBothHalves(long one, long other, long committed) {
        Leading leading = Leading.from(1).withMatch(1, 2).withMatch(one, 2).withMatch(other, 2);

        assertThat(leading.matchedByMajority(JOINT)).isEqualTo(committed);
    }

    // ---- learners

    @Test
    void aLearnerIsSentCommittedEntriesOnly() {
        Entry committed = noop(1, 2);
        Entry open = command(2, 2, "a");
        Server server = leader(1, 2, 1, 1, log(OLD, committed, open));

        taken(Replicating.appendEntries(append(4, committed)), server);
        taken(Replicating.appendEntries(append(3, committed, open)), server);
        assertThat(whyNot(Replicating.appendEntries(append(4, committed, open)), server))
                .isEqualTo("server 4 does not vote, and entry 2 is not committed");
    }

    private static AppendEntries append(long to, Entry... entries) {
        return new AppendEntries(1, to, 2, 0, 0, List.of(entries), 1);
    }

    @ParameterizedTest
    @CsvSource({"1,true,false", "2,false,false", "2,true,true", "3,true,true"})
    void aLearnerDeletesItselfOnlyIfTheLatestLeaderSaysSo(long term, boolean fromLeader, boolean obeys) {
        Server learner = follower(4, 2, log(Configuration.NONE, noop(1, 2)));
        Removed message = new Removed(1, 4, term, fromLeader, 2, 1);

        assertThat(Membership.remove(message).rule().apply(learner) instanceof Outcome.Taken)
                .isEqualTo(obeys);
    }

    // ---- servers that leave

    @ParameterizedTest
    @CsvSource({"1,9,false", "2,2,false", "2,3,true", "3,1,true"})
    void aVoterDeletesItselfOnlyIfTheCommittedLogGoesOnWithoutIt(long term, long index, boolean obeys) {
        Server voter = follower(2, 5, log(OLD, noop(1, 2), change(2, 2, JOINT)));
        Removed message = new Removed(3, 2, 1, false, term, index);

        assertThat(Membership.remove(message).rule().apply(voter) instanceof Outcome.Taken)
                .isEqualTo(obeys);
    }

    @Test
    void aServerThatAConfigurationNamesIsNotDeleted() {
        Server server = leader(1, 2, 1, 2, log(OLD, noop(1, 2), change(2, 2, JOINT), change(3, 2, NEW)));

        assertThat(whyNot(Membership.notifyRemoved(new Removed(1, 2, 2, true, 2, 2)), server))
                .contains("server 2 is named by");
        taken(Membership.notifyRemoved(new Removed(1, 2, 2, true, 2, 3)), server.committedTo(3));
    }
}
