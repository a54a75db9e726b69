package io.ringleader.node.cluster;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ClusterSettings;
import io.ringleader.config.RingRecord;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.raft.PersistentState;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** What this node knows about its cluster. Creates the four classes that change this knowledge, and the class that stores it. */
public final class OwnCluster {
    public final StoredCluster stored;
    public final ClusterEntry entry;
    public final RingKeeper rings;
    public final VersionKeeper versions;
    public final RecoveryKeeper recoveries;

    /**
     * Reads from disk to which cluster the node belongs, before its log is opened. A new node chooses the id of its
     * first server.
     *
     * @throws IOException if the file cannot be read or written, or the data was written with a different number of
     *     partitions or another value of {@code cluster.partition_keys}
     */
    public OwnCluster(ClusterConfig config, int self, Disk disk, RandomGenerator random) throws IOException {
        stored = new StoredCluster(config, self, disk, random);
        versions = new VersionKeeper(stored);
        rings = new RingKeeper(config, stored);
        recoveries = new RecoveryKeeper(self, random, stored, rings);
        entry = new ClusterEntry(config, self, disk, random, stored, rings);
        if (stored.isEntered()) {
            rings.compareWithFile();
        }
    }

    /**
     * Connects this object with other parts of the node. Called once, before {@link ClusterEntry#start}.
     *
     * @param raftLoop the loop that owns this object
     * @param ringChanged receives each new ring once it is in force and on disk
     * @param entered receives the new empty replicas when the node has joined its cluster
     */
    public void connect(
            Loop raftLoop,
            LoopRef<WriteAheadLog> log,
            ClusterSender others,
            Consumer<RingRecord> ringChanged,
            Consumer<Map<Integer, PersistentState>> entered) {
        stored.connect(raftLoop, log, rings::onWritten);
        rings.connect(others, ringChanged);
        entry.connect(raftLoop, log, others, entered);
    }

    /**
     * @param ofNewCluster returns the settings with which this node would found a cluster now
     * @param recordChanged runs when a new record has arrived, and again when it is on disk
     */
    public void connectSettings(Supplier<ClusterSettings> ofNewCluster, Runnable recordChanged) {
        entry.foundWith(ofNewCluster);
        rings.whenRecordChanges(recordChanged);
    }
}
