package io.ringleader.driver;

import static io.ringleader.driver.RequestException.Reason.TRY_AGAIN;
import static io.ringleader.driver.RequestException.Reason.UNKNOWN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Created;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Message;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.Raft;
import io.ringleader.raft.RaftConfig;
import io.ringleader.raft.SnapshotPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Runs the requests and the forwarding of replica 1 in one thread. The test plays the replicas 2 and 3. */
class RequestsTest {
    private static final Created CREATED = Created.voter(1, List.of(1L, 2L, 3L));
    private static final byte[] COMMAND = Blobs.put(1, 10);

    private final Raft raft = new Raft(PersistentState.of(CREATED), RaftConfig.defaults(), new Random(1), 0);
    private final Mailbox<Task> applyThread = new Mailbox<>(1 << 20);
    private final Requests requests = new Requests(raft, new Blobs(), applyThread);
    private final List<Frame> frames = new ArrayList<>();
    private final List<Message> messages = new ArrayList<>();
    private final Forwarding forwarding = new Forwarding(raft, requests, frames::add, leader -> leader != 0, 100, 0);
    private final Request request = new Request(COMMAND);
    private long nowNanos;

    @Test
    void aCommandWaitsForALeaderAndGetsTheResultOfItsEntry() throws Exception {
        forwarding.submit(request);
        passTime();
        assertThat(frames).isEmpty();

        burst(heartbeat(2, 1, 0));
        forwarding.onReply(lastForward().accepted(2, 1));
        burst(entries(2, 1, 2, Blobs.put(7, 10), COMMAND));

        assertThat(request.result.getNow(null)).asString(UTF_8).isEqualTo("2");
    }

    @Test
    void aRefusedCommandIsSentAgainAfterAPause() throws Exception {
        forwarding.onReply(forwardToReplica2().refused());
        burst();
        assertThat(frames).hasSize(1);

        passTime();
        assertThat(frames).hasSize(2);
    }

    @Test
    void aCommandWithoutAnAnswerIsNeverSentAgain() throws Exception {
        forwardToReplica2();
        burst(entries(3, 2, 1, Blobs.put(7, 10)));
        passTime();

        assertThat(failure()).as("soon after the new leader is known").isEqualTo(UNKNOWN);
        passTime();
        assertThat(frames).hasSize(1);
    }

    @Test
    void aRefusalThatArrivesAfterTheFailureSendsNothing() throws Exception {
        Frame.Forward forward = forwardToReplica2();
        burst(heartbeat(3, 2, 0));
        passTime();
        forwarding.onReply(forward.refused());
        passTime();

        assertThat(failure()).isEqualTo(UNKNOWN);
        assertThat(frames).hasSize(1);
    }

    @Test
    void aCommandWaitsForItsAnswerWhileNoNewLeaderIsKnown() throws Exception {
        forwardToReplica2();
        passTime();
        burst(new Message.TimeoutNow(2, 1, 1));
        passTime();

        assertThat(raft.term()).isEqualTo(2);
        assertThat(timeOut()).isEqualTo(UNKNOWN);
    }

    /** Suppose the old leader lives, and has handed its leadership over. */
    @Test
    void theAnswerOfTheOldLeaderMayArriveJustAfterTheNewLeaderIsKnown() throws Exception {
        Frame.Forward forward = forwardToReplica2();
        passTime();
        burst(heartbeat(3, 2, 0));
        nowNanos += 50_000_000;
        burst();
        forwarding.onReply(forward.refused());
        passTime();

        assertThat(request.result).isNotDone();
        assertThat(frames).extracting(Frame::to).containsExactly(2L, 3L);
    }

    @Test
    void aCommandThatIsHeldAgainAfterARefusalHasNoEffectAtAStop() throws Exception {
        forwarding.onReply(forwardToReplica2().refused());
        request.failAtStop();

        assertThat(failure()).isEqualTo(TRY_AGAIN);
    }

    @Test
    void aForwardedCommandHasAnUnknownOutcomeAtAStop() throws Exception {
        forwardToReplica2();
        request.failAtStop();

        assertThat(failure()).isEqualTo(UNKNOWN);
    }

    @Test
    void aCommandThatTimesOutAfterARefusalHasNoEffect() throws Exception {
        forwarding.onReply(forwardToReplica2().refused());

        assertThat(timeOut()).isEqualTo(TRY_AGAIN);
        passTime();
        assertThat(frames).hasSize(1);
    }

