package io.ringleader.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.it.KeptBytes;
import io.ringleader.ring.Partitioning;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.Closure;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayInputStream;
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
class SplitTest {
    private static final int CHILDREN = 3;
    private static final long LAST_CAS = 1_000_000;
    private static final Partitioning NEXT = new Partitioning(CHILDREN, false);
    private static final CachePrefixes PAGES = new CachePrefixes(List.of("page"));
    private final Participant parent =
            new Participant(0).partitionMaxBytes(1 << 30).itemMaxBytes(1 << 20);

    private static int childOf(String key) {
        return NEXT.partitionOf(key.getBytes(ISO_8859_1), 0, key.length());
    }

    private void fill(String prefix, int count, int valueBytes, long exptime) {
        parent.plain(IntStream.range(0, count)
                .mapToObj(i -> Command.set(prefix + i, i, exptime, "v".repeat(valueBytes)))
                .toArray(Command[]::new));
    }

    private Stub stub(int child, Partitioning next) {
        return Stub.of(parent.store, child, next, 2, LAST_CAS);
    }

    /** Returns children whose items are all still in the parent. */
    private List<Participant> split(Partitioning next) {
        parent.close(CHILDREN);
        List<Participant> children = new ArrayList<>();
        for (int i = 0; i < CHILDREN; i++) {
            children.add(new Participant(i).partitionMaxBytes(1 << 30));
            children.get(i).store = stub(i, next).childOf(parent.store);
        }
        return children;
    }

