package io.ringleader.driver;

import static io.ringleader.driver.RequestException.Reason.TRY_AGAIN;
import static io.ringleader.driver.RequestException.Reason.UNKNOWN;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.it.Ports;
import io.ringleader.lab.common.Await;
import io.ringleader.raft.Created;
import io.ringleader.raft.RaftConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica stops while requests are open. Their timeout is an hour, so only the stop can end them. */
@Timeout(120)
@Tag("slow")
class StopTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Settings SETTINGS = new Settings(RaftConfig.defaults(), Duration.ofHours(1), 4 << 20);

    @TempDir
    Path directory;

    private final int firstPort = Ports.freeRow(2, 0);
    private final List<Replica> started = new ArrayList<>();

    @AfterEach
    void stopAll() {
        started.forEach(Replica::close);
    }

    @Test
    void aCommandThatWaitsForALeaderHasNoEffect() throws IOException {
        Replica alone = start(List.of(1L, 2L), new Blobs());
        CompletableFuture<byte[]> command = alone.submit(Blobs.put(1, 10));
        alone.close();

        assertThat(reason(command)).isEqualTo(TRY_AGAIN);
    }

    /** Otherwise a callback that repeats its command until the stop would recurse until its stack overflows. */
    @Test
    void theCallbackOfAnOpenCommandSeesThatTheReplicaHasStopped() throws IOException {
        Replica alone = start(List.of(1L, 2L), new Blobs());
        CompletableFuture<Void> stopped = alone.stopped();
        CompletableFuture<Boolean> hasSeenStop = alone.submit(Blobs.put(1, 10)).handle((result, e) -> stopped.isDone());
        alone.close();

        assertThat(hasSeenStop).succeedsWithin(PATIENCE).isEqualTo(true);
    }

    @Test
    void aCallbackOfTheStopMayCloseTheReplica() throws IOException {
        Replica alone = start(List.of(1L, 2L), new Blobs());
        CompletableFuture<Void> closedAgain = alone.stopped().thenRun(alone::close);
        alone.close();

        assertThat(closedAgain).succeedsWithin(PATIENCE);
    }

    @Test
    void aCommandInTheLogHasAnUnknownOutcomeButAReadHasNoEffect() throws IOException {
        CompletableFuture<Void> failure = new CompletableFuture<>();
        Blobs machine = new Blobs();
        Replica leader = startOnlyVoter(machine);
        machine.beforeEachCommand = failure::join;
        long lastIndex = leader.status().lastIndex();
        CompletableFuture<byte[]> submitted = leader.submit(Blobs.put(1, 10));
        CompletableFuture<byte[]> proposed = leader.propose(Blobs.put(2, 10));
        try {
            Await.until("both are committed", PATIENCE, () -> leader.status().commitIndex() == lastIndex + 2);
            CompletableFuture<byte[]> read = leader.read(new byte[0]);
            failure.completeExceptionally(new IllegalStateException("The machine has a bug."));
            leader.close();

            assertThat(List.of(submitted, proposed, read))
                    .map(StopTest::reason)
                    .containsExactly(UNKNOWN, UNKNOWN, TRY_AGAIN);
        } finally {
            failure.complete(null);
        }
    }

    @Test
    void aChangeOfTheVotersHasAnUnknownOutcome() throws IOException {
        Replica leader = startOnlyVoter(new Blobs());
        CompletableFuture<Void> change = leader.changeVoters(Set.of(1L, 2L));
        leader.close();

        assertThat(reason(change)).isEqualTo(UNKNOWN);
        assertThat(reason(leader.changeVoters(Set.of(1L)))).isEqualTo(UNKNOWN);
    }

    @Test
    void aFailedDiskEndsTheOpenCommand() throws IOException {
        Replica leader = startOnlyVoter(new Blobs());
        Files.delete(directory.resolve("log"));
        CompletableFuture<byte[]> command = leader.submit(Blobs.put(1, 10));

        assertThat(leader.stopped()).failsWithin(PATIENCE);
        assertThat(reason(command)).isEqualTo(UNKNOWN);
    }

    @Test
    void eachCommandThatRacesWithTheStopEndsAndTryAgainMeansNoEffect() throws Exception {
        Replica leader = startOnlyVoter(new Blobs());
        List<CompletableFuture<byte[]>> commands = new ArrayList<>(List.of(leader.submit(Blobs.put(0, 4))));
        Thread closer = new Thread(leader::close);
        while (!leader.stopped().isDone() && commands.size() < 20_000) {
            byte[] command = Blobs.put(commands.size(), 4);
            commands.add(commands.size() % 2 == 0 ? leader.submit(command) : leader.propose(command));
            if (commands.size() == 500) {
                closer.start();
            }
        }
        closer.join();
        Await.until("all have ended", PATIENCE, () -> commands.stream().allMatch(CompletableFuture::isDone));

        Blobs restarted = new Blobs();
        startOnlyVoter(restarted);
        assertThat(restarted.numbers()).noneMatch(number -> reason(commands.get(number)) == TRY_AGAIN);
    }

    private Replica start(List<Long> voters, Blobs machine) throws IOException {
        Replica replica = Replica.start(
                directory,
                Created.voter(1, voters),
                id -> new InetSocketAddress(InetAddress.getLoopbackAddress(), firstPort + (int) id - 1),
                machine,
                SETTINGS);
        started.add(replica);
        return replica;
    }

    private Replica startOnlyVoter(Blobs machine) throws IOException {
        Replica replica = start(List.of(1L), machine);
        replica.submit(Blobs.put(0, 4)).join();
        return replica;
    }

    /** Waits for the end of the request. Returns null unless the request has failed. */
    private static RequestException.Reason reason(CompletableFuture<?> request) {
        return request.handle((result, e) -> e == null ? null : ((RequestException) e).reason())
                .orTimeout(PATIENCE.toSeconds(), SECONDS)
                .join();
    }
}
