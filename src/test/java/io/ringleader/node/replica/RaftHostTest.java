package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult;
import io.ringleader.lab.script.MessageText;
import io.ringleader.node.apply.PartitionTimes;
import io.ringleader.node.apply.PartitionTimes.Stamp;
import io.ringleader.node.apply.Proposal;
import io.ringleader.node.apply.Proposal.ReadWork;
import io.ringleader.node.persist.DiskSpace;
import io.ringleader.node.persist.LogWriter;
import io.ringleader.node.persist.SnapshotKeeper;
import io.ringleader.node.persist.SnapshotWriting;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.FollowerStatus;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Message;
import io.ringleader.raft.Progress;
import io.ringleader.raft.ReplicaStatus;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.store.Command;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The raft loop of node 1 of 3, with one partition. */
class RaftHostTest extends RaftHostHarness {
    private static final DiskSpace FULL = new DiskSpace(true, true, 0, 0);

    private BatchRequest follow() {
        receive("2>1 Heartbeat t5 commit 0 round 0");
        return ask(read());
    }

    @Test
    void aFollowerServesOnlyReadsOfItsOwnRouter() {
        BatchRequest own = follow();
        Message.ReadIndex question = sent(Message.ReadIndex.class).get(0);
        assertThat(question.to()).isEqualTo(2);
        deliver(new Message.ReadIndexReply(2, 1, 5, question.ask(), 0));
        assertThat(statusOf(own)).isEqualTo(BatchResult.Status.OK);
        assertThat(group.servedFollowing()).isEqualTo(1);
        BatchRequest other = ask(new BatchRequest(3, nextRequest++, PARTITION, false, 1, own.bytes()));
        assertThat(statusOf(other)).isEqualTo(BatchResult.Status.NOT_LEADER);
    }

    /** Only the leader can append the entry that makes an item expire. */
    @Test
    void aFollowerSendsAReadToTheLeaderIfSomethingHasExpired() {
        Command livesForASecond = Command.set(KEY, 0, 1, "v");
        byte[] batch = Command.batch(1, 1, nextRequest++, List.of(livesForASecond));
        Entry entry = new Entry(1, 5, EntryType.COMMANDS, Command.stamped(batch, world.wallMillis()));
        receive(new Message.AppendEntries(2, 1, 5, 0, 0, List.of(entry), 1));
        world.runMillis(1_500);
        receive("2>1 Heartbeat t5 commit 1 round 0");
        BatchRequest read = follow();
        confirmReads(1);
        assertThat(statusOf(read)).isEqualTo(BatchResult.Status.LOST);
        assertThat(responses.getLast().leader()).isEqualTo(2);
    }

    /** The time of the follower may be late by as much as the entry, so the follower could show an expired item. */
    @Test
    void aLeaderThatHasWaitedLongForACommitGivesNoReadIndex() {
        becomeLeader();
        ask(write(10));
        assertThat(givesReadIndex(1)).isTrue();
        for (int ask = 2; ask < 35; ask++) {
            world.runMillis(100);
            store.times.readClock();
            onLoop(() -> host.onHealth(2, new Health(false, false, false, false, Health.Syncs.SLOW)));
            givesReadIndex(ask);
        }
        assertThat(givesReadIndex(35)).isFalse();
        assertThat(group.raft.isLeader()).isTrue();

        acknowledge();

        assertThat(givesReadIndex(36)).isTrue();
    }

    /** A slow store loop or disk may seem to hang for a moment, also at the moment of the election. */
    @Test
    void aNewLeaderGetsTheWholeTimeForItsFirstCommit() {
        storeLoop.hold();
        receive(new Message.AppendEntries(2, 1, 5, 0, 0, List.of(new Entry(1, 5, EntryType.NOOP, new byte[0])), 1));
        world.runMillis(2_900);
        deliver("2>1 PreVoteReply t6 yes");
        world.runMillis(200);
        assertThat(host.health().own().syncs()).isEqualTo(Health.Syncs.HANGING);
        deliver("2>1 VoteReply t6 yes");
        world.runMillis(200);
        assertThat(group.raft.isLeader()).isTrue();
    }

