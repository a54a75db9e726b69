package io.ringleader.lab.learn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A small Maven project in which the rule of an exercise is missing. It has only the tests that know the rule, and what
 * these tests need. So it compiles within seconds. An exercise of Raft has the sources of the package raft. An exercise
 * of the database has a few sources, and takes all other classes from a jar in the folder above the project.
 */
final class ExerciseCopy {
    static final Path MAIN = Path.of("src/main/java");
    static final Path TEST = Path.of("src/test/java");
    static final Path LAB = Path.of("src/lab/java");
    static final Path JAR = Path.of("target/ringleader.jar");
    private static final String RAFT = "io/ringleader/raft";
    private static final String ANNOTATION = RAFT + "/IfItFails.java";
    private static final String SCRIPT = "io/ringleader/lab/script";
    static final String SPECIFICATION = "io/ringleader/lab/spec";
    private static final Path PROJECT = Path.of("pom.xml");
    private static final Path TEMPLATE = Path.of("src/lab/course/exercises.pom.xml");
    private static final Pattern NAME = Pattern.compile("\\b[A-Z]\\w+");
    private static final Pattern COMMENT = Pattern.compile("(?m)^ *(//|/?\\*).*");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{version of ([\\w-]+)}");

    private static final String DATABASE_PROPERTIES = """
                <ringleader.jar>${project.basedir}/../ringleader.jar</ringleader.jar>
                <!-- An endless loop fails its test. -->
                <argLine>
                  -Djunit.jupiter.execution.timeout.default=60s
                  -Djunit.jupiter.execution.timeout.mode=disabled_on_debug
                  -Djunit.jupiter.execution.timeout.thread.mode.default=separate_thread
                </argLine>
            """;
    private static final String DATABASE_DEPENDENCY = """
                <dependency>
                  <groupId>io.ringleader</groupId>
                  <artifactId>ringleader</artifactId>
                  <version>1</version>
                  <scope>system</scope>
                  <systemPath>${ringleader.jar}</systemPath>
                </dependency>
            """;

    private ExerciseCopy() {}

    /** Copies the jar into a folder with projects, and returns the copy. */
    static Path copyJar(Path jar, Path folder) throws IOException {
        return Files.copy(
                jar, Files.createDirectories(folder).resolve(JAR.getFileName()), StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Writes the project into the directory, which is created.
     *
     * @param exercises one or more, whose rules are in the same class
     */
    static void write(String name, List<Exercise> exercises, Path directory) throws IOException {
        boolean isOfRaft = exercises.get(0).isOfRaft();
        if (isOfRaft) {
            copy(MAIN, RAFT, directory.resolve(MAIN));
            copy(LAB, SPECIFICATION, directory.resolve(TEST));
        }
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
            for (String other : exercise.otherSources()) {
                Path file = MAIN.resolve("io/ringleader").resolve(other);
                write(directory.resolve(file), Files.readString(file));
            }
        }
        write(directory.resolve(changed), source);
        String pom = pom(name, checks);
        write(directory.resolve("pom.xml"), isOfRaft ? pom : withJar(pom));
    }

    private static String withJar(String pom) {
        return pom.replace("  </properties>", DATABASE_PROPERTIES + "  </properties>")
                .replace("  </dependencies>", DATABASE_DEPENDENCY + "  </dependencies>");
    }

    /**
     * Returns the source of a test class, with the annotation {@code IfItFails} at each test of the exercises. A test
     * that belongs to several exercises gets the explanations of the first exercise.
     */
    private static String explained(Path test, List<Exercise.Check> checks) throws IOException {
        String source = Files.readString(test);
        Set<MethodName> explained = new HashSet<>();
        for (Exercise.Check check : checks) {
            if (test.endsWith(check.test().source()) && explained.add(check.test())) {
                Map<String, String> explanations = check.explanations();
                String head = "    void " + check.test().name() + "(";
                source = source.replace(
                        head,
                        "    @io.ringleader.raft.IfItFails(\n            with = " + array(explanations.keySet())
                                + ",\n            say = " + array(explanations.values()) + ")\n" + head);
            }
        }
        return source;
    }

    private static String array(Collection<String> texts) {
        return texts.stream()
                .map(text -> "\"" + text.replace("\"", "\\\"") + "\"")
                .collect(Collectors.joining(", ", "{", "}"));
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
        Deque<Path> candidates = new ArrayDeque<>();
        checks.forEach(check -> candidates.add(TEST.resolve(check.test().source())));
        while (!candidates.isEmpty()) {
            Path candidate = candidates.pop();
            boolean mayBeOfScripts = candidate.startsWith(TEST.resolve(RAFT)) && !Files.exists(candidate);
            Path file = mayBeOfScripts ? LAB.resolve(SCRIPT).resolve(candidate.getFileName()) : candidate;
            if (Files.exists(file) && found.add(file)) {
                NAME.matcher(COMMENT.matcher(Files.readString(file)).replaceAll(""))
                        .results()
                        .map(MatchResult::group)
                        .distinct()
                        .forEach(name -> candidates.push(file.resolveSibling(name + ".java")));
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
        checks.forEach(
                check -> methods.merge(check.test().type(), check.test().name(), (one, other) -> one + "+" + other));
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
