package io.ringleader.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.BatchRules;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.Closure;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.ItemCommand;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultBits;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.command.Vote;
import io.ringleader.store.item.Item;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** A store that takes part in transactions, with one session for plain commands and one for transactions. */
public final class Participant {
    static final int COORDINATOR = 3;
    static final int PATIENCE_MILLIS = 2_000;
    private static final int[] TWO = {7, 8};
    private static final int[] ONE = {7};

    public PartitionStore store;
    public byte[] lastEntry;
    AppliedEntry lastApplied;
    public ServedReads lastServed;
    private final ByteWriter results = new ByteWriter();
    private long nowMillis = StoreDriver.START_MILLIS;
    private long partitionMaxBytes = 1 << 20;
    private long mostFreeBytes;
    private int itemMaxBytes = 1_000;
    private byte rules = BatchRules.NEWEST;
    private long sequence;

    public Participant() {
        this(7);
    }

    Participant(int partition) {
        store = new PartitionStore(partition);
    }

    static TransactionId id(long number) {
        return new TransactionId(COORDINATOR, 5, number);
    }

    public static Part part(String key) {
        byte[] bytes = key.getBytes(ISO_8859_1);
        return new Part().begin(bytes, 0, bytes.length);
    }

    public static Part set(String key, String value) {
        byte[] bytes = value.getBytes(ISO_8859_1);
        return part(key).store(0, 0, bytes, 0, bytes.length);
    }

    public Participant advanceMillis(long millis) {
        nowMillis += millis;
        return this;
    }

    Participant partitionMaxBytes(long bytes) {
        partitionMaxBytes = bytes;
        return this;
    }

    /** See {@link CommandBatch#mostFreeBytes}. */
    Participant mostFreeBytes(long bytes) {
        mostFreeBytes = bytes;
        return this;
    }

    Participant itemMaxBytes(int bytes) {
        itemMaxBytes = bytes;
        return this;
    }

    /** See {@link BatchRules#NEWEST}. */
    Participant rules(int number) {
        rules = (byte) number;
        return this;
    }

    public long nowMillis() {
        return nowMillis;
    }

    /** Prepares a transaction with two participants, one of which is this store. */
    public String prepare(long number, Part... parts) {
        return prepare(number, 0, TWO, parts);
    }

    /** Executes a transaction whose only participant is this store. */
    public String alone(long number, Part... parts) {
        return prepare(number, 0, ONE, parts);
    }

    String prepare(long number, long oldest, int[] participants, Part... parts) {
        ByteWriter written = new ByteWriter();
        for (Part part : parts) {
            part.writeTo(written);
        }
        return entry(
                out -> TransactionCommands.prepare(out, id(number), oldest, PATIENCE_MILLIS, participants, written));
    }

    /** Like {@link #prepare}, for a transaction that may wait. Its number is also its start time. */
    String queue(long number, Part... parts) {
        return entry(waiter(number, TWO, parts));
    }

    String queueAlone(long number, Part... parts) {
        return entry(waiter(number, ONE, parts));
    }

    /** Sends a COMMIT and a PREPARE in one batch, and returns the vote on the PREPARE. */
    String commitAndQueue(long committed, long number, Part... parts) {
        Consumer<ByteWriter> commit = out -> TransactionCommands.about(out, Op.COMMIT, id(committed));
        apply(CommandBatch.TRANSACTION_CHANNELS + COORDINATOR, 2, commit.andThen(waiter(number, TWO, parts)));
        ResultReader reader = firstResult();
        reader.next();
        return Vote.name(reader.vote());
    }

    private static Consumer<ByteWriter> waiter(long number, int[] participants, Part... parts) {
        ByteWriter written = new ByteWriter();
        List.of(parts).forEach(part -> part.writeTo(written));
        return out -> TransactionCommands.prepare(out, id(number), 0, PATIENCE_MILLIS, participants, number, written);
    }

    /** Returns the notices of the last entry, each as the number of the transaction and the vote. */
    List<String> notices() {
        return store.notices().stream()
                .map(each -> each.id().number() + " " + Vote.name(each.vote()))
                .toList();
    }

    /** Reads the key through the log, as a gateway of release 0.10.0 does when its transaction keeps losing. */
    void insist(String key) {
        apply(
                COORDINATOR,
                1,
                out -> new ItemCommand()
                        .fetch()
                        .with(Options.UNSEEN)
                        .writeTo(out, key.getBytes(ISO_8859_1), 0, key.length()));
    }

    /** Executes the commands as part of a run. Returns their results, or the vote if the run is refused. */
    public List<String> run(long number, int[] participants, Command... commands) {
        ByteWriter encoded = new ByteWriter();
        List.of(commands).forEach(command -> command.writeTo(encoded));
        apply(
                CommandBatch.TRANSACTION_CHANNELS + COORDINATOR,
                1,
                out -> TransactionCommands.run(out, id(number), 0, PATIENCE_MILLIS, participants, encoded));
        ResultReader reader = firstResult();
        if (reader.code() == Result.CLOSED) {
            return List.of("CLOSED");
        }
        return reader.code() == Result.RAN
                ? Results.decode(reader.buffer(), reader.valueOffset(), reader.valueLength())
                : List.of(Vote.name(reader.vote()) + " " + reader.part());
    }

    public String tell(byte op, long number) {
        return entry(out -> TransactionCommands.about(out, op, id(number)));
    }

    String hold(int holder, int millis) {
        return entry(out -> TransactionCommands.hold(out, holder, millis));
    }

    String raiseCas(long above) {
        return entry(out -> TransactionCommands.raiseCas(out, above));
    }

