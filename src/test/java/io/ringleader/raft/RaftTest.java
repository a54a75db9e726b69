package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.script.MessageText;
import io.ringleader.lab.script.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests what the program around a {@link Raft} can rely on. */
class RaftTest {
    private static Raft raft(HardState hardState, StepObserver observer) {
        Configuration configuration = new Configuration(0, List.of(1L, 2L, 3L));
        PersistentState stored = new PersistentState(1, hardState, SnapshotPoint.NONE, configuration, List.of());
        return new Raft(stored, new Settings().config(), new Random(1), 0, observer);
    }

    @Test
    void messagesForOtherReplicasAreRejected() {
        Raft raft = raft(HardState.INITIAL, StepObserver.NONE);

        assertThatThrownBy(() -> raft.receive(MessageText.parse("2>3 Heartbeat t1 commit 0 round 0"), 0))
                .hasMessageContaining("was given");
    }

    @Test
    void effectsThatWereTakenNeverChange() {
        Raft raft = raft(HardState.INITIAL, StepObserver.NONE);
        Effects taken = raft.takeEffects();
        assertThat(taken.isEmpty()).isTrue();

        raft.receive(MessageText.parse("2>1 Heartbeat t1 commit 0 round 0"), 0);

        assertThat(taken.isEmpty()).isTrue();
        assertThat(raft.takeEffects().isEmpty()).isFalse();
        assertThat(raft.takeEffects().isEmpty()).isTrue();
    }

    /** Node 1 has received two entries, and both are committed. Its log keeps hardly any payloads in memory. */
    private static Raft followerWithTwoCommittedEntries() {
        Created created = new Created(1, new Configuration(0, List.of(1L, 2L, 3L)));
        RaftConfig config = new Settings().logMemoryBytes(10).config();
        Raft raft = new Raft(PersistentState.of(created), config, new Random(1), 0, StepObserver.NONE);
        raft.receive(MessageText.parse("2>1 AppendEntries t1 after 0@0 [1@1 2@1] commit 2"), 0);
        return raft;
    }

    @Test
    void aReplicaIsCaughtUpOnlyWhenItsStateMachineIs() {
        Raft raft = followerWithTwoCommittedEntries();
        assertThat(raft.takeEffects().committed()).isEqualTo(2);

        raft.applied(1);
        assertThat(raft.isCaughtUp()).isFalse();

        raft.applied(2);
        assertThat(raft.isCaughtUp()).isTrue();
    }

    /** Otherwise the owner would have to read each large entry from the disk right after its commit. */
    @Test
    void aPayloadStaysInMemoryUntilItIsApplied() {
        Raft raft = followerWithTwoCommittedEntries();
        raft.takeEffects();
        assertThat(raft.entry(1).isInMemory()).isTrue();

        raft.applied(2);

        assertThat(raft.entry(1).isInMemory()).isFalse();
    }

    /** Owners may stop when there are no effects. */
    @Test
    void aCommitIsAnEffectEvenIfNothingElseHappens() {
        OneNode node = OneNode.of(3).leaderOf(1);
        Raft raft = node.raft();
        raft.propose(new byte[3]);
        raft.flush(0);
        for (Message message : raft.takeEffects().messages()) {
            if (message.to() == 1) {
                raft.receive(message, 0);
            }
        }
        assertThat(raft.takeEffects().isEmpty()).isTrue();

        raft.receive(MessageText.parse("2>1 AppendReply t1 match " + raft.lastIndex()), 0);

        Effects effects = raft.takeEffects();
        assertThat(effects.isEmpty()).isFalse();
        assertThat(effects.committed()).isEqualTo(raft.lastIndex());
    }

    @Test
    void aStateMachineCannotBeAheadOfTheCommitIndex() {
        Raft raft = followerWithTwoCommittedEntries();

        assertThatThrownBy(() -> raft.applied(3)).hasMessageContaining("the entries up to 2 are committed");
    }

    @Test
    void anObserverIsNotifiedOfEveryEvent() {
        List<String> told = new ArrayList<>();
        StepObserver observer = new StepObserver() {
            @Override
            public void started(Raft raft, Effects pending) {
                told.add("started at term " + raft.term());
            }

            @Override
            public void took(Raft raft, Step step, Effects pending) {
                told.add(step.getClass().getSimpleName() + " term " + raft.term() + ", messages "
                        + pending.messages().size());
            }

            @Override
            public void effectsTaken(Raft raft, Effects effects) {
                told.add("taken " + effects.messages().size());
            }
        };
        HardState recovered = new HardState(3, HardState.NOBODY);
        Raft raft = raft(recovered, observer);

        raft.tick(1);
        raft.receive(MessageText.parse("2>1 Heartbeat t4 commit 0 round 0"), 2);
        raft.propose(new byte[3]);
        raft.read(7, 2);
        raft.transferLeadership(2, 3);
        raft.reconnected(2);
        raft.chunkStored(new SnapshotPoint(2, 1), 10);
        raft.snapshotLoaded(new SnapshotPoint(2, 1), raft.configuration());
        raft.snapshotTaken(1, 0);
        raft.flush(4);
        raft.takeEffects();

        assertThat(told)
                .containsExactly(
                        "started at term 3",
                        "Ticked term 3, messages 0",
                        "Received term 4, messages 1",
                        "Proposed term 4, messages 1",
                        "ReadAsked term 4, messages 1",
                        "TransferBegun term 4, messages 1",
                        "Reconnected term 4, messages 1",
                        "ChunkStored term 4, messages 2",
                        "SnapshotLoaded term 4, messages 3",
                        "SnapshotTaken term 4, messages 3",
                        "Flushed term 4, messages 4",
                        "taken 4");
    }

