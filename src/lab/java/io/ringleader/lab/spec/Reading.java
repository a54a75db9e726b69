package io.ringleader.lab.spec;

import static io.ringleader.lab.spec.Outcome.disabled;
import static io.ringleader.lab.spec.Outcome.next;

import io.ringleader.raft.HardState;
import io.ringleader.raft.Message.ReadIndex;
import io.ringleader.raft.Message.ReadIndexReply;
import io.ringleader.raft.Step;
import io.ringleader.raft.TermReport;
import java.util.OptionalLong;

/** Linearizable reads without log entries, at the leader and at followers (thesis §6.4). */
final class Reading {
    private Reading() {}

    /**
     * Facts about the whole cluster at this moment.
     *
     * @param committed the highest index that any server has committed
     * @param lastLedTerm the latest term that had a leader
     * @param leases whether leaders may have leases
     */
    record Moment(long committed, long lastLedTerm, boolean leases) {
        /**
         * Returns whether this leader may have a lease, with which it answers reads without asking other servers. A
         * leader has no lease if there is a leader of a later term, because a lease ends before another leader can be
         * elected. It also has no lease if it has asked another server to start an election, or has not committed an
         * entry of its own term yet.
         */
        boolean mayHaveLease(Server leader) {
            return leases
                    && lastLedTerm <= leader.currentTerm()
                    && !leader.leading().ordered()
                    && leader.commitIndex() >= leader.leading().firstIndex();
        }
    }

    static Action askRead(long readId, Moment now) {
        return new Action(
                "AskRead",
                server -> next(
                        server.isLeader()
                                ? waiting(server, new Leading.Asker(server.id(), readId), now)
                                : server.with(server.following().withRead(readId, now.committed()))));
    }

    private static Server waiting(Server server, Leading.Asker asker, Moment now) {
        Leading leading = server.leading();
        long mustSee = asker.server() == server.id() ? now.committed() : 0;
        return leading.reads().containsKey(asker)
                ? server
                : server.with(leading.withRead(
                        asker,
                        new Leading.Read(server.commitIndex(), leading.round(), mustSee, now.mayHaveLease(server))));
    }

    /** The server serves a read. Before that, it must have committed everything that the read must see. */
    static Action serveRead(long readId, long readIndex) {
        return new Action("ServeRead", server -> {
            Leading.Asker own = new Leading.Asker(server.id(), readId);
            if (!server.leading().reads().containsKey(own)) {
                return serveAtFollower(server, readId, readIndex);
            }
            String why = whyNotProven(server, own, readIndex);
            return why == null ? next(server.with(server.leading().withoutRead(own))) : disabled(why);
        });
    }

    private static Outcome serveAtFollower(Server server, long readId, long readIndex) {
        Following.Read read = server.following().reads().get(readId);
        if (read == null) {
            return disabled("nobody waits for it at this server");
        } else if (!read.isAnswered()) {
            return disabled("no leader has answered a question that left after it had come");
        } else if (readIndex < read.readIndex() || readIndex > server.commitIndex()) {
            return disabled("the read index " + readIndex + " is not between " + read.readIndex()
                    + ", which the leader told, and " + server.commitIndex() + ", which is committed here");
        }
        return readIndex >= read.mustSee()
                ? next(server.with(server.following().withoutRead(readId)))
                : disabled("index " + read.mustSee() + " was committed before it was asked: a stale read");
    }

    /**
     * Returns why the leader must not answer {@code asker} yet; null if it may answer. {@code asker} is a read of the
     * leader itself, or a {@code ReadIndex} of a follower. Before the leader answers, it must know what is committed.
     * It must also know that no newer leader had been elected when the read arrived. A follower sends its
     * {@code ReadIndex} after its reads have arrived, so this message counts like the answer to a later round.
     */
    private static String whyNotProven(Server server, Leading.Asker asker, long readIndex) {
        Leading leading = server.leading();
        Leading.Read read = leading.reads().get(asker);
        if (server.commitIndex() < leading.firstIndex()) {
            return "no entry of the leader's own term is committed yet";
        }
        boolean isConfirmed = Membership.isMajority(
                server.configuration(),
                voter -> voter == server.id()
                        || voter == asker.server()
                        || leading.answered().getOrDefault(voter, 0L) > read.round());
        if (!read.leased() && !isConfirmed) {
            return "no majority has answered a round after round " + read.round() + ": " + leading.answered();
        } else if (readIndex < read.commitIndex() || readIndex > server.commitIndex()) {
            return "the read index " + readIndex + " is not between " + read.commitIndex()
                    + ", which was committed when it was asked, and " + server.commitIndex();
        }
        return readIndex >= read.mustSee()
                ? null
                : "index " + read.mustSee() + " was committed before it was asked: a stale read";
    }

