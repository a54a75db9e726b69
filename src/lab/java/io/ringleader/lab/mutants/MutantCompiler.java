package io.ringleader.lab.mutants;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/** Compiles changed source files. All other classes come from the class path. */
public final class MutantCompiler {
    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    private final String classPath;

    public MutantCompiler(String classPath) {
        this.classPath = classPath;
    }

    /**
     * Writes the classes into the directory, which is created.
     *
     * @param what the subject of the error message if the sources do not compile
     */
    public void compile(String what, List<SourceText> sources, Path directory) throws IOException {
        Files.createDirectories(directory);
        StringWriter messages = new StringWriter();
        List<String> options = List.of("-proc:none", "--release", "25", "-cp", classPath, "-d", directory.toString());
        if (!compiler.getTask(messages, null, null, options, null, sources).call()) {
            throw new IllegalStateException(what + " does not compile:\n" + messages);
        }
    }
}