    /** With a slow disk, these syncs take longer than ten election timeouts, and the leader would step down. */
    @Test
    void aReadOfOldEntriesDoesNotHangWhileItWaitsForSyncs() {
        GroupCommit gate = new GroupCommit();
        gate.add(new LogWriter.Append(PARTITION, List.of(new HardState(1, 0)), 0));
        PayloadReads reads = new PayloadReads(null, world::monotonicNanos, gate, loop::execute);
        Entry entry = new Entry(1, 1, EntryType.NOOP, new byte[0]);
        reads.read(new PayloadReads.Request(PARTITION, List.of(entry), read -> {}, failure -> {}));
        world.runMillis(10_000);
        assertThat(reads.stall.nanos(world.monotonicNanos())).isZero();
    }

    /** Lets node 2 ask for a read index, and confirm the leader's latest round of heartbeats. */
    private boolean givesReadIndex(long ask) {
        deliver(new Message.ReadIndex(2, 1, group.raft.term(), ask));
        long round = sent(Message.Heartbeat.class).stream()
                .mapToLong(Message.Heartbeat::readRound)
                .max()
                .orElse(0);
        deliver("2>1 HeartbeatReply t" + group.raft.term() + " round " + round);
        return sent(Message.ReadIndexReply.class).stream().anyMatch(reply -> reply.ask() == ask);
    }

    @Test
    void anObserverNeverLearnsOfARecordBeforeItIsDurable() {
        logLoop.hold();
        receive("2>1 RequestVote t5 log 0@0");
        world.runMillis(20);
        assertThat(persisted).isEmpty();

        release(logLoop);

        assertThat(persisted).containsExactly(new HardState(5, 0), new HardState(5, 2));
        assertThat(sent(Message.VoteReply.class)).hasSize(1);
    }

    @Test
    void aLearnerThatKnowsNoVotersMayVote() {
        int partition = preferring1(1);
        long learner = 1 + FURTHER_SERVER;
        onLoop(() -> host.lifecycle().create(partition, Created.learner(learner)));
        world.runMillis(20);

        onLoop(() -> host.onMessage(partition, MessageText.parse("2>" + learner + " RequestVote t5 log 1@1")));
        world.runMillis(20);

        assertThat(sent(Message.VoteReply.class)).hasSize(1);
    }

    @Test
    void aWatcherSeesWhyAVoteIsRefused() {
        List<String> events = new ArrayList<>();
        host.watch().listen((wallMillis, event) -> events.add(event));
        receive("2>1 RequestVote t5 log 0@0");
        receive("3>1 RequestVote t5 log 0@0");

        assertThat(events)
                .contains("type=refusal partition=" + PARTITION
                        + " term=5 request=RequestVote from=3 reason=\"this node has voted for another candidate\"");
    }

    @Test
    void aDeposedLeaderAnswersAllWaitingRequests() {
        becomeLeader();
        BatchRequest write = write(10);
        BatchRequest read = read();
        ask(write);
        ask(read);
        deliver("3>1 Heartbeat t" + (group.raft.term() + 1) + " commit 0 round 0");
        assertThat(statusOf(write)).isEqualTo(BatchResult.Status.LOST);
        assertThat(statusOf(read)).isEqualTo(BatchResult.Status.NOT_LEADER);
        assertThat(host.unfinished()).isEmpty();
        BatchRequest late = ask(write(10));
        assertThat(responses).anyMatch(response -> response.requestId() == late.id() && response.leader() == 3);
    }

