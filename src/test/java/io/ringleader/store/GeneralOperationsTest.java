package io.ringleader.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.ItemCommand;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultBits;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.execute.AccessHints;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests the operations of the meta commands and the binary protocol that {@link NaiveStore} does not cover. */
class GeneralOperationsTest {
    private static final byte[] KEY = {'k'};

    private final PartitionStore store = new PartitionStore(1);
    private final ResultReader result = new ResultReader();
    private long nowMillis = StoreDriver.START_MILLIS;
    private long sequence;

    private byte[] entry(Consumer<ByteWriter> command) {
        return Command.stamped(Command.batch(1, 1, ++sequence, 1, command), nowMillis);
    }

    private ResultReader apply(PartitionStore to, byte[] entry) {
        ByteWriter results = new ByteWriter();
        to.apply(to.appliedIndex() + 1, entry, results);
        result.reset(results.array(), 0, results.length()).next();
        return result;
    }

    private ResultReader write(ItemCommand command) {
        return apply(store, entry(w -> command.writeTo(w, KEY, 0, 1)));
    }

    private ResultReader store(ItemCommand command, String value) {
        byte[] bytes = value.getBytes(ISO_8859_1);
        return apply(store, entry(w -> command.writeTo(w, KEY, 0, 1, bytes, 0, bytes.length)));
    }

    private ResultReader read(ItemCommand command) {
        ByteWriter w = new ByteWriter();
        command.writeTo(w, KEY, 0, 1);
        ByteWriter results = new ByteWriter();
        store.read(nowMillis, w.toByteArray(), 1, results, 1000);
        result.reset(results.array(), 0, results.length()).next();
        return result;
    }

    private static ItemCommand set() {
        return new ItemCommand().store(Op.SET, 5);
    }

    @Test
    void aReadOfAStaleItemThatNobodyHasWonIsSentToTheLog() {
        store(set(), "value");
        write(new ItemCommand().remove().with(Options.STALE));
        ItemCommand winning = new ItemCommand().fetch().with(Options.WIN_STALE);
        assertThat(winning.isRead()).isTrue();
        long digest = store.digest();
        ItemCommand looking = new ItemCommand().fetch().with(Options.UNSEEN);
        assertThat(read(looking).has(ResultBits.STALE)).isTrue();
        nowMillis += 3_000;
        assertThat(read(winning).code()).isEqualTo(Result.NEEDS_LOG);
        assertThat(result.keyLength()).isEqualTo(1);
        assertThat(AccessHints.of(result)).isEqualTo(new AccessHints(false, 3));
        assertThat(read(looking).has(ResultBits.HIT_BEFORE)).isTrue();
        assertThat(read(winning).code()).isEqualTo(Result.NEEDS_LOG);
        assertThat(AccessHints.of(result)).isEqualTo(new AccessHints(true, 0));
        assertThat(store.digest()).isEqualTo(digest);
        assertThat(write(winning).has(ResultBits.WON)).isTrue();
        assertThat(read(winning).code()).isEqualTo(Result.ITEM);
        assertThat(result.has(ResultBits.WON)).isFalse();
        assertThat(result.has(ResultBits.TAKEN)).isTrue();
    }

    @Test
    void accessesAreNoPartOfTheState() {
        PartitionStore replica = new PartitionStore(1);
        byte[] value = {'v'};
        byte[] set = entry(w -> set().writeTo(w, KEY, 0, 1, value, 0, 1));
        apply(store, set);
        apply(replica, set);
        nowMillis += 9000;
        assertThat(read(new ItemCommand().fetch().with(Options.UNSEEN)).has(ResultBits.HIT_BEFORE))
                .isFalse();
        assertThat(result.idleSeconds()).isEqualTo(9);
        read(new ItemCommand().fetch());
        nowMillis += 3000;
        byte[] touch = entry(w -> new ItemCommand().fetch().touch(100).writeTo(w, KEY, 0, 1));
        assertThat(apply(store, touch).has(ResultBits.HIT_BEFORE)).isTrue();
        assertThat(result.idleSeconds()).isEqualTo(3);
        assertThat(apply(replica, touch).has(ResultBits.HIT_BEFORE)).isFalse();
        assertThat(result.idleSeconds()).isEqualTo(12);
        assertThat(Results.snapshot(replica)).isEqualTo(Results.snapshot(store));
        assertThat(apply(store, touch).has(ResultBits.HIT_BEFORE))
                .as("a repeat")
                .isFalse();
        assertThat(result.idleSeconds()).isZero();
        assertThat(result.ttlSeconds()).isEqualTo(100);
    }

    @Test
    void contradictoryOptionsAreRefused() {
        ByteWriter w = new ByteWriter();
        ItemCommand wrong = new ItemCommand().remove().with(Options.SUBTRACT);
        assertThatThrownBy(() -> wrong.writeTo(w, KEY, 0, 1)).hasMessage("The options 1000 are not all for REMOVE.");
        assertThatThrownBy(() -> set().writeTo(w, KEY, 0, 1)).hasMessage("A store is written with its value.");
        assertThatThrownBy(() -> new ItemCommand().fetch().writeTo(w, KEY, 0, 1, KEY, 0, 1))
                .hasMessage("A FETCH has no value.");
        assertThatThrownBy(() -> new ItemCommand().store(Op.GET, 0)).hasMessage("GET is not a way to store a value.");
        byte[] unknown = {16, 1, 'k', 0x10, 0};
        assertThatThrownBy(() -> new CommandReader().reset(unknown, 0, 5).next())
                .hasMessage("The command REMOVE with its key at offset 2 has options that are not for it: 1000.");
        byte[] mode = {15, 1, 'k', 0, 0, 1};
        assertThatThrownBy(() -> new CommandReader().reset(mode, 0, 6).next())
                .hasMessage("The command STORE with its key at offset 2 has an illegal mode of 1.");
        ItemCommand touch = new ItemCommand().fetch().touch(1);
        assertThatThrownBy(() -> read(touch)).hasMessage("A read contains a FETCH, which has to go through the log.");
    }
}
