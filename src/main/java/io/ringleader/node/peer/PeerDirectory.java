package io.ringleader.node.peer;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.gateway.ServerIds;
import io.ringleader.loop.Clock;
import io.ringleader.net.peer.AddressBook;
import io.ringleader.net.peer.Peers;
import io.ringleader.node.Environment;
import io.ringleader.node.cluster.OwnCluster;
import io.ringleader.node.persist.NodesFile;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.node.replica.RaftHost;
import io.ringleader.node.replica.RaftTimes;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows to which nodes this node must connect, and the address of the newest process of each node.
 *
 * <p>A node must connect to the members of the ring, and to every node that has a server in one of its groups. It must
 * also connect to the members in its configuration file, unless the file is older than the ring. Suppose the ring has
 * no node 1 any more, but node 1 still votes in a partition that has not moved yet. The other voters may need its vote
 * to elect a leader. So the other voters remember the address of node 1, even after a restart. Only the raft loop uses
 * this class, except where a method says otherwise.
 */
public final class PeerDirectory {
    private static final Logger log = LoggerFactory.getLogger(PeerDirectory.class);
    private static final long LEADER_TIMEOUT_NANOS = 5_000_000_000L;

    public final OwnIdentity identity;
    public final Peers peers;
    final AddressBook book = new AddressBook();
    private final ClusterConfig config;
    private final int self;
    private final Clock clock;
    private final OwnCluster ownCluster;
    private volatile Map<Integer, HostPort> addresses = Map.of();
    private Set<Integer> needed = Set.of();
    /** The needed nodes, and sometimes more, see {@link #isLeaderMissing}. */
    private Set<Integer> dialed = Set.of();

    /** Creates the connections, but does not start them. */
    public PeerDirectory(ClusterConfig config, int self, Environment env, OwnCluster ownCluster, NodesFile kept) {
        this.config = config;
        this.self = self;
        this.ownCluster = ownCluster;
        clock = env.clock();
        identity = new OwnIdentity(config, self, env, ownCluster, kept);
        restore(kept);
        long incarnation = identity.chooseIncarnation(book.incarnation(self), kept.log());
        require(incarnation > book.incarnation(self), "each start has a higher incarnation");
        audit(() -> !identity.actsAsCopy() || knowsOnlyFile(), "a copy starts without the addresses of real nodes");
        book.learn(self, new AddressBook.Entry(incarnation, identity.address()));
        peers = new Peers(
                env.peerNetwork(),
                env.raftLoop(),
                clock,
                env.random(),
                identity.forHandshakes(),
                config.node(self).orElseThrow().listening().peer().toSocketAddress(),
                book,
                RaftTimes.peerLimits(config));
    }

    /** Fills the address book with what the node knew before it stopped. */
    private void restore(NodesFile kept) {
        boolean isCopy = identity.actsAsCopy();
        if (isCopy && kept.addresses().size() > 1) {
            log.warn(
                    "The configuration file names none of the addresses of the other nodes that the data"
                            + " directory has. So this node acts as a copy, and connects only to the addresses in the file. {}"
                            + " If all nodes have moved, use \"ringleader apply\".",
                    config.ringConfig().moveAdvice(ownCluster.rings.ring()));
        }
        for (NodesFile.Address each : kept.addresses()) {
            if (identity.distrusts(each)) {
                continue;
            }
            Optional<HostPort> address =
                    isCopy ? config.node(each.node()).map(NodeConfig::peer) : Optional.of(HostPort.of(each.hostPort()));
            address.ifPresent(at -> book.learn(each.node(), new AddressBook.Entry(each.incarnation(), at.toDial())));
        }
        // The log ends of other copies say nothing about the real nodes. Suppose a copy from a test cluster replaces a
        // dead node: the real nodes would conclude from these log ends that their logs were reverted.
        if (isCopy || !kept.actsAsCopy()) {
            book.restore(kept.logEnds());
        }
    }

    private boolean knowsOnlyFile() {
        List<InetSocketAddress> ofFile =
                config.nodes().stream().map(node -> node.peer().toDial()).toList();
        return book.entries().values().stream().map(AddressBook.Entry::address).allMatch(ofFile::contains);
    }

