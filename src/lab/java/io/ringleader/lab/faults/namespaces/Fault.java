package io.ringleader.lab.faults.namespaces;

import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * A fault that a test injects into a {@link NamespaceCluster}, and repairs later. Faults of links affect only messages
 * between nodes. Clients outside of the namespaces always reach every node.
 */
public sealed interface Fault {
    /** Packets vanish without a refusal or a reset, as if a cable were cut. */
    record Cut(Set<Link> links) implements Fault {
        public Cut {
            links = Set.copyOf(links);
        }
    }

    /** This percentage of packets vanishes, at random. */
    record Loss(Set<Link> links, int percent) implements Fault {
        public Loss {
            links = Set.copyOf(links);
            if (percent < 1 || percent > 100) {
                throw new IllegalArgumentException(percent + " % of packets cannot be lost.");
            }
        }
    }

    /** All packets from a node are late, including those to clients. */
    record Delay(int node, int millis) implements Fault {}

    /** All messages between nodes are late by this time, each way. Only for clusters with relays. */
    record SlowLinks(int millis) implements Fault {}

    /** The node runs for {@code runMillis}, then stops for a random time up to {@code stopMaxMillis}, and so on. */
    record Starved(int node, int runMillis, int stopMaxMillis) implements Fault {}

    /** The node receives SIGKILL. To repair this, the cluster starts the node again. */
    record Killed(int node) implements Fault {}

    /** The node receives SIGTERM, and its process ends. To repair this, the cluster starts the node again. */
    record Stopped(int node) implements Fault {}

    /** The node receives SIGSTOP. To repair this, it receives SIGCONT. */
    record Paused(int node) implements Fault {}

    /**
     * The node receives SIGKILL, and loses its disk. To repair this, the cluster starts the node again, with the same
     * address.
     */
    record Emptied(int node) implements Fault {}

    /**
     * The ring changes to these nodes, and to this number of replicas of each partition. A repair does not undo this.
     * {@link NamespaceCluster#awaitInPlace} waits until the replicas have moved.
     *
     * @param anew nodes that begin on other machines, with new addresses and empty disks
     */
    record Reshaped(Set<Integer> nodes, int replicas, Set<Integer> anew) implements Fault {
        public Reshaped {
            nodes = Set.copyOf(nodes);
            anew = Set.copyOf(anew);
        }
    }

    /**
     * {@code ringleader repartition} begins to add partitions. The injection returns at a line of the command, so that the next
     * faults hit this step. The repair repeats the command until it succeeds.
     *
     * @param line how that line begins
     * @param killsCommand whether the command receives SIGKILL at this line
     */
    record Repartitioned(String line, boolean killsCommand) implements Fault {}

    /**
     * The node's file system has no more room, and the node has used up the room that its log had reserved. Only for
     * clusters whose nodes have disks of their own.
     */
    record FullDisk(int node) implements Fault {}

    /**
     * Writes and fsyncs on the node's file system do not return until this is undone. Only for clusters whose nodes
     * have disks of their own.
     */
    record StalledDisk(int node) implements Fault {}

    /** Cuts the links in one direction only. */
    static Cut oneWay(Collection<Integer> from, Collection<Integer> to) {
        return new Cut(Link.oneWay(from, to));
    }

    /** Two nodes do not reach each other. All other nodes reach both. */
    static Cut partial(int one, int other) {
        return new Cut(Link.between(List.of(one), List.of(other)));
    }

    /** Splits the nodes into two sides. No node reaches a node of the other side. A side may be a single node. */
    static Cut split(Collection<Integer> one, Collection<Integer> other) {
        return new Cut(Link.between(one, other));
    }
}
