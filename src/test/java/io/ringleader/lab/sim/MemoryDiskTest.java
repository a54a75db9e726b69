package io.ringleader.lab.sim;

import static io.ringleader.Failures.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.DiskFaults.Target;
import io.ringleader.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks those faults of {@link MemoryDisk} that a node must survive without a sign. If such a fault did not happen,
 * the tests that use it would still pass.
 */
class MemoryDiskTest {
    private static final int SECTOR = MemoryDisk.SECTOR_BYTES;
    private static final String FILE = "dir/file";
    private static final String OTHER = "dir/other";

    private final MemoryDisk disk = new MemoryDisk(1);

    /** Two durable files of eight sectors, filled with 1 and with 2. */
    @BeforeEach
    void twoFiles() throws IOException {
        disk.createDirectories("dir");
        disk.syncDirectory("");
        for (String path : new String[] {FILE, OTHER}) {
            DiskFile file = disk.create(path);
            file.write(0, filled(8 * SECTOR, path.equals(FILE) ? 1 : 2));
            file.sync();
        }
        disk.syncDirectory("dir");
    }

    private static ByteBuffer filled(int length, int value) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return ByteBuffer.wrap(bytes);
    }

    private void writeAndSync(String path, int sector, int sectors, int value) throws IOException {
        DiskFile file = disk.open(path);
        file.write((long) sector * SECTOR, filled(sectors * SECTOR, value));
        file.sync();
    }

    private int valueAt(String path, int sector) {
        return disk.content(path, (long) sector * SECTOR, 1)[0];
    }

    private byte[] read(String path) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(8 * SECTOR);
        disk.open(path).read(0, target);
        return target.array();
    }

    @Test
    void aPowerLossKeepsSyncedBytes() throws IOException {
        writeAndSync(FILE, 0, 1, 7);
        disk.open(FILE).write(SECTOR, filled(6 * SECTOR, 8));
        disk.powerLoss();
        assertThat(valueAt(FILE, 0)).isEqualTo(7);
        TreeSet<Integer> found = new TreeSet<>();
        for (int sector = 1; sector < 7; sector++) {
            found.add(valueAt(FILE, sector));
        }
        assertThat(found).as("some sectors arrived, some did not").containsExactly(1, 8);
    }

    @Test
    void thePowerGoesAtEveryChangeThatIsAskedFor() throws IOException {
        for (int change = 1; change <= 6; change++) {
            disk.losePowerAfter(change);
            int done = 0;
            try {
                DiskFile file = disk.create("dir/new" + change);
                done++;
                file.write(0, filled(10, 3));
                done++;
                file.sync();
                done++;
                disk.rename("dir/new" + change, "dir/renamed" + change);
                done++;
                disk.syncDirectory("dir");
                done++;
                disk.delete("dir/renamed" + change);
            } catch (MemoryDisk.PowerLost _) {
                assertThat(done).isEqualTo(change - 1);
            }
            assertThatThrownBy(() -> disk.exists(FILE)).isInstanceOf(MemoryDisk.PowerLost.class);
            disk.powerLoss();
            assertThat(disk.exists(FILE)).isTrue();
        }
    }

    @Test
    void theSyncAfterAFailedOneWritesNothing() throws IOException {
        DiskFile file = disk.open(FILE);
        disk.faults().failSyncs(FILE::equals);
        file.write(0, filled(8 * SECTOR, 9));
        assertFails(file::sync, IOException.class, FILE);
        disk.faults().failSyncs(path -> false);
        file.sync();
        assertThat(disk.content(FILE)).as("what is read is new").containsOnly(9);
        disk.powerLoss();
        assertThat(disk.content(FILE))
                .as("what is durable is a mixture")
                .contains(1)
                .contains(9);
    }

    @Test
    void rotChangesOneDurableBit() throws IOException {
        byte[] good = disk.content(FILE);
        Damage rotten = disk.rot(FILE::equals, false).orElseThrow();
        assertThat(differingBits(disk.content(FILE), good)).isEqualTo(1);
        disk.powerLoss();
        assertThat(differingBits(read(FILE), good)).isEqualTo(1);
        assertThat(disk.damages()).containsExactly(rotten);
        writeAndSync(FILE, 0, 8, 1);
        assertThat(disk.damages()).as("written again").isEmpty();
    }

    @Test
    void damageMakesNothingElseDurable() throws IOException {
        disk.open(FILE).write(0, filled(SECTOR, 9));
        disk.flipBit(FILE, 5L * SECTOR, 1);
        MemoryDisk copy = disk;
        boolean lost = false;
        for (int i = 0; i < 20 && !lost; i++) {
            copy.powerLoss();
            lost = valueAt(FILE, 0) == 1;
            copy.open(FILE).write(0, filled(SECTOR, 9));
        }
        assertThat(lost).isTrue();
        assertThat(valueAt(FILE, 5)).isEqualTo(3);
    }

    @Test
    void aMisdirectedWriteLandsElsewhereInTheFile() throws IOException {
        disk.faults().misdirectNextSync(FILE::equals, new Target(FILE, 6L * SECTOR));
        writeAndSync(FILE, 1, 2, 7);
        assertThat(valueAt(FILE, 1)).isEqualTo(1);
        assertThat(valueAt(FILE, 2)).isEqualTo(1);
        assertThat(valueAt(FILE, 6)).isEqualTo(7);
        assertThat(valueAt(FILE, 7)).isEqualTo(7);
        assertThat(disk.damages()).hasSize(4).allMatch(damage -> damage.kind() == Damage.Kind.MISDIRECTED_WRITE);
    }

    @Test
    void aLostWriteMayBeVisibleUntilTheNextSync() throws IOException {
        disk.faults().loseNextSyncOnceFollowed(FILE::equals);
        writeAndSync(FILE, 1, 1, 5);
        writeAndSync(FILE, 1, 4, 7);
        assertThat(valueAt(FILE, 2)).isEqualTo(7);
        // like an append, this write contains the last sector of the write before it
        writeAndSync(FILE, 4, 2, 8);
        assertThat(valueAt(FILE, 1)).as("what was there before").isEqualTo(5);
        assertThat(valueAt(FILE, 2)).isEqualTo(1);
        assertThat(valueAt(FILE, 3)).isEqualTo(1);
        assertThat(valueAt(FILE, 4)).isEqualTo(8);
        assertThat(disk.damages()).hasSize(3);
    }

    private static int differingBits(byte[] one, byte[] other) {
        int bits = 0;
        for (int i = 0; i < one.length; i++) {
            bits += Integer.bitCount((one[i] ^ other[i]) & 0xFF);
        }
        return bits;
    }
}
