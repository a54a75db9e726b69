package io.ringleader.store;

import static io.ringleader.store.Command.delete;
import static io.ringleader.store.Command.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.BlockPool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocks return to the pool as soon as nobody reads them, and no earlier. */
@ParameterizedClass
@EnumSource(Pools.class)
class BlockReuseTest {
    private static final int LENGTH = 10 * BlockPool.PIECE_BYTES;

    private enum Removal {
        DELETE,
        FLUSH,
        CLOSE
    }

    private final BlockPool pool;
    private final StoreDriver driver;

    BlockReuseTest(Pools place) {
        pool = place.create();
        driver = new StoreDriver(pool).limits(1 << 30, 1 << 20).given(set("k", "v".repeat(LENGTH)));
    }

    private void remove(Removal removal) {
        switch (removal) {
            case DELETE -> driver.run(delete("k"));
            case FLUSH -> driver.run(Command.flushAll(0));
            case CLOSE -> driver.store.close();
        }
    }

    private long spareAfterRelease(SnapshotCapture capture) {
        capture.release();
        driver.store.returnBlocks();
        return pool.spareBytes();
    }

    private static Item put(Items items, char key) {
        return items.itemAt(items.put(new ItemDraft().begin(new byte[] {(byte) key}, 0, 1, 0)));
    }

    @Test
    void anEmptiedPageTakesTheItemsOfAnotherPartition() {
        Items items = new Items(0, 2, pool);
        Item first = put(items, 'a');
        items.remove(first);
        items.compact();
        assertThat(put(new Items(1, 2, pool), 'b').data()).isSameAs(first.data());
    }

    @Test
    void aCommandCanStillReadTheItemThatItHasRemoved() {
        Items items = new Items(0, 2, pool);
        Item first = put(items, 'a');
        items.remove(first);
        put(new Items(1, 2, pool), 'b');
        assertThat(first.key()).containsExactly('a');
    }

    @ParameterizedTest
    @EnumSource
    void aRemovedValueReturnsItsBlocks(Removal removal) {
        remove(removal);
        assertThat(pool.spareBytes()).isEqualTo(LENGTH);
    }

    @ParameterizedTest
    @EnumSource
    void aCaptureKeepsItsBlocksUntilItIsReleased(Removal removal) {
        SnapshotCapture capture = driver.store.beginCapture();
        long digest = capture.digest();
        remove(removal);

        assertThat(driver.store.returnBlocks()).isFalse();
        assertThat(capture.digest()).isEqualTo(digest);
        assertThat(spareAfterRelease(capture)).isEqualTo(LENGTH);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void blocksWaitForBothOfTwoCaptures(int first) {
        SnapshotCapture[] captures = {driver.store.beginCapture(), driver.store.beginCapture()};
        remove(Removal.DELETE);

        assertThat(spareAfterRelease(captures[first])).isZero();
        assertThat(spareAfterRelease(captures[1 - first])).isEqualTo(LENGTH);
    }

    @Test
    void blocksDoNotWaitForCapturesThatCannotReadThem() {
        driver.store.beginCapture();
        driver.given(set("later", "v".repeat(LENGTH)));
        SnapshotCapture reader = driver.store.beginCapture();
        driver.run(delete("later"));
        driver.store.beginCapture();

        assertThat(spareAfterRelease(reader)).isEqualTo(LENGTH);
    }

    @Test
    void aLowerLimitDropsSpareBlocks() {
        remove(Removal.DELETE);
        pool.keepAtMost(LENGTH / 10);
        assertThat(pool.droppedBytes()).isEqualTo(LENGTH / 10 * 9);
    }

    @Test
    void spareBlocksGiveWayToBlocksOfAnotherSize() {
        remove(Removal.DELETE);
        pool.keepAtMost(LENGTH);
        pool.take(ItemPages.PAGE_BYTES);
        assertThat(pool.spareBytes()).isLessThanOrEqualTo(LENGTH / 4);
    }
}
