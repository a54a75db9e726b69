package io.ringleader.lab.learn;

import io.ringleader.lab.mutants.SourceMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An exercise, in which the reader writes one rule of Raft. Each file in {@code src/lab/course/exercises} describes
 * an exercise, and the files are in the order in which the exercises build up Raft:
 *
 * <pre>
 * The title
 *
 * section: where the rule is in the paper
 * minutes: how long it takes
 * method: Class.method, in the package raft
 * from: the text in the method where the missing part begins, if only a part is missing
 * until: the text in the method where the code continues, if it does
 * teaches: what the reader learns
 * mutant: a mutant that breaks the rule, if there is one. The tests of the exercise must notice it. It may also be a
 *     level of "Break it yourself" in the page of {@code make play}
 * test: Class.method, in the package raft. These three lines are there for each test that knows the rule
 * fails: what went wrong in the cluster if this test fails
 * see: "level" and the title of a level that shows it, or "lesson" and the name of a script
 *
 * The task
 * </pre>
 *
 * @param file with this description
 */
record Exercise(
        Path file,
        String title,
        String section,
        int minutes,
        String method,
        String from,
        String until,
        String teaches,
        List<String> mutants,
        List<Check> checks,
        String task) {
    /** @param test the class in the package raft and the method, such as {@code RaftTest.aLeader...} */
    record Check(String test, String fails, String see) {
        String type() {
            return test.substring(0, test.indexOf('.'));
        }

        String method() {
            return test.substring(test.indexOf('.') + 1);
        }

        /** The fragment that opens the level or the lesson in the page. */
        String fragment() {
            String[] words = see.split(" ", 2);
            return "#" + words[0] + "/" + nameInAddresses(words[1]) + "/";
        }

        /** What the reader sees if the test fails. */
        String explanation() {
            String where =
                    see.startsWith("level ") ? "The level \"" + see.substring("level ".length()) + "\"" : "A lesson";
            return fails + " " + where + " shows it: play.html" + fragment();
        }
    }

    static final Path LIST = Path.of("src/lab/course/exercises");
    private static final Set<String> REQUIRED =
            Set.of("section", "minutes", "method", "teaches", "test", "fails", "see");
    private static final Set<String> OPTIONAL = Set.of("from", "until", "mutant");

    /** All exercises in their order. */
    static List<Exercise> all() throws IOException {
        List<Exercise> exercises = new ArrayList<>();
        try (Stream<Path> files = Files.list(LIST)) {
            for (Path file : files.sorted().toList()) {
                exercises.add(read(file));
            }
        }
        return exercises;
    }

    private static Exercise read(Path file) throws IOException {
        String[] parts = Files.readString(file).strip().split("\n\n", 3);
        if (parts.length < 3) {
            throw new IllegalArgumentException(
                    file + " needs a title, an empty line, the facts, an empty line and the task.");
        }
        Map<String, List<String>> facts = new HashMap<>();
        for (String line : parts[1].split("\n")) {
            String[] fact = line.split(": ", 2);
            if (fact.length < 2 || !(REQUIRED.contains(fact[0]) || OPTIONAL.contains(fact[0]))) {
                throw new IllegalArgumentException(file + ": \"" + line + "\" does not begin with one of " + REQUIRED
                        + " or " + OPTIONAL + ", and a colon.");
            }
            facts.computeIfAbsent(fact[0], key -> new ArrayList<>()).add(fact[1].strip());
        }
        if (!facts.keySet().containsAll(REQUIRED)) {
            throw new IllegalArgumentException(
                    file + " needs all of " + REQUIRED + ", and has " + facts.keySet() + ".");
        }
        return new Exercise(
                file,
                parts[0],
                only(facts, "section"),
                Integer.parseInt(only(facts, "minutes")),
                only(facts, "method"),
                only(facts, "from"),
                only(facts, "until"),
                only(facts, "teaches"),
                facts.getOrDefault("mutant", List.of()),
                checks(file, facts),
                parts[2]);
    }

    private static List<Check> checks(Path file, Map<String, List<String>> facts) {
        List<String> tests = facts.get("test");
        if (facts.get("fails").size() != tests.size() || facts.get("see").size() != tests.size()) {
            throw new IllegalArgumentException(file + " needs a line \"fails\" and a line \"see\" for each test.");
        }
        return IntStream.range(0, tests.size())
                .mapToObj(i -> new Check(
                        tests.get(i),
                        facts.get("fails").get(i),
                        facts.get("see").get(i)))
                .toList();
    }

    /** Returns the name that a level or an incident with this title has in the address of the page. */
    static String nameInAddresses(String title) {
        return title.toLowerCase(Locale.ROOT).replace(' ', '-');
    }

    /** What the exercise is worth: a point for each five minutes. */
    int points() {
        return minutes / 5;
    }

    List<String> tests() {
        return checks.stream().map(Check::test).toList();
    }

    /** The folder of the {@link Handout} that has this exercise. It is named after the class with the rule. */
    String folder() {
        return method.substring(0, method.indexOf('.'));
    }

    private static String only(Map<String, List<String>> facts, String key) {
        return facts.getOrDefault(key, List.of("")).get(0);
    }

    /** The name of the file, without its number. */
    String name() {
        return file.getFileName().toString().replaceFirst("^\\d+-", "").replace(".txt", "");
    }

    /** The source with the rule, below {@code src/main/java}. */
    String source() {
        return "io/ringleader/raft/" + folder() + ".java";
    }

    /**
     * Returns the source with a comment in place of the rule. The comment contains the task.
     *
     * @throws IllegalStateException if the source was changed, so that it does not contain the rule exactly once
     */
    String without(String source) {
        List<String> found = SourceMethod.all(source).stream()
                .filter(each -> method.equals(each.type() + "." + each.name()))
                .flatMap(each -> without(source, each).stream())
                .toList();
        if (found.size() != 1) {
            throw new IllegalStateException("The exercise " + name() + " removes " + method + " from \"" + from
                    + "\" until \"" + until + "\". " + source() + " has " + found.size() + " such places, not one.");
        }
        return found.get(0);
    }

    private Optional<String> without(String source, SourceMethod around) {
        int start = from.isEmpty() ? around.bodyStart() + 1 : source.indexOf(from, around.bodyStart());
        int end = until.isEmpty() ? around.bodyEnd() - 1 : source.indexOf(until, start);
        if (start < 0 || end < start || end >= around.bodyEnd()) {
            return Optional.empty();
        }
        String before = source.substring(0, start).stripTrailing();
        String after = source.substring(end).stripLeading();
        String newLine =
                "\n" + " ".repeat(indent(source, from.isEmpty() ? around.start() : start) + (from.isEmpty() ? 4 : 0));
        StringBuilder text = new StringBuilder(before);
        text.append(newLine + "// TODO " + title + " (" + section + ")").append(newLine + "//");
        task.lines().forEach(line -> text.append(newLine + ("// " + line).stripTrailing()));
        if (until.isEmpty()) {
            text.append(newLine + "throw new UnsupportedOperationException(\"Write " + method + ".\");");
        }
        return Optional.of(text.append(until.isEmpty() ? newLine.substring(0, newLine.length() - 4) : "\n" + newLine)
                .append(after)
                .toString());
    }

    @Override
    public String toString() {
        return name();
    }

    private static int indent(String source, int offset) {
        int line = source.lastIndexOf('\n', offset) + 1;
        return source.substring(line).length()
                - source.substring(line).stripLeading().length();
    }
}
