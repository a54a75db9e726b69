package io.ringleader.lab.spec;

import static io.ringleader.lab.spec.Outcome.disabled;
import static io.ringleader.lab.spec.Outcome.next;

import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.Message.AppendReply;
import io.ringleader.raft.Message.Heartbeat;
import io.ringleader.raft.Message.HeartbeatReply;
import io.ringleader.raft.Message.TimeoutNow;

/**
 * The actions that replicate the log (§5.3, §5.4.2). A leader sends entries while it writes them to its own disk
 * (thesis §10.2.1). The actions for heartbeats (thesis §6.4) and for leadership transfer (thesis §3.10) are also here.
 */
final class Replicating {
    private Replicating() {}

    // ---- leader

    /** If command received from client: append entry to local log. */
    static Action clientRequest(byte[] payload) {
        return new Action("ClientRequest", server -> {
            if (!server.isLeader()) {
                return disabled("it does not lead");
            }
            Entry entry = new Entry(server.log().lastIndex() + 1, server.currentTerm(), EntryType.COMMANDS, payload);
            return next(server.with(server.log().append(entry))).writing(entry);
        });
    }

    /**
     * The leader sends entries to another server. The implementation begins with the entry at nextIndex. The
     * specification allows any beginning.
     *
     * <p>A learner receives only committed entries. Otherwise a learner that becomes a voter could have a longer log
     * than all other voters, and refuse to vote for them. It would not start an election either, because it does not
     * know yet that it is a voter. So the group might never elect a leader.
     */
    static Action appendEntries(AppendEntries message) {
        return new Action("AppendEntries", server -> {
            Log log = server.log();
            if (!server.isLeader() || message.term() != server.currentTerm()) {
                return disabled("it does not lead term " + message.term());
            }
            if (!log.matches(message.prevLogIndex(), message.prevLogTerm())) {
                return disabled("its log has no entry " + message.prevLogIndex() + "@" + message.prevLogTerm());
            }
            long index = message.prevLogIndex();
            for (Entry entry : message.entries()) {
                index++;
                if (entry.index() != index || !log.has(index) || !entry.equals(log.entry(index))) {
                    return disabled("entry " + entry + " is not that of its log");
                }
            }
            // Suppose entry 9 is a configuration that removes the receiver. The receiver is still a voter for the
            // entries up to 8, so the leader may send them before they are committed.
            boolean mayVote = server.configuration().names(message.to())
                    || log.configurationAt(index).names(message.to());
            if (index > server.commitIndex() && !mayVote) {
                return disabled("server " + message.to() + " does not vote, and entry " + index + " is not committed");
            }
            return message.leaderCommit() == server.commitIndex()
                    ? next(server)
                    : disabled("its commit index is " + server.commitIndex());
        });
    }

    /**
     * The leader sends an AppendReply to itself when entries in its log are durable on its own disk. So it can count
     * itself in the same way as a follower.
     */
    static Action acknowledgeOwnLog(AppendReply message) {
        return new Action(
                "AcknowledgeOwnLog",
                server -> server.isLeader()
                                && message.to() == server.id()
                                && message.term() == server.currentTerm()
                                && message.success()
                                && message.matchIndex() <= server.log().lastIndex()
                        ? next(server)
                        : disabled("only a leader acknowledges its own log, and no more than it has"));
    }

    /**
     * The leader receives the reply to an AppendEntries. If the follower has appended the entries, the leader raises
     * the match index of the follower. A refusal changes nothing, because the specification has no nextIndex: a leader
     * may send entries from any index.
     */
    static Action handleAppendReply(AppendReply reply) {
        return new Action("HandleAppendReply", server -> {
            if (!server.isLeader() || reply.term() != server.currentTerm() || !reply.success()) {
                return next(server);
            }
            if (reply.matchIndex() > server.log().lastIndex()) {
                return disabled("the match index " + reply.matchIndex() + " is beyond the leader's log");
            }
            return next(raiseMatch(server, reply.from(), reply.matchIndex()));
        });
    }

    static Server raiseMatch(Server server, long follower, long index) {
        Leading leading = server.leading();
        return index <= leading.matchIndex(follower) ? server : server.with(leading.withMatch(follower, index));
    }

    /**
     * If there exists an N such that N > commitIndex, a majority of matchIndex[i] ≥ N, and log[N].term == currentTerm:
     * set commitIndex = N (§5.3, §5.4.2). The leader counts itself only if entry N is on its own disk. N need not be
     * the highest such index.
     */
    static Action advanceCommitIndex(long n) {
        return new Action("AdvanceCommitIndex", server -> {
            long matched = server.leading().matchedByMajority(server.configuration());
            if (!server.isLeader() || n <= server.commitIndex() || n > matched) {
                return disabled("no majority has more than is committed, up to " + n + ": " + server.leading());
            }
            return server.log().term(n) == server.currentTerm()
                    ? next(server.committedTo(n))
                    : disabled("entry " + n + " is of term " + server.log().term(n)
                            + ", and only entries of the leader's own term are committed by counting (§5.4.2)");
        });
    }

