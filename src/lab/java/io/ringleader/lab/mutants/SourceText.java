package io.ringleader.lab.mutants;

import java.net.URI;
import javax.tools.SimpleJavaFileObject;

/** Gives the compiler a source text that is not in a file. */
public final class SourceText extends SimpleJavaFileObject {
    private final String text;

    /** @param file below {@code src/main/java/io/ringleader} */
    public SourceText(String file, String text) {
        super(URI.create("mutant:///" + file), Kind.SOURCE);
        this.text = text;
    }

    @Override
    public String getCharContent(boolean ignoreEncodingErrors) {
        return text;
    }
}
