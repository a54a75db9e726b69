package io.ringleader.storage.snapshot;

import static io.ringleader.Failures.assertFails;
import static io.ringleader.storage.Storage.losesPower;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.OtherReleaseException;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

public class SnapshotFilesTest {
    private static final int BLOCK_BYTES = 300;
    private static final SnapshotId OLD = new SnapshotId(4, new SnapshotPoint(10, 2));
    private static final SnapshotId NEW = new SnapshotId(4, new SnapshotPoint(25, 3));
    private static final String NEW_PATH = "snapshots/4/0000000000000019-0000000000000003.snap";

    public static final Configuration VOTERS = new Configuration(5, List.of(1L, -2L, 3L), List.of(4L));

    private final MemoryDisk disk = new MemoryDisk(1);
    private final SnapshotFiles files = files(disk);

    @Test
    void aSnapshotIsReadAsItWasWritten() throws IOException {
        for (int length : new int[] {0, 1, BLOCK_BYTES - 1, BLOCK_BYTES, BLOCK_BYTES + 1, 5000}) {
            SnapshotId id = new SnapshotId(0, new SnapshotPoint(length + 1, 1));
            write(files, id, payload(length));
            disk.powerLoss();
            assertThat(read(files, id)).isEqualTo(payload(length));
        }
    }

    @Test
    void anAbortedSnapshotLeavesNothing() throws IOException {
        SnapshotWriter writer = files.create(NEW, VOTERS);
        writer.write(payload(1000), 0, 1000);
        writer.close();
        assertThat(disk.paths()).isEmpty();
        assertThat(files.scan()).isEmpty();
    }

    /** A process has died after it deleted the old snapshot, and another program has deleted the new snapshot. */
    @Test
    void aPowerLossBringsNoSnapshotBackThatAScanHasNotFound() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            MemoryDisk each = new MemoryDisk(seed);
            write(files(each), OLD, payload(10));
            write(files(each), NEW, payload(10));
            files(each).deleteOlder(NEW.group(), NEW.point().index(), Set.of());
            each.killProcess();
            each.deleteBehindNode(NEW_PATH);
            assertThat(files(each).scan()).isEmpty();

            each.powerLoss();