    /** The server refuses a read. This is always allowed, because the client can ask another server. */
    static Action refuseRead(long readId) {
        return new Action("RefuseRead", server -> {
            Server without = server.with(server.following().withoutRead(readId));
            return next(
                    server.isLeader()
                            ? without.with(server.leading().withoutRead(new Leading.Asker(server.id(), readId)))
                            : without);
        });
    }

    // ---- between a follower and its leader

    static Action askForReadIndex(ReadIndex message) {
        return new Action("AskForReadIndex", server -> {
            boolean follows = !server.isLeader() && server.leader() != HardState.NOBODY;
            if (!follows || server.leader() != message.to() || server.currentTerm() != message.term()) {
                return disabled("it does not follow server " + message.to() + " in term " + message.term());
            }
            return message.ask() > server.following().lastAsk()
                    ? next(server.with(server.following().asking(message.ask())))
                    : disabled("it has asked under this number before");
        });
    }

    static Action handleReadIndex(ReadIndex question, Moment now) {
        return new Action(
                "HandleReadIndex",
                server -> next(
                        server.isLeader() && question.term() == server.currentTerm()
                                ? waiting(server, new Leading.Asker(question.from(), question.ask()), now)
                                : server));
    }

    static Action answerReadIndex(ReadIndexReply message) {
        return new Action("AnswerReadIndex", server -> {
            Leading.Asker asker = new Leading.Asker(message.to(), message.ask());
            Leading leading = server.leading();
            if (!leading.reads().containsKey(asker) || message.term() != server.currentTerm()) {
                return disabled("server " + message.to() + " does not wait for it at the leader of this term");
            }
            String why = whyNotProven(server, asker, message.readIndex());
            return why == null ? next(server.with(leading.withoutReadsUpTo(asker))) : disabled(why);
        });
    }

    /**
     * The leader has replied with its commit index. If the last entry in this server's log has the current term, the
     * leader has sent this entry, so both logs are equal up to it (Log Matching, §5.3). Then this server also commits
     * its own entries up to the leader's commit index.
     */
    static Action handleReadIndexReply(ReadIndexReply reply) {
        return new Action(
                "HandleReadIndexReply",
                server -> next(committedLikeLeader(server, reply.readIndex())
                        .with(server.following().answered(reply.ask(), reply.readIndex()))));
    }

    private static Server committedLikeLeader(Server server, long leadersCommitIndex) {
        Log log = server.log();
        long shared = log.lastTerm() == server.currentTerm() ? log.lastIndex() : 0;
        return server.committedTo(Math.min(leadersCommitIndex, shared));
    }

    // ---- by a term report

    /** Any server may report its term. Only a leader may add a read index. */
    static Action reportTerm(TermReport report) {
        return new Action("ReportTerm", server -> {
            if (report.from() != server.id() || report.term() != server.currentTerm()) {
                return disabled("this is not its id and its term");
            }
            return report.readIndex() == TermReport.NONE || mayGiveIndex(server, report.to(), report.readIndex())
                    ? next(server)
                    : disabled("it cannot give this read index to server " + report.to());
        });
    }

    /**
     * A server in the term of the report takes the leader's commit index as the read index.
     *
     * @param mustSee see {@link TermReports#mustSee}
     */
    static Action confirmRead(Step.ReadConfirmed read, OptionalLong mustSee) {
        TermReport report = read.report();
        return new Action("ConfirmRead", server -> {
            if (mustSee.isEmpty() || report.to() != server.id() || report.term() != server.currentTerm()) {
                return disabled("no server has made this report for it in its current term");
            }
            boolean isProven = server.isLeader()
                    ? mayGiveIndex(server, report.from(), read.readIndex())
                    : report.readIndex() != TermReport.NONE && report.readIndex() == read.readIndex();
            Following waiting = server.following().withRead(read.readId(), mustSee.getAsLong(), read.readIndex());
            return isProven
                    ? next(committedLikeLeader(server, read.readIndex()).with(waiting))
                    : disabled("the report does not prove the read index " + read.readIndex());
        });
    }

    /** The index must be the commit index of a leader that knows what is committed, and is a majority with the follower. */
    private static boolean mayGiveIndex(Server server, long follower, long readIndex) {
        return server.isLeader()
                && readIndex == server.commitIndex()
                && readIndex >= server.leading().firstIndex()
                && Membership.isMajority(server.configuration(), voter -> voter == server.id() || voter == follower);
    }
}
