package io.ringleader.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.it.KeptBytes;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.Closure;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.ItemAttributes;
import io.ringleader.store.command.ItemCommand;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.StateDigest;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemDraft;
import io.ringleader.store.item.Items;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks that this release reads the log entries of earlier releases. Each command must have the same answer, and lead
 * to the same state.
 */
class KeptEntriesTest {
    private static final int PARTITION = 7;
    private static final int NODE = 3;
    private static final long INCARNATION = 5;
    private static final long START_MILLIS = 1_700_000_000_000L;
    private static final int[] TWO_PARTICIPANTS = {PARTITION, 8};

    private static final Map<String, Consumer<ByteWriter>> COMMANDS = new LinkedHashMap<>();
    /** The names of all commands of 27d0ef0, in the order in which the test applies them. */
    private static final List<String> OF_27D0EF0;
    /** The names of the commands that fabe4457 added, with commands of 27d0ef0 that they need. */
    private static final List<String> OF_FABE4457 =
            List.of("set", "add", "raise-cas", "run", "tr-commit", "run-to-abort", "tr-abort", "run-open");

    /** The names of the commands that 1.0.0 added for the queue for locks. */
    private static final List<String> WITH_QUEUE =
            List.of("tr-prepare-with-start-time", "tr-prepare-waiting", "fetch-of-old-proxy");

    private static final List<String> WITH_UPDATES =
            List.of("set", "add", "set-relative-exptime", "tr-prepare-updates");

    static {
        plain("set", Command.set("a", 7, 0, "one"));
        plain("set-relative-exptime", Command.set("hour", -1, 3_600, "x"));
        plain("set-unix-time", Command.set("2031", 0, 1_924_992_000L, "x"));
        plain("set-expired", Command.set("gone", 0, -1, "x"));
        plain("get", Command.get("a"));
        plain("gat", Command.gat("a", 60));
        plain("add", Command.add("b", "5"));
        plain("replace", Command.replace("a", "two"));
        plain("cas", Command.cas("a", 6, "three"));
        plain("append", Command.append("a", "<"));
        plain("prepend", Command.prepend("a", ">"));
        plain("incr", Command.incr("b", 8));
        plain("decr", Command.decr("b", -1));
        plain("touch", Command.touch("a", 100));
        plain("set-to-delete", Command.set("d", "x"));
        plain("delete", Command.delete("d"));
        plain("flush-later", Command.flushAll(1_000));
        item(
                "fetch",
                "a",
                new ItemCommand()
                        .fetch()
                        .touch(50)
                        .vivify(60)
                        .recache(70)
                        .compare(1)
                        .newCas(2_000)
                        .with(Options.VALUE | Options.WIN_STALE | Options.TTL_BEFORE | Options.RECACHE_BEFORE));
        value("store", "s", new ItemCommand().store(Op.SET, 9).touch(500).newCas(3_000));
        value(
                "store-append",
                "s",
                new ItemCommand().store(Op.APPEND, 9).vivify(70).with(Options.REMOVE_IF_REFUSED));
        value(
                "store-stale",
                "s",
                new ItemCommand().store(Op.REPLACE, 1).compare(2).with(Options.STALE));
        item(
                "arithmetic",
                "n",
                new ItemCommand().arithmetic(4).vivify(0).initial(40).with(Options.TTL_BETWEEN));
        item("arithmetic-subtract", "n", new ItemCommand().arithmetic(4).with(Options.SUBTRACT));
        item("remove", "n", new ItemCommand().remove().with(Options.EMPTY | Options.STALE));
        general("ring", out -> CommandWriter.ring(out, 2, new byte[] {1, 2, 3}));
        general("digest-begin", CommandWriter::beginDigests);
        general("digest", out -> CommandWriter.digest(out, new StateDigest(4, 5, 6, 5)));
        transaction("prepare", 1, TWO_PARTICIPANTS, out -> {
            part("a").present().remove().writeTo(out);
            part("t").absent().store(1, 90, bytes("t"), 0, 1).writeTo(out);
            part("name").once(1_000).writeTo(out);
        });
        about("commit", Op.COMMIT, 1);
        transaction(
                "prepare-refused",
                2,
                TWO_PARTICIPANTS,
                out -> part("b").cas(99).same(98).writeTo(out));
        about("abort", Op.ABORT, 2);
        about("withdraw", Op.WITHDRAW, 3);
        about("settle", Op.SETTLE, 1);
        general("tr-forget", out -> TransactionCommands.forget(out, id(2), true));
        transaction("prepare-alone", 4, new int[] {PARTITION}, out -> exact().writeTo(out));
        transaction(
                "prepare-open", 5, TWO_PARTICIPANTS, out -> part("b").remove().writeTo(out));
        plain("set-behind-a-lock", Command.set("b", "waits"));
        general("tr-hold", out -> TransactionCommands.hold(out, 77, 2_000));
        OF_27D0EF0 = List.copyOf(COMMANDS.keySet());

        general("raise-cas", out -> TransactionCommands.raiseCas(out, 10_000));
        run("run", 1, Command.incr("b", 3), Command.add("a", "x"), Command.delete("a"), Command.set("r", 7, 60, "y"));
        run("run-to-abort", 2, Command.append("b", "0"), Command.delete("r"), Command.set("new", "z"));
        run("run-open", 5, Command.touch("r", 100), Command.decr("b", 1), Command.get("a"));

        general("close", out -> new Closure(64, true).writeCommand(out, 2));
        waiter("prepare-with-start-time", 1);
        waiter("prepare-waiting", 2);
        item("fetch-of-old-proxy", "q", new ItemCommand().fetch().with(Options.UNSEEN));
        ByteWriter updates = new ByteWriter();
        part("a").extend(Op.PREPEND, bytes(">"), 0, 1).writeTo(updates);
        part("b").count(Op.DECR, 2).writeTo(updates);
        part("hour").present().touch(60).writeTo(updates);
        COMMANDS.put(
                "tr-prepare-updates",
                out -> TransactionCommands.prepare(out, id(1), 1, 2_000, TWO_PARTICIPANTS, 600, updates));

        general("tr-forget-former-waiters", out -> TransactionCommands.forgetFormerWaiters(out, id(2)));
        general("tr-hold-writes", out -> TransactionCommands.hold(out, TransactionCommands.holderOfWrites(77), 2_000));
        item("watch", "a", new ItemCommand().fetch().watch(3, 4));
    }

