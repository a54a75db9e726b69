package io.ringleader.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringleader.it.KeptFiles;
import io.ringleader.raft.Created;
import io.ringleader.raft.RaftConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts a sole replica in new, old and damaged directories. */
@Timeout(120)
class DirectoryTest {
    /** Release 0.5.0 has applied the blobs 1 to 10 of 100 bytes. Its snapshot has 6 of them, and its log the rest. */
    private static final Path KEPT = Path.of("src/test/resources/releases/f324e32c/driver.zip");

    private static final int END_OF_SNAPSHOT_RECORD = 102;
    private static final RaftConfig QUICK_ELECTION = RaftConfig.builder()
            .heartbeat(Duration.ofMillis(2))
            .electionTimeout(Duration.ofMillis(50), Duration.ofMillis(100))
            .build();

    @TempDir
    Path directory;

    private static Replica start(Path directory) throws IOException {
        return start(directory, new Blobs());
    }

    private static Replica start(Path directory, Blobs machine) throws IOException {
        return Replica.start(
                directory,
                Created.voter(1, List.of(1L)),
                id -> new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                machine,
                new Settings(QUICK_ELECTION, Duration.ofSeconds(60), 1 << 20));
    }

    private void assertStartIsRefused(String message) {
        assertThatIOException().isThrownBy(() -> start(directory).close()).withMessageContaining(message);
    }

    @Test
    void aRestartInTheCallbackOfAStoppedReplicaReportsItsDiskError() throws IOException {
        Replica replica = start(directory);
        Files.createDirectory(directory.resolve("log.draft"));
        CompletableFuture<Void> restart =
                replica.stopped().exceptionally(e -> null).thenRun(() -> assertStartIsRefused("log.draft"));
        Files.delete(directory.resolve("log"));
        var unused = replica.submit(Blobs.put(1, 100));
        restart.join();
    }

    /** Both directories have the same blobs. Their logs have the formats 1 and 2. */
    @ParameterizedTest
    @ValueSource(strings = {"f324e32c", "dc3a17da"})
    void aDirectoryOfAnEarlierReleaseOpensWhole(String commit) throws IOException {
        KeptFiles.unpack(Path.of("src/test/resources/releases", commit, "driver.zip"), directory);
        Blobs expected = new Blobs();
        for (int number = 1; number <= 10; number++) {
            expected.apply(Blobs.put(number, 100));
        }
        for (int number = 11; number <= 12; number++) { // the second start reads the converted log
            try (Replica replica = start(directory)) {
                byte[] command = Blobs.put(number, 100);
                assertThat(replica.submit(command).join()).isEqualTo(expected.apply(command));
                assertThat(replica.read(new byte[0]).join()).isEqualTo(expected.query(new byte[0]));
            }
        }
    }

    @Test
    void theStateMachineAndTheStatusKnowTheIndexesOfTheLog() throws IOException {
        KeptFiles.unpack(KEPT, directory);
        Blobs machine = new Blobs();
        try (Replica replica = start(directory, machine)) {
            replica.submit(Blobs.put(11, 100)).join();

            assertThat(machine.indexes).containsExactly(8L, 9L, 10L, 11L, 13L); // entry 12 begins the new term
            Replica.Status status = replica.status();
            assertThat(status).isEqualTo(new Replica.Status(status.term(), 1, List.of(1L), 7, 13, 13, 13));
        }
    }

    @Test
    void aLogOfRelease050MayEndWithATornWrite() throws IOException {
        KeptFiles.unpack(KEPT, directory);
        Path log = directory.resolve("log");
        Files.write(log, Arrays.copyOf(Files.readAllBytes(log), END_OF_SNAPSHOT_RECORD + 20));

        try (Replica replica = start(directory)) {
            assertThat(replica.submit(Blobs.put(1, 100)).join()).asString().isEqualTo("6");
        }
    }

    @Test
    void aLogOfRelease050ThatEndsWithADamagedRecordOfASnapshotIsRefused() throws IOException {
        KeptFiles.unpack(KEPT, directory);
        byte[] log = Arrays.copyOf(Files.readAllBytes(directory.resolve("log")), END_OF_SNAPSHOT_RECORD);
        log[log.length - 1] ^= 1;
        Files.write(directory.resolve("log"), log);

        assertStartIsRefused("log is damaged at byte 73");
    }

    @Test
    void aSnapshotWithoutItsLogIsRefused() throws IOException {
        KeptFiles.unpack(KEPT, directory);
        Files.delete(directory.resolve("log"));

        assertStartIsRefused("its log is missing");
    }

    @Test
    void aLogWithoutItsSnapshotIsRefused() throws IOException {
        KeptFiles.unpack(KEPT, directory);
        Files.delete(directory.resolve("snapshot-7"));

        assertStartIsRefused("snapshot-7 is missing");
    }

    @Test
    void aReplicaWhoseLogIsDeletedAcknowledgesNothingMore() throws IOException {
        try (Replica replica = start(directory)) {
            replica.submit(Blobs.put(1, 100)).join();
            Files.delete(directory.resolve("log"));

            var result = replica.submit(Blobs.put(2, 100));

            assertThat(replica.stopped().handle((nothing, e) -> e).join())
                    .hasMessageContaining("was deleted or replaced");
            assertThat(result).isNotCompleted();
        }
    }

    @Test
    void eachNewParentDirectoryIsSynced() throws IOException {
        Path events = directory.resolve("syncs.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            start(directory.resolve("a/b/c")).close();
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .filteredOn(event -> event.hasField("path"))
                .extracting(event -> event.getString("path"))
                .contains(directory.toString(), directory + "/a", directory + "/a/b", directory + "/a/b/c");
    }
}
