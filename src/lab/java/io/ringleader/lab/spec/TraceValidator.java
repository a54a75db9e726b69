package io.ringleader.lab.spec;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Message;
import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.raft.Step;
import io.ringleader.raft.StepObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares each step of the servers of one group with the specification. A step must be one action, or a short sequence
 * of actions. Otherwise the validator throws {@link SpecViolation} with the step, the state before and after it, and
 * why no action fits.
 *
 * <p>The validator is the {@link StepObserver} of every server of the group. All servers run on one thread. If a server
 * starts again, the validator assumes a crash: the server must have everything that was durable, and may have some of
 * the pending writes. A node that has lost its disk creates a new server. In the specification, the old server has then
 * crashed and stays down.
 *
 * <p>To limit its memory, the validator forgets entries that all voters have compacted, terms that are over for all
 * voters, and all but the latest messages.
 */
public final class TraceValidator implements StepObserver {
    private static final int STEPS_SHOWN = 12;

    /** A real server, and how many of its pending effects the validator has already examined. */
    private static final class Followed {
        final Raft raft;
        int durables;
        int messages;
        int reads;
        int refusedReads;
        int chunks;
        boolean removed;
        /** How far the log is committed, as far as the owner of the server knows. */
        long reported;

        Followed(Raft raft) {
            this.raft = raft;
            reported = raft.commitIndex();
        }
    }

    private record Past(long server, Step step, List<Action> actions) {
        @Override
        public String toString() {
            return "server " + server + " " + step + ": " + names(actions);
        }
    }

    private final Map<Long, Server> servers = new TreeMap<>();
    private final Map<Long, Followed> followed = new TreeMap<>();
    private final Set<Long> deleted = new TreeSet<>();
    private final MessageSet messages = new MessageSet();
    private final History history = new History();
    private final ArrayDeque<Past> past = new ArrayDeque<>();
    private final Map<String, Long> timesTaken = new TreeMap<>();

    /** Returns how often each action was taken, by name. If an action is missing here, it was not tested. */
    public Map<String, Long> timesTaken() {
        return timesTaken;
    }

    /** Returns whether the specification has committed the entry at this point. */
    public boolean isCommitted(SnapshotPoint point) {
        return history.isCommitted(point);
    }

    // ---- steps

    @Override
    public void took(Raft raft, Step taken, Effects pending) {
        Step step = withOwnEntries(taken);
        Followed node = followed.get(raft.id());
        if (node == null || node.raft != raft) {
            throw new SpecViolation("Server " + raft.id() + " took " + step + ", but it has not started.");
        }
        Server before = servers.get(raft.id());
        if (step instanceof Step.Received received) {
            mustHaveBeenSent(received.message(), before);
        } else if (step instanceof Step.TermReported reported) {
            history.reports.add(reported.report(), history.committedIndex());
        }
        Comparison.News news = news(node, pending);
        List<List<Action>> candidates =
                Explanations.of(step, before, raft.logBase(), raft.commitIndex(), history, raft.usesLeases());
        List<String> reasons = new ArrayList<>(0);
        for (List<Action> actions : candidates) {
            Outcome outcome = Action.run(actions, before);
            if (outcome instanceof Outcome.Taken expected) {
                outcome = Comparison.compare(raft, before, expected, news);
            }
            if (outcome instanceof Outcome.Taken expected) {
                accept(new Past(raft.id(), step, actions), before, expected, news);
                return;
            }
            reasons.add("\n  " + names(actions) + ": " + ((Outcome.Disabled) outcome).why());
        }
        throw new SpecViolation(
                "No action of the specification explains what server " + raft.id() + " did.\nStep: " + step
                        + "\nBefore: " + before + "\nAfter:  " + describe(raft) + "\nIt " + news + "\nCandidates:"
                        + String.join("", reasons) + "\nSteps before:" + pastSteps());
    }