    @Test
    void aWriteGetsNoResultFromTheEntryThatHasReplacedIt() {
        becomeLeader();
        BatchRequest write = ask(write(10));
        long index = group.raft.lastIndex();
        long term = group.raft.term();
        Entry other = new Entry(
                index, term + 1, EntryType.COMMANDS, Command.stamped(write(20).bytes(), world.wallMillis()));

        deliver(new Message.AppendEntries(3, 1, term + 1, index - 1, term, List.of(other), index));

        assertThat(statusOf(write)).isEqualTo(BatchResult.Status.LOST);
    }

    @Test
    void aLeaderForLessThanABurstAnswersItsRequests() {
        assertThat(world.runUntil(() -> !sent(Message.PreVote.class).isEmpty(), 1_000))
                .isTrue();
        long term = group.raft.term() + 1;
        deliver("2>1 PreVoteReply t" + term + " yes");
        BatchRequest write = write(10);
        loop.execute(() -> host.onMessage(PARTITION, MessageText.parse("2>1 VoteReply t" + term + " yes")));
        loop.execute(() -> host.onRequest(write));
        onLoop(() ->
                host.onMessage(PARTITION, MessageText.parse("3>1 Heartbeat t" + (term + 1) + " commit 0 round 0")));
        assertThat(statusOf(write)).isEqualTo(BatchResult.Status.NOT_LEADER);
        assertThat(host.unfinished()).isEmpty();
    }

    /**
     * Suppose all nodes have restarted. Then the leader learns the time of the partition only when its store applies
     * the log.
     */
    @Test
    void aNewLeaderStampsNoWriteBeforeItKnowsTheTime() {
        long lastMillis = PartitionTimes.BEGIN_MILLIS + Duration.ofDays(97).toMillis();
        Entry last =
                new Entry(1, 5, EntryType.COMMANDS, Command.stamped(write(10).bytes(), lastMillis));
        receive(new Message.AppendEntries(2, 1, 5, 0, 0, List.of(last), 0));
        storeLoop.hold();
        becomeLeader();
        ask(write(10));
        release(storeLoop);
        Entry written = group.raft.entry(group.raft.lastIndex());
        assertThat(written.type()).isEqualTo(EntryType.COMMANDS);
        assertThat(CommandBatch.timeMillis(written.bytes(), written.offset())).isGreaterThanOrEqualTo(lastMillis);
    }

    @Test
    void aNewLeaderStampsNoTickBeforeItKnowsTheTime() {
        storeLoop.hold();
        becomeLeader();
        long lastIndex = group.raft.lastIndex();
        onLoop(() -> host.onTickNeeded(PARTITION, null, PartitionTimes.BEGIN_MILLIS));
        assertThat(group.raft.lastIndex()).isEqualTo(lastIndex);
    }

    @Test
    void onlyTheNewestWriteOfASessionWaitsForTheTime() {
        storeLoop.hold();
        becomeLeader();
        byte[] batchOfNode2 = Command.batch(2, 1, 1, List.of(Command.set(KEY, "v")));
        BatchRequest passedOn = new BatchRequest(1, nextRequest++, PARTITION, true, 1, batchOfNode2);
        List<BatchRequest> writes = List.of(write(10), passedOn, write(10));
        writes.forEach(this::ask);
        assertThat(writes).extracting(this::statusOf).containsExactly(BatchResult.Status.BUSY, null, null);
    }

    /** Each node repeats its reads about once a second, and the leader may need minutes until it can serve them. */
    @Test
    void onlyTheNewestReadOfANodeWaitsForTheFirstCommit() {
        winElection();
        BatchRequest ofNode2 = new BatchRequest(2, nextRequest++, PARTITION, false, 1, read().bytes());
        List<BatchRequest> reads = List.of(read(), ofNode2, read());
        reads.forEach(this::ask);
        assertThat(reads).extracting(this::statusOf).containsExactly(BatchResult.Status.BUSY, null, null);

        acknowledge();
        confirmReads();

        assertThat(reads)
                .extracting(this::statusOf)
                .containsExactly(BatchResult.Status.BUSY, BatchResult.Status.OK, BatchResult.Status.OK);
    }

