package io.ringleader.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the program understands every command line in the documentation. */
class DocumentedCommandsTest {
    /** A command stands on a line of its own, up to a comment or a pipe, or within backquotes. */
    private static final Pattern COMMAND =
            Pattern.compile("(?m)(?:^ *(?:\\$ )?|`)(?:bin/ringleader |make run ARGS=)([^`#|\n]+)");

    /** {@code make run ARGS=...} does the same as {@code bin/ringleader local ...}. */
    private static final Pattern MAKE_RUN = Pattern.compile("make run ARGS=(?:\"([^\"]*)\"|([^`\\s]+))");

    @Test
    void everyDocumentedCommandIsUnderstood() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(Path.of("README.md"), Path.of("deploy/kubernetes/README.md")));
        try (Stream<Path> docs = Files.list(Path.of("docs"))) {
            docs.filter(page -> page.toString().endsWith(".md")).forEach(pages::add);
        }
        int found = 0;
        for (Path page : pages) {
            Matcher command =
                    COMMAND.matcher(MAKE_RUN.matcher(Files.readString(page)).replaceAll("bin/ringleader local $1$2"));
            while (command.find()) {
                String line =
                        command.group(1).strip().replaceAll("[\\[\\]]", "").replaceAll("\\b(N|MILLIS)\\b", "1");
                if (line.contains(" ")) { // a single word is only the name of a command
                    found++;
                    assertThatCode(() -> Main.commandLine().parseArgs(line.split(" +")))
                            .as("%s: %s", page, line)
                            .doesNotThrowAnyException();
                }
            }
        }
        assertThat(found).isGreaterThan(20);
    }

    @Test
    void theManualListsEveryCommand() {
        assertThat(Path.of("docs/commands.md"))
                .content()
                .contains(Main.commandLine().getSubcommands().keySet().stream()
                        .map(name -> "`" + name + "`")
                        .toList());
    }
}
