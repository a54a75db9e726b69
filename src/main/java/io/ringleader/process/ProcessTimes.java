package io.ringleader.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;

/**
 * Processor time that a process has used. Java tells only the sum of user and system time. Linux tells them separately,
 * in {@code /proc/self/stat} (see proc(5)).
 */
public record ProcessTimes(double user, double system) {
    private static final Path STAT = Path.of("/proc/self/stat");
    /** The constant USER_HZ of Linux, which has this value on every platform that Java runs on. */
    private static final double TICKS_PER_SECOND = 100;
    /**
     * Index of the field utime among the fields after the name of the program. The name is in parentheses, and may
     * contain spaces and parentheses itself. So the name ends at the last parenthesis of the line.
     */
    private static final int USER_FIELD = 11;

    public static ProcessTimes read() {
        try {
            return parse(Files.readString(STAT));
        } catch (IOException | RuntimeException _) {
            Duration sum = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
            return new ProcessTimes(sum.toNanos() / 1e9, 0);
        }
    }

    public static ProcessTimes parse(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return new ProcessTimes(
                Long.parseLong(fields[USER_FIELD]) / TICKS_PER_SECOND,
                Long.parseLong(fields[USER_FIELD + 1]) / TICKS_PER_SECOND);
    }

    public String userSeconds() {
        return String.format(Locale.ROOT, "%.6f", user);
    }

    public String systemSeconds() {
        return String.format(Locale.ROOT, "%.6f", system);
    }
}
