package io.ringleader.raft;

import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.Message.SnapshotReply;
import java.util.HashSet;
import java.util.Set;

/**
 * InstallSnapshot (§7, Figure 13). The leader sends a snapshot in chunks. With each reply, the follower says where the
 * next chunk must begin. So a transfer continues after a lost chunk. It also continues after a new connection, unless
 * the leader has taken a newer snapshot. If the follower restarts, the transfer begins again.
 *
 * <p>A late reply does not show that a chunk is lost, because a slow link may need many seconds for one chunk. Copies
 * of the chunk would make the link even slower. So the leader first begins a round of heartbeats, which queue up behind
 * the chunk. It sends the chunk again only if the follower answers that round, but not the chunk.
 */
final class SnapshotTransfer {
    /** On a slow link, the replies of a follower pause for this many election timeouts while chunks are in flight. */
    private static final int PAUSE_TIMEOUTS = 20;

    private final RaftState state;
    private final Heartbeats heartbeats;

    SnapshotTransfer(RaftState state, Heartbeats heartbeats) {
        this.state = state;
        this.heartbeats = heartbeats;
    }

    // ---- leader

    void startSending(Progress follower, long nowNanos) {
        follower.becomeSnapshot(state.log.snapshot(), nowNanos);
        requestChunk(follower);
    }

    /** Called at every {@link Raft#flush}. Sends a chunk again if the chunk or its reply is lost. */
    void continueSending(Progress follower, long nowNanos) {
        if (follower.readRound < follower.roundAfterChunk()) {
            // The chunk may still be in flight. When it arrives, the follower gets a whole timeout to store it.
            follower.awaitRound(follower.roundAfterChunk(), nowNanos);
        } else if (follower.silentFor(state.config.electionTimeoutMinNanos(), nowNanos)) {
            if (follower.roundAfterChunk() == Progress.NO_ROUND) {
                follower.awaitRound(heartbeats.wantRound(), nowNanos);
            } else {
                follower.awaitChunk(follower.snapshotOffset(), nowNanos);
                requestChunk(follower);
            }
        }
    }

    void onReply(SnapshotReply reply, long nowNanos) {
        Progress follower = state.progressOf(reply.from());
        if (reply.installed()) {
            // The follower has all entries of this snapshot, even if the leader is sending a newer snapshot by now.
            follower.acknowledged(Math.min(reply.snapshot().index(), state.log.lastIndex()), nowNanos);
            if (follower.state() == Progress.State.SNAPSHOT) {
                if (state.log.covers(follower.matchIndex())) {
                    follower.becomeReplicate();
                } else {
                    startSending(follower, nowNanos);
                }
            }
        } else if (follower.state() == Progress.State.SNAPSHOT
                && follower.snapshot().equals(reply.snapshot())
                && reply.nextOffset() != follower.snapshotOffset()) {
            // Suppose the leader sent chunk 4 twice, and two replies ask for chunk 5. The leader ignores the second
            // reply. Otherwise it would send all later chunks twice (RFC 1123 §4.2.3.1).
            follower.awaitChunk(reply.nextOffset(), nowNanos);
            requestChunk(follower);
        }
    }

    private void requestChunk(Progress follower) {
        state.effects().sendChunk(follower.server, state.term(), follower.snapshot(), follower.snapshotOffset());
    }

    /** Returns the snapshots that this leader is sending to followers that have responded lately. */
    Set<SnapshotPoint> sending(long nowNanos) {
        Set<SnapshotPoint> sending = new HashSet<>();
        for (Progress follower : state.progress) {
            if (follower.state() == Progress.State.SNAPSHOT
                    && follower.hasResponded(PAUSE_TIMEOUTS * state.config.electionTimeoutMaxNanos(), nowNanos)) {
                sending.add(follower.snapshot());
            }
        }
        return sending;
    }

    // ---- follower

    /** InstallSnapshot RPC, receiver implementation (Figure 13). {@code Raft.adoptTerm} has checked the term. */
    void onInstallSnapshot(InstallSnapshot chunk) {
        if (chunk.snapshot().index() <= state.commitIndex()) {
            reply(chunk.snapshot(), 0, true);
        } else {
            state.caughtUpAt(chunk.snapshot().index());
            state.effects().storeChunk(chunk);
        }
    }

    /**
     * Called when the chunk was written to the file, or was refused because it does not begin where the file ends
     * (steps 2-4 of Figure 13).
     */
    void onChunkStored(SnapshotPoint snapshot, long nextOffset) {
        reply(snapshot, nextOffset, false);
    }

    /**
     * Called when the whole file is durable and loaded (steps 5-8 of Figure 13). All entries in the snapshot are
     * committed, so the snapshot is valid even if the term has changed since the leader sent it.
     */
    void onSnapshotLoaded(SnapshotPoint snapshot, Configuration configuration) {
        // Suppose this node has become the leader since the first chunk arrived. Then its own log contains every
        // committed entry (Leader Completeness, §5.4), and it does not need the snapshot.
        if (snapshot.index() > state.commitIndex() && !state.isLeader()) {
            state.log.install(snapshot, configuration);
            state.commitSnapshot(snapshot);
            if (!state.isVoter() && state.role() != Role.FOLLOWER) {
                state.become(Role.FOLLOWER, HardState.NOBODY, "does not vote as of the snapshot");
            }
        }
        reply(snapshot, 0, true);
    }

    private void reply(SnapshotPoint snapshot, long nextOffset, boolean installed) {
        if (!state.isLeader() && state.leader() != HardState.NOBODY) {
            state.send(new SnapshotReply(state.self, state.leader(), state.term(), snapshot, nextOffset, installed));
        }
    }
}
