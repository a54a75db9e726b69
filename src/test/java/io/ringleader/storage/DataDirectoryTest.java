package io.ringleader.storage;

import static io.ringleader.Failures.assertFails;
import static io.ringleader.storage.Storage.losesPower;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.JavaCommand;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.DataDirectoryException;
import io.ringleader.storage.disk.DiskFullException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    @TempDir
    Path temporary;

    @Test
    void everyStartHasAHigherIncarnation() throws IOException {
        long last = openAndClose("c", 1);
        for (long start = 1; start <= 4; start++) {
            long previous = last;
            last = openAndClose("c", 1);
            assertThat(last).isGreaterThan(previous);
        }
        assertThat(Files.readString(path().resolve("identity")))
                .startsWith(
                        "ringleader data directory, format 1\ncluster c\nnode 1\nincarnation " + last + "\ncrc32c ");
    }

    @Test
    void aNodeChangesNothingInADirectoryThatHasTakenThePlaceOfItsOwn() throws IOException {
        try (DataDirectory running = DataDirectory.open(path(), "c", 1, new SplittableRandom(1))) {
            Files.move(path(), temporary.resolve("hidden"));
            Path real = Files.writeString(Files.createDirectory(path()).resolve("cluster"), "real");
            assertThatThrownBy(() -> CheckedText.replace(running.disk(), "cluster", "empty\n"))
                    .hasMessageContaining("no longer the directory");
            assertThat(real).hasContent("real");
        }
    }

    @Test
    void aDirectoryThatIsPutBackRepeatsNoIncarnation() {
        SplittableRandom random = new SplittableRandom(1);
        assertThat(LongStream.range(0, 100).map(start -> DataDirectory.nextIncarnation(7, random)))
                .doesNotHaveDuplicates();
    }

    /**
     * Release 0.1.0 used the time as the incarnation, and partitions remember it. So the incarnations of this release
     * must be higher.
     */
    @Test
    void aNewDirectoryBeginsAboveAllIncarnationsFromClocks() throws IOException {
        long untilYear2100 = 4_102_444_800_000L;
        assertThat(openAndClose("c", 1)).isGreaterThan(untilYear2100);
    }

    @Test
    void timeContinuesAfterAClockThatWasAhead() throws IOException {
        try (DataDirectory directory = open("c", 1)) {
            new Identity("c", 1, 1_900_000_000_000L).write(directory.disk(), "identity");
        }
        assertThat(openAndClose("c", 1)).isBetween(1_900_000_000_001L, 1_901_000_000_000L);
    }

    @Test
    void theDirectoryOfAnotherNodeIsNotTouched() throws IOException {
        open("c", 1).close();
        String identity = Files.readString(path().resolve("identity"));
        assertThatThrownBy(() -> open("c", 2))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("belongs to node 1 of cluster 'c', and this is node 2 of cluster 'c'");
        assertThatThrownBy(() -> open("d", 1)).isInstanceOf(DataDirectoryException.class);
        assertThat(Files.readString(path().resolve("identity"))).isEqualTo(identity);
        open("c", 1).close();
    }

    @Test
    void readingADirectoryWithoutDataIsRefused() throws IOException {
        Files.createDirectories(path());
        assertFails(() -> DataDirectory.hold(path()), DataDirectoryException.class, "this is no data directory");
    }

    @Test
    void aDirectoryWithOtherFilesIsNotTouched() throws IOException {
        Files.createDirectories(path());
        Files.writeString(path().resolve("thesis.txt"), "years of work");
        assertFails(
                () -> open("c", 1), DataDirectoryException.class, "'thesis.txt'", "not the data directory of a node");
        assertThat(path().toFile().list()).containsExactly("thesis.txt");
    }

    @Test
    void remainsOfAnInterruptedFirstStartAreIgnored() throws IOException {
        Files.createDirectories(path().resolve("lost+found"));
        Files.writeString(path().resolve("identity.tmp"), "half");
        Files.writeString(path().resolve("lock"), "");
        try (DataDirectory directory = open("c", 1)) {
            assertThat(directory.disk().list("")).containsExactly("identity", "lock", "lost+found");
        }
    }

    /** On a full disk, there is no room for the identity before the spare segment is deleted. */
    @Test
    void theSpareSegmentIsDeletedBeforeTheIdentityIsWritten() throws IOException {
        open("c", 1).close();
        Path spare = Files.createDirectory(path().resolve("wal")).resolve("spare.tmp");
        Files.writeString(spare, "zeros");
        Files.createDirectories(path().resolve("identity.tmp/obstacle"));
        assertThatThrownBy(() -> open("c", 1))
                .hasMessageEndingWith("identity.tmp cannot be deleted: this directory is not empty.");
        assertThat(spare).doesNotExist();
    }

    /** Another program may have filled the disk, and there may be no spare segment. Each change may be the last one. */
    @Test
    void theIdentityOfTheNextStartNeedsNoRoom() throws IOException {
        Identity old = new Identity("c", 1, 10);
        Identity next = new Identity("c", 1, 11);
        boolean written = false;
        for (int change = 1; !written; change++) {
            MemoryDisk disk = new MemoryDisk(change);
            old.write(disk, "identity");
            disk.faults().setCapacityBytes(disk.usedBytes());
            disk.losePowerAfter(change);
            written = !losesPower(() -> next.write(disk, "identity"));
            disk.powerLoss();
            assertThat(Identity.read(disk, "identity").orElseThrow()).isIn(next, written ? next : old);
        }
    }

    /** A long text takes two sectors, and a power loss could tear it. */
    @Test
    void anIdentityOfTwoSectorsIsNotWrittenOverTheOldOne() throws IOException {
        MemoryDisk disk = new MemoryDisk(1);
        String cluster = "\u96c6".repeat(200);
        Identity old = new Identity(cluster, 1, 10);
        old.write(disk, "identity");
        disk.faults().setCapacityBytes(disk.usedBytes());
        assertThatThrownBy(() -> new Identity(cluster, 1, 11).write(disk, "identity"))
                .isInstanceOf(DiskFullException.class);
        assertThat(Identity.read(disk, "identity")).contains(old);
    }

    @Test
    void aDamagedIdentityIsWrittenAgainIfTheDataIsThatOfTheNode() throws IOException {
        try (DataDirectory directory = open("c", 3)) {
            new ClusterFile(7, 4, 0x5_0003, true, new byte[0]).write(directory.disk());
        }
        Path identity = path().resolve("identity");
        Files.writeString(identity, Files.readString(identity).replace("incarnation", "incarnatino"));
        assertThatThrownBy(() -> open("c", 2)).hasMessageContaining("nothing proves that the data belongs to node 2");
        long incarnation = openAndClose("c", 3);
        assertThat(Files.readString(identity)).contains("incarnation " + incarnation);
    }

    @Test
    void aDamagedIdentityWithoutDataIsRefused() throws IOException {
        open("c", 1).close();
        Path identity = path().resolve("identity");
        Files.writeString(identity, Files.readString(identity).replace("node 1", "node 2"));
        assertFails(() -> open("c", 2), DataDirectoryException.class, "is damaged");
    }

    @Tag("slow")
    @Test
    void anOpenDirectoryIsRefusedToAnotherProcess() throws Exception {
        DataDirectory held = open("c", 1);
        assertThat(openInAnotherProcess()).isEqualTo(DataDirectoryHolder.REFUSED);
        assertThatThrownBy(() -> open("c", 1)).hasMessageContaining("in use by a running node");
        assertThat(openInAnotherProcess()).isEqualTo(DataDirectoryHolder.REFUSED);
        held.close();
        assertThat(openInAnotherProcess()).isEqualTo(DataDirectoryHolder.OPENED);
    }

    @Tag("slow")
    @Test
    void severalProcessesMayReadADirectoryWhileItsNodeIsStopped() throws Exception {
        open("c", 1).close();
        try (DataDirectory read = DataDirectory.hold(path())) {
            assertThat(openInAnotherProcess("to read")).isEqualTo(DataDirectoryHolder.OPENED);
            assertThat(openInAnotherProcess()).isEqualTo(DataDirectoryHolder.REFUSED);
            assertThat(read.node()).isEqualTo(1);
        }
        try (DataDirectory held = open("c", 1)) {
            assertThat(openInAnotherProcess("to read")).isEqualTo(DataDirectoryHolder.REFUSED);
            assertThat(held.node()).isEqualTo(1);
        }
    }

    private int openInAnotherProcess(String... how) throws IOException, InterruptedException {
        List<String> command = JavaCommand.of(List.of(), DataDirectoryHolder.class, path().toString());
        command.addAll(List.of(how));
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }

    private Path path() {
        return temporary.resolve("data/node");
    }

    private DataDirectory open(String cluster, int node) throws IOException {
        return DataDirectory.open(path(), cluster, node, new Random(1));
    }

    /** Returns the incarnation of the start. */
    private long openAndClose(String cluster, int node) throws IOException {
        try (DataDirectory directory = open(cluster, node)) {
            return directory.incarnation();
        }
    }
}
