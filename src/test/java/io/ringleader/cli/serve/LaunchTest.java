package io.ringleader.cli.serve;

import static io.ringleader.process.Machine.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.SpareHeap;
import io.ringleader.config.HeapLimits;
import io.ringleader.config.Limits;
import io.ringleader.process.HeapNote;
import io.ringleader.process.Machine;
import io.ringleader.process.ResourceFit;
import io.ringleader.process.Sizing;
import io.ringleader.storage.ClusterFile;
import io.ringleader.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The heap that a node gets. */
class LaunchTest {
    private static final long LARGE_MIB = 100_000;

    @TempDir
    Path data;

    private String flags(long machineMiB, List<String> javaFlags, String options) {
        Launch launch = new Launch(new Machine(machineMiB * MIB), javaFlags, machineMiB * MIB * 6 / 10);
        return launch.choose(("serve --data " + data + " " + options).split(" "))
                .heapFlags();
    }

    private long heapMiB(long machineMiB, String options) {
        return Long.parseLong(flags(machineMiB, List.of(), options).replaceFirst("-Xmx(\\d+)m.*", "$1"));
    }

    @Tag("check")
    @ParameterizedTest
    @ValueSource(ints = {2, 16, 64, 128, 256, 512, 1_024, 8_192})
    void theHeapHasRoomForAllItemsAndClients(int memoryMiB) {
        HeapLimits limits = new HeapLimits(Limits.usual(memoryMiB * MIB, MIB, 10_000), 16, 0, true);

        Limits inForce = limits.withFullTransactions().fit(heapMiB(LARGE_MIB, "--cache-prefix= -m " + memoryMiB) * MIB);

        assertThat(inForce.itemHeapBytes()).isGreaterThanOrEqualTo(limits.configuredHeapBytes());
        assertThat(inForce.maxConnections()).isEqualTo(10_000);
        assertThat(inForce.itemMaxBytes()).isEqualTo(MIB);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 16, 64, 128, 256, 512, 1_024, 8_192})
    void theHeapLeavesRoomForTheRestOfTheProcess(int memoryMiB) {
        assertThat(heapMiB(LARGE_MIB, "--cache-prefix= -m " + memoryMiB) * 105 / 100 + 90)
                .isLessThan(memoryMiB * 3L / 2 + 300);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 64, 256, 1_024})
    void transactionsHaveAsMuchRoomAsInAHugeHeap(int memoryMiB) {
        HeapLimits limits = new HeapLimits(Limits.usual(memoryMiB * MIB, MIB, 1_024), 16, 0, false);
        Limits huge = limits.fit(LARGE_MIB * MIB);
        String options = "-c 1024 -m " + memoryMiB;

        Limits inForce = limits.withFullTransactions().fit(heapMiB(LARGE_MIB, options) * MIB);

        assertThat(flags(LARGE_MIB, List.of(), options)).contains(Sizing.FULL.javaFlag());
        assertThat(inForce.batchMaxBytes()).isEqualTo(huge.batchMaxBytes());
        assertThat(inForce.budgets().openTransactions())
                .isEqualTo(huge.budgets().openTransactions());
        assertThat(inForce.budgets().answers().reserveBytes())
                .isEqualTo(huge.budgets().answers().reserveBytes());
        SpareHeap spare = inForce.budgets().newSpareHeap(huge, 0);
        spare.onUsed(limits.configuredHeapBytes(), 100);
        assertThat(spare.freeBytes()).isGreaterThanOrEqualTo(inForce.budgets().spareHeapBytes(0));
    }

    @Test
    void inASmallContainerTheItemsComeBeforeTheTransactions() {
        assertThat(flags(300, List.of(), "-m 64")).contains("-Xmx186m", Sizing.LIMITED.javaFlag());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xms512m", "-Xms524287K", "-XX:InitialHeapSize=536870912", "-XX:MinHeapSize=512m"})
    void theHeapIsNoSmallerThanTheInitialHeapOfTheUser(String flag) {
        assertThat(flags(LARGE_MIB, List.of(flag), "-m 64")).contains("-Xmx512m");
        assertThat(flags(700, List.of(flag), "--config cluster.toml")).contains("-Xmx512m");
    }

    @Test
    void aHeapOfTheUserWins() {
        assertThat(flags(LARGE_MIB, List.of("-Xmx2g"), "-m 64")).doesNotContain("-Xmx");
    }

    /** The machine has 100,000 MiB, so Java itself has taken at most 28,672 MiB. */
    @ParameterizedTest
    @CsvSource({
        "local, '', 28672, -Xms256m -Dringleader.sharedHeapMiB=60000",
        "local, -XX:MaxRAMPercentage=20, 20000, -Xms256m -Dringleader.sharedHeapMiB=20000",
        "local, -Xmx300m, 300, -Xms256m",
        "serve, '', 28672, -Xmx60000m -Xms256m",
        "serve, -XX:MaxRAMPercentage=75.5, 28672, -Xmx75500m -Xms256m",
        "serve, -XX:MaxRAMPercentage=25 -XX:MaxRAMPercentage=60, 28672, -Xmx60000m -Xms256m",
        "serve, -XX:MaxRAMPercentage=0.1, 128, -Xmx128m -Xms8m"
    })
    void theLastPercentageAppliesBeyondTheErgonomicLimit(String command, String own, long javaMiB, String chosen) {
        String javaFlags = "-XX:MaxRAMPercentage=60 -XX:ErgoHeapSizeLimit=28g " + own;
        Launch launch = new Launch(new Machine(LARGE_MIB * MIB), List.of(javaFlags.split(" ")), javaMiB * MIB);

        assertThat(launch.choose(command).heapFlags()).isEqualTo(chosen);
    }

    @Test
    void theHeapFitsIntoTheContainer() {
        assertThat(heapMiB(256, "-m 1024")).isBetween(140L, 154L);
        assertThat(heapMiB(1_000, "")).isEqualTo(600);
    }

    @Test
    void aDirectoryOfAnEarlierReleaseGetsTheUsualHeap() throws IOException {
        Files.createFile(data.resolve("identity"));

        assertThat(heapMiB(LARGE_MIB, "-m 64")).isEqualTo(LARGE_MIB * 6 / 10);
    }

    @Test
    void theHeapGrowsWithThePartitionsOfTheData() throws IOException {
        long usualMiB = heapMiB(LARGE_MIB, "-m 32");
        new ClusterFile(5, 256, 1, true, new byte[0]).write(new FileDisk(data));
        assertThat(heapMiB(LARGE_MIB, "-m 32")).isGreaterThan(usualMiB);
    }

    @Test
    void aLowerLimitCountsOnlyWhenTheItemsHaveShrunk() {
        new HeapNote(data, OptionalLong.of(0), 1_000 * MIB);
        assertThat(heapMiB(LARGE_MIB, "-m 64")).isGreaterThan(1_000);

        new HeapNote(data, HeapNote.read(data), 64 * MIB).update(70 * MIB);

        assertThat(heapMiB(LARGE_MIB, "-m 64")).isLessThan(250);
    }

    @Test
    void adviceNamesNoHeapThatTheMachineLacks() {
        assertThat(Sizing.NONE.adviceFor(300, new Machine(256 * MIB)))
                .isEqualTo("Give the machine or container 423 MiB instead of 256 and start the node with -Xmx300m");
        assertThat(Sizing.NONE.adviceFor(300, new Machine(512 * MIB))).isEqualTo("Start the node with -Xmx300m");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 458, 1_000, 5_000})
    void adviceNamesTheSmallestContainerThatHasTheHeap(int heapMiB) {
        String advice = Sizing.LIMITED.adviceFor(heapMiB, new Machine(256 * MIB));
        long containerMiB = Long.parseLong(advice.replaceFirst("\\D+(\\d+) MiB instead of 256", "$1"));

        assertThat(heapMiB(containerMiB, "-m 8192")).isEqualTo(heapMiB);
    }

    /** Otherwise the user would get a stack trace instead of the sentence of {@code serve}. */
    @Tag("check")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-m 64 -c 0",
                "-m 64 -c -2000000000",
                "-m 64 -c 2000000000",
                "-m 9999999g",
                "-m x",
                "-I 1",
                "--what"
            })
    void aNodeWithAWrongOptionGetsAHeap(String options) {
        assertThat(heapMiB(1_000, options)).isBetween(24L, 850L);
    }

    @Test
    void adviceForDataFollowsTheNoteUnlessItIsOutOfDate() {
        HeapLimits limits = new HeapLimits(Limits.usual(64 * MIB, MIB, 10_000), 16, 0, true);

        assertThat(ResourceFit.heapMiBForData(limits, 600 * MIB, 293 * MIB, 186))
                .isEqualTo(limits.heapMiBFor(293 * MIB));
        assertThat(ResourceFit.heapMiBForData(limits, 600 * MIB, 73 * MIB, 186))
                .isEqualTo(limits.heapMiBFor(600 * MIB));
    }

    @Test
    void theLowestLimitOfTheControlGroupsCounts() throws IOException {
        write("proc/meminfo", "MemTotal:        8000000 kB\n");
        write("proc/self/cgroup", "0::/pod/node\n");
        write("sys/fs/cgroup/pod/node/memory.max", "max\n");
        write("sys/fs/cgroup/pod/memory.max", "300000000\n");
        assertThat(Machine.read(data, List.of("-XX:MaxRAM=1g")).memoryBytes()).isEqualTo(300_000_000);
        assertThat(Machine.read(data, List.of("-XX:MaxRAM=200m")).memoryBytes()).isEqualTo(200 * MIB);

        write("proc/self/cgroup", "4:memory:/docker/a\n");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "400000000\n");
        assertThat(Machine.read(data, List.of()).memoryBytes()).isEqualTo(400_000_000);
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(data.resolve(name).getParent());
        Files.writeString(data.resolve(name), text);
    }
}
