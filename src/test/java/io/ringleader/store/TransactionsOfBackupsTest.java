package io.ringleader.store;

import static io.ringleader.store.Participant.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.Op;
import org.junit.jupiter.api.Test;

/**
 * Checks that a backup never contains only a part of a transaction. In a running cluster, a hold prevents new
 * transactions during the backup. In a stopped cluster, the last votes decide the open transactions.
 */
class TransactionsOfBackupsTest {
    private static final int BACKUP = 77;
    private static final int OTHER = 78;

    private final Participant here = new Participant(7);
    private final Participant there = new Participant(8);

    // ---- holds

    @Test
    void noTransactionBeginsDuringAHold() {
        assertThat(here.hold(BACKUP, 1_000)).isEqualTo("YES");
        assertThat(here.prepare(1, set("k", "1"))).isEqualTo("BUSY");
        assertThat(here.plain(Command.set("k", "2"))).containsExactly("STORED");
        assertThat(here.hold(BACKUP, 0)).isEqualTo("YES");
        assertThat(here.prepare(2, set("k", "3"))).isEqualTo("YES");
    }

    @Test
    void aHoldIsNotGrantedBeforeAllThatIsPreparedHasEnded() {
        here.prepare(1, set("k", "1"));
        assertThat(here.hold(BACKUP, 1_000)).isEqualTo("BUSY");
        assertThat(here.prepare(2, set("other", "1"))).isEqualTo("BUSY");
        here.tell(Op.COMMIT, 1);
        assertThat(here.hold(BACKUP, 1_000)).isEqualTo("YES");
    }

    @Test
    void theEndOfAHoldTellsWhetherItLasted() {
        here.hold(BACKUP, 1_000);
        here.advanceMillis(1_000);
        assertThat(here.prepare(1, set("k", "1"))).isEqualTo("YES");
        assertThat(here.hold(BACKUP, 0)).isEqualTo("NOTHING");
    }

    @Test
    void aHoldOfAnotherBackupDoesNotCount() {
        here.hold(BACKUP, 1_000);
        here.hold(OTHER, 5_000);
        assertThat(here.hold(OTHER, 0)).isEqualTo("YES");
        assertThat(here.prepare(1, set("k", "1"))).isEqualTo("BUSY");
        assertThat(here.hold(BACKUP, 0)).isEqualTo("YES");
    }

    @Test
    void aCaptureKnowsTheBackupThatHoldsIt() {
        assertThat(here.store.beginCapture().isHeldBy(BACKUP)).isFalse();
        here.prepare(1, set("k", "1"));
        here.tell(Op.COMMIT, 1);
        here.hold(BACKUP, 1_000);
        here.restored();
        assertThat(here.store.beginCapture().isHeldBy(BACKUP)).isTrue();
        assertThat(here.store.beginCapture().isHeldBy(OTHER)).isFalse();
        here.hold(BACKUP, 0);
        assertThat(here.store.beginCapture().isHeldBy(BACKUP)).isFalse();
    }

    @Test
    void aCaptureIsNotHeldWhileATransactionIsPrepared() {
        here.prepare(1, set("k", "1"));
        here.hold(BACKUP, 1_000);
        assertThat(here.store.beginCapture().isHeldBy(BACKUP)).isFalse();
        here.tell(Op.COMMIT, 1);
        assertThat(here.store.beginCapture().isHeldBy(BACKUP)).isTrue();
    }

    // ---- cas ids

    @Test
    void casIdsAreNeverLowered() {
        here.raiseCas(1_000);
        here.plain(Command.set("k", "1"));
        assertThat(here.cas("k")).isEqualTo(1_001);
        here.raiseCas(500);
        here.restored();
        here.plain(Command.set("k", "2"));
        assertThat(here.cas("k")).isEqualTo(1_002);
    }

    // ---- last votes

    private void decide() {
        LastVotes votes = new LastVotes();
        votes.add(here.store);
        votes.add(there.store);
        votes.decide(here.store);
        votes.decide(there.store);
    }

    private void requireBoth(String expected) {
        assertThat(here.read("k")).containsExactly(expected);
        assertThat(there.read("k")).containsExactly(expected);
    }

    @Test
    void aTransactionThatAllAgreedToTakesEffect() {
        here.prepare(1, set("k", "1"));
        there.prepare(1, set("k", "1"));
        decide();
        requireBoth("1");
    }

    @Test
    void aTransactionCommittedOnceTakesEffectEverywhere() {
        here.prepare(1, set("k", "1"));
        there.prepare(1, set("k", "1"));
        there.tell(Op.COMMIT, 1);
        decide();
        requireBoth("1");
    }

    @Test
    void aTransactionUnknownToOneHasNoEffect() {
        there.prepare(1, set("k", "1"));
        decide();
        requireBoth("MISS");
    }

    @Test
    void aTransactionRefusedByOneHasNoEffect() {
        here.tell(Op.SETTLE, 1);
        there.prepare(1, set("k", "1"));
        decide();
        requireBoth("MISS");
    }
}
