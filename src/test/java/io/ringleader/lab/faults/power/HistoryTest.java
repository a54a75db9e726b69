package io.ringleader.lab.faults.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.faults.power.History.Allowed;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private static final Map<String, String> AFTER_SET = Map.of("a", "1");
    private static final Map<String, String> AFTER_TRANSACTION = Map.of("a", "2", "b", "2");

    private final History history = new History(Allowed.EMPTY);

    @BeforeEach
    void sendASetAndATransaction() {
        history.add(100, new Allowed(Map.of(), AFTER_SET));
        history.add(200, new Allowed(AFTER_SET, AFTER_TRANSACTION));
    }

    @Test
    void aCommandInFlightMayBeLostOrKept() {
        assertThat(history.at(199).violation(Map.of())).isEmpty();
        assertThat(history.at(199).violation(AFTER_SET)).isEmpty();
    }

    @Test
    void anAcknowledgedWriteMustNotBeLost() {
        assertThat(history.at(200).violation(Map.of()))
                .contains("The key a is absent, but after the last acknowledged command it was \"1\" (length 1).");
    }

    @Test
    void halfATransactionIsAViolation() {
        assertThat(history.at(200).violation(Map.of("a", "1", "b", "2"))).isPresent();
    }
}
