package io.ringleader.lab.script;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Message;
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
import io.ringleader.raft.SnapshotPoint;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes messages as short lines, and reads such lines. For example,
 * {@code 1>2 AppendEntries t3 after 4@2 [5@3] commit 4} is a message from node 1 to node 2 in term 3. It contains entry
 * 5 of term 3, which follows entry 4 of term 2, and says that the entries up to 4 are committed.
 */
public final class MessageText {
    private static final Pattern MESSAGE = Pattern.compile("(\\d+)>(\\d+) (\\w+) t(\\d+)(.*)");
    private static final Configuration THREE_VOTERS = new Configuration(0, List.of(1L, 2L, 3L));

    /** The names of all kinds of messages. */
    static final List<String> TYPES = List.of(
            "PreVote",
            "PreVoteReply",
            "RequestVote",
            "VoteReply",
            "AppendEntries",
            "AppendReply",
            "Heartbeat",
            "HeartbeatReply",
            "InstallSnapshot",
            "SnapshotReply",
            "ReadIndex",
            "ReadIndexReply",
            "TimeoutNow",
            "Removed");

    private MessageText() {}

    public static String of(Message message) {
        return message.from() + ">" + message.to() + " " + message.getClass().getSimpleName() + " t" + message.term()
                + details(message);
    }

    /**
     * Reads a line in the format of {@link #of}, and returns the message. Only a snapshot has another format here:
     * {@code 2>1 InstallSnapshot t1 [1@1 2@1]} is a single chunk with the whole snapshot of these entries.
     */
    public static Message parse(String text) {
        Matcher parts = MESSAGE.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("\"" + text + "\" is no message.");
        }
        long from = Long.parseLong(parts.group(1));
        long to = Long.parseLong(parts.group(2));
        long term = Long.parseLong(parts.group(4));
        String details = parts.group(5);
        if (parts.group(3).equals("InstallSnapshot")) {
            List<Entry> entries = RaftNode.entries(details);
            byte[] file = SnapshotFile.encode(THREE_VOTERS, entries);
            return new InstallSnapshot(from, to, term, SnapshotFile.point(entries), 0, file, true);
        }
        Message message = parse(parts.group(3), from, to, term, details);
        if (!of(message).equals(text)) {
            throw new IllegalArgumentException("\"" + text + "\" is read as \"" + of(message) + "\".");
        }
        return message;
    }

    private static Message parse(String kind, long from, long to, long term, String details) {
        long[] numbers = Pattern.compile("\\d+")
                .matcher(details)
                .results()
                .mapToLong(found -> Long.parseLong(found.group()))
                .toArray();
        boolean yes = details.endsWith("yes");
        return switch (kind) {
            case "PreVote" -> new PreVote(from, to, term, numbers[0], numbers[1]);
            case "PreVoteReply" -> new PreVoteReply(from, to, term, yes);
            case "RequestVote" ->
                new RequestVote(from, to, term, numbers[0], numbers[1], details.endsWith("for a transfer"));
            case "VoteReply" -> new VoteReply(from, to, term, yes);
            case "AppendEntries" ->
                new AppendEntries(
                        from,
                        to,
                        term,
                        numbers[0],
                        numbers[1],
                        RaftNode.entries(details.substring(details.indexOf('['))),
                        numbers[numbers.length - 1]);
            case "AppendReply" ->
                numbers.length == 1
                        ? AppendReply.matched(from, to, term, numbers[0])
                        : numbers.length == 2
                                ? AppendReply.refused(from, to, term, numbers[0], 0, numbers[1])
                                : AppendReply.refused(from, to, term, numbers[0], numbers[1], numbers[2]);
            case "Heartbeat" -> new Heartbeat(from, to, term, numbers[0], numbers[1]);
            case "HeartbeatReply" -> new HeartbeatReply(from, to, term, numbers[0]);
            case "SnapshotReply" ->
                new SnapshotReply(
                        from,
                        to,
                        term,
                        new SnapshotPoint(numbers[0], numbers[1]),
                        numbers.length == 2 ? 0 : numbers[2],
                        details.endsWith("installed"));
            case "Removed" -> new Removed(from, to, term, !details.endsWith("from a follower"), numbers[1], numbers[0]);
            case "ReadIndex" -> new ReadIndex(from, to, term, 1);
            case "TimeoutNow" -> new TimeoutNow(from, to, term);
            default -> throw new IllegalArgumentException(kind + " cannot be read from text.");
        };
    }

    /** Returns the text of the message without its sender, receiver, type and term. */
    public static String details(Message message) {
        return switch (message) {
            case PreVote m -> " log " + m.lastLogIndex() + "@" + m.lastLogTerm();
            case PreVoteReply m -> m.granted() ? " yes" : " no";
            case RequestVote m ->
                " log " + m.lastLogIndex() + "@" + m.lastLogTerm() + (m.transfer() ? " for a transfer" : "");
            case VoteReply m -> m.granted() ? " yes" : " no";
            case AppendEntries m ->
                " after " + m.prevLogIndex() + "@" + m.prevLogTerm() + " " + entries(m.entries()) + " commit "
                        + m.leaderCommit();
            case AppendReply m -> appendReply(m);
            case Heartbeat m -> " commit " + m.commitIndex() + " round " + m.readRound();
            case HeartbeatReply m -> " round " + m.readRound();
            case InstallSnapshot m ->
                " " + m.snapshot() + " bytes " + m.offset() + ".." + (m.offset() + m.data().length)
                        + (m.done() ? " last" : "");
            // The number of a ReadIndex is left out, because these numbers begin at random.
            case ReadIndex _, TimeoutNow _ -> "";
            case ReadIndexReply m -> " index " + m.readIndex();
            case SnapshotReply m -> " " + m.snapshot() + (m.installed() ? " installed" : " next " + m.nextOffset());
            case Removed m ->
                " as of " + m.committedIndex() + "@" + m.committedTerm() + (m.fromLeader() ? "" : " from a follower");
        };
    }

    private static String appendReply(AppendReply m) {
        if (m.success()) {
            return " match " + m.matchIndex();
        }
        return " refused " + m.rejectedIndex() + ", "
                + (m.conflictTerm() > 0
                        ? "has t" + m.conflictTerm() + " from " + m.conflictIndex()
                        : "log ends before " + m.conflictIndex());
    }

    public static String entries(List<Entry> entries) {
        return entries.stream().map(MessageText::entry).collect(Collectors.joining(" ", "[", "]"));
    }

    /**
     * Returns the entry as text, for example {@code 5@3} for entry 5 of term 3. The voters of a configuration follow:
     * {@code 5@3{1,2,3}+{1,2,4}}.
     */
    static String entry(Entry entry) {
        return entry.index() + "@" + entry.term() + (entry.type() == EntryType.CONFIGURATION ? voters(entry) : "");
    }

    /** The voters of an entry that is a configuration. */
    public static String voters(Entry entry) {
        Configuration configuration = Configuration.decode(entry.bytes(), entry.offset(), entry.length());
        return voters(configuration.voters())
                + (configuration.isJoint() ? "+" + voters(configuration.nextVoters()) : "");
    }

    private static String voters(List<Long> voters) {
        return voters.stream().map(String::valueOf).collect(Collectors.joining(",", "{", "}"));
    }
}
