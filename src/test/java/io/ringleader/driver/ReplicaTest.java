package io.ringleader.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ringleader.it.Ports;
import io.ringleader.lab.common.Await;
import io.ringleader.raft.Created;
import io.ringleader.raft.RaftConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs replicas with real threads, files and sockets. */
@Timeout(120)
@Tag("slow")
class ReplicaTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @RegisterExtension
    final Warnings warnings = new Warnings(Sender.class);

    private final int firstPort = Ports.freeRow(4, 0);
    private final Map<Long, Replica> running = new TreeMap<>();
    private final Blobs expected = new Blobs();
    private Settings settings = new Settings(RaftConfig.defaults(), Duration.ofSeconds(5), 100_000);
    private List<Long> firstVoters = List.of(1L, 2L, 3L);
    /** The replica that has answered the last call of {@link #atAny}. */
    private long answered;

    @AfterEach
    void stopAll() {
        running.values().forEach(Replica::close);
    }

    private InetSocketAddress addressOf(long id) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), firstPort + (int) id - 1);
    }

    private Replica start(long id) throws IOException {
        Created created = firstVoters.contains(id) ? Created.voter(id, firstVoters) : Created.learner(id);
        running.put(id, Replica.start(directory.resolve("r" + id), created, this::addressOf, new Blobs(), settings));
        return running.get(id);
    }

    private void startGroup(Long... voters) throws IOException {
        firstVoters = List.of(voters);
        for (long id : voters) {
            start(id);
        }
        put(0, 10);
    }

    private static boolean succeeds(CompletableFuture<?> request) {
        try {
            request.join();
            return true;
        } catch (CompletionException e) {
            assertThat(e.getCause()).isInstanceOf(RequestException.class);
            return false;
        }
    }

    private void atAny(Function<Replica, CompletableFuture<?>> request) {
        Await.until("a replica serves", PATIENCE, () -> {
            answered = running.keySet().stream()
                    .filter(id -> succeeds(request.apply(running.get(id))))
                    .findFirst()
                    .orElse(0L);
            return answered != 0;
        });
    }

    private void put(int number, int bytes) {
        atAny(replica -> replica.propose(Blobs.put(number, bytes)));
        expected.apply(Blobs.put(number, bytes));
    }

    /** The first result of each replica must be right. A replica that is behind may only refuse. */
    private void assertEachReplicaHasAll() {
        running.forEach((id, replica) -> {
            List<byte[]> results = new ArrayList<>();
            Await.until(
                    "replica " + id + " reads",
                    PATIENCE,
                    () -> succeeds(replica.read(new byte[0]).thenApply(results::add)));
            assertThat(results.get(0)).isEqualTo(expected.query(new byte[0]));
        });
    }

    @Test
    void aProposalReturnsTheResultOfItsCommand() throws IOException {
        startGroup(1L);
        assertThat(running.get(1L).propose(Blobs.put(1, 10)).join())
                .asString(UTF_8)
                .isEqualTo("2");
    }

    @Test
    void aReplicaThatDoesNotLeadRefusesProposals() throws IOException {
        Throwable thrown = catchThrowable(start(1).propose(new byte[4])::join);
        assertThat(((RequestException) thrown.getCause()).reason()).isEqualTo(RequestException.Reason.NOT_LEADER);
    }

    @Test
    void eachReplicaTakesCommandsFromItsStartOn() throws IOException {
        settings = new Settings(RaftConfig.defaults(), PATIENCE, 100_000);
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        for (long id : firstVoters) {
            results.add(start(id).submit(Blobs.put((int) id, 10)));
        }
        assertThat(results).map(result -> new String(result.join(), UTF_8)).containsExactlyInAnyOrder("1", "2", "3");
    }

    @Test
    void theStatusOfEachReplicaNamesTheLeaderAndTheVoters() throws IOException {
        startGroup(1L, 2L, 3L);
        Await.untilPasses("all replicas know the leader", PATIENCE, () -> {
            put(1, 10);
            for (Replica replica : running.values()) {
                assertThat(replica.status().leader()).isEqualTo(answered);
                assertThat(replica.status().voters()).isEqualTo(firstVoters);
            }
        });
        stopAll();
        assertThat(running.get(answered).status().leader()).isZero();
    }

    @Test
    void anErrorInASendingThreadStopsTheReplica() throws IOException {
        Error error = new NoClassDefFoundError("the client of the service registry");
        LongFunction<InetSocketAddress> addresses = id -> {
            if (id != 1) {
                throw error;
            }
            return addressOf(id);
        };
        try (Replica replica = Replica.start(directory, Created.voter(1, firstVoters), addresses, new Blobs())) {
            assertThat(catchThrowable(replica.stopped()::get)).hasCause(error);
        }
    }

    @Test
    void aFollowerCatchesUpWithASnapshotOfSeveralChunks() throws IOException {
        startGroup(1L, 2L, 3L);
        long lagging = answered % 3 + 1;
        running.remove(lagging).close();
        for (int number = 1; number <= 40; number++) {
            put(number, 200_000);
        }
        start(lagging);
        assertEachReplicaHasAll();

        stopAll();
        for (long id : firstVoters) {
            start(id);
        }
        assertEachReplicaHasAll();
    }

    @Test
    void aLeaderThatReplacesItselfStopsForGood() throws IOException {
        startGroup(1L, 2L, 3L);
        long old = answered;
        Set<Long> voters = new TreeSet<>(List.of(1L, 2L, 3L, 4L));
        voters.remove(old);
        start(4);

        atAny(replica -> replica.changeVoters(voters));

        running.remove(old).stopped().join();
        put(1, 10);
        assertEachReplicaHasAll();
        assertThatIllegalArgumentException().isThrownBy(() -> start(old)).withMessageContaining("was removed");
    }

    @Test
    void aReplicaThatWasRemovedWhileItWasDownStops() throws IOException {
        startGroup(1L, 2L, 3L);
        running.remove(3L).close();
        atAny(replica -> replica.changeVoters(Set.of(1L, 2L)));

        assertThat(start(3).stopped()).succeedsWithin(PATIENCE);
    }

    @Test
    void aReadRightAfterTheStartWaitsForALeader() throws IOException {
        settings = new Settings(RaftConfig.defaults(), PATIENCE, 100_000);
        CompletableFuture<byte[]> read = start(1).read(new byte[0]);
        start(2);

        assertThat(read.join()).isEqualTo(expected.query(new byte[0]));
    }

    @Test
    void aQueryThatThrowsFailsOnlyItsRead() throws IOException {
        startGroup(1L);
        assertThat(catchThrowable(running.get(1L).read(new byte[1])::join)).hasRootCauseMessage("A question is empty.");
        assertEachReplicaHasAll();
    }

    @Test
    void aFailedDiskStopsTheReplica() throws IOException {
        startGroup(1L);
        Files.delete(directory.resolve("r1/log"));
        running.get(1L).propose(Blobs.put(1, 10));
        assertThat(catchThrowable(running.get(1L).stopped()::join)).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void aForeignProtocolCostsOnlyItsConnection() throws IOException {
        startGroup(1L);
        try (Socket socket = new Socket()) {
            socket.connect(addressOf(1));
            socket.getOutputStream().write("GET ".getBytes(UTF_8));
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
        assertEachReplicaHasAll();
    }

    @Test
    void aReplicaWithWrongPortsForItsPeersNamesThem() throws IOException {
        start(1);

        Await.until("both peers are named", PATIENCE, () -> warnings.lines.size() == 2);
        for (long peer : List.of(2L, 3L)) {
            assertThat(warnings.lines).anyMatch(line -> line.contains("replica " + peer + " at " + addressOf(peer)));
        }
    }

    @Test
    void aDirectoryServesOnlyItsOwnReplica() throws IOException {
        Replica first = start(1);
        Path used = directory.resolve("r1");
        Created second = Created.voter(2, firstVoters);
        assertThatIOException()
                .isThrownBy(() -> Replica.start(used, second, this::addressOf, new Blobs()))
                .withMessageContaining("Another replica uses");
        first.close();
        assertThatIOException()
                .isThrownBy(() -> Replica.start(used, second, this::addressOf, new Blobs()))
                .withMessageContaining("does not belong to");
    }
}
