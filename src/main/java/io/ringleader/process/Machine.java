package io.ringleader.process;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The memory of the machine or container, and which heaps fit into it.
 *
 * @param memoryBytes {@link Long#MAX_VALUE} if unknown
 */
public record Machine(long memoryBytes) {
    public static final long MIB = 1 << 20;

    /** Without {@code -m}, the heap takes this share of the memory. The rest is mostly for the page cache. */
    private static final double USUAL_SHARE = 0.6;
    /** {@code -m} may raise the heap to this share. */
    private static final double LARGEST_SHARE = 0.85;
    /** Java needs this much outside any heap, for its code, classes, compiler and threads. */
    private static final long OUTSIDE_BYTES = 100 * MIB;
    /** The heap gets this share of the remaining memory. The collector's tables and the output for clients need the rest. */
    private static final double HEAP_SHARE = 0.93;

    private static final Pattern TOTAL = Pattern.compile("MemTotal: +(\\d+) kB");
    private static final Pattern SIZE = Pattern.compile("(\\d+)([kmgt]?)", Pattern.CASE_INSENSITIVE);

    public static Machine real() {
        return read(Path.of("/"), ManagementFactory.getRuntimeMXBean().getInputArguments());
    }

    /**
     * Reads the limits of control groups itself. {@code OperatingSystemMXBean} of Java 25 misses the limit of a group above the group of
     * the process, such as a slice of systemd.
     *
     * @param flags the flags of Java. The last {@code -XX:MaxRAM} is a limit, too
     */
    public static Machine read(Path root, List<String> flags) {
        long bytes = lastSize(flags, "-XX:MaxRAM=").orElse(Long.MAX_VALUE);
        Matcher total = TOTAL.matcher(text(root.resolve("proc/meminfo")));
        bytes = total.find() ? Math.min(bytes, Long.parseLong(total.group(1)) << 10) : bytes;
        for (String line : text(root.resolve("proc/self/cgroup")).lines().toList()) {
            String[] fields = line.split(":/?", 3);
            if (fields.length == 3 && fields[1].isEmpty()) {
                bytes = Math.min(bytes, limit(root.resolve("sys/fs/cgroup"), fields[2], "memory.max"));
            } else if (fields.length == 3 && fields[1].equals("memory")) {
                bytes = Math.min(
                        bytes, limit(root.resolve("sys/fs/cgroup/memory"), fields[2], "memory.limit_in_bytes"));
            }
        }
        return new Machine(bytes);
    }

    /** Returns the size in the last flag with this beginning, such as {@code -Xms} for {@code -Xms512m}. */
    public static OptionalLong lastSize(List<String> flags, String beginning) {
        OptionalLong bytes = OptionalLong.empty();
        for (String flag : flags) {
            Matcher size = SIZE.matcher(flag.startsWith(beginning) ? flag.substring(beginning.length()) : "");
            if (size.matches()) {
                String unit = size.group(2).toLowerCase(Locale.ROOT);
                bytes = OptionalLong.of(
                        Long.parseLong(size.group(1)) << (unit.isEmpty() ? 0 : 10 * ("kmgt".indexOf(unit) + 1)));
            }
        }
        return bytes;
    }

    /** Returns the lowest limit of this control group and the groups above it. */
    private static long limit(Path top, String group, String file) {
        long bytes = Long.MAX_VALUE;
        for (Path each = top.resolve(group); each.startsWith(top); each = each.getParent()) {
            String text = text(each.resolve(file)).strip();
            bytes = text.matches("\\d{1,18}") ? Math.min(bytes, Long.parseLong(text)) : bytes;
        }
        return bytes;
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException _) {
            return ""; // there is no such limit
        }
    }

    /** Returns the largest heap with which a process stays within this much resident memory; may be negative. */
    static long heapWithin(long processBytes) {
        return (long) ((processBytes - OUTSIDE_BYTES) * HEAP_SHARE);
    }

    public long usualHeapBytes() {
        return Math.min((long) (memoryBytes * USUAL_SHARE), heapWithin(memoryBytes));
    }

    public long largestHeapBytes() {
        return Math.min((long) (memoryBytes * LARGEST_SHARE), heapWithin(memoryBytes));
    }

    /** Returns the least memory whose {@link #largestHeapBytes} is this heap. */
    static long memoryMiBFor(long heapMiB) {
        return (long) Math.max(heapMiB / LARGEST_SHARE, heapMiB / HEAP_SHARE + OUTSIDE_BYTES / MIB) + 1;
    }
}