    private static void plain(String name, Command command) {
        COMMANDS.put(name, command::writeTo);
    }

    private static void general(String name, Consumer<ByteWriter> command) {
        COMMANDS.put(name, command);
    }

    private static void transaction(String name, long number, int[] participants, Consumer<ByteWriter> parts) {
        ByteWriter written = new ByteWriter();
        parts.accept(written);
        COMMANDS.put(
                "tr-" + name, out -> TransactionCommands.prepare(out, id(number), 1, 2_000, participants, written));
    }

    private static void waiter(String name, long number) {
        ByteWriter written = new ByteWriter();
        part("q").store(1, 0, bytes("v"), 0, 1).writeTo(written);
        COMMANDS.put(
                "tr-" + name,
                out -> TransactionCommands.prepare(out, id(number), 1, 2_000, TWO_PARTICIPANTS, 600 + number, written));
    }

    private static void run(String name, long number, Command... commands) {
        ByteWriter written = new ByteWriter();
        List.of(commands).forEach(command -> command.writeTo(written));
        COMMANDS.put(name, out -> TransactionCommands.run(out, id(number), 1, 2_000, TWO_PARTICIPANTS, written));
    }

    private static void about(String name, byte op, long number) {
        COMMANDS.put("tr-" + name, out -> TransactionCommands.about(out, op, id(number)));
    }

