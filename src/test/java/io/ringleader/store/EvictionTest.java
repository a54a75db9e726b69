package io.ringleader.store;

import static io.ringleader.store.Participant.part;
import static io.ringleader.store.Participant.set;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.Hash64;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.command.Op;
import io.ringleader.store.execute.StoreCounters.Counter;
import io.ringleader.store.item.CachedItems;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how one replica counts, chooses and removes cached items, and how writes wait for that. */
class EvictionTest {
    private static final CachePrefixes PAGES = new CachePrefixes(List.of("page:"));
    private static final long ALL = 1 << 30;
    private static final String LARGE = "x".repeat(900);

    private final Participant here = new Participant();
    private final List<Long> uses = new ArrayList<>();

    @BeforeEach
    void cachePages() {
        here.store.cached().use(PAGES, uses::add);
    }

    /** Returns an entry that evicts items of this size; an empty entry if there are none. */
    private byte[] choose(long bytes) {
        Victims.Eviction victims = Victims.choose(List.of(here.store), _ -> here.nowMillis(), bytes, false, 1 << 20)
                .get(here.store.partition());
        return victims == null ? new byte[0] : victims.payload(here.nowMillis());
    }

    private void apply(byte[] entry) {
        here.store.apply(here.store.appliedIndex() + 1, entry, new ByteWriter());
    }

    // ---- what may be evicted

    @Test
    void onlyItemsWithAPrefixAreEvicted() {
        for (String key : List.of("page:", "page:1", "page", "Page:1", "a-page:1", "session")) {
            here.plain(Command.set(key, ":"));
        }
        apply(choose(ALL));
        assertThat(here.listed()).containsExactlyInAnyOrder("page=:", "Page:1=:", "a-page:1=:", "session=:");
        assertThat(here.store.counters().get(Counter.ITEMS_EVICTED)).isEqualTo(2);
    }

    /** The search for victims skips the shards without cached items, so this gives the key's shard some. */
    private void cachePagesBeside(String key) {
        IntStream.iterate(0, page -> page + 1)
                .mapToObj(page -> "page:" + page)
                .filter(page -> shardOf(page) == shardOf(key))
                .limit(8)
                .forEach(page -> here.plain(Command.set(page, "v")));
    }

    private static int shardOf(String key) {
        return ItemTable.shardOf(Hash64.hash(key.getBytes(ISO_8859_1), 0, key.length()), ItemTable.SHARDS);
    }

    @Test
    void aDurableItemAmongCachedItemsIsNotEvicted() {
        here.plain(Command.set("session", "v"));
        cachePagesBeside("session");
        apply(choose(ALL));
        assertThat(here.listed()).containsExactly("session=v");
    }

    /** By this count, the trash learns of a durable item that the same entry stores and flushes. */
    @Test
    void aNewDurableItemIsCountedButACachedItemIsNot() {
        here.plain(Command.set("page:1", "v"), Command.set("session", "v"));
        assertThat(here.store.cached().durableStores()).isEqualTo(1);
    }

    @Test
    void filesHaveInCommonWhatEachOfThemCovers() {
        CachePrefixes file = new CachePrefixes(List.of("a", "ab", "views:", "x"));
        assertThat(file.commonWith(new CachePrefixes(List.of("abc", "v", "y"))).texts())
                .containsExactly("abc", "views:");
        assertThat(file.commonWith(new CachePrefixes(List.of("")))).isEqualTo(file);
        assertThat(file.commonWith(CachePrefixes.NONE)).isEqualTo(CachePrefixes.NONE);
    }

    @Test
    void anItemThatIsWrittenAfterTheChoiceStays() {
        here.plain(Command.set("page:1", "old"), Command.set("page:2", "old"));
        byte[] entry = choose(ALL);
        here.plain(Command.set("page:1", "new"));
        apply(entry);
        assertThat(here.read("page:1", "page:2")).containsExactly("new", "MISS");
    }

    @Test
    void anItemThatIsLockedAfterTheChoiceStays() {
        here.plain(Command.set("page:1", "v"));
        byte[] entry = choose(ALL);
        here.prepare(1, part("page:1").present());
        apply(entry);
        assertThat(here.read("page:1")).containsExactly("v");
    }

