package io.ringleader.node.cluster;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import io.ringleader.node.persist.Parents;
import io.ringleader.storage.ClusterFile;
import io.ringleader.storage.DamagedFiles;
import io.ringleader.storage.NextFiles;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.DataDirectoryException;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.snapshot.CorruptSnapshotException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node even if its files are damaged. The damaged files are set aside ({@link DamagedFiles}), and the node
 * starts without them. If only the snapshots of some partitions are damaged, the node loses only its replicas of these
 * partitions. If other files are damaged, the node starts as if its disk had been replaced. In both cases, the other
 * nodes then send it the data. For Raft, this is as if the lost replicas had crashed forever.
 *
 * <p>In this way, the node gives up its copy of the data. So it does this only under three conditions. The node must
 * find the damage twice in a row, because a single failed reading does not prove that a file is damaged. Each partition
 * must still have a majority of its replicas on other nodes. And no files of this node may have been set aside during
 * the last week: a disk that damages files more often should be replaced.
 */
public final class Healing {
    private static final Logger log = LoggerFactory.getLogger(Healing.class);
    private static final Duration ONCE_IN = Duration.ofDays(7);
    /**
     * With at least this many replicas, a partition still has a majority of them after this node has lost its replica.
     */
    private static final int REPLICAS_MIN = 3;

    /**
     * Creates the node from the files on its disk. If {@link #run} throws an exception, it must have closed all files
     * and ended all threads.
     */
    public interface Start<T> {
        T run() throws IOException;
    }

    private Healing() {}

    /**
     * Starts the node. First finishes its switch to new partitions, and sets damaged files aside.
     *
     * @param disk the data directory
     * @throws IOException if the node cannot start, or its files are damaged and have to stay as they are; the message
     *     says what to do
     */
    public static <T> T start(ClusterConfig config, Disk disk, Clock clock, Start<T> start) throws IOException {
        DamagedFiles damaged = new DamagedFiles(disk);
        RandomGenerator random = new SplittableRandom(clock.wallMillis());
        new NextFiles(disk).install(random);
        Start<T> goOn = () -> {
            damaged.finish(random);
            return start.run();
        };
        try {
            return goOn.run();
        } catch (DamagedFileException e) {
            Marks.reached("a node reads its files a second time");
            log.warn(
                    "Reading all files once more, because the error may have happened on the way from the disk. {}",
                    e.getMessage());
        }
        try {
            return goOn.run();
        } catch (DamagedFileException e) {
            Instant now = Instant.ofEpochMilli(clock.wallMillis());
            requireOthers(config, disk, e);
            requireFirst(damaged, now, e);
            Parents.withdrawStubs(disk);
            String what = setAside(damaged, disk, now, e, random);
            log.error(
                    "FILES OF THIS NODE ARE DAMAGED. {} set aside, and the other nodes fill this one again. Check the disk. Keep {} until"
                            + " \"ringleader status\" says that you may delete it. If a majority of the nodes is damaged,"
                            + " see docs/disasters.md, \"After a disaster\". {}",
                    what,
                    damaged.lastDirectory(),
                    e.getMessage());
        }
        return start.run();
    }

    /** Sets the damaged files aside. Returns a description of them for the log. */
    private static String setAside(
            DamagedFiles damaged, Disk disk, Instant now, DamagedFileException damage, RandomGenerator random)
            throws IOException {
        if (!(damage instanceof CorruptSnapshotException)) {
            damaged.setAside(now, damage.getMessage(), random);
            return "All data was";
        }
        // The start has stopped at the first damaged snapshot. Look for more of them.
        Map<Integer, CorruptSnapshotException> all =
                Parents.inspect(disk, false).damaged();
        String reason = Stream.concat(Stream.of(damage), all.values().stream())
                .map(Throwable::getMessage)
                .distinct()
                .collect(Collectors.joining("\n"));
        damaged.setAside(now, reason, all.keySet(), random);
        return "The replicas of partitions " + all.keySet() + " were";
    }

    private static void requireOthers(ClusterConfig config, Disk disk, DamagedFileException damage) throws IOException {
        RingRecord ring = ring(config, disk);
        int replicas = Math.min(ring.replicas(), ring.nodes().size());
        if (replicas < REPLICAS_MIN) {
            throw new DataDirectoryException(
                    damage.getMessage() + " Nothing was changed. With " + replicas
                            + (replicas == 1
                                    ? " replica, there is no other copy."
                                    : " replicas, the other one is no majority.")
                            + " If the damage cannot be undone, move the data directory away, and"
                            + " follow \"After a disaster\" in docs/disasters.md.",
                    damage);
        }
    }

    /** Returns the ring in force; if it cannot be read, returns the ring of the configuration. */
    private static RingRecord ring(ClusterConfig config, Disk disk) throws IOException {
        try {
            return ClusterFile.read(disk)
                    .filter(file -> file.clusterId() != 0)
                    .map(file -> Cluster.decode(file.ring()).ring())
                    .orElseGet(config::ringRecord);
        } catch (DamagedFileException _) {
            return config.ringRecord();
        }
    }

    private static void requireFirst(DamagedFiles damaged, Instant now, DamagedFileException damage)
            throws IOException {
        Instant last = damaged.last().orElse(Instant.MIN);
        if (last.isAfter(now.minus(ONCE_IN))) {
            throw new DataDirectoryException(
                    damage.getMessage() + " Nothing was changed, as this is the second time within a week: files of "
                            + last + " are in " + damaged.lastDirectory()
                            + ". Replace the disk. Or, if you trust it, move that directory to another place and start the node"
                            + " again: then the other nodes fill it. Keep the directory, because it may have the only copy of"
                            + " some data. Keep a copy of any before-ring-... with it.",
                    damage);
        }
    }
}
