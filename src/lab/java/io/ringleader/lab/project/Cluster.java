package io.ringleader.lab.project;

import io.ringleader.lab.project.Rules.AppendEntries;
import io.ringleader.lab.project.Rules.AppendReply;
import io.ringleader.lab.project.Rules.Message;
import io.ringleader.lab.project.Rules.RequestVote;
import io.ringleader.lab.project.Rules.VoteReply;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/** Runs the servers of a student in one thread and in simulated time. Records and checks each call. */
final class Cluster {
    private static final int TICK_MILLIS = 10;

    final List<Integer> ids;
    final Recording recording;
    final Network network;

    private final Solution solution;
    private final Stage stage;
    private final SplittableRandom random;
    private final Safety safety;
    /** By id, like the next two arrays. Null while a server is down. */
    private final Server[] servers;

    private final Rules[] rules;
    private final State[] states;
    private long now;
    private int commands;
    /** The message that a server is handling now. */
    private Optional<Packet> received = Optional.empty();

    /** @param title names the run in its picture */
    Cluster(Solution solution, Stage stage, String title, long seed, int size, SplittableRandom random) {
        this.solution = solution;
        this.stage = stage;
        this.random = random;
        ids = IntStream.rangeClosed(1, size).boxed().toList();
        recording = new Recording(title, seed, size, this::now);
        network = new Network(size, random.split(), recording);
        safety = new Safety(size);
        servers = new Server[size + 1];
        rules = new Rules[size + 1];
        states = new State[size + 1];
        Arrays.fill(states, State.EMPTY);
    }

    long now() {
        return now;
    }

    /** A server that is down counts as a follower with the state on its disk. */
    State state(int id) {
        return states[id];
    }

    /** Starts the server if it is down. */
    void start(int id) {
        if (servers[id] == null) {
            List<Integer> peers = ids.stream().filter(peer -> peer != id).toList();
            servers[id] = new Server(id, peers, states[id].disk(), this::now, new Random(random.nextLong()));
            recording.started(id, states[id].disk());
            rules[id] = call(id, () -> solution.create(servers[id]));
        }
    }

    /** Crashes the server if it is up. */
    void crash(int id) {
        if (servers[id] != null) {
            State before = states[id];
            servers[id] = null;
            states[id] = State.restarted(before.disk());
            recording.crashed(id, before, states[id]);
            safety.crashed(id);
        }
    }

    /** Gives a new command to a leader, and returns the command. */
    String propose(int leader) {
        commands++;
        String command = "c" + commands;
        recording.note(leader, "gets command " + command);
        safety.proposed(command);
        run(leader, () -> rules[leader].onCommand(command));
        return command;
    }

    /** Replaces the entries up to a committed index by a snapshot, and saves. Does nothing if the server is down. */
    void compact(int id, int index, String state) {
        Server server = servers[id];
        if (server != null && index > server.log.snapshot().index()) {
            run(id, () -> {
                server.log.compact(index, state);
                server.save();
            });
        }
    }

    /**
     * Sends a leader's snapshot to a server that may not need it, as another design of a leader could. Most leaders do so
     * too rarely for a test.
     */
    void offerSnapshot(int from, int to) {
        Snapshot snapshot = states[from].snapshot();
        if (from != to && states[from].isLeader() && snapshot.index() > 0) {
            var request = new AppendEntries(
                    states[from].term(), from, snapshot.index(), snapshot.term(), List.of(), snapshot.index());
            recording.note(from, "the judge sends the leader's snapshot to " + to);
            network.send(new Packet(from, to, request, request, null, Optional.of(snapshot)), now);
        }
    }

    /** All servers tick at the same moment, so only random timeouts can end a split vote. */
    void passMillisecond() {
        now++;
        network.deliver(now, this::hasReceiver, this::receive);
        if (now % TICK_MILLIS == 0) {
            for (int id : ids) {
                if (servers[id] != null) {
                    run(id, rules[id]::tick);
                }
            }
        }
    }

    private boolean hasReceiver(Packet packet) {
        Server receiver = servers[packet.to()];
        return packet.message() instanceof Rules.Request ? receiver != null : receiver == packet.caller();
    }

    private void receive(Packet packet) {
        int id = packet.to();
        received = Optional.of(packet);
        switch (packet.message()) {
            case RequestVote request -> reply(packet, call(id, () -> rules[id].onRequestVote(request)));
            case AppendEntries request
            when packet.snapshot().isPresent() -> {
                Snapshot snapshot = packet.snapshot().get();
                reply(packet, call(id, () -> rules[id].onSnapshot(request, snapshot)));
            }
            case AppendEntries request -> reply(packet, call(id, () -> rules[id].onAppendEntries(request)));
            case VoteReply reply ->
                run(id, () -> rules[id].onVoteReply(packet.from(), (RequestVote) packet.request(), reply));
            case AppendReply reply ->
                run(id, () -> rules[id].onAppendReply(packet.from(), (AppendEntries) packet.request(), reply));
        }
        received = Optional.empty();
    }

    private void reply(Packet packet, Message reply) {
        if (reply != null) {
            if (packet.caller() != null) {
                network.send(packet.reply(reply), now);
            }
            Safety.checkReply(packet.to(), states[packet.to()], packet.from(), packet.request(), reply);
        }
    }

    private void run(int id, Runnable code) {
        call(id, () -> {
            code.run();
            return null;
        });
    }

    private <T> T call(int id, Callable<T> code) {
        Server server = servers[id];
        T result;
        try {
            result = code.call();
        } catch (Throwable e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new Mistake(
                    "Server " + id + " throws an exception" + StudentCode.place(cause.getStackTrace()) + ": " + cause);
        } finally {
            server.notes.forEach(note -> recording.note(id, note));
            server.notes.clear();
        }
        if (server.role == null) {
            throw new Mistake("Server " + id + " has the role null, but must be FOLLOWER, CANDIDATE or LEADER.");
        }
        if (!stage.hasCrashes()) {
            server.save();
        }
        State before = states[id];
        State after = server.stateAfter(before);
        if (!after.equals(before)) {
            states[id] = after;
            recording.changed(id, before, after);
            safety.checkStep(id, before, after, received);
        }
        for (Server.Outgoing each : server.outgoing) {
            network.send(new Packet(id, each.to(), each.request(), each.request(), server, each.snapshot()), now);
        }
        server.outgoing.clear();
        return result;
    }
}
