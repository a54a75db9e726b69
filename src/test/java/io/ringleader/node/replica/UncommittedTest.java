package io.ringleader.node.replica;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.memcached.TextReplies;
import io.ringleader.node.ClientSide;
import io.ringleader.node.apply.PartitionTimes.Stamp;
import io.ringleader.node.apply.Proposal.ReadWork;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.status.ReplicaReport;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Message;
import io.ringleader.store.Command;
import io.ringleader.store.execute.StoreCounters;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the limit for the uncommitted entries of a node. Two partitions of node 1 of 3 share this limit. */
class UncommittedTest extends RaftHostHarness {
    private static final int VALUE_BYTES = 900;

    private PartitionGroup other;

    @BeforeEach
    void addAnother() {
        other = addGroup(preferring1(1));
    }

    private void leadBoth() {
        lead(group);
        lead(other);
        assertThat(uncommittedBytes()).isZero();
    }

    private void lead(PartitionGroup target) {
        elect(target);
        acknowledge(target);
    }

    private void elect(PartitionGroup target) {
        receive(target, "2>1 TimeoutNow t" + (target.raft.term() + 1));
        receive(target, "2>1 VoteReply t" + target.raft.term() + " yes");
        world.runMillis(1);
        assertThat(target.raft.isLeader()).isTrue();
    }

    private long uncommittedBytes() {
        return host.uncommitted().usedBytes();
    }

    /** Writes to one partition until it has no more room for uncommitted entries. */
    private void fillBy(PartitionGroup target) {
        Status refused = null;
        while (refused == null) {
            refused = statusOfWrite(target, VALUE_BYTES);
        }
        assertThat(refused).isEqualTo(Status.BUSY);
    }

    private Status statusOfWrite(PartitionGroup target, int valueBytes) {
        return statusOf(ask(write(target, valueBytes)));
    }

    @Test
    void aProposalWithoutRoomIsRefusedUntilThereIsRoom() {
        leadBoth();
        List<Budget.Claim> others = fillTheRest();
        assertThat(statusOfWrite(other, VALUE_BYTES)).isEqualTo(Status.BUSY);
        others.forEach(Budget.Claim::release);
        assertThat(statusOfWrite(other, VALUE_BYTES)).isNull();
    }

    @Test
    void proposalsOfOneBurstCountAtOnce() {
        leadBoth();
        ClientSide.fill(host.uncommitted());
        List<BatchRequest> writes = List.of(write(group, 100), write(other, 100));
        onLoop(() -> writes.forEach(host::onRequest));
        assertThat(writes).extracting(this::statusOf).containsExactly(null, Status.BUSY);
    }

    @Test
    void timeStampsOfAStuckPartitionLeaveRoomForOtherPartitions() {
        leadBoth();
        for (int i = 0; i < 100; i++) {
            long timeMillis = Long.MAX_VALUE / 4 + i;
            onLoop(() -> host.onTickNeeded(group.partition, null, timeMillis));
        }
        assertThat(statusOfWrite(other, 0)).isNull();
    }

    @Test
    void aProposalLargerThanTheRoomIsTakenIfTheReserveIsFree() {
        leadBoth();
        assertThat(statusOfWrite(other, UNCOMMITTED_MAX_BYTES)).isNull();
        assertThat(statusOfWrite(group, UNCOMMITTED_MAX_BYTES)).isEqualTo(Status.BUSY);
        acknowledge(other);
        assertThat(statusOfWrite(group, UNCOMMITTED_MAX_BYTES)).isNull();
    }

    /** Suppose a node has restarted, and its store still applies a long log. */
    @Test
    void aWriteThatWaitsForTheTimeTakesRoom() {
        storeLoop.hold();
        leadBoth();
        assertThat(statusOfWrite(group, UNCOMMITTED_MAX_BYTES)).isNull();
        assertThat(statusOfWrite(other, UNCOMMITTED_MAX_BYTES)).isEqualTo(Status.BUSY);
    }

    @Test
    void aWriteThatHasWaitedForTheTimeStillHasItsRoom() {
        storeLoop.hold();
        leadBoth();
        BatchRequest write = ask(write(group, UNCOMMITTED_MAX_BYTES));

        release(storeLoop);

        assertThat(statusOf(write)).isNull();
        assertThat(uncommittedBytes()).isPositive().isEqualTo(group.raft.uncommittedBytes());
    }

    /** Takes all room that is left, as further partitions might. */
    private List<Budget.Claim> fillTheRest() {
        return ClientSide.exhaust(host.uncommitted());
    }

