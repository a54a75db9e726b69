package io.ringleader.driver;

import io.ringleader.raft.HardState;
import io.ringleader.raft.Message.ReadIndexReply;
import io.ringleader.raft.Raft;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Takes the commands of {@link Replica#submit} to the leader (thesis §6.2). It runs on the Raft thread.
 *
 * <p>The leader answers at once with the index and term of the new entry, and the follower takes the result from its
 * own state machine. So the follower learns the outcome even if the leader dies after its answer. A command is sent
 * again only if a leader has refused it, or its entry can never be committed. So it takes effect at most once.
 */
final class Forwarding {
    /** Limits the commands without an answer, so that they do not delay the replies to heartbeats for long. */
    private static final int WINDOW_BYTES = 1 << 20;

    private static final long PAUSE_AFTER_REFUSAL_NANOS = 20_000_000L;

    /** If the old leader lives, its answer may still be in flight when the new leader becomes known. */
    private static final long WAIT_FOR_OLD_LEADER_NANOS = 100_000_000L;

    /** No ReadIndex message has this number, so a reply with it confirms no read. */
    private static final long NO_READ = 0;

    private record Sent(Request request, long term) {}

    private final Raft raft;
    private final Requests requests;
    private final Consumer<Frame> network;
    private final LongPredicate isReachable;

    private final Queue<Request> held = new ArrayDeque<>();
    private final Map<Long, Sent> unanswered = new HashMap<>();
    private long nextId;
    private boolean wasRefused;
    private long pauseEndNanos;

    /** The newest term whose leader this replica has known, and since when. */
    private long leaderTerm;

    private long leaderKnownNanos;

    /** At the leader: the followers that wait for a commit, each with the index of its last command. */
    private final Map<Long, Long> awaitedIndexes = new HashMap<>();

    private long announcedIndex;

    /** @param firstId a random number, so that an answer from before a restart matches no command */
    Forwarding(
            Raft raft,
            Requests requests,
            Consumer<Frame> network,
            LongPredicate isReachable,
            long firstId,
            long nowNanos) {
        this.raft = raft;
        this.requests = requests;
        this.network = network;
        this.isReachable = isReachable;
        nextId = firstId;
        pauseEndNanos = nowNanos;
    }

    // ---- at the replica of the caller

    void submit(Request request) {
        request.hold();
        held.add(request);
    }

    private void retry(Request request) {
        submit(request);
        wasRefused = true;
    }

    /** Passes the held commands to the leader, if there is one. */
    void flush(long nowNanos) {
        held.removeIf(Request::hasEnded);
        giveUpOnOldLeaders(nowNanos);
        unanswered.values().removeIf(sent -> sent.request.hasEnded());
        if (wasRefused) {
            wasRefused = false;
            pauseEndNanos = nowNanos + PAUSE_AFTER_REFUSAL_NANOS;
        }
        if (held.isEmpty() || nowNanos - pauseEndNanos < 0) {
            return;
        }
        if (raft.isLeader()) {
            proposeHeld();
        } else if (isReachable.test(raft.leader())) {
            forwardHeld();
        }
    }

    /** The old leader may have replicated a command before it died, so the command must not go to the new leader. */
    private void giveUpOnOldLeaders(long nowNanos) {
        if (raft.leader() != HardState.NOBODY && raft.term() > leaderTerm) {
            leaderTerm = raft.term();
            leaderKnownNanos = nowNanos;
        }
        for (Sent sent : unanswered.values()) {
            if (sent.term < leaderTerm && nowNanos - leaderKnownNanos >= WAIT_FOR_OLD_LEADER_NANOS) {
                sent.request.fail(RequestException.unknown("the old leader has not answered"));
            }
        }
    }

    private void proposeHeld() {
        while (!held.isEmpty() && !wasRefused) {
            Request request = held.remove();
            if (request.release()) {
                requests.propose(request, refusal -> retry(request));
            }
        }
    }

    private void forwardHeld() {
        long bytes = unanswered.values().stream()
                .filter(sent -> sent.term == raft.term()) // an earlier leader may never answer
                .mapToLong(sent -> Request.memoryBytes(sent.request.bytes))
                .sum();
        while (!held.isEmpty() && bytes < WINDOW_BYTES) {
            Request request = held.remove();
            if (request.release()) {
                long id = nextId++;
                unanswered.put(id, new Sent(request, raft.term()));
                network.accept(new Frame.Forward(raft.id(), raft.leader(), id, request.bytes));
                bytes += Request.memoryBytes(request.bytes);
            }
        }
    }

    void onReply(Frame.ForwardReply reply) {
        Sent sent = unanswered.remove(reply.id());
        if (sent == null) {
            return; // the request has ended, or this replica has restarted
        }
        if (reply.isRefusal()) {
            retry(sent.request);
        } else {
            Requests.Position position = new Requests.Position(reply.index(), reply.term());
            requests.follow(position, sent.request, refusal -> retry(sent.request));
        }
    }

    // ---- at the leader

    void onForward(Frame.Forward forward) {
        if (raft.propose(forward.command()) == Raft.Proposed.ACCEPTED) {
            network.accept(forward.accepted(raft.lastIndex(), raft.term()));
            awaitedIndexes.put(forward.from(), raft.lastIndex());
        } else {
            network.accept(forward.refused());
        }
    }

    /**
     * Sends a new commit index to the followers that wait, as Raft does for their reads. Otherwise each command in an
     * idle group would wait for the next heartbeat.
     */
    void announceCommit() {
        if (!raft.isLeader()) {
            awaitedIndexes.clear();
        } else if (raft.commitIndex() > announcedIndex) {
            announcedIndex = raft.commitIndex();
            for (long follower : awaitedIndexes.keySet()) {
                network.accept(new Frame.OfRaft(
                        new ReadIndexReply(raft.id(), follower, raft.term(), NO_READ, announcedIndex)));
            }
            awaitedIndexes.values().removeIf(index -> index <= announcedIndex);
        }
    }
}
