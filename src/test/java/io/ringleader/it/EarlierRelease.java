package io.ringleader.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;

/** The jars of earlier releases. */
final class EarlierRelease {
    /** The exit code of the script if the git history does not have the commit. */
    private static final int MISSING = 3;

    private EarlierRelease() {}

    /**
     * Returns the jar of a commit. The first call builds it, which takes half a minute. If the git history is missing,
     * the test is skipped.
     */
    static Path jar(String commit) throws IOException, InterruptedException {
        Process script = new ProcessBuilder("src/lab/bin/release-jar.sh", commit)
                .redirectError(Redirect.INHERIT)
                .start();
        String path = new String(script.getInputStream().readAllBytes(), UTF_8).strip();
        int exitCode = script.waitFor();
        if (exitCode == MISSING) {
            System.out.println("SKIPPED: no upgrade from an earlier release. See above why its jar cannot be made.");
            abort("The git history does not have commit " + commit + ".");
        }
        if (exitCode != 0) {
            throw new IOException("src/lab/bin/release-jar.sh " + commit + " ended with " + exitCode + ".");
        }
        return Path.of(path);
    }
}
