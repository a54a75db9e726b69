package io.ringleader.cli.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ringleader.backup.BackupWriter;
import io.ringleader.backup.ItemRestorer;
import io.ringleader.cli.client.Members;
import io.ringleader.config.ClusterConfig;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class RestorationTest {
    private static final int ITEMS = 3_000;

    @TempDir
    Path directory;

    private final StringWriter terminal = new StringWriter();

    private static byte[] backup() throws IOException {
        return backup("key");
    }

    /** Returns a backup in which each item has its key as its value. */
    static byte[] backup(String prefix) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(file);
        writer.begin("old", 0);
        writer.beginPartition(0, 1, 1);
        for (int i = 0; i < ITEMS; i++) {
            byte[] key = (prefix + i).getBytes(US_ASCII);
            ByteBuffer item = ByteBuffer.allocate(19 + 2 * key.length);
            item.putShort((short) key.length)
                    .putInt(0)
                    .putLong(ItemRecord.NEVER)
                    .put((byte) 0);
            writer.items(item.putInt(key.length).put(key).put(key).array());
        }
        writer.endPartition();
        writer.end();
        return file.toByteArray();
    }

    private Restoration.Counts restore(OneThreadCluster cluster, byte[] backup) throws IOException {
        return restore(cluster, backup, false);
    }

    private Restoration.Counts restore(OneThreadCluster cluster, byte[] backup, boolean keepsExisting)
            throws IOException {
        Members members = Members.of(cluster.config(), new Terminal(cluster, 600_000));
        Restoration restoration = new Restoration(members, "new.toml", keepsExisting, new PrintWriter(terminal));
        return restoration.run(restoration.verify(new ByteArrayInputStream(backup)), new ByteArrayInputStream(backup));
    }

    private static OneThreadCluster small(List<String> cachePrefixes) {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
            options.partitions = 1;
            options.memoryBytes = 200_000;
            options.itemHeapBytes = 4_000_000;
            options.cachePrefixes = cachePrefixes;
        });
        cluster.awaitVoters();
        cluster.runMillis(3_000);
        return cluster;
    }

    private static OneThreadCluster withLimit(long memoryBytes) {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
            options.partitions = 1;
            options.memoryBytes = memoryBytes;
            options.itemHeapBytes = 40_000_000;
        });
        cluster.awaitVoters();
        cluster.runMillis(3_000);
        return cluster;
    }

    @Test
    void aBackupThatDoesNotFitIsRefusedBeforeAnyItemIsStored() {
        OneThreadCluster cluster = small(List.of());

        assertThatThrownBy(() -> restore(cluster, backup()))
                .hasMessageContaining("nothing was restored. Raise -m or limits.memory_bytes to 1 MiB.")
                .hasMessageContaining("(-Xmx");
        assertThat(cluster.stats(1, "stats")).containsEntry("curr_items", "0");
    }

    /** The check before the restore does not count the items that the cluster has. */
    @Test
    void aRestoreThatFillsANodeFinishesWithTheMemoryThatItNames() throws IOException {
        byte[] backup = backup("x".repeat(200));
        OneThreadCluster cluster = withLimit(2 << 20);
        OneThreadCluster.setKeys(cluster.client(1), 1_000, i -> "v".repeat(1_000));
        cluster.runMillis(2_000);

        String message = catchThrowable(() -> restore(cluster, backup, true)).getMessage();

        assertThat(message).contains("a node is full", "--keep-existing").doesNotContain("Empty", "flush");
        Matcher limit = Pattern.compile("limits.memory_bytes, if set, at least (\\d+) MiB")
                .matcher(message);
        assertThat(limit.find()).as(message).isTrue();
        ClusterConfig larger =
                cluster.file(cluster.ring(), options -> options.memoryBytes = Long.parseLong(limit.group(1)) << 20);
        cluster.nodes().forEach(cluster::crash);
        cluster.nodes().forEach(node -> cluster.configure(node, larger));
        cluster.start().awaitLeaders().runMillis(3_000);
        Restoration.Counts counts = restore(cluster, backup, true);
        assertThat(counts.stored() + counts.kept()).isEqualTo(ITEMS);
        assertThat(counts.kept()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"1530000, true", "1800000, false"})
    void aRestoreWarnsOnlyIfTheRoomIsTight(long limitBytes, boolean warns) throws IOException {
        assertThat(restore(withLimit(limitBytes), backup("x".repeat(200))).stored())
                .isEqualTo(ITEMS);
        assertThat(terminal.toString().contains("WARNING: the items barely fit into node 1"))
                .as(terminal.toString())
                .isEqualTo(warns);
    }

    /** @param client runs when the restore has made its checks */
    private Restoration.Counts restoreBeside(
            OneThreadCluster cluster, byte[] backup, boolean keepsExisting, Runnable client) throws IOException {
        Members members = Members.of(cluster.config(), new Terminal(cluster, 600_000));
        Restoration restoration = new Restoration(members, "new.toml", keepsExisting, new PrintWriter(terminal));
        ByteArrayInputStream whileAClientWrites = new ByteArrayInputStream(backup) {
            @Override
            public synchronized int read(byte[] target, int offset, int length) {
                if (pos == 0) {
                    client.run();
                }
                return super.read(target, offset, length);
            }
        };
        return restoration.run(restoration.verify(new ByteArrayInputStream(backup)), whileAClientWrites);
    }

    @Test
    void aWriteOfAClientDuringTheRestoreStays() throws IOException {
        OneThreadCluster cluster = OneThreadCluster.onePartition(1);
        cluster.runMillis(1_000);
        Restoration.Counts counts = restoreBeside(cluster, backup(), false, () -> cluster.set(1, "key7", "newer"));
        assertThat(cluster.client(1).value("key7")).isEqualTo("newer");
        assertThat(counts.kept()).isOne();
    }

    private byte[] backupOfStaleItem() throws IOException, InterruptedException {
        OneThreadCluster old = small(List.of());
        old.set(1, "page", "old");
        assertThat(old.client(1).ask("md page I")).isEqualTo("HD");
        return backupOf(old);
    }

    private static boolean isPageStale(OneThreadCluster cluster) {
        return cluster.client(1).ask("mg page").contains(" X");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStaleItemIsRestoredAsStale(boolean keepsExisting) throws IOException, InterruptedException {
        OneThreadCluster cluster = small(List.of());

        assertThat(restore(cluster, backupOfStaleItem(), keepsExisting).stored())
                .isOne();

        assertThat(cluster.client(1).value("page")).isEqualTo("old");
        assertThat(isPageStale(cluster)).isTrue();
    }

    /** The client writes after the check that the cluster is empty. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoreDoesNotMarkTheValueOfAClientAsStale(boolean keepsExisting) throws IOException, InterruptedException {
        byte[] backup = backupOfStaleItem();
        OneThreadCluster cluster = small(List.of());

        Restoration.Counts counts = restoreBeside(cluster, backup, keepsExisting, () -> cluster.set(1, "page", "new"));

        assertThat(counts).isEqualTo(new Restoration.Counts(0, 0, 1));
        assertThat(isPageStale(cluster)).isFalse();
    }

    /** By the clocks of the new nodes, the item expires as soon as it is stored. A client's delete has the same effect. */
    @Test
    void aStaleItemThatIsGoneBeforeItsMarkDoesNotStopTheRestore() throws IOException, InterruptedException {
        long daySeconds = 86_400;
        OneThreadCluster old = small(List.of());
        old.set(1, "page", "old");
        long date = old.clock(1).wallMillis() / 1_000 + 40 * daySeconds;
        assertThat(old.client(1).ask("md page I T" + date)).isEqualTo("HD");
        byte[] backup = backupOf(old);
        OneThreadCluster cluster = small(List.of());
        cluster.nodes().forEach(node -> cluster.skew(node, 50 * daySeconds * 1_000));

        assertThat(restore(cluster, backup, true).stored()).isOne();

        assertThat(cluster.client(1).ask("mg page")).isEqualTo("EN");
    }

    @Test
    void aContinuedRestoreMarksTheStaleItemThatTheFirstRestoreHasOnlyStored() throws IOException, InterruptedException {
        OneThreadCluster cluster = small(List.of());
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        ItemRestorer.store(
                new ItemRecord("page".getBytes(US_ASCII), 0, ItemRecord.NEVER, true, "old".getBytes(US_ASCII)),
                0,
                sent::write);
        String commands = sent.toString(US_ASCII);
        assertThat(cluster.client(1).ask(commands.substring(0, commands.indexOf("md page")) + "mn"))
                .isEqualTo("MN");

        restore(cluster, backupOfStaleItem(), true);

        assertThat(isPageStale(cluster)).isTrue();
    }

    @Test
    void cachedItemsNeedNotFit() throws IOException {
        assertThat(restore(small(List.of("key")), backup()).stored()).isEqualTo(ITEMS);
    }

    @Test
    void theNameOfATransactionStaysANameInsideACache() throws IOException, InterruptedException {
        OneThreadCluster old = small(List.of("key"));
        String body = "once key-name 0\r\n";
        old.client(1).ask("append ringleader:transaction 0 0 " + body.length() + "\r\n" + body);
        old.set(1, "key-value", "done");
        Path file = directory.resolve("backup");
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            new RunningCluster(old.config(), new Terminal(old, 600_000))
                    .backUp(out, new PrintWriter(Writer.nullWriter()));
        }
        OneThreadCluster cluster = small(List.of("key"));

        restore(cluster, Files.readAllBytes(file));
        cluster.runMillis(2_000);

        assertThat(cluster.stats(1, "stats"))
                .containsEntry("curr_items", "2")
                .containsEntry("cached_bytes", "" + (96 + "key-value".length() + "done".length()));
    }

    /** Returns a backup with 50 names of transactions, and no other item. */
    private byte[] backupOfNames() throws IOException, InterruptedException {
        OneThreadCluster old = small(List.of());
        TextClient client = old.client(1);
        IntStream.range(0, 50).forEach(i -> client.ask(Bank.transaction("once name" + i + " 0")));
        return backupOf(old);
    }

    private byte[] backupOf(OneThreadCluster old) throws IOException, InterruptedException {
        Path file = directory.resolve("backup");
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            new RunningCluster(old.config(), new Terminal(old, 600_000))
                    .backUp(out, new PrintWriter(Writer.nullWriter()));
        }
        return Files.readAllBytes(file);
    }

    @Test
    void aFullNodeDropsNoNameOfATransactionUnnoticed() throws IOException, InterruptedException {
        byte[] names = backupOfNames();
        OneThreadCluster cluster = small(List.of());
        OneThreadCluster.setKeys(cluster.client(1), 180, i -> "v".repeat(1_000));

        assertThatThrownBy(() -> restore(cluster, names, true)).hasMessageContaining("a node is full");
    }

    @Test
    void aNameDoesNotReplaceAnItemOrStopTheRestore() throws IOException, InterruptedException {
        byte[] names = backupOfNames();
        OneThreadCluster cluster = small(List.of());
        cluster.set(1, "name7", "other");

        restore(cluster, names, true);
        restore(cluster, names, true);

        assertThat(List.of("name7", "name49")).map(cluster.client(1)::value).containsExactly("other", "done");
    }

    @Test
    void aClusterThatIsTooSlowForAWholeWindowGetsAllItems() throws IOException {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
            options.partitions = 1;
            options.commandTimeoutMillis = 1_000;
            options.itemMaxBytes = 256;
            options.batchMaxBytes = 1 << 10;
            options.storeDelayNanos = 200_000_000;
        });
        cluster.awaitVoters();
        cluster.runMillis(2_000);
        Restoration.Counts counts = restore(cluster, backup());
        assertThat(counts).isEqualTo(new Restoration.Counts(ITEMS, 0, 0));
        TextClient client = cluster.client(1);
        assertThat(IntStream.range(0, ITEMS)).allMatch(i -> ("key" + i).equals(client.value("key" + i)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBackupMovesBetweenClustersWithAndWithoutPartitionKeys(boolean toPartitionKeys)
            throws IOException, InterruptedException {
        OneThreadCluster old = OneThreadCluster.running(1, options -> options.hasPartitionKeys = !toPartitionKeys);
        List<String> keys =
                IntStream.range(0, 20).mapToObj(i -> "{" + i % 3 + "}" + i).toList();
        keys.forEach(key -> old.set(1, key, key));
        old.runMillis(3_000);
        Path file = directory.resolve("backup");
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            new RunningCluster(old.config(), new Terminal(old, 600_000))
                    .backUp(out, new PrintWriter(Writer.nullWriter()));
        }
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> options.hasPartitionKeys = toPartitionKeys);
        cluster.runMillis(3_000);

        restore(cluster, Files.readAllBytes(file));

        assertThat(keys).map(cluster.client(2)::value).isEqualTo(keys);
    }
}
