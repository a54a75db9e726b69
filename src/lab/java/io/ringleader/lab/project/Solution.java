package io.ringleader.lab.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.lab.mutants.MutantCompiler;
import io.ringleader.lab.mutants.SourceText;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The compiled code of a student. */
final class Solution {
    private static final String LOADER = "student";

    private final Constructor<? extends Rules> constructor;

    private Solution(Constructor<? extends Rules> constructor) {
        this.constructor = constructor;
    }

    /**
     * Compiles all Java files below a folder.
     *
     * @param classes a directory for the class files. Class files of an earlier compilation are deleted
     * @throws Mistake if the files do not compile, or lack the class {@code Node}
     */
    static Solution compile(Path folder, Path classes) throws IOException {
        if (ToolProvider.getSystemJavaCompiler() == null) {
            throw new Mistake("This Java has no compiler. Install a JDK, 17 or newer.");
        }
        if (!Files.isRegularFile(folder.resolve("Node.java"))) {
            throw new Mistake("The file " + folder.resolve("Node.java") + " is missing.");
        }
        for (Path old : files(Files.createDirectories(classes), ".class")) {
            Files.delete(old);
        }
        List<SourceText> sources = new ArrayList<>();
        for (Path file : files(folder, ".java")) {
            // Unlike Files.readString, this accepts a file that an editor has saved in another encoding.
            String text = new String(Files.readAllBytes(file), UTF_8);
            sources.add(new SourceText(URLEncoder.encode(file.getFileName().toString(), UTF_8), text));
        }
        try {
            URL judge = Rules.class.getProtectionDomain().getCodeSource().getLocation();
            new MutantCompiler(Path.of(URI.create(judge.toString())).toString()).compile("Your code", sources, classes);
            ClassLoader loader =
                    new URLClassLoader(LOADER, new URL[] {classes.toUri().toURL()}, Rules.class.getClassLoader());
            loader.setDefaultAssertionStatus(true);
            var constructor = loader.loadClass("Node").asSubclass(Rules.class).getDeclaredConstructor(Server.class);
            constructor.setAccessible(true);
            return new Solution(constructor);
        } catch (IllegalStateException e) {
            throw new Mistake(
                    e.getMessage().replaceAll("(?m)^/(?=\\S+\\.java:)", "").strip());
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new Mistake(
                    "The class Node must be in no package, implement Rules, and have a constructor Node(Server).");
        }
    }

    /** Skips hidden files, such as the {@code ._Node.java} in an archive from macOS. */
    private static List<Path> files(Path folder, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(
                            file -> Files.isRegularFile(file) && file.toString().endsWith(ending))
                    .filter(file -> !file.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList();
        }
    }

    Rules create(Server server) throws ReflectiveOperationException {
        return constructor.newInstance(server);
    }

    /** Returns the innermost lines of the student's code, such as " at Election.java:7, called from Node.java:20". */
    static String place(StackTraceElement[] stack) {
        String lines = Stream.of(stack)
                .filter(frame -> LOADER.equals(frame.getClassLoaderName()))
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                .distinct()
                .limit(3)
                .collect(Collectors.joining(", called from "));
        return lines.isEmpty() ? "" : " at " + lines;
    }
}
