package io.ringleader.lab.learn;

import io.ringleader.lab.browser.Chromium;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** The page that {@code make play} has built. */
final class BuiltPage {
    static final Path FILE = Path.of("target", "play", "index.html").toAbsolutePath();

    private BuiltPage() {}

    /** Starts a browser with a profile for this class of tests, because classes run side by side. Skips the test if there is no browser. */
    static Chromium startBrowser(Class<?> tests) throws IOException, InterruptedException {
        Optional<Path> program = Chromium.program();
        Assumptions.assumeTrue(program.isPresent(), Chromium.MISSING);
        assumeThatItIsNew();
        return Chromium.start(
                program.get(),
                Path.of("target", "chromium-" + tests.getSimpleName()).toAbsolutePath());
    }

    /** Skips the test if the page is missing or older than the sources. */
    static void assumeThatItIsNew() throws IOException {
        if (!isNew()) {
            String reason = FILE + " is missing or older than the sources. \"make play\" builds it.";
            System.out.println("SKIPPED: no test opens the page to play with Raft. " + reason);
            Assumptions.abort(reason);
        }
    }

    private static boolean isNew() throws IOException {
        long built = FILE.toFile().lastModified(); // 0 if it is missing
        try (Stream<Path> sources = Files.walk(Path.of("src"))) {
            return sources.filter(path -> !path.startsWith("src/test")) // as in the Makefile
                    .map(Path::toFile)
                    .filter(file -> file.isFile() && !file.getName().endsWith(".md"))
                    .allMatch(file -> file.lastModified() <= built);
        }
    }
}
