package io.ringleader.lab.learn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A small Maven project with the package raft, in which the rule of an exercise is missing. It has only the tests that
 * know the rule, and what these tests need. So it compiles within seconds.
 */
final class ExerciseCopy {
    static final Path MAIN = Path.of("src/main/java");
    static final Path TEST = Path.of("src/test/java");
    static final Path LAB = Path.of("src/lab/java");
    private static final String RAFT = "io/ringleader/raft";
    private static final String ANNOTATION = RAFT + "/IfItFails.java";
    private static final String SCRIPT = "io/ringleader/lab/script";
    static final String SPECIFICATION = "io/ringleader/lab/spec";
    private static final Path PROJECT = Path.of("pom.xml");
    private static final Path TEMPLATE = Path.of("src/lab/course/exercises.pom.xml");
    private static final Pattern NAME = Pattern.compile("\\b[A-Z]\\w+");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{version of ([\\w-]+)}");

    private ExerciseCopy() {}

    /**
     * Writes the project into the directory, which is created.
     *
     * @param exercises one or more, whose rules are in the same class
     */
    static void write(String name, List<Exercise> exercises, Path directory) throws IOException {
        copy(MAIN, RAFT, directory.resolve(MAIN));
        copy(LAB, SPECIFICATION, directory.resolve(TEST));
        write(directory.resolve(TEST).resolve(ANNOTATION), Files.readString(TEST.resolve(ANNOTATION)));
        List<Exercise.Check> checks =
                exercises.stream().flatMap(each -> each.checks().stream()).toList();
        for (Path test : tests(checks)) {
            write(
                    directory.resolve(TEST).resolve(test.subpath(TEST.getNameCount(), test.getNameCount())),
                    explained(test, checks));
        }
        Path changed = MAIN.resolve(exercises.get(0).source());
        String source = Files.readString(changed);
        for (Exercise exercise : exercises) {
            source = exercise.without(source);
        }
        write(directory.resolve(changed), source);
        write(directory.resolve("pom.xml"), pom(name, checks));
    }

    /** Returns the source of a test class, with the annotation {@code IfItFails} at each test of the exercises. */
    private static String explained(Path test, List<Exercise.Check> checks) throws IOException {
        String source = Files.readString(test);
        for (Exercise.Check check : checks) {
            if (test.endsWith(check.type() + ".java")) {
                String head = "    void " + check.method() + "(";
                source = source.replace(
                        head, "    @IfItFails(\"" + check.explanation().replace("\"", "\\\"") + "\")\n" + head);
            }
        }
        return source;
    }

    private static void copy(Path root, String name, Path target) throws IOException {
        try (Stream<Path> files = Files.list(root.resolve(name))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                write(target.resolve(root.relativize(file)), Files.readString(file));
            }
        }
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    /** Returns the files of the tests, and of all classes in their package and in {@code lab.script} that they need. */
    private static Iterable<Path> tests(List<Exercise.Check> checks) throws IOException {
        TreeSet<Path> found = new TreeSet<>();
        Deque<String> names = new ArrayDeque<>();
        checks.forEach(check -> names.add(check.type()));
        while (!names.isEmpty()) {
            String name = names.pop() + ".java";
            Path inRaft = TEST.resolve(RAFT).resolve(name);
            Path file = Files.exists(inRaft) ? inRaft : LAB.resolve(SCRIPT).resolve(name);
            if (Files.exists(file) && found.add(file)) {
                NAME.matcher(Files.readString(file))
                        .results()
                        .map(MatchResult::group)
                        .forEach(names::push);
            }
        }
        return found;
    }

    /**
     * Returns the pom.xml for the exercise. It has the same versions of libraries as this project, so Maven has them
     * already.
     */
    private static String pom(String name, List<Exercise.Check> checks) throws IOException {
        String project = Files.readString(PROJECT);
        String template = Files.readString(TEMPLATE).replace("{name}", name).replace("{tests}", selection(checks));
        return PLACEHOLDER.matcher(template).replaceAll(found -> version(project, found.group(1)));
    }

    /** Returns the tests in the format of Surefire, for example {@code FirstTest#one+two,SecondTest#three}. */
    private static String selection(List<Exercise.Check> checks) {
        Map<String, String> methods = new LinkedHashMap<>();
        checks.forEach(check -> methods.merge(check.type(), check.method(), (one, other) -> one + "+" + other));
        return methods.entrySet().stream()
                .map(each -> each.getKey() + "#" + each.getValue())
                .collect(Collectors.joining(","));
    }

    private static String version(String project, String artifact) {
        String found = first(project, "<artifactId>" + artifact + "</artifactId>\\s*<version>([^<]+)<");
        return found.startsWith("$")
                ? first(project, "<" + found.substring(2, found.length() - 1) + ">([^<]+)<")
                : found;
    }

    private static String first(String project, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(project);
        if (!found.find()) {
            throw new IllegalStateException(PROJECT + " has nothing like " + pattern);
        }
        return found.group(1);
    }
}
