package io.ringleader.store.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteWriterTest {
    @Test
    void aClearedWriterDoesNotKeepALargeArray() {
        ByteWriter writer = new ByteWriter();
        writer.putBytes(new byte[2 * ByteWriter.KEPT_BYTES], 0, 2 * ByteWriter.KEPT_BYTES);

        writer.clear();

        assertThat(writer.array()).hasSizeLessThanOrEqualTo(ByteWriter.KEPT_BYTES);
        writer.putInt(7);
        assertThat(writer.toByteArray()).containsExactly(0, 0, 0, 7);
    }
}
