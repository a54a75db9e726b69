package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.raft.Created;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.store.PartitionStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how committed entries reach the store of node 1, which leads a partition. */
class ApplyQueueTest extends RaftHostHarness {
    /** About five times the size of the entries that may be on their way to the store. */
    private static final int WRITES = 50;

    private static final int VALUE_BYTES = 300;
    private static final long UNDER_WAY_MAX_BYTES = 5 * READ_MAX_BYTES;

    @BeforeEach
    void lead() {
        becomeLeader();
        assertThat(group.proposals.knowsTime()).isTrue();
    }

    private List<BatchRequest> writeAndCommit() {
        List<BatchRequest> writes = new ArrayList<>();
        for (int i = 0; i < WRITES; i++) {
            writes.add(ask(write(VALUE_BYTES)));
            acknowledge();
        }
        return writes;
    }

    @Test
    void aSlowStoreGetsOnlyAFewEntriesAndTheOthersStayInTheLog() {
        long before = group.raft.lastApplied();
        storeLoop.hold();
        List<BatchRequest> writes = writeAndCommit();
        assertThat((group.raft.lastApplied() - before) * VALUE_BYTES)
                .as("what the store has received")
                .isBetween(UNDER_WAY_MAX_BYTES / 4, UNDER_WAY_MAX_BYTES);

        storeLoop.release();
        world.runMillis(10);

        assertThat(writes).allMatch(write -> statusOf(write) == Status.OK);
        assertThat(group.raft.lastApplied()).isEqualTo(group.raft.commitIndex());
    }

    @Test
    void aReadIsRefusedWhileTheStoreHasNotReceivedEarlierWrites() {
        storeLoop.hold();
        writeAndCommit();
        BatchRequest read = ask(read());
        confirmReads();
        assertThat(statusOf(read)).isEqualTo(Status.BUSY);
    }

    @Test
    void aReplicaThatIsDeletedWhileItsStoreIsBehindMakesRoomForOthers() {
        storeLoop.hold();
        writeAndCommit();
        deliver("2>1 Removed t9 as of 200@8");
        assertThat(host.groups()).isEmpty();
        storeLoop.release();
        world.runMillis(10);
        assertThat(host.uncommitted().usedBytes()).isZero();

        sent.clear();
        group = addGroup(preferring1(1));
        becomeLeader();
        assertThat(writeAndCommit()).allMatch(write -> statusOf(write) == Status.OK);
    }

    @Test
    void aPieceReleasesItsMemoryIfItsReplicaIsDeletedDuringTheRead() {
        Budget unapplied = host.budgets().stream()
                .filter(budget -> budget.size().name().equals("unapplied"))
                .findFirst()
                .orElseThrow();
        group = addGroupWithAnEntryOnDisk(preferring1(1));
        snapshotLoop.hold(); // this loop also reads the log
        deliver("2>1 Heartbeat t1 commit 1 round 0");
        assertThat(unapplied.usedBytes()).isPositive();

        deliver("2>1 Removed t9 as of 200@8");
        release(snapshotLoop);

        assertThat(unapplied.usedBytes()).isZero();
    }

    private PartitionGroup addGroupWithAnEntryOnDisk(int partition) {
        HardState term = new HardState(1, HardState.NOBODY);
        Entry entry = new Entry(1, 1, EntryType.COMMANDS, new byte[VALUE_BYTES]);
        List.of(new Created(1, VOTERS), term, entry).forEach(record -> wal.append(partition, record));
        store.add(partition, new PartitionStore(partition), 0);
        return host.add(
                partition, new PersistentState(1, term, SnapshotPoint.NONE, VOTERS, List.of(entry.withoutPayload())));
    }
}
