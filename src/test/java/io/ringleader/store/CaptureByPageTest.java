package io.ringleader.store;

import static io.ringleader.store.Command.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.RetainedHeap;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.UnreadPages;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CaptureByPageTest {
    private static final int KEYS = 200;

    private final StoreDriver driver = new StoreDriver().limits(1L << 40, 1 << 20);

    /** A snapshot that is being written, and the snapshot in order of the same moment. */
    private final class Writing {
        final byte[] expected = Results.snapshot(driver.store);
        final SnapshotCapture capture = driver.store.beginCapture(true);
        final SnapshotEncoder encoder = capture.encoder();
        final ByteArrayOutputStream file = new ByteArrayOutputStream();

        boolean write(long bytes) {
            try {
                return encoder.writePiece(bytes, file::write);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        void requireItsMoment() {
            capture.release();
            assertThat(Results.snapshot(Results.restore(7, file.toByteArray()))).isEqualTo(expected);
        }
    }

    private void fill(int bytes, String letter) {
        for (int key = 0; key < KEYS; key++) {
            driver.given(set("key" + key, letter.repeat(bytes)));
        }
    }

    private void change(Random random) {
        String key = "key" + random.nextInt(KEYS);
        String letter = Character.toString('a' + random.nextInt(26));
        driver.run(
                switch (random.nextInt(400)) {
                    case 0 -> Command.flushAll(0);
                    case 1, 2, 3, 4 -> set(key, letter.repeat(40_000));
                    default ->
                        switch (random.nextInt(6)) {
                            case 0 -> Command.delete(key);
                            case 1 -> Command.append(key, letter);
                            case 2 -> Command.touch(key, 1_000 + random.nextInt(1_000));
                            default -> set(key, letter.repeat(100 * random.nextInt(3)));
                        };
                });
    }

    @Test
    @Tag("check")
    void eachOfSeveralSnapshotsHasItsOwnMomentWhateverClientsWrite() {
        Random random = new Random(1);
        List<Writing> all = new ArrayList<>();
        for (int step = 0; step < 20_000 || !all.isEmpty(); step++) {
            change(random);
            if (step < 20_000 && random.nextInt(100) == 0) {
                all.add(new Writing());
            }
            Writing one = all.isEmpty() ? null : all.get(random.nextInt(all.size()));
            if (one != null && !one.write(random.nextInt(1, 400))) {
                one.requireItsMoment();
                all.remove(one);
            }
        }
        while (driver.store.memory().catchUpCompaction()) {
            assertThat(driver.store.memory().surplusBytes()).isEqualTo(keptBytes());
        }
        assertThat(keptBytes()).isEqualTo(driver.store.memory().surplusBytes());
    }

    @Test
    @Tag("check")
    void aSnapshotOnAnotherThreadHasItsMoment() {
        Random random = new Random(2);
        for (int round = 0; round < 200; round++) {
            fill(100, "a");
            Writing writing = new Writing();
            CompletableFuture<Void> written = CompletableFuture.runAsync(() -> writing.write(Long.MAX_VALUE));
            while (!written.isDone()) {
                change(random);
            }
            written.join();
            writing.requireItsMoment();
        }
    }

    private long keptBytes() {
        return driver.store.memory().keptBytes();
    }

    @Test
    void aReaderThatKeepsPaceWithTheWritesNeedsLittleMemory() {
        fill(40_000, "a");
        Writing writing = new Writing();
        for (int key = KEYS - 1; writing.write(80_000); key--) {
            driver.given(set("key" + key, "b".repeat(40_000)));
            assertThat(keptBytes()).isLessThan(100_000);
        }
        writing.requireItsMoment();
    }

    @Test
    void aPageThatWasReadIsOverwrittenInPlace() {
        fill(1_000, "a");
        CaptureItems items = new CaptureItems(driver.store.beginCapture(true), 0);
        Item first = items.next();
        for (int i = 0; i < KEYS / 2; i++) {
            items.next();
        }
        driver.given(set("key0", "b".repeat(1_000)));
        assertThat(first.data()[first.valueOffset()]).isEqualTo((byte) 'b');
    }

    @Test
    void compactionSparesUnreadPages() {
        fill(1_000, "a");
        driver.store.beginCapture(true);
        for (int key = 0; key < KEYS; key += 2) {
            driver.run(Command.delete("key" + key));
        }
        assertThat(driver.store.memory().surplusBytes()).isGreaterThan(70_000);
    }

    @Test
    void compactionSparesThePagesOfASlowReaderInOrder() {
        fill(1_000, "a");
        driver.store.beginCapture().pages.spare();
        for (int key = 0; key < KEYS; key += 2) {
            driver.run(Command.delete("key" + key));
        }
        assertThat(driver.store.memory().surplusBytes()).isGreaterThan(70_000);
    }

    @Test
    void aReleasedCaptureInOrderRefersToNoItems() {
        fill(40_000, "a");
        SnapshotCapture capture = driver.store.beginCapture();
        capture.release();
        assertThat(RetainedHeap.of(List.of(capture)).bytes()).isLessThan(40_000);
    }

    @Test
    void aTouchSharesItsLargeValueWithTheCaptureUntilTheValueChanges() {
        fill(40_000, "a");
        Writing writing = new Writing();
        driver.run(Command.touch("key0", 1_000));
        assertThat(keptBytes()).isZero();
        driver.given(set("key0", "b".repeat(40_000)));
        assertThat(keptBytes()).isBetween(40_000L, 42_000L);
        writing.write(Long.MAX_VALUE);
        writing.requireItsMoment();
        assertThat(keptBytes()).isZero();
    }

    @Test
    void aDroppedPageCountsOnceAndUntilItsLastReaderHasLetGo() {
        fill(40_000, "a");
        SnapshotCapture first = driver.store.beginCapture(true);
        SnapshotCapture second = driver.store.beginCapture();
        driver.run(Command.delete("key0"));
        assertThat(keptBytes()).isBetween(40_000L, 42_000L);
        first.release();
        assertThat(keptBytes()).isBetween(40_000L, 42_000L);
        second.release();
        assertThat(keptBytes()).isZero();
    }

    @Test
    void aRevokedCaptureFreesItsMemoryAtOnceAndNeverSeemsComplete() {
        fill(40_000, "a");
        SnapshotCapture capture = driver.store.beginCapture(true);
        CaptureItems items = new CaptureItems(capture, 0);
        Item present = items.next();
        capture.pages.revoke();
        fill(40_000, "b");
        assertThat(keptBytes()).isLessThan(42_000);
        ByteWriter value = new ByteWriter();
        present.writeValueTo(value);
        assertThat(value.toByteArray()).containsOnly('a');
        assertThatThrownBy(items::next).isInstanceOf(UnreadPages.Revoked.class);
    }

    @Test
    void aDigestDependsOnEachItemButNotOnTheOrder() {
        fill(100, "a");
        driver.given(set("large", "a".repeat(100_000)));
        PartitionStore copy = Results.restore(7, Results.snapshot(driver.store));
        long digest = driver.store.beginCapture(true).digest();
        assertThat(copy.beginCapture(true).digest()).isEqualTo(digest);
        CaptureItems items = new CaptureItems(copy.beginCapture(), 0);
        for (Item item = items.next(); item != null; item = items.next()) {
            byte[] value = item.large() == null ? item.data() : item.large().firstPiece();
            int at = item.large() == null ? item.valueOffset() : 0;
            value[at] ^= 1;
            assertThat(copy.beginCapture(true).digest()).isNotEqualTo(digest);
            value[at] ^= 1;
        }
    }

    @Test
    void aSnapshotWithoutOrderMustNotHaveAKeyTwice() {
        driver.given(set("key1", "v")).given(set("key2", "v"));
        byte[] twice = new String(Results.snapshot(driver.store.beginCapture(true)), StandardCharsets.ISO_8859_1)
                .replace("key2", "key1")
                .getBytes(StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> Results.restore(7, twice))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessageContaining("are equal");
    }
}
