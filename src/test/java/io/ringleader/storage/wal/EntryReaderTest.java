package io.ringleader.storage.wal;

import static io.ringleader.Failures.assertFails;
import static io.ringleader.storage.Storage.persist;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.DamagedFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests how payloads are read back from the log. The log has two groups, whose entries take turns, and several
 * segments.
 */
class EntryReaderTest {
    private static final WriteAheadLog.Options OPTIONS = new WriteAheadLog.Options(8 * 1024, 1 << 20);
    private static final int ENTRIES = 60;
    /** Has room for a few entries. */
    private static final ByteBuffer BUFFER = ByteBuffer.allocate(2_000);

    private final MemoryDisk disk = new MemoryDisk(1);
    private final WriteAheadLog log;

    EntryReaderTest() throws IOException {
        log = open().log();
        for (int group = 1; group <= 2; group++) {
            log.append(group, new Created(100 + group, new Configuration(1, List.of(1L, 2L, 3L))));
        }
        for (int index = 1; index <= ENTRIES; index++) {
            for (int group = 1; group <= 2; group++) {
                log.append(group, entry(group, index, 1));
            }
            if (index % 4 == 0) {
                log.sync();
            }
        }
    }

    private WriteAheadLog.Opened open() throws IOException {
        return WriteAheadLog.open(disk, "wal", OPTIONS, new Random(disk.changes()), group -> Long.MAX_VALUE);
    }

    private static Entry entry(int group, int index, int term) {
        byte[] payload = new byte[300 + index];
        Arrays.fill(payload, (byte) (100 * group + index + term));
        return new Entry(index, term, EntryType.COMMANDS, payload);
    }

    private static List<Entry> entries(int group, int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(index -> entry(group, index, 1))
                .toList();
    }

    private static List<Entry> withoutPayloads(List<Entry> entries) {
        return entries.stream()
                .map(entry -> Entry.onDisk(entry.index(), entry.term(), entry.type(), entry.length()))
                .toList();
    }

    private static List<Entry> read(WriteAheadLog from, int group, List<Entry> wanted) throws IOException {
        long first = wanted.get(0).index();
        Entry last = wanted.getLast();
        return from.locate(group, first, last)
                .orElseThrow()
                .read(withoutPayloads(wanted), BUFFER)
                .orElseThrow();
    }

    private static void requireSame(List<Entry> read, List<Entry> wanted) {
        assertThat(read).isEqualTo(wanted).allMatch(Entry::isInMemory);
    }

    @Test
    void payloadsOfSeveralSegmentsAreReadBack() throws IOException {
        for (int first = 1; first <= ENTRIES; first += 7) {
            List<Entry> wanted = entries(2, first, ENTRIES);
            requireSame(read(log, 2, wanted), wanted);
        }
    }

    @Test
    void anEntryMayBeLargerThanTheBuffer() throws IOException {
        Entry large = new Entry(ENTRIES + 1, 1, EntryType.COMMANDS, new byte[BUFFER.capacity() + 1]);
        persist(log, 1, large);
        requireSame(read(log, 1, List.of(large)), List.of(large));
    }

    @Test
    void payloadsAreReadBackAfterARestart() throws IOException {
        disk.powerLoss();
        WriteAheadLog.Opened restarted = open();
        PersistentState group = restarted.groups().get(1);
        assertThat(group.entries()).noneMatch(Entry::isInMemory);
        requireSame(read(restarted.log(), 1, group.entries()), entries(1, 1, ENTRIES));
    }

    @Test
    void anEntryIsNotFoundBeforeItIsSynced() throws IOException {
        log.append(1, entry(1, ENTRIES + 1, 1));
        assertThat(log.locate(1, ENTRIES, entry(1, ENTRIES, 1))).isPresent();
        assertThat(log.locate(1, ENTRIES, entry(1, ENTRIES + 1, 1))).isEmpty();
        log.sync();
        assertThat(log.locate(1, ENTRIES, entry(1, ENTRIES + 1, 1))).isPresent();
    }

    @Test
    void theEntryThatReplacedAnotherIsRead() throws IOException {
        Entry next = entry(1, 30, 2);
        persist(log, 1, next);
        assertThat(log.locate(1, 30, entry(1, 31, 1))).isEmpty();
        requireSame(read(log, 1, List.of(entry(1, 29, 1), next)), List.of(entry(1, 29, 1), next));
    }

    @Test
    void entriesInASnapshotStayIfAFollowerMayNeedThem() throws IOException {
        log.keepAfter(1, 20);
        for (int group = 1; group <= 2; group++) {
            log.append(group, new SnapshotPoint(50, 1));
        }
        log.sync();
        log.deleteObsoleteSegments();
        assertThat(log.locate(2, 50, entry(2, 50, 1))).isEmpty();
        assertThat(log.locate(1, 20, entry(1, 20, 1))).isEmpty();
        requireSame(read(log, 1, entries(1, 21, ENTRIES)), entries(1, 21, ENTRIES));
    }

    @Test
    void theOldestKeptEntriesAreDiscardedFirst() throws IOException {
        log.keepAfter(1, 0);
        for (int group = 1; group <= 2; group++) {
            log.append(group, new SnapshotPoint(50, 1));
        }
        log.sync();
        EntryReader before = log.locate(1, 1, entry(1, 1, 1)).orElseThrow();
        long last = log.discardOldestKept().get(1);
        assertThat(last).isBetween(1L, 49L);
        assertThat(log.deleteObsoleteSegments()).isEqualTo(1);
        assertThat(before.read(withoutPayloads(entries(1, 1, 1)), BUFFER))
                .as("the file is gone")
                .isEmpty();
        requireSame(read(log, 1, entries(1, (int) last + 1, 50)), entries(1, (int) last + 1, 50));
        while (!log.discardOldestKept().isEmpty()) {
            log.deleteObsoleteSegments();
        }
        assertThat(log.locate(1, 51, entry(1, ENTRIES, 1)))
                .as("entries after the snapshot")
                .isPresent();
    }

    @Test
    void aDamagedPayloadIsFound() throws IOException {
        EntryReader reader = log.locate(1, 1, entry(1, 1, 1)).orElseThrow();
        Entry other = Entry.onDisk(1, 2, EntryType.COMMANDS, entry(1, 1, 1).length());
        assertFails(() -> reader.read(List.of(other), BUFFER), DamagedFileException.class, "group 1");
    }
}
