package io.ringleader.cli.serve;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.loop.Reason;
import io.ringleader.process.LogOutput;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** memcached's flags for the process of a single node: its user, its pid file, and whether it runs in the background. */
final class Daemon {
    private static final String ROOT = "root";
    private static final String CHILD = "--in-background";
    private static final String SERVES = "The node serves in the background, where its log is discarded. Its pid is ";

    @Option(
            names = {"-u", "--user"},
            paramLabel = "USER",
            description = "If root starts the node, it runs as this user.")
    private String user;

    @Option(
            names = {"-d", "--daemon"},
            description = "Return when the node serves, and leave it in the background, without a log.")
    private boolean isDaemon;

    @Option(
            names = {"-P", "--pidfile"},
            paramLabel = "FILE",
            description = "Write the id of the process into this file.")
    private Path pidFile;

    @Option(names = CHILD, hidden = true, description = "This process was started by -d.")
    private boolean isChild;

    /** Returns the user to whom {@code bin/ringleader} must change. As in memcached, only root changes its user. */
    Optional<String> user() {
        return Optional.ofNullable(user)
                .filter(name -> !name.equals(ROOT) && present().equals(ROOT));
    }

    private static String present() {
        return System.getProperty("user.name");
    }

    /**
     * Returns a warning if {@code -u} has no effect.
     *
     * @throws IllegalArgumentException if the node would run as root although {@code -u} names another user
     */
    Optional<String> checkUser() {
        if (user().isPresent()) {
            throw new IllegalArgumentException(
                    "-u " + user + ": Java cannot change its user, and the node would run as root."
                            + " Start it with bin/ringleader, or as " + user + ".");
        }
        return Optional.ofNullable(user)
                .filter(name -> !name.equals(present()))
                .map(name -> "-u is ignored. Only root can change its user.");
    }

    boolean needsChild() {
        return isDaemon && !isChild;
    }

    /**
     * Starts the node in a session of its own, and shows its log until it serves or fails. Returns the exit code.
     *
     * @param arguments those of this process
     */
    static int startChild(List<String> arguments, PrintWriter out) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "setsid",
                Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.ringleader.cli.Main"));
        command.addAll(arguments);
        command.add(CHILD);
        try {
            Process child =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            BufferedReader log = child.inputReader();
            for (String line = log.readLine(); line != null; line = log.readLine()) {
                out.println(line);
                out.flush();
                if (line.startsWith(SERVES)) {
                    return 0;
                }
            }
            return child.waitFor();
        } catch (IOException e) {
            throw new CommandFailedException(
                    "-d cannot start the node: " + Reason.of(e) + ". Use & in a shell instead.");
        }
    }

    /** Called when the node serves. */
    void onServing() {
        long pid = ProcessHandle.current().pid();
        if (pidFile != null) {
            try {
                Files.writeString(pidFile, pid + "\n");
                pidFile.toFile().deleteOnExit();
            } catch (IOException e) {
                LoggerFactory.getLogger(Daemon.class).warn("-P: {} cannot be written: {}", pidFile, Reason.of(e));
            }
        }
        if (isChild) {
            LogOutput.finish();
            new PrintWriter(System.err, true).println(SERVES + pid + ".");
        }
    }
}
