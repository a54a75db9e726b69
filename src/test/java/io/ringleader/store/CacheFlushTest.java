package io.ringleader.store;

import static io.ringleader.store.Participant.part;
import static io.ringleader.store.Participant.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.it.KeptBytes;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.Op;
import io.ringleader.store.item.CacheFlush;
import io.ringleader.store.item.CacheState;
import io.ringleader.store.item.ItemTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how one replica flushes only its cached items. */
class CacheFlushTest {
    private static final CachePrefixes PAGES = new CachePrefixes(List.of("page:"), List.of("page:kept"));
    /** Far more than one entry sweeps. */
    private static final int MANY = 5_000;

    private final Participant here = new Participant().partitionMaxBytes(1 << 30);

    private static Command[] sets(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Command.set(prefix + i, "old"))
                .toArray(Command[]::new);
    }

    @Test
    void onlyCachedItemsAreGoneAtOnceThoughMostAreNotRemovedYet() {
        here.plain(sets("page:", MANY));
        here.plain(Command.set("session", "v"), Command.set("page:kept", "v"));
        here.alone(1, part("page:name").once(0));

        here.flushCache(0, PAGES);

        assertThat(here.store.itemCount()).isGreaterThan(MANY / 2);
        assertThat(here.listed()).containsExactlyInAnyOrder("session=v", "page:kept=v", "page:name=done");
        assertThat(here.read(IntStream.range(0, MANY).mapToObj(i -> "page:" + i).toArray(String[]::new)))
                .containsOnly("MISS");
    }

    @Test
    void laterEntriesFreeAllMemory() {
        here.plain(sets("page:", MANY));
        here.flushCache(0, PAGES);

        for (int entries = 0; entries < MANY && here.store.expiry().entriesToPurge() > 0; entries++) {
            here.plain();
        }

        assertThat(here.store.usedBytes()).isZero();
    }

    @Test
    void aLeaderSweepsAbout2000SmallItemsAtOnce() {
        here.plain(sets("page:", MANY));
        here.flushCache(0, PAGES);

        assertThat(here.store.expiry().entriesToPurgeAtOnce())
                .isEqualTo(4)
                .isLessThan(here.store.expiry().entriesToPurge());
    }

    @Test
    void aLeaderRemovesLargeItemsWithOneEntryAtATime() {
        here.itemMaxBytes(20_000);
        for (int i = 0; i < 300; i++) {
            here.plain(Command.set("page:" + i, 0, 1, "v".repeat(19_000)));
        }
        here.advanceMillis(2_000).plain();

        assertThat(here.store.expiry().entriesToPurgeAtOnce())
                .isOne()
                .isLessThan(here.store.expiry().entriesToPurge());
    }

    @Test
    void aWriteGetsTheRoomOfFlushedItems() {
        here.plain(sets("page:", MANY));
        here.partitionMaxBytes(here.store.usedBytes()).flushCache(0, PAGES);

        assertThat(here.plain(sets("new:", MANY))).containsOnly("STORED");
    }

    @Test
    void aDelayedFlushSurvivesASnapshotAndRemovesLaterPagesToo() {
        here.flushCache(10, PAGES);
        here.restored().plain(Command.set("page:1", "v"), Command.set("session", "v"));

        assertThat(here.advanceMillis(10_000).read("page:1")).containsExactly("WAITS");
        here.plain();
        assertThat(here.listed()).containsExactly("session=v");
    }

    @Test
    void aDelayedFlushTakesOnlyThePagesOutOfAPreparedTransaction() {
        here.flushCache(1, PAGES);
        here.prepare(
                1, set("page:1", "v"), set("session", "v"), part("page:name").once(0));

        here.advanceMillis(1_000).tell(Op.COMMIT, 1);

        assertThat(here.listed()).containsExactlyInAnyOrder("session=v", "page:name=done");
    }

    private void flushDuringARun() {
        here.plain(sets("page:", MANY));
        here.flushCache(1, PAGES);
        here.advanceMillis(999)
                .run(
                        1,
                        new int[] {7, 8},
                        IntStream.range(0, 8)
                                .mapToObj(i -> Command.set("page:new" + i, 0, 1, "v"))
                                .toArray(Command[]::new));
        here.advanceMillis(2).tell(Op.COMMIT, 1);
    }

    @Test
    void aSnapshotChangesNothingAfterAFlushDuringARun() {
        flushDuringARun();
        PartitionStore running = here.store;

        here.restored().advanceMillis(1_500).plain();
        running.apply(running.appliedIndex() + 1, here.lastEntry, new ByteWriter());

        assertThat(here.store.digest()).isEqualTo(running.digest());
    }

    @Test
    void withTheRulesOfRelease050AFlushDuringARunLeavesAsManyItemsAsThatRelease() {
        here.rules(2);
        flushDuringARun();

        assertThat(here.store.itemCount()).isEqualTo(3_983);
    }

    @Test
    void aFlushWaitsForPreparedTransactions() {
        here.prepare(1, set("page:1", "v"));

        assertThat(here.flushCache(0, PAGES)).isEmpty();
    }

    @Test
    void aFlushOfTheCachePutsNothingIntoTheTrash() {
        here.flushCache(0, PAGES);

        assertThat(here.store.flushIndex()).isZero();
    }

    /** One replica loads snapshots in the middle of sweeps, and the other replica knows other prefixes. */
    @Tag("check")
    @Test
    void replicasStayEqualAndRightUnderRandomWritesAndFlushes() {
        Random random = new Random(1);
        PartitionStore other = new PartitionStore(7);
        other.cached().use(new CachePrefixes(List.of("p")), hash -> {});
        Map<String, String> model = new HashMap<>();
        for (int step = 0; step < 400; step++) {
            String prefix = List.of("page:", "page:kept", "post:").get(random.nextInt(3));
            String key = prefix + random.nextInt(1_000);
            switch (random.nextInt(12)) {
                case 0 -> {
                    here.plain(sets(prefix, 1_000));
                    IntStream.range(0, 1_000).forEach(i -> model.put(prefix + i, "old"));
                }
                case 1 -> {
                    here.flushCache(0, new CachePrefixes(List.of(prefix)));
                    model.keySet().removeIf(each -> each.startsWith(prefix));
                }
                case 2, 3, 4 -> {
                    here.plain(Command.append(key, "+"));
                    model.computeIfPresent(key, (same, value) -> value + "+");
                }
                default -> {
                    here.plain(Command.add(key, "new"));
                    model.putIfAbsent(key, "new");
                }
            }
            other.apply(other.appliedIndex() + 1, here.lastEntry, new ByteWriter());
            assertThat(here.read(key)).containsExactly(model.getOrDefault(key, "MISS"));
            if (step % 7 == 0) {
                assertThat(here.restored().store.digest()).isEqualTo(other.digest());
                assertThat(here.listed()).hasSize(model.size());
            }
        }
    }

    @Test
    void theEncodingOfFlushesAndOfTheirSnapshotsNeverChanges() {
        here.rules(2);
        here.plain(Command.set("page:1", "done"));
        here.flushCache(10, PAGES);

        KeptBytes.assertKept("entry with a flush of the cache", here.lastEntry);
        KeptBytes.assertKept("store snapshot 6", Results.snapshot(here.store));
        assertThat(Results.restore(7, KeptBytes.of("store snapshot 6")).digest())
                .isEqualTo(here.store.digest());
        CacheState sweeping = new CacheState(null, CacheFlush.of(PAGES));
        sweeping.flush().unswept().clear(10, ItemTable.SHARDS);
        KeptBytes.assertKept("store snapshot 6, unswept shards", sweeping.encode());
    }
}
