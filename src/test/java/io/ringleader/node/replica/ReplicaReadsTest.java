package io.ringleader.node.replica;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.Leases;
import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult;
import io.ringleader.node.persist.SnapshotKeeper;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Message;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.DiskWork;
import io.ringleader.store.Command;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.command.ByteWriter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Node 1 follows node 2 in term 5, and holds a read lease. */
class ReplicaReadsTest extends RaftHostHarness {
    private static final long LEASE_NANOS = 200 * MILLI;

    private static byte[] set(long sequence, String value) {
        return Command.stamped(Command.batch(2, 1, sequence, List.of(Command.set(KEY, value))), 1);
    }

    private void append(long index, byte[] payload, long leaderCommit) {
        Entry entry = new Entry(index, 5, EntryType.COMMANDS, payload);
        deliver(new Message.AppendEntries(2, 1, 5, index - 1, index == 1 ? 0 : 5, List.of(entry), leaderCommit));
    }

    /** A read makes node 1 ask for the lease. */
    private void acquireLease() {
        onLoop(() -> {
            host.reads().use(new Leases(0, LEASE_NANOS, 0, LEASE_NANOS));
            host.reads().leasesOf(group).onReads(world.monotonicNanos());
            host.reads().onLeaseNote(PARTITION, new LeaseNote(1, world.monotonicNanos(), new SnapshotPoint(1, 5)));
        });
        assertThat(host.reads().holdsLease(PARTITION)).isTrue();
    }

    /** Lets the raft loop learn that the snapshot is loaded, and handle the read in the same burst. */
    private void loadSnapshotRightBefore(BatchRequest read, PartitionStore loaded) {
        chunkResult = Optional.of(
                new SnapshotKeeper.Received(100, Optional.of(new SnapshotKeeper.Loaded(100, VOTERS, loaded))));
        snapshotLoop.hold();
        deliver(new Message.InstallSnapshot(
                2, 1, 5, new SnapshotPoint(loaded.appliedIndex(), 5), 0, new byte[100], true));
        snapshotLoop.execute(() -> loop.execute(() -> host.onRequest(read)));
        release(snapshotLoop);
    }

    /** The snapshot has removed entry 2 from the log, but the store gets the snapshot only at the end of the burst. */
    @Test
    void aReadByALeaseDoesNotMissAWriteThatASnapshotHasJustReplaced() {
        append(1, set(1, "old"), 1);
        acquireLease();
        append(2, set(2, "new"), 1);
        PartitionStore loaded = new PartitionStore(PARTITION);
        loaded.apply(1, set(1, "old"), new ByteWriter());
        loaded.apply(2, set(2, "new"), new ByteWriter());

        loadSnapshotRightBefore(read(), loaded);

        assertThat(responses).as("the read waits for a read index").isEmpty();
        deliver(new Message.ReadIndexReply(
                2, 1, 5, sent(Message.ReadIndex.class).get(0).ask(), 2));
        assertThat(responses)
                .singleElement()
                .satisfies(response ->
                        assertThat(new String(response.results(), ISO_8859_1)).contains("new"));
    }

    /** The replica has applied entry 1, and drops its items for the snapshot at 2. The file cannot be opened yet. */
    private void dropItems() {
        append(1, set(1, "old"), 1);
        acquireLease();
        chunkResult = Optional.of(SnapshotKeeper.Received.NEEDS_ROOM);
        deliver(new Message.InstallSnapshot(2, 1, 5, new SnapshotPoint(2, 5), 0, new byte[100], true));
        world.runMillis(5);
        assertThat(store.shows(PARTITION)).isFalse();
    }

    @Test
    void aReplicaThatHasDroppedItsItemsAnswersNoRead() {
        dropItems();
        onLoop(() -> host.onRequest(read()));
        deliver(new Message.ReadIndexReply(
                2, 1, 5, sent(Message.ReadIndex.class).get(0).ask(), 1));
        assertThat(responses).extracting(BatchResult::status).containsExactly(BatchResult.Status.NOT_LEADER);
    }

    @Test
    void aReplicaThatGetsTheEntriesWhileItLoadsContinuesAfterTheSnapshot() {
        dropItems();
        append(2, set(2, "new"), 2);
        append(3, set(3, "newest"), 3);
        PartitionStore loaded = new PartitionStore(PARTITION);
        loaded.apply(1, set(1, "old"), new ByteWriter());
        loaded.apply(2, set(2, "new"), new ByteWriter());
        loadResult = Optional.of(
                new SnapshotKeeper.Received(0, Optional.of(new SnapshotKeeper.Loaded(100, VOTERS, loaded))));
        world.runMillis(2 * DiskWork.AGAIN_NANOS / MILLI);
        assertThat(store.appliedIndex(PARTITION)).isEqualTo(3);
    }
}
