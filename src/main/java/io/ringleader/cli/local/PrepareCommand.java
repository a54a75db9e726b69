package io.ringleader.cli.local;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.common.Subcommand;
import io.ringleader.loop.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

/**
 * {@code ringleader prepare}: writes the {@link AotCache} of the jar. {@code bin/ringleader} passes this cache to Java, which then need not
 * load, verify and link the classes in it.
 */
@Command(
        name = "prepare",
        description = {
            "Makes nodes, proxies and tools start faster, by writing a cache beside the jar.",
            "Runs a temporary node and proxy for this. \"make build\", the Debian package and the container already do it."
                    + " Repeat it if you change Java or the jar, or move the jar."
        },
        mixinStandardHelpOptions = true)
public final class PrepareCommand extends Subcommand {
    private static final long MAX_WAIT_SECONDS = 240;
    private static final String TRAINING = "io.ringleader.cli.Training";

    private final Path jar =
            Path.of(System.getProperty("java.class.path")).toAbsolutePath().normalize();

    @Override
    public Integer call() throws InterruptedException {
        try {
            Path cache = AotCache.of(jar);
            AotCache.deleteOthers(cache);
            // Running nodes may have mapped a cache of the same name, so the new cache must replace it by a rename.
            Path work = Files.createTempDirectory(cache.getParent(), "prepare");
            try {
                Path made = train(work);
                if (!AotCache.of(jar).equals(cache)) {
                    throw new IOException("the jar has changed meanwhile. Repeat the command.");
                }
                AotCache.install(made, cache);
            } finally {
                delete(work);
            }
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CommandFailedException(
                    "No cache can be made in " + jar.getParent() + ", so nodes start more slowly: " + Reason.of(e));
        }
    }

    /** Returns the new cache. Java writes it when the training run ends (JEP 514). */
    private Path train(Path work) throws IOException, InterruptedException {
        Path cache = work.resolve("cache");
        Path log = work.resolve("log");
        ProcessBuilder builder = new ProcessBuilder(
                NodeCommand.java(),
                "-XX:+UseG1GC",
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1", // the process ends before Java's second compiler pays off
                "-XX:+UnlockDiagnosticVMOptions",
                // With the profiles of this short run, Java would compile slower code for a warm node.
                "-XX:-AOTRecordTraining",
                "-XX:-AOTAdapterCaching", // adapters are machine code, and an image may run on another processor
                "-XX:AOTCacheOutput=" + cache,
                "-cp",
                jar.toString(),
                TRAINING,
                work.resolve("data").toString());
        // These variables are meant for the user's own node.
        builder.environment().keySet().removeIf(name -> name.matches("(RINGLEADER|MEMCACHED)_.*"));
        Process java =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        if (!java.waitFor(MAX_WAIT_SECONDS, TimeUnit.SECONDS) || java.exitValue() != 0 || !Files.exists(cache)) {
            java.descendants().forEach(ProcessHandle::destroyForcibly);
            java.destroyForcibly().waitFor();
            throw new IOException(reason(Files.readAllLines(log)));
        }
        return cache;
    }

    /** Java reports on the cache even after a command has failed, so the message of the command may not be the last line. */
    private static String reason(List<String> log) {
        return log.stream()
                .filter(line -> line.startsWith("ringleader: ") || line.startsWith("Exception "))
                .findFirst()
                .orElse(log.isEmpty() ? "Java has failed." : log.getLast());
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
