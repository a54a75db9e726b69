package io.ringleader.raft;

import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.Message.AppendReply;
import io.ringleader.raft.Message.Heartbeat;
import io.ringleader.raft.Message.HeartbeatReply;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.Message.PreVote;
import io.ringleader.raft.Message.PreVoteReply;
import io.ringleader.raft.Message.ReadIndex;
import io.ringleader.raft.Message.ReadIndexReply;
import io.ringleader.raft.Message.Removed;
import io.ringleader.raft.Message.RequestVote;
import io.ringleader.raft.Message.SnapshotReply;
import io.ringleader.raft.Message.TimeoutNow;
import io.ringleader.raft.Message.VoteReply;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts a {@link Message} to bytes and back. Most owners need only {@link #encode} and {@link #decode}.
 *
 * <p>A message is one byte for its {@linkplain #kind kind}, followed by its {@linkplain #writeFields fields}. An owner
 * of many groups can write these two parts into its own buffer, together with the number of the group. Numbers are
 * big-endian. The bytes have no checksum, and later releases can read them.
 */
public final class MessageCodec {
    private static final int PRE_VOTE = 1;
    private static final int PRE_VOTE_REPLY = 2;
    private static final int REQUEST_VOTE = 3;
    private static final int VOTE_REPLY = 4;
    private static final int APPEND_ENTRIES = 5;
    private static final int APPEND_REPLY = 6;
    private static final int HEARTBEAT = 7;
    private static final int HEARTBEAT_REPLY = 8;
    private static final int INSTALL_SNAPSHOT = 9;
    private static final int SNAPSHOT_REPLY = 10;
    private static final int TIMEOUT_NOW = 11;
    private static final int REMOVED = 12;
    private static final int READ_INDEX = 20;
    private static final int READ_INDEX_REPLY = 21;
    /** The smallest size of an entry: its term, its type, and the length of an empty payload. */
    private static final int ENTRY_MIN_BYTES = Long.BYTES + Byte.BYTES + Integer.BYTES;

    /** A buffer of the owner, which grows as needed. */
    public interface Output {
        /** Appends the low 8 bits of the value. */
        void putByte(int value);

        /** Appends 4 bytes, the highest first. */
        void putInt(int value);

        /** Appends 8 bytes, the highest first. */
        void putLong(long value);

        /** Appends a part of the array. */
        void putBytes(byte[] bytes, int offset, int length);
    }

    private MessageCodec() {}

    /**
     * Returns the bytes of the message.
     *
     * @throws IllegalStateException if the payload of an entry is {@linkplain Entry#isInMemory only on disk}
     */
    public static byte[] encode(Message message) {
        ArrayOutput out = new ArrayOutput();
        out.putByte(kind(message));
        writeFields(out, message);
        return out.toByteArray();
    }

    /**
     * Returns the message that {@link #encode} has written. Its entries point into the array, so do not change the
     * array before {@link Raft#receive} has returned.
     *
     * @throws IllegalArgumentException if the bytes are not exactly one message
     */
    public static Message decode(byte[] bytes) {
        if (bytes.length == 0) {
            throw new IllegalArgumentException("A message has at least 25 bytes, not 0.");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        Message message = readFields(in.get(), in);
        if (in.hasRemaining()) {
            throw new IllegalArgumentException("After the message " + message + " are " + in.remaining()
                    + " more bytes. Send the length of each message, and decode one message at a time.");
        }
        return message;
    }

    /** Returns the number of the message's type, from 1 to 31. */
    public static int kind(Message message) {
        return switch (message) {
            case AppendEntries _ -> APPEND_ENTRIES;
            case AppendReply _ -> APPEND_REPLY;
            case Heartbeat _ -> HEARTBEAT;
            case HeartbeatReply _ -> HEARTBEAT_REPLY;
            case ReadIndex _ -> READ_INDEX;
            case ReadIndexReply _ -> READ_INDEX_REPLY;
            case InstallSnapshot _ -> INSTALL_SNAPSHOT;
            case SnapshotReply _ -> SNAPSHOT_REPLY;
            case PreVote _ -> PRE_VOTE;
            case PreVoteReply _ -> PRE_VOTE_REPLY;
            case RequestVote _ -> REQUEST_VOTE;
            case VoteReply _ -> VOTE_REPLY;
            case TimeoutNow _ -> TIMEOUT_NOW;
            case Removed _ -> REMOVED;
        };
    }

    /**
     * Writes the message without its kind.
     *
     * @throws IllegalStateException if the payload of an entry is {@linkplain Entry#isInMemory only on disk}
     */
    public static void writeFields(Output out, Message message) {
        out.putLong(message.from());
        out.putLong(message.to());
        out.putLong(message.term());
        switch (message) {
            case Heartbeat m -> {
                out.putLong(m.commitIndex());
                out.putLong(m.readRound());
                out.putByte(0); // unused
            }
            case HeartbeatReply m -> {
                out.putLong(m.readRound());
                out.putByte(0); // unused
            }
            case AppendEntries m -> writeAppendEntries(out, m);
            case AppendReply m -> {
                out.putByte(m.success() ? 1 : 0);
                out.putLong(m.matchIndex());
                out.putLong(m.rejectedIndex());
                out.putLong(m.conflictTerm());
                out.putLong(m.conflictIndex());
            }
            case ReadIndex m -> out.putLong(m.ask());
            case ReadIndexReply m -> {
                out.putLong(m.ask());
                out.putLong(m.readIndex());
            }
            case InstallSnapshot m -> {
                writePoint(out, m.snapshot());
                out.putLong(m.offset());
                out.putByte(m.done() ? 1 : 0);
                writeBytes(out, m.data());
            }
            case SnapshotReply m -> {
                writePoint(out, m.snapshot());
                out.putLong(m.nextOffset());
                out.putByte(m.installed() ? 1 : 0);
            }
            case PreVote m -> {
                out.putLong(m.lastLogIndex());
                out.putLong(m.lastLogTerm());
            }
            case PreVoteReply m -> out.putByte(m.granted() ? 1 : 0);
            case RequestVote m -> {
                out.putLong(m.lastLogIndex());
                out.putLong(m.lastLogTerm());
                out.putByte(m.transfer() ? 1 : 0);
            }
            case VoteReply m -> out.putByte(m.granted() ? 1 : 0);
            case Removed m -> {
                out.putByte(m.fromLeader() ? 1 : 0);
                out.putLong(m.committedTerm());
                out.putLong(m.committedIndex());
            }
            case TimeoutNow _ -> {} // has no more fields
        }
    }

    private static void writeAppendEntries(Output out, AppendEntries m) {
        out.putLong(m.prevLogIndex());
        out.putLong(m.prevLogTerm());
        out.putLong(m.leaderCommit());
        out.putInt(m.entries().size());
        // The indexes of the entries are not sent, because they follow from prevLogIndex: the first entry has the index
        // prevLogIndex + 1.
        for (Entry entry : m.entries()) {
            writeEntry(out, entry);
        }
    }

    /** Writes the entry without its index. */
    static void writeEntry(Output out, Entry entry) {
        entry.requirePayload();
        out.putLong(entry.term());
        out.putByte(entry.type().code());
        out.putInt(entry.length());
        out.putBytes(entry.bytes(), entry.offset(), entry.length());
    }

    static void writePoint(Output out, SnapshotPoint point) {
        out.putLong(point.index());
        out.putLong(point.term());
    }

    static void writeBytes(Output out, byte[] bytes) {
        out.putInt(bytes.length);
        out.putBytes(bytes, 0, bytes.length);
    }

    /**
     * Reads what {@link #writeFields} has written, and moves the position of the buffer behind it. If the buffer has an
     * array, the entries of the message point into this array, so do not change the array before {@link Raft#receive}
     * has returned.
     *
     * @param in a buffer whose order is big-endian
     * @throws IllegalArgumentException if the kind is unknown, or the message is incomplete
     */
    public static Message readFields(int kind, ByteBuffer in) {
        try {
            return read(kind, in.getLong(), in.getLong(), in.getLong(), in);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("The bytes end in the middle of a message of the kind " + kind + ".", e);
        }
    }

    private static Message read(int kind, long from, long to, long term, ByteBuffer in) {
        return switch (kind) {
            case PRE_VOTE -> new PreVote(from, to, term, in.getLong(), in.getLong());
            case PRE_VOTE_REPLY -> new PreVoteReply(from, to, term, in.get() == 1);
            case REQUEST_VOTE -> new RequestVote(from, to, term, in.getLong(), in.getLong(), in.get() == 1);
            case VOTE_REPLY -> new VoteReply(from, to, term, in.get() == 1);
            case APPEND_ENTRIES -> readAppendEntries(from, to, term, in);
            case APPEND_REPLY ->
                new AppendReply(from, to, term, in.get() == 1, in.getLong(), in.getLong(), in.getLong(), in.getLong());
            case HEARTBEAT -> {
                Heartbeat heartbeat = new Heartbeat(from, to, term, in.getLong(), in.getLong());
                in.get();
                yield heartbeat;
            }
            case HEARTBEAT_REPLY -> {
                HeartbeatReply reply = new HeartbeatReply(from, to, term, in.getLong());
                in.get();
                yield reply;
            }
            case INSTALL_SNAPSHOT -> {
                SnapshotPoint snapshot = readPoint(in);
                long offset = in.getLong();
                boolean done = in.get() == 1;
                yield new InstallSnapshot(from, to, term, snapshot, offset, readBytes(in), done);
            }
            case SNAPSHOT_REPLY -> new SnapshotReply(from, to, term, readPoint(in), in.getLong(), in.get() == 1);
            case TIMEOUT_NOW -> new TimeoutNow(from, to, term);
            case REMOVED -> new Removed(from, to, term, in.get() == 1, in.getLong(), in.getLong());
            case READ_INDEX -> new ReadIndex(from, to, term, in.getLong());
            case READ_INDEX_REPLY -> new ReadIndexReply(from, to, term, in.getLong(), in.getLong());
            default -> throw new IllegalArgumentException("A message has the unknown kind " + kind + ".");
        };
    }

    private static AppendEntries readAppendEntries(long from, long to, long term, ByteBuffer in) {
        long prevLogIndex = in.getLong();
        long prevLogTerm = in.getLong();
        long leaderCommit = in.getLong();
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / ENTRY_MIN_BYTES) {
            throw new IllegalArgumentException(
                    "A message announces " + count + " entries in " + in.remaining() + " bytes.");
        }
        List<Entry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(readEntry(prevLogIndex + 1 + i, in));
        }
        return new AppendEntries(from, to, term, prevLogIndex, prevLogTerm, entries, leaderCommit);
    }

    static Entry readEntry(long index, ByteBuffer in) {
        long term = in.getLong();
        EntryType type = EntryType.ofCode(in.get());
        if (!in.hasArray()) {
            return new Entry(index, term, type, readBytes(in));
        }
        int length = readLength(in);
        Entry entry = new Entry(index, term, type, in.array(), in.arrayOffset() + in.position(), length);
        in.position(in.position() + length);
        return entry;
    }

    static SnapshotPoint readPoint(ByteBuffer in) {
        return new SnapshotPoint(in.getLong(), in.getLong());
    }

    static byte[] readBytes(ByteBuffer in) {
        byte[] bytes = new byte[readLength(in)];
        in.get(bytes);
        return bytes;
    }

    private static int readLength(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return length;
    }
}
