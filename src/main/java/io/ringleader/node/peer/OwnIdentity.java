package io.ringleader.node.peer;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord;
import io.ringleader.net.peer.AddressBook;
import io.ringleader.net.peer.Peers;
import io.ringleader.net.peer.ProcessIds;
import io.ringleader.node.Environment;
import io.ringleader.node.cluster.OwnCluster;
import io.ringleader.node.persist.NodesFile;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Decides who this process is: which ids and which first incarnation it has, and whether it is only a copy of a node.
 * Only the raft loop uses this class.
 */
public final class OwnIdentity {
    public final ProcessIds ids;
    private final ClusterConfig config;
    private final int self;
    private final Environment env;
    private final OwnCluster ownCluster;
    /** Whether the file and the data directory agree on the addresses of this node and of another node, if the file has one. */
    private final boolean isAmongSamePeers;
    /** Whether the configuration file has once matched the ring in force, while this node had its present address. */
    private boolean isConfirmed;

    OwnIdentity(ClusterConfig config, int self, Environment env, OwnCluster ownCluster, NodesFile kept) {
        this.config = config;
        this.self = self;
        this.env = env;
        this.ownCluster = ownCluster;
        boolean hasSameAddress = kept.addresses().stream().anyMatch(each -> each.node() == self && isInFile(each));
        boolean hasSamePeer = kept.addresses().stream().anyMatch(each -> each.node() != self && isInFile(each));
        isAmongSamePeers = hasSameAddress && (hasSamePeer || config.nodes().size() == 1);
        isConfirmed = hasSameAddress && ownCluster.stored.isEntered() && kept.isConfirmed();
        // A directory is named after its first log, so that a copy from before release 0.6.0 gets the id of its
        // original.
        ids = new ProcessIds(env.random().nextLong() | 1, kept.directory().orElseGet(ownCluster.recoveries::logId));
    }

    /**
     * Returns whether this process must forget the kept address of another node. Until it has a ring, a process cannot notice
     * that it is a {@linkplain #actsAsCopy copy}. So it trusts only the addresses in its file, as at its first start.
     * But a process among its former peers is no copy, and what it knows about further nodes may expose their reverts.
     */
    boolean distrusts(NodesFile.Address kept) {
        InetSocketAddress address = HostPort.of(kept.hostPort()).toDial();
        return ownCluster.rings.inForce().isEmpty()
                && !isAmongSamePeers
                && kept.node() != self
                && config.nodes().stream()
                        .noneMatch(node -> node.peer().toDial().equals(address));
    }

    private boolean isInFile(NodesFile.Address kept) {
        InetSocketAddress address = HostPort.of(kept.hostPort()).toDial();
        return config.node(kept.node())
                .filter(node -> node.peer().toDial().equals(address))
                .isPresent();
    }

    InetSocketAddress address() {
        return config.node(self).orElseThrow().peer().toDial();
    }

    /**
     * Chooses a higher incarnation than all earlier processes of this node had. Usually the data directory provides one.
     * But if the disk was replaced once, this number may be too low. Then the node has learned a higher incarnation from
     * the other nodes, and has written it only into the file {@code nodes}.
     *
     * @param keptIncarnation the incarnation of this node in that file
     * @param keptLog the id of the log in that file
     */
    long chooseIncarnation(long keptIncarnation, Optional<Long> keptLog) {
        // The log gets another id when the node notices a revert. If the file names the former id, the node has ended
        // before it could record the new incarnation, and the directory counts numbers that were used before the
        // revert.
        boolean missesRevert = keptLog.isPresent() && keptLog.get() != ownCluster.recoveries.logId();
        long known = Math.max(keptIncarnation, missesRevert ? env.incarnation() : 0);
        return env.incarnation() > known ? env.incarnation() : AddressBook.above(known, env.random());
    }

    /**
     * Returns whether this node must forget the addresses in its data directory. Suppose an operator starts a copy of a
     * machine for a test, with a file that names only test machines: the copy must not connect to the real cluster.
     * But a node that leaves the ring keeps its old file, and must still connect to the machines that replace it.
     * A machine that moves to another subnet looks like a copy, so its file must say that it moves.
     */
    public boolean actsAsCopy() {
        if (config.ringConfig().isMoveFrom(ownCluster.rings.ring())) {
            return false;
        }
        RingRecord file = config.ringRecord();
        boolean isOnlyOld =
                isConfirmed && file.version() < ownCluster.rings.ring().version();
        return !isOnlyOld && file.isElsewhereThan(ownCluster.rings.ring(), self);
    }

    /** Remembers if the ring in force matches the configuration file. Returns true at the first match. */
    boolean confirm() {
        boolean isNews = !isConfirmed
                && ownCluster.stored.isEntered()
                && !config.ringRecord().isElsewhereThan(ownCluster.rings.ring(), self);
        isConfirmed |= isNews;
        return isNews;
    }

    boolean isConfirmed() {
        return isConfirmed;
    }

    Peers.Identity forHandshakes() {
        return new Peers.Identity(
                self,
                config.name(),
                address(),
                () -> config.agreement(ownCluster.rings.settings().version() > 0),
                config.peerSecrets(),
                ids,
                ownCluster.stored::clusterId,
                () -> ownCluster.recoveries.known().inForce(),
                ownCluster.versions.agreed());
    }
}
