package io.ringleader.lab.learn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * {@code make handout} makes the folder that students get. The copy of a single exercise is not suitable for them,
 * because it contains the solutions of all other exercises. So the handout has one project for each class with
 * exercises, in which all rules of this class are missing. The other classes with exercises and the specification are
 * there only as class files. The exercises of the database share one copy of the jar. This class needs only the JDK.
 */
final class Handout {
    private static final Path DIRECTORY = Path.of("handout");

    private Handout() {}

    public static void main(String[] arguments) throws IOException {
        if (Files.exists(DIRECTORY)) {
            System.err.println("The folder " + DIRECTORY + " exists, and may contain work. Move or delete it first.");
            System.exit(2);
        }
        write(DIRECTORY, ExerciseCopy.JAR, Files.createTempDirectory(Path.of("target"), "handout"));
        System.out.println("Give students the folder " + DIRECTORY + ". Its README.md tells them what to do.");
        System.out.println("Grade a folder that comes back with: make grade FROM=folder");
    }

    /** @param classes an empty directory for the compiled solutions */
    static void write(Path directory, Path jar, Path classes) throws IOException {
        Map<String, List<Exercise>> folders = Exercise.all().stream()
                .collect(Collectors.groupingBy(Exercise::folder, LinkedHashMap::new, Collectors.toList()));
        compileSolutions(classes);
        ExerciseCopy.copyJar(jar, directory);

        for (String folder : folders.keySet()) {
            Path project = directory.resolve(folder);
            ExerciseCopy.write(folder, folders.get(folder), project);
            if (folders.get(folder).get(0).isOfRaft()) {
                String others = folders.keySet().stream()
                        .filter(other -> !other.equals(folder))
                        .collect(Collectors.joining("|"));
                replaceByClasses(project.resolve("src/main"), "io/ringleader/raft", others, classes);
                replaceByClasses(project.resolve("src/test"), ExerciseCopy.SPECIFICATION, ".*", classes);
            }
        }
        MakeProject.write(directory.resolve(MakeProject.FOLDER), classes.resolve(MakeProject.FOLDER));
        MakeRinglet.write(directory.resolve(MakeRinglet.FOLDER), classes.resolve(MakeRinglet.FOLDER));
        MakeMove.write(directory.resolve(MakeMove.FOLDER), classes.resolve(MakeMove.FOLDER));
        Files.writeString(directory.resolve("README.md"), readme(folders));
    }

    private static void compileSolutions(Path classes) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("--release", "25", "-proc:none", "-d", classes.toString()));
        for (Path sources : List.of(
                ExerciseCopy.MAIN.resolve("io/ringleader/raft"),
                ExerciseCopy.LAB.resolve(ExerciseCopy.SPECIFICATION))) {
            files(sources, ".*\\.java").forEach(file -> arguments.add(file.toString()));
        }
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)) != 0) {
            throw new IllegalStateException("The package raft does not compile. The messages above say why.");
        }
    }

    /**
     * Deletes sources, and puts their class files among the resources. Maven compiles and runs with the resources on
     * the class path.
     *
     * @param names a regular expression for the names of the classes
     */
    private static void replaceByClasses(Path part, String inPackage, String names, Path classes) throws IOException {
        for (Path source : files(part.resolve("java").resolve(inPackage), "(" + names + ")\\.java")) {
            Files.delete(source);
        }
        Path resources = Files.createDirectories(part.resolve("resources").resolve(inPackage));
        for (Path file : files(classes.resolve(inPackage), "(" + names + ")(\\$.*)?\\.class")) {
            Files.copy(file, resources.resolve(file.getFileName()));
        }
    }

    private static List<Path> files(Path directory, String pattern) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .toList();
        }
    }

    private static String readme(Map<String, List<Exercise>> folders) {
        StringBuilder text = new StringBuilder("""
                # Write Raft and a database

                Each folder is a Maven project in which one class lacks some rules. You need a JDK (25 or newer),
                Maven, and the paper: https://raft.github.io/raft.pdf. For example, begin like this:

                1. Open `Election/src/main/java/io/ringleader/raft/Election.java`. Each `TODO` describes a rule.
                2. Write the rules. The rules of one class need each other, so some tests pass only when you have written several.
                3. Run `mvn -f Election test`. A test that fails says what went wrong in the cluster. It also names a level
                   or a lesson in `play.html`, which is the page "Play with Raft" of Ringleader.

                The folders from `DuplicateTable` on lead from Raft to a database, and need `ringleader.jar` beside them. Their
                class has a naive draft. First see its damage, for example with `mvn -f DuplicateTable test`: the failure of
                `DamageRunsTest` tells what happened. Then replace the draft.

                In each folder, change only the class that has the name of the folder. An exercise gives its points if all
                its tests pass.

                Three folders are different. They need only the JDK, and each has its own README.md. In `project`, you write
                a whole Raft from empty classes. In `ringlet`, you build a sharded database for real clients. In `move`, you
                move partitions between groups, and finally run your database on your Raft.

                | folder | exercise | paper | points |
                | --- | --- | --- | --- |
                """);
        folders.forEach((folder, exercises) -> exercises.forEach(each ->
                text.append("| %s | %s | %s | %d |\n".formatted(folder, each.title(), each.section(), each.points()))));
        return text.toString();
    }
}
