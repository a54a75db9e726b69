package io.ringleader.cli.local;

import static io.ringleader.cli.common.Shell.quoted;

import io.ringleader.cli.serve.Launch;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the command line with which {@code ringleader local} runs a node: {@code ringleader serve} with the same Java,
 * classes and flags as {@code ringleader local} itself. Each node gets an equal part of the heap that
 * {@code ringleader local} may use, unless a flag already says how large a heap may be.
 */
final class NodeCommand {
    private static final long HEAP_MIN_MIB = 256;
    /** bin/ringleader writes its own path into this environment variable. */
    private static final String LAUNCHER = "RINGLEADER_LAUNCHER";

    private static final String MAIN = "io.ringleader.cli.Main";

    private NodeCommand() {}

    /** Returns the Java that runs this process. */
    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** @param nodes how many nodes share the memory */
    static List<String> of(Path configFile, int nodes, int id, String... options) {
        List<String> command = new ArrayList<>();
        command.add(java());
        List<String> flags = ManagementFactory.getRuntimeMXBean().getInputArguments();
        String classPath = System.getProperty("java.class.path");
        // A new build may have replaced the jar since this process has started.
        for (String flag : AotCache.withoutStale(flags, Path.of(classPath))) {
            // Leave out flags for agents. For example, a node could not open the port for a debugger, because
            // "ringleader local" already uses this port.
            if (!flag.startsWith("-agent") && !flag.startsWith("-javaagent")) {
                command.add(flag);
            }
        }
        command.addAll(heapFlags(flags, sharedHeapMiB(), nodes));
        command.add("-cp");
        command.add(classPath);
        command.add(MAIN);
        command.add("serve");
        command.add("--config");
        command.add(configFile.toString());
        command.add("--node");
        command.add(Integer.toString(id));
        command.addAll(List.of(options));
        command.add("--exit-with-parent");
        return command;
    }

    /** Returns a command for which bin/ringleader chooses the flags, if that script has started this process. */
    static ProcessBuilder ofLauncher(List<String> arguments) {
        String launcher = System.getenv(LAUNCHER);
        ProcessBuilder builder = launcher == null
                ? new ProcessBuilder(java(), "-cp", System.getProperty("java.class.path"), MAIN)
                : new ProcessBuilder(launcher);
        builder.command().addAll(arguments);
        builder.environment()
                .computeIfPresent(
                        "RINGLEADER_JAVA_OPTS",
                        (name, flags) -> flags.replaceAll("(^|\\s)-((java)?agent|Xms)\\S*", ""));
        return builder;
    }

    /** Returns a line for a shell that runs the node with the same heap, in any directory. */
    static String byHand(Path configFile, int nodes, int id, String... options) {
        List<String> flags = ManagementFactory.getRuntimeMXBean().getInputArguments();
        long heapMiB = sharedHeapMiB();
        String heap = heapFlags(flags, heapMiB, nodes).stream().findFirst().orElse("-Xmx" + heapMiB + "m");
        return "RINGLEADER_JAVA_OPTS=" + heap + " " + quoted(System.getenv().getOrDefault(LAUNCHER, "ringleader"))
                + " serve --config "
                + quoted(configFile.toAbsolutePath().normalize().toString()) + " --node "
                + (id + " " + String.join(" ", options)).strip();
    }

    static long sharedHeapMiB() {
        return Long.getLong(Launch.SHARED_HEAP, Runtime.getRuntime().maxMemory() >> 20);
    }

    /** @param heapMaxMiB the heap that the nodes share */
    static List<String> heapFlags(List<String> flags, long heapMaxMiB, int nodes) {
        if (flags.stream().anyMatch(flag -> flag.startsWith("-Xmx") || flag.startsWith("-XX:MaxHeapSize="))) {
            return List.of();
        }
        long shareMiB = Math.max(1, heapMaxMiB / nodes);
        // The flags from bin/ringleader may contain a minimum size of the heap. It must not exceed the maximum, so
        // replace it if the maximum is small.
        return shareMiB < HEAP_MIN_MIB ? List.of("-Xmx" + shareMiB + "m", "-Xms8m") : List.of("-Xmx" + shareMiB + "m");
    }
}
