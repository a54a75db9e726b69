package io.ringleader.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.AppliedEntry.Outcome;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.ChannelIds;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Node 3 has several batches in flight, which reach the partition in any order. */
class DuplicateTableTest {
    private static final byte[] KEY = {'k'};

    private PartitionStore store = new PartitionStore(0);

    private Outcome apply(int channel, long incarnation, long sequence) {
        ByteWriter writer = new ByteWriter();
        CommandBatch.begin(writer);
        CommandWriter.delete(writer, KEY, 0, 1);
        byte[] batch = writer.toByteArray();
        CommandBatch.identify(batch, ChannelIds.of(3, false, channel), incarnation, sequence, 1);
        return store.apply(store.appliedIndex() + 1, CommandBatch.payload(batch, 1, 1 << 20, 100), new ByteWriter())
                .outcome();
    }

    @Test
    void aBatchMayOvertakeABatchOfAnotherChannel() {
        apply(1, 5, 2);
        assertThat(apply(0, 5, 1)).isEqualTo(Outcome.APPLIED);
        apply(1, 5, 2 + DuplicateTable.FENCE);
        assertThat(apply(0, 5, 3)).as("less than FENCE behind").isEqualTo(Outcome.APPLIED);
    }

    @Test
    void eachChannelRecognisesItsRepeatedBatch() {
        apply(0, 5, 1);
        apply(7, 5, 2);
        assertThat(apply(0, 5, 1)).isEqualTo(Outcome.REPEATED);
        assertThat(apply(7, 5, 2)).isEqualTo(Outcome.REPEATED);
    }

    @Test
    void anOlderBatchOfTheSameChannelIsStale() {
        apply(1, 5, 4);
        assertThat(apply(1, 5, 2)).isEqualTo(Outcome.STALE);
    }

    @Test
    void aNewProcessFencesOffAllChannelsOfTheOldProcess() {
        apply(0, 6, 1);
        assertThat(apply(1, 5, 9)).isEqualTo(Outcome.STALE);
    }

    @Test
    void skippedNumbersFenceOffAllChannels() {
        apply(0, 5, 3 + DuplicateTable.FENCE);
        assertThat(apply(1, 5, 2)).isEqualTo(Outcome.STALE);
    }

    @Test
    void aBatchExactlyAtTheFenceIsStale() {
        apply(0, 5, 2 + DuplicateTable.FENCE);
        assertThat(apply(1, 5, 2)).isEqualTo(Outcome.STALE);
    }

    @Test
    void aLaterBatchOfAChannelIsAppliedEvenAfterAGap() {
        assertThat(apply(0, 5, 1)).isEqualTo(Outcome.APPLIED);
        assertThat(apply(0, 5, 2)).isEqualTo(Outcome.APPLIED);
        assertThat(apply(0, 5, 9)).isEqualTo(Outcome.APPLIED);
    }

    @Test
    void aNewProcessMayUseTheNumbersOfTheOldProcess() {
        apply(0, 5, 1);
        apply(1, 5, 9 + DuplicateTable.FENCE);
        assertThat(apply(0, 6, 1)).isEqualTo(Outcome.APPLIED);
        assertThat(apply(1, 6, 2)).isEqualTo(Outcome.APPLIED);
    }

    @Test
    void aSenderFencesOffNoOtherSender() {
        DuplicateTable table = new DuplicateTable();
        table.put(new LastBatch(ChannelIds.of(4, false, 0), 6, 1, new byte[0]));
        table.put(new LastBatch(ChannelIds.of(3, true, 0), 5, 9 + DuplicateTable.FENCE, new byte[0]));
        assertThat(table.isStale(ChannelIds.of(3, false, 0), 5, 1)).isFalse();
    }

    @Test
    void aSnapshotKeepsTheChannelsAndTheFence() throws IOException {
        apply(0, 5, 1);
        apply(2, 5, 3 + DuplicateTable.FENCE);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        store.beginCapture().encoder().writePiece(Long.MAX_VALUE, bytes::write);
        assertThat(bytes.toByteArray()[9]).as("the version").isEqualTo((byte) 6);
        store = StoreSnapshot.restore(0, 1, new ByteArrayInputStream(bytes.toByteArray())::read);
        assertThat(apply(2, 5, 3 + DuplicateTable.FENCE)).isEqualTo(Outcome.REPEATED);
        assertThat(apply(1, 5, 2)).isEqualTo(Outcome.STALE);
    }
}
