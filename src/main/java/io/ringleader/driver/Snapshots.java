package io.ringleader.driver;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.Progress;
import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Takes, sends and receives snapshots (§7). It runs on the Raft thread, and leaves slow work to the apply thread. */
final class Snapshots {
    private static final System.Logger LOG = System.getLogger(Snapshots.class.getName());

    /** While a follower receives a snapshot, the next snapshot waits until the log is this many times as long. */
    private static final int DELAY_FACTOR = 4;

    private static final int CHUNK_MIN_BYTES = 1 << 20;
    private static final int CHUNK_MAX_BYTES = Frame.MAX_BYTES / 2;

    /** Two leaders may have different files for one snapshot, so a new term begins a new transfer. */
    private record Transfer(long term, SnapshotPoint snapshot) {}

    private final Raft raft;
    private final SnapshotFiles files;
    private final StateMachine machine;
    private final long logBytes;
    private final Mailbox<Task> raftThread;
    private final Mailbox<Task> applyThread;

    private long lastFileBytes;
    private boolean isSaving;

    private Transfer incoming;
    private long incomingBytes;
    private boolean isCheckingIncoming;

    Snapshots(
            Raft raft,
            SnapshotFiles files,
            StateMachine machine,
            long logBytes,
            Mailbox<Task> raftThread,
            Mailbox<Task> applyThread)
            throws IOException {
        this.raft = raft;
        this.files = files;
        this.machine = machine;
        this.logBytes = logBytes;
        this.raftThread = raftThread;
        this.applyThread = applyThread;
        lastFileBytes = files.sizeBytes(raft.snapshot().index());
    }

    void takeIfDue(long nowNanos) {
        long index = raft.lastApplied();
        long dueBytes = dueBytes();
        if (isSaving
                || raft.logBytesAfterSnapshot() < dueBytes
                || index <= raft.snapshot().index()) {
            return;
        }
        boolean waitsForFollower =
                !raft.snapshotsBeingSent(nowNanos).isEmpty() && raft.logBytesAfterSnapshot() < DELAY_FACTOR * dueBytes;
        if (waitsForFollower || !raft.maySnapshot(index)) {
            return;
        }
        isSaving = true;
        Configuration configuration = raft.configurationAt(index);
        Task saved = () -> {
            isSaving = false;
            if (index > raft.snapshot().index()) { // otherwise the leader has sent a newer snapshot meanwhile
                raft.snapshotTaken(index, Math.clamp(neededBytes(index), logBytes / 4, DELAY_FACTOR * dueBytes));
            }
        };
        applyThread.add(
                () -> {
                    files.save(index, configuration, machine);
                    raftThread.add(saved, 0);
                },
                0);
    }

    /** Returns the length of the log at which a snapshot is due. */
    private long dueBytes() {
        return Math.max(logBytes, lastFileBytes / 2);
    }

    /**
     * Returns the size of the entries up to the index that the slowest follower lacks. Suppose a follower has just installed the
     * previous snapshot: without the entries since then, it would need another.
     */
    private long neededBytes(long index) {
        long matchIndex = raft.followers().stream()
                .filter(follower -> follower.sync() == Progress.State.REPLICATE)
                .mapToLong(follower -> raft.matchIndex(follower.server()))
                .filter(match -> match >= raft.logBase().index())
                .min()
                .orElse(index);
        return LongStream.rangeClosed(matchIndex + 1, index)
                .map(each -> raft.entry(each).sizeBytes())
                .sum();
    }

    /** Call this when the log on disk names a new snapshot. The apply thread first loads the files that it needs. */
    void onLogged(SnapshotPoint snapshot) throws IOException {
        lastFileBytes = files.sizeBytes(snapshot.index());
        applyThread.add(() -> files.deleteBefore(snapshot.index()), 0);
    }

    void restore(SnapshotPoint snapshot) {
        applyThread.add(() -> files.load(snapshot.index(), machine), 0);
        LOG.log(System.Logger.Level.INFO, "Replica " + raft.id() + " has installed the snapshot " + snapshot);
    }

    void send(Effects.ChunkToSend wanted, Consumer<Frame> network) throws IOException {
        if (wanted.snapshot().equals(raft.snapshot())) {
            files.readChunk(wanted.snapshot().index(), wanted.offset(), chunkBytes(wanted.offset()))
                    .map(chunk -> new Frame.OfRaft(wanted.message(raft.id(), chunk.data(), chunk.isLast())))
                    .ifPresent(network);
        } else {
            raft.reconnected(wanted.to()); // this snapshot is gone, so begin again with the newest one
        }
    }

    /**
     * A transfer has one chunk in flight, and must end before the next snapshot. So once that snapshot is due, the transfer
     * must have sent twice as much as clients have written since then.
     */
    private int chunkBytes(long offset) {
        long overdueBytes = raft.logBytesAfterSnapshot() - dueBytes();
        return Math.clamp(2 * overdueBytes - offset, CHUNK_MIN_BYTES, CHUNK_MAX_BYTES);
    }

    /** Steps 2 to 5 of Figure 13. */
    void store(InstallSnapshot chunk) throws IOException {
        if (isCheckingIncoming) {
            return; // the leader repeats the last chunk until it gets a reply
        }
        Transfer transfer = new Transfer(chunk.term(), chunk.snapshot());
        if (!transfer.equals(incoming)) {
            incoming = transfer;
            incomingBytes = 0;
            files.beginIncoming();
        }
        if (chunk.offset() == incomingBytes) {
            files.appendIncoming(chunk.data());
            incomingBytes += chunk.data().length;
            if (chunk.done()) {
                check(chunk.snapshot());
                return;
            }
        }
        raft.chunkStored(chunk.snapshot(), incomingBytes);
    }

    private void check(SnapshotPoint snapshot) {
        isCheckingIncoming = true;
        applyThread.add(
                () -> {
                    Optional<Configuration> configuration = files.acceptIncoming(snapshot.index());
                    raftThread.add(() -> onChecked(snapshot, configuration), 0);
                },
                0);
    }

    private void onChecked(SnapshotPoint snapshot, Optional<Configuration> configuration) {
        isCheckingIncoming = false;
        incoming = null;
        if (configuration.isPresent()) {
            raft.snapshotLoaded(snapshot, configuration.get());
        } else {
            LOG.log(System.Logger.Level.WARNING, "Replica " + raft.id() + " has received a damaged snapshot.");
            raft.chunkStored(snapshot, 0);
        }
    }
}
