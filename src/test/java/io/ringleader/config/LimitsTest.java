package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class LimitsTest {
    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;

    private static Limits chosen(long itemMaxBytes, long othersBytes) {
        return Limits.of(Settings.NONE
                .with(Schema.ITEM_MAX, itemMaxBytes)
                .with(Schema.CLIENT_BUFFERS, othersBytes)
                .with(Schema.UNCOMMITTED, othersBytes)
                .with(Schema.SNAPSHOT_LOG, othersBytes)
                .with(Schema.WAL_MAX, othersBytes));
    }

    @Test
    void theUsualSettingsMakeTheUsualLimits() {
        Limits limits = Limits.of(Settings.NONE.with(Schema.WAL_MAX, 1_024 * MIB));
        assertThat(limits.connectionOutputMaxBytes()).isEqualTo(8 * MIB);
        assertThat(limits.clientQueueMaxBytes()).isEqualTo(64 * MIB);
        assertThat(limits.batchMaxBytes()).isEqualTo(2 * MIB);
        assertThat(limits.maxAppendBytes()).isEqualTo(4 * MIB);
        assertThat(limits.maxInflightBytes()).isEqualTo(16 * MIB);
        assertThat(limits.logMemoryBytes()).isEqualTo(MIB);
        assertThat(limits.walSegmentBytes()).isEqualTo(64 * MIB);
        assertThat(limits.snapshotChunkBytes()).isEqualTo(256 * KIB);
        assertThat(limits.frameMaxBytes()).isEqualTo(8 * MIB);
        assertThat(limits.peerBacklogMaxBytes()).isEqualTo(64 * MIB);
    }

    @Property
    void theLargestItemGetsThroughWhateverIsChosen(
            @ForAll @LongRange(min = 1 << 10, max = 256 << 20) long itemMaxBytes,
            @ForAll @LongRange(min = 0, max = 1L << 50) long othersBytes) {
        Limits limits = chosen(itemMaxBytes, othersBytes);
        long command = itemMaxBytes + Limits.COMMAND_OVERHEAD_BYTES;
        assertThat(limits.batchMaxBytes()).isGreaterThanOrEqualTo(command);
        assertThat(limits.connectionOutputMaxBytes()).isGreaterThanOrEqualTo(command);
        assertThat(limits.clientBuffersMaxBytes())
                .isGreaterThanOrEqualTo(limits.connectionOutputMaxBytes() + 2 * command);
        assertThat(limits.maxAppendBytes()).isGreaterThanOrEqualTo(limits.batchMaxBytes());
        assertThat(limits.maxInflightBytes()).isGreaterThanOrEqualTo(limits.maxAppendBytes());
        assertThat(limits.partitionUncommittedMaxBytes())
                .isBetween(limits.batchMaxBytes(), limits.uncommittedMaxBytes() / 2);
        long carried = Math.max(limits.maxAppendBytes(), limits.snapshotChunkBytes());
        assertThat(limits.frameMaxBytes()).isBetween(carried + Limits.FRAME_OVERHEAD_BYTES, 1L << 29);
        assertThat(limits.peerBacklogMaxBytes()).isGreaterThan(limits.frameMaxBytes());
        assertThat(limits.walSegmentBytes()).isBetween(2 * limits.batchMaxBytes(), 1L << 30);
    }

    @Property
    void theSmallestAllowedLogHasRoomForAllPartitions(
            @ForAll @LongRange(min = 1 << 10, max = 256 << 20) long itemMaxBytes,
            @ForAll @LongRange(min = 4 << 10, max = 1 << 30) long snapshotLogBytes,
            @ForAll @LongRange(min = 1, max = 4_096) long partitions) {
        long least = HeapLimits.walLeastBytes(chosen(itemMaxBytes, snapshotLogBytes), partitions);
        Limits limits = chosen(itemMaxBytes, snapshotLogBytes).with(Schema.WAL_MAX, least);
        long logged = partitions * Limits.LOG_GROWTH_MAX * snapshotLogBytes;
        assertThat(limits.walMaxBytes()).isGreaterThanOrEqualTo(logged + 2 * limits.walSegmentBytes());
    }
}