    @Test
    void aReplacedCommandIsSentAgainOnlyWhenTheOtherEntryIsCommitted() throws Exception {
        forwarding.onReply(forwardToReplica2().accepted(1, 1));
        burst(entries(2, 1, 0, COMMAND));
        burst(entries(3, 2, 0, Blobs.put(7, 10)));
        passTime();
        assertThat(frames).hasSize(1);

        burst(heartbeat(3, 2, 1));
        passTime();
        assertThat(frames).extracting(Frame::to).containsExactly(2L, 3L);
    }

    @Test
    void aCommandThatTheNextLeaderCommitsHasItsResult() throws Exception {
        forwarding.onReply(forwardToReplica2().accepted(1, 1));
        burst(entries(2, 1, 0, COMMAND));
        commitSecondEntryInTerm2();

        assertThat(request.result.getNow(null)).asString(UTF_8).isEqualTo("1");
        assertThat(frames).hasSize(1);
    }

    /** Figure 8: the leader of term 2 replaces the entry here, but replica 2 still has it, and wins term 3. */
    @Test
    void aReplacedCommandThatALaterLeaderCommitsHasItsResult() throws Exception {
        forwarding.onReply(forwardToReplica2().accepted(1, 1));
        burst(entries(2, 1, 0, COMMAND));
        burst(entries(3, 2, 0, Blobs.put(7, 10)));
        passTime();
        List<Entry> log =
                List.of(new Entry(1, 1, EntryType.COMMANDS, COMMAND), new Entry(2, 3, EntryType.NOOP, new byte[0]));
        burst(new Message.AppendEntries(2, 1, 3, 0, 0, log, 2));
        passTime();

        assertThat(request.result.getNow(null)).asString(UTF_8).isEqualTo("1");
        assertThat(frames).hasSize(1);
    }

    @Test
    void aCommandThatASnapshotMayContainIsNeverSentAgain() throws Exception {
        forwarding.onReply(forwardToReplica2().accepted(1, 1));
        raft.snapshotLoaded(new SnapshotPoint(1, 1), CREATED.configuration());
        commitSecondEntryInTerm2();

        assertThat(failure()).isEqualTo(UNKNOWN);
        assertThat(frames).hasSize(1);
    }

    @Test
    void aCommandWhoseEntryHasOvertakenTheAnswerIsNeverSentAgain() throws Exception {
        Frame.Forward forward = forwardToReplica2();
        burst(entries(2, 1, 1, COMMAND));
        forwarding.onReply(forward.accepted(1, 1));
        commitSecondEntryInTerm2();

        assertThat(failure()).isEqualTo(UNKNOWN);
        assertThat(frames).hasSize(1);
    }

    @Test
    void unansweredCommandsDelayOnlyCommandsForTheSameLeader() throws Exception {
        forwarding.submit(new Request(new byte[1 << 20]));
        forwardToReplica2();
        assertThat(frames).hasSize(1);

        burst(heartbeat(3, 2, 0));
        assertThat(lastForward().command()).isEqualTo(COMMAND);
    }

    @Test
    void aFollowerRefusesAForwardedCommand() {
        Frame.Forward forward = new Frame.Forward(2, 1, 5, COMMAND);
        forwarding.onForward(forward);

        assertThat(frames).containsExactly(forward.refused());
    }

    @Test
    void theLeaderAnnouncesTheCommitOfAForwardedCommandAtOnce() throws Exception {
        lead();
        Frame.Forward forward = new Frame.Forward(2, 1, 5, COMMAND);
        forwarding.onForward(forward);
        burst();
        burst(Message.AppendReply.matched(3, 1, 1, 2));

        assertThat(frames)
                .containsExactly(forward.accepted(2, 1), new Frame.OfRaft(new Message.ReadIndexReply(1, 2, 1, 0, 2)));
    }

    @Test
    void anAnnouncedCommitConfirmsNoRead() throws Exception {
        Request read = new Request(new byte[0]);
        requests.read(read);
        burst(entries(2, 1, 0, COMMAND));
        burst(new Message.ReadIndexReply(2, 1, 1, 0, 1));

        assertThat(requests.appliedIndex()).isEqualTo(1);
        assertThat(read.result).isNotDone();
    }

    @Test
    void aProposalWhoseEntryIsLostFailsBeforeItsTimeout() throws Exception {
        lead();
        requests.propose(request, request::fail);
        burst();
        burst(entries(3, 2, 1, Blobs.put(7, 10)));

        assertThat(failure()).isEqualTo(UNKNOWN);
    }

