package io.ringleader.it;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What a greedy client sends at once. The last request is one whose reply marks the end of all replies. */
enum Greed {
    SET(out -> out.store("set " + out.key() + " 0 0")),
    ADD_NEW(out -> out.store("add new" + out.random.nextInt() + " 0 3")),
    APPEND(out -> out.store("append " + out.key() + " 0 0")),
    SET_PIPELINE(out -> IntStream.range(0, 6).forEach(i -> out.store("set " + out.key() + " 0 0"))),
    GET(out -> out.line("get " + out.key())),
    GET_OF_SEVERAL(out -> out.line("get " + out.keys(4))),
    WIDE_GET(out -> out.line("get " + out.keys(8) + (" " + "m".repeat(200)).repeat(1_100))),
    GET_PIPELINE(out -> IntStream.range(0, 12).forEach(i -> out.line("mg " + out.key() + " v k"))),
    GAT(out -> out.line("gat 0 " + out.keys(1 + out.random.nextInt(7)))),
    SMALL_PIPELINE(out -> out.line(IntStream.range(0, 300)
            .mapToObj(i -> i % 3 == 0 ? "touch " + out.key() + " 0" : "delete small" + i)
            .collect(Collectors.joining("\r\n")))),
    OPEN_TRANSACTION(out -> {
        out.line("begin\r\nget " + out.keys(1 + out.random.nextInt(16)));
        out.store("set " + out.key() + " 0 0");
        out.line("commit");
    }),
    TRANSACTION(out -> {
        String sets = IntStream.range(0, 2)
                .mapToObj(i ->
                        "set " + out.key() + " 0 0 " + out.valueBytes / 32 + "\r\n" + "v".repeat(out.valueBytes / 32))
                .collect(Collectors.joining("\r\n"));
        out.line("append ringleader:transaction 0 0 " + (sets.length() + 2) + "\r\n" + sets + "\r\n");
    }),
    STATS(out -> out.line("stats raft\r\nstats")),
    BINARY_SET(Writer::binarySet);

    static final int VALUE_MAX_BYTES = 1 << 20;

    private static final ByteBuffer VALUE = ByteBuffer.allocateDirect(VALUE_MAX_BYTES)
            .put("v".repeat(VALUE_MAX_BYTES).getBytes(US_ASCII));
    private static final int BINARY_HEADER_BYTES = 24;
    private static final byte BINARY_NOOP = 0x0a;

    private interface Commands {
        void write(Writer out);
    }

    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    private final Commands commands;

    Greed(Commands commands) {
        this.commands = commands;
    }

    /** @param keys the items are named "k0", "k1" and so on */
    ByteBuffer[] requests(Random random, int keys, int valueBytes) {
        Writer out = new Writer(random, keys, valueBytes);
        commands.write(out);
        if (this == BINARY_SET) {
            out.parts.add(ByteBuffer.wrap(noop(0x80)));
        } else {
            out.line("mn");
        }
        return out.parts.toArray(ByteBuffer[]::new);
    }

    byte[] lastReply() {
        return this == BINARY_SET ? noop(0x81) : "MN\r\n".getBytes(US_ASCII);
    }

    private static byte[] noop(int magic) {
        return ByteBuffer.allocate(BINARY_HEADER_BYTES)
                .put((byte) magic)
                .put(BINARY_NOOP)
                .array();
    }

    private static final class Writer {
        final List<ByteBuffer> parts = new ArrayList<>();
        final Random random;
        final int keys;
        final int valueBytes;

        Writer(Random random, int keys, int valueBytes) {
            this.random = random;
            this.keys = keys;
            this.valueBytes = valueBytes;
        }

        String key() {
            return "k" + random.nextInt(keys);
        }

        String keys(int count) {
            return IntStream.range(0, count).mapToObj(i -> key()).collect(Collectors.joining(" "));
        }

        void line(String text) {
            parts.add(ByteBuffer.wrap((text + "\r\n").getBytes(US_ASCII)));
        }

        void store(String command) {
            line(command + " " + valueBytes);
            parts.add(VALUE.slice(0, valueBytes));
            line("");
        }

        void binarySet() {
            byte[] key = key().getBytes(US_ASCII);
            ByteBuffer head = ByteBuffer.allocate(BINARY_HEADER_BYTES + 8 + key.length);
            head.put((byte) 0x80).put((byte) 1).putShort((short) key.length).put((byte) 8);
            head.putInt(8, 8 + key.length + valueBytes).put(BINARY_HEADER_BYTES + 8, key);
            parts.add(head.rewind());
            parts.add(VALUE.slice(0, valueBytes));
        }
    }
}
