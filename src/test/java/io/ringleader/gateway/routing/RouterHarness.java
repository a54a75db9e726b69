package io.ringleader.gateway.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.ClientSide.Client;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.Result;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;

/** The router of node 1 of 3, with one client that has a key of partition 0. */
abstract class RouterHarness extends SessionHarness {
    @AfterEach
    void nothingIsLeftBehind() {
        side.world.runMillis(2 * ClientSide.COMMAND_TIMEOUT_MILLIS);
        side.asked.clear();
        assertThat(side.router.unfinished()).isEmpty();
    }

    Client set(String name) {
        return client.says("set " + name + " 0 0 1\r\n1\r\n");
    }

    /** Lets the client set its key, and returns the request that the router sends next. */
    Asked sendSet() {
        set(key);
        return side.next();
    }

    /** Lets this much time pass, and answers each attempt of the router at once. */
    void answerAttempts(long millis, Consumer<Asked> answer) {
        long end = side.world.wallMillis() + millis;
        while (side.world.wallMillis() < end) {
            side.world.runMillis(1);
            side.answerAll(answer);
        }
    }

    /** Lets another client wait for an old lock of partition 0, until such locks cause errors. */
    void watchAnOldLock() {
        Client watcher = side.client().says("get " + side.key(0, 99) + "\r\n");
        answerAttempts(ClientSide.COMMAND_TIMEOUT_MILLIS / 2 + 100, asked -> side.answer(asked, Result.LOCKED));
        assertThat(watcher.heard()).contains("a transaction that cannot end holds the key");
    }

    static boolean seemsLocked(ClientSide side, String name) {
        return side.router.status.wouldStepAside(0, true, Part.hashOf(name.getBytes(US_ASCII), 0, name.length()));
    }

    static long sequence(Asked asked) {
        return CommandBatch.sequence(asked.request().bytes(), 0);
    }

    Asked awaitNext() {
        assertThat(side.world.runUntil(() -> !side.asked.isEmpty(), 500)).isTrue();
        return side.next();
    }
}
