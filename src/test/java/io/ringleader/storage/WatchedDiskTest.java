package io.ringleader.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.FileDisk;
import io.ringleader.storage.disk.FileGoneException;
import io.ringleader.storage.snapshot.SnapshotFiles;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import io.ringleader.storage.wal.Segment;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchedDiskTest {
    private static final List<String> UNNEEDED =
            List.of("nodes", "lock", "wal/spare.tmp", "wal/notes.log", "trash/1.log", "damaged-1/" + segment(1));

    @TempDir
    Path parent;

    private Path root;
    private WatchedDisk disk;

    @BeforeEach
    void watch() throws IOException {
        root = parent.resolve("data");
        write(UNNEEDED);
        write(List.of("identity", segment(1), segment(2)));
        FileDisk files = new FileDisk(root);
        files.pin();
        disk = new WatchedDisk(files);
        disk.watch();
    }

    @Test
    void anEmptiedSegmentIsALoss() throws IOException {
        Files.writeString(root.resolve(segment(1)), "");
        assertThat(isLost()).isTrue();
    }

    @Test
    void aStubCountsUntilTheNameOfTheNextSnapshotIsDurable() throws IOException {
        String next = SnapshotFiles.pathOf(NodeLoader.SNAPSHOT_DIRECTORY, new SnapshotId(0, new SnapshotPoint(7, 2)));
        write(List.of(next + ".tmp"));
        disk.watchStub(0, 2);
        disk.rename(next + ".tmp", next);
        assertThat(disk.stubCount()).isOne();
        disk.syncDirectory(NeededFiles.directoryOf(next));
        assertThat(disk.stubCount()).isZero();
    }

    @Test
    void aDeletedSnapshotFromBeforeTheStartMustBeWrittenAgain() throws IOException {
        SnapshotId id = new SnapshotId(0, new SnapshotPoint(7, 1));
        String snapshot = SnapshotFiles.pathOf(NodeLoader.SNAPSHOT_DIRECTORY, id);
        write(List.of(snapshot));
        disk = new WatchedDisk(new FileDisk(root));
        disk.watch();
        assertThat(disk.check()).isEmpty();
        Files.delete(root.resolve(snapshot));
        assertThat(disk.check()).containsExactly(id);
    }

    @Test
    void anExactCopyMayReplaceOnlyASegmentThatIsComplete() throws IOException {
        replaceByCopy(segment(2));
        assertThat(isLost()).isFalse();
        disk.rename("wal/spare.tmp", segment(3));
        replaceByCopy(segment(3));
        assertThat(isLost()).isTrue();
    }

    @Test
    void aFileMayGetANewInodeWhenTheRecoveryWritesToIt() throws IOException {
        disk = new WatchedDisk(new FileDisk(root));
        replaceByCopy(segment(2)); // as an overlay file system does at the first write
        try (DiskFile file = disk.open(segment(2))) {
            file.write(0, ByteBuffer.allocate(1));
        }
        disk.watch();
        assertThat(isLost()).isFalse();
    }

    @Test
    void aFileThatIsEmptiedDuringTheRecoveryIsALoss() throws IOException {
        disk = new WatchedDisk(new FileDisk(root));
        Files.writeString(root.resolve(segment(1)), "");
        disk.watch();
        assertThat(isLost()).isTrue();
    }

    @Test
    void anotherFileOfTheSameSizeIsALoss() throws IOException {
        Files.move(
                Files.writeString(parent.resolve("other"), "CONTENT"),
                root.resolve("identity"),
                StandardCopyOption.ATOMIC_MOVE);
        assertThat(isLost()).isTrue();
    }

    @Test
    void aWriteThatFindsTheDirectoryGoneDoesNotStopTheNode() throws IOException {
        Files.move(root, parent.resolve("elsewhere"));
        assertThatThrownBy(() -> CheckedText.replace(disk, "nodes", "")).isInstanceOf(FileGoneException.class);
        assertThat(disk.isLost()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "wal"})
    void theAlarmNamesADirectoryThatIsAnotherOne(String directory) throws IOException {
        Files.move(root.resolve(directory), parent.resolve("hidden"));
        Files.createDirectory(root.resolve(directory));
        requireAlarm(root.resolve(directory)
                + " is no longer the directory that this node has opened. Perhaps a disk was mounted there.");
    }

    @Test
    void theAlarmNamesAMissingFile() throws IOException {
        Files.delete(root.resolve(segment(1)));
        requireAlarm("Another program has deleted or moved " + root.resolve(segment(1)) + ".");
    }

    @Test
    void theAlarmNamesAChangedFile() throws IOException {
        Files.writeString(root.resolve("identity"), "");
        requireAlarm("Another program has shortened or replaced " + root.resolve("identity") + ".");
    }

    private void requireAlarm(String message) {
        disk.check();
        assertThatThrownBy(() -> disk.list("")).hasMessage(message);
    }

    @Test
    void aDirectoryThatDisappearsWhileItIsCreatedDoesNotStopTheNode() throws IOException {
        failCreation(new NoSuchFileException("snapshots/1"));
        assertThatThrownBy(() -> disk.createDirectories("snapshots/1")).isInstanceOf(FileGoneException.class);
        assertThat(isLost()).isFalse();
    }

    @Test
    void aBrokenDiskThatCreatesNoDirectoryStopsTheNode() throws IOException {
        IOException broken = new IOException("Input/output error");
        failCreation(broken);
        assertThatThrownBy(() -> disk.createDirectories("snapshots/1")).isSameAs(broken);
    }

    /** A real cleaner hits the moment between two system calls too rarely for a test. */
    private void failCreation(IOException failure) throws IOException {
        Disk real = new FileDisk(root);
        disk = new WatchedDisk((Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("createDirectories")) {
                        throw failure;
                    }
                    return method.invoke(real, arguments);
                }));
        disk.watch();
    }

    @Test
    void aLostDiskKeepsItsRemainingFiles() throws IOException {
        Files.delete(root.resolve("identity"));
        disk.check();
        disk.discard(segment(1));
        assertThat(root.resolve(segment(1))).exists();
    }

    @Test
    void filesThatNoStartNeedsMayBeDeleted() throws IOException {
        for (String path : UNNEEDED) {
            Files.delete(root.resolve(path));
        }
        assertThat(isLost()).isFalse();
    }

    @Test
    void aHardLinkAndANewTimeStampAreNoLoss() throws IOException {
        Files.setLastModifiedTime(
                Files.createLink(parent.resolve("link"), root.resolve(segment(2))), FileTime.fromMillis(5_000));
        assertThat(isLost()).isFalse();
    }

    @Test
    void aCheckThatFailsIsNoLoss() throws IOException {
        Files.move(root, parent.resolve("elsewhere"));
        Files.createSymbolicLink(root, root);
        assertThatThrownBy(() -> disk.stamp("identity")).isInstanceOf(IOException.class);
        assertThat(isLost()).isFalse();
        Files.delete(root);
    }

    @Test
    void changesByTheNodeDuringACheckAreNoLoss() throws IOException {
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> checks = CompletableFuture.runAsync(() -> {
            while (!isDone.get()) {
                disk.check();
            }
        });
        try {
            for (int next = 3; next < 500; next++) {
                disk.rename(segment(next - 2), "wal/spare.tmp");
                try (DiskFile file = disk.open("wal/spare.tmp")) {
                    file.write(0, ByteBuffer.allocate(100));
                    disk.rename("wal/spare.tmp", segment(next));
                }
                try (DiskFile file = disk.open(segment(next - 1))) {
                    disk.shorten(segment(next - 1), file, 5);
                }
                disk.create("cluster.tmp").close();
                disk.rename("cluster.tmp", "cluster");
            }
        } finally {
            isDone.set(true);
            checks.join();
        }
        assertThat(isLost()).isFalse();
    }

    private boolean isLost() {
        disk.check();
        return disk.isLost();
    }

    private void write(List<String> paths) throws IOException {
        for (String path : paths) {
            Files.createDirectories(root.resolve(path).getParent());
            Files.setLastModifiedTime(Files.writeString(root.resolve(path), "content"), FileTime.fromMillis(1_000));
        }
    }

    private void replaceByCopy(String path) throws IOException {
        Path copy = Files.copy(root.resolve(path), parent.resolve("copy"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(copy, root.resolve(path), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String segment(int sequence) {
        return "wal/" + Segment.fileName(sequence);
    }
}
