package io.ringleader.storage.disk;

import static io.ringleader.Failures.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.JavaCommand;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.NodeLoader;
import io.ringleader.storage.snapshot.SnapshotFiles;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import io.ringleader.storage.snapshot.SnapshotFilesTest;
import io.ringleader.storage.wal.LogHistory;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class FileDiskTest {
    private static final int LARGE_BYTES = 16 << 20;

    @TempDir
    Path root;

    private FileDisk disk;

    @BeforeEach
    void openDisk() {
        disk = new FileDisk(root);
    }

    @Test
    void anotherThreadSeesACallOnlyUntilItReturns() throws IOException {
        try (DiskFile file = disk.create("watched")) {
            CompletableFuture<Void> seen = CompletableFuture.runAsync(() -> {
                while (disk.oldestOpenCall() == 0) {
                    Thread.onSpinWait();
                }
            });
            while (!seen.isDone()) {
                file.write(0, ByteBuffer.allocate(4_096));
                file.sync();
            }
        }
        assertThatThrownBy(() -> disk.create("watched")).isInstanceOf(FileAlreadyExistsException.class);
        assertThat(disk.oldestOpenCall()).isZero();
    }

    @Test
    void aFailedReadNamesItsPlace() throws IOException {
        DiskFile file = disk.create("broken");
        file.close();
        assertFails(
                () -> file.read(17, ByteBuffer.allocate(1)), IOException.class, "broken cannot be read at offset 17");
    }

    /** Like some network file systems for a directory, Linux refuses to sync a pipe with EINVAL. */
    @Test
    void aDirectoryThatCannotBeSyncedIsNamedWithARemedy() throws Exception {
        Path pipe = root.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        try (var _ = new RandomAccessFile(pipe.toFile(), "rw")) { // otherwise the reader would wait for a writer
            assertThatThrownBy(() -> disk.syncDirectory("pipe"))
                    .hasMessageStartingWith(pipe + " cannot be synced: ")
                    .hasMessageContaining("such as ext4 or XFS");
        }
    }

    @Test
    void eachFailedCallNamesItsPathAndItsStep() throws IOException {
        DiskFile file = disk.create("a");
        file.close();
        assertFails(() -> file.write(0, ByteBuffer.allocate(1)), IOException.class, "/a cannot be written: ");
        assertFails(() -> file.truncate(0), IOException.class, "/a cannot be truncated: ");
        assertFails(file::sync, IOException.class, "/a cannot be synced: ");
        assertFails(file::size, IOException.class, "/a cannot be examined: ");
        assertFails(() -> disk.create("a/b"), IOException.class, "/a/b cannot be created: ");
        assertFails(() -> disk.open("a/b"), IOException.class, "/a/b cannot be opened: ");
        assertFails(() -> disk.rename("a", "a/b"), IOException.class, "/a cannot be renamed to " + root + "/a/b: ");
        assertFails(() -> disk.delete("a/b"), IOException.class, "/a/b cannot be deleted: ");
    }

    @Test
    void bytesAreReadAsTheyWereWritten() throws IOException {
        byte[] bytes = new byte[3 << 20];
        new Random(1).nextBytes(bytes);
        try (DiskFile file = disk.create("a")) {
            file.write(10, ByteBuffer.wrap(bytes));
            file.sync();
            assertThat(file.size()).isEqualTo(bytes.length + 10);
        }
        try (DiskFile file = disk.open("a")) {
            ByteBuffer read = ByteBuffer.allocate(bytes.length + 50);
            assertThat(file.read(10, read)).isEqualTo(bytes.length);
            assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(bytes));
            assertThat(file.read(bytes.length + 10L, ByteBuffer.allocate(1))).isZero();
            file.truncate(5);
            file.sync();
            assertThat(file.size()).isEqualTo(5);
        }
    }

    @Test
    void namesAreListedInOrder() throws IOException {
        disk.createDirectories("x/y");
        disk.create("x/b").close();
        disk.create("x/a").close();
        disk.syncDirectory("x");
        disk.syncDirectory("");
        assertThat(disk.list("x")).containsExactly("a", "b", "y");
    }

    @Test
    void aDiscardedFileKeepsItsBytesUnderAnotherName() throws IOException {
        writeLarge("large");
        Files.createLink(root.resolve("backup"), root.resolve("large"));
        disk.discard("large");
        assertThat(disk.exists("large")).isFalse();
        discardAndAwaitRoom("next"); // the files are shortened one after the other
        assertThat(root.resolve("backup")).hasSize(LARGE_BYTES);
    }

    /** Before the directory is synced, a power loss may bring the file back. */
    @Test
    void aDiscardedFileKeepsItsBytesUntilItsDirectoryIsSynced() throws IOException {
        writeLarge("large");
        Map<Path, Long> bytesAtSync = new ConcurrentHashMap<>();
        try (FileChannel reader = FileChannel.open(root.resolve("large"))) {
            new GradualDeletion(disk::usableBytes, directory -> bytesAtSync.put(directory, reader.size()))
                    .delete(root.resolve("large"));
            awaitRoom(reader);
        }
        assertThat(bytesAtSync).containsExactly(Map.entry(root, (long) LARGE_BYTES));
    }

    /** The thread hangs at its first file, and syncs the directory once for each file that has waited for it. */
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1", "5, 2", "100, 4"})
    void discardedFilesWaitOnlyWhileTheDiskHasTwiceTheRoomThatTheyTake(long roomFiles, int waitingFiles)
            throws IOException {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        List<Path> synced = new CopyOnWriteArrayList<>();
        GradualDeletion deletion = new GradualDeletion(() -> roomFiles * LARGE_BYTES, directory -> {
            resumed.join();
            synced.add(directory);
        });
        try {
            for (int i = 0; i < 4; i++) {
                writeLarge("large");
                deletion.delete(root.resolve("large"));
            }
        } finally {
            resumed.complete(null);
        }
        discardAndAwaitRoom("last");
        assertThat(synced).hasSize(waitingFiles);
    }

    /** A reader keeps the size of the file, so it shows whether the thread has taken any small step. */
    @Test
    void aWaitingFileIsFreedAtOnceIfTheDiskHasFilledMeanwhile() throws IOException {
        writeLarge("large");
        AtomicLong usableBytes = new AtomicLong(Long.MAX_VALUE);
        try (FileChannel reader = FileChannel.open(root.resolve("large"))) {
            new GradualDeletion(usableBytes::get, directory -> usableBytes.set(0)).delete(root.resolve("large"));
            discardAndAwaitRoom("next");
            assertThat(usableBytes).as("the file has waited").hasValue(0);
            assertThat(reader.size()).isEqualTo(LARGE_BYTES);
        }
    }

    @Test
    void aFreedFileNoLongerCountsAsWaiting() throws IOException {
        List<Path> synced = new CopyOnWriteArrayList<>();
        GradualDeletion deletion = new GradualDeletion(() -> 2 * LARGE_BYTES, synced::add);
        for (int i = 0; i < 2; i++) {
            writeLarge("large");
            deletion.delete(root.resolve("large"));
            discardAndAwaitRoom("next");
        }
        assertThat(synced).hasSize(2);
    }

    private void discardAndAwaitRoom(String path) throws IOException {
        writeLarge(path);
        try (FileChannel reader = FileChannel.open(root.resolve(path))) {
            disk.discard(path);
            assertThat(disk.exists(path)).isFalse();
            awaitRoom(reader);
        }
    }

    private static void awaitRoom(FileChannel reader) throws IOException {
        while (reader.size() > LARGE_BYTES / 2) {
            Thread.onSpinWait();
        }
    }

    private void writeLarge(String path) throws IOException {
        try (DiskFile file = disk.create(path)) {
            file.write(0, ByteBuffer.allocate(LARGE_BYTES));
        }
    }

    @Test
    void openNeedsAnExistingFile() {
        assertThatThrownBy(() -> disk.open("b")).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void filesOutsideTheDataDirectoryAreRefused() {
        assertThatThrownBy(() -> disk.open("../b")).hasMessageContaining("leaves the data directory");
    }

    @Test
    void aLogIsRecoveredFromRealFiles() throws IOException {
        WriteAheadLog.Options options = new WriteAheadLog.Options(64 * 1024, 1 << 20);
        LogHistory history = new LogHistory(5);
        for (int start = 0; start < 5; start++) {
            NodeLoader.Loaded node = NodeLoader.open(disk, options, 4096, new Random(start));
            WriteAheadLog log = node.log();
            for (int step = 0; step < 300; step++) {
                history.step(log);
            }
            history.sync(log);
            log.close();
            WriteAheadLog.Opened found = WriteAheadLog.open(disk, "wal", options, new Random(start), group -> 0);
            assertThat(history.possible()).containsExactly(found.groups());
            for (int group = 0; group < LogHistory.GROUPS; group++) {
                node.snapshots().deleteAll(group);
            }
            found.groups().forEach((group, state) -> writeSnapshotAtMark(node.snapshots(), group, state.snapshot()));
            // the next start forgets the groups whose replicas were deleted
            history.restartFrom(found.groups(), Set.of());
        }
    }

    private static void writeSnapshotAtMark(SnapshotFiles snapshots, int group, SnapshotPoint mark) {
        if (mark.index() > 0) {
            try {
                SnapshotFilesTest.write(snapshots, new SnapshotId(group, mark), SnapshotFilesTest.payload(10_000));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    @Tag("check")
    @Test
    void aLackOfDescriptorsIsNoBrokenDisk() throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -n 60 && exec \"$@\"", "sh"));
        command.addAll(JavaCommand.of(List.of(), CrowdedProcess.class, root.toString()));
        Process process = new ProcessBuilder(command).inheritIO().start();
        assertThat(process.waitFor()).isEqualTo(CrowdedProcess.AS_TOLD);
    }
}
