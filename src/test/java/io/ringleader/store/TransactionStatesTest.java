package io.ringleader.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TransactionStatesTest {
    @Tag("check")
    @Test
    void twoParticipantsAlwaysAgree() {
        assertThat(new TransactionStates(2, 2, 0).visitAll()).isGreaterThan(10_000);
    }

    @Tag("check")
    @Test
    void threeParticipantsAlwaysAgree() {
        assertThat(new TransactionStates(3, 1, 0).visitAll()).isGreaterThan(10_000);
    }

    @Tag("check")
    @Test
    void participantsAgreeEvenIfTheTransactionWaitsForLocks() {
        assertThat(new TransactionStates(2, 1, 0).visitAll(0b11))
                .isGreaterThan(new TransactionStates(2, 1, 0).visitAll());
    }

    @Tag("long")
    @Test
    void aTransactionRefusedByOneIsDoneNowhere() {
        assertThat(new TransactionStates(2, 2, 0b10).visitAll()).isGreaterThan(1_000);
        assertThat(new TransactionStates(3, 1, 0b10).visitAll()).isGreaterThan(1_000);
    }
}