    @Test
    void committedEntriesHoldRoomUntilTheyAreOnTheOwnDisk() {
        leadBoth();
        logLoop.hold();
        fillBy(group);
        for (int follower = 2; follower <= 3; follower++) {
            receive(follower + ">1 AppendReply t" + group.raft.term() + " match " + group.raft.lastIndex());
        }
        world.runMillis(1);
        assertThat(group.raft.commitIndex()).isEqualTo(group.raft.lastIndex());
        assertThat(uncommittedBytes()).isGreaterThan(VALUE_BYTES);
        release(logLoop);
        assertThat(uncommittedBytes()).isZero();
    }

    @Test
    void aNewLeaderHoldsRoomForItsUncommittedEntries() {
        byte[] batch = write(VALUE_BYTES).bytes();
        Entry tail = new Entry(1, 5, EntryType.COMMANDS, Command.stamped(batch, world.wallMillis()));
        receive(new Message.AppendEntries(2, 1, 5, 0, 0, List.of(tail), 0));
        assertThat(uncommittedBytes()).as("a follower's").isZero();

        elect(group);
        assertThat(uncommittedBytes()).isGreaterThan(VALUE_BYTES);

        acknowledge();
        assertThat(uncommittedBytes()).isZero();
    }

    @Test
    void aFollowerDropsEntriesWhileItsDiskIsFarBehind() {
        logLoop.hold();
        byte[] batch = Command.stamped(write(VALUE_BYTES).bytes(), world.wallMillis());
        onLoop(() -> {
            for (long index = 1; index <= 2 * UNSYNCED_BYTES / VALUE_BYTES; index++) {
                List<Entry> entries = List.of(new Entry(index, 5, EntryType.COMMANDS, batch));
                host.onMessage(
                        group.partition, new Message.AppendEntries(2, 1, 5, index - 1, index == 1 ? 0 : 5, entries, 0));
            }
        });
        assertThat(group.raft.logBytes()).isBetween(UNSYNCED_BYTES / 2L, UNSYNCED_BYTES * 11L / 10);
        release(logLoop);
        assertThat(host.budgets()).allMatch(budget -> budget.usedBytes() == 0);
    }

    @Test
    void silentFollowersDelayOtherPartitionsOnlyBriefly() {
        leadBoth();
        fillBy(group);
        fillTheRest();

        for (int millis = 0; millis < 350; millis += 10) {
            receive(other, "2>1 HeartbeatReply t" + other.raft.term() + " round 0");
            world.runMillis(10);
        }

        assertThat(group.raft.isLeader()).isFalse();
        assertThat(other.raft.isLeader()).isTrue();
        assertThat(statusOfWrite(other, VALUE_BYTES)).isNull();
    }

    /**
     * Two partitions are stuck, for example because the disks of their followers are full. Only the followers can
     * change this.
     */
    @Test
    void aHealthyPartitionGoesOnBesideStuckOnes() {
        PartitionGroup healthy = addGroup(preferring1(2));
        leadBoth();
        lead(healthy);
        fillBy(group);
        fillBy(other);
        for (int millis = 0; millis < 500; millis += 10) {
            receive(group, "2>1 HeartbeatReply t" + group.raft.term() + " round 0");
            receive(other, "2>1 HeartbeatReply t" + other.raft.term() + " round 0");
            assertThat(statusOfWrite(healthy, 0)).isNull();
            acknowledge(healthy);
            world.runMillis(10);
        }
        assertThat(group.raft.isLeader()).isTrue();
        assertThat(statusOfWrite(other, VALUE_BYTES)).isEqualTo(Status.BUSY);
    }

    @Test
    void aTransferIsReportedEvenWithoutRoom() {
        leadBoth();
        fillBy(group);
        fillTheRest();
        long refusals = host.uncommitted().shortages();
        loop.execute(() -> host.transferLeadership(other.partition, 2));

        assertThat(statusOfWrite(other, VALUE_BYTES)).isEqualTo(Status.NOT_LEADER);
        assertThat(host.uncommitted().shortages()).isEqualTo(refusals);
    }

    @Test
    void aTickWithoutRoomInTheNodeIsRefusedAsBusy() {
        leadBoth();
        fillTheRest();
        BatchRequest read = read();
        onLoop(() -> host.onTickNeeded(other.partition, new ReadWork(read, Stamp.NONE), Long.MAX_VALUE / 4));
        assertThat(statusOf(read)).isEqualTo(Status.BUSY);
    }

    @Test
    void statsRaftSaysHowMuchIsUncommitted() {
        leadBoth();
        fillBy(group);
        long bytes = group.raft.uncommittedBytes();
        byte[] stats = ReplicaReport.printAll(
                host,
                new StoreHost.StoreFacts(Map.of(), new StoreCounters(), 0, new StoreHost.Memory(0, 0, 0, 0)),
                TextReplies.STATS);
        assertThat(new String(stats, US_ASCII))
                .startsWith("STAT uncommitted_bytes " + bytes + "\r\nSTAT uncommitted_refusals "
                        + host.uncommitted().shortages() + "\r\n");
    }
}
