package io.ringleader.memcached;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that the time to read a request grows only linearly with its length. A quadratic reader would need hours for
 * the tests with a time limit.
 */
@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TextProtocolCostTest {
    private static final int MIB = 1 << 20;

    /** Gives the reader one more byte each time, together with the bytes that it has not consumed yet. */
    private static void trickle(TextProtocol protocol, byte[] input, RequestHandler handler) {
        ByteBuffer in = ByteBuffer.wrap(input).limit(0);
        while (in.limit() < input.length) {
            in.limit(in.limit() + 1);
            protocol.consume(in, handler);
        }
        assertThat(in.remaining()).isZero();
    }

    @Test
    void aValueOfAMebibyteThatTricklesInIsReadInLinearTime() {
        Counter counter = new Counter();
        String line = "set a 0 0 " + MIB + " noreply" + " x".repeat(900) + "\r\n";
        trickle(
                new TextProtocol(ProtocolLimits.ofItemMaxBytes(MIB)),
                Wire.bytes(line + "\n".repeat(MIB) + "\r\n"),
                counter);
        assertThat(counter.commands).isEqualTo(1);
    }

    @Test
    void aGetLineOfAMebibyteThatTricklesInIsReadInLinearTime() {
        Counter counter = new Counter();
        trickle(
                new TextProtocol(ProtocolLimits.ofItemMaxBytes(MIB)),
                Wire.bytes("get " + "k ".repeat(MIB / 2 - 3) + "\r\n"),
                counter);
        assertThat(counter.commands).isEqualTo(MIB / 2 - 3);
    }

    @Test
    void aGetLineOfAMebibyteIsReadInLinearTimeHoweverOftenItIsRefused() {
        Counter counter = new Counter();
        counter.refusalsPerBurst = 50;
        byte[] input = Wire.bytes("get " + "k ".repeat(MIB / 2 - 3) + "\r\n");
        ByteBuffer in = ByteBuffer.wrap(input);
        TextProtocol protocol = new TextProtocol(ProtocolLimits.ofItemMaxBytes(MIB));
        while (in.hasRemaining()) {
            protocol.consume(in, counter);
        }
        assertThat(counter.commands).isEqualTo(MIB / 2 - 3);
    }

    @Test
    void aLineOfByteOrderMarksIsReadInLinearTime() {
        Counter counter = new Counter();
        int marks = 4 * MIB;
        ProtocolLimits limits = new ProtocolLimits(250, MIB, 2048, 16 * MIB, 3);
        byte[] input = Wire.bytes("\u00ef\u00bb\u00bf".repeat(marks) + "delete a\r\n");
        new TextProtocol(limits).consume(ByteBuffer.wrap(input), counter);
        assertThat(counter.commands).isEqualTo(1);
    }

    @Test
    void readingACommandAllocatesNothing() {
        byte[] input =
                Wire.bytes("set key 1 2 5\r\nvalue\r\nget a b c\r\ncas key 1 2 5 77 noreply\r\nvalue\r\nincr n 1\r\n"
                        + "gat 10 a\r\ntouch a 5\r\ndelete a\r\nset a x 0 2\r\nhi\r\nfoo\r\nversion\r\n");
        ByteBuffer in = ByteBuffer.wrap(input);
        TextProtocol protocol = new TextProtocol(ProtocolLimits.ofItemMaxBytes(MIB));
        Counter counter = new Counter();
        Consumer<Integer> rounds = count -> {
            for (int i = 0; i < count; i++) {
                in.clear();
                protocol.consume(in, counter);
            }
        };
        rounds.accept(20_000);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        rounds.accept(20_000);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(counter.commands).isEqualTo(40_000 * 9);
        assertThat(allocated).as("bytes for 240000 requests").isLessThan(100_000);
    }

    /** Counts commands. Refuses each burst {@link #refusalsPerBurst} times before it accepts the burst. */
    private static final class Counter extends StrictHandler {
        int commands;
        int refusalsPerBurst;
        private int refusals;

        @Override
        public boolean beginLocal() {
            return begin(null, 1);
        }

        @Override
        public boolean begin(Request first, int count) {
            if (refusals < refusalsPerBurst) {
                refusals++;
                return false;
            }
            refusals = 0;
            return true;
        }

        @Override
        public void command(Request request) {
            commands++;
        }

        @Override
        public void endOfKeys() {}

        @Override
        public void version(VersionWriter writer) {}

        @Override
        public void reply(byte[] bytes) {}

        @Override
        public void close(String reason) {}
    }
}
