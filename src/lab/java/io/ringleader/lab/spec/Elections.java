package io.ringleader.lab.spec;

import static io.ringleader.lab.spec.Outcome.disabled;
import static io.ringleader.lab.spec.Outcome.next;

import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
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
import io.ringleader.raft.Role;

/** The actions for terms, votes and new leaders (§5.1, §5.2, §5.4.1), with the preliminary vote (thesis §9.6). */
final class Elections {
    private Elections() {}

    // ---- terms (§5.1)

    /** If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to follower. */
    static Action updateTerm(Message message) {
        return new Action("UpdateTerm", server -> {
            if (message.term() <= server.currentTerm()) {
                return disabled("the message's term " + message.term() + " is not above the current term "
                        + server.currentTerm());
            }
            return next(server.as(Role.FOLLOWER, HardState.NOBODY).inTerm(message.term(), HardState.NOBODY))
                    .writing(new HardState(message.term(), HardState.NOBODY));
        });
    }

    /**
     * Refuses a request of an old term ("Reply false if term < currentTerm"), so that its sender learns the current
     * term. Ignores other messages of an old term.
     */
    static Action answerStale(Message message) {
        return new Action("AnswerStale", server -> {
            if (message.term() >= server.currentTerm()) {
                return disabled(
                        "the message's term " + message.term() + " is not below the current " + server.currentTerm());
            }
            return switch (message) {
                case AppendEntries _, Heartbeat _, InstallSnapshot _ ->
                    next(server)
                            .sending(new AppendReply(
                                    server.id(), message.from(), server.currentTerm(), false, 0, 0, 0, 1));
                case RequestVote _ ->
                    next(server).sending(new VoteReply(server.id(), message.from(), server.currentTerm(), false));
                case PreVote _,
                        PreVoteReply _,
                        VoteReply _,
                        AppendReply _,
                        HeartbeatReply _,
                        ReadIndex _,
                        ReadIndexReply _,
                        SnapshotReply _,
                        TimeoutNow _,
                        Removed _ -> next(server);
            };
        });
    }

    /**
     * A leader becomes a follower. The implementation does this if it has lost contact with a majority, or if its disk
     * is stuck (thesis §6.2). The specification allows it at any time.
     */
    static Action stepDown() {
        return new Action(
                "StepDown",
                server -> server.isLeader()
                        ? next(server.as(Role.FOLLOWER, HardState.NOBODY))
                        : disabled("it does not lead"));
    }

    // ---- the preliminary vote (thesis §9.6)

    /**
     * The election timeout elapses. This server asks whether it could win the next election. A follower becomes a
     * pre-candidate for this, and a candidate continues to count the votes of its term.
     */
    static Action timeout() {
        return new Action(
                "Timeout",
                server -> server.isLeader() || !server.isVoter()
                        ? disabled("a leader has no election timeout, nor has a server that its configuration does not"
                                + " name")
                        : next((server.role() == Role.CANDIDATE
                                        ? server.withoutPreVotes()
                                        : server.as(Role.PRE_CANDIDATE, HardState.NOBODY))
                                .withPreVote(server.id())));
    }

    /** Grants a preliminary vote. If this server is a pre-candidate itself, it becomes a follower. */
    static Action grantPreVote(PreVote request) {
        return new Action("GrantPreVote", server -> {
            if (request.term() <= server.currentTerm()) {
                return disabled("the term " + request.term() + " that it would campaign in is not above the current "
                        + server.currentTerm());
            }
            if (!server.log().isAtMost(request.lastLogIndex(), request.lastLogTerm())) {
                return disabled("the asker's log is not up-to-date");
            }
            boolean givesWay = server.role() == Role.PRE_CANDIDATE;
            return next(givesWay ? server.as(Role.FOLLOWER, HardState.NOBODY) : server.withoutPreVotes())
                    .sending(new PreVoteReply(server.id(), request.from(), request.term(), true));
        });
    }

    /** Refuses a preliminary vote. This is always allowed, because a refusal is always safe. */
    static Action refusePreVote(PreVote request) {
        return new Action(
                "RefusePreVote",
                server -> next(server)
                        .sending(new PreVoteReply(server.id(), request.from(), server.currentTerm(), false)));
    }

    static Action countPreVote(PreVoteReply reply) {
        return new Action("CountPreVote", server -> {
            boolean counts = server.asksForPreVotes() && reply.granted() && reply.term() == server.currentTerm() + 1;
            return next(counts ? server.withPreVote(reply.from()) : server);
        });
    }

    // ---- the election (§5.2)

    /**
     * A server with preliminary votes from a majority becomes a candidate: it increments its term and votes for
     * itself. Then it asks the other servers for their votes, see {@link #ask}.
     */
    static Action campaign() {
        return new Action("Campaign", server -> {
            if (!server.hasPreVotesOfMajority()) {
                return disabled("it has no majority of preliminary votes, but those of "
                        + server.part().preVotes());
            }
            return startElection(server);
        });
    }

    /**
     * The leader has asked this server to take over (thesis §3.10). So this server starts an election without a
     * preliminary vote.
     */
    static Action campaignAtOnce(TimeoutNow order) {
        return new Action("CampaignAtOnce", server -> {
            if (order.term() != server.currentTerm() || server.isLeader() || !server.isVoter()) {
                return disabled("the order is of term " + order.term() + " and it is " + server.role() + " in term "
                        + server.currentTerm());
            }
            return startElection(server);
        });
    }

