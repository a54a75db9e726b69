package io.ringleader.lab.spec;

import io.ringleader.raft.Message;
import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.Message.AppendReply;
import io.ringleader.raft.Message.Heartbeat;
import io.ringleader.raft.Message.HeartbeatReply;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.Message.PreVote;
import io.ringleader.raft.Message.PreVoteReply;
import io.ringleader.raft.Message.ReadIndex;
import io.ringleader.raft.Message.ReadIndexReply;
import io.ringleader.raft.Message.Removed;
import io.ringleader.raft.Message.RequestVote;
import io.ringleader.raft.Message.SnapshotReply;
import io.ringleader.raft.Message.TimeoutNow;
import io.ringleader.raft.Message.VoteReply;
import io.ringleader.raft.Raft.Proposed;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.raft.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the actions of the specification that may explain a step of the implementation.
 *
 * <p>A step is a short sequence of actions, because the implementation does several actions at once. For example, if a
 * message with a higher term arrives, the step is UpdateTerm and then the action for the message.
 *
 * <p>Sometimes several such sequences are possible, because the specification leaves a choice. For example, the
 * specification has no clock. So when a follower checks its timers, the election timeout may have elapsed or not.
 */
final class Explanations {
    private static final List<Action> NOTHING = List.of(Elections.stutter());

    private Explanations() {}

    /**
     * Returns the sequences of actions that may explain a step.
     *
     * @param server the state before the step
     * @param base the last entry that the log had discarded at the end of the step
     * @param commitIndex the commit index at the end of the step
     * @param leases whether leaders may have leases
     */
    static List<List<Action>> of(
            Step step, Server server, SnapshotPoint base, long commitIndex, History history, boolean leases) {
        Action commit = Replicating.advanceCommitIndex(commitIndex);
        Reading.Moment now = new Reading.Moment(history.committedIndex(), history.lastLedTerm(), leases);
        if (step instanceof Step.Ticked) {
            return server.isLeader()
                    ? List.of(NOTHING, List.of(Elections.stepDown()), List.of(commit))
                    : List.of(
                            NOTHING, List.of(Elections.timeout()), List.of(Elections.timeout(), Elections.campaign()));
        } else if (step instanceof Step.Resigned && server.isLeader()) {
            return one(Elections.stepDown());
        } else if (step instanceof Step.Received received) {
            return ofReceived(received.message(), server, now, commit);
        } else if (step instanceof Step.Proposed proposed) {
            return proposed.outcome() == Proposed.ACCEPTED
                    ? one(Replicating.clientRequest(proposed.payload()))
                    : List.of(NOTHING);
        } else if (step instanceof Step.ReadAsked asked) {
            return one(Reading.askRead(asked.readId(), now));
        } else if (step instanceof Step.TermReported reported) {
            return one(Reading.reportTerm(reported.report()));
        } else if (step instanceof Step.ReadConfirmed read) {
            Action confirm = Reading.confirmRead(read, history.reports.mustSee(read.report()));
            return read.served()
                    ? List.of(List.of(confirm, Reading.serveRead(read.readId(), read.readIndex())))
                    : one(confirm);
        } else if (step instanceof Step.TransferBegun transfer) {
            return transfer.begun() ? one(Replicating.beginTransfer(transfer.target())) : List.of(NOTHING);
        } else if (step instanceof Step.Reconnected reconnected) {
            return one(Replicating.forget(reconnected.server()));
        } else if (step instanceof Step.ChunkStored stored) {
            return one(Snapshots.askForMore(stored.snapshot(), stored.nextOffset()));
        } else if (step instanceof Step.SnapshotLoaded loaded) {
            return one(Snapshots.installSnapshot(
                    loaded.snapshot(), loaded.configuration(), history.isCommitted(loaded.snapshot())));
        } else if (step instanceof Step.LogDiscarded) {
            return one(Snapshots.discardLog(base.index()));
        } else if (step instanceof Step.SnapshotTaken taken) {
            return one(Snapshots.takeSnapshot(taken.index(), base.index()));
        } else if (step instanceof Step.ChangeAsked asked) {
            return asked.begun() ? one(Membership.stage(asked.wanted())) : List.of(NOTHING);
        } else if (step instanceof Step.Flushed && server.isLeader()) {
            return List.of(NOTHING, List.of(Membership.enterJoint()), List.of(Membership.leaveJoint()));
        }
        return List.of(NOTHING);
    }

