package io.ringleader.lab.faults.namespaces;

import io.ringleader.lab.common.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes namespaces and interfaces. It finds them by the names that {@link Network} gives them: rl, a process id, and
 * a letter. Any thread may use it.
 */
final class Leftovers {
    private static final Pattern NAME = Pattern.compile("(rl(\\d+)[a-z])([bvn])\\d*");

    private static final Pattern DISK = Pattern.compile(".*/rl(\\d+)disk\\d+");

    private Leftovers() {}

    static String prefix(long pid) {
        return "rl" + pid;
    }

    /** Removes everything that earlier runs have left because they were killed. */
    static void remove() throws IOException {
        Set<String> abandoned = Stream.concat(namespaces().stream(), interfaces().stream())
                .map(NAME::matcher)
                .filter(Matcher::matches)
                .filter(name -> !isRunning(Long.parseLong(name.group(2))))
                .map(name -> name.group(1))
                .collect(Collectors.toSet());
        for (String prefix : abandoned) {
            remove(prefix);
        }
        removeDisks();
    }

    /** The name of the file that contains the {@link SmallDisk} of a node. */
    static String diskName(int node) {
        return prefix(ProcessHandle.current().pid()) + "disk" + node;
    }

    /** Removes file systems that no process uses any more. */
    private static void removeDisks() throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/mounts"))) {
            String[] words = line.split(" ");
            Path file = Path.of("/sys/block", Path.of(words[0]).getFileName().toString(), "loop", "backing_file");
            Matcher name =
                    DISK.matcher(Files.exists(file) ? Files.readString(file).strip() : "");
            if (name.matches() && !isRunning(Long.parseLong(name.group(1)))) {
                Commands.run("umount", words[1]);
            }
        }
    }

    /**
     * Whether the run with this process id still exists. Another program may have the same id by now, so the process
     * must be a Java process.
     */
    private static boolean isRunning(long pid) {
        return ProcessHandle.of(pid)
                .filter(ProcessHandle::isAlive)
                .flatMap(process -> process.info().command())
                .filter(command -> command.endsWith("java"))
                .isPresent();
    }

    /** Removes everything with this prefix: first processes, then namespaces, then the remaining interfaces. */
    static void remove(String prefix) throws IOException {
        for (String namespace : namespaces()) {
            if (belongs(namespace, prefix)) {
                for (String pid : Commands.lines("ip netns pids " + namespace)) {
                    ProcessHandle.of(Long.parseLong(pid.strip())).ifPresent(ProcessHandle::destroyForcibly);
                }
                Commands.words("ip netns delete " + namespace);
            }
        }
        for (String name : interfaces()) {
            if (belongs(name, prefix)) {
                removeInterface(name);
            }
        }
    }

    /**
     * Removes an interface. It may be gone already, because the kernel removes each interface soon after its namespace.
     */
    private static void removeInterface(String name) throws IOException {
        try {
            Commands.words("ip link delete " + name);
        } catch (IOException e) {
            if (interfaces().contains(name)) {
                throw e;
            }
        }
    }

    private static boolean belongs(String name, String prefix) {
        Matcher matcher = NAME.matcher(name);
        return matcher.matches() && matcher.group(1).equals(prefix);
    }

    /** Returns the names of all namespaces. In the output of ip, a line is "name" or "name (id: 1)". */
    private static List<String> namespaces() throws IOException {
        return Commands.lines("ip netns list").stream()
                .map(line -> line.split(" ")[0])
                .toList();
    }

    /** Lists a directory of the kernel, because the program ip fails if interfaces appear or vanish meanwhile. */
    private static List<String> interfaces() throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/sys/class/net"))) {
            return entries.map(entry -> entry.getFileName().toString()).toList();
        }
    }
}
