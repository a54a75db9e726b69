package io.ringleader.lab.learn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * {@code make project PROJECT=ringlet} makes the folder in which a student builds Ringlet. Its folder "src" has the
 * blanks, and "given" has the rest of Ringlet's sources, with the plumbing for stages 4 and 5. This class needs only the JDK.
 */
final class MakeRinglet {
    static final String FOLDER = "ringlet";

    private static final Path RINGLET = Path.of("src/lab/java/io/ringleader/lab/ringlet");
    private static final Path COURSE = Path.of("src/lab/course/ringlet");
    private static final Pattern OWN_IMPORT =
            Pattern.compile("import io\\.ringleader\\.lab\\.ringlet\\.(\\w+\\.(\\w+));\n");

    private MakeRinglet() {}

    public static void main(String[] arguments) throws IOException {
        MakeProject.begin(FOLDER, "your database", MakeRinglet::write);
    }

    /** @param classes a new or empty directory for the classes of the judge */
    static void write(Path directory, Path classes) throws IOException {
        Map<String, String> given = given(); // first, so that an edit that no longer fits leaves no folder behind
        List<Path> library = List.of(Path.of("src/main/java/io/ringleader/driver/Replica.java"));
        MakeProject.writeJudge("io.ringleader.lab.ringletjudge.RingletJudge", library, List.of(), directory, classes);
        writeAll(given, directory.resolve("given"));
        writeAll(read(COURSE.resolve("src")), directory.resolve("src"));
        Files.copy(COURSE.resolve("README.md"), directory.resolve("README.md"));
    }

    static void writeGiven(Path directory) throws IOException {
        writeAll(given(), directory);
    }

    private static Map<String, String> given() throws IOException {
        Map<String, String> sources = ringlet();
        sources.keySet().removeAll(read(COURSE.resolve("src")).keySet());
        sources.putAll(read(COURSE.resolve("given")));
        return Edits.apply(COURSE.resolve("given.edits"), sources);
    }

    /** Returns Ringlet's sources by the names of their files. Like the student's classes, they are in no package. */
    static Map<String, String> ringlet() throws IOException {
        Map<String, String> sources = read(RINGLET);
        sources.remove("package-info.java");
        sources.replaceAll((name, text) -> withoutPackage(text));
        return sources;
    }

    /** Java cannot import from the unnamed package, so an imported "Command.Verb" gets its full name at each use. */
    private static String withoutPackage(String source) {
        String text = source.replaceFirst("package .*\n\n", "");
        Matcher imports = OWN_IMPORT.matcher(text);
        while (imports.find()) {
            text = text.replace(imports.group(), "")
                    .replaceAll("(?<![.\\w])" + imports.group(2) + "\\b", imports.group(1));
        }
        return text;
    }

    static void writeAll(Map<String, String> sources, Path directory) throws IOException {
        Files.createDirectories(directory);
        for (Map.Entry<String, String> source : sources.entrySet()) {
            Files.writeString(directory.resolve(source.getKey()), source.getValue());
        }
    }

    static Map<String, String> read(Path folder) throws IOException {
        Map<String, String> sources = new TreeMap<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                sources.put(
                        file.getFileName().toString(), Files.readString(file).replace("\r\n", "\n"));
            }
        }
        return sources;
    }
}
