package io.ringleader.lab.project;

import java.util.List;
import java.util.Objects;

/** What a student writes: the rules of one Raft server. The records have the fields of Figure 2. */
public interface Rules {
    /** Called every 10 simulated milliseconds. */
    void tick();

    VoteReply onRequestVote(RequestVote request);

    /** Server {@code from} has answered a request of this server. */
    void onVoteReply(int from, RequestVote request, VoteReply reply);

    AppendReply onAppendEntries(AppendEntries request);

    /** Server {@code from} has answered a request of this server. */
    void onAppendReply(int from, AppendEntries request, AppendReply reply);

    /** From stage 4 on. The request continues the snapshot. The reply reaches the leader's {@link #onAppendReply}. */
    default AppendReply onSnapshot(AppendEntries request, Snapshot snapshot) {
        throw new UnsupportedOperationException("Write onSnapshot in Node.");
    }

    /** A client has sent a command. Called only on a leader. */
    void onCommand(String command);

    /** @param command empty for a no-op (§8) */
    record Entry(int term, String command) {
        public Entry {
            Objects.requireNonNull(command, "The command of an entry is null. A no-op has the command \"\"");
        }
    }

    /** A request or a reply. */
    sealed interface Message {
        int term();
    }

    /** What {@link Server#send} accepts. */
    sealed interface Request extends Message {}

    /** @param preVote optional, for thesis §9.6 */
    record RequestVote(int term, int candidateId, int lastLogIndex, int lastLogTerm, boolean preVote)
            implements Request {
        public RequestVote(int term, int candidateId, int lastLogIndex, int lastLogTerm) {
            this(term, candidateId, lastLogIndex, lastLogTerm, false);
        }
    }

    record VoteReply(int term, boolean voteGranted) implements Message {}

    record AppendEntries(
            int term, int leaderId, int prevLogIndex, int prevLogTerm, List<Entry> entries, int leaderCommit)
            implements Request {
        public AppendEntries {
            entries = List.copyOf(Objects.requireNonNull(entries, "The entries are null. A heartbeat has List.of()"));
        }
    }

    /** The last two fields are optional, for the optimization at the end of §5.3. */
    record AppendReply(int term, boolean success, int conflictTerm, int conflictIndex) implements Message {
        public AppendReply(int term, boolean success) {
            this(term, success, 0, 0);
        }
    }
}
