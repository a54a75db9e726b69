package io.ringleader.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.CommandOrder;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import io.ringleader.raft.SnapshotPoint;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One partition fills the heap of its only node. */
@Tag("check")
class FullPartitionTest {
    private static final long HEAP_BYTES = 8 << 20;
    private static final String APPEND = "append key%d 0 0 1 noreply\r\nx\r\n";

    private final OneThreadCluster cluster = new OneThreadCluster(1, options -> {
        options.nodes = 1;
        options.partitions = 1;
        options.itemHeapBytes = HEAP_BYTES;
        options.order = CommandOrder.KEY; // so that many commands share an entry
        options.itemMaxBytes = 128 << 10;
        options.batchMaxBytes = 256 << 10;
        options.maxAppendBytes = 256 << 10;
        options.frameMaxBytes = 1 << 20;
        options.writeNanosPerByte = 20;
        options.snapshotLogBytes = 1 << 30; // only the tests ask for snapshots
    });

    private TextClient client;
    private int keys;
    private int valueBytes = 16_000;

    private String set(int key, String letter) {
        return client.ask(TextClient.set("key" + key, 0, letter.repeat(valueBytes)));
    }

    private void fill() {
        client = cluster.start().awaitLeaders().client(1);
        while (set(keys, "a").equals("STORED")) {
            keys++;
        }
    }

    /** Leaves room for appends. */
    private void fillWithLargeValues() {
        valueBytes = 100_000;
        fill();
        for (int i = 0; i < 3; i++) {
            assertThat(client.ask("delete key" + --keys)).isEqualTo("DELETED");
        }
    }

    private long keptBytes() {
        return cluster.probe(1).store().facts().memory().keptBytes();
    }

    private SnapshotPoint snapshot() {
        return cluster.rafts(1).get(0).snapshot();
    }

    /** Returns the index of a snapshot that is captured, but whose disk hangs for this long. */
    private long beginSnapshot(long hangMillis) {
        cluster.stallLoop(1, "snapshot", hangMillis);
        cluster.probe(1).takeSnapshot(0);
        cluster.runMillis(10);
        return cluster.probe(1).appliedIndex(0);
    }

    /** Returns the longest time that a set has taken. */
    private long overwriteAll() {
        long longestMillis = 0;
        for (int i = 0; i < keys; i++) {
            long beforeMillis = cluster.nowMillis();
            assertThat(set((int) (i * 7_919L % keys), "b")).isEqualTo("STORED");
            longestMillis = Math.max(longestMillis, cluster.nowMillis() - beforeMillis);
            assertThat(keptBytes()).isLessThan(HEAP_BYTES / 4);
        }
        return longestMillis;
    }

    @Test
    void theItemsNeedNoRoomForACopy() {
        fill();
        assertThat((long) keys * valueBytes).isGreaterThan(HEAP_BYTES * 3 / 4);
    }

    @Test
    void besideAnOldNodeTheItemsLeaveRoomForACopy() {
        cluster.keepOrderUntil(1, Long.MAX_VALUE);
        fill();
        assertThat((long) keys * valueBytes).isLessThan(HEAP_BYTES * 6 / 10);
    }

    @Test
    void writesWaitForASlowSnapshot() {
        fill();
        long index = beginSnapshot(800);
        overwriteAll();
        cluster.runMillis(2_000);
        assertThat(snapshot().index()).isEqualTo(index);
    }

    @Test
    void writesWaitOnlyASecondForASnapshotThatHangs() {
        fill();
        beginSnapshot(20_000);
        assertThat(overwriteAll()).isLessThan(1_000);
    }

    @Test
    void theItemsThatASnapshotKeepsAfterAFlushLeaveTheLimitAsItIs() {
        fill();
        beginSnapshot(800);
        assertThat(client.ask("flush_all")).isEqualTo("OK");
        cluster.runMillis(100);
        assertThat(keptBytes()).isGreaterThan(HEAP_BYTES / 2);
        assertThat(cluster.facts(1).replicas().getFirst().limitBytes()).isGreaterThan(HEAP_BYTES * 3 / 4);
    }

    private String forAll(String command) {
        return IntStream.range(0, keys).mapToObj(command::formatted).collect(Collectors.joining());
    }

