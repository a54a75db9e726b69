package io.ringleader.lab.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Message;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.Raft;
import io.ringleader.raft.RaftConfig;
import io.ringleader.raft.SnapshotPoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The owner of a {@link Raft}. Only the thread in {@link #run} uses the Raft, the storage and the state machine. */
final class Replica {
    private static final int SNAPSHOT_EVERY_ENTRIES = 100;
    private static final int TAIL_BYTES = 4096;

    private record Position(long index, long term) {}

    private record Query(String question, CompletableFuture<String> reply) {}

    private final BlockingQueue<Runnable> events = new ArrayBlockingQueue<>(1024);
    private final Map<Position, CompletableFuture<String>> writes = new HashMap<>();
    private final Map<Long, Query> reads = new HashMap<>();
    private final StateMachine machine;
    private final Storage storage;
    private final Network network;
    private final Raft raft;
    private long lastReadId;

    Replica(StateMachine machine, Storage storage, Network network) throws IOException {
        this.machine = machine;
        this.storage = storage;
        this.network = network;
        PersistentState stored = PersistentState.recover(storage.readLog(), this::restore);
        raft = new Raft(stored, RaftConfig.defaults(), new Random(), System.nanoTime());
    }

    // ---- for other threads

    void receive(Message message) {
        events.offer(() -> raft.receive(message, System.nanoTime())); // if the queue is full, Raft sends it again
    }

    String write(String command) {
        return call(reply -> {
            switch (raft.propose(command.getBytes(UTF_8))) {
                case ACCEPTED -> writes.put(new Position(raft.lastIndex(), raft.term()), reply);
                case NOT_LEADER -> reply.complete("NOT_LEADER " + raft.leader());
                case TOO_MUCH_UNCOMMITTED -> reply.complete("TRY_AGAIN");
            }
        });
    }

    String read(String question) {
        return call(reply -> {
            reads.put(++lastReadId, new Query(question, reply));
            raft.read(lastReadId, System.nanoTime());
        });
    }

    /** Runs the request on the thread of the replica, and waits for its reply. */
    private String call(Consumer<CompletableFuture<String>> request) {
        CompletableFuture<String> reply = new CompletableFuture<>();
        if (!events.offer(() -> request.accept(reply))) {
            return "TRY_AGAIN";
        }
        return reply.completeOnTimeout("UNKNOWN", 3, SECONDS).join();
    }

    // ---- the thread of the replica

    void run() throws IOException, InterruptedException {
        while (true) {
            List<Runnable> burst = new ArrayList<>();
            Runnable first = events.poll(10, MILLISECONDS);
            if (first != null) {
                burst.add(first);
                events.drainTo(burst);
            }
            burst.forEach(Runnable::run);
            raft.tick(System.nanoTime());
            Effects effects;
            do {
                raft.flush(System.nanoTime());
                effects = raft.takeEffects();
                carryOut(effects);
            } while (!effects.isEmpty());
            takeSnapshotIfDue();
            writes.values().removeIf(CompletableFuture::isDone); // their clients got UNKNOWN
        }
    }

    private void carryOut(Effects effects) throws IOException {
        effects.messages().stream().filter(m -> !m.waitsForDisk()).forEach(this::send);
        storage.append(effects.durables()); // returns when they are on disk
        effects.messages().stream().filter(Message::waitsForDisk).forEach(this::send);
        if (effects.restore() != null) {
            restore(effects.restore());
            System.out.println("Replica " + raft.id() + " has installed the snapshot " + effects.restore());
        }
        while (raft.lastApplied() < raft.commitIndex()) {
            apply(raft.entry(raft.lastApplied() + 1));
        }
        for (Effects.Read read : effects.reads()) {
            Query query = reads.remove(read.readId());
            query.reply().complete("OK " + machine.query(query.question()));
        }
        effects.refusedReads().forEach(id -> reads.remove(id).reply().complete("TRY_AGAIN"));
        transferSnapshots(effects);
        for (Effects.RoleChange change : effects.roleChanges()) {
            System.out.println("Replica " + raft.id() + " is " + change.role() + ": " + change.reason());
        }
    }

    private void send(Message message) {
        if (message.to() == raft.id()) {
            raft.receive(message, System.nanoTime());
        } else {
            network.send(message);
        }
    }

    private void apply(Entry entry) {
        if (entry.type() == EntryType.COMMANDS) {
            String result = machine.apply(new String(entry.payload(), UTF_8));
            CompletableFuture<String> reply = writes.remove(new Position(entry.index(), entry.term()));
            if (reply != null) {
                reply.complete("OK " + result);
            }
        }
        raft.applied(entry.index());
    }

    // ---- snapshots: the length of the configuration, the configuration, the state

    private void takeSnapshotIfDue() throws IOException {
        long index = raft.lastApplied();
        if (index - raft.snapshot().index() >= SNAPSHOT_EVERY_ENTRIES && raft.maySnapshot(index)) {
            byte[] voters = raft.configurationAt(index).encode();
            byte[] state = machine.save();
            ByteBuffer file = ByteBuffer.allocate(Integer.BYTES + voters.length + state.length);
            file.putInt(voters.length).put(voters).put(state);
            storage.writeSnapshot(index, file.array());
            raft.snapshotTaken(index, TAIL_BYTES);
        }
    }

    private Configuration restore(SnapshotPoint snapshot) throws IOException {
        byte[] file = storage.readSnapshot(snapshot.index());
        int stateOffset = Integer.BYTES + ByteBuffer.wrap(file).getInt();
        machine.load(Arrays.copyOfRange(file, stateOffset, file.length));
        return configurationIn(file);
    }

    private static Configuration configurationIn(byte[] file) {
        return Configuration.decode(file, Integer.BYTES, ByteBuffer.wrap(file).getInt());
    }

    private void transferSnapshots(Effects effects) throws IOException {
        for (Effects.ChunkToSend chunk : effects.chunksToSend()) {
            if (chunk.snapshot().equals(raft.snapshot())) {
                byte[] file = storage.readSnapshot(chunk.snapshot().index());
                network.send(chunk.message(raft.id(), file, true)); // the whole file is one chunk
            } else {
                raft.reconnected(chunk.to()); // this snapshot is gone, so begin again with the newest one
            }
        }
        for (Message.InstallSnapshot chunk : effects.chunksToStore()) {
            storage.writeSnapshot(chunk.snapshot().index(), chunk.data());
            raft.snapshotLoaded(chunk.snapshot(), configurationIn(chunk.data()));
        }
    }
}
