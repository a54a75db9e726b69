package io.ringleader.lab.mutants;

import java.nio.file.Path;

/**
 * Replaces a text in a source file.
 *
 * @param mutant the name of the mutant that this change belongs to
 * @param file below {@code src/main/java/io/ringleader}
 * @param from text that occurs once in the file
 * @param to the text that replaces it
 */
public record Edit(String mutant, String file, String from, String to) {
    private static final Path SOURCES = Path.of("src/main/java/io/ringleader");

    public Path source() {
        return SOURCES.resolve(file);
    }

    public String apply(String source) {
        int at = position(source);
        return source.substring(0, at) + to + source.substring(at + from.length());
    }

    /**
     * Returns where the text that this edit replaces is in the source. Fails if the source does not contain the text
     * exactly once, because the source was changed since.
     */
    public int position(String source) {
        int at = source.indexOf(from);
        if (at < 0 || source.indexOf(from, at + 1) >= 0) {
            throw new IllegalStateException("The mutant " + mutant + " replaces a text that is "
                    + (at < 0 ? "not" : "more than once") + " in " + source()
                    + ", because the source has changed. In src/lab/mutants, change \"from\" and \"to\" of"
                    + " this mutant, so that it breaks the present source in the same way. The text is: " + from);
        }
        return at;
    }
}