    @Test
    void aRefusedRequestGetsTheReason() {
        becomeLeader();
        BatchRequest malformed = ask(new BatchRequest(2, nextRequest++, PARTITION, true, 1, new byte[3]));
        assertThat(statusOf(malformed)).isEqualTo(BatchResult.Status.REFUSED);
        BatchRequest elsewhere = ask(new BatchRequest(2, nextRequest++, 99, true, 1, write(1).bytes()));
        assertThat(statusOf(elsewhere)).isEqualTo(BatchResult.Status.NOT_LEADER);
        ask(write(900));
        ask(write(900));
        ask(write(900));
        assertThat(statusOf(ask(write(900)))).isEqualTo(BatchResult.Status.BUSY);
        loop.execute(() -> host.onDiskSpace(FULL));
        assertThat(statusOf(ask(write(1))))
                .as("the other nodes have room, and one of them will lead")
                .isEqualTo(BatchResult.Status.NOT_LEADER);
        loop.execute(() -> host.onHealth(2, new Health(false, true, false, false, Health.Syncs.FAST)));
        assertThat(statusOf(ask(write(1)))).isEqualTo(BatchResult.Status.DISK_FULL);
    }

    @Test
    void aMalformedReadDoesNotStopTheNode() {
        becomeLeader();
        BatchRequest malformed = ask(new BatchRequest(2, nextRequest++, PARTITION, false, 5, read().bytes()));
        confirmReads();
        assertThat(statusOf(malformed)).isEqualTo(BatchResult.Status.REFUSED);
    }

    @Test
    void aTickWithoutRoomIsAnsweredAsBusy() {
        becomeLeader();
        ask(write(900));
        ask(write(900));
        BatchRequest last = ask(write(885));
        assertThat(statusOf(last)).as("it fits exactly").isNull();
        BatchRequest read = read();
        onLoop(() -> host.onTickNeeded(PARTITION, new ReadWork(read, Stamp.NONE), Long.MAX_VALUE / 4));
        assertThat(statusOf(read)).isEqualTo(BatchResult.Status.BUSY);
    }

