package io.ringleader.store.item;

import static io.ringleader.memcached.BinaryPackets.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.Command;
import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.StoreDriver;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.Op;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

class ItemPagesPropertyTest {
    private static final long NO_LIMIT = Long.MAX_VALUE;

    private final Items items = new Items(0, 1);
    private final ItemDraft draft = new ItemDraft();

    private void put(int key, byte[] value, long expiresAtMillis) {
        byte[] bytes = keyOf(key);
        items.put(draft.begin(bytes, 0, bytes.length, 0)
                .value(value, 0, value.length)
                .clientFlags(key)
                .expiresAtMillis(expiresAtMillis));
        items.compact();
    }

    /** Executes an append or a prepend. The item must be present. Returns whether the item has moved. */
    private boolean extend(int key, byte[] added, boolean append) {
        byte[] bytes = keyOf(key);
        ByteWriter command = new ByteWriter();
        CommandWriter.extend(command, Op.APPEND, bytes, 0, bytes.length, added, 0, added.length);
        CommandReader reader = new CommandReader().reset(command.array(), 0, command.length());
        reader.next();
        Item old = items.visible(bytes, 0, bytes.length);
        boolean hasMoved = old.address()
                != items.put(draft.begin(reader, 0)
                        .joined(old, reader, append)
                        .clientFlags(key)
                        .expiresAtMillis(old.expiresAtMillis()));
        items.compact();
        return hasMoved;
    }

    private void remove(int key) {
        byte[] bytes = keyOf(key);
        items.removeKey(bytes, 0, bytes.length);
        items.compact();
    }

    private static byte[] keyOf(int key) {
        return Integer.toString(key).getBytes();
    }

    private static int valueLength(Random random) {
        return switch (random.nextInt(200)) {
            case 0 -> random.nextInt(2 * ItemPages.PAGE_BYTES);
            case 1, 4, 5 -> ItemPages.LARGE_BYTES - 60 + random.nextInt(40);
            case 2, 3 -> random.nextInt(ItemPages.LARGE_BYTES);
            default -> random.nextInt(400);
        };
    }

    private void requireSame(Map<Integer, byte[]> model) {
        model.forEach((key, value) -> {
            byte[] bytes = keyOf(key);
            Item item = items.visible(bytes, 0, bytes.length);
            assertThat(item).isNotNull();
            assertThat(item.clientFlags()).isEqualTo(key);
            ByteWriter found = new ByteWriter();
            item.writeValueTo(found);
            assertThat(found.toByteArray()).isEqualTo(value);
        });
        assertThat(items.count()).isEqualTo(model.size());
    }

    @Tag("long")
    @Tag("check")
    @Property(tries = 25)
    void everyItemKeepsItsBytesWhateverHappensToOthers(@ForAll long seed) {
        Random random = new Random(seed);
        int keys = 1 + random.nextInt(1000);
        Map<Integer, byte[]> model = new HashMap<>();
        List<UnreadPages> pins = new ArrayList<>();
        for (int step = 0; step < 4000; step++) {
            int key = random.nextInt(keys);
            byte[] old = model.get(key);
            if (old != null && random.nextInt(4) == 0) {
                byte[] added = new byte[random.nextInt(100)];
                random.nextBytes(added);
                boolean append = random.nextBoolean();
                extend(key, added, append);
                model.put(key, append ? join(old, added) : join(added, old));
            } else if (random.nextInt(100) < ((step / 1000) % 2 == 0 ? 80 : 30)) {
                byte[] value = new byte[valueLength(random)];
                random.nextBytes(value);
                put(key, value, random.nextInt(3) == 0 ? 1 + random.nextInt(50) : Item.NEVER);
                model.put(key, value);
                // all these items expire after the end of the run
            } else {
                remove(key);
                model.remove(key);
            }
            if (random.nextInt(300) == 0) {
                pins.add(items.pinPages(false));
            }
            if (random.nextInt(300) == 0 && !pins.isEmpty()) {
                pins.remove(random.nextInt(pins.size())).release();
            }
        }
        requireSame(model);
        long live = model.entrySet().stream()
                .mapToLong(each ->
                        ItemPages.cellBytes(Item.HEADER_BYTES + keyOf(each.getKey()).length + each.getValue().length))
                .filter(cellBytes -> cellBytes <= ItemPages.LARGE_BYTES)
                .sum();
        // Up to a quarter of the bytes may be holes. One more page may be half filled, and one may be half emptied.
        assertThat(items.pageBytes()).isLessThanOrEqualTo(live * 4 / 3 + 2 * ItemPages.PAGE_BYTES);
        model.keySet().forEach(this::remove);
        assertThat(items.pageBytes()).isZero();
    }

