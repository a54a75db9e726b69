package io.ringleader.cli.local;

import io.ringleader.cli.client.NodeConnection;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

/**
 * {@code ringleader prepare}: writes the classes that a node needs into an archive of Java's class data sharing.
 * {@code bin/ringleader} passes this archive to Java, which then need not load and verify these classes.
 */
@Command(
        name = "prepare",
        description = {
            "Makes \"ringleader serve\" start faster, by writing ringleader.jsa beside the jar.",
            "Runs a temporary node for this. \"make build\", the Debian package and the container already do it. Repeat it"
                    + " if you change Java or move the jar."
        },
        mixinStandardHelpOptions = true)
public final class PrepareCommand extends Subcommand {
    private static final long MAX_WAIT_SECONDS = 120;
    private static final long POLL_MILLIS = 50;

    private final Path jar = Path.of(System.getProperty("java.class.path")).toAbsolutePath();

    @Override
    public Integer call() throws InterruptedException {
        Path archive = jar.resolveSibling("ringleader.jsa").normalize();
        try {
            // Running nodes have mapped the old archive, so the new archive must replace it by a rename.
            Path work = Files.createTempDirectory(archive.getParent(), "prepare");
            try {
                Path classes = work.resolve("classes");
                Path unfinished = work.resolve("archive");
                listClasses(work, classes);
                Process dump = java(
                        work,
                        "-Xshare:dump",
                        "-XX:SharedClassListFile=" + classes,
                        "-XX:SharedArchiveFile=" + unfinished);
                awaitSuccess(dump, work);
                Files.move(unfinished, archive, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                delete(work);
            }
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CommandFailedException(archive + " cannot be made, so nodes start more slowly: " + Reason.of(e));
        }
    }

    /** Lets a node store an item, while Java writes the names of all classes that it loads. */
    private void listClasses(Path work, Path classes) throws IOException, InterruptedException {
        InetSocketAddress address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            address = (InetSocketAddress) free.getLocalSocketAddress();
        }
        Process node = java(
                work,
                "-XX:DumpLoadedClassList=" + classes,
                NodeCommand.MAIN,
                "serve",
                "--listen=127.0.0.1:" + address.getPort(),
                "--data=" + work.resolve("data"),
                "--exit-with-parent");
        try {
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(MAX_WAIT_SECONDS);
            while (node.isAlive() && System.nanoTime() - deadlineNanos < 0 && !answers(address)) {
                Thread.sleep(POLL_MILLIS);
            }
        } finally {
            node.getOutputStream().close();
            awaitSuccess(node, work);
        }
    }

    private static boolean answers(InetSocketAddress address) throws IOException {
        try (NodeConnection node = new NodeConnection(
                new NodeTarget(1, "", address), Optional.empty(), NodeConnection.LONG_TIMEOUT_MILLIS)) {
            node.ask("set key 0 0 1\r\n1");
            return true;
        } catch (ConnectException _) {
            return false;
        }
    }

    private Process java(Path work, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(NodeCommand.java(), "-XX:+UseG1GC", "-Xmx256m"));
        command.add("-XX:TieredStopAtLevel=1"); // the process ends before Java's second compiler pays off
        command.addAll(List.of("-cp", jar.toString()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(work.resolve("log").toFile())
                .start();
    }

    private static void awaitSuccess(Process process, Path work) throws IOException, InterruptedException {
        if (!process.waitFor(MAX_WAIT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
            process.destroyForcibly().waitFor();
            throw new IOException(Files.readAllLines(work.resolve("log")).stream()
                    .reduce("Java has failed.", (earlier, later) -> later));
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
