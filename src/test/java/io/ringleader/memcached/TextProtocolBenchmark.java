package io.ringleader.memcached;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures the time per request when the reader gets a pipeline of the text protocol. */
@State(Scope.Thread)
public class TextProtocolBenchmark {
    private static final int REQUESTS = 16;

    @Param({"get", "set", "mg", "ms"})
    public String command;

    private final TextProtocol protocol = new TextProtocol(ProtocolLimits.ofItemMaxBytes(1 << 20));
    private final LastKey handler = new LastKey();
    private ByteBuffer in;

    /** Creates the input. */
    @Setup
    public void setUp() {
        StringBuilder input = new StringBuilder();
        for (int i = 0; i < REQUESTS; i++) {
            String key = String.format("key:%016d", i);
            String value = "v".repeat(100) + "\r\n";
            input.append(
                    switch (command) {
                        case "get" -> "get " + key + "\r\n";
                        case "set" -> "set " + key + " 0 0 100\r\n" + value;
                        case "mg" -> "mg " + key + " v\r\n";
                        default -> "ms " + key + " 100\r\n" + value;
                    });
        }
        in = ByteBuffer.wrap(input.toString().getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns what was read. Otherwise Java could omit the reading. */
    @Benchmark
    @OperationsPerInvocation(REQUESTS)
    public long read() {
        in.position(0);
        protocol.consume(in, handler);
        return handler.sum;
    }

    private static final class LastKey extends StrictHandler {
        long sum;

        @Override
        public void command(Request request) {
            sum += request.keyLength();
        }

        @Override
        public void endOfKeys() {
            sum++;
        }
    }
}
