package io.ringleader.lab.learn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes sources as a file of edits says. Empty lines separate the edits, and "#" begins a comment. An edit begins with
 * the name of a source. As in a diff, "-" then marks an old line, "+" a new line, and a space a line that stays. The old
 * line "-..." stands for any number of lines.
 */
final class Edits {
    private Edits() {}

    /**
     * @param sources the texts by the names of their files
     * @throws IllegalStateException unless the old lines of each edit are in their source exactly once
     */
    static Map<String, String> apply(Path file, Map<String, String> sources) throws IOException {
        Map<String, String> edited = new TreeMap<>(sources);
        for (String edit : Files.readString(file).split("\r?\n\r?\n")) {
            List<String> lines =
                    edit.lines().filter(line -> !line.startsWith("#")).toList();
            if (lines.isEmpty()) {
                continue;
            }
            List<String> changes = lines.subList(1, lines.size());
            String old = Stream.of(without('+', changes).split("(?m)^\\.\\.\\.\n"))
                    .map(Pattern::quote)
                    .collect(Collectors.joining(".*?", "(?ms)^", ""));
            Matcher place = Pattern.compile(old).matcher(edited.getOrDefault(lines.get(0), ""));
            long places = place.results().count();
            if (places != 1) {
                throw new IllegalStateException("This edit in " + file + " fits " + places
                        + " places, not one. Adapt it to the source:\n" + edit);
            }
            edited.put(lines.get(0), place.replaceFirst(Matcher.quoteReplacement(without('-', changes))));
        }
        return edited;
    }

    private static String without(char mark, List<String> lines) {
        return lines.stream()
                .filter(line -> line.charAt(0) != mark)
                .map(line -> line.substring(1) + "\n")
                .collect(Collectors.joining());
    }
}
