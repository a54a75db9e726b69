package io.ringleader.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import org.junit.jupiter.api.Test;

class ShortOutputTest {
    /** Takes one byte with each write. A real socket divides a short write too rarely for a test. */
    private record Trickle(ByteBuffer taken) implements WritableByteChannel {
        @Override
        public int write(ByteBuffer source) {
            taken.put(source.get());
            return 1;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {}
    }

    @Test
    void aDividedWriteContinuesWithTheFirstUnsentByte() throws IOException {
        Trickle channel = new Trickle(ByteBuffer.allocate(2));
        ByteBuffer scratch = ByteBuffer.allocate(ShortOutput.BYTES);
        ShortOutput output = new ShortOutput();
        output.array()[0] = 7;
        output.array()[1] = 8;
        output.handOver(2);

        assertThat(output.writeTo(channel, scratch)).isFalse();
        assertThat(output.writeTo(channel, scratch)).isTrue();

        assertThat(channel.taken().array()).containsExactly(7, 8);
    }
}
