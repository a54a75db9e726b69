package io.ringleader.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.ItemCommand;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;
import java.util.List;
import java.util.function.Consumer;

/**
 * A command for tests. Each character of its strings is a byte. An operation ignores the operands that it does not
 * need.
 */
public record Command(
        byte op, String key, int flags, long exptime, long cas, long delta, String value, General general) {
    /** The operands of general operations, see {@link Options}. */
    record General(int options, byte mode, long newCas, long vivify, long recache, long initial) {
        static final General NONE = new General(0, Op.SET, 0, 0, 0, 0);
    }

    boolean has(int option) {
        return (general.options & option) != 0;
    }

    /** The command in the form that the store needs. */
    private ItemCommand itemCommand() {
        ItemCommand item = new ItemCommand();
        switch (op) {
            case Op.FETCH -> item.fetch();
            case Op.STORE -> item.store(general.mode, flags);
            case Op.REMOVE -> item.remove();
            default -> item.arithmetic(delta).initial(general.initial);
        }
        operand(Options.COMPARE, () -> item.compare(cas));
        operand(Options.NEW_CAS, () -> item.newCas(general.newCas));
        operand(Options.TOUCH, () -> item.touch(exptime));
        operand(Options.VIVIFY, () -> item.vivify(general.vivify));
        operand(Options.RECACHE, () -> item.recache(general.recache));
        return item.with(general.options);
    }

    private void operand(int option, Runnable setter) {
        if (has(option)) {
            setter.run();
        }
    }

    public static Command get(String key) {
        return new Command(Op.GET, key, 0, 0, 0, 0, "", General.NONE);
    }

    static Command gat(String key, long exptime) {
        return new Command(Op.GAT, key, 0, exptime, 0, 0, "", General.NONE);
    }

    public static Command set(String key, String value) {
        return set(key, 0, 0, value);
    }

    public static Command set(String key, int flags, long exptime, String value) {
        return new Command(Op.SET, key, flags, exptime, 0, 0, value, General.NONE);
    }

    static Command add(String key, String value) {
        return new Command(Op.ADD, key, 0, 0, 0, 0, value, General.NONE);
    }

    static Command replace(String key, String value) {
        return new Command(Op.REPLACE, key, 0, 0, 0, 0, value, General.NONE);
    }

    static Command cas(String key, long cas, String value) {
        return new Command(Op.CAS, key, 0, 0, cas, 0, value, General.NONE);
    }

    public static Command append(String key, String value) {
        return new Command(Op.APPEND, key, 0, 0, 0, 0, value, General.NONE);
    }

    public static Command prepend(String key, String value) {
        return new Command(Op.PREPEND, key, 0, 0, 0, 0, value, General.NONE);
    }

    public static Command delete(String key) {
        return new Command(Op.DELETE, key, 0, 0, 0, 0, "", General.NONE);
    }

    static Command incr(String key, long delta) {
        return new Command(Op.INCR, key, 0, 0, 0, delta, "", General.NONE);
    }

    static Command decr(String key, long delta) {
        return new Command(Op.DECR, key, 0, 0, 0, delta, "", General.NONE);
    }

    public static Command touch(String key, long exptime) {
        return new Command(Op.TOUCH, key, 0, exptime, 0, 0, "", General.NONE);
    }

    public static Command flushAll(long exptime) {
        return new Command(Op.FLUSH_ALL, "", 0, exptime, 0, 0, "", General.NONE);
    }

    void writeTo(ByteWriter w) {
        byte[] k = key.getBytes(ISO_8859_1);
        byte[] v = value.getBytes(ISO_8859_1);
        switch (op) {
            case Op.GET -> CommandWriter.get(w, k, 0, k.length);
            case Op.GAT -> CommandWriter.withNumber(w, Op.GAT, k, 0, k.length, exptime);
            case Op.SET -> CommandWriter.set(w, k, 0, k.length, flags, exptime, v, 0, v.length);
            case Op.ADD -> CommandWriter.store(w, Op.ADD, k, 0, k.length, flags, exptime, v, 0, v.length);
            case Op.REPLACE -> CommandWriter.store(w, Op.REPLACE, k, 0, k.length, flags, exptime, v, 0, v.length);
            case Op.CAS -> CommandWriter.cas(w, k, 0, k.length, flags, exptime, cas, v, 0, v.length);
            case Op.APPEND -> CommandWriter.extend(w, Op.APPEND, k, 0, k.length, v, 0, v.length);
            case Op.PREPEND -> CommandWriter.extend(w, Op.PREPEND, k, 0, k.length, v, 0, v.length);
            case Op.DELETE -> CommandWriter.delete(w, k, 0, k.length);
            case Op.INCR -> CommandWriter.withNumber(w, Op.INCR, k, 0, k.length, delta);
            case Op.DECR -> CommandWriter.withNumber(w, Op.DECR, k, 0, k.length, delta);
            case Op.TOUCH -> CommandWriter.withNumber(w, Op.TOUCH, k, 0, k.length, exptime);
            case Op.FLUSH_ALL -> CommandWriter.flushAll(w, exptime);
            case Op.FETCH, Op.REMOVE, Op.ARITHMETIC -> itemCommand().writeTo(w, k, 0, k.length);
            case Op.STORE -> itemCommand().writeTo(w, k, 0, k.length, v, 0, v.length);
            default -> throw new IllegalArgumentException(Op.name(op));
        }
    }

    /** Returns a batch as a node sends it to the leader, which has not added the time yet. */
    public static byte[] batch(int node, long incarnation, long sequence, List<Command> commands) {
        Consumer<ByteWriter> all = out -> commands.forEach(command -> command.writeTo(out));
        return batch(node, incarnation, sequence, commands.size(), all);
    }

    /** Like the method above, but {@code commands} can write any commands. */
    public static byte[] batch(int node, long incarnation, long sequence, int count, Consumer<ByteWriter> commands) {
        ByteWriter w = new ByteWriter();
        CommandBatch.begin(w);
        commands.accept(w);
        CommandBatch.identify(w.array(), node, incarnation, sequence, count);
        return w.toByteArray();
    }

    /**
     * Returns the log entry that a leader makes from a batch at this time. The limits are 1,000 bytes for an item, and
     * 1 MiB for the partition.
     */
    public static byte[] stamped(byte[] batch, long wallMillis) {
        return CommandBatch.stamp(batch, 0, batch.length, wallMillis, 1 << 20, 1_000);
    }

    public static byte[] encode(List<Command> commands) {
        ByteWriter w = new ByteWriter();
        commands.forEach(command -> command.writeTo(w));
        return w.toByteArray();
    }
}
