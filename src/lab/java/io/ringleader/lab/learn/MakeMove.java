package io.ringleader.lab.learn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * {@code make project PROJECT=move} makes the folder of the project "Move the keys". Its judge takes the rest of the
 * database from the folders of the other two projects, so it contains no Raft. This class needs only the JDK.
 */
final class MakeMove {
    static final String FOLDER = "move";
    static final Path COURSE = Path.of("src/lab/course/move");

    private static final Path PICTURE = Path.of("images/move.svg");

    private MakeMove() {}

    public static void main(String[] arguments) throws IOException {
        MakeProject.begin(FOLDER, "your classes", MakeMove::write);
    }

    /** @param classes a new or empty directory for the classes of the judge */
    static void write(Path directory, Path classes) throws IOException {
        MakeProject.writeJudge(
                "io.ringleader.lab.movejudge.MoveJudge", List.of(), MakeProject.VIEWER, directory, classes);
        for (String part : List.of("src", "given")) {
            MakeRinglet.writeAll(MakeRinglet.read(COURSE.resolve(part)), directory.resolve(part));
        }
        Files.copy(COURSE.resolve("README.md"), directory.resolve("README.md"));
        Files.createDirectories(directory.resolve(PICTURE).getParent());
        Files.copy(COURSE.resolve(PICTURE), directory.resolve(PICTURE));
    }
}
