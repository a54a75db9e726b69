package io.ringleader.storage;

import static io.ringleader.Failures.assertFails;
import static io.ringleader.storage.Storage.losesPower;
import static io.ringleader.storage.Storage.persist;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.it.KeptBytes;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.recovery.RecoveryId;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.DataDirectoryException;
import io.ringleader.storage.disk.OtherReleaseException;
import io.ringleader.storage.snapshot.SnapshotFilesTest;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ClusterFileTest {
    private static final ClusterFile NEW = new ClusterFile(0, 16, -5, false, new byte[0]);
    private static final ClusterFile FOUNDED =
            new ClusterFile(Long.MIN_VALUE, 16, -5, true, SnapshotFilesTest.payload(999));

    private final MemoryDisk disk = new MemoryDisk(1);

    private static void assertContains(MemoryDisk disk, ClusterFile written) throws IOException {
        assertThat(ClusterFile.read(disk)).get().usingRecursiveComparison().isEqualTo(written);
    }

    @Test
    void theSystemLanguageDoesNotChangeTheDigitsInTheFile() throws IOException {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
        try {
            FOUNDED.write(disk);
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
        assertContains(disk, FOUNDED);
    }

    @Tag("check")
    @Test
    void aCrashLeavesTheOldOrTheNewClusterFile() throws IOException {
        boolean crashed = true;
        for (int at = 1; crashed; at++) {
            for (int luck = 0; luck < 20; luck++) {
                MemoryDisk crashing = new MemoryDisk(31L * at + luck);
                NEW.write(crashing);
                crashing.losePowerAfter(at);
                crashed = losesPower(() -> FOUNDED.write(crashing));
                crashing.powerLoss();
                boolean isOld =
                        crashed && !ClusterFile.read(crashing).orElseThrow().founded();
                assertContains(crashing, isOld ? NEW : FOUNDED);
            }
        }
    }

    @Test
    void everyFlippedBitIsRefused() throws IOException {
        FOUNDED.write(disk);
        for (int offset = 0; offset < disk.content("cluster").length; offset++) {
            disk.flipBit("cluster", offset, offset % 7);
            assertFails(() -> ClusterFile.read(disk), DamagedFileException.class, "cluster is damaged");
            disk.flipBit("cluster", offset, offset % 7);
        }
    }

    @Test
    void dataWithoutTheFileIsRefused() throws IOException {
        WriteAheadLog log = NodeLoader.open(disk, new WriteAheadLog.Options(8192, 1), 100, new Random(1))
                .log();
        assertThat(ClusterFile.read(disk)).as("nothing is written yet").isEmpty();
        persist(log, 0, new Created(1, Configuration.NONE));
        assertThatThrownBy(() -> ClusterFile.read(disk))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("cluster is missing, but there is data in memory:/wal");
    }

    @Test
    void anotherFormatIsNotCalledDamaged() throws IOException {
        CheckedText.replace(disk, "cluster", "ringleader cluster, format 3\n");
        assertFails(() -> ClusterFile.read(disk), OtherReleaseException.class, "\"ringleader cluster, format 3\"");
    }

    @Test
    void aRingThatIsTooLargeForTheFileIsRefusedBeforeItIsWritten() throws IOException {
        NEW.write(disk);
        assertThatThrownBy(() -> new ClusterFile(1, 16, 1, true, new byte[1 << 20]).write(disk))
                .isInstanceOf(IllegalArgumentException.class);
        assertContains(disk, NEW);
    }

    @Test
    void theBytesOfFormat4StayAsTheyAre() throws IOException {
        ClusterFile.Recovery recovery = new ClusterFile.Recovery(new RecoveryId(5, 0), new RecoveryId(6, 7));
        ClusterFile file = new ClusterFile(77, 16, 3, true, new byte[] {1}, 12, Map.of(), recovery);
        file.write(disk);
        assertContains(disk, file);
        KeptBytes.assertKept("cluster file 4", disk.content("cluster"));
    }
}
