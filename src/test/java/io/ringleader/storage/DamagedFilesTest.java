package io.ringleader.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.Directories;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DamagedFilesTest {
    private static final List<String> FILES = List.of("wal/1.log", "wal.newest", "snapshots/0/1.snap");
    /** A power loss undoes each unsynced change only by chance. */
    private static final int SEEDS = 20;

    @Test
    void aPowerLossUndoesNothingOnceTheNextStartHasFinishedTheMoves() throws IOException {
        MemoryDisk whole = diskWithFiles(0);
        int[] syncs = {0};
        whole.faults().failSyncs(path -> ++syncs[0] < 0);
        setAside(whole);
        for (int failing = 1; failing <= syncs[0]; failing++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                MemoryDisk disk = diskWithFiles(seed);
                int[] left = {failing};
                disk.faults().failSyncs(path -> --left[0] == 0);
                assertThatIOException().isThrownBy(() -> setAside(disk));
                disk.killProcess();
                new DamagedFiles(disk).finish(new Random(1));
                List<String> finished = lastingPaths(disk);

                disk.powerLoss();

                assertThat(lastingPaths(disk))
                        .as("sync %d fails, seed %d", failing, seed)
                        .isEqualTo(finished);
            }
        }
    }

    @Test
    void aDeletedSnapshotDoesNotComeBackAfterTheLogIsSetAside() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            MemoryDisk disk = diskWithFiles(seed);
            disk.delete("snapshots/0/1.snap");
            setAside(disk);
            disk.powerLoss();
            assertThat(disk.list("snapshots/0")).isEmpty();
        }
    }

    @Test
    void aLogOnADiskOfItsOwnIsSetAsideWheneverThePowerFails() throws IOException {
        for (int change = 1; change < 80; change++) {
            MemoryDisk disk = diskWithFiles(change);
            disk.mount("wal");
            Directories.createDurably(disk, "wal/lost+found");
            disk.losePowerAfter(change);
            try {
                setAside(disk);
            } catch (MemoryDisk.PowerLost e) {
                disk.powerLoss();
                setAside(disk);
            }
            disk.powerLoss();

            assertThat(disk.list("wal")).containsExactly("lost+found");
            for (String path : FILES) {
                assertThat(CheckedText.read(disk, "damaged-1970-01-01T00-00-00Z/" + path))
                        .contains("content\n");
            }
        }
    }

    @Test
    void withoutRoomForACopyOfTheLogTheMessageSaysWhatToDo() throws IOException {
        MemoryDisk disk = diskWithFiles(0);
        disk.mount("wal");
        disk.faults().setCapacityBytes(disk.usedBytes() + 30);
        assertThatIOException()
                .isThrownBy(() -> setAside(disk))
                .withMessageContaining("Make room there, or move all files of memory:/wal");
    }

    private static MemoryDisk diskWithFiles(long seed) throws IOException {
        MemoryDisk disk = new MemoryDisk(seed);
        Directories.createDurably(disk, "wal");
        Directories.createDurably(disk, "snapshots/0");
        for (String path : FILES) {
            CheckedText.replace(disk, path, "content\n");
        }
        return disk;
    }

    private static void setAside(MemoryDisk disk) throws IOException {
        new DamagedFiles(disk).setAside(Instant.EPOCH, "a test", new Random(1));
    }

    private static List<String> lastingPaths(MemoryDisk disk) {
        return disk.paths().stream()
                .filter(path -> !path.endsWith(MemoryDisk.TEMPORARY_SUFFIX))
                .toList();
    }
}
