package io.ringleader.store.item;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CapturePinsTest {
    private final CapturePins pins = new CapturePins();

    @Test
    void aDroppedArrayCountsUntilTheLastCaptureOfItIsReleased() {
        int madeIn = pins.generation();
        CapturePins.Pin older = pins.pin(false);
        CapturePins.Pin newer = pins.pin(false);
        pins.drop(madeIn, 100);
        newer.release();
        assertThat(pins.keptBytes()).isEqualTo(100);
        older.release();
        assertThat(pins.keptBytes()).isZero();
    }

    @Test
    void anOlderCaptureDoesNotKeepArraysThatWereMadeAfterIt() {
        pins.pin(false);
        int madeIn = pins.generation();
        CapturePins.Pin newer = pins.pin(false);
        pins.drop(madeIn, 100);
        newer.release();
        assertThat(pins.keptBytes()).isZero();
    }

    @Test
    void aNewerCaptureDoesNotKeepArraysThatWereDroppedBeforeIt() {
        int madeIn = pins.generation();
        CapturePins.Pin older = pins.pin(false);
        pins.drop(madeIn, 100);
        pins.pin(false);
        older.release();
        assertThat(pins.keptBytes()).isZero();
    }

    @Test
    void anArrayThatNoCaptureReadsDoesNotCount() {
        pins.pin(false);
        pins.drop(pins.generation(), 100);
        assertThat(pins.keptBytes()).isZero();
    }
}
