package io.ringleader.lab.script;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.InvariantViolation;
import io.ringleader.raft.Message;
import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.Raft;
import io.ringleader.raft.RaftConfig;
import io.ringleader.raft.ReplicaStatus;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.raft.StepObserver;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One node under test: a real {@link Raft}, and an owner that carries out its {@link Effects}. The owner has a disk
 * that the test controls, and snapshot files. Its state machine is only the list of the applied entries. The test also
 * sets the time.
 */
public final class RaftNode {
    public final int id;
    public final TestDisk disk;
    private final RaftConfig config;
    private final int chunkBytes;
    private final long retainBytes;
    private final Random random;
    private final NodeEvents events;
    private final StepObserver observer;

    private Raft raft;
    private long nowNanos;
    private boolean diskIsAutomatic = true;
    private boolean chunksWait;
    private final ArrayDeque<InstallSnapshot> waitingChunks = new ArrayDeque<>();
    private final List<Entry> applied = new ArrayList<>();
    /** Snapshot files, whole and durable. */
    private final Map<SnapshotPoint, byte[]> files = new HashMap<>();
    /** The snapshot that the node is receiving. {@link #incomingBytes} has the part of its file that has arrived. */
    private SnapshotPoint incoming = SnapshotPoint.NONE;

    private final ByteArrayOutputStream incomingBytes = new ByteArrayOutputStream();

    /** @param configuration the first voters, {@link Configuration#NONE} for a learner */
    public RaftNode(int id, Configuration configuration, Settings settings, NodeEvents events, StepObserver observer) {
        this.id = id;
        this.disk = new TestDisk(new Created(id, configuration));
        this.config = settings.config();
        this.chunkBytes = settings.chunkBytes();
        this.retainBytes = settings.retainBytes();
        this.random = new PortableRandom(settings.seed() * 31 + id);
        this.events = events;
        this.observer = observer;
    }

    // ---- life

    /** Starts the node with the state on its disk. It has lost all other state. */
    public void start(long now) {
        nowNanos = now;
        applied.clear();
        if (disk.snapshot().index() > 0) {
            applied.addAll(SnapshotFile.decode(files.get(disk.snapshot())));
        }
        incoming = SnapshotPoint.NONE;
        raft = new Raft(stored(), config, random, now, observer);
    }

    /** The state that a restart would find on the disk. */
    public PersistentState stored() {
        Configuration configuration = disk.snapshot().index() > 0
                ? SnapshotFile.configuration(files.get(disk.snapshot()))
                : disk.created().configuration();
        return new PersistentState(id, disk.hardState(), disk.snapshot(), configuration, disk.entries());
    }

    public void crash(int writesThatMadeIt) {
        raft = null;
        waitingChunks.clear();
        disk.crash(writesThatMadeIt);
    }

    public boolean isUp() {
        return raft != null;
    }

    public Raft raft() {
        return raft;
    }

    public LogView log() {
        return new LogView(raft);
    }

    /** The point after which the log begins. While the node is down, its log is the log on its disk. */
    public SnapshotPoint base() {
        return isUp() ? raft.logBase() : disk.snapshot();
    }

    /** The entries after {@link #base}. */
    public List<Entry> entries() {
        return isUp() ? log().from(0) : disk.entries();
    }

    public boolean isLeader() {
        return isUp() && raft.isLeader();
    }

    public void diskIsAutomatic(boolean automatic) {
        diskIsAutomatic = automatic;
    }

    /** Whether chunks of snapshots are stored only when {@link #storeWaitingChunk} is called. */
    public void chunksWait(boolean wait) {
        chunksWait = wait;
    }

    // ---- events

    public void tick(long now) {
        nowNanos = now;
        raft.tick(now);
        pump();
    }

    public void receive(Message message, long now) {
        nowNanos = now;
        raft.receive(message, now);
        pump();
    }

    public boolean changeVoters(Configuration wanted, long now) {
        nowNanos = now;
        boolean begun = raft.changeVoters(wanted, now);
        pump();
        return begun;
    }

    /**
     * Called when another node has reported its replica. Returns whether this node is the leader and may make that
     * replica a voter.
     */
    public boolean report(ReplicaStatus other, boolean isWanted) {
        boolean mayVote = raft.replicaReported(other, isWanted);
        pump();
        return mayVote;
    }

    public Raft.Proposed propose(byte[] payload) {
        Raft.Proposed proposed = raft.propose(payload);
        pump();
        return proposed;
    }

    public void read(long readId, long now) {
        nowNanos = now;
        raft.read(readId, nowNanos);
        pump();
    }

    public boolean transfer(long target, long now) {
        boolean begun = raft.transferLeadership(target, now);
        pump();
        return begun;
    }

    /** Called when there is a new connection to another node. */
    public void reconnected(int voter) {
        raft.reconnected(voter);
        pump();
    }

    /** Takes a snapshot of all applied entries. */
    public void snapshot() {
        if (!applied.isEmpty() && raft.maySnapshot(appliedIndex())) {
            Entry last = applied.getLast();
            files.put(
                    new SnapshotPoint(last.index(), last.term()),
                    SnapshotFile.encode(raft.configurationAt(last.index()), applied));
            raft.snapshotTaken(last.index(), retainBytes);
            pump();
        }
    }

    /** Completes this many writes. */
    public void completeDisk(int writes) {
        disk.complete(writes, this::onDurable, this::release);
        pump();
    }

    // ---- carrying out effects

