package io.ringleader.raft;

import io.ringleader.lab.script.MessageText;
import io.ringleader.lab.script.NodeEvents;
import io.ringleader.lab.script.RaftNode;
import io.ringleader.lab.script.Settings;
import io.ringleader.raft.Message.PreVoteReply;
import io.ringleader.raft.Message.VoteReply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * A single real node with the id 1. The test plays the part of all other nodes: it sends messages to this node, and
 * reads the answers as text (see {@link MessageText}). The disk of the node completes each write at once, unless the
 * test asks otherwise.
 */
final class OneNode implements NodeEvents {
    static final int ID = 1;

    final RaftNode node;
    final List<Effects.Read> reads = new ArrayList<>();
    final List<Long> refusedReads = new ArrayList<>();
    private final List<Message> sent = new ArrayList<>();
    private long nowNanos;

    private OneNode(Configuration first, Settings settings) {
        node = new RaftNode(ID, first, settings, this, StepObserver.NONE);
    }

    /**
     * Begins to build a node in a group with this many voters. For example,
     * {@code OneNode.of(3).log("[1@1 2@2]").leaderOf(3)} is the leader of term 3 in a group of three, and had two
     * entries before its election.
     */
    static Start of(int voters) {
        return new Start(
                new Configuration(0, LongStream.rangeClosed(1, voters).boxed().toList()));
    }

    /** Builds a node. The methods say what the node finds on its disk when it starts. By default, it finds nothing. */
    static final class Start {
        private final Configuration voters;
        private Settings settings = new Settings();
        private long votedFor = HardState.NOBODY;
        private List<Entry> snapshot = List.of();
        private List<Entry> log = List.of();

        private Start(Configuration voters) {
            this.voters = voters;
        }

        Start settings(Settings changed) {
            settings = changed;
            return this;
        }

        Start votedFor(long candidate) {
            votedFor = candidate;
            return this;
        }

        /** Puts a snapshot of these entries on the disk, for example {@code [1@1 2@1]}. The log begins after them. */
        Start snapshot(String entries) {
            snapshot = RaftNode.entries(entries);
            return this;
        }

        /**
         * Puts these entries into the log. For example, {@code [1@1 2@2]} is entry 1 of term 1 and entry 2 of term 2.
         */
        Start log(String entries) {
            log = RaftNode.entries(entries);
            return this;
        }

        /** Starts the node as a follower in this term. The node knows no leader yet. */
        OneNode inTerm(long term) {
            OneNode one = new OneNode(voters, settings);
            one.node.onDisk(new HardState(term, votedFor), snapshot, log);
            one.node.start(0);
            return one;
        }

        /**
         * Starts the node, and lets all voters elect it as the leader of this term. The last entry in its log is its
         * no-op.
         */
        OneNode leaderOf(long term) {
            OneNode one = inTerm(term - 1);
            one.winElection();
            return one;
        }
    }

    /** A replica that has just been created, and is in no configuration. */
    static OneNode learner() {
        return of(0).inTerm(0);
    }

    static OneNode fresh(int voters) {
        return of(voters).inTerm(0);
    }

    /**
     * Returns the leader of term 1. All nodes have its no-op, which is entry 1. {@link #sent} returns only what the
     * leader sends from now on.
     */
    static OneNode settledLeader(int voters) {
        OneNode one = of(voters).leaderOf(1);
        one.others().forEach(voter -> one.matched(voter, 1));
        one.sent();
        return one;
    }

    /** Lets the node begin a new term and win the election: all other nodes vote for it. */
    void winElection() {
        campaign();
        for (long voter : others()) {
            receive(new VoteReply(voter, ID, raft().term(), true));
        }
    }

    /**
     * Lets the node begin an election: its election timeout expires, and all other nodes grant the pre-vote. Then
     * {@link #sent} returns its requests for votes.
     */
    void campaign() {
        timeout();
        sent();
        long next = raft().term() + 1;
        for (long voter : others()) {
            receive(new PreVoteReply(voter, ID, next, true));
        }
    }

    List<Long> others() {
        return raft().configuration().servers().stream()
                .filter(voter -> voter != ID)
                .toList();
    }

    Raft raft() {
        return node.raft();
    }

    RaftState state() {
        return node.raft().state();
    }

    Progress progress(long voter) {
        return state().progressOf(voter);
    }

    /**
     * Gives the node a message. The text has the same format as in {@link #sent}, for example
     * {@code 2>1 RequestVote t3 log 4@2}.
     */
    void receive(String message) {
        receive(MessageText.parse(message));
    }

    void receive(Message message) {
        node.receive(message, nowNanos);
    }

    void timeout() {
        nowNanos = Math.max(nowNanos, state().electionDeadlineNanos());
        node.tick(nowNanos);
    }

    /** Moves the clock, and lets the node handle what is due. */
    void pass(long nanos) {
        nowNanos += nanos;
        node.tick(nowNanos);
    }

    /** Moves the clock. The node notices this only at its next event. */
    void advance(long nanos) {
        nowNanos += nanos;
    }

    /** Moves the clock, and reports this time as a pause of the owner. */
    void pause(long nanos) {
        nowNanos += nanos;
        raft().paused(nanos, nowNanos);
    }

    long now() {
        return nowNanos;
    }

    void propose(String text) {
        node.propose(RaftNode.payload(text));
    }

    void read(long readId) {
        node.read(readId, nowNanos);
    }

    void diskIsManual() {
        node.diskIsAutomatic(false);
    }

    /** Crashes the node, so that it loses everything that is not durable, and starts it again. */
    void restart() {
        node.crash(0);
        sent.clear();
        node.start(nowNanos);
    }

    /** A follower acknowledges the leader's log up to this index. */
    void matched(long follower, long index) {
        receive(Message.AppendReply.matched(follower, ID, raft().term(), index));
    }

    /** Nodes 2 and 3 acknowledge the leader's log up to this index, one after the other. */
    void matchedBy2And3(long index) {
        matched(2, index);
        matched(3, index);
    }

    // ---- what the node did

    /** Returns the messages that the node has sent since the last call, as text. */
    List<String> sent() {
        List<String> texts = sent.stream().map(MessageText::of).toList();
        sent.clear();
        return texts;
    }

    /** Like {@link #sent}, but returns the messages themselves. */
    List<Message> sentMessages() {
        List<Message> messages = List.copyOf(sent);
        sent.clear();
        return messages;
    }

    /**
     * Returns the messages that the node has sent to one other node since the last call. Messages to the remaining
     * nodes are dropped, so no later call returns them.
     */
    List<String> sentTo(long voter) {
        List<String> texts = sent.stream()
                .filter(message -> message.to() == voter)
                .map(MessageText::of)
                .toList();
        sent.clear();
        return texts;
    }

    /** The log as text. */
    String log() {
        RaftLog log = state().log;
        return MessageText.entries(log.slice(log.firstIndex(), log.lastIndex(), Long.MAX_VALUE));
    }

    String appliedEntries() {
        return MessageText.entries(node.applied());
    }

    @Override
    public void sent(RaftNode from, Message message) {
        sent.add(message);
    }

    @Override
    public void readServed(RaftNode from, Effects.Read read) {
        reads.add(read);
    }

    @Override
    public void readRefused(RaftNode from, long readId) {
        refusedReads.add(readId);
    }
}
