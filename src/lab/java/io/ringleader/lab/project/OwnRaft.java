package io.ringleader.lab.project;

import io.ringleader.lab.trace.HtmlTrace;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** A group of the student's Raft. As in the project's own runs, each call is checked and recorded. */
public final class OwnRaft implements Group {
    /** A right Raft may commit only ten entries in a second. Without a limit, its clients would wait ever longer. */
    private static final int UNCOMMITTED_MAX = 10;

    private static final int NOTE_MAX_CHARS = 40;

    private final int number;
    private final Cluster cluster;

    /** The Raft gets a short and unique name for each command, because {@link Safety} tells entries apart by it. */
    private final Map<String, String> commandsByName = new HashMap<>(Map.of("", ""));

    /** @param number names the group in reports */
    public OwnRaft(Solution solution, int number, long seed, SplittableRandom random) {
        this.number = number;
        cluster = new Cluster(solution, Stage.SNAPSHOTS, "Group " + number, seed, IDS.size(), random);
    }

    @Override
    public void start(int id) {
        inRaftsTerms(() -> cluster.start(id));
    }

    @Override
    public void crash(int id) {
        cluster.crash(id);
    }

    @Override
    public void isolate(int id) {
        cluster.network.cutOnly((from, to) -> from == id || to == id);
    }

    @Override
    public void setFaults(boolean on) {
        cluster.network.use(on ? new Network.Faults(10, 5, true) : Network.Faults.NONE);
    }

    @Override
    public void passMillisecond() {
        inRaftsTerms(cluster::passMillisecond);
    }

    @Override
    public boolean isLeader(int id) {
        return cluster.state(id).isLeader();
    }

    /** Entries of earlier terms do not count, because only a new entry can commit them (§5.4.2). */
    @Override
    public boolean isBusy(int id) {
        State state = cluster.state(id);
        int index = state.log().size() - UNCOMMITTED_MAX;
        return state.isLeader()
                && index > commitIndex(id)
                && state.log().get(index - 1).term() == state.term();
    }

    @Override
    public int term(int id) {
        return cluster.state(id).term();
    }

    @Override
    public void propose(int id, String command) {
        cluster.recording.note(id, "proposes " + command.substring(0, Math.min(command.length(), NOTE_MAX_CHARS)));
        inRaftsTerms(() -> commandsByName.put(cluster.propose(id), command));
    }

    @Override
    public int commitIndex(int id) {
        return Math.max(cluster.state(id).commitIndex(), snapshotIndex(id));
    }

    @Override
    public String command(int id, int index) {
        return commandsByName.get(cluster.state(id).log().get(index - 1).command());
    }

    @Override
    public int snapshotIndex(int id) {
        return cluster.state(id).snapshot().index();
    }

    @Override
    public String snapshot(int id) {
        return cluster.state(id).snapshot().state;
    }

    @Override
    public void compact(int id, int index, String state) {
        inRaftsTerms(() -> cluster.compact(id, index, state));
    }

    @Override
    public boolean draw(String title, Optional<String> mistake, Path file) throws IOException {
        mistake.ifPresent(
                text -> cluster.recording.failed(text.lines().findFirst().orElseThrow()));
        try (Writer out = Files.newBufferedWriter(file)) {
            HtmlTrace.write(cluster.recording.events(), title, "server", out);
        }
        return true;
    }

    private void inRaftsTerms(Runnable step) {
        try {
            step.run();
        } catch (Mistake e) {
            throw new Mistake("Your Raft fails in group " + number + ". " + e.getMessage());
        }
    }
}