    @Test
    void ifTooManyReadsWaitForATickTheOldestIsRefused() {
        becomeLeader();
        List<BatchRequest> reads = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            BatchRequest read = read();
            reads.add(read);
            long timeMillis = Long.MAX_VALUE / 4 + i; // each read needs an entry of its own
            onLoop(() -> host.onTickNeeded(PARTITION, new ReadWork(read, Stamp.NONE), timeMillis));
        }
        assertThat(reads)
                .extracting(this::statusOf)
                .containsExactly(BatchResult.Status.BUSY, BatchResult.Status.BUSY, null, null, null);
    }

    @Test
    void aSnapshotHoldsEntriesCommittedInTheSameBurst() {
        becomeLeader();
        BatchRequest write = ask(write(10));
        long last = group.raft.lastIndex();
        loop.execute(() -> {
            host.onMessage(PARTITION, MessageText.parse("2>1 AppendReply t" + group.raft.term() + " match " + last));
            host.onLogTooLong(List.of(PARTITION));
        });
        world.runMillis(1);
        assertThat(pieces).extracting(piece -> piece.point).containsExactly(new SnapshotPoint(last, group.raft.term()));
    }

    @Test
    void anEntryWithoutAMajorityDoesNotKeepTheNodesLogLong() throws IOException {
        becomeLeader();
        host.onLogTooLong(List.of(PARTITION));
        world.runMillis(1);
        ask(write(10));
        requireThatTheLogCanBeShortened(PARTITION);
    }

    /** A learner takes no snapshot before it knows the voters. But it must not keep the node's log long. */
    @Test
    void aLearnerThatWaitsToVoteDoesNotKeepTheNodesLogLong() throws IOException {
        PartitionGroup learner = addLearner(preferring1(1));
        follow(learner, 2);
        assertThat(learner.raft.commitIndex()).isEqualTo(2);
        requireThatTheLogCanBeShortened(learner.partition);
    }

    private PartitionGroup addLearner(int partition) {
        onLoop(() -> host.lifecycle().create(partition, new Created(1 + FURTHER_SERVER, Configuration.NONE)));
        return host.group(partition);
    }

    /** Lets another group write much. After that, only this other group may need the oldest segment of the log. */
    private void requireThatTheLogCanBeShortened(int partition) throws IOException {
        int other = 99;
        wal.append(other, new Created(1, VOTERS));
        for (int i = 1; i <= 9; i++) {
            wal.append(other, new Entry(i, 1, EntryType.COMMANDS, new byte[20_000]));
            wal.sync();
            wal.discardOldestKept();
            host.onLogTooLong(List.of(partition));
            world.runMillis(1);
        }
        assertThat(wal.groupsPinningOldestSegment()).containsExactly(other);
    }

    /** Commits writes. Each has a little less than half of the bytes after which a snapshot is taken. */
    private void writeAndCommit(int count) {
        for (int i = 0; i < count; i++) {
            ask(write(900));
            acknowledge();
        }
        world.runMillis(HEARTBEAT_MILLIS); // at each heartbeat, the host looks at the length of the logs
    }

    private void writeFirstPiece() {
        becomeLeader();
        progress = Optional.of(new SnapshotWriting.Progress(SnapshotWriting.PIECE_BYTES, false));
        writeAndCommit(3);
        assertThat(pieces).as("it rests").hasSize(1);
        progress = WHOLE;
    }

    @Test
    void aSnapshotIsNotHurriedBeforeTheLogIsTwiceItsLimit() {
        writeFirstPiece();
        writeAndCommit(3);
        assertThat(pieces.get(1)).isSameAs(pieces.get(0));
    }

    @Test
    void aSnapshotIsHurriedWhenTheNodesLogIsTooLong() {
        writeFirstPiece();
        onLoop(() -> host.onLogTooLong(List.of(PARTITION)));
        assertThat(pieces).hasSize(2);
    }

    @Test
    void aSnapshotOfAnIdleLeaderThatFoundNoRoomIsTriedAgain() {
        becomeLeader();
        group.snapshots.onFound(8_000);
        progress = Optional.empty();
        writeAndCommit(4);
        keepLeading(4_000);
        assertThat(pieces).hasSize(1);
        keepLeading(2_000);
        assertThat(pieces).hasSize(2);
    }

    @Test
    void anOldSnapshotIsDeletedOnceItIsSent() {
        becomeLeader();
        writeAndCommit(3);
        SnapshotPoint old = group.raft.snapshot();
        long term = group.raft.term();
        receive("3>1 HeartbeatReply t" + term + " round 0");
        writeAndCommit(6);
        SnapshotPoint newest = group.raft.snapshot();
        assertThat(deletedBefore).containsExactly(old, newest);
        receive(new Message.SnapshotReply(3, 1, term, newest, 0, true));
        world.runMillis(HEARTBEAT_MILLIS);
        assertThat(deletedBefore).containsExactly(old, newest, newest);
    }

    @Test
    void aNodeWithAFullDiskGathersNoWaitingMessages() {
        loop.execute(() -> host.onDiskSpace(FULL));
        logLoop.hold();
        receive("2>1 AppendEntries t5 after 0@0 [] commit 0");
        receive("2>1 PreVote t6 log 0@0");
        deliver("2>1 RequestVote t6 log 0@0");
        assertThat(group.raft.term()).isZero();
        assertThat(sent).isEmpty();
        receive("2>1 Heartbeat t5 commit 0 round 1");
        assertThat(group.raft.leader())
                .as("the node follows, and starts no election")
                .isEqualTo(2);
    }

    @Test
    void aNodeWhoseDiskHangsGathersNoWaitingMessages() {
        String probe = "2>1 AppendEntries t5 after 0@0 [] commit 0";
        logLoop.hold();
        receive(probe);
        for (int i = 0; i < 100; i++) {
            world.runMillis(50);
            receive("2>1 Heartbeat t5 commit 0 round 0");
            if (i >= 60) { // after ten election timeouts, the disk counts as hanging
                receive(probe);
            }
        }
        release(logLoop);
        assertThat(sent(Message.AppendReply.class)).hasSize(1);

        deliver(probe);
        assertThat(sent(Message.AppendReply.class)).hasSize(2);
    }

    @Test
    void aNodeWhoseDiskHangsGathersNoAnswersToASnapshotThatItDoesNotNeed() {
        logLoop.hold();
        receive("2>1 AppendEntries t5 after 0@0 [] commit 0");
        world.runMillis(3_500);
        receive(new Message.InstallSnapshot(2, 1, 5, new SnapshotPoint(0, 0), 0, new byte[100], true));
        release(logLoop);
        assertThat(sent(Message.SnapshotReply.class)).isEmpty();
    }

    /** Suppose the node has voted for a new leader that was not elected: the old leader still sends heartbeats. */
    @Test
    void aNodeWhoseDiskHangsGathersNoAnswersToAnOldLeader() {
        logLoop.hold();
        receive("3>1 AppendEntries t6 after 0@0 [] commit 0");
        world.runMillis(3_500);
        for (int i = 0; i < 100; i++) {
            world.runMillis(50);
            receive("2>1 Heartbeat t5 commit 0 round 0");
        }
        release(logLoop);
        assertThat(sent(Message.AppendReply.class)).hasSize(1);
    }

    @Test
    void aFollowerWritesNoSnapshotBeforeItsTermIsDurable() {
        logLoop.hold();
        deliver(new Message.AppendEntries(2, 1, 5, 0, 0, List.of(new Entry(1, 5, EntryType.NOOP, new byte[0])), 1));
        onLoop(() -> host.onLogTooLong(List.of(PARTITION)));
        assertThat(pieces).isEmpty();

        release(logLoop);

        assertThat(pieces).extracting(piece -> piece.point).containsExactly(new SnapshotPoint(1, 5));
    }

    @Test
    void aSnapshotWaitsUntilTheLogItReplacesIsDurable() {
        becomeLeader();
        logLoop.hold();
        for (int i = 0; i < 3; i++) {
            ask(write(900));
            for (int follower = 2; follower <= 3; follower++) {
                receive(follower + ">1 AppendReply t" + group.raft.term() + " match " + group.raft.lastIndex());
            }
            world.runMillis(1);
        }
        assertThat(group.raft.commitIndex())
                .as("the two other nodes have the entries")
                .isEqualTo(group.raft.lastIndex());
        assertThat(pieces)
                .as("after a crash, the node would not know the entries and the term of the snapshot")
                .isEmpty();
        logLoop.release();
        world.runMillis(HEARTBEAT_MILLIS);
        assertThat(pieces).hasSize(1);
    }

    /** Node 3 has no entries, so the leader begins to send its newest snapshot. */
    private void sendTheSnapshotTo3() {
        deliver("3>1 AppendReply t" + group.raft.term() + " refused " + group.raft.lastIndex() + ", log ends before 1");
        assertThat(group.raft.followers()).extracting(FollowerStatus::sync).contains(Progress.State.SNAPSHOT);
    }

    @Test
    void ifTheFileOfAnOlderSnapshotIsGoneTheNewestOneIsSent() {
        becomeLeader();
        writeAndCommit(3);
        onLoop(() -> host.onPeerUp(3));
        sendTheSnapshotTo3();
        SnapshotPoint older = group.raft.snapshot();
        keepLeading(12_000); // node 3 is silent for so long that the leader does not keep its file
        writeAndCommit(1);
        loop.execute(() -> host.onLogTooLong(List.of(PARTITION)));
        keepLeading(400);
        assertThat(group.raft.snapshot()).isNotEqualTo(older);

        deliver("3>1 HeartbeatReply t" + group.raft.term() + " round 1");
        keepLeading(400);
        sendTheSnapshotTo3();

        assertThat(group.raft.snapshotsBeingSent(world.monotonicNanos())).containsExactly(group.raft.snapshot());
    }

    private void follow(PartitionGroup target, int entryCount) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= entryCount; i++) {
            entries.add(new Entry(i, 5, EntryType.COMMANDS, write(target, 900).bytes()));
        }
        receive(target, new Message.AppendEntries(2, target.raft.id(), 5, 0, 0, entries, entryCount));
        world.runMillis(20);
    }

    @Test
    void aNewerSnapshotOfTheLeaderReplacesTheOwnOne() {
        PartitionGroup other = addGroup(preferring1(1));
        PartitionStore newer = new PartitionStore(PARTITION);
        for (long index = 1; index <= 10; index++) {
            newer.apply(index, new byte[0], 0, 0, new ByteWriter());
        }
        SnapshotKeeper.Loaded loaded = new SnapshotKeeper.Loaded(9_000, VOTERS, newer);
        SnapshotKeeper.Received whole = new SnapshotKeeper.Received(0, Optional.of(loaded));
        storeLoop.hold();
        follow(group, 4);
        loop.execute(() -> host.snapshots().onChunkStored(PARTITION, new SnapshotPoint(10, 5), Optional.of(whole)));
        release(storeLoop);
        assertThat(group.raft.snapshot().index()).isEqualTo(10);
        assertThat(pieces).isEmpty();

        follow(other, 4);
        assertThat(pieces).as("another partition's turn").hasSize(1);
    }

    private void remove() {
        deliver("2>1 Removed t9 as of 20@8");
    }

    @Test
    void aReplicaIsDeletedOnDiskBeforeTheNextOneBegins() {
        logLoop.hold();
        remove();
        assertThat(host.groups()).isEmpty();
        assertThat(deletedFiles).as("its deletion is not durable yet").isEmpty();
        snapshotLoop.hold();
        release(logLoop);
        assertThat(host.lifecycle().mayCreate(PARTITION))
                .as("the files of the old replica still exist")
                .isFalse();
        release(snapshotLoop);
        assertThat(deletedFiles).containsExactly(PARTITION);
        assertThat(host.lifecycle().mayCreate(PARTITION)).isTrue();
    }

    @Test
    void workForADeletedReplicaDoesNotReachTheNextOne() {
        becomeLeader();
        snapshotLoop.hold();
        writeAndCommit(3);
        BatchRequest waiting = ask(write(10));
        remove();
        assertThat(statusOf(waiting)).isEqualTo(BatchResult.Status.LOST);
        assertThat(host.uncommitted().usedBytes()).isZero();
        release(snapshotLoop);
        assertThat(pieces).hasSize(1);
        long next = 1 + FURTHER_SERVER;
        onLoop(() -> host.lifecycle().create(PARTITION, new Created(next, Configuration.NONE)));
        PartitionGroup created = host.groups().iterator().next();
        assertThat(created.raft.status()).isEqualTo(new ReplicaStatus(next, 0, false, 0, 0));
        receive(created, "2>1 Heartbeat t5 commit 0 round 0");
        assertThat(created.raft.term())
                .as("the message was for the old replica")
                .isZero();
        receive(created, "2>" + next + " Heartbeat t5 commit 0 round 0");
        assertThat(created.raft.term()).isEqualTo(5);
    }

    @Test
    void damageToASnapshotOfADeletedReplicaIsIgnored() {
        remove();
        onLoop(() -> host.snapshots().onDamaged(PARTITION, new SnapshotPoint(10, 5)));
        assertThat(host.damagedSnapshots()).isZero();
    }

    @Test
    void manyWaitingWritesCountWithWhatTheLeaderKeepsForThem() {
        becomeLeader();
        for (int i = 0; i < Proposal.USUAL_MAX + 2; i++) {
            ask(write(1));
        }
        assertThat(host.uncommitted().usedBytes()).isGreaterThan(group.raft.uncommittedBytes() + Proposal.BYTES);
    }

    @Test
    void committedWritesCountWithWhatTheLeaderKeepsUntilTheyAreOnItsDisk() {
        becomeLeader();
        logLoop.hold();
        for (int i = 0; i < Proposal.USUAL_MAX + 2; i++) {
            ask(write(1));
        }
        for (int follower = 2; follower <= 3; follower++) {
            receive(follower + ">1 AppendReply t" + group.raft.term() + " match " + group.raft.lastIndex());
        }
        assertThat(group.raft.commitIndex()).isEqualTo(group.raft.lastIndex());
        assertThat(host.uncommitted().usedBytes()).isGreaterThan(group.raft.uncommittedBytes() + Proposal.BYTES);
        release(logLoop);
        assertThat(host.uncommitted().usedBytes()).isZero();
    }

    /** The replica was a leader, and is deleted while its last write still waits for the disk. */
    @Test
    void aDeletedReplicaLeavesNothingThatCountsAsUncommitted() {
        becomeLeader();
        logLoop.hold();
        ask(write(900));
        assertThat(host.uncommitted().usedBytes()).isPositive();
        remove();
        release(logLoop);
        assertThat(deletedFiles).hasSize(1);
        assertThat(host.uncommitted().usedBytes()).isZero();
    }

    @Test
    void aSnapshotIsNotStoredBeforeItsTermIsDurable() {
        logLoop.hold();
        receiveChunk();
        assertThat(storedChunks)
                .as("after a crash, the node could not start with a snapshot of term 7 and without the term")
                .isEmpty();
        release(logLoop);
        assertThat(storedChunks).hasSize(1);
    }

    @Test
    void onlyTheLastChunkOfASnapshotWaitsForTheLog() {
        logLoop.hold();
        deliver(new Message.InstallSnapshot(2, 1, 7, new SnapshotPoint(10, 7), 0, new byte[100], false));
        assertThat(storedChunks).hasSize(1);
    }

    @Test
    void oneChunkOfASnapshotIsStoredAtATime() {
        snapshotLoop.hold();
        for (int i = 0; i < 3; i++) {
            receiveChunk();
        }
        release(snapshotLoop);
        assertThat(storedChunks).as("copies of a chunk that is being stored").hasSize(1);
        receiveChunk();
        assertThat(storedChunks)
                .as("there was no room for the first chunk, so it is sent again")
                .hasSize(2);
    }

    /**
     * If a new replica announced itself, its leader would send it a snapshot, for which there is no room. Meanwhile, no
     * other partition could move.
     */
    @Test
    void newReplicasDoNotAnnounceThemselvesWhileSnapshotsFindNoRoom() {
        loop.execute(() -> host.enter(Map.of()));
        world.runMillis(1_500);
        assertThat(announced).anyMatch(replica -> !replica.voter());
        receiveChunk();
        announced.clear();
        world.runMillis(9_000);
        assertThat(announced).allMatch(ReplicaStatus::voter);
        world.runMillis(2_500);
        assertThat(announced).anyMatch(replica -> !replica.voter());
    }

    private void receiveChunk() {
        deliver(new Message.InstallSnapshot(2, 1, 7, new SnapshotPoint(10, 7), 0, new byte[100], true));
    }

    /** Lets about this much time pass. A follower answers meanwhile, because otherwise the leader would step down. */
    private void keepLeading(int millis) {
        for (int passed = 0; passed < millis; passed += 100) {
            world.runMillis(100);
            acknowledge();
        }
    }
}
