package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.MessageText;
import io.ringleader.lab.script.RaftNode;
import io.ringleader.lab.script.Settings;
import io.ringleader.raft.Message.InstallSnapshot;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the claims of §7 and §8 of the extended Raft paper: log compaction, InstallSnapshot, reads. */
class RaftPaperSnapshotTest {
    private static final int CHUNK = 16;

    /**
     * Returns a leader of term 1 with a snapshot of the entries 1 to 4: its no-op and the commands a, b and c. Its log
     * has only entry 5, the command d.
     */
    private static OneNode compactedLeader() {
        OneNode node = OneNode.of(3).leaderOf(1);
        node.matched(2, 1);
        List.of("a", "b", "c").forEach(node::propose);
        node.matched(2, 4);
        node.node.snapshot();
        node.propose("d");
        node.matched(2, 5);
        node.sent();
        return node;
    }

    private static OneNode leaderThatSendsASnapshotTo3() {
        OneNode node = compactedLeader();
        node.raft().reconnected(3);
        node.node.pump();
        node.sent();
        node.receive("3>1 AppendReply t1 refused 5, log ends before 1");
        return node;
    }

    /** Splits a snapshot into chunks, in the order in which the leader sends them. */
    private static List<InstallSnapshot> chunks(String snapshot) {
        InstallSnapshot whole = (InstallSnapshot) MessageText.parse(snapshot);
        byte[] file = whole.data();
        return IntStream.iterate(0, start -> start < file.length, start -> start + CHUNK)
                .mapToObj(start -> {
                    int end = Math.min(start + CHUNK, file.length);
                    return new InstallSnapshot(
                            whole.from(),
                            whole.to(),
                            whole.term(),
                            whole.snapshot(),
                            start,
                            Arrays.copyOfRange(file, start, end),
                            end == file.length);
                })
                .toList();
    }

    /**
     * §7: "Once a server completes writing a snapshot, it may delete all log entries up through the last included
     * index."
     */
    @Test
    void aSnapshotReplacesTheLogBeforeIt() {
        OneNode node = compactedLeader();

        assertThat(node.raft().snapshot()).isEqualTo(new SnapshotPoint(4, 1));
        assertThat(node.log()).isEqualTo("[5@1]");
        assertThat(node.node.disk.snapshot()).isEqualTo(new SnapshotPoint(4, 1));
        assertThat(node.raft().logBytes()).isEqualTo(node.raft().logBytesAfterSnapshot());
    }

    /**
     * §7: the last included index and term "are preserved to support the AppendEntries consistency check for the first
     * entry following".
     */
    @Test
    void theConsistencyCheckWorksAtTheSnapshot() {
        OneNode node = OneNode.of(3).snapshot("[1@1 2@1 3@1 4@1]").inTerm(2);

        node.receive("2>1 AppendEntries t2 after 4@1 [5@2] commit 0");
        node.receive("3>1 AppendEntries t3 after 4@2 [5@3] commit 0");

        assertThat(node.sent())
                .containsExactly("1>2 AppendReply t2 match 5", "1>3 AppendReply t3 refused 4, has t1 from 4");
    }

    /** The follower cannot check these entries against its log, so it appends none of them. */
    @Test
    void entriesThatBeginInsideTheSnapshotAreNotAcknowledged() {
        OneNode node = OneNode.of(3).snapshot("[1@1 2@1 3@1 4@1]").inTerm(1);

        node.receive("2>1 AppendEntries t1 after 2@1 [3@1 4@1 5@1] commit 4");

        assertThat(node.sent()).containsExactly("1>2 AppendReply t1 match 4");
    }

    /** §7: after the snapshot, the follower receives the entries that follow it. */
    @Test
    void afterTheSnapshotTheLogContinues() {
        OneNode node = leaderThatSendsASnapshotTo3();
        node.sent();

        node.receive("3>1 SnapshotReply t1 4@1 installed");

        assertThat(node.sent()).containsExactly("1>3 AppendEntries t1 after 4@1 [5@1] commit 5");
        assertThat(node.progress(3).matchIndex()).isEqualTo(4);
    }

    /**
     * §7: "Usually the snapshot will contain new information ... the follower discards its entire log; it is all
     * superseded."
     */
    @Test
    void aNewerSnapshotReplacesTheWholeLog() {
        OneNode node = OneNode.of(3).log("[1@1 2@2 3@2 4@2 5@2 6@2]").inTerm(2);

        chunks("2>1 InstallSnapshot t3 [1@1 2@1 3@1 4@1]").forEach(node::receive);

        assertThat(node.log()).isEqualTo("[]");
        assertThat(node.raft().lastIndex()).isEqualTo(4);
        assertThat(node.raft().commitIndex()).isEqualTo(4);
        assertThat(node.node.appliedIndex()).isEqualTo(4);
        assertThat(node.sent()).as("the reply").endsWith("1>2 SnapshotReply t3 4@1 installed");
    }

