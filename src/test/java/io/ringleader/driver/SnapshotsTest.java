package io.ringleader.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Message;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.Raft;
import io.ringleader.raft.RaftConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replica 1 leads alone, and fills new replicas. All run in one thread, with real files and simulated time. */
@Tag("check")
class SnapshotsTest {
    private static final int MIB = 1 << 20;
    private static final long ROUND_TRIP_NANOS = 20_000_000;

    @TempDir
    Path directory;

    private final List<Message> inFlight = new ArrayList<>();
    private final List<Owner> running = new ArrayList<>();
    private Owner leader;
    private Owner learner;
    private long nowNanos;
    private int writes;

    /** Does the part of {@link RaftLoop} that concerns snapshots. The state machine keeps the size that the test gives it. */
    private final class Owner {
        final Raft raft;
        final Blobs machine = new Blobs();
        final Mailbox<Task> tasks = new Mailbox<>(MIB);
        final Snapshots snapshots;
        int installed;

        Owner(Created created) throws IOException {
            raft = new Raft(PersistentState.of(created), RaftConfig.defaults(), new Random(1), nowNanos);
            SnapshotFiles files = new SnapshotFiles(Files.createDirectory(directory.resolve("r" + created.server())));
            snapshots = new Snapshots(raft, files, machine, Settings.defaults().snapshotLogBytes(), tasks, tasks);
        }

        void runBurst() throws IOException {
            raft.tick(nowNanos);
            for (int round = 0; round < 4; round++) { // tasks and effects cause each other
                tasks.add(() -> {}, 0); // an empty mailbox would wait
                for (Task task : tasks.takeAll(1)) {
                    task.run();
                }
                raft.flush(nowNanos);
                carryOut(raft.takeEffects());
                raft.applied(raft.commitIndex());
                snapshots.takeIfDue(nowNanos);
            }
        }

        private void carryOut(Effects effects) throws IOException {
            effects.messages().forEach(this::send);
            if (effects.durables().contains(raft.snapshot())) {
                snapshots.onLogged(raft.snapshot());
            }
            installed += effects.restore() == null ? 0 : 1;
            for (Effects.ChunkToSend chunk : effects.chunksToSend()) {
                snapshots.send(chunk, frame -> send(((Frame.OfRaft) frame).message()));
            }
            for (Message.InstallSnapshot chunk : effects.chunksToStore()) {
                snapshots.store(chunk);
            }
        }

        private void send(Message message) {
            if (message.to() == raft.id()) {
                raft.receive(message, nowNanos);
            } else {
                inFlight.add(message);
            }
        }
    }

    @BeforeEach
    void elect() throws IOException {
        leader = new Owner(Created.voter(1, List.of(1L)));
        learner = new Owner(Created.learner(2));
        running.addAll(List.of(leader, learner));
        while (!leader.raft.isLeader()) {
            roundTrip(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"12, 3", "32, 3", "32, 4"})
    void aNewReplicaNeedsOneSnapshotWhileClientsWriteSeveralMibPerRoundTrip(int stateMib, int writtenMib)
            throws IOException {
        for (int number = 0; number < stateMib; number++) {
            leader.machine.apply(Blobs.put(number, MIB));
        }
        while (leader.raft.snapshot().index() == 0) {
            roundTrip(writtenMib);
        }
        roundTrip(writtenMib);

        leader.raft.changeVoters(
                new Configuration(leader.raft.configuration().version() + 1, List.of(1L, 2L)), nowNanos);
        for (int i = 0; i < 30; i++) {
            roundTrip(writtenMib);
        }

        assertThat(learner.installed).isOne();
        assertThat(leader.raft.lastIndex() - learner.raft.lastIndex()).isLessThanOrEqualTo(2L * writtenMib);
    }

    @Test
    void theLeaderKeepsOnlyTheEntriesThatAFollowerLacks() throws IOException {
        running.add(new Owner(Created.learner(3)));
        leader.raft.changeVoters(
                new Configuration(leader.raft.configuration().version() + 1, List.of(1L, 2L, 3L)), nowNanos);
        for (int i = 0; i < 20; i++) {
            roundTrip(0);
        }
        roundTrip(1);
        running.removeLast();
        while (leader.raft.snapshot().index() == 0) {
            roundTrip(1);
        }

        assertThat(leader.raft.logBase().index()).isPositive().isEqualTo(leader.raft.matchIndex(3));
    }

    private void roundTrip(int writtenMib) throws IOException {
        nowNanos += ROUND_TRIP_NANOS;
        for (int i = 0; i < writtenMib; i++) {
            leader.raft.propose(Blobs.put(writes++, MIB));
        }
        for (Owner owner : running) {
            List<Message> arrived = inFlight.stream()
                    .filter(message -> message.to() == owner.raft.id())
                    .toList();
            inFlight.removeIf(message -> message.to() == owner.raft.id());
            arrived.forEach(message -> owner.raft.receive(message, nowNanos));
            owner.runBurst();
        }
    }
}
