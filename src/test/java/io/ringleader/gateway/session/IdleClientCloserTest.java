package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Client;
import io.ringleader.store.command.Result;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class IdleClientCloserTest {
    private final ClientSide side = new ClientSide();

    IdleClientCloserTest() {
        new IdleClientCloser(side.services, 1_000).start();
    }

    @Test
    void anIdleClientIsDisconnected() {
        Client silent = side.client();
        Client talking = side.client();
        Client halfACommand = side.client().says("set a 0 0 10\r\nabc");
        for (int i = 0; i < 10; i++) {
            assertThat(silent.closing).as("after " + i * 100 + " ms").isFalse();
            side.world.runMillis(100);
            talking.says("version\r\n");
        }
        assertThat(silent.closing).isTrue();
        assertThat(halfACommand.closing).isTrue();
        assertThat(talking.closing).isFalse();
        assertThat(idleKicks()).isEqualTo(2);
    }

    @Test
    void aClientThatDoesNotCloseItsEndIsCountedOnce() {
        Client silent = side.client();
        side.world.runMillis(1_900);
        assertThat(silent.closing).isTrue();
        assertThat(idleKicks()).isEqualTo(1);
    }

    @Test
    void aClientWhoseCommandWaitsForRoomIsNotIdle() {
        ClientSide.exhaust(side.services.memory().commands);
        Client waiting = side.client().says("get" + " key".repeat(200) + "\r\n");
        side.world.runMillis(2_000);
        assertThat(side.asked).isEmpty();
        assertThat(waiting.closing).isFalse();
    }

    private long idleKicks() {
        Map<String, Long> stats = new TreeMap<>();
        side.stats.report(stats::put);
        return stats.get("idle_kicks");
    }

    @Test
    void aClientThatWaitsForAnAnswerIsNotIdle() {
        Client watching = side.client().says("watch\r\n");
        Client waiting = side.client().says("get " + side.key(0, 0) + "\r\n");
        side.world.runMillis(2_000);
        // The router accepts only the last of several attempts.
        side.answerAll(asked -> side.answer(asked, Result.MISS));
        assertThat(waiting.heard()).isEqualTo("END\r\n");
        side.world.runMillis(800);
        assertThat(waiting.closing).isFalse();
        side.world.runMillis(400);
        assertThat(waiting.closing).isTrue();
        assertThat(watching.closing).isFalse();
    }
}
