package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.raft.Message.AppendEntries;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** An owner that makes a mistake gets a sentence that says what to do, and the replica stays as it was. */
class ContractTest {
    private static final Entry ON_DISK = Entry.onDisk(3, 1, EntryType.COMMANDS, 10);
    private static final AppendEntries WITHOUT_PAYLOAD = new AppendEntries(2, 1, 1, 2, 1, List.of(ON_DISK), 1);

    private final Raft raft = followerWithOneOfTwoEntriesCommitted();

    private static Raft followerWithOneOfTwoEntriesCommitted() {
        Created created = Created.voter(1, List.of(1L, 2L, 3L));
        Raft raft = new Raft(PersistentState.of(created), RaftConfig.defaults(), new Random(1), 0);
        List<Entry> entries = List.of(
                new Entry(1, 1, EntryType.COMMANDS, new byte[1]), new Entry(2, 1, EntryType.COMMANDS, new byte[1]));
        raft.receive(new AppendEntries(2, 1, 1, 0, 0, entries, 1), 0);
        return raft;
    }

    @Test
    void aPayloadOnDiskCannotBeApplied() {
        assertThatThrownBy(ON_DISK::payload).hasMessageContaining("Use RaftConfig.defaults()");
    }

    @Test
    void aPayloadOnDiskCannotBeEncoded() {
        assertThatThrownBy(() -> MessageCodec.encode(WITHOUT_PAYLOAD))
                .hasMessageContaining("read the entry from your log");
    }

    @Test
    void aPayloadOnDiskCannotBeReceived() {
        assertThatThrownBy(() -> raft.receive(WITHOUT_PAYLOAD, 0)).hasMessageContaining("read the entry from your log");
        assertThat(raft.lastIndex()).isEqualTo(2);
    }

    @Test
    void anEntryMustBeInTheLog() {
        raft.snapshotTaken(1, 0);

        assertThatThrownBy(() -> raft.entry(1)).hasMessageContaining("the entries after 1 and up to 2");
        assertThatThrownBy(() -> raft.entry(3)).hasMessageContaining("from lastApplied() + 1 to commitIndex()");
    }

    @Test
    void aSnapshotMustBeCommitted() {
        assertThatThrownBy(() -> raft.snapshotTaken(2, 0)).hasMessageContaining("Take the snapshot at lastApplied()");
        assertThat(raft.snapshot()).isEqualTo(SnapshotPoint.NONE);
    }

    @Test
    void aConfigurationBeforeTheSnapshotIsNotKnown() {
        raft.snapshotTaken(1, 0);

        assertThatThrownBy(() -> raft.configurationAt(0)).hasMessageContaining("Ask for the index of the snapshot");
    }

    @Test
    void theFirstVotersHaveDifferentIdsAndIncludeTheReplica() {
        assertThatThrownBy(() -> Created.voter(1, List.of(0L, 1L, 2L))).hasMessageContaining("count from 1");
        assertThatThrownBy(() -> Created.voter(1, List.of(1L, 2L, 2L))).hasMessageContaining("an id of its own");
        assertThatThrownBy(() -> Created.voter(1, List.of(2L, 3L))).hasMessageContaining("Name it too");
    }

    @Test
    void eachNamedSettingSetsItsComponent() {
        RaftConfig config = RaftConfig.builder()
                .electionTimeout(Duration.ofNanos(20), Duration.ofNanos(30))
                .heartbeat(Duration.ofNanos(1))
                .maxAppendBytes(4)
                .maxInflightMessages(5)
                .maxInflightBytes(6)
                .maxUncommittedBytes(7)
                .logMemoryBytes(8)
                .lease(Duration.ofNanos(9))
                .build();

        assertThat(config).isEqualTo(new RaftConfig(1, 20, 30, 4, 5, 6, 7, 8, 9));
    }
}
