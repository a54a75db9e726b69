package io.ringleader.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.BackupReader;
import io.ringleader.it.EarlierRelease;
import io.ringleader.it.KeptFiles;
import io.ringleader.storage.disk.FileDisk;
import io.ringleader.storage.wal.LogListing;
import io.ringleader.storage.wal.LogListing.Kind;
import io.ringleader.storage.wal.LogListing.LogRecord;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that this release reads the files of all earlier releases. */
class EarlierReleasesTest {
    @TempDir
    Path directory;

    static List<Path> releases() throws IOException {
        return KeptFiles.ofAllReleases();
    }

    static List<EarlierRelease> releasesWithCaches() {
        return EarlierRelease.since("0.4.0");
    }

    private static Map<String, String> items(byte[] backup) throws IOException {
        Map<String, String> items = new TreeMap<>();
        BackupReader.read(new ByteArrayInputStream(backup), item -> items.put(text(item.key()), text(item)));
        return items;
    }

    /** Returns the time from the start of the backup until the item expires. */
    private static Duration timeToLive(String key, byte[] backup) throws IOException {
        Map<String, Long> expiries = new TreeMap<>();
        BackupReader.Summary summary = BackupReader.read(
                new ByteArrayInputStream(backup), item -> expiries.put(text(item.key()), item.expiresAtMillis()));
        return Duration.ofMillis(expiries.get(key) - summary.wallMillis());
    }

    private byte[] backUpData() throws IOException {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        new StoppedCluster(List.of(directory.resolve("data"))).backUp(backup, new PrintWriter(new StringWriter()));
        return backup.toByteArray();
    }

    private static String text(ItemRecord item) {
        return text(item.value()) + " " + item.flags() + " " + item.expiresAtMillis() + (item.stale() ? " stale" : "");
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Test
    void theListNamesEachReleaseWhoseFilesAreKept() throws IOException {
        assertThat(EarlierRelease.all())
                .map(release -> Path.of(release.commit() + ".zip"))
                .containsExactlyInAnyOrderElementsOf(
                        releases().stream().map(Path::getFileName).toList());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aBackupHasAllItemsOfItsDataDirectory(Path release) throws IOException {
        KeptFiles.unpack(release, directory);

        Map<String, String> items = items(Files.readAllBytes(directory.resolve("kept.backup")));
        assertThat(items).hasSize(47).containsEntry("long40", "0".repeat(5_000) + " 0 0");
        assertThat(items).containsEntry("plain", "world 7 0").containsEntry("counter", "42 0 0");
        assertThat(items).containsEntry("stale", "x 0 0 stale");
        // stored with the expiry time 2147000000. Since 0.2.0, items may live a few seconds longer
        assertThat(items.remove("later")).startsWith("x 0 214700000");
        assertThat(items)
                .containsEntry("one", "1 0 0")
                .containsEntry("two", "2 0 0")
                .containsEntry("three", "3 0 0");

        Map<String, String> found = items(backUpData());
        assertThat(found.remove("later")).startsWith("x 0 ");
        assertThat(found).isEqualTo(items);
    }

    /** The time of a partition stands still while its nodes are down. The node was stopped right after kept.backup. */
    @Tag("check")
    @ParameterizedTest
    @MethodSource("releases")
    void anItemKeepsTheTimeToLiveThatItHadWhenItsNodeStopped(Path release) throws IOException {
        KeptFiles.unpack(release, directory);
        Duration atTheStop = timeToLive("later", Files.readAllBytes(directory.resolve("kept.backup")));

        assertThat(timeToLive("later", backUpData())).isCloseTo(atTheStop, Duration.ofMinutes(1));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("releasesWithCaches")
    void aLogWithEvictionsInAReusedSegmentHasTheItemsOfItsBackup(EarlierRelease release) throws IOException {
        KeptFiles.unpack(KeptFiles.cache(release.commit()), directory);
        requireEvictionsAndOldRecords(directory.resolve("data"));
        Map<String, String> items = items(Files.readAllBytes(directory.resolve("kept.backup")));
        assertThat(items).containsKeys("plain", "page:last");

        assertThat(items(backUpData())).isEqualTo(items);
    }

    /** Checks the archive itself. Only entries after the last snapshot count, because a node applies no others. */
    private static void requireEvictionsAndOldRecords(Path data) throws IOException {
        List<LogRecord> records = records(data);
        Map<Integer, Long> snapshots = new TreeMap<>();
        records.stream()
                .filter(record -> record.kind() == Kind.SNAPSHOT)
                .forEach(record -> snapshots.put(record.partition(), record.index()));
        List<byte[]> batches = records.stream()
                .filter(record -> record.kind() == Kind.COMMANDS && record.index() > snapshots.get(record.partition()))
                .map(LogRecord::payload)
                .toList();
        assertThat(batches.stream().map(batch -> (int) batch[0]))
                .as("versions of batches")
                .contains(2);
        assertThat(batches.stream().anyMatch(EarlierReleasesTest::evicts))
                .as("an eviction")
                .isTrue();

        LogRecord last = records.getLast();
        String segment = text(Files.readAllBytes(Path.of(last.file())));
        assertThat(segment.indexOf("page:", (int) last.offset() + last.payload().length + 100))
                .as("an old record behind the end")
                .isPositive();
    }

    private static boolean evicts(byte[] batch) {
        int headerBytes = CommandBatch.headerBytes(batch, 0);
        CommandReader reader = new CommandReader();
        reader.reset(batch, headerBytes, batch.length - headerBytes);
        return reader.next() && reader.op() == Op.EVICT;
    }

    private static List<LogRecord> records(Path data) throws IOException {
        List<LogRecord> records = new ArrayList<>();
        LogListing.read(new FileDisk(data), new LogListing.Listener() {
            @Override
            public boolean record(LogRecord record) {
                return records.add(record);
            }

            @Override
            public boolean damage(String file, long offset, String what) {
                throw new AssertionError(file + " is damaged at " + offset + ": " + what);
            }
        });
        return records;
    }
}