    private void changeAll(String command) {
        assertThat(client.ask(forAll(command) + "touch key0 0")).isEqualTo("TOUCHED");
    }

    /** Copies all values with few entries. */
    private void appendToAll() {
        changeAll(APPEND);
    }

    @Test
    void touchesOfLargeValuesNeitherWaitForASnapshotNorEndIt() {
        fillWithLargeValues();
        long index = beginSnapshot(800);
        assertThat(cluster.millisOf(() -> changeAll("touch key%d 1000 noreply\r\n")))
                .isLessThan(100);
        cluster.runMillis(2_000);
        assertThat(snapshot().index()).isEqualTo(index);
    }

    @Test
    void anEntryThatCopiesAllValuesEndsTheSnapshotInsteadOfTheNode() {
        fillWithLargeValues();
        beginSnapshot(800);
        client.sendOnly(forAll(APPEND));
        cluster.runMillis(100);
        assertThat(keptBytes()).isLessThan(HEAP_BYTES / 2);
    }

    @Test
    void aSnapshotEndsEvenIfEachEntryCopiesAllValues() {
        fillWithLargeValues();
        long index = beginSnapshot(1);
        for (int round = 0; round < 400 && snapshot().index() < index; round++) {
            appendToAll();
            cluster.runMillis(60);
        }
        assertThat(snapshot().index()).isGreaterThanOrEqualTo(index);
    }

    private boolean isWritingSnapshot() {
        return cluster.disk(1).paths().stream()
                .anyMatch(path -> path.startsWith("snapshots/") && !path.endsWith(".snap"));
    }

    @Test
    void afterOverflowsAWriteDoesNotWaitForTheWholeSnapshot() {
        fillWithLargeValues();
        long index = beginSnapshot(1);
        for (int overflows = 0; overflows < 2; overflows++) {
            appendToAll();
            cluster.runUntil(() -> !isWritingSnapshot(), 1_000, "the snapshot is given up");
            cluster.runUntil(this::isWritingSnapshot, 10_000, "the next snapshot begins");
        }
        assertThat(set(0, "b")).isEqualTo("STORED");
        assertThat(snapshot().index()).isLessThan(index);
    }

    @Test
    void aSlowListOfKeysHasEachKeyOnceAlthoughAllItemsAreOverwritten() {
        valueBytes = 500;
        fill();
        RawClient reader = beginToRead("lru_crawler metadump all", 0);
        overwriteAll();
        assertThat(readToEnd(reader)
                        .lines()
                        .filter(line -> line.startsWith("key="))
                        .map(line -> line.split(" ")[0]))
                .hasSize(keys)
                .doesNotHaveDuplicates();
    }

    private String readToEnd(RawClient reader) {
        reader.setReading(true);
        cluster.runUntil(
                () -> reader.text().endsWith("END\r\n") || reader.text().endsWith("to be read\r\n"),
                10_000,
                "the answer ends");
        return reader.text();
    }

    /** Returns a client that has stopped after this many bytes. */
    private RawClient beginToRead(String command, long bytes) {
        RawClient reader = new RawClient(cluster, 1, command + "\r\n");
        cluster.runUntil(() -> reader.text().length() > bytes, 10_000, "the answer begins");
        reader.setReading(false);
        cluster.runMillis(100);
        return reader;
    }

    @Test
    void aRescueKeepsNoItemsThatItHasSent() {
        fill();
        RawClient reader = beginToRead("backup 0 unordered", HEAP_BYTES / 2);
        for (int key = 0; key < keys / 2; key++) {
            assertThat(set(key, "b")).isEqualTo("STORED");
        }
        assertThat(readToEnd(reader).endsWith("END\r\n")).isTrue();
    }

    @Test
    void aRescueInOrderEndsInsteadOfTheNodeEvenIfItsLoopHangs() {
        fillWithLargeValues();
        RawClient reader = beginToRead("backup 0 state", 0);
        cluster.stallLoop(1, "snapshot", 800);
        appendToAll();
        assertThat(keptBytes()).isLessThan(HEAP_BYTES / 2);
        assertThat(readToEnd(reader).endsWith("END\r\n")).isFalse();
    }
}