    @Test
    void aSingleProposalIsAcceptedWhateverItsSize() {
        OneNode node =
                OneNode.of(3).settings(new Settings().maxUncommittedBytes(10)).leaderOf(1);
        node.matched(2, 1);

        assertThat(node.raft().propose(new byte[1_000])).isEqualTo(Raft.Proposed.ACCEPTED);
        assertThat(node.raft().propose(new byte[0])).isEqualTo(Raft.Proposed.TOO_MUCH_UNCOMMITTED);
    }

    @Test
    void entriesOfEarlierTermsCountAsUncommittedForANewLeader() {
        OneNode node = OneNode.of(3)
                .settings(new Settings().maxUncommittedBytes(100))
                .log("[1@1 2@1 3@1 4@1 5@1]")
                .leaderOf(2);

        assertThat(node.raft().propose(new byte[10])).isEqualTo(Raft.Proposed.TOO_MUCH_UNCOMMITTED);
        node.matched(2, 6);
        assertThat(node.raft().propose(new byte[10])).isEqualTo(Raft.Proposed.ACCEPTED);
    }

    @Test
    void uncommittedBytesAreCountedAtTheLeaderOnly() {
        OneNode node = OneNode.of(3).log("[1@1 2@1]").inTerm(1);
        assertThat(node.raft().uncommittedBytes()).isZero();
        node.winElection();
        long inheritedBytes = node.raft().uncommittedBytes();
        assertThat(node.raft().propose(new byte[400])).isEqualTo(Raft.Proposed.ACCEPTED);
        assertThat(node.raft().uncommittedBytes() - inheritedBytes)
                .isEqualTo(node.raft().entry(4).sizeBytes());

        node.receive("2>1 Heartbeat t9 commit 0 round 0");

        assertThat(node.raft().lastIndex()).isEqualTo(4);
        assertThat(node.raft().uncommittedBytes()).isZero();
    }

    /** After a restart, the payloads of configurations are in memory, but the payloads of commands are only on disk. */
    @Test
    void entriesThatAreOnlyOnDiskDoNotCountAsUncommitted() {
        OneNode node = OneNode.fresh(3);
        Configuration joint = node.raft().configuration().joint(new Configuration(1, List.of(1L, 2L, 3L)));
        Entry configuration = new Entry(1, 1, EntryType.CONFIGURATION, joint.encode());
        Entry commands = Entry.onDisk(2, 1, EntryType.COMMANDS, 1_000);
        node.node.onDisk(new HardState(1, HardState.NOBODY), List.of(), List.of(configuration, commands));
        node.restart();
        node.winElection();
        assertThat(node.raft().uncommittedBytes())
                .isEqualTo(node.raft().entry(3).sizeBytes());
    }

    @Test
    void entryTypesKeepTheirCodes() {
        assertThat(EntryType.NOOP.code()).isEqualTo((byte) 1);
        assertThat(EntryType.COMMANDS.code()).isEqualTo((byte) 2);
        for (EntryType type : EntryType.values()) {
            assertThat(EntryType.ofCode(type.code())).isEqualTo(type);
        }
        assertThatThrownBy(() -> EntryType.ofCode((byte) 9)).hasMessageContaining("code 9");
    }

    @Test
    void impossibleSettingsAreRejected() {
        assertThatThrownBy(() ->
                        new Settings().heartbeat(10).electionTimeout(10, 20).config())
                .hasMessageContaining("heartbeat (10)");
        assertThatThrownBy(() ->
                        new Settings().heartbeat(1).electionTimeout(20, 20).config())
                .hasMessageContaining("maximum (20)");
        assertThatThrownBy(() -> new Settings().maxInflight(0, 1).config())
                .hasMessageContaining("maxInflightMessages 0");
    }

    @Test
    void entriesThatAreOnlyOnDiskAreSentOneMessageAtATime() {
        Settings oneEntryEach = new Settings().maxAppendBytes(1).logMemoryBytes(0);
        OneNode node = OneNode.of(3).settings(oneEntryEach).leaderOf(1);
        node.matched(2, 1);
        node.propose("a");
        node.propose("b");
        node.matched(2, 3);
        node.sent();

        node.matched(3, 1);
        assertThat(node.sentTo(3)).containsExactly("1>3 AppendEntries t1 after 1@1 [2@1] commit 3");
        node.matched(3, 2);
        assertThat(node.sentTo(3)).containsExactly("1>3 AppendEntries t1 after 2@1 [3@1] commit 3");
    }
}
