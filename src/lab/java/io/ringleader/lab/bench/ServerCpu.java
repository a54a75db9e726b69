package io.ringleader.lab.bench;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.process.ProcessTimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Measures how much processor time some processes on this machine use during an interval. Reads it from
 * {@code /proc/PID/stat}.
 */
public final class ServerCpu {
    private final List<Long> pids;
    private double beginSeconds;
    private double endSeconds;

    /** @throws CommandFailedException if the processor time of a process cannot be read */
    public ServerCpu(List<Long> pids) {
        this.pids = List.copyOf(pids);
        begin();
        endSeconds = beginSeconds;
    }

    /** Starts the interval. */
    public void begin() {
        beginSeconds = read();
    }

    /** Ends the interval. */
    public void end() {
        endSeconds = read();
    }

    /** Returns the user and system time that all these processes together have used during the interval. */
    public double seconds() {
        return endSeconds - beginSeconds;
    }

    private double read() {
        double sum = 0;
        for (long pid : pids) {
            try {
                ProcessTimes times = ProcessTimes.parse(Files.readString(Path.of("/proc/" + pid + "/stat")));
                sum += times.user() + times.system();
            } catch (IOException | RuntimeException _) {
                throw new CommandFailedException("the processor time of process " + pid
                        + " cannot be read. Does it run, on this machine, and is this Linux?");
            }
        }
        return sum;
    }
}
