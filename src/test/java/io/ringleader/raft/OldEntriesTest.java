package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.Settings;
import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.Message.AppendReply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how many entries a leader sends to follower 3, whose next entries are only on the leader's disk. */
class OldEntriesTest {
    private static final int PAYLOAD_BYTES = 100;
    /** How many entries fit into a message of the full size. */
    private static final int FULL = 64;
    /** How many entries fit into a small message. */
    private static final int SMALL = 4;

    private final OneNode leader = OneNode.of(3)
            .settings(new Settings()
                    .maxAppendBytes((int) (FULL * Entry.sizeBytes(PAYLOAD_BYTES)))
                    .logMemoryBytes(0))
            .leaderOf(1);

    private void write(int count) {
        write(count, PAYLOAD_BYTES);
    }

    /** Commits entries with the help of follower 2. */
    private void write(int count, int payloadBytes) {
        for (int i = 0; i < count; i++) {
            leader.propose("x".repeat(payloadBytes));
            leader.matched(2, leader.raft().lastIndex());
        }
    }

    /** Follower 3 acknowledges all that was sent to it. Returns the entries that the leader sends next. */
    private List<Entry> roundTrip() {
        leader.sent();
        leader.matched(3, Math.max(1, leader.progress(3).nextIndex() - 1));
        return sentEntries();
    }

    private List<Entry> sentEntries() {
        return leader.sentMessages().stream()
                .filter(message -> message.to() == 3 && message instanceof AppendEntries)
                .flatMap(message -> ((AppendEntries) message).entries().stream())
                .toList();
    }

    @Test
    void anIdleLeaderSendsOneSmallMessagePerRoundTrip() {
        write(2 * FULL);
        roundTrip();

        assertThat(roundTrip()).hasSize(SMALL);
        assertThat(roundTrip()).hasSize(SMALL);
    }

    @Test
    void aMessageIsEnlargedByWhatClientsHaveWrittenSinceThePreviousMessage() {
        write(2 * FULL);
        roundTrip();

        write(10);
        assertThat(roundTrip()).hasSize(SMALL + 10);
        write(3);
        assertThat(roundTrip()).hasSize(SMALL + 3);
    }

    @Test
    void anEnlargedMessageDoesNotExceedTheFullSize() {
        write(2 * FULL);
        roundTrip();

        write(2 * FULL);

        assertThat(roundTrip()).hasSize(FULL);
    }

    /** The second size is that of an entry that is larger than a small message. */
    @ParameterizedTest
    @ValueSource(ints = {PAYLOAD_BYTES, 8 * PAYLOAD_BYTES})
    void aFollowerCatchesUpAlthoughClientsWriteMoreThanASmallMessagePerRoundTrip(int payloadBytes) {
        int missed = 20;
        write(missed, payloadBytes);

        for (int i = 0; i < missed; i++) {
            roundTrip();
            write(SMALL + 1, payloadBytes);
        }
        roundTrip();

        assertThat(leader.progress(3).nextIndex()).isGreaterThan(leader.raft().lastIndex());
    }

    /** Otherwise all groups of the leader would send a message of the full size at once. */
    @Test
    void whatClientsWroteWhileTheFollowerWasAwayDoesNotEnlargeAMessage() {
        leader.matchedBy2And3(1);
        write(2 * FULL);
        leader.advance(Settings.TIMEOUT_MIN);
        write(1);
        leader.pass(0);
        leader.sent();

        leader.receive(AppendReply.refused(3, OneNode.ID, 1, leader.progress(3).nextIndex() - 1, 0, 2));

        assertThat(sentEntries()).hasSize(SMALL);
    }

    @Test
    void whatClientsWroteDuringTheTransferOfASnapshotEnlargesTheNextMessage() {
        write(3);
        leader.node.snapshot();
        leader.pass(Settings.HEARTBEAT);
        assertThat(leader.progress(3).state()).isEqualTo(Progress.State.SNAPSHOT);
        write(FULL / 2);
        leader.sent();

        leader.receive("3>1 SnapshotReply t1 4@1 installed");

        assertThat(sentEntries()).hasSize(FULL / 2);
    }

    @Test
    void aFollowerThatTheMajorityNeedsGetsMessagesOfTheFullSize() {
        write(2 * FULL);
        roundTrip();

        leader.advance(Settings.TIMEOUT_MIN);

        assertThat(roundTrip()).hasSize(FULL);
    }
}
