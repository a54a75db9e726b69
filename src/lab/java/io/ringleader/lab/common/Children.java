package io.ringleader.lab.common;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Starts, signals and ends the servers of tests, fault runs and benchmarks. A {@link ClusterSetup} supplies the commands
 * for nodes. The servers are killed at the latest when this program ends.
 */
public final class Children {
    public static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Set<Process> ALIVE = ConcurrentHashMap.newKeySet();
    /** The logs that are checked when their processes have ended. */
    private static final Map<Process, Path> LOGS = new ConcurrentHashMap<>();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> ALIVE.forEach(Children::killWithDescendants)));
    }

    private Children() {}

    /** Starts a process whose output and errors are appended to the log. Its input stays open until this program ends. */
    public static Process start(List<String> command, Map<String, String> environment, Path log) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        Process process = start(builder);
        LOGS.put(process, log);
        return process;
    }

    /** Starts a process whose errors go to its output. */
    public static Process start(ProcessBuilder builder) throws IOException {
        Process process = builder.redirectErrorStream(true).start();
        ALIVE.add(process);
        process.onExit().thenAccept(ALIVE::remove);
        return process;
    }

    /** Sends SIGKILL, and waits for the end. */
    public static void kill(Process process) {
        process.destroyForcibly();
        awaitExit(process);
    }

    /** Sends SIGKILL to the process and to all that it has started, and does not wait. */
    public static void killWithDescendants(Process process) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    /** Sends SIGTERM, waits for the end, and returns the exit code. */
    public static int stop(Process process, Duration limit) {
        process.toHandle().destroy(); // Process.destroy would also close the pipes of the process
        return awaitExit(process, limit);
    }

    /** Returns the exit code. */
    public static int awaitExit(Process process) {
        return awaitExit(process, PATIENCE);
    }

    private static int awaitExit(Process process, Duration limit) {
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError(
                        "Process " + process.pid() + " is still there after " + limit.toSeconds() + " s.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("Interrupted while process " + process.pid() + " was to end.", e);
        }
        Path log = LOGS.remove(process);
        if (log != null && Files.isRegularFile(log)) {
            requireNoBrokenRule(log);
        }
        return process.exitValue();
    }

    /** Clients may notice nothing: a node goes on after a failed {@code expect}, and a cluster survives the stop of a node. */
    private static void requireNoBrokenRule(Path log) {
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            lines.filter(line -> line.contains("This rule is broken: "))
                    .findFirst()
                    .ifPresent(line -> {
                        throw new AssertionError(log + " says: " + line);
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGSTOP, and waits until all threads have stopped. On a busy machine, a thread may run for a while. */
    public static void pause(Process process) throws IOException {
        signal(process.toHandle(), "STOP");
        Await.until("process " + process.pid() + " has stopped", PATIENCE, () -> isPaused(process));
    }

    /** Sends SIGCONT, and waits until the process runs. */
    public static void resume(Process process) throws IOException {
        signal(process.toHandle(), "CONT");
        Await.until("process " + process.pid() + " goes on", PATIENCE, () -> !isPaused(process));
    }

    /**
     * Stops a process again and again, as a limit on its processor time does. Returns a shell that sends the signals. When
     * you close the input of this shell, or when this program ends, the shell lets the process run, and exits.
     *
     * @param runMillis how long the process runs between two stops
     * @param stopMaxMillis each stop lasts a random time up to this limit
     */
    public static Process starve(long pid, int runMillis, int stopMaxMillis) throws IOException {
        // The status of read is above 128 after a timeout, and 1 at the end of the input.
        String script = """
                pass() { printf -v seconds %d.%03d $(($1 / 1000)) $(($1 % 1000)); read -rt $seconds; (($? > 128)); }
                while kill -STOP $0 && pass $((1 + RANDOM % $2)) && kill -CONT $0 && pass $1; do :; done
                kill -CONT $0""";
        return new ProcessBuilder("bash", "-c", script, "" + pid, "" + runMillis, "" + stopMaxMillis).start();
    }

    /** Returns whether SIGSTOP has stopped all threads of the process. */
    public static boolean isPaused(Process process) {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads) {
                String stat = Files.readString(thread.resolve("stat"));
                char state = stat.charAt(stat.lastIndexOf(')') + 2); // the name of the thread is in parentheses
                if (state != 'T' && state != 't') { // 't' under strace
                    return false;
                }
            }
            return process.isAlive();
        } catch (IOException _) {
            return false; // the process or a thread has just ended
        }
    }

    /** Sends signals by their names, such as {@code STOP}. The process may end before the later signals are sent. */
    public static void signal(ProcessHandle process, String first, String... later) throws IOException {
        StringBuilder script = new StringBuilder("kill -" + first + " $0 || exit 1;");
        for (String name : later) {
            script.append(" kill -").append(name).append(" $0 || exit 0;");
        }
        if (awaitExit(new ProcessBuilder("bash", "-c", script.toString(), Long.toString(process.pid())).start()) != 0) {
            throw new IOException("SIG" + first + " could not be sent to process " + process.pid() + ".");
        }
    }
}
