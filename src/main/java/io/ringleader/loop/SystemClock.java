package io.ringleader.loop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The clocks of this machine. */
public enum SystemClock implements Clock {
    INSTANCE;

    @Override
    public long monotonicNanos() {
        return System.nanoTime();
    }

    /** Linux has one monotonic clock for all processes until it reboots, but a time namespace shifts this clock. */
    @Override
    public Optional<String> monotonicOrigin() {
        Path offsets = Path.of("/proc/self/timens_offsets");
        try {
            String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));
            String shift = Files.notExists(offsets) ? "" : Files.readString(offsets);
            return Optional.of((boot + shift).strip().replaceAll("\\s+", " "));
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }
}