    private List<Participant> cut() {
        List<Participant> children = split(NEXT);
        children.forEach(child -> child.store.inheritSome(Long.MAX_VALUE));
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
    void eachItemArrivesUnchangedInItsChild() {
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
    void theNameOfATransactionSurvives() {
        parent.alone(1, Participant.part("name").once(60));
        assertThat(cut().get(childOf("name")).alone(2, Participant.part("name").once(60)))
                .startsWith("DONE");
    }

    @Test
    void aChildGivesCasIdsAboveThoseOfAllParents() {
        Participant child = cut().get(childOf("k"));
        child.plain(Command.set("k", "v"));
        assertThat(child.cas("k")).isGreaterThan(LAST_CAS);
    }

    @Test
    void expiredAndFlushedItemsStayHiddenUntilTheChildrenRemoveThem() {
        fill("expired", 1_000, 1, 1);
        fill("page", 3_000, 1, 0);
        fill("kept", 10, 1, 0);
        parent.advanceMillis(2_000).flushCache(0, PAGES);
        List<Participant> children = cut();
        assertThat(children.stream().flatMap(child -> child.listed().stream())).hasSize(10);
        assertThat(itemsOf(children)).isGreaterThan(1_500);
        IntStream.range(0, 10).forEach(_ -> children.forEach(child -> child.plain(Command.delete("any"))));
        assertThat(itemsOf(children)).isEqualTo(10);
    }

    private static long itemsOf(List<Participant> children) {
        return children.stream().mapToLong(child -> child.store.itemCount()).sum();
    }

    @Test
    void aChildReadsAnItemThatIsStillInItsParent() {
        fill("k", 1_000, 1, 0);
        Participant child = split(NEXT).get(childOf("k999"));
        assertThat(child.read("k999")).containsExactly("v");
        assertThat(child.store.isInheriting()).isTrue();
    }

    @Test
    void noItemReturnsToAChildAfterItsFlush() {
        fill("k", 1_000, 1, 0);
        List<Participant> children = split(NEXT);
        children.get(0).plain(Command.flushAll(0));
        children.get(1).store.inheritSome(Long.MAX_VALUE);
        assertThat(children.get(0).listed()).isEmpty();
    }

    @Test
    void nobodyCapturesAChildThatLacksItems() {
        fill("k", 100, 1, 0);
        assertThatThrownBy(split(NEXT).get(0).store::beginCapture).hasMessageContaining("a capture has all items");
    }

    @Test
    void aChildMovesNoExpiredItemsOfItsSiblings() {
        Partitioning withKeys = new Partitioning(CHILDREN, true);
        String other = IntStream.range(0, 9)
                .mapToObj(i -> "k" + i)
                .filter(key -> childOf(key) != childOf("one"))
                .findFirst()
                .orElseThrow();
        fill("{one}", 10_000, 1, 1);
        parent.plain(Command.set(other, 0, 2, "v"));
        Participant sibling = split(withKeys).get(childOf(other));
        sibling.advanceMillis(3_000).plain(Command.delete("any"));
        assertThat(sibling.store.itemCount()).isZero();
        assertThat(parent.store.itemCount()).isGreaterThan(9_900);
    }

    @Test
    void aChildCountsAndEvictsCachedItemsThatAreStillInItsParent() {
        fill("page", 3_000, 100, 0);
        fill("kept", 1, 100, 0);
        PartitionStore child = split(NEXT).get(childOf("kept0")).store;
        child.cached().use(PAGES, hash -> {});
        child.cached().count(Integer.MAX_VALUE);
        assertThat(child.cached().durableBytes()).isEqualTo(Item.sizeBytes(5, 100));
        Victims.Eviction eviction = Victims.choose(List.of(child), _ -> parent.nowMillis(), 10_000, true, 1 << 20)
                .get(child.partition());
        long before = child.usedBytes();
        child.apply(2, eviction.payload(parent.nowMillis()), new ByteWriter());
        assertThat(before - child.usedBytes()).isEqualTo(eviction.itemBytes()).isGreaterThanOrEqualTo(10_000);
    }

    @Test
    void theHeapHardlyGrowsWhileClientsReadScatteredItems() {
        fill("k", 20_000, 1_000, 0);
        long before = parent.store.memory().heapBytes();
        List<Participant> children = split(NEXT);
        for (int i = 0; i < 20_000; i++) {
            String key = "k" + i * 7_919 % 20_000;
            children.get(childOf(key)).read(key);
            assertThat(children.stream()
                            .mapToLong(child -> child.store.memory().heapBytes())
                            .sum())
                    .isBetween(before * 9 / 10, before * 115 / 100);
        }
    }

    @Test
    void aStubRecognisesOnlyTheFinalStateOfItsParent() {
        fill("k", 100, 1, 0);
        Participant open = parent.copy();
        Participant other = parent.copy();
        other.plainOf(2, Command.set("k1", "w"));
        other.close(CHILDREN);
        parent.close(CHILDREN);
        Stub stub = stub(childOf("k1"), NEXT);
        assertThat(Stream.of(parent.copy(), open, other).map(each -> stub.isOf(each.store)))
                .containsExactly(true, false, false);
    }

    @Test
    void theFormatsOfStubsAndClosuresNeverChange() throws IOException {
        Stub stub = new Stub(13, 3, new Partitioning(64, true), 2, 5, 6, 7, -8);
        KeptBytes.assertKept("stub 1", stub.encode());
        assertThat(Stub.read(new ByteArrayInputStream(KeptBytes.of("stub 1"))::read))
                .contains(stub);
        ByteWriter closure = new ByteWriter();
        new Closure(64, true, true).writeCommand(closure, 2);
        KeptBytes.assertKept("closure that keeps items", closure.toByteArray());
    }

    @Test
    void aStubOfALaterFormatIsRefused() {
        byte[] bytes = KeptBytes.of("stub 1");
        bytes[9] = 2;
        assertThatThrownBy(() -> Stub.read(new ByteArrayInputStream(bytes)::read))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessage("The stub has format 2; this release reads format 1.");
    }

    @Test
    void theWholeSnapshotAfterAnOldClosureEqualsThatOfAChildThatHasInherited() throws IOException {
        fill("small", 200, 10, 60);
        fill("large", 5, 100_000, 0);
        parent.flushCache(10, PAGES);
        Participant old = parent.copy();
        old.closeWithoutKeepingItems(CHILDREN);
        SnapshotCut cut = new SnapshotCut(old.store.beginCapture(), NEXT, CHILDREN);
        for (Participant child : cut()) {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            cut.write(child.store.partition(), file::write, LAST_CAS);
            assertThat(file.toByteArray()).isEqualTo(Results.snapshot(child.store));
        }
    }

    @Test
    void aChildCarriesOutThePlannedFlushOfItsParent() {
        fill("page", 30, 1, 0);
        fill("kept", 30, 1, 0);
        parent.flushCache(10, PAGES);
        Participant child = cut().get(0);
        assertThat(child.listed()).anyMatch(item -> item.startsWith("page"));
        child.advanceMillis(11_000).plain(Command.delete("any"));
        assertThat(child.listed()).isNotEmpty().allMatch(item -> item.startsWith("kept"));
    }

    @Test
    void aKeyStraysOnlyIfItsBracesChooseAnotherParent() throws IOException {
        Partitioning plain = new Partitioning(2, false);
        Partitioning withKeys = new Partitioning(2, true);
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
        SnapshotCut forecast = new SnapshotCut(parent.store.beginCapture(), NEXT, CHILDREN);
        long loadedBytes = cut().stream()
                .mapToLong(child -> child.copy().store.memory().itemHeapBytes())
                .sum();
        assertThat(forecast.heapBytes().sum()).isBetween(loadedBytes * 98 / 100, loadedBytes * 102 / 100);
    }
}
