package io.ringleader.cli.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.BackupReader;
import io.ringleader.backup.BackupWriter;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.ItemRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RestorationTest {
    private static final int ITEMS = 3_000;

    /** Returns a backup in which each item has its key as its value. */
    private static byte[] backup() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(file);
        writer.begin("old", 0);
        writer.beginPartition(0, 1, 1);
        for (int i = 0; i < ITEMS; i++) {
            byte[] key = ("key" + i).getBytes(US_ASCII);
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
        byte[] backup = backup();
        PrintWriter notes = new PrintWriter(Writer.nullWriter());
        Restoration restoration =
                new Restoration(cluster.config(), Path.of("new.toml"), false, notes, new Terminal(cluster, 600_000));

        Restoration.Counts counts = restoration.run(
                BackupReader.read(new ByteArrayInputStream(backup), item -> {}), new ByteArrayInputStream(backup));

        assertThat(counts).isEqualTo(new Restoration.Counts(ITEMS, 0, 0, 0));
        TextClient client = cluster.client(1);
        assertThat(IntStream.range(0, ITEMS)).allMatch(i -> ("key" + i).equals(client.value("key" + i)));
    }
}
