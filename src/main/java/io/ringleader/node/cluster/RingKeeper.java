package io.ringleader.node.cluster;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ClusterRecord;
import io.ringleader.config.ClusterSettings;
import io.ringleader.config.RingRecord;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adopts each new {@link ClusterRecord}, which has the ring and the settings, and passes it on to the other nodes. Of all records
 * that this node receives, the record with the highest revision comes into force. Only the raft loop uses this class, except where
 * a method says otherwise.
 */
public final class RingKeeper {
    private static final Logger log = LoggerFactory.getLogger(RingKeeper.class);

    private final ClusterConfig config;
    private final StoredCluster stored;

    /** Whether the ring comes from a directory that was reverted. Then it is sent to no other node. */
    private boolean isRingDoubted;
    /** Whether another node has sent its ring since the start, and since the ring was last doubted. */
    private boolean isRingHeard;

    private ClusterSender others;
    private Consumer<RingRecord> whenRingChanged;
    private Runnable whenRecordChanged = () -> {};

    RingKeeper(ClusterConfig config, StoredCluster stored) {
        this.config = config;
        this.stored = stored;
    }

    void connect(ClusterSender otherNodes, Consumer<RingRecord> ringChanged) {
        others = otherNodes;
        whenRingChanged = ring -> {
            require(stored.isEntered() && ring.equals(ring()), "a node uses a ring only when the ring is on disk");
            ringChanged.accept(ring);
        };
    }

    void whenRecordChanges(Runnable action) {
        whenRecordChanged = action;
    }

    // ---- what is in force

    /** Returns the record on disk; empty before the node belongs to a cluster. Any thread may call this. */
    public Optional<ClusterRecord> kept() {
        return Optional.ofNullable(stored.cluster()).map(Cluster::record);
    }

    /** Returns the settings that this node follows. They count before they are on disk. Any thread may call this. */
    public ClusterSettings settings() {
        return stored.newest().settings().orOfFile(config.settings());
    }

    /**
     * Returns the ring in force, as far as this node knows; empty before the node belongs to a cluster. Any thread may
     * call this.
     */
    public Optional<RingRecord> inForce() {
        return Optional.ofNullable(stored.cluster()).map(Cluster::ring);
    }

    /**
     * Returns the ring that this node follows: the ring in force, or, before the node belongs to a cluster, the ring of
     * the configuration. Any thread may call this.
     */
    public RingRecord ring() {
        return inForce().orElseGet(config::ringRecord);
    }

    /** Returns the newest ring that this node has received; empty until another node has sent its ring. */
    public Optional<RingRecord> confirmedRing() {
        return isRingHeard ? Optional.of(stored.newest().ring()) : Optional.empty();
    }

    /** Logs what the operator should do if the configuration file has another ring. */
    void compareWithFile() {
        RingRecord ring = ring();
        RingRecord file = config.ringRecord();
        if (file.nodes().size() == 1 && file.nodeIds().equals(ring.nodeIds())) {
            return; // no other node needs the addresses of a single node, so they may change
        }
        if (file.version() > ring.version()) {
            log.info(
                    "Ring {} is in force. The configuration file describes ring {}. To change to it, use"
                            + " \"ringleader apply\"",
                    ring.version(),
                    file.version());
        } else if (!ring.adviceFor(file).isEmpty()) {
            log.warn("{}", ring.adviceFor(file));
        } else if (!file.equals(ring)) {
            log.warn(
                    "Ring {} is in force, but the configuration file describes an older ring, with"
                            + " version {}. This node uses the ring in force. Copy it into the file: \"ringleader"
                            + " ring\" prints it",
                    ring.version(),
                    file.version());
        }
    }

    // ---- new records

    /** Called when this node has joined its cluster, and so has its first record. */
    void onEntered(Cluster kept) {
        whenRecordChanged.run();
        whenRingChanged.accept(kept.ring());
    }

    /** Called when a new record was committed, or when another node has sent its record. */
    public void onRecord(ClusterRecord record) {
        if (!stored.isEntered()) {
            return; // when this node joins its cluster, it receives the newest record
        }
        if (record.revision() > stored.newest().revision()) {
            adopt(record);
        }
    }

    /** Called when another node of this cluster has sent its record. */
    void onRecordOf(int node, ClusterRecord theirs) {
        isRingHeard = true;
        if (isRingDoubted) {
            isRingDoubted = false;
            if (theirs.equals(stored.cluster().record())) {
                announce(stored.cluster()); // another node may doubt its ring, too
            }
            adopt(theirs);
        } else if (theirs.revision() < stored.cluster().record().revision()) {
            describeTo(node);
        } else {
            onRecord(theirs);
        }
    }

    private void adopt(ClusterRecord record) {
        boolean hasNewLog = stored.server() != stored.found.foundingServer();
        expect(
                record.revision() > stored.newest().revision() || hasNewLog,
                "only a reverted node returns to an older record");
        stored.setNewest(record);
        whenRecordChanged.run();
        stored.writeChanges();
    }

    void onWritten(ClusterRecord before, Cluster written) {
        if (!written.ring().equals(before.ring())) {
            log.info("Ring {} is in force", written.ring().version());
            whenRingChanged.accept(written.ring());
        }
        if (!written.record().equals(before)) {
            if (isRingTrusted()) {
                announce(written);
            }
            whenRecordChanged.run();
        }
    }

    // ---- what other nodes learn

    /** See {@link RecoveryKeeper#onReverted}. */
    void doubtRing() {
        isRingDoubted = stored.isEntered();
        isRingHeard = false;
    }

    /**
     * Ends the doubt that {@link RecoveryKeeper#onReverted} has raised. Suppose all running nodes are reverted: no node sends its ring,
     * so no empty node could ever join.
     */
    public void trustRing() {
        if (isRingDoubted) {
            isRingDoubted = false;
            if (isRingTrusted()) {
                announce(stored.cluster());
            }
        }
    }

    /** Returns whether other nodes may learn the ring in force. A doubted ring stays in force until it is replaced. */
    private boolean isRingTrusted() {
        return !isRingDoubted
                && (stored.cluster().record().equals(stored.newest())
                        || stored.cluster().record().revision()
                                < stored.newest().revision());
    }

    void announce(Cluster kept) {
        require(
                !isRingDoubted && kept.equals(stored.cluster()),
                "other nodes learn only a trusted ring that is on disk");
        others.announce(kept);
    }

    /** Sends the node the description of this node's cluster. Called for each new connection, and if the node lags. */
    public void describeTo(int node) {
        if (stored.isEntered() && isRingTrusted()) {
            others.send(node, stored.cluster());
        }
    }
}
