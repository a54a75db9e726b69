package io.ringleader.store.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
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

    @Test
    void aGatheringWriterCopiesOnlyItsSecondLongValueAndKeepsTheOrder() {
        byte[] source = new byte[ByteWriter.LONG_VALUE_BYTES + 2];
        new Random(1).nextBytes(source);
        ByteWriter gathering = ByteWriter.gathering();
        ByteWriter plain = new ByteWriter();
        for (ByteWriter each : List.of(gathering, plain)) {
            each.putInt(7);
            each.putValue(source, 1, ByteWriter.LONG_VALUE_BYTES);
            each.putValue(source, 2, ByteWriter.LONG_VALUE_BYTES);
        }

        ByteWriter received = new ByteWriter();
        gathering.writeTo(received::putBytes, 0);

        assertThat(gathering.length()).isEqualTo(Integer.BYTES + ByteWriter.LONG_VALUE_BYTES);
        assertThat(gathering.totalLength()).isEqualTo(plain.length());
        assertThat(received.toByteArray()).isEqualTo(plain.toByteArray());
    }
}
