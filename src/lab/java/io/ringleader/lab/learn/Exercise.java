package io.ringleader.lab.learn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An exercise, in which the reader writes one rule of Raft or of the database. Each file in
 * {@code src/lab/course/exercises} describes an exercise, and the files are in the order of the course:
 *
 * <pre>
 * The title
 *
 * section: where the rule is in the paper, or in other literature
 * minutes: how long it takes
 * method: a {@link MethodName}. An exercise may have several methods of one class, in the order of the source
 * from: the text in the method where the missing part begins, if only a part is missing
 * until: the text in the method where the code continues, if it does
 * draft: a line of the naive code that stands in the hole, in an exercise of the database
 * with: another source that the reader of such an exercise needs, such as store/LastBatch.java
 * teaches: what the reader learns
 * mutant: a mutant that breaks the rule, if there is one. The tests of the exercise must notice it. It may also be a
 *     level of "Break it yourself" in the page of {@code make play}
 * stops: in brackets a part of the message with which Raft's own checks may stop any of the tests, and then what went
 *     wrong in this case
 * test: a {@link MethodName}. These lines are there for each test that knows the rule
 * fails: what went wrong in the cluster if this test fails. If the test can fail in several ways, each way has such a
 *     line, which begins with the description of its assertion: "[a second vote]" for {@code as("a second vote")}. A
 *     line without a description is for all other failures
 * see: for Raft, "level" and the title of a level that shows it, or "lesson" and the name of a script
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
        List<Hole> holes,
        List<String> otherSources,
        String teaches,
        List<String> mutants,
        List<Check> checks,
        String task) {
    record Check(MethodName test, List<String> stops, List<String> fails, String see) {
        private static final String NO_DIAGNOSIS = "The test stopped before it could check the rule.";

        /** The fragment that opens the level or the lesson in the page. */
        String fragment() {
            String[] words = see.split(" ", 2);
            return "#" + words[0] + "/" + nameInAddresses(words[1]) + "/";
        }

        /**
         * Returns what the reader may see, by the text that the message of the failure must contain. The first entry
         * that fits counts. The text of the last entry is empty, so that entry fits every failure.
         */
        Map<String, String> explanations() {
            Map<String, String> explanations = new LinkedHashMap<>();
            for (String line : stops) {
                explanations.put(line.substring(1, line.indexOf(']')), afterBrackets(line));
            }
            String otherwise = NO_DIAGNOSIS;
            for (String line : fails) {
                if (line.startsWith("[")) {
                    explanations.put(line.substring(0, line.indexOf(']') + 1), afterBrackets(line));
                } else {
                    otherwise = line + whereShown();
                }
            }
            explanations.put("", otherwise);
            return explanations;
        }

        /** What the reader sees if the test fails with this message. */
        String explanation(String message) {
            return explanations().entrySet().stream()
                    .filter(each -> message.contains(each.getKey()))
                    .findFirst()
                    .orElseThrow()
                    .getValue();
        }

        private String afterBrackets(String line) {
            return line.substring(line.indexOf(']') + 1).strip() + whereShown();
        }

        private String whereShown() {
            if (see.isEmpty()) {
                return "";
            }
            String where =
                    see.startsWith("level ") ? "The level \"" + see.substring("level ".length()) + "\"" : "A lesson";
            return " " + where + " shows it: play.html" + fragment();
        }
    }

    static final Path LIST = Path.of("src/lab/course/exercises");
    private static final Set<String> REQUIRED = Set.of("section", "minutes", "method", "teaches", "test", "fails");
    private static final Set<String> OPTIONAL = Set.of("from", "until", "draft", "with", "mutant", "stops", "see");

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
        Map<String, List<String>> facts = facts(file, parts[1]);
        if (!facts.keySet().containsAll(REQUIRED)) {
            throw new IllegalArgumentException(
                    file + " needs all of " + REQUIRED + ", and has " + facts.keySet() + ".");
        }
        return new Exercise(
                file,
                parts[0],
                only(facts, "section"),
                Integer.parseInt(only(facts, "minutes")),
                groups(file, parts[1], "method").map(Exercise::hole).toList(),
                facts.getOrDefault("with", List.of()),
                only(facts, "teaches"),
                facts.getOrDefault("mutant", List.of()),
                groups(file, parts[1], "test")
                        .map(group -> check(file, group, facts.getOrDefault("stops", List.of())))
                        .toList(),
                parts[2]);
    }

    private static Map<String, List<String>> facts(Path file, String lines) {
        Map<String, List<String>> facts = new HashMap<>();
        for (String line : lines.split("\n")) {
            String[] fact = line.split(": ", 2);
            if (fact.length < 2 || !(REQUIRED.contains(fact[0]) || OPTIONAL.contains(fact[0]))) {
                throw new IllegalArgumentException(file + ": \"" + line + "\" does not begin with one of " + REQUIRED
                        + " or " + OPTIONAL + ", and a colon.");
            }
            boolean needsBrackets = fact[0].equals("stops") || line.startsWith("fails: [");
            if (needsBrackets && !fact[1].matches("\\[.+] .+")) {
                throw new IllegalArgumentException(
                        file + ": \"" + line + "\" needs a text in brackets, a space, and then what went wrong.");
            }
            facts.computeIfAbsent(fact[0], key -> new ArrayList<>())
                    .add(fact[0].equals("draft") ? fact[1] : fact[1].strip());
        }
        return facts;
    }

    /** Returns the facts from each line with this key up to the next such line. */
    private static Stream<Map<String, List<String>>> groups(Path file, String lines, String key) {
        return Stream.of(lines.split("\n(?=" + key + ": )"))
                .map(group -> facts(file, group))
                .filter(group -> group.containsKey(key));
    }

    private static Hole hole(Map<String, List<String>> facts) {
        return new Hole(
                MethodName.of(only(facts, "method")),
                only(facts, "from"),
                only(facts, "until"),
                facts.getOrDefault("draft", List.of()));
    }

    private static Check check(Path file, Map<String, List<String>> facts, List<String> stops) {
        if (!facts.containsKey("fails")) {
            throw new IllegalArgumentException(
                    file + " needs a line \"fails\" after the test " + only(facts, "test") + ".");
        }
        return new Check(MethodName.of(only(facts, "test")), stops, facts.get("fails"), only(facts, "see"));
    }

    /** Returns the name that a level or an incident with this title has in the address of the page. */
    static String nameInAddresses(String title) {
        return title.toLowerCase(Locale.ROOT).replace(' ', '-');
    }

    /** What the exercise is worth: a point for each five minutes. */
    int points() {
        return minutes / 5;
    }

    /** Whether the rule is in the package raft. The other exercises need the jar, and begin with a draft. */
    boolean isOfRaft() {
        return holes.get(0).method().inPackage().equals(MethodName.RAFT);
    }

    List<MethodName> tests() {
        return checks.stream().map(Check::test).toList();
    }

    /** The folder of the {@link Handout} that has this exercise. It is named after the class with the rule. */
    String folder() {
        return holes.get(0).method().type();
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
        return holes.get(0).method().source();
    }

    /** Returns the source without the rule. A comment in the first hole contains the task. */
    String without(String source) {
        Hole first = holes.get(0);
        String result = first.cut(source, "TODO " + title + " (" + section + ")\n\n" + task);
        for (Hole hole : holes.subList(1, holes.size())) {
            result = hole.cut(
                    result, "TODO The task is in the method " + first.method().name() + ".");
        }
        return result;
    }

    @Override
    public String toString() {
        return name();
    }
}