    @Property(tries = 30)
    void aCaptureKeepsItsBytesUntilItIsReleased(@ForAll long seed) {
        Random random = new Random(seed);
        StoreDriver driver = new StoreDriver();
        List<SnapshotCapture> captures = new ArrayList<>();
        List<Long> digests = new ArrayList<>();
        for (int step = 0; step < 400; step++) {
            String key = "key" + random.nextInt(60);
            driver.limits(NO_LIMIT, 1 << 20)
                    .run(Command.set(
                            key, 0, 0, Character.toString('a' + step % 26).repeat(random.nextInt(4) * 300)));
            driver.run(Command.touch(key, 1 + random.nextInt(1000)));
            if (step % 20 == 0) {
                captures.add(driver.store.beginCapture());
                digests.add(driver.store.digest());
            }
            if (random.nextInt(40) == 0 && !captures.isEmpty()) {
                int released = random.nextInt(captures.size());
                captures.remove(released).release();
                digests.remove(released);
            }
        }
        for (int i = 0; i < captures.size(); i++) {
            assertThat(captures.get(i).digest()).isEqualTo(digests.get(i));
        }
    }

    @Example
    void anItemOfTheSameSizeIsOverwrittenInPlace() {
        put(1, new byte[100], Item.NEVER);
        Item before = items.visible(keyOf(1), 0, 1);
        put(1, new byte[99], Item.NEVER);
        assertThat(items.visible(keyOf(1), 0, 1).address()).isEqualTo(before.address());
        UnreadPages pin = items.pinPages(false);
        put(1, new byte[100], Item.NEVER);
        assertThat(before.valueLength()).isEqualTo(99);
        Item after = items.visible(keyOf(1), 0, 1);
        assertThat(after.address()).isNotEqualTo(before.address());
        pin.release();
        put(1, new byte[97], Item.NEVER);
        assertThat(items.visible(keyOf(1), 0, 1).address()).isEqualTo(after.address());
    }

    /** Otherwise an entry with thousands of appends would copy gigabytes. */
    @Example
    void appendsRarelyMoveTheirItems() {
        int[] lengths = {10, 5_000, 100_000, 300_000, 1_000_000};
        for (int key = 0; key < lengths.length; key++) {
            put(key, new byte[lengths[key]], Item.NEVER);
        }
        long copiedBytes = 0;
        for (int i = 0; i < 10_000; i++) {
            for (int key = 0; key < lengths.length; key++) {
                copiedBytes += extend(key, new byte[1], true) ? lengths[key] + i : 0;
            }
        }
        assertThat(copiedBytes).isLessThan(50 << 20);
    }

    @Example
    void aFewItemsTakeLittle() {
        put(1, new byte[10], Item.NEVER);
        assertThat(items.pageBytes()).isLessThanOrEqualTo(1024);
    }

    @Example
    void allItemsInOnePageAreMovedWhenTheyAreFew() {
        for (int key = 0; key < 5000; key++) {
            put(key, new byte[100], Item.NEVER);
        }
        long full = items.pageBytes();
        for (int key = 0; key < 5000; key++) {
            if (key % 10 != 0) {
                remove(key);
            }
        }
        assertThat(items.pageBytes()).isLessThan(full / 4);
    }

    private List<Long> addresses(int keys) {
        return IntStream.range(0, keys)
                .mapToObj(key -> items.visible(keyOf(key), 0, keyOf(key).length).address())
                .toList();
    }

    /** A new page has room for one of these items. Almost half of the page stays unused, wherever the item moves. */
    @Example
    void itemsStopMovingEvenIfPagesHaveUnusedEnds() {
        int keys = 12;
        for (int key = 0; key < keys; key++) {
            put(key, new byte[27_960], Item.NEVER);
        }
        for (int key = 0; key < 3; key++) {
            put(key, new byte[27_900], Item.NEVER);
        }
        for (int call = 0; call < 100; call++) {
            items.compact();
        }
        List<Long> before = addresses(keys);
        items.compact();
        assertThat(addresses(keys)).isEqualTo(before);
    }
}
