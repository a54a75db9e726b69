package io.ringleader.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import org.junit.jupiter.api.Test;

class RecordBufferTest {
    private final RecordBuffer buffer = new RecordBuffer();

    @Test
    void batchesOfEightMegabytesUseTheSameArray() {
        assertThat(arrayOfBatch(8) == arrayOfBatch(8)).isTrue();
    }

    @Test
    void theArrayOfAHugeBatchIsNotKept() {
        arrayOfBatch(20);
        assertThat(arrayOfBatch(1).length).isLessThan(2_000_000);
    }

    private byte[] arrayOfBatch(int megabytes) {
        byte[] payload = new byte[700_000];
        for (int index = 1; buffer.size() + payload.length <= megabytes * 1_000_000; index++) {
            buffer.add(1, new Entry(index, 1, EntryType.COMMANDS, payload, 0, payload.length), index);
        }
        byte[] array = buffer.placedAt(1, 1, 0).array();
        buffer.clear();
        return array;
    }
}
