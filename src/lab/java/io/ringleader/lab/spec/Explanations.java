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
        return switch (step) {
            case Step.Ticked _
            when server.isLeader() -> List.of(NOTHING, List.of(Elections.stepDown()), List.of(commit));
            case Step.Ticked _ ->
                List.of(NOTHING, List.of(Elections.timeout()), List.of(Elections.timeout(), Elections.campaign()));
            case Step.Resigned _ -> server.isLeader() ? one(Elections.stepDown()) : List.of(NOTHING);
            case Step.Received received -> ofReceived(received.message(), server, now, commit);
            case Step.Proposed(byte[] payload, Proposed outcome) ->
                outcome == Proposed.ACCEPTED ? one(Replicating.clientRequest(payload)) : List.of(NOTHING);
            case Step.ReadAsked(long readId) -> one(Reading.askRead(readId, now));
            case Step.TermReported(var report) -> one(Reading.reportTerm(report));
            case Step.ReadConfirmed read -> {
                Action confirm = Reading.confirmRead(read, history.reports.mustSee(read.report()));
                yield read.served()
                        ? List.of(List.of(confirm, Reading.serveRead(read.readId(), read.readIndex())))
                        : one(confirm);
            }
            case Step.TransferBegun transfer ->
                transfer.begun() ? one(Replicating.beginTransfer(transfer.target())) : List.of(NOTHING);
            case Step.Reconnected(long peer) -> one(Replicating.forget(peer));
            case Step.ChunkStored(var snapshot, long nextOffset) -> one(Snapshots.askForMore(snapshot, nextOffset));
            case Step.SnapshotLoaded(var snapshot, var configuration) ->
                one(Snapshots.installSnapshot(snapshot, configuration, history.isCommitted(snapshot)));
            case Step.LogDiscarded _ -> one(Snapshots.discardLog(base.index()));
            case Step.SnapshotTaken(long index) -> one(Snapshots.takeSnapshot(index, base.index()));
            case Step.ChangeAsked asked -> asked.begun() ? one(Membership.stage(asked.wanted())) : List.of(NOTHING);
            case Step.Flushed _
            when server.isLeader() ->
                List.of(NOTHING, List.of(Membership.enterJoint()), List.of(Membership.leaveJoint()));
            case Step.Flushed _, Step.ReplicaReported _, Step.LeaderEnded _, Step.ContinuedAlone _ -> List.of(NOTHING);
        };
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
        return switch (message) {
            case RequestVote request
            when now.leases() ->
                List.of(List.of(Elections.handleRequestVote(request)), List.of(Elections.refuseVote(request)));
            case RequestVote request -> one(Elections.handleRequestVote(request));
            case VoteReply reply ->
                List.of(
                        List.of(Elections.countVote(reply)),
                        List.of(Elections.countVote(reply), Elections.becomeLeader()));
            case AppendEntries request ->
                List.of(List.of(Elections.follow(message), Replicating.handleAppendEntries(request)));
            case Heartbeat heartbeat ->
                List.of(List.of(Elections.follow(message), Replicating.handleHeartbeat(heartbeat)));
            case InstallSnapshot chunk ->
                List.of(List.of(Elections.follow(message), Snapshots.handleInstallSnapshot(chunk)));
            case TimeoutNow order -> List.of(List.of(Elections.campaignAtOnce(order)), List.of(Elections.drop()));
            case AppendReply reply -> {
                Action handle = Replicating.handleAppendReply(reply);
                yield List.of(List.of(handle), List.of(handle, commit));
            }
            case HeartbeatReply reply -> one(Replicating.handleHeartbeatReply(reply));
            case ReadIndex question -> one(Reading.handleReadIndex(question, now));
            case ReadIndexReply reply ->
                List.of(List.of(Elections.follow(message), Reading.handleReadIndexReply(reply)));
            case SnapshotReply reply -> one(Snapshots.handleSnapshotReply(reply));
            case PreVote _, PreVoteReply _, Removed _ -> one(Elections.drop());
        };
    }

    /**
     * Called for a message that a server has sent although no action of the step requires it. Returns the action that
     * allows the server to send this message.
     */
    static Action ofSending(Message message) {
        return switch (message) {
            case PreVote _, RequestVote _ -> Elections.ask(message);
            case AppendEntries append -> Replicating.appendEntries(append);
            case AppendReply reply -> Replicating.acknowledgeOwnLog(reply);
            case Heartbeat heartbeat -> Replicating.heartbeat(heartbeat);
            case ReadIndex question -> Reading.askForReadIndex(question);
            case ReadIndexReply reply -> Reading.answerReadIndex(reply);
            case TimeoutNow order -> Replicating.timeoutNow(order);
            case Removed removed -> Membership.notifyRemoved(removed);
            case PreVoteReply _, VoteReply _, HeartbeatReply _, InstallSnapshot _, SnapshotReply _ ->
                new Action("Answer", _ -> Outcome.disabled("nothing asked for this answer"));
        };
    }

    private static List<List<Action>> one(Action action) {
        return List.of(List.of(action));
    }
}
