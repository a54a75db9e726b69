package io.ringleader;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that docs/clients.md and docs/locks.md recommend the settings that {@code make test-clients} tests. */
class ClientsPageTest {
    private static final Path SCRIPTS = Path.of("src/lab/clients/failover");
    private static final Pattern BLOCK =
            Pattern.compile("<!-- settings: (\\S+) -->\n```\\w*\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern MARKED =
            Pattern.compile("^[^\n]*page: begin\n(.*?)^[^\n]*page: end$", Pattern.DOTALL | Pattern.MULTILINE);

    /** A row in the table of applications: a link to the program, the version, and the settings. */
    private static final Pattern APPLICATION =
            Pattern.compile("(?m)^\\| \\[[^]]+]\\((\\.\\./src/\\S+)\\)[^|]*\\|([^|]+)\\|");

    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    static Stream<Arguments> applications() throws IOException {
        return APPLICATION
                .matcher(Files.readString(Path.of("docs/clients.md")))
                .results()
                .map(row -> Arguments.of(row.group(1), row.group(2)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("applications")
    void settingsOfAnApplicationAreInItsProgram(String program, String settings) throws IOException {
        assertThat(Files.readString(Path.of("docs").resolve(program)))
                .contains(CODE.matcher(settings)
                        .results()
                        .map(code -> code.group(1))
                        .toList());
    }

    static Stream<Arguments> blocks() throws IOException {
        return BLOCK.matcher(Files.readString(Path.of("docs/clients.md")) + Files.readString(Path.of("docs/locks.md")))
                .results()
                .map(block -> Arguments.of(block.group(1), block.group(2)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("blocks")
    void settingsOnThePageAreThoseThatAreTried(String file, String shown) throws IOException {
        String script = Files.readString(SCRIPTS.resolve(file));
        String tried = MARKED.matcher(script)
                .results()
                .findFirst()
                .map(m -> m.group(1))
                .orElse(script);
        assertThat(shown.strip())
                .as("%s; src/lab/clients/failover/page.py puts it right", file)
                .isEqualTo(tried.stripTrailing().stripIndent());
    }
}