    @Test
    void aLockedItemIsNotChosen() {
        here.plain(Command.set("page:1", "v"));
        here.prepare(1, part("page:1").present());
        assertThat(choose(ALL)).isEmpty();
    }

    @Test
    void theNameOfATransactionIsNotEvicted() {
        here.alone(1, part("page:name").once(0), set("k", "1"));
        cachePages(); // resets the counts, so the search does not skip the name's shard
        apply(choose(ALL));
        assertThat(here.alone(2, part("page:name").once(0), set("k", "2"))).isEqualTo("DONE 0");
    }

    @Test
    void aPlainItemWithTheValueOfANameIsEvicted() {
        here.plain(
                Command.set("page:set", "done"), Command.set("page:joined", "do"), Command.append("page:joined", "ne"));
        here.alone(1, set("page:transaction", "done"));
        here.plain(Command.touch("page:set", 100));
        here.restored().store.cached().use(PAGES, uses::add);

        apply(choose(ALL));

        assertThat(here.listed()).isEmpty();
    }

    @Test
    void aNameThatAnEarlierReleaseHasStoredIsNotEvicted() {
        here.rules(1).alone(1, part("page:name").once(0), set("k", "1"));
        here.rules(2).plain(Command.touch("page:name", 100));

        apply(choose(ALL));

        assertThat(here.read("page:name")).containsExactly("done");
    }

    @Test
    void aKeptPrefixWinsInsideACachedPrefix() {
        here.store.cached().use(new CachePrefixes(List.of("app:"), List.of("app:session:")), uses::add);
        here.plain(Command.set("app:page", "v"), Command.set("app:session:1", "v"));

        apply(choose(ALL));

        assertThat(here.listed()).containsExactly("app:session:1=v");
    }

    @Test
    void aPrefixIsKeptIfAnyFileKeepsIt() {
        CachePrefixes keeps = new CachePrefixes(List.of("app:"), List.of("app:session:"));

        assertThat(new CachePrefixes(List.of("app:")).commonWith(keeps)).isEqualTo(keeps);
    }

    @Test
    void aLargePageGoesBeforeASmallItemThatWasIdleForLonger() {
        here.plain(Command.set("page:small", "v"));
        here.advanceMillis(1_000).plain(Command.set("page:large", LARGE));
        here.advanceMillis(1_000);

        apply(choose(1));

        assertThat(here.listed()).containsExactly("page:small=v");
    }

    @Test
    void aPopularLargePageOutlivesASmallItemThatNobodyReads() {
        here.plain(Command.set("page:small", "v"), Command.set("page:large", LARGE));
        here.read("page:large", "page:large");
        here.advanceMillis(1_000);

        apply(choose(1));

        assertThat(here.read("page:small", "page:large")).containsExactly("MISS", LARGE);
    }

    @Test
    void oneChoiceFindsTheOnlyCachedItemAmongManyDurableItems() {
        here.partitionMaxBytes(ALL);
        for (int batch = 0; batch < 100; batch++) {
            String prefix = batch + ":";
            here.plain(IntStream.range(0, 1_000)
                    .mapToObj(i -> Command.set(prefix + i, "v"))
                    .toArray(Command[]::new));
        }
        for (int round = 0; round < 5; round++) {
            here.plain(Command.set("page:" + round, "v"));

            apply(choose(1));

            assertThat(here.read("page:" + round)).containsExactly("MISS");
        }
    }

    @Test
    void onlyALeaderMayWriteEvictions() {
        for (int session : new int[] {0, 1}) {
            byte[] batch = Command.batch(
                    session, 1, 1, 1, out -> CommandWriter.withNumber(out, Op.EVICT, new byte[] {'k'}, 0, 1, 7));
            assertThatThrownBy(() -> CommandBatch.payload(batch, 0, ALL, 1_000))
                    .isInstanceOf(MalformedBytesException.class);
        }
    }

    // ---- which items go first

    @Test
    void theItemThatWasIdleForLongestGoesFirst() {
        for (String key : List.of("page:read", "page:idle", "page:new")) {
            here.advanceMillis(100).plain(Command.set(key, "v"));
        }
        here.read("page:read");
        apply(choose(1));
        assertThat(here.listed()).containsExactlyInAnyOrder("page:read=v", "page:new=v");
    }

