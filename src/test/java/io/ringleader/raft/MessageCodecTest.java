package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringleader.raft.Message.AppendEntries;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the codec as a library. {@code PeerBytesTest} has the exact bytes of all fields. */
class MessageCodecTest {
    private static final AppendEntries APPEND = new AppendEntries(
            1,
            2,
            3,
            4,
            2,
            List.of(new Entry(5, 3, EntryType.NOOP, new byte[0]), new Entry(6, 3, EntryType.COMMANDS, payload())),
            4);

    private static byte[] payload() {
        byte[] payload = new byte[300];
        Arrays.fill(payload, (byte) 7);
        return payload;
    }

    static List<Message> messages() {
        SnapshotPoint point = new SnapshotPoint(4, 5);
        return List.of(
                new Message.PreVote(1, 2, 3, 4, 5),
                new Message.PreVoteReply(1, 2, 3, true),
                new Message.RequestVote(1, 2, 3, 4, 5, true),
                new Message.VoteReply(1, 2, 3, true),
                APPEND,
                new Message.AppendReply(1, 2, 3, true, 4, 5, 6, 7),
                new Message.Heartbeat(1, 2, 3, 4, 5),
                new Message.HeartbeatReply(1, 2, 3, 4),
                new Message.InstallSnapshot(1, 2, 3, point, 6, payload(), true),
                new Message.SnapshotReply(1, 2, 3, point, 6, true),
                new Message.TimeoutNow(1, 2, 3),
                new Message.Removed(1, 2, 3, true, 4, 5),
                new Message.ReadIndex(1, 2, 3, 4),
                new Message.ReadIndexReply(1, 2, 3, 4, 5));
    }

    @Test
    void theSamplesHaveEveryTypeOfMessage() {
        assertThat(messages().stream().<Class<?>>map(Message::getClass))
                .containsExactlyInAnyOrder(Message.class.getPermittedSubclasses());
    }

    @ParameterizedTest
    @MethodSource("messages")
    void aMessageIsDecodedAsItWasEncoded(Message message) {
        assertThat(MessageCodec.decode(MessageCodec.encode(message)))
                .usingRecursiveComparison()
                .withEqualsForType(Entry::equals, Entry.class)
                .isEqualTo(message);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void tooFewAndTooManyBytesAreRejected(Message message) {
        byte[] bytes = MessageCodec.encode(message);
        for (int length = 0; length <= bytes.length + 1; length++) {
            byte[] wrong = Arrays.copyOf(bytes, length);
            if (length != bytes.length) {
                assertThatIllegalArgumentException().isThrownBy(() -> MessageCodec.decode(wrong));
            }
        }
    }

    @Test
    void theKindComesBeforeTheFields() {
        assertThat(HexFormat.of().formatHex(MessageCodec.encode(new Message.VoteReply(1, 2, 3, true))))
                .isEqualTo("04" + "0000000000000001" + "0000000000000002" + "0000000000000003" + "01");
    }

    @Test
    void entriesCanBeReadFromABufferWithoutAnArray() {
        ByteBuffer direct = ByteBuffer.allocateDirect(1_000)
                .put(MessageCodec.encode(APPEND))
                .flip();

        assertThat(MessageCodec.readFields(direct.get(), direct)).isEqualTo(APPEND);
    }
}
