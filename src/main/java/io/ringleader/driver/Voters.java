package io.ringleader.driver;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Raft;
import io.ringleader.raft.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Drives a change of the voters (§6), and lets a replica find out that it was removed. It runs on the Raft thread. */
final class Voters {
    private static final long POLL_NANOS = 100_000_000L;

    /** Limits the memory of a program that keeps repeating a change while a new replica is down. */
    private static final int CALLS_MAX = 1_000;

    /** @param unchecked the new replicas that have not reported to this leader yet */
    private record Change(Configuration wanted, long term, Set<Long> unchecked, Queue<CompletableFuture<Void>> calls) {}

    private final Raft raft;
    private final Consumer<Frame> network;
    private Change change;
    private long polledNanos;

    Voters(Raft raft, Consumer<Frame> network, long nowNanos) {
        this.raft = raft;
        this.network = network;
        polledNanos = nowNanos;
    }

    void change(List<Long> voters, CompletableFuture<Void> done) {
        if (!raft.isLeader()) {
            done.completeExceptionally(RequestException.notLeader(raft.leader()));
            return;
        }
        Configuration wanted = new Configuration(raft.configuration().version() + 1, voters);
        // Suppose each repeated call began the probes again: a change would never get past them.
        boolean isRepeated =
                change != null && leadsChange() && change.wanted.voters().equals(wanted.voters());
        if (!isRepeated) {
            fail(RequestException.unknown("another change of the voters has begun"));
            Set<Long> unchecked = new HashSet<>(voters);
            unchecked.removeAll(raft.configuration().servers());
            change = new Change(wanted, raft.term(), unchecked, new ArrayDeque<>());
        }
        change.calls.add(done);
        if (change.calls.size() > CALLS_MAX) {
            change.calls.remove().completeExceptionally(RequestException.unknown("later calls wait for this change"));
        }
    }

    void onStatus(ReplicaStatus status) {
        boolean mayVote = raft.replicaReported(status, true);
        if (change != null && leadsChange() && change.unchecked.remove(status.server()) && !mayVote) {
            fail(new IllegalArgumentException("Replica " + status.server()
                    + " has been a voter before. Start a replica with Created.learner and a new id."));
        }
    }

    void poll(long nowNanos) {
        if (nowNanos - polledNanos < POLL_NANOS) {
            return;
        }
        polledNanos = nowNanos;
        if (raft.isVoter() && raft.leader() == HardState.NOBODY) {
            // Suppose this replica was removed while it was down. Another replica then tells it so.
            raft.configuration().servers().stream()
                    .filter(server -> server != raft.id())
                    .forEach(server -> network.accept(new Frame.Status(server, raft.status())));
        }
        if (change != null) {
            continueChange(nowNanos);
        }
    }

    private void continueChange(long nowNanos) {
        Configuration newest = raft.configuration();
        boolean isInLog = newest.lastVoters().equals(change.wanted.voters());
        if (leadsChange()) {
            change.unchecked.forEach(server -> network.accept(new Frame.Probe(raft.id(), server)));
            if (change.unchecked.isEmpty() && !raft.changeVoters(change.wanted, nowNanos)) {
                fail(RequestException.tryAgain("the leader has removed one of these replicas"));
                return;
            }
        } else if (!isInLog) {
            fail(RequestException.unknown("this replica has lost its leadership. Repeat the change at the leader"));
            return;
        }
        if (isInLog && !newest.isJoint() && newest.equals(raft.configurationAt(raft.commitIndex()))) {
            change.calls.forEach(call -> call.complete(null));
            change = null;
        }
    }

    private boolean leadsChange() {
        return raft.isLeader() && raft.term() == change.term;
    }

    /** A replica is removed only when the configuration without it is committed, so its own change has ended. */
    void onRemoved() {
        if (change != null && raft.configuration().lastVoters().equals(change.wanted.voters())) {
            change.calls.forEach(call -> call.complete(null));
        }
    }

    void fail(RuntimeException reason) {
        if (change != null) {
            change.calls.forEach(call -> call.completeExceptionally(reason));
            change = null;
        }
    }
}
