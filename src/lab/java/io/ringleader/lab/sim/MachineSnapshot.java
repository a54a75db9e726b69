package io.ringleader.lab.sim;

import io.ringleader.backup.StoppedNode;
import io.ringleader.cli.backup.StoppedCluster;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.node.persist.NodesFile;
import io.ringleader.storage.ClockFile;
import io.ringleader.storage.NodeLoader;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.wal.LogPositions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The disk and the configuration file of a machine at one moment.
 *
 * @param log the id of the node's log
 * @param hasSoleVoter whether the node was the only voter of a partition
 */
public record MachineSnapshot(
        RingRecord.Member machine,
        MemoryDisk disk,
        ClusterConfig file,
        int repartitions,
        long log,
        LogPositions positions,
        boolean hasSoleVoter) {

    /** The node must have a replica, and its disk must have no damage. */
    public static MachineSnapshot of(SimCluster cluster, int node) {
        MemoryDisk disk = cluster.disk(node).copy(0);
        try {
            NodeLoader.Seen seen = NodeLoader.inspect(disk);
            StoppedNode stopped = read(cluster, node);
            return new MachineSnapshot(
                    cluster.member(node),
                    disk,
                    cluster.file(cluster.configurationOf(node).ringRecord()),
                    cluster.repartitions(),
                    seen.cluster().foundingServer(),
                    seen.log().positions(),
                    IntStream.range(0, stopped.partitions())
                            .anyMatch(each ->
                                    seen.groups().containsKey(each) && stopped.isMajority(each, List.of(stopped))));
        } catch (IOException e) {
            throw cluster.failure("The snapshot of machine " + node + " cannot be read", e);
        }
    }

    /** Reads a copy of the node's disk, as if the node was killed at this moment. */
    public static StoppedNode read(SimCluster cluster, int node) throws IOException {
        return read(cluster, node, cluster.disk(node).copy(0));
    }

    private static StoppedNode read(SimCluster cluster, int node, MemoryDisk copy) throws IOException {
        return new StoppedNode(
                Path.of(SimCluster.host(node)), copy, cluster.config().name(), () -> {}, false);
    }

    /** The command {@code backup} would compare the simulated clocks in the notes with the real clocks. */
    private static StoppedNode readWithoutNotes(SimCluster cluster, int node) throws IOException {
        MemoryDisk copy = cluster.disk(node).copy(0);
        if (copy.exists(ClockFile.NAME)) {
            copy.delete(ClockFile.NAME);
        }
        return read(cluster, node, copy);
    }

    /** Returns the command {@code backup --data} for copies of the disks of these nodes. */
    public static StoppedCluster stopped(SimCluster cluster, List<Integer> nodes, int beforeFlush) {
        List<Path> names =
                nodes.stream().map(node -> Path.of(SimCluster.host(node))).toList();
        return new StoppedCluster(
                names, beforeFlush, name -> readWithoutNotes(cluster, nodes.get(names.indexOf(name))));
    }

    /** Returns whether the disk of another node has the log end of a later state of the log. */
    public boolean isOlderThanMarkOn(MemoryDisk other) {
        boolean isSettled = other.exists(NodesFile.NAME) && !other.exists(NodesFile.NAME + Disk.TEMPORARY_SUFFIX);
        String logEnds = isSettled ? new String(other.content(NodesFile.NAME), StandardCharsets.UTF_8) : "";
        return NodesFile.logEndsIn(logEnds).stream()
                .anyMatch(logEnd -> logEnd.log() == log
                        && positions.lacks(
                                new LogPositions.Position(logEnd.segment(), logEnd.salt(), logEnd.offset())));
    }
}
