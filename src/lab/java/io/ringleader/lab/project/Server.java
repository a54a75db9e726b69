package io.ringleader.lab.project;

import io.ringleader.lab.project.Rules.Request;
import io.ringleader.raft.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongSupplier;

/** What a student gets: the state that the judge checks after each call, a clock, a network and a disk. */
public final class Server {
    /** The value of {@link #votedFor} without a vote. */
    public static final int NOBODY = 0;

    private static final int MAX_REQUESTS_PER_CALL = 1_000;
    private static final int MAX_NOTES_PER_CALL = 20;

    public Role role = Role.FOLLOWER;
    public int currentTerm;
    public int votedFor;
    public final Log log;
    public int commitIndex;

    record Outgoing(int to, Request request, Optional<Snapshot> snapshot) {}

    final List<Outgoing> outgoing = new ArrayList<>();
    final List<String> notes = new ArrayList<>();

    private final int id;
    private final List<Integer> peers;
    private final LongSupplier clock;
    private final Random random;
    private State.Persistent disk;

    Server(int id, List<Integer> peers, State.Persistent disk, LongSupplier clock, Random random) {
        this.id = id;
        this.peers = peers;
        this.disk = disk;
        this.clock = clock;
        this.random = random;
        currentTerm = disk.term();
        votedFor = disk.votedFor();
        log = new Log(disk.log(), disk.snapshot());
    }

    public int id() {
        return id;
    }

    /** Returns the ids of all servers except this one. */
    public List<Integer> peers() {
        return peers;
    }

    /** Returns the simulated time in milliseconds. */
    public long now() {
        return clock.getAsLong();
    }

    /** Returns a source of random numbers that depend only on the seed of the run. */
    public Random random() {
        return random;
    }

    /** Sends the request when the current call has returned. */
    public void send(int to, Request request) {
        enqueue(to, request, Optional.empty());
    }

    /** Sends a snapshot, together with the request that continues it. */
    public void send(int to, Rules.AppendEntries request, Snapshot snapshot) {
        if (request.prevLogIndex() != snapshot.index() || request.prevLogTerm() != snapshot.term()) {
            throw new IllegalArgumentException("The snapshot ends with entry " + snapshot.index() + "@"
                    + snapshot.term() + ", but prevLogIndex and prevLogTerm of its request name entry "
                    + request.prevLogIndex() + "@" + request.prevLogTerm());
        }
        enqueue(to, request, Optional.of(snapshot));
    }

    private void enqueue(int to, Request request, Optional<Snapshot> snapshot) {
        if (!peers.contains(to)) {
            throw new IllegalArgumentException("The receiver is " + to + ", but must be one of the peers " + peers);
        }
        if (outgoing.size() == MAX_REQUESTS_PER_CALL) {
            throw new IllegalStateException(
                    "One call has sent " + MAX_REQUESTS_PER_CALL + " requests. Look for an endless loop");
        }
        outgoing.add(new Outgoing(to, Objects.requireNonNull(request, "send needs a request"), snapshot));
    }

    /** Writes {@link #currentTerm}, {@link #votedFor} and the log with its snapshot to the disk. */
    public void save() {
        disk = memory();
    }

    /** Shows a text in the picture of the run. */
    public void note(String text) {
        if (notes.size() < MAX_NOTES_PER_CALL) {
            notes.add(String.valueOf(text));
        }
    }

    State stateAfter(State before) {
        return new State(role, memory(), disk, Math.max(commitIndex, before.commitIndex()));
    }

    private State.Persistent memory() {
        return new State.Persistent(currentTerm, votedFor, log.entries(), log.snapshot());
    }
}
