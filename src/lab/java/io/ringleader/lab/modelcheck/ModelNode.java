package io.ringleader.lab.modelcheck;

import io.ringleader.lab.modelcheck.Facts.Life;
import io.ringleader.lab.script.Settings;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.Message;
import io.ringleader.raft.Message.HeartbeatReply;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.Message.ReadIndexReply;
import io.ringleader.raft.Message.RequestVote;
import io.ringleader.raft.Message.TimeoutNow;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.Raft;
import io.ringleader.raft.RaftConfig;
import io.ringleader.raft.ReplicaStatus;
import io.ringleader.raft.Role;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.raft.StepObserver;
import io.ringleader.raft.TermReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * One real {@link Raft} with a disk. Its clock advances only at events that need time, in units of a heartbeat
 * interval.
 */
final class ModelNode {
    private static final int ELECTION_MIN = 2;
    private static final int ELECTION_MAX = 3;
    private static final RaftConfig CONFIG = config(1 << 10);
    /** Each entry is larger than this limit, so the leader sends it alone. */
    private static final RaftConfig SINGLE_ENTRIES = config(1);
    /**
     * Matches the time of the next election in the text of a state. {@link #describe} removes this time, because the
     * checker decides when a timer expires.
     */
    private static final Pattern TIMER = Pattern.compile(", timeout in \\d+( \\(delayed\\))?");

    /** The result of an input. The report is null unless the input asks for it. */
    record Output(List<Message> sent, List<Effects.Read> reads, TermReport report) {}

    /** A read, and a report that another node has made after its arrival. */
    record ReportedRead(int readId, TermReport report) {}

    /**
     * The change of voters that the owner of a leader asks for.
     *
     * @param newcomers the status of each server that becomes a voter
     */
    record Change(Configuration wanted, List<ReplicaStatus> newcomers) {}

    /** Writes that become durable together, and the messages that wait for them. */
    private record Batch(List<Durable> writes, List<Message> held) {}

    private final int id;
    private final Bounds bounds;
    private final Fault fault;
    private final ArrayDeque<Batch> waiting = new ArrayDeque<>();
    /** Complete snapshots, with the voters at that point. */
    private final Map<SnapshotPoint, Configuration> files = new HashMap<>();

    private StableStorage disk;
    private Life life = Life.DOWN;
    private Raft raft;
    private long now;
    private List<Message> sent = new ArrayList<>();
    private List<Effects.Read> reads = new ArrayList<>();

    ModelNode(int id, Bounds bounds, Fault fault, StableStorage disk, boolean up) {
        this.id = id;
        this.bounds = bounds;
        this.fault = fault;
        this.disk = disk;
        if (up) {
            start();
        }
    }

    private static RaftConfig config(int maxAppendBytes) {
        return new Settings()
                .heartbeat(1)
                .electionTimeout(ELECTION_MIN, ELECTION_MAX)
                .maxAppendBytes(maxAppendBytes)
                .maxInflight(2, 1 << 10)
                .config();
    }

    private void start() {
        files.put(disk.snapshot(), disk.configuration());
        PersistentState stored =
                new PersistentState(id, disk.hardState(), disk.snapshot(), disk.configuration(), disk.entries());
        RaftConfig config = bounds.sendsSingleEntries() ? SINGLE_ENTRIES : CONFIG;
        raft = new Raft(stored, config, new Longest(), now, StepObserver.NONE);
        life = Life.UP;
    }

    /**
     * Makes each election timeout as long as possible, so that a node forgets its leader before it starts an election.
     */
    private static final class Longest implements RandomGenerator {
        @Override
        public long nextLong() {
            return Long.MAX_VALUE;
        }

        @Override
        public long nextLong(long bound) {
            return bound - 1;
        }
    }

    /**
     * @param subject the object that the argument of the input stands for: a message, a {@link Change}, a {@link
     *     ReplicaStatus}, a {@link ReportedRead}; null for other inputs
     */
    Output take(int input, Object subject) {
        int argument = Input.argument(input);
        TermReport report = null;
        switch (Input.of(input)) {
            case RECEIVE -> receive((Message) subject);
            case TIMEOUT -> pass(ELECTION_MAX, true);
            case QUIET -> pass(ELECTION_MIN, false);
            case CAMPAIGN -> raft.receive(new TimeoutNow(argument, id, raft.term()), now);
            case TICK -> pass(1, true);
            case SILENCE -> pass(ELECTION_MIN + 1, true);
            case PROPOSE -> raft.propose(new byte[] {(byte) raft.term()});
            case READ -> raft.read(argument, now);
            case REPORT -> report = raft.reportTerm(argument);
            case REPORTED_READ -> read((ReportedRead) subject);
            case TRANSFER -> raft.transferLeadership(argument, now);
            case SNAPSHOT -> takeSnapshot();
            case RECONNECT -> raft.reconnected(argument);
            case CHANGE -> change((Change) subject);
            case MEET -> raft.replicaReported((ReplicaStatus) subject, true);
            case PERSIST -> persist();
            case CRASH -> crash(argument);
            case RESTART -> start();
            case LOSE -> end(Life.LOST);
        }
        if (raft != null) {
            pump();
        }
        Output output = new Output(sent, reads, report);
        sent = new ArrayList<>();
        reads = new ArrayList<>();
        return output;
    }

    private void read(ReportedRead read) {
        if (raft.read(read.readId(), read.report(), now)) {
            reads.add(new Effects.Read(read.readId(), raft.lastApplied()));
        }
    }

