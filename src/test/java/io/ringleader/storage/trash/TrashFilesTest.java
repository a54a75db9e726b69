package io.ringleader.storage.trash;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.it.KeptBytes;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.DataDirectory;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the trash by itself. TrashTest tests it within a node. */
class TrashFilesTest {
    private static final int STATE_BYTES = 1_000;
    private static final long RESERVE_BYTES = 100_000;

    private final VirtualWorld world = new VirtualWorld(1);
    private final MemoryDisk disk = new MemoryDisk(1);
    private long freeBytes = RESERVE_BYTES;

    /** Returns a disk that shows the room of a deleted file only after two seconds, like XFS under load. */
    private Disk freeingLate() {
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (self, method, arguments) -> {
                    if (method.getName().equals("delete")) {
                        world.after(2_000, () -> freeBytes += STATE_BYTES);
                    }
                    return method.getName().equals("usableBytes") ? freeBytes : method.invoke(disk, arguments);
                });
    }

    @Test
    void theTrashDeletesOnlyWhatIsNeededEvenIfTheRoomAppearsLate() throws IOException {
        disk.createDirectories(DataDirectory.TRASH);
        for (int i = 0; i < 20; i++) {
            TrashFile state =
                    new TrashFile(world.wallMillis() + i, i, TrashFile.Cause.FLUSHED, new SnapshotPoint(1, 1));
            try (DiskFile file = disk.create("trash/" + state.logName())) {
                file.write(0, ByteBuffer.allocate(STATE_BYTES));
            }
        }
        Trash trash =
                new Trash(freeingLate(), new Trash.Options(100_000, RESERVE_BYTES), world.loop(), world, () -> null);
        world.runMillis(20_000);

        assertThat(trash.summary().flushed()).isEqualTo(16);
    }

    @Test
    void theListOfFlushesKeepsItsFormat() throws IOException {
        new CacheFlushes(disk, "", 3).add(1_000, 2, List.of(5L, 7L));

        KeptBytes.assertKept("flushes of caches 1", disk.content("partition-3.flushes"));
    }
}
