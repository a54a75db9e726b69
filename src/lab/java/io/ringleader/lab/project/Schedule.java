package io.ringleader.lab.project;

import io.ringleader.lab.trace.TraceEvent;
import io.ringleader.raft.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** One run: a start without faults, the loss of the leader, random faults, a bare majority, and all servers again. */
final class Schedule {
    private static final int FAULT_MILLIS = 10_000;
    private static final int MAX_COMMANDS = 60;

    /** @param mistake empty if the run has passed */
    record Outcome(long seed, Optional<String> mistake, List<TraceEvent> events) {}

    private final Stage stage;
    private final long seed;
    private final SplittableRandom random;
    private final Cluster cluster;
    private int commands;

    Schedule(Solution solution, Stage stage, long seed) {
        this.stage = stage;
        this.seed = seed;
        random = new SplittableRandom(seed);
        cluster = new Cluster(solution, stage, stage.title(), seed, 3 + Math.floorMod(seed - 1, 3), random.split());
    }

    Outcome run() {
        try {
            int leader = requireProgress(cluster.ids);
            requireProgress(cluster.ids.stream().filter(id -> id != leader).toList());
            injectFaults();
            requireProgress(bareMajority());
            requireProgress(cluster.ids);
            return new Outcome(seed, Optional.empty(), cluster.recording.events());
        } catch (Mistake e) {
            return fail(e.getMessage());
        }
    }

    Outcome fail(String mistake) {
        cluster.recording.failed(mistake);
        return new Outcome(seed, Optional.of(mistake), cluster.recording.events());
    }

    /** Returns the leader that the group has elected. */
    private int requireProgress(List<Integer> group) {
        cluster.recording.explain("The servers " + group + " are connected without faults. They must keep a leader"
                + (stage.hasCommands() ? ", and commit a command." : "."));
        cluster.network.use(Network.Faults.NONE);
        separate(group);
        group.forEach(cluster::start);
        Progress progress = new Progress(cluster, group);
        int leader = progress.awaitStableLeader();
        if (stage.hasCommands()) {
            progress.awaitCommit(leader);
        }
        return leader;
    }

    private void injectFaults() {
        Network.Faults faults =
                new Network.Faults(anyOf(List.of(10, 30, 100)), anyOf(List.of(0, 5, 20)), stage.reordersMessages());
        cluster.recording.explain("Random faults begin. A message takes up to " + faults.maxDelayMillis() + " ms, and "
                + faults.lossPercent() + " % are lost."
                + (faults.reorders() ? " Some arrive twice, or much later." : ""));
        cluster.network.use(faults);
        int millisPerCommand = anyOf(List.of(100, 500, 3_000));
        State[] seen = cluster.ids.stream().map(cluster::state).toArray(State[]::new);
        for (int millis = 0; millis < FAULT_MILLIS; millis++) {
            cluster.passMillisecond();
            if (oneIn(400)) {
                randomFault();
            }
            for (int id : cluster.ids) {
                State before = seen[id - 1];
                seen[id - 1] = cluster.state(id);
                react(id, before, cluster.state(id));
                if (oneIn(millisPerCommand)) {
                    propose(id);
                }
                if (oneIn(300)) {
                    cluster.start(id);
                }
                if (stage.hasSnapshots()) {
                    drawSnapshots(id);
                }
            }
        }
    }

    private void drawSnapshots(int id) {
        if (oneIn(300)) {
            cluster.compact(id, cluster.state(id).commitIndex(), "");
        }
        if (oneIn(100)) {
            cluster.ids.forEach(leader -> cluster.offerSnapshot(leader, id));
        }
    }

    private void randomFault() {
        switch (random.nextInt(5)) {
            case 0 -> separate(cluster.ids);
            case 1 -> separate(bareMajority());
            case 2 -> cluster.network.cutOnly((from, to) -> oneIn(4));
            case 3 -> disable(anyOf(cluster.ids));
            default ->
                cluster.ids.stream().filter(id -> cluster.state(id).isLeader()).forEach(this::disable);
        }
    }

    /**
     * Causes faults at the moments at which they matter most. For example, Figure 8 needs leaders that fail after their
     * first entry, and an old vote does harm only while its receiver is a candidate again.
     */
    private void react(int id, State before, State after) {
        boolean hasNewRole = after.role() != before.role() || after.term() != before.term();
        boolean hasAppended = after.log().size() > before.log().size();
        if (hasNewRole && after.role() != Role.FOLLOWER) {
            cluster.network.releaseLateMessages(id, after.isLeader() ? Rules.AppendReply.class : Rules.VoteReply.class);
        } else if ((hasNewRole || hasAppended) && oneIn(4)) {
            cluster.network.releaseLateMessages(id, Rules.Request.class);
        }
        if (after.isLeader() && hasNewRole && oneIn(2)) {
            propose(id);
        }
        if (after.isLeader() && (hasNewRole || after.commitIndex() > before.commitIndex()) && oneIn(4)) {
            disable(id);
        }
    }

    private void propose(int id) {
        if (stage.hasCommands() && commands < MAX_COMMANDS && cluster.state(id).isLeader()) {
            commands++;
            cluster.propose(id);
        }
    }

    /** Crashes the server, or puts it into a minority. There, a leader gets commands that it cannot commit. */
    private void disable(int id) {
        if (stage.hasCrashes() && oneIn(2)) {
            cluster.crash(id);
        } else {
            separate(cluster.ids.size() == 5 ? List.of(id, anyOf(cluster.ids)) : List.of(id));
            for (int burst = random.nextInt(6); burst > 0; burst--) {
                propose(id);
            }
        }
    }

    private void separate(List<Integer> group) {
        cluster.network.cutOnly((from, to) -> group.contains(from) != group.contains(to));
    }

    private List<Integer> bareMajority() {
        List<Integer> group = new ArrayList<>(cluster.ids);
        while (group.size() > cluster.ids.size() / 2 + 1) {
            group.remove(random.nextInt(group.size()));
        }
        return group;
    }

    private int anyOf(List<Integer> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }
}
