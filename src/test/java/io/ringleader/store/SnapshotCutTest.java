package io.ringleader.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.ring.Ring;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The only partition of a cluster gets three children. */
class SnapshotCutTest {
    private static final int CHILDREN = 3;
    private static final long LAST_CAS = 1_000_000;
    private static final Ring NEXT = ring(CHILDREN);
    private final Participant parent =
            new Participant(0).partitionMaxBytes(1 << 30).itemMaxBytes(1 << 20);

    private static Ring ring(int partitions) {
        return Ring.build(List.of(1), partitions, 1, 1, 1);
    }

    private static int childOf(String key) {
        return NEXT.partitionOf(key.getBytes(ISO_8859_1), 0, key.length());
    }

    private void fill(String prefix, int count, int valueBytes, long exptime) {
        parent.plain(IntStream.range(0, count)
                .mapToObj(i -> Command.set(prefix + i, i, exptime, "v".repeat(valueBytes)))
                .toArray(Command[]::new));
    }

    private SnapshotCut closeAndMeasure() throws IOException {
        parent.close(CHILDREN);
        return new SnapshotCut(parent.store.beginCapture(), NEXT, CHILDREN);
    }

    private List<Participant> cut() throws IOException {
        SnapshotCut cut = closeAndMeasure();
        List<ByteArrayOutputStream> files =
                Stream.generate(ByteArrayOutputStream::new).limit(CHILDREN).toList();
        cut.write(0, List.of(files.get(0)::write, files.get(1)::write), LAST_CAS);
        cut.write(2, List.of(files.get(2)::write), LAST_CAS);
        List<Participant> children = new ArrayList<>();
        for (int i = 0; i < CHILDREN; i++) {
            children.add(new Participant(i));
            children.get(i).store = Results.restore(i, files.get(i).toByteArray());
        }
        return children;
    }

    private static List<String> described(Participant partition) {
        CaptureItems items = new CaptureItems(partition.store.beginCapture(), 0);
        List<String> found = new ArrayList<>();
        for (Item item = items.next(); item != null; item = items.next()) {
            ByteWriter record = new ByteWriter();
            ItemRecord.write(item, 0, record);
            found.add(NEXT.partitionOf(item.data(), item.keyOffset(), item.keyLength()) + " " + item.cas() + " "
                    + Arrays.hashCode(record.toByteArray()));
        }
        return found;
    }

    @Test
    void eachItemArrivesUnchangedInItsChild() throws IOException {
        fill("small", 200, 10, 60);
        fill("large", 5, 100_000, 0);
        List<String> before = described(parent);
        for (Participant child : cut()) {
            assertThat(described(child))
                    .isNotEmpty()
                    .containsExactlyInAnyOrderElementsOf(before.stream()
                            .filter(item -> item.startsWith(child.store.partition() + " "))
                            .toList());
        }
    }

    @Test
    void theNameOfATransactionSurvives() throws IOException {
        parent.alone(1, Participant.part("name").once(60));
        assertThat(cut().get(childOf("name")).alone(2, Participant.part("name").once(60)))
                .startsWith("DONE");
    }

    @Test
    void aChildGivesCasIdsAboveThoseOfAllParents() throws IOException {
        Participant child = cut().get(childOf("k"));
        child.plain(Command.set("k", "v"));
        assertThat(child.cas("k")).isGreaterThan(LAST_CAS);
    }

    @Test
    void expiredAndFlushedItemsThatAreStillInMemoryStayBehind() throws IOException {
        fill("expired", 1_000, 1, 1);
        fill("page", 3_000, 1, 0);
        fill("kept", 10, 1, 0);
        parent.advanceMillis(2_000).flushCache(0, new CachePrefixes(List.of("page")));
        assertThat(cut().stream().mapToLong(child -> child.store.itemCount()).sum())
                .isEqualTo(10);
        assertThat(parent.store.itemCount()).isGreaterThan(1_500);
    }

    @Test
    void aChildCarriesOutThePlannedFlushOfItsParent() throws IOException {
        fill("page", 30, 1, 0);
        fill("kept", 30, 1, 0);
        parent.flushCache(10, new CachePrefixes(List.of("page")));
        Participant child = cut().get(0);
        assertThat(child.listed()).anyMatch(item -> item.startsWith("page"));
        child.advanceMillis(11_000).plain(Command.delete("any"));
        assertThat(child.listed()).isNotEmpty().allMatch(item -> item.startsWith("kept"));
    }

    @Test
    void aKeyStraysOnlyIfItsBracesChooseAnotherParent() throws IOException {
        Ring plain = ring(2);
        Ring withKeys = plain.withPartitionKeys();
        byte[] key = IntStream.range(0, 100)
                .mapToObj(i -> ("k{" + i + "}").getBytes(ISO_8859_1))
                .filter(k -> plain.partitionOf(k, 0, k.length) < withKeys.partitionOf(k, 0, k.length))
                .findFirst()
                .orElseThrow();
        parent.plain(Command.set(new String(key, ISO_8859_1), "v"));
        assertThat(new SnapshotCut(parent.store.beginCapture(), withKeys, 1).strayKey())
                .contains(new String(key, ISO_8859_1));
        assertThat(new SnapshotCut(parent.store.beginCapture(), plain, 1).strayKey())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 0", "30000, 10, 0", "30000, 100, 60", "300, 30000, 0", "60, 100000, 60"})
    void theForecastMatchesTheHeapOfTheLoadedChildren(int count, int valueBytes, long exptime) throws IOException {
        fill("k", count, valueBytes, exptime);
        long loadedBytes = cut().stream()
                .mapToLong(child -> child.store.memory().itemHeapBytes())
                .sum();
        assertThat(closeAndMeasure().heapBytes().sum()).isBetween(loadedBytes * 98 / 100, loadedBytes * 102 / 100);
    }
}