    @Test
    void aFollowerServesTheReadsOfManyBurstsThatWaitForASlowLeader() throws Exception {
        List<Request> reads = new ArrayList<>();
        burst(heartbeat(2, 1, 0));
        for (int i = 0; i < 200; i++) {
            reads.add(new Request(new byte[0]));
            requests.read(reads.get(i));
            burst();
        }

        answerLastReadIndex();
        assertThat(reads.get(199).result)
                .as("a read that is newer than the question")
                .isNotDone();
        answerLastReadIndex();
        assertThat(reads).allSatisfy(read -> assertThat(read.result).isCompleted());
    }

    @Test
    void aReadWaitsForALeader() throws Exception {
        Request read = new Request(new byte[0]);
        requests.read(read);
        passTime();
        assertThat(read.result).isNotDone();

        burst(heartbeat(2, 1, 0));
        answerLastReadIndex();
        assertThat(read.result).isCompleted();
    }

    @Test
    void aReadGoesToTheNextLeader() throws Exception {
        Request read = new Request(new byte[0]);
        requests.read(read);
        burst(heartbeat(2, 1, 0));
        burst(heartbeat(3, 2, 0));
        burst();
        long ask = ((Message.ReadIndex) messages.getLast()).ask();
        burst(new Message.ReadIndexReply(3, 1, 2, ask, 0));

        assertThat(read.result).isCompleted();
    }

    @Test
    void aReadThatFindsNoLeaderInTimeMayBeRepeated() throws Exception {
        requests.read(request);
        passTime();

        assertThat(timeOut()).isEqualTo(TRY_AGAIN);
    }

    @Test
    void aLearnerRefusesAReadAtOnce() {
        Raft learner = new Raft(PersistentState.of(Created.learner(4)), RaftConfig.defaults(), new Random(1), 0);
        Requests ofLearner = new Requests(learner, new Blobs(), applyThread);
        ofLearner.read(request);
        ofLearner.flushReads(0);
        ofLearner.onEffects(learner.takeEffects());

        assertThat(failure()).isEqualTo(TRY_AGAIN);
    }

    private void answerLastReadIndex() throws Exception {
        long ask = ((Message.ReadIndex) messages.getLast()).ask();
        burst(new Message.ReadIndexReply(2, 1, 1, ask, 0));
        burst();
    }

    private void lead() throws Exception {
        burst(new Message.TimeoutNow(2, 1, 0));
        burst(new Message.VoteReply(2, 1, 1, true));
        assertThat(raft.isLeader()).isTrue();
    }

    private Frame.Forward forwardToReplica2() throws Exception {
        forwarding.submit(request);
        burst(heartbeat(2, 1, 0));
        return lastForward();
    }

    private Frame.Forward lastForward() {
        return (Frame.Forward) frames.getLast();
    }

    private void commitSecondEntryInTerm2() throws Exception {
        burst(new Message.AppendEntries(3, 1, 2, 1, 1, List.of(new Entry(2, 2, EntryType.NOOP, new byte[0])), 2));
        passTime();
    }

    private RequestException.Reason timeOut() {
        assertThat(request.result.completeExceptionally(new TimeoutException())).isTrue();
        return request.explainTimeout().reason();
    }

    private RequestException.Reason failure() {
        return request.result
                .handle((result, e) -> ((RequestException) e).reason())
                .getNow(null);
    }

    private static Message heartbeat(long leader, long term, long commitIndex) {
        return new Message.Heartbeat(leader, 1, term, commitIndex, 0);
    }

    /** Returns a message with the whole log of the leader. */
    private static Message entries(long leader, long term, long commitIndex, byte[]... commands) {
        List<Entry> entries = new ArrayList<>();
        for (byte[] command : commands) {
            entries.add(new Entry(entries.size() + 1, term, EntryType.COMMANDS, command));
        }
        return new Message.AppendEntries(leader, 1, term, 0, 0, entries, commitIndex);
    }

    private void passTime() throws Exception {
        burst();
        nowNanos += 100_000_000;
        burst();
    }

    private void burst(Message... received) throws Exception {
        for (Message message : received) {
            raft.receive(message, nowNanos);
        }
        forwarding.announceCommit();
        forwarding.flush(nowNanos);
        requests.flushReads(nowNanos);
        raft.flush(nowNanos);
        Effects effects = raft.takeEffects();
        messages.addAll(effects.messages());
        requests.onEffects(effects);
        requests.passCommitted();
        requests.dropLostProposals();
        effects.messages().stream().filter(m -> m.to() == 1).forEach(m -> raft.receive(m, nowNanos));
        applyThread.add(() -> {}, 0); // so that takeAll does not wait
        for (Task task : applyThread.takeAll(1)) {
            task.run();
        }
    }
}
