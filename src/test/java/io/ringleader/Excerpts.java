package io.ringleader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compares each block of Java in a page with the source file of the last link before the block. Indentation may differ,
 * and a line with "..." stands for omitted lines.
 */
final class Excerpts {
    private static final Pattern LINK_OR_BLOCK = Pattern.compile("(?s)]\\(([^)\\s]+\\.java)\\)|```java\n(.*?)\n```");

    private Excerpts() {}

    /** Returns a description of each excerpt that differs from its source. */
    static List<String> outdated(Path page) throws IOException {
        List<String> outdated = new ArrayList<>();
        Path source = page;
        for (Matcher found = LINK_OR_BLOCK.matcher(Files.readString(page)); found.find(); ) {
            if (found.group(1) != null) {
                source = page.resolveSibling(found.group(1)).normalize();
            } else if (source.equals(page)) {
                outdated.add("\nNo link to a source file comes before these lines:\n" + found.group(2));
            } else {
                String heading = "\n" + source + " no longer has these lines:\n";
                missingPart(found.group(2), Files.readString(source)).ifPresent(part -> outdated.add(heading + part));
            }
        }
        return outdated;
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
