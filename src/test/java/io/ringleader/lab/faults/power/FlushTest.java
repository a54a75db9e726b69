package io.ringleader.lab.faults.power;

import static io.ringleader.lab.faults.power.Flush.SECTOR_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.faults.power.Flush.Loss;
import io.ringleader.lab.faults.power.Flush.Write;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FlushTest {
    @Test
    void aFlushHasOnlyTheWritesSinceThePreviousFlush() {
        ByteBuffer record = ByteBuffer.allocate(7 * SECTOR_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        record.position(SECTOR_BYTES).putLong(9).putLong(1); // a write of sector 9
        record.position(2 * SECTOR_BYTES).putLong(42);
        record.putLong(3 * SECTOR_BYTES + 16, 1).putLong(4 * SECTOR_BYTES + 16, 1); // two flushes
        record.position(5 * SECTOR_BYTES).putLong(10).putLong(1); // a write without a flush
        Write flushed = new Write(9 * SECTOR_BYTES, record.slice(2 * SECTOR_BYTES, SECTOR_BYTES));

        assertThat(Flush.parse(record.array()))
                .containsExactly(new Flush(3 * SECTOR_BYTES, List.of(flushed)), new Flush(4 * SECTOR_BYTES, List.of()));
    }

    @Test
    void aTornWriteKeepsSomeSectorsInTheirPlaces() {
        ByteBuffer bytes = ByteBuffer.allocate(64 * SECTOR_BYTES);
        new Random(1).nextBytes(bytes.array());
        Flush flush = new Flush(0, List.of(new Write(4096, bytes)));

        assertThat(flush.survivors(Loss.SOME_SECTORS, new Random(1)))
                .hasSizeBetween(1, 63)
                .allMatch(sector -> sector.bytes().equals(bytes.slice((int) sector.offset() - 4096, SECTOR_BYTES)));
    }
}
