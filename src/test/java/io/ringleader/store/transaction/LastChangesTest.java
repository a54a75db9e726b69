package io.ringleader.store.transaction;

import static io.ringleader.store.Participant.part;
import static io.ringleader.store.Participant.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.Command;
import io.ringleader.store.Participant;
import io.ringleader.store.command.Op;
import org.junit.jupiter.api.Test;

/**
 * Tests the index that a read reports for the last change of a key by a transaction. If this index were too low, a get
 * of several keys could show a part of a transaction. In the simulator, {@code WholeTransactions} checks such gets.
 */
class LastChangesTest {
    private final Participant here = new Participant();

    private long lastChangeOf(String key) {
        assertThat(here.read(key)).doesNotContain("WAITS");
        return here.lastServed.changes()[0];
    }

    @Test
    void aKeyChangesInTheEntryThatCommits() {
        here.plain(Command.set("removed", "v"));
        here.prepare(1, set("stored", "v"), part("removed").remove());
        here.tell(Op.COMMIT, 1);
        here.alone(2, set("alone", "v"));

        assertThat(lastChangeOf("stored")).isEqualTo(3);
        assertThat(lastChangeOf("removed")).isEqualTo(3);
        assertThat(lastChangeOf("alone")).isEqualTo(4);
    }

    @Test
    void plainCommandsAndAbortedTransactionsDoNotCount() {
        here.alone(1, set("k", "v"));
        here.plain(Command.append("k", "w"));
        here.prepare(2, set("k", "x"));
        here.tell(Op.ABORT, 2);

        assertThat(lastChangeOf("k")).isEqualTo(1);
    }

    /** A snapshot does not say when its keys were changed. So any of them may have changed in its last entry. */
    @Test
    void aRestoredReplicaReportsTheIndexOfItsSnapshot() {
        here.alone(1, set("k", "v"));
        here.plain();

        here.restored();

        assertThat(lastChangeOf("k")).isEqualTo(2);
        here.alone(2, set("other", "v"));
        assertThat(lastChangeOf("k")).isEqualTo(2);
    }
}
