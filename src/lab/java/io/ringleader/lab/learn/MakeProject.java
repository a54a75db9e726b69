package io.ringleader.lab.learn;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * {@code make project} makes the folder in which a student writes a whole Raft: the empty classes, the text, and the
 * judge as a jar. The folder contains no solution. This class needs only the JDK.
 */
final class MakeProject {
    static final String FOLDER = "project";

    /** The arguments for the tool "jar" that add the viewer of pictures. */
    static final List<String> VIEWER = List.of(
            "-C", "src/lab/resources", "io/ringleader/lab/trace", "-C", "src/main/resources", "io/ringleader/page");

    /** Writes the folder of a project. */
    interface Maker {
        void write(Path directory, Path classes) throws IOException;
    }

    private MakeProject() {}

    public static void main(String[] arguments) throws IOException {
        begin(FOLDER, "your Raft", MakeProject::write);
    }

    /** Makes the folder of a project unless it exists, and tells the student how to begin. */
    static void begin(String folder, String work, Maker maker) throws IOException {
        Path directory = Path.of("exercise", folder);
        if (Files.exists(directory)) {
            System.out.println("The folder " + directory + " exists already, so nothing in it was changed.");
        } else {
            maker.write(directory, Files.createTempDirectory(Path.of("target"), folder));
        }
        System.out.println("Read " + directory.resolve("README.md") + ", and write " + work + " in "
                + directory.resolve("src") + ". To judge stage 1:");
        System.out.println("  cd " + directory + " && java -jar judge.jar 1");
    }

    /** @param classes a new or empty directory for the classes of the judge */
    static void write(Path directory, Path classes) throws IOException {
        writeJudge("io.ringleader.lab.project.Judge", List.of(), VIEWER, directory, classes);
        Path sources = Files.createDirectories(directory.resolve("src"));
        for (String name : List.of("Node.java", "Election.java", "Replication.java", "Snapshots.java")) {
            Files.copy(Path.of("src/lab/course/project", name), sources.resolve(name));
        }
        Files.copy(Path.of("src/lab/course/project/README.md"), directory.resolve("README.md"));
    }

    /**
     * Writes judge.jar, with the main class and all classes that it needs. If they do not compile, it creates no
     * directory, which the next call of {@code make project} would take for a student's work.
     *
     * @param moreSources the files of further classes
     * @param resources further arguments for the tool "jar"
     */
    static void writeJudge(
            String mainClass, List<Path> moreSources, List<String> resources, Path directory, Path classes)
            throws IOException {
        run(
                "javac",
                List.of("--release", "25", "-proc:none", "-g", "-parameters"),
                List.of("-cp", classes.toString(), "-d", classes.toString()),
                List.of("-sourcepath", "src/lab/java" + File.pathSeparator + "src/main/java"),
                List.of("src/lab/java/" + mainClass.replace('.', '/') + ".java"),
                moreSources);
        Files.createDirectories(directory);
        run(
                "jar",
                List.of("--create", "--file", directory.resolve("judge.jar").toString()),
                List.of("--main-class", mainClass, "-C", classes.toString(), "."),
                resources);
    }

    private static void run(String tool, List<?>... arguments) {
        String[] words =
                Stream.of(arguments).flatMap(List::stream).map(Object::toString).toArray(String[]::new);
        if (ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, words) != 0) {
            throw new IllegalStateException(tool + " could not make the judge. The messages above say why.");
        }
    }
}
