package io.ringleader.lab.spec;

import static io.ringleader.lab.spec.Outcome.disabled;
import static io.ringleader.lab.spec.Outcome.next;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Message.Removed;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Changes of the voters: joint consensus (§6) with learners (thesis §4.2.1). A leader changes the voters with the
 * actions Stage, EnterJoint and LeaveJoint. Then the removed servers delete themselves with the action Remove.
 */
final class Membership {
    private Membership() {}

    // ---- configurations

    /**
     * Returns whether the condition holds for a majority of the voters. In a joint configuration, it must hold for a
     * majority of the old voters and for a majority of the new voters (§6).
     */
    static boolean isMajority(Configuration configuration, LongPredicate server) {
        return isMajorityOf(configuration.voters(), server)
                && (!configuration.isJoint() || isMajorityOf(configuration.nextVoters(), server));
    }

    private static boolean isMajorityOf(List<Long> voters, LongPredicate server) {
        return voters.stream().mapToLong(voter -> voter).filter(server).count() > voters.size() / 2;
    }

    /** Returns the new voters if the configuration is joint. Otherwise returns the voters. */
    static List<Long> lastVoters(Configuration configuration) {
        return configuration.isJoint() ? configuration.nextVoters() : configuration.voters();
    }

    /**
     * Returns whether the second configuration may follow the first one in the log: C-old, then C-old,new, then C-new
     * (Figure 11).
     */
    static boolean mayFollow(Configuration earlier, Configuration later) {
        return earlier.isJoint() != later.isJoint() && later.voters().equals(lastVoters(earlier));
    }

    // ---- leader

    /**
     * The leader accepts a request to replace the set of voters with another set. A new voter is a learner at first: it
     * receives the log, but does not vote.
     */
    static Action stage(Configuration wanted) {
        return new Action("Stage", server -> {
            boolean isNews = !wanted.voters().equals(lastVoters(server.configuration()));
            return server.isLeader()
                    ? next(server.with(server.leading().withGoal(isNews ? wanted : Configuration.NONE)))
                    : disabled("it does not lead");
        });
    }

    /**
     * The leader appends the joint configuration C-old,new. Before that, each new voter must have an entry of the
     * leader's term. This proves that the log of the new voter has no entries of an earlier change that failed.
     *
     * <p>Suppose an earlier change should have made server 4 a voter, but failed. The log of server 4 still ends with
     * the configuration of the failed change, so server 4 believes that it is a voter. The committed configuration does
     * not name server 4, so another server could notify server 4 that it was removed. Then server 4 would delete
     * itself, although the new change makes it a voter.
     */
    static Action enterJoint() {
        return new Action("EnterJoint", server -> {
            Configuration newest = server.configuration();
            Leading leading = server.leading();
            Configuration goal = leading.goal();
            if (!isSettled(server) || newest.isJoint() || goal.equals(Configuration.NONE)) {
                return disabled("it is not asked for a change, or the one before is not complete");
            }
            for (long voter : goal.voters()) {
                if (!newest.names(voter) && leading.removed().contains(voter)) {
                    return disabled("it has told server " + voter + " to delete itself");
                } else if (!newest.names(voter) && leading.matchIndex(voter) < leading.firstIndex()) {
                    return disabled("server " + voter + " is not known to have an entry of this term");
                }
            }
            return append(
                    server.with(leading.withGoal(Configuration.NONE)),
                    new Configuration(goal.version(), newest.voters(), goal.voters()));
        });
    }

    /**
     * The leader appends C-new, if C-new names this leader. Otherwise the leader must first transfer its leadership to
     * a new voter. So no leader has to manage a group that it does not belong to.
     */
    static Action leaveJoint() {
        return new Action("LeaveJoint", server -> {
            Configuration newest = server.configuration();
            return isSettled(server) && newest.isJoint() && newest.nextVoters().contains(server.id())
                    ? append(server, new Configuration(newest.version(), newest.nextVoters()))
                    : disabled("no joint configuration is committed, or it leads to one without this leader");
        });
    }

    /**
     * Returns whether the leader may append another configuration. The newest configuration must be committed, so that
     * there is only one change at a time. An entry of the leader's own term must also be committed (thesis §4.1).
     */
    private static boolean isSettled(Server server) {
        return server.isLeader() && server.commitIndex() >= settledIndex(server);
    }

    private static long settledIndex(Server server) {
        return Math.max(
                server.leading().firstIndex(),
                server.log().configurationIndexAt(server.log().lastIndex()));
    }

    private static Outcome append(Server server, Configuration configuration) {
        Entry entry = new Entry(
                server.log().lastIndex() + 1, server.currentTerm(), EntryType.CONFIGURATION, configuration.encode());
        return next(server.with(server.log().append(entry))).writing(entry);
    }

    // ---- removed servers

    /**
     * The sender notifies the receiver that the receiver was removed from the group. Before that, the sender must have
     * committed a configuration that does not name the receiver.
     *
     * <p>A learner cannot check this message, and relies on the leader. So the leader must be certain that no earlier
     * leader has made this learner a voter. The leader is certain after it has committed an entry of its own term. Once
     * the leader has sent the message, it must not make this learner a voter itself.
     */
    static Action notifyRemoved(Removed message) {
        return new Action("NotifyRemoved", server -> {
            long index = server.commitIndex();
            long receiver = message.to();
            if (message.term() != server.currentTerm()
                    || message.fromLeader() != server.isLeader()
                    || message.committedIndex() != index
                    || message.committedTerm() != server.log().term(index)) {
                return disabled(
                        "it is " + server.role() + " in term " + server.currentTerm() + " and has committed up to "
                                + index + "@" + server.log().term(index));
            }
            if (server.configuration().names(receiver)
                    || server.log().configurationAt(index).names(receiver)) {
                return disabled("server " + receiver + " is named by its newest configuration, "
                        + server.configuration() + ", or by the committed one");
            }
            if (server.log().configurationAt(index).equals(Configuration.NONE)) {
                return disabled("it does not know who votes");
            }
            if (!server.isLeader()) {
                return next(server);
            }
            return index >= server.leading().firstIndex()
                    ? next(server.with(server.leading().withRemoved(receiver)))
                    : disabled("no entry of its own term is committed yet");
        });
    }

    /**
     * This server was notified that it was removed, and deletes itself.
     *
     * <p>The message contains the index and the term of the last entry that the sender has committed. A voter deletes
     * itself only if this entry is later than the newest configuration in the voter's log, because that configuration
     * still names the voter. A learner cannot compare, because no configuration names it. So a learner obeys only a
     * leader whose term is not lower than the learner's term. A leader of an older term cannot know whether a later
     * leader has made the learner a voter.
     */
    static Action remove(Removed message) {
        return new Action("Remove", server -> {
            if (!server.isVoter()) {
                return message.fromLeader() && message.term() >= server.currentTerm()
                        ? next(server.asRemoved())
                        : disabled("a learner obeys only a leader of its own term or a later one");
            }
            long index = server.log().configurationIndexAt(server.log().lastIndex());
            long term = server.log().term(index);
            boolean isLater = message.committedTerm() > term
                    || (message.committedTerm() == term && message.committedIndex() > index);
            return isLater
                    ? next(server.asRemoved())
                    : disabled("the configuration at " + index + "@" + term + " names it, and is not earlier");
        });
    }
}
