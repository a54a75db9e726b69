package io.ringleader.memcached;

import io.ringleader.store.PartitionStore;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.ResultReader;
import java.util.function.BooleanSupplier;

/**
 * Executes each command at once on a real partition and keeps the answers. Also checks that the calls follow the
 * contract of the handler.
 */
final class ExecutingHandler extends RecordingHandler {
    private static final long START_MILLIS = 1_700_000_000_000L;
    private static final int SESSION_NODE = 1;

    private final PartitionStore store = new PartitionStore(0);
    private final ByteWriter output = new ByteWriter();
    private final ByteWriter results = new ByteWriter();
    private final ByteWriter batch = new ByteWriter();
    private final long partitionMaxBytes;
    private final int itemMaxBytes;
    private long nowMillis = START_MILLIS;
    private long sequence;

    ExecutingHandler(BooleanSupplier willing, long partitionMaxBytes, int itemMaxBytes) {
        super(willing);
        this.partitionMaxBytes = partitionMaxBytes;
        this.itemMaxBytes = itemMaxBytes;
    }

    /** The answers since the last call. */
    byte[] takeOutput() {
        byte[] taken = output.toByteArray();
        output.clear();
        return taken;
    }

    void advanceSeconds(long seconds) {
        nowMillis += seconds * 1000;
    }

    long nowSeconds() {
        return nowMillis / 1000;
    }

    @Override
    public void command(Request request) {
        take(request.op().kind().name());
        calls.add(request.op().name());
        batch.clear();
        CommandBatch.begin(batch);
        request.encode(batch);
        CommandBatch.identify(batch.array(), SESSION_NODE, 1, ++sequence, 1);
        byte[] entry = CommandBatch.stamp(batch.array(), 0, batch.length(), nowMillis, partitionMaxBytes, itemMaxBytes);
        results.clear();
        store.apply(store.appliedIndex() + 1, entry, results);
        request.reply().write(ResultReader.first(results.array(), 0, results.length()), output);
    }

    @Override
    public void endOfKeys() {
        throw new IllegalStateException("Nothing in this dialect is a list of keys.");
    }

    @Override
    public void stats(String argument, StatsWriter writer) {
        local("stats '" + argument + "'");
        switch (argument) {
            case "" -> {
                writer.stat("pid", "1", output);
                writer.stat("empty", "", output);
                writer.end(output);
            }
            case "reset" -> writer.reset(output);
            default -> writer.unknown(output);
        }
    }

    @Override
    public void nodes(VersionWriter writer) {
        local("nodes");
        writer.write("1\na|a|1\n", output);
    }

    @Override
    public void version(VersionWriter writer) {
        local("version");
        writer.write("1.2.3", output);
    }

    @Override
    public void login(boolean accepted, byte[] answer) {
        local(accepted ? "accepted" : "refused");
        output.putBytes(answer, 0, answer.length);
    }

    @Override
    public void reply(byte[] bytes) {
        local("answer");
        output.putBytes(bytes, 0, bytes.length);
    }
}
