package io.ringleader.lab.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ActionsInTheManualTest {
    @Test
    void theComparisonWithRaftTlaNamesExactlyTheActionsOfTheSpecification() throws IOException {
        List<String> actions = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("src/lab/java/io/ringleader/lab/spec"))) {
            for (Path file : files.toList()) {
                actions.addAll(found("(?:new Action|timesTaken\\.merge)\\(\\s*\"(.+?)\"", Files.readString(file)));
            }
        }
        actions.remove("Answer"); // never enabled: it only words an error
        String page = Files.readString(Path.of("src/lab/checks.md"));
        String section = found("(?s)## Beside raft.tla\n(.*?)\n#", page).get(0);
        String firstColumn = String.join("", found("(?m)^\\|(.*?)\\|", section));

        assertThat(found("`(.+?)`", firstColumn)).isNotEmpty().hasSameElementsAs(actions);
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
