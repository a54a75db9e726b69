package io.ringleader.store.item;

import static io.ringleader.store.Command.append;
import static io.ringleader.store.Command.prepend;
import static io.ringleader.store.Command.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.HeapLimits;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.StoreDriver;
import io.ringleader.store.StoreSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** A node that has served its items can load them again, however clients have written them. */
class ItemRoomPropertyTest {
    /** The last page may be almost empty. */
    private static final int LAST_PAGE_BYTES = 256 << 10;

    private enum Way {
        SET,
        APPEND,
        PREPEND,
        SHRINK
    }

    /** A start tolerates 1 / LOG_SHARE more. The order of the items decides how much stays unused at the ends of pages. */
    @Tag("check")
    @Property(tries = 30)
    void itemsTakeNoMoreMemoryAfterASnapshot(@ForAll Way way, @ForAll long seed) throws IOException {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        int least = 2_000 + random.nextInt(70_000);
        int spread = 1 + random.nextInt(2) * random.nextInt(least);
        StoreDriver driver = new StoreDriver().limits(1 << 30, 1 << 20);
        for (int key = 0; driver.store.usedBytes() < 6 << 20; key++) {
            write(driver, "k" + key, least + random.nextInt(spread), way);
        }
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        driver.store.beginCapture().encoder().writePiece(Long.MAX_VALUE, file::write);

        PartitionStore loaded = StoreSnapshot.restore(7, 8, new ByteArrayInputStream(file.toByteArray())::read);

        long before = driver.store.memory().itemHeapBytes();
        assertThat(loaded.memory().itemHeapBytes())
                .isLessThanOrEqualTo(before + before / HeapLimits.LOG_SHARE + LAST_PAGE_BYTES);
    }

    private static void write(StoreDriver driver, String key, int length, Way way) {
        String rest = "v".repeat(length - 1);
        switch (way) {
            case SET -> driver.given(set(key, "v" + rest));
            case APPEND -> driver.given(set(key, "v")).given(append(key, rest));
            case PREPEND -> driver.given(set(key, "v")).given(prepend(key, rest));
            case SHRINK -> driver.given(set(key, rest + rest)).given(set(key, "v" + rest));
        }
    }
}
