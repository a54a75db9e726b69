package io.ringleader.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringleader.raft.Created;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.LogRecords;
import io.ringleader.raft.SnapshotPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterTry;
import net.jqwik.api.lifecycle.BeforeTry;

/** Cuts and damages random logs and snapshots, as a power loss or a bad disk does. */
@PropertyDefaults(tries = 150, shrinking = ShrinkingMode.OFF)
@Tag("long")
class DamagedFilesPropertyTest {
    private static final Logger WARNINGS = Logger.getLogger(LogFile.class.getName());
    private static final int SECTOR_BYTES = 512;

    private Path directory;
    private Path file;
    private Random random;
    private LogFile log;
    private List<Durable> written;

    @BeforeTry
    void createDirectory() throws IOException {
        directory = Files.createTempDirectory("driver");
        file = directory.resolve("log");
        WARNINGS.setLevel(Level.OFF);
    }

    @AfterTry
    void deleteDirectory() throws IOException {
        WARNINGS.setLevel(null);
        try (Stream<Path> files = Files.list(directory)) {
            for (Path each : files.toList()) {
                Files.delete(each);
            }
        }
        Files.delete(directory);
    }

    @Property
    void aTornLastWriteLosesNothingThatWasSynced(@ForAll long seed) throws IOException {
        create(seed);
        int syncedBytes = append(random.nextInt(4)).length;
        List<Durable> expected = new ArrayList<>(written);
        Files.write(file, damage(append(1), syncedBytes));
        Files.write(directory.resolve("log.draft"), noise(9_000));

        log = new LogFile(directory, random);
        log.replace(log.read());
        log.append(List.of(new HardState(2, 1)));

        expected.add(new HardState(2, 1));
        assertLogHas(expected);
    }

    @Property
    void sectorsOfAnEarlierLogInATornWriteAreNoRecords(@ForAll long seed) throws IOException {
        create(seed);
        List<Durable> synced = List.copyOf(written);
        byte[] stale = append(3);
        log.replace(synced);
        Files.write(file, overlay(stale, Files.readAllBytes(file)));

        assertLogHas(synced);
    }

    @Property
    void damageBeforeTheLastWriteIsRefused(@ForAll long seed) throws IOException {
        create(seed);
        byte[] synced = append(random.nextInt(4));
        Files.write(file, overlay(append(1), overwrite(synced, 0)));

        assertLogIsRefused();
    }

    @Property
    void aDamagedRecordIsRefusedEvenIfTheNextWriteIsTorn(@ForAll long seed) throws IOException {
        create(seed);
        int firstRecord = append(random.nextInt(3)).length + 12;
        byte[] synced = append(1);
        byte[] whole = append(1);
        byte[] torn = Arrays.copyOf(whole, random.nextInt(synced.length + 1, whole.length));
        Files.write(file, overlay(torn, overwrite(synced, firstRecord)));

        assertLogIsRefused();
    }

    @Property
    void eachDamageOfALogThatWasJustWrittenForASnapshotIsRefused(@ForAll long seed) throws IOException {
        create(seed);
        Files.write(file, damage(Files.readAllBytes(file), 0));

        assertLogIsRefused();
    }

    @Property
    void theStateMachineNeverSeesADamagedSnapshot(@ForAll long seed) throws IOException {
        random = new Random(seed);
        Blobs saved = new Blobs();
        saved.apply(Blobs.put(random.nextInt(), random.nextInt(4, 3_000)));
        SnapshotFiles files = new SnapshotFiles(directory);
        files.save(7, Created.voter(1, List.of(1L)).configuration(), saved);
        Path snapshot = directory.resolve("snapshot-7");
        Files.write(snapshot, damage(Files.readAllBytes(snapshot), 0));

        Blobs loaded = new Blobs();
        assertThatIOException().isThrownBy(() -> files.load(7, loaded)).withMessageContaining(snapshot + " is damaged");
        assertThat(loaded.query(new byte[0])).isEqualTo(new Blobs().query(new byte[0]));
    }

    private void assertLogHas(List<Durable> records) throws IOException {
        assertThat(LogRecords.encode(new LogFile(directory, random).read())).isEqualTo(LogRecords.encode(records));
    }

    private void assertLogIsRefused() {
        assertThatIOException()
                .isThrownBy(new LogFile(directory, random)::read)
                .withMessageContaining(file + " is damaged");
    }

    private void create(long seed) throws IOException {
        random = new Random(seed);
        log = new LogFile(directory, random);
        written = new ArrayList<>(List.of(Created.voter(1, List.of(1L)), new HardState(1, 1), new SnapshotPoint(2, 1)));
        addEntries(random.nextInt(3));
        log.replace(written);
    }

    /** Returns the whole file. */
    private byte[] append(int writes) throws IOException {
        for (int i = 0; i < writes; i++) {
            log.append(addEntries(random.nextInt(1, 4)));
        }
        return Files.readAllBytes(file);
    }

    /** Some commands contain a copy of the log. */
    private List<Durable> addEntries(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            byte[] command = log.exists() && random.nextInt(4) == 0
                    ? Files.readAllBytes(file)
                    : noise(random.nextInt(1 << random.nextInt(12)));
            written.add(new Entry(written.size(), 1, EntryType.COMMANDS, command));
        }
        return written.subList(written.size() - count, written.size());
    }

    /** Cuts or overwrites the bytes from the offset on, or does both. */
    private byte[] damage(byte[] bytes, int from) {
        int kind = random.nextInt(3);
        byte[] changed = kind == 0 ? bytes : overwrite(bytes, from);
        return kind == 1 ? changed : Arrays.copyOf(changed, random.nextInt(from, bytes.length));
    }

    /** Flips one bit from the offset on, or fills some sectors with zeros or noise. */
    private byte[] overwrite(byte[] bytes, int from) {
        byte[] changed = bytes.clone();
        if (random.nextBoolean()) {
            for (int at = from, end; at < bytes.length; at = end) {
                end = Math.min(bytes.length, (at / SECTOR_BYTES + 1) * SECTOR_BYTES);
                if (random.nextBoolean()) {
                    System.arraycopy(
                            random.nextBoolean() ? noise(end - at) : new byte[end - at], 0, changed, at, end - at);
                }
            }
        }
        if (Arrays.equals(changed, bytes)) {
            changed[random.nextInt(from, bytes.length)] ^= (byte) (1 << random.nextInt(8));
        }
        return changed;
    }

    private static byte[] overlay(byte[] bytes, byte[] beginning) {
        System.arraycopy(beginning, 0, bytes, 0, beginning.length);
        return bytes;
    }

    private byte[] noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