    /** Ends a burst of events, and carries out the {@link Effects}. Repeats this until there are no new effects. */
    public void pump() {
        for (int i = 0; i < 10_000 && isUp(); i++) {
            raft.flush(nowNanos);
            Effects effects = raft.takeEffects();
            if (effects.isEmpty() && (!diskIsAutomatic || disk.isIdle())) {
                return;
            }
            carryOut(effects);
            if (isUp()) {
                disk.complete(diskIsAutomatic ? Integer.MAX_VALUE : 0, this::onDurable, this::release);
            }
        }
        if (!isUp()) {
            return;
        }
        throw new InvariantViolation("Node " + id + " asks for effects without end.");
    }

    private void carryOut(Effects effects) {
        effects.roleChanges().forEach(change -> events.roleChanged(this, change));
        effects.refusals().forEach(refusal -> events.refused(this, refusal));
        for (Durable durable : effects.durables()) {
            events.written(this, durable);
            disk.write(durable);
        }
        for (Message message : effects.messages()) {
            if (message.waitsForDisk()) {
                disk.hold(message);
            } else if (message instanceof AppendEntries append) {
                release(disk.withPayloads(append));
            } else {
                release(message);
            }
        }
        if (effects.restore() != null) {
            applied.clear();
            applied.addAll(SnapshotFile.decode(files.get(effects.restore())));
            events.restored(this, effects.restore());
        }
        while (raft.lastApplied() < raft.commitIndex()) {
            apply(disk.withPayload(raft.entry(raft.lastApplied() + 1)));
            raft.applied(appliedIndex());
        }
        effects.reads().forEach(read -> events.readServed(this, read));
        effects.refusedReads().forEach(readId -> events.readRefused(this, readId));
        effects.chunksToSend().forEach(this::sendChunk);
        waitingChunks.addAll(effects.chunksToStore());
        while (!chunksWait && !waitingChunks.isEmpty()) {
            storeChunk(waitingChunks.poll());
        }
        if (effects.removed()) {
            raft = null;
            events.removed(this);
        }
    }

    private void onDurable(Durable durable) {
        raft.persisted(List.of(durable));
        events.durable(this, durable);
    }

    private void release(Message message) {
        if (message.to() == id) {
            events.sentToSelf(this, message);
            raft.receive(message, nowNanos);
        } else {
            events.sent(this, message);
        }
    }

    private void apply(Entry entry) {
        if (entry.index() != appliedIndex() + 1) {
            throw new InvariantViolation(
                    "Node " + id + " was given " + entry + " to apply after index " + appliedIndex() + ".");
        }
        applied.add(entry);
        events.applied(this, entry);
    }

    private void sendChunk(Effects.ChunkToSend chunk) {
        byte[] file = files.get(chunk.snapshot());
        int from = (int) Math.min(chunk.offset(), file.length);
        int to = Math.min(from + chunkBytes, file.length);
        byte[] data = Arrays.copyOfRange(file, from, to);
        release(new InstallSnapshot(
                id, chunk.to(), chunk.term(), chunk.snapshot(), chunk.offset(), data, to == file.length));
    }

    private void storeChunk(InstallSnapshot chunk) {
        if (!incoming.equals(chunk.snapshot())) {
            incoming = chunk.snapshot();
            incomingBytes.reset();
        }
        boolean fits = chunk.offset() == incomingBytes.size();
        if (fits) {
            incomingBytes.write(chunk.data(), 0, chunk.data().length);
        }
        if (fits && chunk.done()) {
            byte[] file = incomingBytes.toByteArray();
            files.put(incoming, file);
            incoming = SnapshotPoint.NONE;
            raft.snapshotLoaded(chunk.snapshot(), SnapshotFile.configuration(file));
        } else {
            raft.chunkStored(chunk.snapshot(), incomingBytes.size());
        }
    }

    /** Stores the oldest chunk that waits because of {@link #chunksWait(boolean)}, if there is one. */
    public void storeWaitingChunk() {
        if (!waitingChunks.isEmpty()) {
            storeChunk(waitingChunks.poll());
            pump();
        }
    }

    // ---- what a test may ask

    public long appliedIndex() {
        return applied.isEmpty() ? 0 : applied.getLast().index();
    }

    public List<Entry> applied() {
        return applied;
    }

    /**
     * Prepares the disk of a node that does not run: stores the term and the vote, a snapshot of some entries, and the
     * log after it.
     */
    public void onDisk(HardState hardState, List<Entry> snapshot, List<Entry> log) {
        disk.store(hardState);
        if (!snapshot.isEmpty()) {
            SnapshotPoint point = SnapshotFile.point(snapshot);
            files.put(point, SnapshotFile.encode(disk.created().configuration(), snapshot));
            disk.store(point);
        }
        log.forEach(disk::store);
    }

    /**
     * Converts text to entries. For example, {@code [1@1 2@1 3@4]} stands for the entries 1 and 2 of term 1, and entry
     * 3 of term 4. Entries with the same index and term have the same payload.
     */
    public static List<Entry> entries(String text) {
        List<Entry> made = new ArrayList<>();
        Matcher found = Pattern.compile("(\\d+)@(\\d+)").matcher(text);
        while (found.find()) {
            made.add(new Entry(
                    Long.parseLong(found.group(1)),
                    Long.parseLong(found.group(2)),
                    EntryType.COMMANDS,
                    payload(found.group())));
        }
        return made;
    }

    public static byte[] payload(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static String text(byte[] payload) {
        return new String(payload, StandardCharsets.UTF_8);
    }
}