    private static List<List<Action>> ofReceived(Message message, Server server, Reading.Moment now, Action commit) {
        if (message instanceof Removed removed) {
            return List.of(List.of(Membership.remove(removed)), List.of(Elections.drop()));
        }
        if (message instanceof PreVote request) {
            return List.of(List.of(Elections.refusePreVote(request)), List.of(Elections.grantPreVote(request)));
        } else if (message instanceof PreVoteReply reply && reply.granted()) {
            return List.of(
                    List.of(Elections.countPreVote(reply)),
                    List.of(Elections.countPreVote(reply), Elections.campaign()));
        } else if (message.term() < server.currentTerm()) {
            return one(Elections.answerStale(message));
        } else if (message.term() == server.currentTerm()) {
            return ofCurrentTerm(message, now, commit);
        }
        List<List<Action>> explanations = new ArrayList<>();
        for (List<Action> actions : ofCurrentTerm(message, now, commit)) {
            List<Action> all = new ArrayList<>(List.of(Elections.updateTerm(message)));
            all.addAll(actions);
            explanations.add(all);
        }
        if (message instanceof RequestVote request) {
            explanations.add(List.of(Elections.ignoreDisruption(request)));
        }
        return explanations;
    }

    private static List<List<Action>> ofCurrentTerm(Message message, Reading.Moment now, Action commit) {
        if (message instanceof RequestVote request) {
            return now.leases()
                    ? List.of(List.of(Elections.handleRequestVote(request)), List.of(Elections.refuseVote(request)))
                    : one(Elections.handleRequestVote(request));
        } else if (message instanceof VoteReply reply) {
            return List.of(
                    List.of(Elections.countVote(reply)), List.of(Elections.countVote(reply), Elections.becomeLeader()));
        } else if (message instanceof AppendEntries request) {
            return List.of(List.of(Elections.follow(message), Replicating.handleAppendEntries(request)));
        } else if (message instanceof Heartbeat heartbeat) {
            return List.of(List.of(Elections.follow(message), Replicating.handleHeartbeat(heartbeat)));
        } else if (message instanceof InstallSnapshot chunk) {
            return List.of(List.of(Elections.follow(message), Snapshots.handleInstallSnapshot(chunk)));
        } else if (message instanceof TimeoutNow order) {
            return List.of(List.of(Elections.campaignAtOnce(order)), List.of(Elections.drop()));
        } else if (message instanceof AppendReply reply) {
            Action handle = Replicating.handleAppendReply(reply);
            return List.of(List.of(handle), List.of(handle, commit));
        } else if (message instanceof HeartbeatReply reply) {
            return one(Replicating.handleHeartbeatReply(reply));
        } else if (message instanceof ReadIndex question) {
            return one(Reading.handleReadIndex(question, now));
        } else if (message instanceof ReadIndexReply reply) {
            return List.of(List.of(Elections.follow(message), Reading.handleReadIndexReply(reply)));
        } else if (message instanceof SnapshotReply reply) {
            return one(Snapshots.handleSnapshotReply(reply));
        }
        return List.of(List.of(Elections.drop()));
    }

    /**
     * Called for a message that a server has sent although no action of the step requires it. Returns the action that
     * allows the server to send this message.
     */
    static Action ofSending(Message message) {
        if (message instanceof PreVote || message instanceof RequestVote) {
            return Elections.ask(message);
        } else if (message instanceof AppendEntries append) {
            return Replicating.appendEntries(append);
        } else if (message instanceof AppendReply reply) {
            return Replicating.acknowledgeOwnLog(reply);
        } else if (message instanceof Heartbeat heartbeat) {
            return Replicating.heartbeat(heartbeat);
        } else if (message instanceof ReadIndex question) {
            return Reading.askForReadIndex(question);
        } else if (message instanceof ReadIndexReply reply) {
            return Reading.answerReadIndex(reply);
        } else if (message instanceof TimeoutNow order) {
            return Replicating.timeoutNow(order);
        } else if (message instanceof Removed removed) {
            return Membership.notifyRemoved(removed);
        }
        return new Action("Answer", server -> Outcome.disabled("nothing asked for this answer"));
    }

    private static List<List<Action>> one(Action action) {
        return List.of(List.of(action));
    }
}
