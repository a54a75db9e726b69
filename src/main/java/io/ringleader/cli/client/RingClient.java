package io.ringleader.cli.client;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RingOrder;
import io.ringleader.config.RingRecord;
import io.ringleader.config.SettingsOrder;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads and changes the ring and the settings of a cluster, through any node that is up. */
public final class RingClient {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final Members members;
    private final Optional<String> secret;
    /** The node that has accepted the last order gets the next order first, so a frozen node delays a command only once. */
    private int lastAcceptor;

    /** @param config has the addresses of the nodes */
    public RingClient(ClusterConfig config) {
        this(Members.of(config, Outside.REAL), config.peerSecret());
    }

    /** @param members must have the name of the cluster */
    public RingClient(Members members, Optional<String> secret) {
        this.members = members;
        this.secret = secret;
    }

    /** Returns the ring in force, which is the newest ring that any node of the configuration file knows. */
    public RingRecord inForce() throws InterruptedException {
        List<NodeReport> reports = Patience.FOR_THE_RING.ask(members.given(), members);
        Members.requireOneCluster(reports);
        return Members.requireRing(reports);
    }

    /** Puts the ring into force. The replicas move after this method has returned. */
    public void apply(RingRecord ring) {
        send(RingOrder.of(ring, members.name().orElseThrow(), secret), "the ring", " Nothing has changed.");
    }

    public void apply(SettingsOrder order) {
        send(order.encode(members.name().orElseThrow(), secret), "the change of the settings", "");
    }

    private void send(byte[] order, String subject, String afterRefusal) {
        List<NodeTarget> targets = new ArrayList<>(members.given());
        targets.sort(Comparator.comparing(target -> target.id() != lastAcceptor));
        List<String> refusals = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (NodeTarget target : targets) {
            try (NodeConnection node = new NodeConnection(target, members.login(), TIMEOUT_MILLIS)) {
                String reply = node.store("append " + RingOrder.KEY, order);
                if (reply.equals("STORED")) {
                    lastAcceptor = target.id();
                    return;
                } else if (reply.startsWith("CLIENT_ERROR ")) {
                    // Ask the next node, too. Suppose the disk of this node was full when the ring last changed. Then
                    // this node knows only the former ring, and refuses the version of the new one.
                    refusals.add(reply.substring("CLIENT_ERROR ".length()).replaceFirst("\\.$", ""));
                }
                problems.add("node " + target.id() + " at " + target.name() + ": " + reply);
            } catch (IOException e) {
                problems.add("node " + target.id() + " at " + target.name() + ": " + Reason.of(e));
            }
        }
        if (refusals.size() == targets.size()) {
            throw new CommandFailedException(subject + " is not in force: "
                    + refusals.stream().distinct().collect(Collectors.joining("; ")) + "." + afterRefusal);
        }
        throw new CommandFailedException("no node could put " + subject + " into force: " + String.join("; ", problems)
                + ". Repeat the command. This is safe even if " + subject + " is in force by now."
                + " If no majority can return with its data, first run \"ringleader recover\".");
    }

    /** Returns all nodes of these rings and of the configuration file. */
    public List<NodeTarget> nodes(RingRecord... rings) {
        Map<Integer, NodeTarget> targets = new TreeMap<>();
        for (RingRecord ring : rings) {
            NodeTarget.of(ring, members.outside()).forEach(target -> targets.put(target.id(), target));
        }
        members.given().forEach(target -> targets.putIfAbsent(target.id(), target));
        return List.copyOf(targets.values());
    }

    /** Asks all nodes of these rings and of the configuration file for their statistics. */
    public List<NodeReport> reports(RingRecord... rings) throws InterruptedException {
        return Patience.FOR_QUORUMS.ask(nodes(rings), members);
    }

    /** Like {@link #reports}, but also waits for a silent minority. */
    public List<NodeReport> allReports(RingRecord... rings) throws InterruptedException {
        return Patience.FOR_EACH_NODE.ask(nodes(rings), members);
    }
}