    List<NodesFile.Address> addressesToKeep() {
        return book.entries().keySet().stream()
                .map(node -> new NodesFile.Address(node, incarnation(node), address(node)))
                .toList();
    }

    /** The incarnation of this process. */
    public long incarnation() {
        return book.incarnation(self);
    }

    /** Returns the address of the node's newest process, as a configuration file writes it. */
    String address(int node) {
        AddressBook.Entry newest = book.entries().get(node);
        return newest == null ? "an unknown address" : text(newest.address());
    }

    /** Returns the highest known incarnation of the node; 0 if none is known. */
    long incarnation(int node) {
        return book.incarnation(node);
    }

    /** Returns the address of the newest process of each node, as of the last second. Any thread may call this. */
    public Map<Integer, HostPort> addresses() {
        return addresses;
    }

    void publishAddresses() {
        Map<Integer, HostPort> now = new TreeMap<>();
        book.entries().forEach((node, newest) -> now.put(node, hostPort(newest.address())));
        addresses = now;
    }

    /**
     * Finds out to which nodes this node must connect now. If a node is not needed any more, the connection to it stays
     * open until that node closes it. Returns whether the address book has changed.
     */
    boolean dialNeeded(RaftHost replicas) {
        boolean isNews = false;
        Set<Integer> now = new TreeSet<>();
        RingRecord newest = ownCluster.rings.ring();
        RingRecord file = config.ringRecord();
        for (RingRecord record : List.of(file, newest)) {
            boolean mayDial = record.equals(file) || !identity.actsAsCopy();
            for (RingRecord.Member member : record.nodes()) {
                isNews |= mayDial && book.write(member.id(), member.peer().toDial());
                // A configuration file that is older than the ring may name a dead node that the operator has removed
                // since. This node would try to connect to the dead node until the next restart, and an upgrade
                // would wait for it.
                if (record.version() >= newest.version()) {
                    now.add(member.id());
                }
            }
        }
        for (PartitionGroup group : replicas.groups()) {
            group.raft.configuration().servers().forEach(server -> now.add(ServerIds.nodeOf(server)));
        }
        now.remove(self);
        now.retainAll(book.entries().keySet());
        needed = new TreeSet<>(now);
        if (isLeaderMissing(replicas)) {
            now.addAll(book.entries().keySet());
            now.remove(self);
        }
        if (!now.equals(dialed)) {
            dialed = now;
            peers.setMembers(now);
        }
        return isNews;
    }

    /** Returns whether the ring in force, or a file that is not older, names this address for the node. */
    boolean isPresentAddress(int node, InetSocketAddress address) {
        return Stream.of(config.ringRecord(), ownCluster.rings.ring())
                .filter(record -> record.version() >= ownCluster.rings.ring().version())
                .flatMap(record -> record.nodes().stream())
                .anyMatch(member ->
                        member.id() == node && hostPort(member.peer().toDial()).equals(hostPort(address)));
    }

    Set<Integer> needed() {
        return needed;
    }

    /**
     * Returns whether a new replica waits for a leader that may not know this node. Suppose node 1 has left the ring
     * before node 4 has joined, and could not pass on its data: then node 4 must try every address that it knows.
     */
    private boolean isLeaderMissing(RaftHost replicas) {
        long nowNanos = clock.monotonicNanos();
        for (PartitionGroup group : replicas.groups()) {
            if (group.raft.configuration().voters().isEmpty()
                    && group.raft.isElectionOverdue(LEADER_TIMEOUT_NANOS, nowNanos)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Takes a higher incarnation, because the data directory was reverted. So an earlier process may have had
     * the incarnation of this process, and partitions would take new batches for repetitions of old batches.
     */
    void renumber() {
        peers.raiseIncarnation(incarnation() + 1);
    }

    /** Called when another node has sent the address and the incarnation of its own process, or of a third node. */
    void learn(int from, int about, AddressBook.Entry newest) {
        if (from == about) {
            peers.renumber(from, newest.incarnation());
        }
        peers.learn(about, newest);
    }

    /** Returns the address as it is written in a configuration file. */
    static String text(InetSocketAddress address) {
        return hostPort(address).toString();
    }

    private static HostPort hostPort(InetSocketAddress address) {
        return new HostPort(address.getHostString(), address.getPort());
    }
}
