package io.ringleader.node.repartition;

import static io.ringleader.invariant.Invariant.require;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ClusterRecord;
import io.ringleader.config.RingRecord;
import io.ringleader.gateway.Servers;
import io.ringleader.node.cluster.Cluster;
import io.ringleader.node.cluster.ClusterEntry;
import io.ringleader.raft.Configuration;
import io.ringleader.recovery.Lineage;
import io.ringleader.ring.Hashing;
import io.ringleader.storage.ClusterFile;
import io.ringleader.storage.NextFiles;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFullException;
import io.ringleader.storage.snapshot.SnapshotWriter;
import io.ringleader.store.SnapshotCut;
import io.ringleader.store.command.SnapshotSink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The cluster that replaces a closed cluster. Its partitions begin on the nodes of their parents. All nodes calculate the same
 * id and the same voters, so they need no messages.
 */
public final class NextCluster {
    /** Limits the open files and their buffers. A parent with more children is read several times. */
    private static final int FILES_AT_ONCE = 8;

    private final Survey survey;
    private final long lastCas;
    private final NextFiles files;
    private final Cluster cluster;
    private final SortedMap<Integer, Long> checksums = new TreeMap<>();

    /** The id also depends on the last recovery, because a recovery may lose a closure, and so makes earlier cuts outdated. */
    NextCluster(ClusterEntry closed, Survey survey, long lastCas, NextFiles files) {
        this.survey = survey;
        this.lastCas = lastCas;
        this.files = files;
        ClusterRecord record = closed.kept().orElseThrow().with(survey.next);
        byte[] origin = (closed.clusterId() + " " + closed.recovery().inForce() + " "
                        + HexFormat.of().formatHex(record.encode()))
                .getBytes(US_ASCII);
        long hash = Hashing.xxHash64(origin, 0, origin.length, lastCas);
        SortedMap<Integer, Long> founders = new TreeMap<>();
        for (int node : survey.before.nodes()) {
            founders.put(node, Servers.draw(node, () -> hash));
        }
        cluster = new Cluster(Lineage.successor(closed.clusterId(), hash), founders, record);
    }

    /**
     * Returns the ring with which a node starts from this directory; empty if the node is new. Also empty if the file cannot be
     * read, because the start then says why.
     */
    public static Optional<RingRecord> ringAtStart(Disk disk) {
        try {
            return new NextFiles(disk)
                    .clusterAtStart()
                    .filter(file -> file.clusterId() != 0)
                    .map(file -> Cluster.decode(file.ring()).ring());
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the configuration with which a node starts: its data overrules a file from before a repartition. */
    public static ClusterConfig configAtStart(ClusterConfig file, Disk disk) {
        return ringAtStart(disk).map(file::following).orElse(file);
    }

    long id() {
        return cluster.id();
    }

    void writeChildren(int parent, SnapshotCut cut) throws IOException {
        Configuration voters = cluster.firstVoters(survey.before.replicas(parent));
        int end = (parent + 1) * survey.factor;
        try {
            for (int first = parent * survey.factor; first < end; first += FILES_AT_ONCE) {
                write(cut, first, Math.min(FILES_AT_ONCE, end - first), voters);
            }
        } catch (DiskFullException full) {
            files.clear(); // the log needs the room
            throw full;
        }
    }

    private record Child(SnapshotWriter file, CRC32C sum) implements SnapshotSink {
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            sum.update(bytes, offset, length);
            file.write(bytes, offset, length);
        }
    }

    private void write(SnapshotCut cut, int first, int count, Configuration voters) throws IOException {
        List<Child> children = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                children.add(new Child(files.create(first + i, voters), new CRC32C()));
            }
            cut.write(first, List.copyOf(children), lastCas);
            for (int i = 0; i < count; i++) {
                children.get(i).file.commit();
                checksums.put(first + i, children.get(i).sum.getValue());
            }
        } catch (DiskFullException full) {
            for (Child child : children) {
                child.file.abort();
            }
            throw full;
        }
    }

    /** @param version the version of the protocol that all nodes speak */
    NextFiles.Manifest manifest(int self, int version) {
        require(checksums.size() == survey.parents.size() * survey.factor, "each child has a snapshot");
        ClusterFile file = new ClusterFile(
                id(),
                survey.next.partitions(),
                cluster.founders().get(self),
                true,
                cluster.encode(),
                version,
                Map.of(),
                ClusterFile.Recovery.NONE);
        return new NextFiles.Manifest(file, survey.next.version(), checksums);
    }
}
