package io.ringleader.lab.compare;

import io.ringleader.bench.LoadGenerator;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the processor time of Java processes during a load, without the threads of their compilers. With nine
 * processes on a small machine, the compilers are busy for minutes, but a cluster in use pays for them only once.
 */
final class ThreadTimes implements LoadGenerator.Observer {
    private final List<Long> pids;
    private Map<Path, Long> before = Map.of();
    private long nanos;

    ThreadTimes(List<Long> pids) {
        this.pids = pids;
    }

    @Override
    public void counting() {
        before = read();
    }

    @Override
    public void counted() {
        read().forEach((thread, now) -> nanos += now - before.getOrDefault(thread, 0L));
    }

    double micros() {
        return nanos / 1e3;
    }

    private Map<Path, Long> read() {
        Map<Path, Long> times = new HashMap<>();
        for (long pid : pids) {
            File[] threads = new File("/proc/" + pid + "/task").listFiles();
            if (threads == null) {
                throw new IllegalStateException("Process " + pid + " has ended, or this is not Linux.");
            }
            for (File thread : threads) {
                Path path = thread.toPath();
                try {
                    if (!Files.readString(path.resolve("comm")).contains("Compiler")) {
                        String[] fields =
                                Files.readString(path.resolve("schedstat")).split(" ");
                        times.put(path, Long.parseLong(fields[0]));
                    }
                } catch (IOException e) {
                    // the thread has just ended
                }
            }
        }
        return times;
    }
}