    /**
     * If the step is a received message with entries, copies these entries. The validator keeps the step, but the
     * buffer with the original entries will be overwritten.
     */
    private static Step withOwnEntries(Step step) {
        if (!(step instanceof Step.Received received && received.message() instanceof AppendEntries request)) {
            return step;
        }
        List<Entry> entries = request.entries().stream()
                .map(entry -> new Entry(entry.index(), entry.term(), entry.type(), entry.payload()))
                .toList();
        AppendEntries copy = new AppendEntries(
                request.from(),
                request.to(),
                request.term(),
                request.prevLogIndex(),
                request.prevLogTerm(),
                entries,
                request.leaderCommit());
        return new Step.Received(copy, received.nowNanos());
    }

    private void mustHaveBeenSent(Message message, Server receiver) {
        if (messages.mayArrive(message)) {
            return;
        }
        Server sender = servers.get(message.from());
        throw new SpecViolation("Server " + receiver.id() + " was given " + message + ", which was never sent"
                + (Disk.isPromise(message) ? ", or promises what is not durable yet" : "") + ". The sender is " + sender
                + ".\nSteps before:" + pastSteps());
    }

    private void accept(Past step, Server before, Outcome.Taken taken, Comparison.News news) {
        for (Action action : step.actions()) {
            timesTaken.merge(action.name(), 1L, Long::sum);
        }
        past.add(step);
        if (past.size() > STEPS_SHOWN) {
            past.poll();
        }
        List<Message> promises = new ArrayList<>(0);
        for (Message message : news.messages()) {
            if (Disk.isPromise(message)) {
                promises.add(message);
            } else {
                messages.add(message);
            }
        }
        for (Effects.ChunkToSend chunk : news.chunks()) {
            messages.addSnapshot(before.id(), chunk.to(), chunk.term(), chunk.snapshot());
        }
        Server after = taken.server();
        Disk disk = after.disk()
                .then(taken.writes(), after.configuration(), promises)
                .release(messages::add);
        after = after.with(disk);
        servers.put(after.id(), after);
        checked(before, after);
    }

    private void checked(Server before, Server after) {
        try {
            Properties.check(before, after, servers.values(), history);
        } catch (SpecViolation e) {
            throw new SpecViolation(e.getMessage() + "\nSteps before:" + pastSteps());
        }
    }

    private static Comparison.News news(Followed node, Effects pending) {
        Comparison.News news = new Comparison.News(
                from(node.durables, pending.durables()),
                from(node.messages, pending.messages()),
                from(node.reads, pending.reads()),
                from(node.refusedReads, pending.refusedReads()),
                from(node.chunks, pending.chunksToSend()),
                node.removed | pending.removed());
        node.durables = pending.durables().size();
        node.messages = pending.messages().size();
        node.reads = pending.reads().size();
        node.refusedReads = pending.refusedReads().size();
        node.chunks = pending.chunksToSend().size();
        node.removed |= pending.removed();
        return news;
    }

    private static <T> List<T> from(int seen, List<T> all) {
        return seen == all.size() ? List.of() : List.copyOf(all.subList(seen, all.size()));
    }

    /** Checks that the owner of a server learns how far the log is committed. Otherwise it would not apply the end. */
    @Override
    public void effectsTaken(Raft raft, Effects effects) {
        Followed node = followed.get(raft.id());
        node.durables = 0;
        node.messages = 0;
        node.reads = 0;
        node.refusedReads = 0;
        node.chunks = 0;
        long restored = effects.restore() == null ? 0 : effects.restore().index();
        node.reported = Math.max(node.reported, Math.max(restored, effects.committed()));
        if (node.reported != raft.commitIndex()) {
            throw new SpecViolation("Server " + raft.id() + " has committed up to " + raft.commitIndex()
                    + ", but has reported this only up to " + node.reported + ".");
        }
    }

    // ---- disk, crash, restart

