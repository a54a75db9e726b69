package io.ringleader.node.link;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ringleader.gateway.FieldCodec;
import io.ringleader.gateway.link.LinkCodec;
import io.ringleader.gateway.link.LinkMessage;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.ChannelIds;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.Encodable;
import io.ringleader.store.command.ItemAttributes;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends random and damaged messages on a link. An exception or a broken rule on any loop of any node fails the test. */
@Tag("long")
class LinkFuzzTest {
    private static final int MESSAGES = 4_000;
    private static final String MARK = "\u001b[31mforged";
    private static final long[] NUMBERS = {
        0,
        0,
        0,
        1,
        2,
        60,
        -1,
        3_000_000,
        Integer.MAX_VALUE,
        0xffff_ffffL,
        (1L << 62) - 1,
        Long.MAX_VALUE,
        Long.MIN_VALUE
    };

    private Random random;
    private OneThreadCluster cluster;
    private ManualLink link;
    private int partition;

    /** {@code -Dringleader.fuzz.seeds=100} searches for longer. */
    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("ringleader.fuzz.seeds", 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noBytesOfAProxyStopANodeOrReachItsLog(long seed) {
        random = new Random(seed);
        cluster = ManualLink.cluster(seed, options -> options.cachePrefixes = seed % 2 == 0 ? List.of("k") : List.of());
        long indexBefore = cluster.raft(1).commitIndex();
        try (CapturedLog log = new CapturedLog("io.ringleader.node", Level.INFO)) {
            for (int i = 0; i < MESSAGES; i++) {
                link = link == null || link.isClosed ? ManualLink.identified(cluster) : link;
                sendAny();
                cluster.runMillis(random.nextInt(5));
            }
            assertThat(log.warnings()).isNotEmpty().noneMatch(line -> line.contains("forged"));
        }
        assertThat(cluster.raft(1).commitIndex() - indexBefore)
                .as("accepted batches")
                .isGreaterThan(MESSAGES / 10);
        link.connection.close("done");
        cluster.probe(2).takeSnapshot(0);
        cluster.runMillis(200);
        cluster.kill(2);
        cluster.start().runMillis(3 * cluster.options().commandTimeoutMillis);
        cluster.set(3, cluster.keyOf(0, 0), "alive");
        cluster.awaitEqualReplicas();
        cluster.requireNothingLeftBehind();
    }

    private void sendAny() {
        ByteWriter out = new ByteWriter();
        LinkCodec.write(out, anyMessage());
        byte[] message = out.toByteArray();
        for (int damages = random.nextInt(6) - 3; damages > 0; damages--) {
            int at = random.nextInt(message.length);
            switch (random.nextInt(20)) {
                case 0 -> message = Arrays.copyOf(message, at + 1);
                case 1, 2, 3, 4, 5 -> message[at] = (byte) number();
                default -> message[at] = (byte) (message[at] ^ (1 << random.nextInt(Byte.SIZE)));
            }
        }
        CRC32C crc = new CRC32C();
        crc.update(message);
        int length = random.nextInt(500) == 0 ? (int) number() : message.length;
        byte[] frame = ByteBuffer.allocate(8 + message.length)
                .putInt(length)
                .putInt((int) crc.getValue())
                .put(message)
                .array();
        link.connection.write(frame, 0, frame.length);
    }

    private LinkMessage anyMessage() {
        partition = random.nextInt(2);
        int kind = random.nextInt(400);
        if (kind < 3) {
            return List.of(
                            new LinkMessage.Identify(link.ticket),
                            new LinkMessage.Borrow(new BitSet()),
                            new LinkMessage.Revoked(MARK))
                    .get(kind);
        }
        Encodable command = kind % 2 == 0 ? this::writePlain : this::writeOfTransaction;
        LinkMessage.Ask ask = kind < 40
                ? link.read(partition, key())
                : link.writes(
                        partition,
                        random.nextInt(ChannelIds.CHANNELS),
                        Collections.nCopies(random.nextInt(4), command));
        return random.nextInt(20) == 0 ? new LinkMessage.Ask(random.nextInt(5), ask.request()) : ask;
    }

    private long number() {
        return NUMBERS[random.nextInt(random.nextInt(4) == 0 ? NUMBERS.length : 7)];
    }

    private byte[] key() {
        return (random.nextInt(30) == 0 ? MARK : cluster.keyOf(partition, random.nextInt(12))).getBytes(US_ASCII);
    }

    private byte[] value() {
        return List.of("", "7", "done", MARK, "v".repeat(random.nextInt(20) == 0 ? 17_000 : 100))
                .get(random.nextInt(5))
                .getBytes(US_ASCII);
    }

    private byte oneOf(byte... ops) {
        return ops[random.nextInt(ops.length)];
    }

    private void writePlain(ByteWriter out) {
        byte[] key = key();
        byte[] value = value();
        switch (random.nextInt(24)) {
            case 0 -> CommandWriter.flushAll(out, number());
            case 1 ->
                CommandWriter.flushCache(
                        out,
                        number(),
                        new CachePrefixes(List.of(new String(key, 0, random.nextInt(key.length), US_ASCII))).encode());
            case 2 -> CommandWriter.ring(out, number(), value);
            case 3, 4 -> CommandWriter.get(out, key, 0, key.length);
            case 5, 6 ->
                CommandWriter.extend(out, oneOf(Op.APPEND, Op.PREPEND), key, 0, key.length, value, 0, value.length);
            case 7, 8, 9, 10 ->
                CommandWriter.withNumber(out, oneOf(Op.GAT, Op.TOUCH, Op.INCR, Op.DECR), key, 0, key.length, number());
            case 11 -> {
                CommandWriter.limit(out, (int) number());
                CommandWriter.withNumber(out, Op.GAT, key, 0, key.length, number());
            }
            case 12, 13, 14, 15 ->
                CommandWriter.store(
                        out,
                        oneOf(Op.SET, Op.ADD, Op.REPLACE),
                        key,
                        0,
                        key.length,
                        0,
                        number(),
                        value,
                        0,
                        value.length);
            default -> writeGeneral(out, key, value);
        }
    }

    /** Writes any legal set of options, even a set that no command of a client has. */
    private void writeGeneral(ByteWriter out, byte[] key, byte[] value) {
        byte op = oneOf(Op.FETCH, Op.STORE, Op.REMOVE, Op.ARITHMETIC);
        int options = IntStream.range(0, Short.SIZE)
                .map(bit -> 1 << bit)
                .filter(option -> Options.areLegal(op, option) && random.nextInt(3) == 0)
                .sum();
        out.putByte(op);
        out.putByte(key.length);
        out.putBytes(key, 0, key.length);
        out.putByte(options >> Byte.SIZE);
        out.putByte(options);
        if (op == Op.STORE) {
            out.putByte(oneOf(Op.SET, Op.ADD, Op.REPLACE, Op.APPEND, Op.PREPEND));
            out.putInt(0);
        }
        int operands = Integer.bitCount(options & (Options.VALUE - 1))
                + (op == Op.ARITHMETIC ? 1 + Integer.bitCount(options & Options.VIVIFY) : 0);
        LongStream.generate(this::number).limit(operands).forEach(out::putLong);
        if (op == Op.STORE) {
            FieldCodec.writeBytes(out, value);
        }
    }

    /** Uses few ids in any order, so that the partitions see sequences that no coordinator sends. */
    private void writeOfTransaction(ByteWriter out) {
        TransactionId id = link.transaction(1 + random.nextInt(4));
        int[] participants = random.nextInt(3) == 0 ? new int[] {partition} : new int[] {0, 1};
        ByteWriter parts = new ByteWriter();
        int kind = random.nextInt(40);
        for (int count = 1 + random.nextInt(3); count > 0; count--) {
            if (kind < 10) {
                writePlain(parts);
            } else {
                writePart(parts);
            }
        }
        if (kind < 10) {
            TransactionCommands.run(out, id, number(), (int) number(), participants, parts);
        } else if (kind < 20) {
            TransactionCommands.prepare(out, id, number(), (int) number(), participants, parts);
        } else if (kind < 34) {
            TransactionCommands.about(out, oneOf(Op.COMMIT, Op.COMMIT, Op.ABORT, Op.WITHDRAW), id);
        } else if (kind < 39) {
            TransactionCommands.forget(out, id, random.nextBoolean());
        } else {
            TransactionCommands.hold(out, Integer.MAX_VALUE - random.nextInt(3), (int) number());
        }
    }

    private void writePart(ByteWriter out) {
        byte[] key = key();
        byte[] value = value();
        Part part = new Part().begin(key, 0, key.length);
        switch (random.nextInt(8)) {
            case 0 -> part.absent();
            case 1 -> part.present();
            case 2 -> part.remove();
            case 3 -> part.once(number());
            case 4 -> part.store(0, number(), value, 0, value.length);
            default ->
                part.store(0, number(), value, 0, value.length)
                        .exactly(random.nextInt() & ItemAttributes.ALL, number());
        }
        part.writeTo(out);
    }
}
