package io.ringleader.lab.spec;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The disk of a server: the state that a restart would find, and a queue of writes that are not durable yet. The queue
 * also contains messages that must wait for these writes. After a crash, the first writes of the queue may be on disk,
 * and all later writes are lost.
 *
 * @param log the log that a restart would find. It begins after the snapshot on disk
 * @param queue {@link Write}s and {@link Promise}s, in the order in which they were added
 */
public record Disk(HardState hardState, Log log, List<Item> queue) {
    /** Something that waits for the disk. */
    public sealed interface Item {}

    /**
     * A record that is not durable yet.
     *
     * @param voting the configuration that the server had after it wrote the record. This configuration is needed if
     *     the record is a snapshot that replaces the whole log
     */
    record Write(Durable durable, Configuration voting) implements Item {}

    /** A message which promises that all earlier writes in the queue are durable. So it must wait for these writes. */
    record Promise(Message message) implements Item {}

    /**
     * Returns whether a message must wait until the writes before it are durable ("updated on stable storage before
     * responding", Figure 2). Three kinds of replies must wait: a granted vote, an acknowledgement of entries, and an
     * acknowledgement of a whole snapshot. A request for a vote must also wait, because it promises that the candidate
     * has its term and its last log entry on disk.
     */
    static boolean isPromise(Message message) {
        return switch (message) {
            case RequestVote _ -> true;
            case VoteReply vote -> vote.granted();
            case AppendReply reply -> reply.success();
            case SnapshotReply snapshot -> snapshot.installed();
            case PreVote _,
                    PreVoteReply _,
                    AppendEntries _,
                    Heartbeat _,
                    HeartbeatReply _,
                    ReadIndex _,
                    ReadIndexReply _,
                    InstallSnapshot _,
                    TimeoutNow _,
                    Removed _ -> false;
        };
    }

    /**
     * Adds the writes to the end of the queue, and after them each message of {@code promises} as a {@link Promise}.
     */
    Disk then(List<Durable> writes, Configuration voting, List<Message> promises) {
        if (writes.isEmpty() && promises.isEmpty()) {
            return this;
        }
        List<Item> longer = new ArrayList<>(queue);
        writes.forEach(write -> longer.add(new Write(write, voting)));
        promises.forEach(promise -> longer.add(new Promise(promise)));
        return new Disk(hardState, log, longer);
    }

    /** Action Persist: the first write in the queue becomes durable. The first item of the queue must be a write. */
    Disk persist() {
        Write write = (Write) queue.getFirst();
        List<Item> rest = queue.subList(1, queue.size());
        return switch (write.durable()) {
            case HardState hard -> new Disk(hard, log, rest);
            case Entry entry -> new Disk(hardState, log.before(entry.index()).append(entry), rest);
            case SnapshotPoint point -> new Disk(hardState, log.under(point, write.voting()), rest);
            case Created _, Deleted _ -> throw new IllegalStateException("No action writes " + write.durable() + ".");
        };
    }

    /**
     * Removes each {@link Promise} at the head of the queue and sends its message, because all writes before it are
     * durable.
     */
    Disk release(Consumer<Message> sent) {
        int kept = 0;
        while (kept < queue.size() && queue.get(kept) instanceof Promise promise) {
            sent.accept(promise.message());
            kept++;
        }
        return kept == 0 ? this : new Disk(hardState, log, List.copyOf(queue.subList(kept, queue.size())));
    }

    boolean holds(Entry entry) {
        return entry.index() <= log.base().index() || log.matches(entry.index(), entry.term());
    }

    int writesWaiting() {
        return (int) queue.stream().filter(Write.class::isInstance).count();
    }

    @Override
    public String toString() {
        String waiting = writesWaiting() == 0 ? "" : ", " + writesWaiting() + " writes waiting";
        return "term " + hardState.term() + ", vote " + hardState.votedFor() + ", log " + log + ", configuration "
                + log.configuration() + waiting;
    }
}