    private void receive(Message message) {
        boolean isStranger =
                message instanceof RequestVote && !raft.configuration().names(message.from());
        if (fault != Fault.CANDIDATES_MUST_BE_KNOWN || !isStranger) {
            raft.receive(asDelivered(message), now);
        }
    }

    private Message asDelivered(Message message) {
        if (fault == Fault.READS_ARE_CONFIRMED_BY_OLD_ROUNDS && message instanceof HeartbeatReply reply) {
            return new HeartbeatReply(reply.from(), reply.to(), reply.term(), reply.readRound() + 1);
        } else if (fault == Fault.ANSWERS_HOLD_FOR_LATER_READS && message instanceof ReadIndexReply reply) {
            return new ReadIndexReply(reply.from(), reply.to(), reply.term(), reply.ask() + 1, reply.readIndex());
        }
        return message;
    }

    private void pass(int time, boolean noticed) {
        now += time;
        if (noticed) {
            raft.tick(now);
        }
        if (raft.role() == Role.CANDIDATE) {
            // Late votes only let the winner step down later. The checker already lets a leader stay for any time, so
            // it need not tell candidates apart by how long they have waited.
            raft.paused(time, now);
        }
    }

    private void takeSnapshot() {
        SnapshotPoint point = new SnapshotPoint(
                raft.commitIndex(), raft.entry(raft.commitIndex()).term());
        files.put(point, raft.configurationAt(point.index()));
        raft.snapshotTaken(point.index(), 0);
    }

    private void change(Change change) {
        boolean allMayVote = true;
        for (ReplicaStatus newcomer : change.newcomers()) {
            allMayVote &= raft.replicaReported(newcomer, true);
        }
        if (allMayVote) {
            raft.changeVoters(change.wanted(), now);
        }
    }

    /** Removes the server for good. */
    private void end(Life how) {
        life = how;
        raft = null;
        waiting.clear();
        disk = StableStorage.created(Configuration.NONE);
    }

    private void crash(int writesThatMadeIt) {
        int left = writesThatMadeIt;
        for (Batch batch : waiting) {
            for (Durable durable : batch.writes()) {
                if (left-- > 0) {
                    disk = disk.with(durable, files, fault);
                }
            }
        }
        waiting.clear();
        raft = null;
        life = Life.DOWN;
        if (fault == Fault.CRASHES_LOSE_DURABLE_ENTRIES) {
            disk = disk.withoutLastEntry();
        }
    }

    private void persist() {
        Batch batch = waiting.poll();
        for (Durable durable : batch.writes()) {
            disk = disk.with(durable, files, fault);
        }
        batch.held().forEach(this::release);
    }

    /** Executes effects until none are left. */
    private void pump() {
        while (true) {
            raft.flush(now);
            Effects effects = raft.takeEffects();
            if (effects.isEmpty()) {
                return;
            }
            carryOut(effects);
            if (effects.removed()) {
                end(Life.REMOVED);
                return;
            }
            while (!bounds.diskIsSlow() && !waiting.isEmpty()) {
                persist();
            }
        }
    }

    private void carryOut(Effects effects) {
        List<Message> held = new ArrayList<>();
        boolean mayWait =
                fault != Fault.PROMISES_DO_NOT_WAIT && (!effects.durables().isEmpty() || !waiting.isEmpty());
        for (Message message : effects.messages()) {
            if (message.waitsForDisk() && mayWait) {
                held.add(message);
            }
        }
        if (!effects.durables().isEmpty() || !held.isEmpty()) {
            waiting.add(new Batch(effects.durables(), held));
        }
        for (Message message : effects.messages()) {
            if (!message.waitsForDisk() || !mayWait) {
                release(message);
            }
        }
        reads.addAll(effects.reads());
        for (Effects.ChunkToSend chunk : effects.chunksToSend()) {
            release(new InstallSnapshot(
                    id,
                    chunk.to(),
                    chunk.term(),
                    chunk.snapshot(),
                    chunk.offset(),
                    files.get(chunk.snapshot()).encode(),
                    true));
        }
        for (InstallSnapshot chunk : effects.chunksToStore()) {
            Configuration configuration = Configuration.decode(chunk.data(), 0, chunk.data().length);
            files.put(chunk.snapshot(), configuration);
            raft.snapshotLoaded(chunk.snapshot(), configuration);
        }
    }

    private void release(Message message) {
        if (message.to() == id) {
            raft.receive(message, now);
        } else {
            sent.add(message);
        }
    }

    /** Two nodes with the same text behave the same from now on. */
    String describe() {
        String memory = raft == null
                ? life.toString()
                : TIMER.matcher(raft.describe(now)).replaceFirst("");
        return id + ": " + memory + " | disk: " + disk + " | waiting: " + waiting;
    }

    Facts facts() {
        int writes = waiting.stream().mapToInt(batch -> batch.writes().size()).sum();
        if (raft == null) {
            return new Facts(
                    life,
                    disk.hardState().term(),
                    Role.FOLLOWER,
                    null,
                    0,
                    disk.snapshot(),
                    disk.snapshot(),
                    disk.entries(),
                    Facts.configurations(disk.snapshot(), disk.configuration(), disk.entries()),
                    disk,
                    false,
                    0);
        }
        SnapshotPoint base = raft.logBase();
        List<Entry> log = new ArrayList<>();
        for (long i = base.index() + 1; i <= raft.lastIndex(); i++) {
            log.add(raft.entry(i));
        }
        return new Facts(
                life,
                raft.term(),
                raft.role(),
                raft.status(),
                raft.commitIndex(),
                base,
                raft.snapshot(),
                log,
                Facts.configurations(base, raft.configurationAt(base.index()), log),
                disk,
                !waiting.isEmpty(),
                writes);
    }
}
