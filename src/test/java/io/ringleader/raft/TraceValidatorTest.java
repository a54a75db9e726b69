package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.script.MessageText;
import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.Settings;
import io.ringleader.lab.spec.SpecViolation;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The validator finds steps that the specification does not allow, and its message says what is wrong. */
class TraceValidatorTest {
    private final RaftCluster cluster = RaftCluster.threeLedBy(1);

    private Raft raft(HardState hardState, Entry... entries) {
        PersistentState stored = new PersistentState(
                1, hardState, SnapshotPoint.NONE, cluster.node(1).disk.created().configuration(), List.of(entries));
        return new Raft(stored, new Settings().config(), new Random(1), 0, cluster.validator);
    }

    @Test
    void aVoteThatIsLostInARestartIsFound() {
        cluster.crash(1);

        assertThatThrownBy(() -> raft(new HardState(1, HardState.NOBODY), noop(1, 1)))
                .isInstanceOf(SpecViolation.class)
                .hasMessageContaining("Server 1 came up with term 1, vote 0")
                .hasMessageContaining("which a crash cannot have left");
    }

    @Test
    void anEntryThatIsLostInARestartIsFound() {
        cluster.crash(1);

        assertThatThrownBy(() -> raft(new HardState(1, 1))).hasMessageContaining("which a crash cannot have left");
    }

    @Test
    void aMessageThatWasNeverSentIsFound() {

        assertThatThrownBy(() -> cluster.deliver(MessageText.parse("1>2 TimeoutNow t1")))
                .isInstanceOf(SpecViolation.class)
                .hasMessageContaining("Server 2 was given TimeoutNow[from=1, to=2, term=1], which was never sent");
    }

    @Test
    void anAcknowledgementBeforeItsWriteIsFound() {
        cluster.node(2).diskIsAutomatic(false);
        cluster.propose(1, "a");
        cluster.settle();

        assertThatThrownBy(() -> cluster.deliver(MessageText.parse("2>1 AppendReply t1 match 2")))
                .hasMessageContaining("promises what is not durable yet")
                .hasMessageContaining("1 writes waiting");
    }

    @Test
    void aWriteThatWasNeverRequestedIsFound() {
        cluster.node(1).diskIsAutomatic(false);
        cluster.propose(1, "a");

        assertThatThrownBy(() -> cluster.node(1).raft().persisted(List.of(new HardState(7, 2))))
                .hasMessageContaining("which is not what its disk was to write next");
    }

    @Test
    void aReplicaThatReturnsAfterItsDeletionIsFound() {
        cluster.node(1).raft().persisted(List.of(new Deleted()));

        assertThatThrownBy(() -> raft(new HardState(1, 1), noop(1, 1))).hasMessageContaining("after it was deleted");
    }

    @Test
    void aReplicaWithTheIdOfAnotherIsFound() {
        cluster.destroy(3);

        assertThatThrownBy(() -> cluster.create(3)).hasMessageContaining("which a crash cannot have left");
    }

    private static Entry noop(long index, long term) {
        return new Entry(index, term, EntryType.NOOP, new byte[0]);
    }
}
