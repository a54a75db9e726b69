package io.ringleader.lab.play;

import io.ringleader.http.Json;
import io.ringleader.lab.learn.Incident;
import io.ringleader.lab.learn.Lessons;
import io.ringleader.lab.learn.Level;
import io.ringleader.lab.mutants.Weaver;
import io.ringleader.lab.trace.HtmlTrace;
import io.ringleader.page.Page;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * {@code make play} builds a page in which a reader plays with the Raft of this project, and tries to break it. The
 * page is one file: the compiled Raft with its variants, the lessons, levels and incidents, and the scripts that draw.
 */
final class PlayPage {
    private PlayPage() {}

    /**
     * The page depends only on the sources and on these arguments, so each build gives the same bytes.
     *
     * @param arguments the file for the page, and the address below which a public repository shows the files of this
     *     project. If the address is empty, the page shows code instead of links to it
     */
    public static void main(String[] arguments) throws IOException, URISyntaxException {
        Path file = Path.of(arguments[0]).toAbsolutePath();
        String repository = arguments[1].isEmpty() || arguments[1].endsWith("/") ? arguments[1] : arguments[1] + "/";
        if (!repository.matches("|https?://\\S+")) {
            System.err.println("REPOSITORY is \"" + arguments[1] + "\", but must be a web address below which the files"
                    + " of this project are, such as https://example.org/ringleader/blob/main/.");
            System.exit(2);
        }
        Path build = Files.createDirectories(file.getParent());
        compileEngine(build.resolve("variants"));
        Map<String, Page.Part> parts = Map.of(
                "title", out -> out.append("Ringleader, play with Raft"),
                "repository", out -> out.append(Page.escaped(repository)),
                "lessons", out -> out.append(Lessons.json()),
                "levels", out -> out.append(Level.json(!repository.isEmpty())),
                "incidents", out -> out.append(Json.of(Incident.all())));
        // if this fails in the middle, "make" must not find a page that looks finished
        Path unfinished = build.resolve("unfinished.html");
        try (Writer out = Files.newBufferedWriter(unfinished)) {
            new Page("page.html", PlayPage.class, HtmlTrace.class).write(parts, out);
        }
        Files.move(unfinished, file, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Writes {@code engine.js} beside the class files of this package, where {@link Page} finds it. */
    private static void compileEngine(Path woven) throws IOException, URISyntaxException {
        String classPath = System.getProperty("java.class.path");
        List<String> variants = Stream.concat(
                        Level.all().stream().map(Level::name),
                        Incident.all().stream().map(Incident::variant))
                .filter(variant -> !variant.isEmpty())
                .distinct()
                .toList();
        Weaver.weave(variants, classPath, woven);
        List<Path> places = new ArrayList<>(List.of(woven));
        Stream.of(classPath.split(File.pathSeparator)).map(Path::of).forEach(places::add);
        Path engine = Path.of(PlayPage.class.getResource("page.html").toURI()).resolveSibling("engine.js");
        Compiler.compile(places, Boolean.getBoolean("play.readable"), engine);
        Files.writeString(engine, "\nmain(" + Json.of(variants) + ");\n", StandardOpenOption.APPEND);
    }
}
