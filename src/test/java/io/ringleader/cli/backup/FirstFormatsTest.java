package io.ringleader.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.backup.BackupReader;
import io.ringleader.it.KeptFiles;
import io.ringleader.lab.browser.JsonReader;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Makes backups of data that commit 6e06ac9 has written. In {@code cluster.zip}, all items are in the logs.
 * {@code snapshots.zip} also has snapshots, and later commands that compare CAS ids from before the snapshots. Node 3
 * was killed after half of the writes.
 */
class FirstFormatsTest {
    @TempDir
    Path directory;

    private final StringWriter said = new StringWriter();

    private Path unpack(String archive, int node) throws IOException {
        if (!Files.exists(directory.resolve("items.json"))) {
            KeptFiles.unpack(KeptFiles.FIRST.resolve(archive), directory);
        }
        return directory.resolve("node" + node);
    }

    /** Returns for each key the flags, the Unix time at which the item expires, and the value in Base64. */
    private Map<String, List<?>> backUp(Path... nodes) throws IOException {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        new StoppedCluster(List.of(nodes)).backUp(backup, new PrintWriter(said, true));
        Map<String, List<?>> items = new HashMap<>();
        BackupReader.read(
                new ByteArrayInputStream(backup.toByteArray()),
                item -> items.put(new String(item.key(), StandardCharsets.UTF_8), facts(item)));
        return items;
    }

    private static List<?> facts(ItemRecord item) {
        return List.of(
                (double) Integer.toUnsignedLong(item.flags()),
                item.expiresAtMillis() / 1_000.0,
                Base64.getEncoder().encodeToString(item.value()));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"cluster.zip, 600, 1, 2", "cluster.zip, 600, 3, 1", "snapshots.zip, 53, 3, 1"})
    void aMajorityOfTheNodesHasAllItems(String archive, int count, int one, int other) throws IOException {
        Map<String, List<?>> items = backUp(unpack(archive, one), unpack(archive, other));

        assertThat(items).hasSize(count).isEqualTo(JsonReader.parse(Files.readString(directory.resolve("items.json"))));
        assertThat(said.toString()).doesNotContain("WARNING");
    }

    @Test
    void aBackupOfTooFewNodesSaysWhatMayBeMissing() throws IOException {
        assertThat(backUp(unpack("snapshots.zip", 3))).isNotEmpty();
        assertThat(said.toString()).contains("WARNING: the last writes may be missing in partitions [0, 1]");
    }

    @Test
    void aDamagedSnapshotIsNotUsed() throws IOException {
        Path newer = unpack("snapshots.zip", 1);
        Path damaged;
        try (Stream<Path> files = Files.list(newer.resolve("snapshots/0"))) {
            damaged = files.findFirst().orElseThrow();
        }
        flipABit(damaged, 5_000);

        backUp(newer, unpack("snapshots.zip", 3));
        assertThat(said.toString())
                .contains(damaged.toString(), "The backup does not use this copy.", "missing in partitions [0],");
    }

    @Test
    void aDamagedLogIsRefused() throws IOException {
        Path node = unpack("snapshots.zip", 1);
        flipABit(node.resolve("wal/0000000000000004.log"), 4_200);

        assertThatThrownBy(() -> backUp(node))
                .hasMessageContaining("wal/0000000000000004.log")
                .hasMessageContaining("In the checkpoint");
    }

    private static void flipABit(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }
}