    /**
     * §7: "If instead the follower receives a snapshot that describes a prefix of its log ... entries following are
     * still valid."
     */
    @Test
    void aSnapshotOfAPrefixKeepsTheEntriesThatFollow() {
        OneNode node = OneNode.of(3).log("[1@1 2@1 3@1 4@1 5@1 6@1]").inTerm(1);

        chunks("2>1 InstallSnapshot t1 [1@1 2@1 3@1 4@1]").forEach(node::receive);

        assertThat(node.log()).isEqualTo("[5@1 6@1]");
        assertThat(node.raft().commitIndex()).as("the commit").isEqualTo(4);
        assertThat(node.node.disk.lastIndex()).isEqualTo(6);
    }

    /** Figure 13, 1: "Reply immediately if term < currentTerm." */
    @Test
    void aSnapshotFromAnOldLeaderIsRefused() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(5);

        node.receive(chunks("2>1 InstallSnapshot t4 [1@1 2@1 3@1 4@1]").get(0));

        assertThat(node.sent()).containsExactly("1>2 AppendReply t5 refused 0, log ends before 1");
    }

    /**
     * Figure 13: a follower does not write a chunk if the previous chunk is missing. Its reply says which chunk it
     * needs.
     */
    @Test
    void aMissingChunkIsRequestedAgain() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(1);
        List<InstallSnapshot> chunks = chunks("2>1 InstallSnapshot t1 [1@1 2@1 3@1 4@1]");

        node.receive(chunks.get(0));
        node.receive(chunks.get(2));
        node.receive(chunks.get(0));

        assertThat(node.sent())
                .containsExactly(
                        "1>2 SnapshotReply t1 4@1 next 16",
                        "1>2 SnapshotReply t1 4@1 next 16",
                        "1>2 SnapshotReply t1 4@1 next 16");
    }

    /** §7: a follower does not need a snapshot of entries that it has applied. A late snapshot changes nothing. */
    @Test
    void anOlderSnapshotChangesNothing() {
        OneNode node = OneNode.fresh(3);
        node.receive("2>1 AppendEntries t1 after 0@0 [1@1 2@1 3@1 4@1 5@1 6@1] commit 5");
        node.sent();

        node.receive(chunks("2>1 InstallSnapshot t1 [1@1 2@1 3@1 4@1]").get(0));

        assertThat(node.sent()).containsExactly("1>2 SnapshotReply t1 4@1 installed");
        assertThat(node.log()).isEqualTo("[1@1 2@1 3@1 4@1 5@1 6@1]");
    }

    /** §7: after a restart a server starts from its snapshot. */
    @Test
    void aRestartStartsFromTheSnapshot() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(1);
        chunks("2>1 InstallSnapshot t1 [1@1 2@1 3@1 4@1]").forEach(node::receive);
        node.receive("2>1 AppendEntries t1 after 4@1 [5@1] commit 4");

        node.restart();

        assertThat(node.raft().snapshot()).isEqualTo(new SnapshotPoint(4, 1));
        assertThat(node.node.appliedIndex()).isEqualTo(4);
        assertThat(node.log()).isEqualTo("[5@1]");
    }

    /** Thesis §5.1.3: a leader may keep entries before its snapshot for slow followers. */
    @Test
    void aTailOfTheLogIsKeptForSlowFollowers() {
        long oneEntry = RaftNode.entries("[2@1]").get(0).sizeBytes();
        OneNode node =
                OneNode.of(3).settings(new Settings().retainBytes(2 * oneEntry)).leaderOf(1);
        List.of("111", "222", "333").forEach(node::propose);
        node.matched(2, 4);

        node.node.snapshot();

        assertThat(node.raft().snapshot().index()).isEqualTo(4);
        assertThat(node.log()).isEqualTo("[3@1 4@1]");
        assertThat(node.raft().logBytesAfterSnapshot()).isZero();
    }

    /**
     * §8: "Raft handles this by having each leader commit a blank no-op entry into the log at the start of its term."
     */
    @Test
    void aLeaderBeginsItsTermWithANoOp() {
        OneNode node = OneNode.of(3).log("[1@1 2@2]").leaderOf(4);

        assertThat(node.state().log.entry(3).type()).isEqualTo(EntryType.NOOP);
        assertThat(node.log()).isEqualTo("[1@1 2@2 3@4]");
    }

    /**
     * §8: "a leader must check whether it has been deposed before processing a read-only request ... by having the
     * leader exchange heartbeat messages with a majority of the cluster".
     */
    @Test
    void aReadWaitsForHeartbeatsAnsweredByAMajority() {
        OneNode node = OneNode.of(5).leaderOf(1);
        node.matchedBy2And3(1);
        node.sent();

        node.read(7);
        assertThat(node.sentTo(2)).as("a new round").containsExactly("1>2 Heartbeat t1 commit 1 round 1");
        node.receive("2>1 HeartbeatReply t1 round 1");
        assertThat(node.reads).as("no majority").isEmpty();
        node.receive("3>1 HeartbeatReply t1 round 1");

        assertThat(node.reads)
                .as("a majority")
                .isNotEmpty()
                .as("the read index")
                .containsExactly(new Effects.Read(7, 1));
    }
}
