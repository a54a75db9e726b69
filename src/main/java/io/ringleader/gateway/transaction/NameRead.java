package io.ringleader.gateway.transaction;

import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.gateway.routing.Router;
import io.ringleader.memcached.Failure;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Encodable;
import io.ringleader.store.command.ItemCommand;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;
import java.util.function.Consumer;

/** A linearizable read of a transaction's name. It waits for locks like any read, and fetches no value. */
final class NameRead implements Encodable, ResultHandler {
    private static final long COMMAND_BYTES = 16;

    private final byte[] name;
    private final Consumer<Boolean> then;

    private NameRead(byte[] name, Consumer<Boolean> then) {
        this.name = name;
        this.then = then;
    }

    /** @param then gets true if the name is unused; false if it is used, or if the read has failed */
    static void begin(Router router, TransactionPlan plan, Consumer<Boolean> then) {
        NameRead read = new NameRead(plan.name(), then);
        router.ask(plan.nameIn(), false, read, COMMAND_BYTES + read.name.length, 0, read, 0);
    }

    @Override
    public void encode(ByteWriter out) {
        new ItemCommand().fetch().with(Options.UNSEEN).writeTo(out, name, 0, name.length);
    }

    @Override
    public long keyHash() {
        return Part.hashOf(name, 0, name.length);
    }

    @Override
    public void onResult(boolean write, long slot, byte[] results, int offset, int end) {
        then.accept(ResultReader.first(results, offset, end).code() == Result.MISS);
    }

    @Override
    public void onFailure(boolean write, long slot, Failure failure) {
        then.accept(false);
    }
}