    /**
     * Resets the match index of a follower. The follower may have restarted, so the leader has to find out again which
     * entries the follower has.
     */
    static Action forget(long follower) {
        return new Action(
                "Forget",
                server -> next(
                        server.isLeader() && follower != server.id()
                                ? server.with(server.leading().withMatch(follower, 0))
                                : server));
    }

    // ---- follower

    /** A follower handles an AppendEntries (AppendEntries RPC in Figure 2, steps 2 to 5 of the receiver). */
    static Action handleAppendEntries(AppendEntries request) {
        return new Action("HandleAppendEntries", server -> {
            Log log = server.log();
            if (request.prevLogIndex() < log.base().index()) {
                // This follower has compacted the entry at prevLogIndex. So the entry is committed, and the leader has
                // the same entry.
                return next(server).sending(matched(server, request, server.commitIndex()));
            }
            // 2. Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm
            if (!log.matches(request.prevLogIndex(), request.prevLogTerm())) {
                return next(server)
                        .sending(new AppendReply(
                                server.id(),
                                request.from(),
                                server.currentTerm(),
                                false,
                                0,
                                request.prevLogIndex(),
                                0,
                                0));
            }
            Outcome.Taken taken = next(server);
            for (Entry entry : request.entries()) {
                if (log.matches(entry.index(), entry.term())) {
                    continue;
                }
                if (entry.index() <= server.commitIndex()) {
                    return disabled("entry " + entry + " conflicts with a committed one (Leader Completeness)");
                }
                // 3. If an existing entry conflicts with a new one, delete the existing entry and all that follow it
                // 4. Append any new entries not already in the log
                log = log.before(entry.index()).append(entry);
                taken = taken.writing(entry);
            }
            // 5. If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)
            long lastNew = request.prevLogIndex() + request.entries().size();
            Server after = server.with(log).committedTo(Math.min(request.leaderCommit(), lastNew));
            return new Outcome.Taken(after, taken.writes(), taken.sent()).sending(matched(server, request, lastNew));
        });
    }

    private static AppendReply matched(Server server, AppendEntries request, long index) {
        return new AppendReply(server.id(), request.from(), server.currentTerm(), true, index, 0, 0, 0);
    }

    // ---- heartbeats, which show that a leader may answer reads (thesis §6.4)

    static Action heartbeat(Heartbeat message) {
        return new Action("Heartbeat", server -> {
            if (!server.isLeader() || message.term() != server.currentTerm()) {
                return disabled("it does not lead term " + message.term());
            }
            long known = Math.min(server.leading().matchIndex(message.to()), server.commitIndex());
            return message.commitIndex() <= known
                    ? next(server.with(server.leading().withRound(message.readRound())))
                    : disabled("server " + message.to() + " is known to have committed entries up to " + known
                            + " only; beyond them its log may hold others");
        });
    }

    static Action handleHeartbeat(Heartbeat message) {
        return new Action(
                "HandleHeartbeat",
                server -> next(server.committedTo(
                                Math.min(message.commitIndex(), server.log().lastIndex())))
                        .sending(new HeartbeatReply(
                                server.id(), message.from(), server.currentTerm(), message.readRound())));
    }

    /**
     * The leader receives the reply to a heartbeat. The reply proves that its sender still followed this leader after
     * the round of heartbeats had begun. It says nothing about the sender's log.
     */
    static Action handleHeartbeatReply(HeartbeatReply reply) {
        return new Action(
                "HandleHeartbeatReply",
                server -> next(
                        server.isLeader() && reply.term() == server.currentTerm()
                                ? server.with(server.leading().withAnswer(reply.from(), reply.readRound()))
                                : server));
    }

    // ---- leadership transfer (thesis §3.10)

    /**
     * The leader begins to transfer its leadership to the target. The target must be a voter. If a change of the voters
     * is under way, the target must be one of the new voters.
     */
    static Action beginTransfer(long target) {
        return new Action(
                "BeginTransfer",
                server -> server.isLeader()
                                && target != server.id()
                                && Membership.lastVoters(server.configuration()).contains(target)
                        ? next(server)
                        : disabled("it does not lead, or server " + target + " is no voter who stays"));
    }

    /**
     * Asks the target to start an election. The target must have the whole log, so that it can win. A leader that is
     * not among the new voters does this even if nobody has requested a transfer.
     */
    static Action timeoutNow(TimeoutNow message) {
        return new Action("TimeoutNow", server -> {
            if (beginTransfer(message.to()).rule().apply(server) instanceof Outcome.Disabled disabled) {
                return disabled;
            }
            return server.leading().matchIndex(message.to()) == server.log().lastIndex()
                    ? next(server.with(server.leading().havingOrdered()))
                    : disabled("the target's log ends at " + server.leading().matchIndex(message.to()));
        });
    }
}
