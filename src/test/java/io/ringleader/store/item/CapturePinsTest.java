package io.ringleader.store.item;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CapturePinsTest {
    private final CapturePins pins = new CapturePins();

    @Test
    void aDroppedArrayCountsUntilTheLastCaptureOfItIsReleased() {
        int madeIn = pins.generation();
        CapturePins.Pin older = pins.pin();
        CapturePins.Pin newer = pins.pin();
        pins.drop(madeIn, 100);
        newer.release();
        assertThat(pins.keptBytes()).isEqualTo(100);
        older.release();
        assertThat(pins.keptBytes()).isZero();
    }

    @Test
    void anOlderCaptureDoesNotKeepArraysThatWereMadeAfterIt() {
        pins.pin();
        int madeIn = pins.generation();
        CapturePins.Pin newer = pins.pin();
        pins.drop(madeIn, 100);
        newer.release();
        assertThat(pins.keptBytes()).isZero();
    }

    @Test
    void aNewerCaptureDoesNotKeepArraysThatWereDroppedBeforeIt() {
        int madeIn = pins.generation();
        CapturePins.Pin older = pins.pin();
        pins.drop(madeIn, 100);
        pins.pin();
        older.release();
        assertThat(pins.keptBytes()).isZero();
    }

    @Test
    void anArrayThatNoCaptureReadsDoesNotCount() {
        pins.pin();
        pins.drop(pins.generation(), 100);
        assertThat(pins.keptBytes()).isZero();
    }
}
