package io.ringleader.lab.script;

import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Message;
import io.ringleader.raft.Role;
import io.ringleader.raft.SnapshotPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Records what nodes do, with a line for each event. */
final class Trace implements NodeEvents {
    private final List<String> lines = new ArrayList<>();

    void add(String line) {
        lines.add(line);
    }

    /** Adds an entry to the last line if this line begins in the same way. Otherwise adds a new line. */
    private void addTo(String start, Entry entry) {
        int last = lines.size() - 1;
        String text = " " + MessageText.entry(entry);
        if (last >= 0
                && lines.get(last).startsWith(start + " ")
                && lines.get(last).contains("@")) {
            lines.set(last, lines.get(last) + text);
        } else {
            add(start + text);
        }
    }

    List<String> take() {
        List<String> taken = List.copyOf(lines);
        lines.clear();
        return taken;
    }

    @Override
    public void sent(RaftNode node, Message message) {
        add("  " + MessageText.of(message));
    }

    @Override
    public void sentToSelf(RaftNode node, Message message) {
        add("  " + MessageText.of(message));
    }

    @Override
    public void durable(RaftNode node, Durable durable) {
        switch (durable) {
            case HardState state ->
                add(node.id + " has on disk: term " + state.term()
                        + (state.votedFor() == HardState.NOBODY ? ", no vote" : ", vote for " + state.votedFor()));
            case Entry entry -> addTo(node.id + " has on disk:", entry);
            case SnapshotPoint point -> add(node.id + " has on disk: snapshot " + point);
            case Created _, Deleted _ -> add(node.id + " has on disk: " + durable);
        }
    }

    @Override
    public void applied(RaftNode node, Entry entry) {
        addTo(node.id + " applies", entry);
    }

    @Override
    public void failed(RaftNode node, String reason) {
        add(node.id + " stops: " + reason);
    }

    @Override
    public void removed(RaftNode node) {
        add(node.id + " was removed and deletes its replica");
    }

    @Override
    public void restored(RaftNode node, SnapshotPoint snapshot) {
        add(node.id + " restores snapshot " + snapshot);
    }

    @Override
    public void roleChanged(RaftNode node, Effects.RoleChange change) {
        String role = change.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
        boolean follows = change.role() == Role.FOLLOWER && change.leader() != HardState.NOBODY;
        add(node.id + " is " + role + (follows ? " of " + change.leader() : "") + " in term " + change.term() + ": "
                + change.reason());
    }

    @Override
    public void refused(RaftNode node, Effects.Refusal refusal) {
        Message request = refusal.request();
        add(node.id + " refuses " + request.getClass().getSimpleName() + " of " + request.from() + ": "
                + refusal.reason());
    }

    @Override
    public void readServed(RaftNode node, Effects.Read read) {
        add(node.id + " serves read " + read.readId() + " at index " + read.readIndex());
    }

    @Override
    public void readRefused(RaftNode node, long readId) {
        add(node.id + " refuses read " + readId);
    }
}
