package io.ringleader.store.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnixTimesTest {
    private static final long NOW = 1_800_000_000;
    private static final long DAY = 86_400;
    private static final long PARTITION_SECONDS = 1_600_000_000;

    private final UnixTimes times = new UnixTimes(NOW * 1_000 + 300, PARTITION_SECONDS * 1_000 + 900);

    @Test
    void aDurationStaysAsItIs() {
        for (long exptime : new long[] {-5, 0, 1, 30 * DAY}) {
            assertThat(times.toPartition(exptime)).isEqualTo(exptime);
        }
    }

    @Test
    void aUnixTimeBecomesTheTimeLeft() {
        assertThat(times.toPartition(NOW + 600)).isEqualTo(600);
        assertThat(times.toPartition(NOW + 30 * DAY)).isEqualTo(30 * DAY);
    }

    @Test
    void aLongTimeLeftIsCountedFromThePartitionsTime() {
        assertThat(times.toPartition(NOW + 60 * DAY))
                .isBetween(PARTITION_SECONDS + 60 * DAY, PARTITION_SECONDS + 60 * DAY + 1);
    }

    @Test
    void aUnixTimeThatHasPassedMeansExpired() {
        assertThat(times.toPartition(NOW)).isNegative();
        assertThat(times.toPartition(30 * DAY + 1)).isNegative();
    }

    @Test
    void theLeaderReplacesAllUnixTimesOfABatch() {
        ByteWriter batch = new ByteWriter();
        CommandBatch.begin(batch);
        byte[] key = {'k'};
        CommandWriter.set(batch, key, 0, 1, 0, NOW + 10, key, 0, 1);
        new ItemCommand().fetch().touch(NOW + 20).vivify(NOW + 30).writeTo(batch, key, 0, 1);
        CommandBatch.identify(batch.array(), 1, 1, 1, 2);
        byte[] sent = batch.toByteArray();
        CommandBatch.wallClock(sent, NOW * 1_000);
        byte[] payload = CommandBatch.payload(sent, PARTITION_SECONDS * 1_000, 1 << 20, 1_000);
        CommandReader reader = new CommandReader()
                .reset(payload, CommandBatch.HEADER_BYTES, payload.length - CommandBatch.HEADER_BYTES);
        reader.next();
        assertThat(reader.exptime()).isEqualTo(10);
        reader.next();
        assertThat(reader.exptime()).isEqualTo(20);
        assertThat(reader.vivifyExptime()).isEqualTo(30);
        assertThat(CommandBatch.timeMillis(payload, 0)).isEqualTo(PARTITION_SECONDS * 1_000);
    }
}
