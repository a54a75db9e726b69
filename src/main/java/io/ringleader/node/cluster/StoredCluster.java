package io.ringleader.node.cluster;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ClusterRecord;
import io.ringleader.config.ClusterSettings;
import io.ringleader.config.RingRecord;
import io.ringleader.gateway.ServerIds;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.net.peer.ClusterVersion;
import io.ringleader.storage.ClusterFile;
import io.ringleader.storage.NextFiles;
import io.ringleader.storage.disk.DataDirectoryException;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskWork;
import io.ringleader.storage.disk.OtherReleaseException;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * Holds the content of the {@link ClusterFile}, and writes each change to disk. One write is in flight at a time, and the next
 * write has all changes that were made meanwhile. Only the raft loop uses this class, except where a comment says otherwise.
 */
public final class StoredCluster {
    /** The file as this node has found it at its start. */
    final ClusterFile found;

    final ClusterVersion version = new ClusterVersion();

    private final int partitions;
    private final Disk disk;
    /** The cluster of this node; null until it is on disk. Any thread may look at its ring. */
    private volatile Cluster cluster;
    /** The id of the cluster that this node belongs to, or is going to join; 0 if it may join any. It may not be on disk yet. */
    private volatile long clusterId;
    /** See {@link NextFiles#readyClusterId}. */
    private volatile long nextClusterId;
    /** The record with the highest revision that this node has received. It may not be on disk yet. */
    private volatile ClusterRecord newest;
    /** See {@link ClusterFile#foundingServer}. The log loop reads it when the node joins its cluster. */
    private volatile long server;
    /** See {@link ClusterFile#reverted}. */
    private volatile Map<Integer, Long> reverted;
    /** See {@link ClusterFile#recovery}. */
    private volatile ClusterFile.Recovery recovery;

    /** The file as this node has found it, or as {@link #writeChanges} has last written it. */
    private ClusterFile onDisk;
    /** These actions wait until all changes are in the file. */
    private final List<Runnable> awaitingFile = new ArrayList<>();

    private boolean isWriting;
    /** Whether something other than the ring has changed, and is not in the file yet. */
    private boolean isChanged;

    private Loop loop;
    private LoopRef<WriteAheadLog> wal;
    private BiConsumer<ClusterRecord, Cluster> whenWritten;

    StoredCluster(ClusterConfig config, int self, Disk disk, RandomGenerator random) throws IOException {
        this.disk = disk;
        partitions = config.partitions();
        Optional<ClusterFile> file = ClusterFile.read(disk);
        if (file.isEmpty()) {
            found = new ClusterFile(0, partitions, ServerIds.draw(self, random), false, new byte[0])
                    .withVersion(version.get());
            found.write(disk);
        } else {
            found = file.get();
        }
        if (found.version() > ClusterVersion.NEWEST) {
            throw new OtherReleaseException(
                    disk.describe("cluster"),
                    "all nodes have spoken version " + found.version() + " of the peer protocol.");
        }
        nextClusterId = new NextFiles(disk).readyClusterId();
        if (found.clusterId() != 0) {
            requireSamePartitions(Cluster.decode(found.ring()).ring(), config.ringRecord());
        }
        version.raise(found.version());
        clusterId = found.clusterId();
        server = found.foundingServer();
        onDisk = found;
        reverted = found.reverted();
        recovery = found.recovery();
        cluster = found.founded() ? Cluster.decode(found.ring()) : null;
        newest = cluster == null ? new ClusterRecord(config.ringRecord(), ClusterSettings.NONE) : cluster.record();
    }

    /** A node that has cut its replicas needs only its former file, because it can still finish its repartition. */
    private void requireSamePartitions(RingRecord stored, RingRecord file) throws DataDirectoryException {
        Optional<String> mistake = stored.partitioningMistake(file);
        if (mistake.isPresent()) {
            boolean isFileNewer = file.descendsFrom(stored) || stored.isCoarserThan(file.partitioning());
            String otherCause = isFileNewer && nextClusterId == 0
                    ? " But if the cluster has finished a repartition without this node, the file is right. Then move the"
                            + " data directory away, keep it, and follow \"Reverted nodes\" in docs/rare-procedures.md."
                    : "";
            throw new DataDirectoryException(
                    "The configuration does not fit the data: " + mistake.get() + "." + otherCause);
        }
    }

