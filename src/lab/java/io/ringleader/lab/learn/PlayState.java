package io.ringleader.lab.learn;

import io.ringleader.lab.script.MessageText;
import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.RaftNode;
import io.ringleader.lab.script.SafetyProperties;
import io.ringleader.lab.script.Settings;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Message;
import io.ringleader.raft.Raft;
import io.ringleader.raft.SnapshotPoint;
import java.util.List;

/** Describes a cluster as JSON: its nodes with their logs, the messages in flight, and the links that are cut. */
final class PlayState {
    /** How many entries of a log the page shows. */
    private static final int SHOWN = 32;

    private PlayState() {}

    /**
     * Writes the fields {@code broken}, {@code lost} and {@code state}.
     *
     * @param ids the numbers of the messages in flight
     */
    static void describe(RaftCluster cluster, List<Long> ids, Json json) {
        cluster.properties.broken().ifPresent(broken -> {
            json.name("broken").begin('{').name("property").value(broken.property());
            json.name("section").value(broken.section()).name("text").value(broken.text());
            json.end('}');
        });
        cluster.properties.lostCommand().ifPresent(lost -> json.name("lost").value(lost));
        json.name("state").begin('{').name("millis").value(cluster.now() / Settings.MILLI);
        json.name("nodes").begin('[');
        cluster.nodes().forEach(node -> node(node, cluster, json));
        json.end(']').name("messages").begin('[');
        messages(cluster.network.inFlight(), ids, json);
        json.end(']').name("cuts").begin('[');
        cuts(cluster, json);
        json.end(']').name("properties").begin('[');
        cluster.properties.all().forEach(property -> property(property, json));
        json.end(']').end('}');
    }

    private static void property(SafetyProperties.State property, Json json) {
        json.begin('{').name("name").value(property.name()).name("section").value(property.section());
        json.name("says").value(property.says()).name("holds").value(property.holds());
        json.name("damage").value(property.damage()).end('}');
    }

    private static void node(RaftNode node, RaftCluster cluster, Json json) {
        json.begin('{').name("id").value(node.id).name("up").value(node.isUp());
        if (node.isUp()) {
            Raft raft = node.raft();
            json.name("role").value(raft.role().name()).name("term").value(raft.term());
            json.name("vote").value(raft.votedFor()).name("leader").value(raft.leader());
            json.name("commit").value(raft.commitIndex()).name("applied").value(node.appliedIndex());
            json.name("timeoutMillis").value(nextTimeout(node, cluster.now()) / Settings.MILLI);
        } else {
            HardState hard = node.disk.hardState();
            json.name("role").value("").name("term").value(hard.term());
            json.name("vote").value(hard.votedFor()).name("leader").value(0);
            json.name("commit")
                    .value(0)
                    .name("applied")
                    .value(0)
                    .name("timeoutMillis")
                    .value(0);
        }
        // A node that is down has no commit index, so its log shows all entries that are committed.
        long committed = cluster.properties.committedPrefix(node);
        json.name("filled").value(node.isUp() ? Math.min(committed, node.raft().commitIndex()) : committed);
        json.name("durable").value(node.disk.lastIndex());
        json.name("waitingWrites").value(node.disk.waitingWrites());
        SnapshotPoint base = node.base();
        json.name("base").begin('{').name("index").value(base.index());
        json.name("term").value(base.term()).end('}');
        json.name("last").value(node.isUp() ? node.raft().lastIndex() : node.disk.lastIndex());
        json.name("log").begin('[');
        for (Entry entry : endOf(node.entries())) {
            entry(node.disk.withPayload(entry), json);
        }
        json.end(']').end('}');
    }

    /**
     * For a leader, returns the time of its next heartbeat. For another voter, returns the time at which it starts an
     * election if it hears from no leader. For all other nodes, returns 0, because they never start an election.
     */
    private static long nextTimeout(RaftNode node, long nowNanos) {
        if (node.isLeader()) {
            return (nowNanos / Settings.HEARTBEAT + 1) * Settings.HEARTBEAT;
        }
        return node.raft().isVoter() ? nowNanos + node.raft().untilElectionNanos(nowNanos) : 0;
    }

    private static List<Entry> endOf(List<Entry> log) {
        return log.subList(Math.max(0, log.size() - SHOWN), log.size());
    }

    private static void entry(Entry entry, Json json) {
        json.begin('{').name("index").value(entry.index()).name("term").value(entry.term());
        json.name("type")
                .value(
                        entry.type() == EntryType.COMMANDS
                                ? "COMMAND"
                                : entry.type().name());
        json.name("text").value(text(entry)).end('}');
    }

    private static String text(Entry entry) {
        return entry.type() == EntryType.CONFIGURATION ? MessageText.voters(entry) : RaftNode.text(entry.payload());
    }

    private static void messages(List<Message> inFlight, List<Long> ids, Json json) {
        for (int i = 0; i < inFlight.size(); i++) {
            Message message = inFlight.get(i);
            json.begin('{').name("id").value(ids.get(i));
            json.name("from").value(message.from()).name("to").value(message.to());
            json.name("type").value(message.getClass().getSimpleName());
            json.name("text").value("t" + message.term() + MessageText.details(message));
            json.end('}');
        }
    }

    /** Writes each direction that is cut, as its sender and its receiver. */
    private static void cuts(RaftCluster cluster, Json json) {
        for (RaftNode a : cluster.nodes()) {
            for (RaftNode b : cluster.nodes()) {
                if (cluster.network.isCut(a.id, b.id)) {
                    json.begin('[').value(a.id).value(b.id).end(']');
                }
            }
        }
    }
}
