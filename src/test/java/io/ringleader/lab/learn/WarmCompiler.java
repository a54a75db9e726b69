package io.ringleader.lab.learn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.mutants.SourceText;
import java.io.Closeable;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/** Keeps the jars and the JDK open between compilations, because opening them takes longer than compiling one class. */
final class WarmCompiler implements Closeable {
    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    private final StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8);

    /** Writes the classes into the directory, which is created, and returns the directory. */
    Path compile(List<SourceText> sources, List<Path> classPath, Path directory) throws IOException {
        files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath);
        files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(Files.createDirectories(directory)));
        StringWriter messages = new StringWriter();
        List<String> options =
                List.of("-proc:none", "-source", "25", "--limit-modules", "java.base", "-XDstringConcat=inline");
        assertThat(compiler.getTask(messages, files, null, options, null, sources)
                        .call())
                .withFailMessage(messages::toString)
                .isTrue();
        return directory;
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