    @Test
    void aPopularItemOutlivesANewerItemThatNobodyReads() {
        here.plain(Command.set("page:popular", "v"));
        here.read("page:popular", "page:popular");
        here.advanceMillis(1_000).plain(Command.set("page:unread", "v"));
        here.advanceMillis(1_000);
        apply(choose(1));
        assertThat(here.listed()).containsExactly("page:popular=v");
    }

    @Test
    void afterASnapshotTheItemThatWasWrittenFirstGoesFirst() {
        for (int i = 0; i < 10; i++) {
            here.plain(Command.set("page:" + i, "v"));
        }
        here.restored().store.cached().use(PAGES, uses::add);
        apply(choose(1));
        assertThat(here.read("page:0")).containsExactly("MISS");
    }

    @Test
    void aHotItemIsReportedOncePerSecondAndADurableItemNever() {
        here.plain(Command.set("page:hot", "v"), Command.set("session", "v"));
        for (int i = 0; i < 10; i++) {
            here.read("page:hot", "session");
        }
        assertThat(uses).hasSize(3);
        here.advanceMillis(1_000).read("page:hot", "page:hot");
        assertThat(uses).hasSize(4).containsOnly(Hash64.hash("page:hot".getBytes(ISO_8859_1), 0, 8));
    }

    @Test
    void durableBytesAreRightEvenIfItemsChangeWhileTheyAreCounted() {
        Random random = new Random(1);
        for (int step = 0; step < 3_000; step++) {
            String key = (random.nextBoolean() ? "page:" : "kept:") + random.nextInt(200);
            here.plain(random.nextInt(4) == 0 ? Command.delete(key) : Command.set(key, "v".repeat(step % 50)));
            if (step == 1_000) {
                here.restored().store.cached().use(PAGES, uses::add);
                assertThat(here.store.cached().durableBytes()).isEqualTo(CachedItems.UNKNOWN);
            }
            here.store.cached().count(1);
        }
        long durableBytes = here.store.cached().durableBytes();
        apply(choose(ALL));
        assertThat(here.store.usedBytes()).isEqualTo(durableBytes).isPositive();
    }

    // ---- writes that wait

    private void fill(long mostFreeBytes) {
        here.partitionMaxBytes(1_500).mostFreeBytes(mostFreeBytes).plain(Command.set("page:1", LARGE));
    }

    @Test
    void aBatchStopsAtAWriteForWhichEvictionsCanMakeRoom() {
        fill(1_500);
        assertThat(here.plain(Command.set("a", "1"), Command.set("b", LARGE), Command.set("c", "1")))
                .containsExactly("STORED");
        assertThat(here.lastApplied.lackingBytes()).isGreaterThan(Item.sizeBytes(1, 900) + Item.sizeBytes(1, 1));
        assertThat(here.store.counters().get(Counter.OUT_OF_MEMORY)).isZero();
        apply(choose(1));
        assertThat(here.plain(Command.set("b", LARGE), Command.set("c", "1"))).containsExactly("STORED", "STORED");
    }

    @Test
    void aWriteIsRefusedIfEvenEvictingEverythingMakesNoRoom() {
        fill(Item.sizeBytes(1, 900) - 1);
        assertThat(here.plain(Command.set("b", LARGE))).containsExactly("OUT_OF_MEMORY");
        assertThat(here.lastApplied.lackingBytes()).isZero();
    }

    @Test
    void aTransactionThatWaitsForRoomIsBusy() {
        fill(1_500);
        assertThat(here.prepare(1, set("b", LARGE))).isEqualTo("BUSY");
        assertThat(here.lastApplied.lackingBytes()).isPositive();
    }

    @Test
    void aRunIsCutAtAWriteThatWaitsForRoom() {
        fill(1_500);
        assertThat(here.run(1, new int[] {7, 8}, Command.set("a", "1"), Command.set("b", LARGE)))
                .containsExactly("BUSY 1");
        assertThat(here.read("a")).containsExactly("MISS");
    }
}
