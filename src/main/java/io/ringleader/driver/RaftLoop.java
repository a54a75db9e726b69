package io.ringleader.driver;

import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.HardState;
import io.ringleader.raft.LogRecords;
import io.ringleader.raft.Message;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The owner of a {@link Raft}: it passes events to the Raft, and carries out the effects, all on the Raft thread. */
final class RaftLoop implements Transport.Receiver, Closeable {
    private static final System.Logger LOG = System.getLogger(RaftLoop.class.getName());
    private static final int MAILBOX_BYTES = 16 << 20;

    final Mailbox<Task> raftThread = new Mailbox<>(MAILBOX_BYTES);
    final Mailbox<Task> applyThread = new Mailbox<>(MAILBOX_BYTES);
    final Requests requests;
    final Forwarding forwarding;
    final Voters voters;

    private final Created created;
    private final LogFile log;
    private final Transport transport;
    private final Raft raft;
    private final Snapshots snapshots;
    private final Ticks ticks;
    private boolean isRemoved;
    private volatile Replica.Status published;

    /** The first start and a restart are the same, once the log has its first record. */
    RaftLoop(Path directory, Created created, StateMachine machine, Transport transport, Settings settings)
            throws IOException {
        this.created = created;
        this.transport = transport;
        SecureRandom random = new SecureRandom();
        log = new LogFile(directory, random);
        SnapshotFiles files = new SnapshotFiles(directory);
        if (!log.exists() && !files.isEmpty()) {
            throw new IOException(
                    directory + " has a snapshot, but its log is missing. Replace this replica by a new one.");
        }
        List<Durable> records = log.exists() ? log.read() : List.of(created);
        if (records.isEmpty() || !records.get(0).equals(created)) {
            throw new IOException(directory + " does not belong to " + created
                    + ". Give each replica its own directory, and the same Created at each start.");
        }
        PersistentState stored = PersistentState.recover(records, snapshot -> files.load(snapshot.index(), machine));
        raft = new Raft(stored, settings.raft(), new Random(), System.nanoTime());
        requests = new Requests(raft, machine, applyThread);
        forwarding = new Forwarding(
                raft, requests, transport::send, transport::canForwardTo, random.nextLong(), System.nanoTime());
        voters = new Voters(raft, transport::send, System.nanoTime());
        snapshots = new Snapshots(raft, files, machine, settings.snapshotLogBytes(), raftThread, applyThread);
        ticks = new Ticks(raft, settings.raft(), System.nanoTime());
        publishStatus();
        log.replace(LogRecords.compact(records)); // last, because the file stays open
    }

    @Override
    public void close() throws IOException {
        log.close();
    }

    @Override
    public void onFrame(Frame frame, int bytes) {
        Task task = () -> receive(frame);
        if (frame instanceof Frame.Forward forward) {
            if (applyThread.isFull() || !raftThread.offer(task, bytes)) {
                transport.send(forward.refused());
            }
        } else if (frame instanceof Frame.ForwardReply) {
            raftThread.add(task, bytes); // at most one for each command that this replica has forwarded
        } else {
            raftThread.offer(task, bytes); // if the mailbox is full, the sender repeats the frame
        }
    }

    @Override
    public void onConnected(long replica) {
        raftThread.offer(() -> raft.reconnected(replica), 0);
    }

    private void receive(Frame frame) {
        switch (frame) {
            case Frame.OfRaft ofRaft -> raft.receive(ofRaft.message(), System.nanoTime());
            case Frame.Probe probe -> transport.send(new Frame.Status(probe.from(), raft.status()));
            case Frame.Status report -> voters.onStatus(report.status());
            case Frame.Forward forward -> forwarding.onForward(forward);
            case Frame.ForwardReply reply -> forwarding.onReply(reply);
        }
    }

    /** Runs all tasks that wait, so that they share one write to the disk (group commit). */
    void runBurst() throws IOException {
        for (Task task : raftThread.takeAll(Ticks.INTERVAL_MILLIS)) {
            task.run();
        }
        ticks.tick(System.nanoTime());
        publishStatus();
        voters.poll(System.nanoTime());
        forwarding.announceCommit();
        forwarding.flush(System.nanoTime());
        requests.flushReads(System.nanoTime());
        Effects effects;
        do {
            raft.flush(System.nanoTime());
            effects = raft.takeEffects();
            carryOut(effects);
        } while (!effects.isEmpty() && !isRemoved);
        snapshots.takeIfDue(System.nanoTime());
        requests.dropLostProposals();
    }

    /** Call this before requests complete, so that the status is never older than a result that the program has seen. */
    private void publishStatus() {
        published = new Replica.Status(
                raft.term(),
                raft.leader(),
                raft.configuration().servers(),
                raft.snapshot().index(),
                requests.appliedIndex(),
                raft.commitIndex(),
                raft.lastIndex());
    }

    /** Any thread may call this method. */
    Replica.Status status(boolean isRunning) {
        long applied = requests.appliedIndex(); // first, so that it is not above the commit index
        Replica.Status last = published;
        long leader = isRunning ? last.leader() : HardState.NOBODY;
        return new Replica.Status(
                last.term(),
                leader,
                last.voters(),
                last.snapshotIndex(),
                applied,
                last.commitIndex(),
                last.lastIndex());
    }

    boolean isRemoved() {
        return isRemoved;
    }

    private void carryOut(Effects effects) throws IOException {
        publishStatus();
        effects.messages().stream().filter(m -> !m.waitsForDisk()).forEach(this::send);
        persist(effects.durables()); // returns when they are on disk
        effects.messages().stream().filter(Message::waitsForDisk).forEach(this::send);
        if (effects.restore() != null) {
            snapshots.restore(effects.restore());
        }
        requests.onEffects(effects);
        requests.passCommitted();
        for (Effects.ChunkToSend chunk : effects.chunksToSend()) {
            snapshots.send(chunk, transport::send);
        }
        for (Message.InstallSnapshot chunk : effects.chunksToStore()) {
            snapshots.store(chunk);
        }
        for (Effects.RoleChange change : effects.roleChanges()) {
            LOG.log(System.Logger.Level.INFO, "Replica " + raft.id() + " is " + change.role() + ": " + change.reason());
        }
        if (effects.removed()) {
            log.append(List.of(new Deleted()));
            isRemoved = true;
            voters.onRemoved();
        }
    }

    private void send(Message message) {
        if (message.to() == raft.id()) {
            raftThread.add(() -> raft.receive(message, System.nanoTime()), 0);
        } else {
            transport.send(new Frame.OfRaft(message));
        }
    }

    /** After a new snapshot, writes the log again without the entries that the snapshot contains (§7). */
    private void persist(List<Durable> records) throws IOException {
        if (records.stream().anyMatch(SnapshotPoint.class::isInstance)) {
            List<Durable> needed =
                    new ArrayList<>(List.of(created, new HardState(raft.term(), raft.votedFor()), raft.snapshot()));
            for (long index = raft.snapshot().index() + 1; index <= raft.lastIndex(); index++) {
                needed.add(raft.entry(index));
            }
            log.replace(needed);
            snapshots.onLogged(raft.snapshot());
        } else if (!records.isEmpty()) {
            log.append(records);
        }
    }
}
