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
        return Limits.of(0, itemMaxBytes, 10_000, othersBytes, othersBytes, othersBytes, othersBytes, 0, 0, 0);
    }

    @Test
    void theUsualSettingsMakeTheUsualLimits() {
        assertThat(Limits.of(0, MIB, 10_000, 256 * MIB, 256 * MIB, 4 * MIB, 1_024 * MIB, 0, 0, 0))
                .isEqualTo(new Limits(
                        0,
                        MIB,
                        10_000,
                        8 * MIB,
                        256 * MIB,
                        64 * MIB,
                        2 * MIB,
                        4 * MIB,
                        16 * MIB,
                        1_024,
                        32 * MIB,
                        256 * MIB,
                        4 * MIB,
                        MIB,
                        64 * MIB,
                        1_024 * MIB,
                        256 * KIB,
                        8 * MIB,
                        64 * MIB,
                        0,
                        0,
                        0,
                        0));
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
        assertThat(limits.clientQueueMaxBytes()).isGreaterThanOrEqualTo(limits.batchMaxBytes());
        assertThat(limits.maxAppendBytes()).isGreaterThanOrEqualTo(limits.batchMaxBytes());
        assertThat(limits.maxInflightBytes()).isGreaterThanOrEqualTo(limits.maxAppendBytes());
        assertThat(limits.partitionUncommittedMaxBytes())
                .isBetween(limits.batchMaxBytes(), limits.uncommittedMaxBytes() / 4);
        long carried = Math.max(limits.maxAppendBytes(), limits.snapshotChunkBytes());
        assertThat(limits.frameMaxBytes()).isBetween(carried + Limits.FRAME_OVERHEAD_BYTES, 1L << 29);
        assertThat(limits.peerBacklogMaxBytes()).isGreaterThan(limits.frameMaxBytes());
        assertThat(limits.walSegmentBytes()).isBetween(2 * limits.frameMaxBytes(), 1L << 30);
    }

    @Property
    void theSmallestAllowedLogHasRoomForAllPartitions(
            @ForAll @LongRange(min = 1 << 10, max = 256 << 20) long itemMaxBytes,
            @ForAll @LongRange(min = 4 << 10, max = 1 << 30) long snapshotLogBytes,
            @ForAll @LongRange(min = 1, max = 4_096) long partitions) {
        long least = HeapLimits.walLeastBytes(chosen(itemMaxBytes, snapshotLogBytes), partitions);
        Limits limits = Limits.of(0, itemMaxBytes, 1, 0, 0, snapshotLogBytes, least, 0, 0, 0);
        long logged = partitions * Limits.LOG_GROWTH_MAX * snapshotLogBytes;
        assertThat(limits.walMaxBytes()).isGreaterThanOrEqualTo(logged + 2 * limits.walSegmentBytes());
    }
}
