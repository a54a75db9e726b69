package io.ringleader.node.persist;

import static io.ringleader.storage.Storage.paths;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.snapshot.SnapshotFiles;
import io.ringleader.store.Command;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotWritingTest {
    private static final SnapshotPoint POINT = new SnapshotPoint(7, 2);
    private static final int VALUE_BYTES = 1 << 10;
    private static final int ITEMS = 4_000;
    private static final int PIECES = ITEMS * VALUE_BYTES / SnapshotWriting.PIECE_BYTES;

    private final MemoryDisk disk = new MemoryDisk(1);
    private final SnapshotKeeper keeper = new SnapshotKeeper(new SnapshotFiles(disk, "snapshots", 1 << 16), 4);
    private final PartitionStore store = new PartitionStore(3);
    private SnapshotWriting snapshot;

    /** Gives all items a new value. Their snapshot has several pieces. */
    private static void set(PartitionStore store, String letter) {
        String value = letter.repeat(VALUE_BYTES);
        for (int i = 1; i <= ITEMS; i++) {
            long index = store.appliedIndex() + 1;
            byte[] batch = Command.batch(1, 1, index, List.of(Command.set("key" + i, value)));
            store.apply(index, CommandBatch.stamp(batch, 0, batch.length, 1_000, 1L << 30, 1 << 20), new ByteWriter());
        }
    }

    /** Writes the first piece. */
    private void begin() {
        set(store, "a");
        snapshot = new SnapshotWriting(3, POINT, Configuration.NONE, store.beginCapture());
        assertThat(keeper.writePiece(snapshot).orElseThrow().whole()).isFalse();
    }

    private List<String> files() {
        return paths(disk, "snapshots/.*");
    }

    @Test
    void aDeletedReplicaLeavesNoUnfinishedSnapshot() throws IOException {
        begin();
        keeper.deleteAll(3);
        assertThat(files()).isEmpty();
    }

    @Test
    void aPieceIsOnTheDiskBeforeTheNext() throws IOException {
        begin();
        assertThat(files()).hasSize(1);
        disk.syncDirectory("snapshots/3");
        byte[] written = disk.content(files().get(0), 0, SnapshotWriting.PIECE_BYTES / 2);
        disk.powerLoss();
        assertThat(disk.content(files().get(0)))
                .startsWith(written)
                .hasSizeGreaterThan(SnapshotWriting.PIECE_BYTES / 2)
                .hasSizeLessThan(2 * SnapshotWriting.PIECE_BYTES);
    }

    @Test
    void aSnapshotIsTheStateAtItsBeginning() throws IOException {
        begin();
        PartitionStore then = new PartitionStore(3);
        set(then, "a");
        SnapshotWriting.Progress progress;
        int pieces = 1;
        do {
            set(store, "b");
            set(store, "c");
            progress = keeper.writePiece(snapshot).orElseThrow();
            pieces++;
        } while (!progress.whole());
        assertThat(pieces).isBetween(PIECES, PIECES + 1);
        assertThat(progress.bytes()).isEqualTo(keeper.fileBytes(3, POINT));
        assertThat(keeper.load(3, POINT).digest()).isEqualTo(then.digest()).isNotEqualTo(store.digest());
    }

    @Test
    void anUnfinishedSnapshotGivesItsRoomBack() {
        begin();
        disk.faults().setCapacityBytes(disk.usedBytes());
        assertThat(keeper.writePiece(snapshot)).isEmpty();
        assertThat(files()).isEmpty();
    }
}
