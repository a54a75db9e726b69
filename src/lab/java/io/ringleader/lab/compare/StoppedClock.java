package io.ringleader.lab.compare;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/**
 * Hides from the Java processes of a system how long they were frozen. Otherwise a cluster would elect new leaders after
 * each freeze, and would wait longer each time before it spreads them again.
 */
final class StoppedClock {
    private static final String SOURCE = "stopped-clock.c";

    private final Path library;
    private final Path file;
    private long hiddenNanos;

    /** @param file a new file, through which the processes learn the hidden time */
    StoppedClock(Path library, Path file) throws IOException {
        this.library = library;
        this.file = Files.write(file, new byte[Long.BYTES]);
    }

    /** Returns the library that the processes need, or nothing if this machine cannot compile it. */
    static Optional<Path> compile(Path directory) throws IOException {
        Path source = Files.createDirectories(directory).resolve(SOURCE);
        Path library = directory.resolve("stopped-clock.so");
        try (InputStream in = StoppedClock.class.getResourceAsStream(SOURCE)) {
            Files.write(source, in.readAllBytes());
        }
        Files.deleteIfExists(library);
        String output =
                Candidate.output("cc", "-O2", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl");
        if (!Files.exists(library)) {
            Rounds.say(
                    "Idle systems in Java will run beside the measured system. To freeze them, install gcc and the headers of glibc. "
                            + (output == null ? "There is no cc on the PATH." : output));
        }
        return Optional.of(library).filter(Files::exists);
    }

    /** Returns the words that make the command after them use this clock. */
    List<String> prefix() {
        return List.of("env", "LD_PRELOAD=" + library, "STOPPED_CLOCK=" + file.toAbsolutePath());
    }

    /** Called while the processes are frozen, and have been for at least this long. */
    void hide(long nanos) throws IOException {
        hiddenNanos += nanos;
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        Files.write(file, bytes.putLong(hiddenNanos).array(), StandardOpenOption.WRITE);
    }
}
