package io.ringleader.store;

import static io.ringleader.store.Command.append;
import static io.ringleader.store.Command.incr;
import static io.ringleader.store.Command.prepend;
import static io.ringleader.store.Command.set;
import static io.ringleader.store.Command.touch;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.RetainedHeap;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.LargeValue;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.PartReader;
import io.ringleader.store.item.Item;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values in pieces take about their size, and neither clients nor other replicas notice the pieces. */
class LargeValueTest {
    private final StoreDriver driver = new StoreDriver().limits(1 << 30, 8 << 20);
    private final Random random = new Random(1);

    private String text(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }

    /** Stores values on both sides of each threshold, with keys of different lengths. */
    private void storeMixedValues() {
        int[] lengths = {100, 32_700, 40_000, 65_472, 65_510, 65_530, 65_536, 81_840, 140_000, 530_001};
        for (int i = 0; i < 3 * lengths.length; i++) {
            String key = "k".repeat(1 + i);
            driver.given(set(key, text(lengths[i % lengths.length])));
        }
        for (int i = 0; i < lengths.length; i++) {
            driver.given(append("k".repeat(11 + i), text(9)));
            driver.given(prepend("k".repeat(21 + i), text(9)));
        }
    }

    private Item onlyItem() {
        return new CaptureItems(driver.store.beginCapture(), 0).next();
    }

    @ParameterizedTest
    @ValueSource(ints = {66_000, 88_000, 350_000, 530_000, 1 << 20, 2_200_000})
    void aValueTakesAboutItsSize(int length) {
        int count = 8_000_000 / length;
        for (int i = 0; i < count; i++) {
            driver.given(set("k" + i, "v".repeat(length)));
        }
        long bytes = driver.store.usedBytes();

        assertThat(driver.store.memory().heapBytes()).isBetween(bytes, bytes * 115 / 100);
        assertThat(RetainedHeap.of(List.of(driver.store)).bytes()).isLessThan(bytes * 105 / 100);
    }

    /** Release 0.5.0, which has each value in one array, has computed both numbers. */
    @Test
    void digestsAreThoseOfAReplicaWithoutPieces() {
        storeMixedValues();
        long ofItems = 0;
        CaptureItems items = new CaptureItems(driver.store.beginCapture(), 0);
        for (Item item = items.next(); item != null; item = items.next()) {
            ofItems ^= item.digest();
        }

        assertThat(List.of(driver.store.digest(), ofItems))
                .isEqualTo(List.of(-2995945219353480682L, -6412359129995043588L));
    }

    @Test
    void aSnapshotRestoresLargeValues() throws IOException {
        storeMixedValues();
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        driver.store.beginCapture().encoder().writePiece(Long.MAX_VALUE, file::write);

        PartitionStore restored = StoreSnapshot.restore(7, 8, new ByteArrayInputStream(file.toByteArray())::read);

        assertThat(restored.digest()).isEqualTo(driver.store.digest());
    }

    @Tag("long")
    @Test
    void changesReachTheValueButNoCapture() {
        driver.given(set("source of spare pieces", text(1_000_000)));
        String value = text(70_000);
        driver.given(set("k", value));
        for (int step = 0; step < 400; step++) {
            long digest = driver.store.digest();
            SnapshotCapture capture = random.nextInt(3) == 0 ? driver.store.beginCapture() : null;
            String text = text(random.nextInt(6) * LargeValue.PIECE_BYTES + random.nextInt(3));
            int kind = random.nextInt(4);

            driver.run(List.of(set("k", text), append("k", text), prepend("k", text), touch("k", 1 + step))
                    .get(kind));

            value = List.of(text, value + text, text + value, value).get(kind);
            assertThat(value.equals(driver.value("k"))).as("step %d", step).isTrue();
            driver.given(set("taker of spare pieces", text(step % 2 * 70_000)));
            if (capture != null) {
                assertThat(capture.digest()).isEqualTo(digest);
                capture.release();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, LargeValue.PIECE_BYTES - 1, 50_000})
    void incrFindsItsNumberInAnyPiece(int spaces) {
        driver.given(set("k", " ".repeat(spaces) + "41 " + "x".repeat(70_000)));

        driver.run(incr("k", 1));

        assertThat(driver.value("k")).isEqualTo("42" + " ".repeat(spaces + 70_001));
    }

    @Test
    void aPartOfATransactionHasTheWholeValue() {
        driver.given(set("k", text(100_000)));
        Item item = onlyItem();
        ByteWriter out = new ByteWriter();
        item.storeExactlyBy(new Part().begin(item.data(), item.keyOffset(), 1), 0, 1)
                .writeTo(out);
        PartReader part = new PartReader().reset(out.array(), 0, out.length());
        part.next();

        assertThat(item.hasValue(out.array(), part.valueOffset(), part.valueLength()))
                .isTrue();
        out.array()[part.valueOffset() + 99_999]++;
        assertThat(item.hasValue(out.array(), part.valueOffset(), part.valueLength()))
                .isFalse();
    }

    @Test
    void aRemovedValueCountsUntilItsCaptureIsReleased() {
        driver.given(set("k", text(500_000))).given(append("k", text(500_000)));
        SnapshotCapture capture = driver.store.beginCapture();

        driver.run(Command.delete("k"));

        assertThat(driver.store.memory().keptBytes()).isGreaterThan(1_000_000);
        capture.release();
        assertThat(driver.store.memory().heapBytes()).isBetween(0L, 100_000L);
    }
}
