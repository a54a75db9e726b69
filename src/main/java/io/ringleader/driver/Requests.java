package io.ringleader.driver;

import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.Raft;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** Follows proposals and reads through Raft, and passes them to the apply thread. It runs on the Raft thread. */
final class Requests {
    /** A new leader may put another entry at the index of a proposal, so the term must match, too. */
    private record Position(long index, long term) {}

    private record Query(byte[] question, CompletableFuture<byte[]> result) {}

    private final Raft raft;
    private final StateMachine machine;
    private final Mailbox<Task> applyThread;
    private final Map<Position, CompletableFuture<byte[]>> proposals = new HashMap<>();
    private final Map<Long, Query> queries = new HashMap<>();
    private final Queue<Effects.Read> confirmed = new ArrayDeque<>();
    private long lastReadId;

    Requests(Raft raft, StateMachine machine, Mailbox<Task> applyThread) {
        this.raft = raft;
        this.machine = machine;
        this.applyThread = applyThread;
    }

    void propose(byte[] command, CompletableFuture<byte[]> result) {
        switch (raft.propose(command)) {
            case ACCEPTED -> proposals.put(new Position(raft.lastIndex(), raft.term()), result);
            case NOT_LEADER -> result.completeExceptionally(RequestException.notLeader(raft.leader()));
            case TOO_MUCH_UNCOMMITTED ->
                result.completeExceptionally(RequestException.tryAgain("too many entries are not committed yet"));
        }
    }

    void read(byte[] question, CompletableFuture<byte[]> result, long nowNanos) {
        queries.put(++lastReadId, new Query(question, result));
        raft.read(lastReadId, nowNanos);
    }

    void onEffects(Effects effects) {
        confirmed.addAll(effects.reads());
        for (long id : effects.refusedReads()) {
            queries.remove(id)
                    .result
                    .completeExceptionally(RequestException.tryAgain("this replica knows no leader, or is behind"));
        }
    }

    /** Passes on committed entries in order (§5.3), and each read behind its read index (thesis §6.4). */
    void passCommitted() {
        while (raft.lastApplied() < raft.commitIndex() && !applyThread.isFull()) {
            Entry entry = raft.entry(raft.lastApplied() + 1);
            if (entry.type() == EntryType.COMMANDS) {
                apply(entry.payload(), proposals.remove(new Position(entry.index(), entry.term())));
            }
            raft.applied(entry.index());
        }
        while (!confirmed.isEmpty() && confirmed.peek().readIndex() <= raft.lastApplied()) {
            Query query = queries.remove(confirmed.remove().readId());
            applyThread.add(() -> answer(query), query.question.length);
        }
    }

    private void apply(byte[] command, CompletableFuture<byte[]> result) {
        applyThread.add(
                () -> {
                    byte[] outcome = machine.apply(command);
                    if (result != null) {
                        result.complete(outcome);
                    }
                },
                command.length);
    }

    private void answer(Query query) {
        try {
            query.result.complete(machine.query(query.question));
        } catch (RuntimeException e) {
            query.result.completeExceptionally(e);
        }
    }

    /** Forgets the proposals that have timed out, for example because their entries were replaced. */
    void forgetEnded() {
        proposals.values().removeIf(CompletableFuture::isDone);
    }
}
