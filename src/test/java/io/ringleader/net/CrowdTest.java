package io.ringleader.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class CrowdTest {
    private final Crowd crowd = new Crowd();

    /** In each turn, the next of these connections has input. */
    private void takeTurns(int connections) {
        long[] counted = new long[connections];
        Arrays.fill(counted, -1);
        for (int turn = 0; turn < 200; turn++) {
            crowd.onTurn();
            counted[turn % connections] = crowd.count(counted[turn % connections]);
        }
    }

    @Test
    void aFewBusyConnectionsAreNoCrowd() {
        takeTurns(5);
        assertThat(crowd.isThere()).isFalse();
    }

    @Test
    void aCrowdLastsWhileManyConnectionsAreBusy() {
        takeTurns(20);
        assertThat(crowd.isThere()).isTrue();
        takeTurns(1);
        assertThat(crowd.isThere()).isFalse();
    }
}