            assertThat(each.paths()).isEmpty();
        }
    }

    @Test
    void everyDamageToAFileIsFound() throws IOException {
        write(files, NEW, payload(700));
        int size = disk.content(NEW_PATH).length;
        for (int offset = 0; offset < size; offset++) {
            for (int bit = 0; bit < 8; bit++) {
                disk.flipBit(NEW_PATH, offset, bit);
                assertRefused(disk, "bit " + bit + " of offset " + offset);
                disk.flipBit(NEW_PATH, offset, bit);
            }
            MemoryDisk cut = disk.copy(1);
            cut.resize(NEW_PATH, offset);
            assertRefused(cut, "cut at " + offset);
        }
        disk.resize(NEW_PATH, size + 1);
        assertRefused(disk, "one byte more");
    }

    @Test
    void aFileOfAnotherFormatIsNotCalledDamaged() throws IOException {
        write(files, NEW, payload(10));
        ByteBuffer header = ByteBuffer.wrap(disk.content(NEW_PATH, 0, SnapshotFormat.HEADER_BYTES));
        header.putInt(8, 1);
        header.putInt(12, SnapshotFormat.headerCrc(header));
        disk.overwrite(NEW_PATH, 0, header.array());
        assertThatThrownBy(files::scan)
                .isInstanceOf(OtherReleaseException.class)
                .hasMessageContaining(NEW_PATH)
                .hasMessageContaining("format version 1, and this release reads version 2.");
        SnapshotReceiver receiver = files(new MemoryDisk(2)).receive(NEW);
        transfer(files, receiver);
        assertThatThrownBy(receiver::commit).isInstanceOf(OtherReleaseException.class);
    }

    @Test
    void aFileThatCannotBeReadIsNotCalledDamaged() throws IOException {
        write(files, NEW, payload(700));
        disk.breakSector(NEW_PATH, 600);
        assertThatThrownBy(() -> files.verify(NEW))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(CorruptSnapshotException.class);
    }

    @Test
    void onceAllFilesOfAGroupAreDeletedNoneComesBack() throws IOException {
        SnapshotId neighbour = new SnapshotId(5, new SnapshotPoint(1, 1));
        boolean crashed = true;
        for (int at = 1; crashed; at++) {
            for (int luck = 0; luck < 20; luck++) {
                MemoryDisk crashing = new MemoryDisk(31L * at + luck);
                SnapshotFiles target = files(crashing);
                write(target, OLD, payload(100));
                write(target, NEW, payload(100));
                write(target, neighbour, payload(100));
                target.receive(NEW);
                crashing.losePowerAfter(at);
                crashed = losesPower(() -> target.deleteAll(4));
                if (crashed) {
                    // files that the old process has deleted may still return after a power cut
                    crashing.killProcess();
                    files(crashing).deleteAll(4);
                }
                crashing.powerLoss();
                assertThat(crashing.list("snapshots/4")).as("crash at %d", at).isEmpty();
                assertThat(files(crashing).scan()).containsExactly(neighbour);
            }
        }
    }

    @Test
    void aDamagedNewestSnapshotIsNeverReplacedByAnOlderOne() throws IOException {
        write(files, OLD, payload(700));
        write(files, NEW, payload(700));
        disk.flipBit(NEW_PATH, 400, 1);
        assertFails(files::scan, CorruptSnapshotException.class, NEW_PATH, "Block 1");
        assertThat(disk.list("snapshots/4")).hasSize(2);
    }

    @Test
    void aSnapshotUnderTheNameOfAnotherIsRefused() throws IOException {
        write(files, OLD, payload(700));
        disk.rename("snapshots/4/000000000000000a-0000000000000002.snap", NEW_PATH);
        assertThatThrownBy(files::scan).hasMessageContaining("It holds the snapshot of group 4 at index 10 of term 2");
    }

    @Test
    void theLastSnapshotIsNotDeletedForOneThatIsNotThere() throws IOException {
        write(files, OLD, payload(1));
        files.deleteOlder(4, 25, Set.of());
        assertThat(files.scan()).containsExactly(OLD);
        write(files, NEW, payload(1));
        files.deleteOlder(4, 25, Set.of());
        assertThat(files.scan()).containsExactly(NEW);
    }

    @Test
    void aTransferResumesWhereItStopped() throws IOException {
        write(files, NEW, payload(5000));
        MemoryDisk otherDisk = new MemoryDisk(2);
        SnapshotFiles other = files(otherDisk);
        SnapshotReceiver abandoned = other.receive(NEW);
        SnapshotReceiver receiver = other.receive(NEW);
        byte[] first = files.readChunk(NEW, 0, 700);
        assertThat(receiver.append(0, first, 0, first.length)).isEqualTo(700);
        assertThat(receiver.append(0, first, 0, first.length)).isEqualTo(700);
        assertThat(receiver.append(900, first, 0, first.length)).isEqualTo(700);
        abandoned.abort();
        transfer(files, receiver);
        receiver.commit();
        otherDisk.powerLoss();
        assertThat(files(otherDisk).scan()).containsExactly(NEW);
        assertThat(read(other, NEW)).isEqualTo(payload(5000));
        assertThat(files.fileBytes(NEW)).isEqualTo(other.fileBytes(NEW));
    }

    @Test
    void aTransferThatIsNotWholeOrWasDamagedIsNotCommitted() throws IOException {
        write(files, NEW, payload(5000));
        MemoryDisk otherDisk = new MemoryDisk(2);
        SnapshotFiles other = files(otherDisk);
        SnapshotReceiver partial = other.receive(NEW);
        partial.append(0, files.readChunk(NEW, 0, 3000), 0, 3000);
        assertThatThrownBy(partial::commit).isInstanceOf(CorruptSnapshotException.class);
        SnapshotReceiver damaged = other.receive(NEW);
        byte[] whole = files.readChunk(NEW, 0, 1 << 20);
        whole[2222] ^= 1;
        damaged.append(0, whole, 0, whole.length);
        assertThatThrownBy(damaged::commit).isInstanceOf(CorruptSnapshotException.class);
        assertThat(otherDisk.paths()).isEmpty();
    }

    @Test
    void aFailedFsyncMeansNoSnapshot() throws IOException {
        write(files, OLD, payload(1000));
        disk.faults().failSyncs(path -> path.endsWith(".tmp"));
        SnapshotWriter writer = files.create(NEW, VOTERS);
        writer.write(payload(5000), 0, 5000);
        assertThatThrownBy(writer::commit).isInstanceOf(IOException.class);
        writer.abort();
        disk.faults().failSyncs(path -> false);
        assertThat(files.scan()).containsExactly(OLD);
    }

    @Test
    void aCrashAtAnyStepOfACommitLeavesTheOldOrTheNewSnapshotWhole() throws IOException {
        crashAtEveryStep(target -> write(target, NEW, payload(2000)));
    }

    @Test
    void aCrashAtAnyStepOfATransferLeavesTheOldOrTheNewSnapshotWhole() throws IOException {
        SnapshotFiles sender = files(new MemoryDisk(9));
        write(sender, NEW, payload(2000));
        crashAtEveryStep(target -> {
            SnapshotReceiver receiver = target.receive(NEW);
            transfer(sender, receiver);
            receiver.commit();
        });
    }

    private interface Step {
        void run(SnapshotFiles target) throws IOException;
    }

    /**
     * Repeats a step, and lets the power fail at the first change of the disk, then at the second, and so on, until the
     * step succeeds. Tries each crash several times with different random results. After each crash, either the old or
     * the new snapshot must be whole.
     */
    private static void crashAtEveryStep(Step step) throws IOException {
        boolean crashed = true;
        for (int at = 1; crashed; at++) {
            for (int luck = 0; luck < 20; luck++) {
                MemoryDisk disk = new MemoryDisk(31L * at + luck);
                SnapshotFiles files = files(disk);
                write(files, OLD, payload(1000));
                disk.losePowerAfter(at);
                crashed = losesPower(() -> {
                    step.run(files);
                    files.deleteOlder(4, NEW.point().index(), Set.of());
                });
                disk.powerLoss();
                SnapshotFiles restarted = files(disk);
                List<SnapshotId> found = restarted.scan();
                assertThat(found).as("crash at %d", at).hasSize(1);
                if (!crashed) {
                    assertThat(found).containsExactly(NEW);
                }
                assertThat(found.get(0)).isIn(OLD, NEW);
                assertThat(read(restarted, found.get(0)))
                        .isEqualTo(payload(found.get(0).equals(OLD) ? 1000 : 2000));
                assertThat(disk.list("snapshots/4")).as("nothing is left over").hasSize(1);
            }
        }
    }

    private static void assertRefused(MemoryDisk disk, String what) {
        Throwable thrown = catchThrowable(() -> {
            SnapshotFiles files = files(disk);
            files.scan();
            read(files, NEW);
        });
        assertThat(thrown).as(what).isInstanceOf(CorruptSnapshotException.class).hasMessageContaining(NEW_PATH);
    }

    private static void transfer(SnapshotFiles sender, SnapshotReceiver receiver) throws IOException {
        while (receiver.nextOffset() < sender.fileBytes(NEW)) {
            byte[] chunk = sender.readChunk(NEW, receiver.nextOffset(), 333);
            receiver.append(receiver.nextOffset(), chunk, 0, chunk.length);
        }
    }

    static SnapshotFiles files(MemoryDisk disk) {
        return new SnapshotFiles(disk, "snapshots", BLOCK_BYTES);
    }

    public static void write(SnapshotFiles files, SnapshotId id, byte[] payload) throws IOException {
        try (SnapshotWriter writer = files.create(id, VOTERS)) {
            for (int at = 0; at < payload.length; at += 77) {
                writer.write(payload, at, Math.min(77, payload.length - at));
            }
            writer.commit();
        }
    }

    private static byte[] read(SnapshotFiles files, SnapshotId id) throws IOException {
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        try (SnapshotReader reader = files.open(id)) {
            byte[] piece = new byte[100];
            int count;
            while ((count = reader.read(piece, 0, piece.length)) >= 0) {
                payload.write(piece, 0, count);
            }
        }
        return payload.toByteArray();
    }

    public static byte[] payload(int length) {
        byte[] payload = new byte[length];
        new Random(length).nextBytes(payload);
        return payload;
    }
}
