package io.ringleader.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.BackupReader;
import io.ringleader.cli.backup.RunningCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests nodes with the limits of a real heap, whose cache is full while clients go on storing pages. */
@Tag("long")
class FullCacheTest {
    private static final int SESSIONS = 200;
    private static final int CLIENTS = 4;
    private static final int PAGE_MAX_BYTES = 16_000;

    private final Random random = new Random(1);
    private final Set<String> answers = new HashSet<>();
    private OneThreadCluster cluster;
    private long writtenBytes;
    private long fullBytes;
    private long leastBytes;
    private boolean rewritesSessions;

    @TempDir
    private Path directory;

    private void fill(int nodes, int partitions) {
        cluster = OneThreadCluster.running(1, options -> {
            options.nodes = nodes;
            options.spares = 1;
            options.partitions = partitions;
            options.cachePrefixes = List.of("page:");
            options.useDefaults(96 << 20);
        });
        cluster.awaitVoters();
        cluster.runMillis(2_000);
        cluster.askAll(
                cluster.client(1),
                IntStream.range(0, SESSIONS).mapToObj(this::setSession).toList());
        IntStream.range(0, CLIENTS).forEach(each -> storePages(cluster.client(1)));
        rewrite(0.9);
        leastBytes = Long.MAX_VALUE;
        rewrite(0.3);
        fullBytes = leastBytes;
    }

    private String setSession(int number) {
        return TextClient.set("session:" + number, 0, "s".repeat(PAGE_MAX_BYTES));
    }

    private void storePages(TextClient client) {
        String set = rewritesSessions && random.nextInt(4) == 0
                ? setSession(random.nextInt(SESSIONS))
                : TextClient.set("page:" + random.nextInt(), 0, "p".repeat(random.nextInt(PAGE_MAX_BYTES)));
        client.send(set, answer -> {
            answers.add(answer);
            writtenBytes += set.length();
            leastBytes = Math.min(leastBytes, cluster.probe(1).storedBytes());
            storePages(client);
        });
    }

    /** Waits until the clients have written this many times the memory. */
    private void rewrite(double times) {
        long endBytes = writtenBytes + (long) (times * cluster.config().limits().memoryBytes());
        cluster.runUntil(() -> writtenBytes > endBytes, 60_000, "the clients have written their pages");
    }

    private void assertCacheStayedFull() {
        assertThat(answers).containsOnly("STORED");
        assertThat(100 * leastBytes / fullBytes)
                .as("percent of %d bytes", fullBytes)
                .isGreaterThanOrEqualTo(93);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void aSlowSnapshotCostsLittleOfTheCache(int partitions) {
        fill(1, partitions);
        cluster.runUntil(
                () -> cluster.probe(1).store().facts().memory().keptBytes() > 100_000, 60_000, "a snapshot is written");
        cluster.stallLoop(1, "snapshot", 60_000);
        rewrite(1.2);

        assertCacheStayedFull();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void aReplacedDiskCostsLittleOfTheCache(int partitions) {
        fill(3, partitions);
        cluster.restartEmpty(2);
        rewrite(0.5);
        cluster.awaitVoters();

        assertCacheStayedFull();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void aNewNodeCostsLittleOfTheCache(int partitions) {
        fill(2, partitions);
        cluster.apply(3, 1, 2, 3);
        rewrite(0.5);
        cluster.awaitVoters();

        assertCacheStayedFull();
    }

    /** Returns the keys in the backup, and then what the command has printed. The backup pauses after its capture. */
    private List<String> backUpSlowly(boolean isDurableOnly) throws IOException, InterruptedException {
        Path path = directory.resolve("backup");
        StringWriter printed = new StringWriter();
        try (SeekableByteChannel file = new PausingChannel(
                Files.newByteChannel(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE), () -> rewrite(0.8))) {
            RunningCluster backup = new RunningCluster(cluster.config(), new Terminal(cluster, 600_000));
            if (isDurableOnly) {
                backup.backUpDurable(file, new PrintWriter(printed));
            } else {
                backup.backUp(file, new PrintWriter(printed));
            }
        }
        List<String> found = new ArrayList<>();
        try (InputStream in = Files.newInputStream(path)) {
            BackupReader.read(in, item -> found.add(new String(item.key(), StandardCharsets.US_ASCII)));
        }
        found.add(printed.toString());
        return found;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void aSlowBackupHasAllSessionsAndCostsLittleOfTheCache(int partitions) throws Exception {
        fill(1, partitions);

        List<String> found = backUpSlowly(false);

        assertThat(found).filteredOn(key -> key.startsWith("session:")).hasSize(SESSIONS);
        String printed = found.getLast();
        assertThat(printed.startsWith("WARNING: the backup lacks cached items") || found.size() > 2 * SESSIONS)
                .as(printed)
                .isTrue();
        assertCacheStayedFull();
    }

    @Test
    void pagesMakeRoomForTheOldSessionsOfABackup() throws Exception {
        fill(1, 16);
        rewritesSessions = true;

        List<String> found = backUpSlowly(true);

        assertThat(found).hasSize(SESSIONS + 1).endsWith("");
        assertThat(answers).containsOnly("STORED");
    }

    /** Runs a task when a backup first asks for the position, which is after all captures. */
    private static final class PausingChannel implements SeekableByteChannel {
        private final SeekableByteChannel file;
        private Runnable pause;

        PausingChannel(SeekableByteChannel file, Runnable pause) {
            this.file = file;
            this.pause = pause;
        }

        @Override
        public long position() throws IOException {
            pause.run();
            pause = () -> {};
            return file.position();
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            return file.read(into);
        }

        @Override
        public int write(ByteBuffer from) throws IOException {
            return file.write(from);
        }

        @Override
        public SeekableByteChannel position(long position) throws IOException {
            return file.position(position);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public SeekableByteChannel truncate(long size) throws IOException {
            return file.truncate(size);
        }

        @Override
        public boolean isOpen() {
            return file.isOpen();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