    private static Outcome startElection(Server server) {
        long term = server.currentTerm() + 1;
        // The candidate may count its own vote only after this vote is durable. So the candidate sends the vote to
        // itself, in a message that waits for the disk.
        return next(server.inTerm(term, server.id()).as(Role.CANDIDATE, HardState.NOBODY))
                .writing(new HardState(term, server.id()))
                .sending(new VoteReply(server.id(), server.id(), term, true));
    }

    /**
     * A candidate or pre-candidate asks another server for its vote. The message contains the index and the term of the
     * last entry in the sender's log.
     */
    static Action ask(Message message) {
        return new Action("RequestVote", server -> {
            boolean real = message instanceof RequestVote;
            long term = real ? server.currentTerm() : server.currentTerm() + 1;
            if (!(real ? server.role() == Role.CANDIDATE : server.asksForPreVotes()) || message.term() != term) {
                return disabled("it does not run for election in term " + message.term());
            }
            long index = real ? ((RequestVote) message).lastLogIndex() : ((PreVote) message).lastLogIndex();
            long lastTerm = real ? ((RequestVote) message).lastLogTerm() : ((PreVote) message).lastLogTerm();
            return server.log().lastIndex() == index && server.log().lastTerm() == lastTerm
                    ? next(server)
                    : disabled("its log does not end with " + index + "@" + lastTerm);
        });
    }

    /**
     * Answers a request for a vote (RequestVote RPC in Figure 2). The receiver may vote for a candidate that its own
     * configuration does not name, because this configuration may be out of date (§6).
     */
    static Action handleRequestVote(RequestVote request) {
        return new Action("HandleRequestVote", server -> {
            if (request.term() != server.currentTerm()) {
                return disabled(
                        "the request is of term " + request.term() + ", the current is " + server.currentTerm());
            }
            boolean free = server.votedFor() == HardState.NOBODY || server.votedFor() == request.from();
            boolean granted = free && server.log().isAtMost(request.lastLogIndex(), request.lastLogTerm());
            VoteReply reply = new VoteReply(server.id(), request.from(), server.currentTerm(), granted);
            if (!granted || server.votedFor() == request.from()) {
                return next(server).sending(reply);
            }
            return next(server.inTerm(server.currentTerm(), request.from()))
                    .writing(new HardState(server.currentTerm(), request.from()))
                    .sending(reply);
        });
    }

    /**
     * Refuses the vote, because this server has lately received a message from a leader. This leader may have a lease:
     * it may answer reads without asking other servers, so no other leader may be elected yet. A refusal is always
     * safe.
     */
    static Action refuseVote(RequestVote request) {
        return new Action(
                "RefuseVote",
                server -> request.transfer()
                        ? disabled("the leader itself asked for this election")
                        : next(server)
                                .sending(new VoteReply(server.id(), request.from(), server.currentTerm(), false)));
    }

    /**
     * Ignores a request for a vote, because this server has lately received a message from its leader (thesis §4.2.3).
     */
    static Action ignoreDisruption(RequestVote request) {
        return new Action(
                "IgnoreDisruption",
                server -> request.transfer()
                        ? disabled("the leader itself asked for this election")
                        : request.term() <= server.currentTerm()
                                ? disabled("a request of the current term must be answered")
                                : next(server));
    }

    static Action countVote(VoteReply reply) {
        return new Action("CountVote", server -> {
            boolean counts = server.role() == Role.CANDIDATE && reply.granted() && reply.term() == server.currentTerm();
            return next(counts ? server.withVote(reply.from()) : server);
        });
    }

    /**
     * A candidate with votes from a majority of the voters in its newest configuration becomes the leader. It begins
     * its term with an empty entry (§8).
     */
    static Action becomeLeader() {
        return new Action("BecomeLeader", server -> {
            if (server.role() != Role.CANDIDATE || !server.hasVotesOfMajority()) {
                return disabled("it is " + server.role() + " with the votes of "
                        + server.part().votes() + " out of " + server.configuration());
            }
            Entry opening = new Entry(server.log().lastIndex() + 1, server.currentTerm(), EntryType.NOOP, new byte[0]);
            return next(server.as(Role.LEADER, server.id())
                            .with(Leading.from(opening.index()))
                            .with(server.log().append(opening)))
                    .writing(opening);
        });
    }

    /**
     * This server becomes a follower of the sender, because only the leader of the current term can have sent this
     * message (§5.2).
     */
    static Action follow(Message message) {
        return new Action("Follow", server -> {
            if (message.term() != server.currentTerm()) {
                return disabled(
                        "the message is of term " + message.term() + ", the current is " + server.currentTerm());
            }
            if (server.isLeader()) {
                return disabled("it leads term " + server.currentTerm() + " itself: two leaders in one term");
            }
            return next(server.as(Role.FOLLOWER, message.from()));
        });
    }

    /** Ignores a message that has no meaning for a server in this role. */
    static Action drop() {
        return new Action("Drop", Outcome::next);
    }

    /**
     * Changes nothing. The server may still send messages in the same step. Each of these messages needs an action of
     * its own, see {@link Explanations#ofSending}.
     */
    static Action stutter() {
        return new Action("Stutter", Outcome::next);
    }
}
