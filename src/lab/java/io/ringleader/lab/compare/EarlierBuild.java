package io.ringleader.lab.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An earlier build of Ringleader, to be measured beside the present build. */
final class EarlierBuild {
    private EarlierBuild() {}

    /**
     * Copies a build, so that the comparison goes on if somebody builds again in its checkout.
     *
     * @param old a jar, or a checkout in which {@code make build} has run
     * @param directory where the copy goes
     * @return the script that starts the copy
     * @throws IllegalArgumentException if there is no build of Ringleader
     */
    static String copy(String old, Path directory) throws IOException {
        boolean isCheckout = Files.isDirectory(Path.of(old));
        Path jar = isCheckout ? Path.of(old, "target", "ringleader.jar") : Path.of(old);
        Path script = Path.of(isCheckout ? old : "", "bin", "ringleader");
        require(
                !old.isEmpty(),
                "OLD is empty, but must be the jar of an earlier commit, or a checkout in which \"make build\" has run.");
        require(
                Files.exists(Path.of(old)),
                "OLD is " + old + ", but there is no such file or directory."
                        + " \"src/lab/bin/release-jar.sh COMMIT\" makes the jar of a commit and prints its path.");
        require(
                Files.exists(jar) && Files.exists(script),
                "OLD is the directory " + old + ", but it has no " + (Files.exists(script) ? jar : script)
                        + ". It must be a checkout in which \"make build\" has run.");
        Files.createDirectories(directory);
        Path program = directory.resolve("ringleader");
        StandardCopyOption[] how = {StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES};
        Files.copy(script, program, how);
        Files.copy(jar, directory.resolve("ringleader.jar"), how);
        String version = Candidate.firstLine(Candidate.output(program.toString(), "version"));
        require(
                version != null && version.startsWith("ringleader "),
                "OLD is " + old + ", but this is no jar of Ringleader. Asked for its version, it says: " + version);
        if (!isCheckout) {
            useOwnScript(version, program);
        }
        return program.toString();
    }

    /** Takes the script of a jar from the git history, because the script has the flags for Java, and calls classes of the jar. */
    private static void useOwnScript(String version, Path program) throws IOException {
        Matcher commit = Pattern.compile("\\(([0-9a-f]{7,})").matcher(version);
        String script = commit.find() ? Candidate.output("git", "show", commit.group(1) + ":bin/ringleader") : null;
        if (script != null && script.startsWith("#!")) {
            Files.writeString(program, script + "\n");
        } else {
            Rounds.say("The git history has no script for " + version
                    + ". If its nodes do not start with the present script, set OLD to a checkout.");
        }
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }
}