    private static TransactionId id(long number) {
        return new TransactionId(NODE, INCARNATION, number);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    private static void item(String name, String key, ItemCommand command) {
        general(name, out -> command.writeTo(out, bytes(key), 0, key.length()));
    }

    private static void value(String name, String key, ItemCommand command) {
        general(name, out -> command.writeTo(out, bytes(key), 0, key.length(), bytes("v"), 0, 1));
    }

    private static Part part(String key) {
        return new Part().begin(bytes(key), 0, key.length());
    }

    /**
     * Returns a change that stores an item with a given expiry, marks and CAS id. If plain commands take part in a
     * transaction, it stores their results in this way.
     */
    private static Part exact() {
        Items items = new Items(PARTITION, 1, START_MILLIS, 0, 0);
        Item item = items.itemAt(items.put(new ItemDraft()
                .begin(bytes("e"), 0, 1, START_MILLIS)
                .value(bytes("exact"), 0, 5)
                .clientFlags(3)
                .cas(4_000)
                .expiresAtMillis(START_MILLIS + 100_000)
                .attributes(ItemAttributes.STALE)));
        return item.storeExactlyBy(part("e"), item.expiresAtMillis(), item.cas());
    }

    @TestFactory
    Stream<DynamicTest> theEncodingOfCommandsNeverChanges() {
        return COMMANDS.entrySet().stream()
                .map(each -> DynamicTest.dynamicTest(each.getKey(), () -> {
                    ByteWriter out = new ByteWriter();
                    each.getValue().accept(out);
                    KeptBytes.assertKept("command " + each.getKey(), out.toByteArray());
                }));
    }

    /** Applies kept commands. Each command has an entry of its own, one second after the previous entry. */
    private static PartitionStore applied(List<String> names, ByteWriter results) {
        PartitionStore store = new PartitionStore(PARTITION);
        for (String name : names) {
            long index = store.appliedIndex() + 1;
            store.apply(index, entry(name, index), results);
        }
        return store;
    }

    private static byte[] entry(String name, long index) {
        byte[] command = KeptBytes.of("command " + name);
        int session = Op.isOfTransaction(command[0]) ? CommandBatch.TRANSACTION_CHANNELS + NODE : NODE;
        byte[] batch = Command.batch(session, INCARNATION, index, 1, out -> out.putBytes(command, 0, command.length));
        return Command.stamped(batch, START_MILLIS + 1_000 * index);
    }

    @Test
    void theEncodingOfEntriesNeverChanges() {
        KeptBytes.assertKept("entry", entry("set", 9));
        KeptBytes.assertKept("entry tick", CommandBatch.tick(START_MILLIS));
        byte[] withRules = entry("set", 9);
        CommandBatch.rules(withRules, (byte) 1);
        KeptBytes.assertKept("entry with rules 1", withRules);
    }

    @Test
    void theEncodingOfEvictionsNeverChanges() {
        byte[] set = CommandBatch.payload(entry("set", 9), START_MILLIS, 1 << 20, 1_000, 4_096);
        KeptBytes.assertKept("entry with free memory", set);
        PartitionStore store = new PartitionStore(PARTITION);
        store.cached().use(new CachePrefixes(List.of("a")), hash -> {});
        store.apply(1, set, new ByteWriter());
        Victims.Eviction victims =
                Victims.choose(List.of(store), _ -> START_MILLIS, 1, false, 100).get(PARTITION);
        KeptBytes.assertKept("entry with an eviction", victims.payload(START_MILLIS));
        store.apply(2, KeptBytes.of("entry with an eviction"), new ByteWriter());
        assertThat(store.itemCount()).isZero();
    }

    @Test
    void oldCommandsStillLeadToTheSameState() {
        requireState(OF_27D0EF0, "results", "store snapshot");
        requireState(OF_FABE4457, "results with runs", "store snapshot with a run");
        requireState(WITH_QUEUE, "results with a queue", "store snapshot 7");
        requireState(WITH_UPDATES, "results with updates", "store snapshot 7 with updates");
        requireState(
                List.of("set", "tr-prepare-with-start-time", "close", "add"),
                "results with a closure",
                "store snapshot 8");
    }

    @Test
    void aSnapshotWithoutOrderAndItsDigestNeverChange() {
        PartitionStore store = applied(OF_27D0EF0, new ByteWriter());
        KeptBytes.assertKept("store snapshot without order", Results.snapshot(store.beginCapture(true)));
        PartitionStore restored = Results.restore(PARTITION, KeptBytes.of("store snapshot without order"));
        assertThat(Results.snapshot(restored)).isEqualTo(KeptBytes.of("store snapshot"));
        ByteWriter digest = new ByteWriter();
        digest.putLong(restored.beginCapture(true).digest());
        KeptBytes.assertKept("digest 261", digest.toByteArray());
    }

    private static void requireState(List<String> commands, String results, String snapshot) {
        ByteWriter written = new ByteWriter();
        PartitionStore store = applied(commands, written);
        KeptBytes.assertKept(results, written.toByteArray());
        KeptBytes.assertKept(snapshot, Results.snapshot(store));
        assertThat(Results.restore(PARTITION, KeptBytes.of(snapshot)).digest()).isEqualTo(store.digest());
    }
}
