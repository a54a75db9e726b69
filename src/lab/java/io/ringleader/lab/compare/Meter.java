package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchResult;
import io.ringleader.lab.bench.LoadGenerator;
import io.ringleader.lab.bench.ServerCpu;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Counts what one load costs the processes of a system. Each method returns NaN if the system has no such figure. */
final class Meter implements LoadGenerator.Observer {
    private static final List<String> COUNTERS = List.of("cmd_set", "peer_writes", "log_syncs");

    private static final int WRITTEN_SECTORS_AT = 6;
    private static final int SECTOR_BYTES = 512;

    private final Candidate candidate;
    private final Path data;
    private final ServerCpu cpu;
    private final ThreadTimes allThreads;
    private final ThreadTimes firstProcess;
    private final Conflicts conflicts;
    private final Map<String, Double> before;
    private Map<String, Double> after;
    private double lockedPercent;
    private double diskBytes;
    private BenchResult result;
    private int failedBackups;

    /** Create the meter right before the load. Busy nodes answer "stats" late, so their counters include the lead-in. */
    Meter(Candidate candidate, Path data) throws IOException {
        this.data = data;
        this.candidate = candidate;
        cpu = new ServerCpu(candidate.pids());
        allThreads = new ThreadTimes(candidate.pids());
        firstProcess = new ThreadTimes(candidate.pids().subList(0, 1));
        conflicts = new Conflicts(candidate);
        before = candidate.sums(COUNTERS);
    }

    @Override
    public void counting() {
        cpu.begin();
        allThreads.counting();
        firstProcess.counting();
        diskBytes = -writtenBytes();
    }

    @Override
    public void counted() {
        cpu.end();
        allThreads.counted();
        firstProcess.counted();
        diskBytes += writtenBytes();
    }

    /** Called when the load has ended. */
    void finish(BenchResult ofLoad) throws IOException {
        result = ofLoad;
        lockedPercent = conflicts.percent();
        after = candidate.sums(COUNTERS);
    }

    BenchResult result() {
        return result;
    }

    void backupFailed() {
        failedBackups++;
    }

    /** Returns the number of commands and backups that have failed. */
    double errors() {
        return result.errors() + failedBackups;
    }

    private double commands() {
        return result.perSecond() * result.options().seconds();
    }

    double cpuMicros() {
        return cpu.seconds() * 1e6 / commands();
    }

    double lockedPercent() {
        return lockedPercent;
    }

    double wakeUps() {
        return allThreads.wakeUps() / commands();
    }

    /** Returns how much a counter of {@code stats} has risen for each set. */
    double perSet(String counter) {
        return rise(counter) / rise("cmd_set");
    }

    private double rise(String counter) {
        return after.getOrDefault(counter, Double.NaN) - before.getOrDefault(counter, Double.NaN);
    }

    /** Returns the microseconds of each thread of the first process for a command, with the busiest thread first. */
    List<Map.Entry<String, Double>> threadMicros() {
        return firstProcess.microsByName().entrySet().stream()
                .map(thread -> Map.entry(thread.getKey(), thread.getValue() / commands()))
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .toList();
    }

    /** Returns how many bytes each process has written to its disk for each byte of a value. */
    double diskBytesPerByte(int valueBytes) {
        return candidate instanceof Memcached
                ? Double.NaN
                : diskBytes / candidate.pids().size() / (commands() * valueBytes);
    }

    /**
     * Returns all bytes that were written to the device of the data, by any process. The kernel's count for a process
     * would be too high, because it includes the whole of each large page in which some bytes have changed.
     */
    private double writtenBytes() {
        try {
            long device = (Long) Files.getAttribute(data, "unix:dev");
            long major = (device >> 8) & 0xfff;
            long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
            String counters = Files.readString(Path.of("/sys/dev/block/" + major + ":" + minor + "/stat"));
            return Double.parseDouble(counters.strip().split(" +", -1)[WRITTEN_SECTORS_AT]) * SECTOR_BYTES;
        } catch (IOException noBlockDevice) {
            return Double.NaN;
        }
    }
}