    /** @param written receives the former record and the written cluster after each write of {@link #writeChanges} */
    void connect(Loop raftLoop, LoopRef<WriteAheadLog> log, BiConsumer<ClusterRecord, Cluster> written) {
        loop = raftLoop;
        wal = log;
        whenWritten = written;
    }

    // ---- to which cluster the node belongs

    public boolean isEntered() {
        return cluster != null;
    }

    /** Returns the id of the cluster; 0 as long as the node may join any cluster. */
    public long clusterId() {
        return cluster == null ? clusterId : cluster.id();
    }

    /** Returns the server that has founded the cluster, which a {@linkplain RecoveryKeeper#separate new id} does not change; 0 if unknown. */
    public long founder() {
        return cluster == null ? 0 : cluster.founders().get(cluster.founders().firstKey());
    }

    /** Called when a repartition has prepared this node's replicas for the cluster with this id. Any thread may call this. */
    public void onCut(long id) {
        nextClusterId = id;
    }

    /** Returns whether this node needs only its switch to become a member of the cluster with this id. */
    public boolean isCutFor(long id) {
        return nextClusterId == id;
    }

    /** Returns null before the node belongs to a cluster. */
    Cluster cluster() {
        return cluster;
    }

    /** Returns the id for the next write; 0 if the node may join any cluster. */
    long wantedId() {
        return clusterId;
    }

    void setWantedId(long id) {
        clusterId = id;
    }

    /** Called when the cluster and the first replicas of this node are on disk. */
    void onEntered(Cluster kept) {
        cluster = kept;
        newest = kept.record();
    }

    // ---- the other values for the next write

    ClusterRecord newest() {
        return newest;
    }

    void setNewest(ClusterRecord record) {
        newest = record;
    }

    long server() {
        return server;
    }

    void setServer(long id) {
        server = id;
    }

    Map<Integer, Long> reverted() {
        return reverted;
    }

    void setReverted(Map<Integer, Long> replicas) {
        reverted = Map.copyOf(replicas);
    }

    ClusterFile.Recovery recovery() {
        return recovery;
    }

    void setRecovery(ClusterFile.Recovery next) {
        recovery = next;
    }

    // ---- writing

    /** Returns the file that this node would find after a crash. */
    ClusterFile onDisk() {
        return onDisk;
    }

    boolean isServerDurable() {
        return cluster != null && server == onDisk.foundingServer();
    }

    /** Writes the file that this node has found, with the present version. Called before the loops run. */
    void writeVersion() throws IOException {
        onDisk = found.withVersion(version.get());
        onDisk.write(disk);
    }

    /** Returns the file for this cluster. The log loop calls this while the node joins the cluster. */
    ClusterFile file(Cluster cluster, boolean hasReplicas) {
        return new ClusterFile(
                cluster.id(), partitions, server, hasReplicas, cluster.encode(), version.get(), reverted, recovery);
    }

    /** Runs the action as soon as all changes so far are on disk. */
    public void whenDurable(Runnable action) {
        awaitingFile.add(action);
        writeChanges();
    }

    /** Lets the next {@link #writeChanges} write the file, even if the record has not changed. */
    void markChanged() {
        isChanged = true;
    }

    void writeChanges() {
        if (cluster == null || isWriting) {
            return;
        }
        if (!isChanged && newest.equals(cluster.record())) {
            require(isServerDurable() && onDisk.reverted().equals(reverted), "each revert reaches the disk");
            require(onDisk.recovery().equals(recovery), "each step of a recovery reaches the disk");
            List<Runnable> due = List.copyOf(awaitingFile);
            awaitingFile.clear();
            due.forEach(Runnable::run);
            return;
        }
        isWriting = true;
        isChanged = false;
        Cluster changed = cluster.with(newest).withId(clusterId);
        ClusterFile file = file(changed, true);
        wal.run(open -> DiskWork.onceThereIsSpace(wal.loop(), "A change of the cluster cannot be kept", () -> {
            file.write(disk);
            loop.execute(() -> onWritten(changed, file));
        }));
    }

    private void onWritten(Cluster written, ClusterFile file) {
        require(isWriting, "only one write of the file cluster is in flight");
        expect(file.version() >= onDisk.version(), "the version of the cluster never falls");
        onDisk = file;
        isWriting = false;
        ClusterRecord before = cluster.record();
        cluster = written;
        whenWritten.accept(before, written);
        writeChanges();
    }
}
