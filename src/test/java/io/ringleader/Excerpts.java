package io.ringleader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares each block of Java in a page with the source file of the last link before the block. */
final class Excerpts {
    private static final Pattern LINK_OR_BLOCK = Pattern.compile("(?s)]\\(([^)\\s]+\\.java)\\)|```java\n(.*?)\n```");

    private Excerpts() {}

    /** Returns a description of each excerpt that differs from its source. A line with "..." stands for omitted lines. */
    static List<String> outdated(Path page) throws IOException {
        return compare(page, "no longer has these lines", Excerpts::missingPart);
    }

    /** Returns a description of each excerpt that is not exactly a whole method of its source. */
    static List<String> notWholeMethods(Path page) throws IOException {
        return compare(
                page,
                "has no such whole method",
                (excerpt, source) -> isWholeMethod(excerpt, source) ? Optional.empty() : Optional.of(excerpt));
    }

    private static List<String> compare(
            Path page, String complaint, BiFunction<String, String, Optional<String>> difference) throws IOException {
        List<String> outdated = new ArrayList<>();
        Path source = page;
        for (Matcher found = LINK_OR_BLOCK.matcher(Files.readString(page)); found.find(); ) {
            if (found.group(1) != null) {
                source = page.resolveSibling(found.group(1)).normalize();
            } else if (source.equals(page)) {
                outdated.add("\nNo link to a source file comes before these lines:\n" + found.group(2));
            } else {
                String heading = "\n" + source + " " + complaint + ":\n";
                difference
                        .apply(found.group(2), Files.readString(source))
                        .ifPresent(part -> outdated.add(heading + part));
            }
        }
        return outdated;
    }

    /** Relies on the format of the sources: only the first and the last line of a method are indented by exactly four spaces. */
    static boolean isWholeMethod(String excerpt, String source) {
        return excerpt.matches("(?s)\\w.*\n}")
                && source.contains("\n" + excerpt.replaceAll("(?m)^(?=.)", "    ") + "\n");
    }

    static Optional<String> missingPart(String excerpt, String source) {
        List<String> rest = lines(source);
        for (String part : excerpt.split("(?m)^ *\\.\\.\\.$")) {
            List<String> wanted = lines(part);
            int at = Collections.indexOfSubList(rest, wanted);
            if (at < 0) {
                return Optional.of(part.strip());
            }
            rest = rest.subList(at + wanted.size(), rest.size());
        }
        return Optional.empty();
    }

    private static List<String> lines(String text) {
        return text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    }
}
