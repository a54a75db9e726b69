package io.ringleader.lab.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;

/** Writes measured figures into the manual. Stateless. */
public final class ManualPage {
    private ManualPage() {}

    /** The text of a page, divided at the two marks of a name. The marks belong to the outer parts. */
    private record Parts(String before, String between, String after) {}

    /** Returns the lines between {@code <!-- name: begin -->} and {@code <!-- name: end -->}. */
    public static String read(Path page, String name) throws IOException {
        return parts(page, name).between();
    }

    /** Replaces the lines that {@link #read} returns. */
    public static void write(Path page, String name, String lines) throws IOException {
        Parts parts = parts(page, name);
        Files.writeString(page, parts.before() + lines + parts.after());
    }

    /** Returns the answer to {@code --write} for a result that the manual does not show. */
    public static String lacks(String table, Path result) {
        return "The manual has no table \"" + table + "\", so it stays as it is. The result is in " + result + ".";
    }

    private static Parts parts(Path page, String name) throws IOException {
        String text = Files.readString(page);
        String begin = "<!-- " + name + ": begin -->\n";
        String end = "<!-- " + name + ": end -->";
        int from = text.indexOf(begin);
        int to = text.indexOf(end);
        if (from < 0 || to < from) {
            throw new IOException(page + " needs the lines " + begin.strip() + " and " + end + ".");
        }
        int first = from + begin.length();
        return new Parts(text.substring(0, first), text.substring(first, to), text.substring(to));
    }

    /** Returns the version of the jar that the benchmarks measure. */
    public static String release() throws IOException {
        try (JarFile jar = new JarFile("target/ringleader.jar")) {
            return jar.getManifest().getMainAttributes().getValue("Implementation-Version");
        }
    }

    /** Describes this machine, for example as "2 processors (AMD EPYC), Java 25". */
    public static String machine() throws IOException {
        Path info = Path.of("/proc/cpuinfo");
        String model = !Files.exists(info)
                ? ""
                : Files.readAllLines(info).stream()
                        .filter(line -> line.startsWith("model name"))
                        .map(line -> " ("
                                + line.replaceAll(".*:|\\(R\\)| Processor", "").strip() + ")")
                        .findFirst()
                        .orElse("");
        return Runtime.getRuntime().availableProcessors() + " processors" + model + ", Java "
                + Runtime.version().feature();
    }
}
