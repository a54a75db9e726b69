package io.ringleader.node.persist;

import static io.ringleader.storage.Storage.paths;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.budget.ItemHeap;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.snapshot.SnapshotFiles;
import io.ringleader.storage.snapshot.SnapshotWriter;
import io.ringleader.store.PartitionStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SnapshotKeeperTest {
    private static final SnapshotPoint POINT = new SnapshotPoint(7, 2);
    private static final SnapshotPoint NEWER = new SnapshotPoint(9, 2);
    private static final Configuration VOTERS = new Configuration(5, List.of(1L, 2L, 3L));
    private static final int CHUNK_BYTES = 50;
    /** The offset of the format's version in the content of a file. */
    private static final int VERSION_OFFSET = 9;

    private final MemoryDisk sourceDisk = new MemoryDisk(1);
    private final MemoryDisk disk = new MemoryDisk(2);
    private int damages;
    private final SnapshotKeeper source = keeper(sourceDisk);
    private final SnapshotKeeper target = keeper(disk);

    private static SnapshotKeeper keeper(MemoryDisk disk) {
        return new SnapshotKeeper(new SnapshotFiles(disk, "snapshots", 1_000), 4);
    }

    private InstallSnapshot chunk(long offset) {
        SnapshotKeeper.Chunk chunk =
                source.read(3, POINT, offset, CHUNK_BYTES, () -> damages++).orElseThrow();
        return new InstallSnapshot(1, 2, 5, POINT, offset, chunk.data(), chunk.last());
    }

    /** Writes a snapshot, and returns the length of its file. */
    private long writeSource() {
        return write(source, POINT).orElseThrow().bytes();
    }

    /** Writes a snapshot that is so short that it has one piece. */
    private static Optional<SnapshotWriting.Progress> write(SnapshotKeeper keeper, SnapshotPoint point) {
        return keeper.writePiece(new SnapshotWriting(3, point, VOTERS, new PartitionStore(3).beginCapture()));
    }

    /** The memory of the items in a capture becomes free only when nothing refers to the capture any more. */
    @Test
    void aCompleteSnapshotIsNotKeptInMemory() {
        WeakReference<SnapshotWriting> written = writeAndForget();
        System.gc();
        assertThat(written.get()).isNull();
    }

    private WeakReference<SnapshotWriting> writeAndForget() {
        SnapshotWriting snapshot = new SnapshotWriting(3, POINT, VOTERS, new PartitionStore(3).beginCapture());
        assertThat(source.writePiece(snapshot).orElseThrow().whole()).isTrue();
        return new WeakReference<>(snapshot);
    }

    private List<String> files() {
        return paths(disk, "snapshots/.*");
    }

    /** Sends the file from this offset to its end, and returns the loaded snapshot. */
    private SnapshotKeeper.Loaded receiveFrom(long offset) {
        SnapshotKeeper.Received received = SnapshotKeeper.Received.upTo(offset);
        while (received.loaded().isEmpty()) {
            received = target.receive(3, chunk(received.nextOffset())).orElseThrow();
        }
        return received.loaded().get();
    }

    @Test
    void aSnapshotArrivesDespiteLostChunks() throws IOException {
        writeSource();
        assertThat(target.receive(3, chunk(0)).orElseThrow().nextOffset()).isEqualTo(CHUNK_BYTES);
        assertThat(target.receive(3, chunk(0)).orElseThrow().nextOffset()).isEqualTo(CHUNK_BYTES);
        assertThat(target.receive(3, chunk(2 * CHUNK_BYTES)).orElseThrow().nextOffset())
                .isEqualTo(CHUNK_BYTES);
        assertThat(receiveFrom(CHUNK_BYTES).store().digest()).isEqualTo(new PartitionStore(3).digest());
        assertThat(files()).singleElement().asString().endsWith(".snap");
    }

    @Test
    void aTransferContinuesAfterAnotherLeaderHasBegunItsOwn() {
        writeSource();
        target.receive(3, chunk(0));
        target.receive(3, new InstallSnapshot(7, 2, 6, NEWER, 0, new byte[10], false));
        assertThat(target.receive(3, chunk(CHUNK_BYTES)).orElseThrow().nextOffset())
                .isEqualTo(2 * CHUNK_BYTES);
    }

    @Test
    void aCompleteSnapshotEndsTheTransfersOfOtherLeaders() {
        writeSource();
        target.receive(3, new InstallSnapshot(7, 2, 4, NEWER, 0, new byte[10], false));
        receiveFrom(0);
        assertThat(files()).singleElement().asString().endsWith(".snap");
    }

    @Test
    void aDamagedTransferBeginsAgain() {
        writeSource();
        InstallSnapshot first = chunk(0);
        byte[] damaged = first.data().clone();
        damaged[CHUNK_BYTES - 1] ^= 1;
        target.receive(3, new InstallSnapshot(1, 2, 5, POINT, 0, damaged, false));
        SnapshotKeeper.Received received = SnapshotKeeper.Received.upTo(CHUNK_BYTES);
        while (received.nextOffset() > 0) {
            received = target.receive(3, chunk(received.nextOffset())).orElseThrow();
            assertThat(received.loaded()).isEmpty();
        }
        assertThat(files()).isEmpty();
        receiveFrom(0);
    }

    @Test
    void aCompleteFileIsVerifiedAgainBeforeTheReplicaDropsItsItems() {
        writeSource();
        receiveFrom(0);
        target.limitHeap(new ItemHeap(1, () -> 0));
        assertThat(target.receive(3, chunk(0))).contains(SnapshotKeeper.Received.NEEDS_ROOM);
        assertThat(disk.rot(path -> path.endsWith(".snap"), false)).isPresent();
        assertThat(target.receive(3, chunk(0))).contains(SnapshotKeeper.Received.upTo(0));
        assertThat(files()).isEmpty();
    }

    @Test
    void aFileDamagedOnTheSendersDiskIsNotSentAgain() {
        writeSource();
        assertThat(sourceDisk.rot(path -> path.endsWith(".snap"), false)).isPresent();
        SnapshotKeeper.Received received = SnapshotKeeper.Received.upTo(0);
        do {
            received = target.receive(3, chunk(received.nextOffset())).orElseThrow();
            assertThat(damages).isZero();
        } while (received.nextOffset() > 0);
        assertThat(source.read(3, POINT, 0, CHUNK_BYTES, () -> damages++)).isEmpty();
        assertThat(damages).isEqualTo(1);
        writeSource();
        receiveFrom(0); // a new snapshot has replaced the old one
        assertThat(damages).isEqualTo(1);
    }

    @Test
    void aFileThatCannotBeReadIsReportedAsDamaged() {
        writeSource();
        sourceDisk.faults().failReads(access -> access.path().endsWith(".snap"));
        assertThat(source.read(3, POINT, 0, CHUNK_BYTES, () -> damages++)).isEmpty();
        assertThat(damages).isEqualTo(1);
    }

    @Test
    void aMissingFileIsReportedAsDamaged() {
        assertThat(source.read(3, POINT, 0, CHUNK_BYTES, () -> damages++)).isEmpty();
        assertThat(damages).isEqualTo(1);
    }

    @Test
    void aReceiverWithAFullDiskStartsTheTransferAgain() {
        writeSource();
        target.receive(3, chunk(0));
        disk.faults().setCapacityBytes(CHUNK_BYTES);
        assertThat(target.receive(3, chunk(CHUNK_BYTES))).isEmpty();
        assertThat(files()).isEmpty();
        disk.faults().setCapacityBytes(Long.MAX_VALUE);
        assertThat(target.receive(3, chunk(CHUNK_BYTES)).orElseThrow().nextOffset())
                .isZero();
        receiveFrom(0);
    }

    @Test
    void theReceiverOfASnapshotKnowsItsLength() throws IOException {
        long fileBytes = writeSource();
        assertThat(fileBytes).isGreaterThan(2 * CHUNK_BYTES);
        assertThat(source.fileBytes(3, POINT)).isEqualTo(fileBytes);
        assertThat(receiveFrom(0).fileBytes()).isEqualTo(fileBytes);
    }

    @Test
    void noSnapshotOfADeletedReplicaStays() throws IOException {
        byte[] bytes = receiveOneAndBeginTheNewer();
        assertThat(files()).hasSize(2);
        target.deleteAll(3);
        assertThat(files()).isEmpty();
        assertThat(target.receive(3, new InstallSnapshot(1, 2, 5, NEWER, bytes.length, bytes, false))
                        .orElseThrow()
                        .nextOffset())
                .as("the transfer for the next replica begins at offset 0")
                .isZero();
    }

    @Test
    void aNewerSnapshotReplacesOneThatIsBeingReceived() {
        byte[] bytes = receiveOneAndBeginTheNewer();
        SnapshotPoint newest = new SnapshotPoint(11, 2);
        target.receive(3, new InstallSnapshot(1, 2, 5, newest, 0, Arrays.copyOf(bytes, 10), false));
        assertThat(files())
                .as("the complete snapshot, and the newest unfinished one")
                .hasSize(2);
        assertThat(write(target, newest)).isPresent();
        target.deleteOlder(3, newest);
        assertThat(files()).filteredOn(path -> path.endsWith(".snap")).hasSize(1);
    }

    @Test
    void anIncompleteSnapshotIsDeletedWithTheOlderOnes() {
        writeSource();
        target.receive(3, chunk(0));
        write(target, NEWER);
        target.deleteOlder(3, NEWER);
        assertThat(files()).singleElement().asString().endsWith(".snap");
    }

    @Test
    void aSnapshotStaysUntilItIsSent() {
        writeSource();
        write(source, NEWER);
        source.pin(3, Set.of(POINT));
        source.deleteOlder(3, NEWER);
        receiveFrom(0);
        SnapshotPoint newest = new SnapshotPoint(11, 2);
        write(source, newest);
        source.pin(3, Set.of());
        source.deleteOlder(3, newest);
        assertThat(source.read(3, POINT, 0, CHUNK_BYTES, () -> damages++)).isEmpty();
        assertThat(source.read(3, NEWER, 0, CHUNK_BYTES, () -> damages++)).isEmpty();
        assertThat(source.read(3, newest, 0, CHUNK_BYTES, () -> damages++)).isPresent();
    }

    @Test
    void aFileOfAnotherReleaseIsRefusedWithInstructions() throws IOException {
        SnapshotFiles files = new SnapshotFiles(disk, "snapshots", 1_000);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new PartitionStore(3).beginCapture().encoder().writePiece(Long.MAX_VALUE, bytes::write);
        byte[] payload = bytes.toByteArray();
        payload[VERSION_OFFSET] = 9;
        try (SnapshotWriter writer = files.create(new SnapshotFiles.SnapshotId(3, POINT), VOTERS)) {
            writer.write(payload, 0, payload.length);
            writer.commit();
        }
        assertThatThrownBy(() -> target.load(3, POINT))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(disk.describe("snapshots/3/"))
                .hasMessageContaining("has format version 9; this release reads versions 5 to 8 and 261 to 264.")
                .hasMessageContaining("Start the release that wrote it.")
                .hasMessageContaining("move this node's data directory away as a whole");
    }

    /** Lets the target receive a whole snapshot, and the first chunk of a newer snapshot. Returns that chunk. */
    private byte[] receiveOneAndBeginTheNewer() {
        writeSource();
        receiveFrom(0);
        write(source, NEWER);
        byte[] bytes = source.read(3, NEWER, 0, CHUNK_BYTES, () -> damages++)
                .orElseThrow()
                .data();
        target.receive(3, new InstallSnapshot(1, 2, 5, NEWER, 0, bytes, false));
        return bytes;
    }
}
