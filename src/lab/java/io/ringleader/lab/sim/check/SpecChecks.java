package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.NodeObserver;
import io.ringleader.lab.spec.TraceValidator;
import io.ringleader.raft.StepObserver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Compares every step of every replica of a cluster with the specification of Raft. Each group has a validator of its
 * own.
 */
public final class SpecChecks implements NodeObserver {
    private static final String ACTION = "action: ";
    /** The actions that must occur in a suite of runs. Actions that only send a message are not counted. */
    private static final List<String> ACTIONS = List.of(
            "AdvanceCommitIndex",
            "AnswerStale",
            "AskForMoreOfSnapshot",
            "AskRead",
            "BecomeLeader",
            "BeginTransfer",
            "Campaign",
            "CampaignAtOnce",
            "ClientRequest",
            "ConfirmRead",
            "CountPreVote",
            "CountVote",
            "Crash and Restart",
            "Create",
            "Drop",
            "EnterJoint",
            "Follow",
            "Forget",
            "GrantPreVote",
            "HandleAppendEntries",
            "HandleAppendReply",
            "HandleHeartbeat",
            "HandleHeartbeatReply",
            "HandleInstallSnapshot",
            "HandleReadIndex",
            "HandleReadIndexReply",
            "HandleRequestVote",
            "HandleSnapshotReply",
            "IgnoreDisruption",
            "InstallSnapshot",
            "LeaveJoint",
            "Persist",
            "RefusePreVote",
            "Remove",
            "ReportTerm",
            "Stage",
            "StepDown",
            "TakeSnapshot",
            "Timeout",
            "UpdateTerm");

    private final Map<Integer, TraceValidator> validators = new TreeMap<>();
    private Optional<SpecChecks> successor = Optional.empty();

    /** Returns the actions that must occur in a suite of runs. */
    public static List<String> expectedCoverage() {
        return ACTIONS.stream().map(action -> ACTION + action).toList();
    }

    /** Counts how often each action of the specification explained a step. */
    public void count(Coverage coverage) {
        successor.ifPresent(next -> next.count(coverage));
        validators
                .values()
                .forEach(validator ->
                        validator.timesTaken().forEach((action, times) -> coverage.saw(ACTION + action, times)));
    }

    @Override
    public NodeObserver afterRepartition() {
        successor = Optional.of(new SpecChecks());
        return successor.orElseThrow();
    }

    @Override
    public StepObserver of(int node, int partition) {
        return validators.computeIfAbsent(partition, id -> new TraceValidator());
    }
}
