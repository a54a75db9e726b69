package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how an owner stores the records of a replica, and restarts the replica from them. */
class LogRecordsTest {
    private static final Created CREATED = Created.voter(1, List.of(1L));
    private static final HardState TERM_3 = new HardState(3, 1);
    private static final Configuration LATER_VOTERS = new Configuration(1, List.of(1L, 2L));

    private static final List<Durable> ALL_KINDS =
            List.of(CREATED, TERM_3, entry(1, 2), new SnapshotPoint(1, 2), new Deleted());
    /** Owners have these bytes on their disks, so they must never change. */
    private static final byte[] BYTES = HexFormat.of().parseHex("""
                    04 0000000000000001 00000012 0000000000000000 01 0000000000000001 00
                    01 0000000000000003 0000000000000001
                    02 0000000000000001 0000000000000002 02 00000002 0102
                    03 0000000000000001 0000000000000002
                    05""".replaceAll("\\s", ""));

    private static Entry entry(int index, int term) {
        return new Entry(index, term, EntryType.COMMANDS, new byte[] {(byte) index, (byte) term});
    }

    /** Also checks that the compacted records have the same meaning. */
    private static PersistentState recover(Durable... records) {
        PersistentState state = PersistentState.recover(List.of(records), snapshot -> LATER_VOTERS);
        assertThat(PersistentState.recover(LogRecords.compact(List.of(records)), snapshot -> LATER_VOTERS))
                .isEqualTo(state);
        return state;
    }

    @Test
    void theBytesOfRecordsNeverChange() {
        assertThat(LogRecords.encode(ALL_KINDS)).isEqualTo(BYTES);
        assertThat(LogRecords.decode(BYTES)).isEqualTo(ALL_KINDS);
    }

    @Test
    void anIncompleteRecordIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LogRecords.decode(Arrays.copyOf(BYTES, BYTES.length - 2)))
                .withMessage("The bytes end in the middle of record 4.");
    }

    @Test
    void aNewReplicaHasItsFirstVoters() {
        assertThat(recover(CREATED)).isEqualTo(PersistentState.of(CREATED));
    }

    @Test
    void anEntryReplacesAllEntriesFromItsIndexOn() {
        PersistentState state = recover(CREATED, TERM_3, entry(1, 1), entry(2, 1), entry(3, 1), entry(2, 2));

        assertThat(state.entries()).containsExactly(entry(1, 1), entry(2, 2));
    }

    @Test
    void aSnapshotKeepsTheEntriesThatFollowItAndBringsItsVoters() {
        SnapshotPoint snapshot = new SnapshotPoint(2, 1);

        assertThat(recover(CREATED, TERM_3, entry(1, 1), entry(2, 1), entry(3, 1), snapshot, entry(4, 3)))
                .isEqualTo(new PersistentState(1, TERM_3, snapshot, LATER_VOTERS, List.of(entry(3, 1), entry(4, 3))));
    }

    @Test
    void aSnapshotOfAnotherTermReplacesTheWholeLog() {
        PersistentState state =
                recover(CREATED, TERM_3, entry(1, 1), entry(2, 1), entry(3, 1), new SnapshotPoint(2, 2));

        assertThat(state.entries()).isEmpty();
    }

    @Test
    void theLogContinuesAfterASnapshotBeyondItsEnd() {
        PersistentState state = recover(CREATED, TERM_3, entry(1, 1), new SnapshotPoint(8, 2), entry(9, 3));

        assertThat(state.entries()).containsExactly(entry(9, 3));
    }

    @Test
    void aLogWithoutCreatedIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> recover()).withMessageContaining("write Created.voter");
    }

    @Test
    void aLogWithAGapIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> recover(CREATED, TERM_3, entry(1, 1), entry(3, 1)))
                .withMessageContaining("every record of Effects.durables()");
    }

    @Test
    void aLogWithoutItsTermIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> recover(CREATED, entry(1, 1)))
                .withMessageContaining("cannot follow a log with the term 0");
    }

    @Test
    void aDeletedReplicaCannotRestart() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> recover(CREATED, new Deleted()))
                .withMessageContaining("create a learner with a new id");
    }

    @Test
    void aSnapshotWithoutVotersIsRejected() {
        List<Durable> records = List.of(CREATED, TERM_3, new SnapshotPoint(8, 2));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> PersistentState.recover(records, snapshot -> Configuration.NONE))
                .withMessageContaining("Save Raft.configurationAt(index)");
    }
}