    @Override
    public void persisted(Raft raft, List<Durable> durables) {
        for (Durable durable : durables) {
            if (durable instanceof Deleted) {
                deleted.add(raft.id());
                timesTaken.merge("Delete", 1L, Long::sum);
                continue;
            }
            Server server = servers.get(raft.id());
            Disk disk = server.disk();
            boolean next = !disk.queue().isEmpty()
                    && disk.queue().get(0) instanceof Disk.Write write
                    && write.durable().equals(durable);
            if (!next) {
                throw new SpecViolation("Server " + raft.id() + " has made " + durable
                        + " durable, which is not what its disk was to write next. It is " + server + ", waiting "
                        + disk.queue() + ".");
            }
            onDisk(server, disk.persist().release(messages::add));
            timesTaken.merge("Persist", 1L, Long::sum);
        }
    }

    private void onDisk(Server server, Disk disk) {
        Server after = server.with(disk);
        servers.put(server.id(), after);
        Properties.oneVotePerTerm(after, history);
        List<Long> voters = history.committed().configuration().servers();
        if (disk.log().base() != server.disk().log().base() && servers.keySet().containsAll(voters)) {
            history.forget(voters.stream().map(servers::get).toList());
        }
    }

    @Override
    public void started(Raft raft, Effects pending) {
        Server crashed = servers.get(raft.id());
        Log log = Comparison.logOf(raft, raft.configurationAt(raft.logBase().index()));
        Disk found = new Disk(new HardState(raft.term(), raft.votedFor()), log, List.of());
        if (deleted.contains(raft.id()) || !pending.isEmpty()) {
            throw new SpecViolation("Server " + raft.id() + " came up with " + found
                    + (pending.isEmpty() ? ", after it was deleted." : ", and wants something done before any step."));
        }
        if (crashed == null) {
            history.trust(log);
            timesTaken.merge("Create", 1L, Long::sum);
        } else {
            mustBeWhatWasWritten(crashed, found);
            timesTaken.merge("Crash and Restart", 1L, Long::sum);
        }
        Server server = Server.restarted(raft.id(), found);
        Properties.logMatching(server.with(log.before(log.base().index() + 1)), server, history);
        Properties.agreedBeginning(server, history);
        servers.put(raft.id(), server);
        Properties.oneVotePerTerm(server, history);
        followed.put(raft.id(), new Followed(raft));
    }

    /**
     * Checks what a server has found on its disk after a crash. This must be everything that was durable. A pending
     * write may also be there, but only if no earlier write is missing. The file of a snapshot may be on disk although
     * the log does not mention it yet.
     */
    private void mustBeWhatWasWritten(Server crashed, Disk found) {
        Disk disk = crashed.disk().release(message -> {});
        while (!isWhatIsThere(disk, found)) {
            if (disk.queue().isEmpty()) {
                throw new SpecViolation("Server " + crashed.id() + " came up with " + found
                        + ", which a crash cannot have left. It was " + crashed + ", waiting "
                        + crashed.disk().queue() + ".\nSteps before:" + pastSteps());
            }
            disk = disk.persist().release(message -> {});
        }
    }

    private boolean isWhatIsThere(Disk disk, Disk found) {
        SnapshotPoint snapshot = found.log().base();
        boolean fileIsNewer = snapshot.index() > disk.log().base().index() && history.isCommitted(snapshot);
        Log log = fileIsNewer ? disk.log().under(snapshot, found.log().configurationAt(snapshot.index())) : disk.log();
        return disk.hardState().equals(found.hardState()) && log.sameAs(found.log());
    }

    // ---- texts

    private static String describe(Raft raft) {
        StringBuilder matched = new StringBuilder();
        raft.configuration().servers().forEach(voter -> matched.append(' ').append(raft.matchIndex(voter)));
        return raft.role() + ", term " + raft.term() + ", voted for " + raft.votedFor() + ", leader " + raft.leader()
                + ", commit " + raft.commitIndex() + ", log " + Comparison.logOf(raft, Configuration.NONE)
                + ", snapshot "
                + raft.snapshot() + ", configuration " + raft.configuration()
                + (raft.isLeader() ? ", match" + matched : "");
    }

    private static String names(List<Action> actions) {
        return String.join(", ", actions.stream().map(Action::name).toList());
    }

    private String pastSteps() {
        StringBuilder text = new StringBuilder();
        past.forEach(step -> text.append("\n  ").append(step));
        return text.toString();
    }
}
