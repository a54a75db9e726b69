package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.local.AotCache;
import io.ringleader.lab.common.Children;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Owns the processes and directories that tests create. It always kills the processes. After a failed test it prints
 * the last lines of all logs, and keeps the directories. Register it in an instance field to end things after each
 * test, or in a static field to end them after the class.
 */
final class Processes implements AfterEachCallback, AfterAllCallback {
    private static final int LOG_TAIL_LINES = 60;
    /** The capacity of a pipe in Linux. */
    private static final int PIPE_BYTES = 64 << 10;
    /** The jar of this build. */
    static final Path JAR = Path.of(System.getProperty("ringleader.jar", "target/ringleader.jar"));
    /** The ahead-of-time cache of this build. It may be missing. */
    static final Path CACHE = cacheOfJar();

    private final boolean perClass;
    private final List<Process> started = new ArrayList<>();
    private final List<Path> logs = new ArrayList<>();
    private final List<Path> directories = new ArrayList<>();
    private boolean failed;

    private Processes(boolean perClass) {
        this.perClass = perClass;
    }

    private static Path cacheOfJar() {
        try {
            return Files.exists(JAR) ? AotCache.of(JAR) : JAR.resolveSibling("none.aot");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Processes untilEndOfTest() {
        return new Processes(false);
    }

    static Processes untilEndOfClass() {
        return new Processes(true);
    }

    /** The command that runs the jar in a small virtual machine, because several of them run beside the test. */
    static List<String> java(int heapMiB, String... arguments) {
        return java(JAR, heapMiB, arguments);
    }

    static List<String> java(Path jar, int heapMiB, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heapMiB + "m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                jar.toAbsolutePath().toString()));
        if (jar.equals(JAR) && Files.exists(CACHE)) {
            // With the cache of "ringleader prepare", a start needs less processor time.
            command.addAll(1, List.of("-XX:AOTCache=" + CACHE, "-Xlog:aot*=off,cds*=off"));
        }
        command.addAll(List.of(arguments));
        return command;
    }

    /** Creates an empty directory on the disk of the project. */
    Path directory() {
        try {
            Path parent = Files.createDirectories(JAR.toAbsolutePath().resolveSibling("it"));
            Path directory = Files.createTempDirectory(parent, "run");
            directories.add(directory);
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Starts a process whose output and errors are appended to a file. The input of the process stays open until the
     * test run ends.
     */
    Process start(List<String> command, Path log) throws IOException {
        if (!logs.contains(log)) {
            logs.add(log);
        }
        return started(Children.start(command, Map.of(), log));
    }

    /** Starts a process whose output is a pipe that is already full. */
    Process startUnread(List<String> command) throws IOException {
        List<String> all =
                new ArrayList<>(List.of("sh", "-c", "head -c " + PIPE_BYTES + " /dev/zero; exec \"$@\"", "sh"));
        all.addAll(command);
        return started(Children.start(new ProcessBuilder(all)));
    }

    /** The exit code and the output of a process. */
    record Ended(int exitCode, String output) {
        /** Returns the output, and fails if the process had another exit code. */
        String with(int expectedCode) {
            assertThat(exitCode).as(output).isEqualTo(expectedCode);
            return output;
        }
    }

    /** Runs a command to its end. */
    Ended run(List<String> command) throws IOException {
        Path log = directory().resolve("command.log");
        return new Ended(Children.awaitExit(start(command, log)), Files.readString(log));
    }

    /** Runs a command of Ringleader to its end. */
    Ended ringleader(String... arguments) throws IOException {
        return run(java(128, arguments));
    }

    private Process started(Process process) {

        started.add(process);
        return process;
    }

    /** Whether the process runs. A dead process stays in the table of processes until its parent asks for it. */
    static boolean isRunning(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().command())
                .isPresent();
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        if (context.getExecutionException().isPresent()) {
            failed = true;
            printLogs(context.getDisplayName());
        }
        if (!perClass) {
            end();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (context.getExecutionException().isPresent()) {
            failed = true;
            printLogs(context.getDisplayName());
        }
        end();
    }

    private void printLogs(String test) throws IOException {
        for (Path log : logs) {
            List<String> lines = Files.readAllLines(log);
            int first = Math.max(0, lines.size() - LOG_TAIL_LINES);
            System.out.println("---- " + test + " failed; " + log + " ends with:");
            lines.subList(first, lines.size()).forEach(System.out::println);
        }
    }

    private void end() throws IOException {
        started.forEach(Children::killWithDescendants);
        started.forEach(Children::awaitExit);
        started.clear();
        if (!failed) {
            for (Path directory : directories) {
                delete(directory);
            }
            directories.clear();
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path path : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
