package io.ringleader.store.item;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.store.command.Hash64;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;

class ItemTablePropertyTest {
    /**
     * All these hashes are in one shard and in few slots. So the runs of full slots are long, and continue at the
     * beginning of the table.
     */
    private static long crowdedHash(int key, int distinct) {
        return (0x5L << 52) | (key % distinct == 0 ? 0xFFF : (key % distinct) * 0x3FL);
    }

    private final CapturePins pins = new CapturePins();
    private final ItemPages pages = new ItemPages(new PagePins());

    /** Stores the item in the pages, but in no table. */
    static Item store(ItemPages pages, ItemDraft draft) {
        long address = pages.allocate(draft, false);
        pages.write(address, draft, false);
        return pages.itemAt(address);
    }

    private long store(int key) {
        byte[] bytes = bytesOf(key);
        return store(pages, new ItemDraft().begin(bytes, 0, bytes.length, 0)).address();
    }

    private static byte[] bytesOf(int key) {
        return ("key" + key).getBytes(ISO_8859_1);
    }

    private static long find(ItemTable table, int key, long hash) {
        byte[] bytes = bytesOf(key);
        return table.find(bytes, 0, bytes.length, hash);
    }

    @Tag("long")
    @Tag("check")
    @Property(tries = 300)
    void theTableBehavesLikeAMap(@ForAll long seed, @ForAll @IntRange(min = 1, max = 40) int distinctHashes) {
        Random random = new Random(seed);
        int keys = 1 + random.nextInt(120);
        ItemTable table = new ItemTable(pages, pins, ItemTable.SHARDS);
        Map<Integer, Long> model = new HashMap<>();
        List<long[][]> shared = new ArrayList<>();
        List<Set<Long>> sharedModels = new ArrayList<>();
        List<CapturePins.Pin> taken = new ArrayList<>();
        for (int step = 0; step < 800; step++) {
            int key = random.nextInt(keys);
            long hash = crowdedHash(key, distinctHashes);
            // The table grows for 200 steps, and then shrinks for 200 steps.
            boolean growing = (step / 200) % 2 == 0;
            if (random.nextInt(4) == 0 ^ growing) {
                long address = store(key);
                Long old = model.put(key, address);
                if (old == null) {
                    table.add(hash, address);
                } else {
                    table.replace(hash, old, address);
                }
            } else if (model.containsKey(key)) {
                table.remove(hash, model.remove(key));
            } else {
                assertThatThrownBy(() -> table.remove(hash, store(key))).isInstanceOf(IllegalStateException.class);
            }
            assertThat(find(table, key, hash)).isEqualTo(model.getOrDefault(key, 0L));
            if (random.nextInt(50) == 0) {
                shared.add(table.share());
                sharedModels.add(new HashSet<>(model.values()));
                taken.add(pins.pin());
            }
            if (random.nextInt(100) == 0 && !taken.isEmpty()) {
                int given = random.nextInt(taken.size());
                assertThat(contentOf(shared.remove(given))).isEqualTo(sharedModels.remove(given));
                taken.remove(given).release();
            }
        }
        assertThat(table.size()).isEqualTo(model.size());
        for (int key = 0; key < keys; key++) {
            assertThat(find(table, key, crowdedHash(key, distinctHashes))).isEqualTo(model.getOrDefault(key, 0L));
        }
        for (int i = 0; i < shared.size(); i++) {
            assertThat(contentOf(shared.get(i))).isEqualTo(sharedModels.get(i));
        }
    }

    private static Set<Long> contentOf(long[][] shards) {
        Set<Long> set = new HashSet<>();
        for (long[] shard : shards) {
            if (shard != null) {
                Arrays.stream(shard).filter(slot -> slot != 0).forEach(slot -> set.add(ItemTable.addressIn(slot)));
            }
        }
        return set;
    }

    @Example
    void aShardThatNoCaptureReadsAnyMoreIsChangedWhereItIs() {
        ItemTable table = new ItemTable(pages, pins, ItemTable.SHARDS);
        table.add(99, store(1));
        long[][] shared = table.share();
        CapturePins.Pin pin = pins.pin();
        table.add(98, store(2));
        long[][] copied = table.share();
        assertThat(copied[0]).isNotSameAs(shared[0]);
        pins.pin().release();
        pin.release();
        table.add(97, store(3));
        assertThat(table.share()[0]).isSameAs(copied[0]);
    }

    @Example
    void theHashOfAKeyNeverChangesBecauseSnapshotsDependOnIt() {
        byte[] key = "the order of items in snapshots".getBytes(ISO_8859_1);
        assertThat(Hash64.hash(key, 0, 0)).isEqualTo(6185462012097717773L);
        assertThat(Hash64.hash(key, 0, 3)).isEqualTo(6341214475505837972L);
        assertThat(Hash64.hash(key, 0, key.length)).isEqualTo(287122655839667999L);
    }
}