    void forget(long number, boolean allLower) {
        entry(out -> TransactionCommands.forget(out, id(number), allLower));
    }

    void forgetFormerWaiters(long lastNumber) {
        entry(out -> TransactionCommands.forgetFormerWaiters(out, id(lastNumber)));
    }

    private String entry(Consumer<ByteWriter> command) {
        apply(CommandBatch.TRANSACTION_CHANNELS + COORDINATOR, 1, command);
        ResultReader reader = firstResult();
        if (reader.code() == Result.CLOSED) {
            return "CLOSED";
        }
        return Vote.name(reader.vote()) + (reader.part() < 0 ? "" : " " + reader.part());
    }

    String close(int partitions) {
        return control(out -> new Closure(partitions, false, true).writeCommand(out, 1));
    }

    /** Closes the partition as releases before 1.3.0 do. */
    void closeWithoutKeepingItems(int partitions) {
        control(out -> new Closure(partitions, false).writeCommand(out, 1));
    }

    String control(Consumer<ByteWriter> command) {
        apply(1, 1, command);
        return Results.decode(results).get(0);
    }

    /** Returns the result; none if the flush waits for a transaction. */
    List<String> flushCache(long exptime, CachePrefixes prefixes) {
        apply(1, 1, out -> CommandWriter.flushCache(out, exptime, prefixes.encode()));
        return Results.decode(results);
    }

    private void apply(int session, int count, Consumer<ByteWriter> commands) {
        byte[] batch = Command.batch(session, 5, ++sequence, count, commands);
        CommandBatch.wallClock(batch, nowMillis);
        byte[] stamped = CommandBatch.payload(batch, nowMillis, partitionMaxBytes, itemMaxBytes, mostFreeBytes);
        CommandBatch.rules(stamped, rules);
        lastEntry = stamped;
        results.clear();
        lastApplied = store.apply(store.appliedIndex() + 1, stamped, results);
    }

    /** Applies a batch of plain commands from node 1. Returns the results of the commands that did not have to wait. */
    public List<String> plain(Command... commands) {
        return plainOf(1, commands);
    }

    List<String> plainOf(int node, Command... commands) {
        apply(node, commands.length, out -> List.of(commands).forEach(command -> command.writeTo(out)));
        return Results.decode(results);
    }

    /** Returns the values that a client reads. The text is WAITS for a key that a transaction holds. */
    public List<String> read(String... keys) {
        List<String> found = new ArrayList<>();
        for (String key : keys) {
            byte[] get = Command.encode(List.of(Command.get(key)));
            results.clear();
            lastServed = store.read(nowMillis, get, 1, results, Integer.MAX_VALUE);
            String text = lastServed.answered() == 0
                    ? "WAITS"
                    : Results.decode(results).get(0);
            found.add(text.startsWith("VALUE") ? text.substring(text.indexOf('\'') + 1, text.length() - 1) : text);
        }
        return found;
    }

    long cas(String key) {
        byte[] get = Command.encode(List.of(Command.get(key)));
        return readOne(get).cas();
    }

    /** Whether a client has read the item. This question does not count as a read. */
    boolean wasRead(String key) {
        ByteWriter fetch = new ByteWriter();
        new ItemCommand().fetch().with(Options.UNSEEN).writeTo(fetch, key.getBytes(ISO_8859_1), 0, key.length());
        return readOne(fetch.toByteArray()).has(ResultBits.HIT_BEFORE);
    }

    /** The {@link Part#digest} of the item that a LOOK finds. */
    long digest(String key) {
        return Part.digest(look(key));
    }

    ResultReader look(String key) {
        ByteWriter look = new ByteWriter();
        CommandWriter.look(look, key.getBytes(ISO_8859_1), 0, key.length());
        return readOne(look.toByteArray());
    }

    /** Lists all items as {@code key=value}, as a backup would. A list of keys must have the same items. */
    List<String> listed() {
        SnapshotCapture capture = store.beginCapture();
        CaptureItems items = new CaptureItems(capture, 0);
        List<String> found = new ArrayList<>();
        for (Item item = items.next(); item != null; item = items.next()) {
            found.add(text(item));
        }
        capture.release();
        List<String> scanned = new ArrayList<>();
        VisibleItems visible = store.visibleItems(0);
        for (int shard = 0; shard < VisibleItems.SHARDS; shard++) {
            visible.read(shard, item -> scanned.add(text(item)));
        }
        assertThat(scanned.stream().sorted().toList())
                .isEqualTo(found.stream().sorted().toList());
        return found;
    }

    private static String text(Item item) {
        return new String(item.data(), item.keyOffset(), item.keyLength(), ISO_8859_1) + "="
                + new String(item.data(), item.valueOffset(), item.valueLength(), ISO_8859_1);
    }

    /** Returns another replica, which has loaded a snapshot of this replica. */
    Participant copy() {
        Participant other = new Participant().partitionMaxBytes(partitionMaxBytes);
        other.store = Results.restore(store.partition(), Results.snapshot(store));
        other.nowMillis = nowMillis;
        other.sequence = sequence;
        return other;
    }

    /** Continues with a store that was restored from a snapshot. */
    public Participant restored() {
        byte[] snapshot = Results.snapshot(store);
        store = Results.restore(7, snapshot);
        if (!Arrays.equals(snapshot, Results.snapshot(store))) {
            throw new AssertionError("A restored store gives another snapshot.");
        }
        return this;
    }

    private ResultReader readOne(byte[] command) {
        results.clear();
        store.read(nowMillis, command, 1, results, Integer.MAX_VALUE);
        return firstResult();
    }

    private ResultReader firstResult() {
        return ResultReader.first(results.array(), 0, results.length());
    }
}
