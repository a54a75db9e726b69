package io.ringleader.memcached;

import io.ringleader.store.Command;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.execute.AccessHints;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A client that uses one store directly, without a network or a log. */
final class StoreBehind extends StrictHandler {
    private static final int ITEM_MAX_BYTES = 1000;

    private final PartitionStore store = new PartitionStore(1);
    private final TextProtocol protocol = new TextProtocol(TextProtocolTest.LIMITS);
    private final ByteWriter out = new ByteWriter();
    private long partitionMaxBytes = 1 << 20;
    private long nowMillis = 1_700_000_000_000L;
    private long sequence;
    /** The number of commands that went through the log. */
    int writes;

    /** Returns the answer to these bytes. */
    String ask(String bytes) {
        out.clear();
        ByteBuffer in = ByteBuffer.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1));
        protocol.consume(in, this);
        if (in.hasRemaining()) {
            throw new IllegalStateException("Not all was consumed of: " + bytes);
        }
        return new String(out.array(), 0, out.length(), StandardCharsets.ISO_8859_1);
    }

    /** Sends a line, which may have a value. Returns the answer without its last line end. */
    String line(String line) {
        String answer = ask(line + "\r\n");
        return answer.endsWith("\r\n") ? answer.substring(0, answer.length() - 2) : answer;
    }

    void seconds(long seconds) {
        nowMillis += seconds * 1000;
        store.apply(store.appliedIndex() + 1, CommandBatch.tick(nowMillis), new ByteWriter());
    }

    /** Lets time pass, but the store gets no entry with the new time. */
    void secondsUnnoticed(long seconds) {
        nowMillis += seconds * 1000;
    }

    void limit(long newPartitionMaxBytes) {
        partitionMaxBytes = newPartitionMaxBytes;
    }

    @Override
    public void command(Request request) {
        ByteWriter command = new ByteWriter();
        request.encode(command);
        byte[] result = request.isWrite() ? write(command) : read(command);
        ResultReader reader = ResultReader.first(result, 0, result.length);
        if (reader.code() == Result.NEEDS_LOG) {
            byte[] answer = write(command);
            byte[] shown = AccessHints.of(reader).putInto(answer, 0, answer.length);
            reader.reset(shown, 0, shown.length).next();
        }
        request.reply().write(reader, out);
    }

    private byte[] read(ByteWriter command) {
        ByteWriter results = new ByteWriter();
        store.read(nowMillis, command.toByteArray(), 1, results, Integer.MAX_VALUE);
        return results.toByteArray();
    }

    private byte[] write(ByteWriter command) {
        writes++;
        byte[] batch = Command.batch(1, 1, ++sequence, 1, out -> out.putBytes(command.array(), 0, command.length()));
        byte[] entry = CommandBatch.stamp(batch, 0, batch.length, nowMillis, partitionMaxBytes, ITEM_MAX_BYTES);
        ByteWriter results = new ByteWriter();
        store.apply(store.appliedIndex() + 1, entry, results);
        return results.toByteArray();
    }

    @Override
    public void endOfKeys() {
        reply(Replies.END);
    }

    @Override
    public void reply(byte[] bytes) {
        out.putBytes(bytes, 0, bytes.length);
    }

    @Override
    public void version(VersionWriter writer) {
        writer.write("1.2.3", out);
    }
}
