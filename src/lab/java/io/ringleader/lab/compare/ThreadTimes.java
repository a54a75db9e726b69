package io.ringleader.lab.compare;

import io.ringleader.lab.bench.LoadGenerator;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the processor time of processes during a load, and counts Java's compilers separately, because a
 * cluster in use pays for them only once.
 */
final class ThreadTimes implements LoadGenerator.Observer {
    /** @param wakeUps how often the thread has got a processor */
    private record Sample(String name, long nanos, long wakeUps) {}

    private final List<Long> pids;
    private Map<Path, Sample> before = Map.of();
    private final Map<String, Double> micros = new HashMap<>();
    private long wakeUps;
    private double compilerMicros;

    ThreadTimes(List<Long> pids) {
        this.pids = pids;
    }

    @Override
    public void counting() {
        before = read();
    }

    @Override
    public void counted() {
        read().forEach((thread, now) -> {
            Sample then = before.getOrDefault(thread, new Sample(now.name, 0, 0));
            if (now.name.contains("Compiler")) {
                compilerMicros += (now.nanos - then.nanos) / 1e3;
                return;
            }
            String name = micros.containsKey(now.name) ? now.name + " " + thread.getFileName() : now.name;
            micros.put(name, (now.nanos - then.nanos) / 1e3);
            wakeUps += now.wakeUps - then.wakeUps;
        });
    }

    double micros() {
        return micros.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    /** Returns the compilers' share of the processor time of all threads. */
    double compilerPercent() {
        return 100 * compilerMicros / (compilerMicros + micros());
    }

    /** If several threads have the same name, their ids are added to the name. */
    Map<String, Double> microsByName() {
        return Map.copyOf(micros);
    }

    long wakeUps() {
        return wakeUps;
    }

    private Map<Path, Sample> read() {
        Map<Path, Sample> samples = new HashMap<>();
        for (long pid : pids) {
            File[] threads = new File("/proc/" + pid + "/task").listFiles();
            for (File thread : threads == null ? new File[0] : threads) {
                Path path = thread.toPath();
                try {
                    String name = Files.readString(path.resolve("comm")).strip();
                    String[] fields =
                            Files.readString(path.resolve("schedstat")).strip().split(" ", -1);
                    samples.put(path, new Sample(name, Long.parseLong(fields[0]), Long.parseLong(fields[2])));
                } catch (IOException _) {
                    // the thread has just ended
                }
            }
        }
        return samples;
    }
}
