package io.ringleader.store;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the time per command in a store with 100,000 keys, for log entries of 16 sets and for batches of 16 gets.
 */
@State(Scope.Thread)
public class PartitionStoreBenchmark {
    private static final int COMMANDS = 16;
    private static final int KEYS = 100_000;
    private static final int BATCHES = KEYS / COMMANDS;
    private static final long MEMORY_BYTES = 1L << 30;

    private final PartitionStore store = new PartitionStore(0);
    private final ByteWriter results = new ByteWriter();
    private final ByteWriter writer = new ByteWriter();
    private final byte[] value = new byte[100];
    private final byte[][] sets = new byte[BATCHES][];
    /** Batches of reads. They have the same header as log entries. */
    private final byte[][] gets = new byte[BATCHES][];

    private long index;
    private int next;

    /** Stores every key. */
    @Setup
    public void setUp() {
        for (int i = 0; i < BATCHES; i++) {
            sets[i] = batch(i, true);
            byte[] reads = batch(i, false);
            gets[i] = Arrays.copyOfRange(reads, CommandBatch.HEADER_BYTES, reads.length);
        }
        for (int i = 0; i < BATCHES; i++) {
            applySets();
        }
    }

    private byte[] batch(int number, boolean write) {
        writer.clear();
        CommandBatch.begin(writer);
        for (int i = 0; i < COMMANDS; i++) {
            // the keys of a batch are far apart
            byte[] key = String.format("key:%016d", number + (long) i * BATCHES).getBytes(StandardCharsets.US_ASCII);
            if (write) {
                CommandWriter.set(writer, key, 0, key.length, 0, 0, value, 0, value.length);
            } else {
                CommandWriter.get(writer, key, 0, key.length);
            }
        }
        CommandBatch.identify(writer.array(), 0, 0, 0, COMMANDS);
        return CommandBatch.stamp(writer.array(), 0, writer.length(), 1_000_000, MEMORY_BYTES, 1 << 20);
    }

    /** Applies one entry. */
    @Benchmark
    @OperationsPerInvocation(COMMANDS)
    public int applySets() {
        results.clear();
        next = next + 1 == BATCHES ? 0 : next + 1;
        index++;
        CommandBatch.identify(sets[next], 1, 1, index, COMMANDS);
        store.apply(index, sets[next], results);
        return results.length();
    }

    /** Executes one batch of reads. */
    @Benchmark
    @OperationsPerInvocation(COMMANDS)
    public int readGets() {
        results.clear();
        next = next + 1 == BATCHES ? 0 : next + 1;
        byte[] batch = gets[next];
        return store.read(1_000_000, batch, COMMANDS, results, 1 << 20).answered();
    }
}
