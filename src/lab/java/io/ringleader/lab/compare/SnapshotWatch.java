package io.ringleader.lab.compare;

import io.ringleader.lab.bench.LoadGenerator;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Finds the seconds of a load in which a node wrote a snapshot. While a node writes a snapshot, the file has a
 * temporary name. So a thread looks for such files every 20 ms.
 */
final class SnapshotWatch implements LoadGenerator.Observer, AutoCloseable {
    private static final long LOOK_NANOS = 20_000_000L;
    /**
     * A second counts as one with snapshots if a file was being written for at least this share of it. It counts as one
     * without snapshots if no file was being written.
     */
    private static final double MUCH = 0.5;

    private final Path directory;
    private final Set<Path> seen = ConcurrentHashMap.newKeySet();
    private final List<Double> quiet = new ArrayList<>();
    private final List<Double> busy = new ArrayList<>();
    private volatile boolean closed;
    /** The number of snapshots after the first check. */
    private int before = -1;

    private int looks;
    private int writing;

    /** @param directory the directory with the data of all nodes */
    SnapshotWatch(Path directory) {
        this.directory = directory;
        Thread.ofPlatform().daemon().name("snapshot-watch").start(this::watch);
    }

    private void watch() {
        while (!closed) {
            try {
                look();
            } catch (IOException | DirectoryIteratorException _) {
                // a directory was created or deleted meanwhile, and the next check follows soon
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    /** Reads only the names, because opening a file would change the cost of its next sync. */
    private void look() throws IOException {
        boolean temporary = false;
        for (Path node : names(directory, "node?")) {
            for (Path group : names(node.resolve("snapshots"), "*")) {
                for (Path file : names(group, "*")) {
                    boolean isTemporary = file.toString().endsWith(".tmp");
                    temporary |= isTemporary;
                    if (!isTemporary) {
                        seen.add(file);
                    }
                }
            }
        }
        noteLook(temporary);
    }

    private static List<Path> names(Path directory, String glob) throws IOException {
        try (DirectoryStream<Path> names = Files.newDirectoryStream(directory, glob)) {
            List<Path> all = new ArrayList<>();
            names.forEach(all::add);
            return all;
        }
    }

    private synchronized void noteLook(boolean isWriting) {
        before = before < 0 ? seen.size() : before;
        looks++;
        writing += isWriting ? 1 : 0;
    }

    @Override
    public synchronized void second(LoadGenerator.Progress progress) {
        if (progress.phase().equals("run") && looks > 0) {
            if (writing == 0) {
                quiet.add(progress.perSecond());
            } else if (writing > looks * MUCH) {
                busy.add(progress.perSecond());
            }
        }
        looks = 0;
        writing = 0;
    }

    synchronized void print() {
        RestartBench.say("%d snapshots were written while sets went on", seen.size() - Math.max(0, before));
        RestartBench.say(
                "sets per second, median: %,.0f in %d seconds without a snapshot, %,.0f in %d seconds with one",
                median(quiet), quiet.size(), median(busy), busy.size());
    }

    private static double median(List<Double> values) {
        double[] sorted = values.stream().mapToDouble(Double::doubleValue).toArray();
        Arrays.sort(sorted);
        return sorted.length == 0 ? Double.NaN : sorted[sorted.length / 2];
    }

    @Override
    public void close() {
        closed = true;
    }
}
