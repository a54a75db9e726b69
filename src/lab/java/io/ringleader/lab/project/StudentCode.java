package io.ringleader.lab.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.lab.mutants.MutantCompiler;
import io.ringleader.lab.mutants.SourceText;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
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

/** Compiles and loads the code of a student, for the judges of all projects. */
public final class StudentCode {
    private static final String LOADER = "student";

    private StudentCode() {}

    /**
     * Compiles all Java files below some folders.
     *
     * @param jars libraries that the code needs beside the judge
     * @param classes a directory for the class files. Class files of an earlier compilation are deleted
     * @throws Mistake if the files do not compile
     */
    public static ClassLoader compile(List<Path> folders, List<Path> jars, Path classes) throws IOException {
        if (ToolProvider.getSystemJavaCompiler() == null) {
            throw new Mistake("This Java has no compiler. Install a JDK, 25 or newer.");
        }
        for (Path old : files(Files.createDirectories(classes), ".class")) {
            Files.delete(old);
        }
        String classPath = Stream.concat(Stream.of(judge()), jars.stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        try {
            new MutantCompiler(classPath).compile("Your code", sources(folders), classes);
        } catch (IllegalStateException e) {
            throw new Mistake(
                    e.getMessage().replaceAll("(?m)^/(?=\\S+\\.java:)", "").strip());
        }
        List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        ClassLoader loader = new URLClassLoader(LOADER, urls.toArray(URL[]::new), StudentCode.class.getClassLoader());
        loader.setDefaultAssertionStatus(true);
        return loader;
    }

    /** Reads all Java files below some folders. */
    public static List<SourceText> sources(List<Path> folders) throws IOException {
        List<SourceText> sources = new ArrayList<>();
        for (Path folder : folders) {
            for (Path file : files(folder, ".java")) {
                // Unlike Files.readString, this accepts a file that an editor has saved in another encoding.
                String text = new String(Files.readAllBytes(file), UTF_8);
                sources.add(new SourceText(URLEncoder.encode(file.getFileName().toString(), UTF_8), text));
            }
        }
        return sources;
    }

    /** Returns the jar or the directory with the classes of the judge. */
    public static Path judge() {
        URL location = StudentCode.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(location.toString()));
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

    /** Runs the code of a student many times. */
    public interface Search<T> {
        T run() throws InterruptedException;
    }

    /** Drops all that the student's code prints meanwhile. */
    public static <T> T silently(Search<T> search) throws InterruptedException {
        PrintStream out = System.out;
        PrintStream err = System.err;
        try (PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream())) {
            System.setOut(nowhere);
            System.setErr(nowhere);
            return search.run();
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }

    /** Returns the innermost lines of the student's code, such as " at Election.java:7, called from Node.java:20". */
    public static String place(StackTraceElement[] stack) {
        String lines = Stream.of(stack)
                .filter(frame -> LOADER.equals(frame.getClassLoaderName()))
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                .distinct()
                .limit(3)
                .collect(Collectors.joining(", called from "));
        return lines.isEmpty() ? "" : " at " + lines;
    }
}
