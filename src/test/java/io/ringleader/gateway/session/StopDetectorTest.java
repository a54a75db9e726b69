package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Client;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StopDetectorTest {
    private final ClientSide side = new ClientSide();
    private final String command = "set " + side.key(0, 0) + " 0 0 3\r\nold\r\n";

    StopDetectorTest() {
        ClientServices services = side.services;
        services.stops().start(services.sessions());
        side.world.standStillMillis(ClientSide.COMMAND_TIMEOUT_MILLIS + 1_000);
        side.settle(); // the process continues, and notices that it was stopped
    }

    /** The connection and the command arrived while the process was stopped. The kernel has kept both until now. */
    @Test
    void aCommandOnAConnectionMadeDuringAStopIsIgnored() {
        Client client = side.client().says(command);
        assertThat(client.closing).isTrue();
        assertThat(side.asked).isEmpty();
    }

    @Test
    void aSecondAfterAStopNewClientsAreServed() {
        side.world.runMillis(1_000);
        Client client = side.client().says(command);
        assertThat(client.closing).isFalse();
        assertThat(side.asked).isNotEmpty();
    }

    /**
     * The node has read all commands before the stop. The {@code incr} waits for the batch of another client, and the
     * later commands wait for the {@code incr}.
     */
    @ParameterizedTest
    @ValueSource(strings = {"%s", "begin\r\n%scommit\r\n"})
    void commandsThatWaitedDuringAStopHaveNoEffect(String later) {
        side.world.runMillis(1_000);
        side.sendLargeBatch("delete");
        String set = "set " + side.key(1, 0) + " 0 0 3\r\nold\r\n";
        Client client = side.client().says("incr " + side.key(0, 1) + " 1\r\n" + later.formatted(set));
        assertThat(side.asked).isEmpty();
        side.world.standStillMillis(ClientSide.COMMAND_TIMEOUT_MILLIS + 1_000);
        side.world.runMillis(500);
        assertThat(side.asked).isEmpty();
        assertThat(client.closing).isTrue();
    }
}
