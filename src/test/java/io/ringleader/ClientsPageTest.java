package io.ringleader;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.CachePrefixes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the manual and the page beside the programs recommend the settings that {@code make test-clients} tests. */
class ClientsPageTest {
    private static final Path SCRIPTS = Path.of("src/lab/clients/failover");
    private static final Pattern BLOCK =
            Pattern.compile("<!-- settings: (\\S+) -->\n```\\w*\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern MARKED =
            Pattern.compile("^[^\n]*page: begin\n(.*?)^[^\n]*page: end$", Pattern.DOTALL | Pattern.MULTILINE);

    /** A row in the table of applications: a link to the program, and the settings. */
    private static final Pattern APPLICATION =
            Pattern.compile("(?m)^\\| \\[[^]]+]\\((\\w+\\.\\w+)\\)[^|]*\\|([^|]+)\\|");

    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    static Stream<Arguments> applications() throws IOException {
        return APPLICATION
                .matcher(Files.readString(SCRIPTS.resolve("README.md")))
                .results()
                .map(row -> Arguments.of(row.group(1), row.group(2)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("applications")
    void settingsOfAnApplicationAreInItsProgram(String program, String settings) throws IOException {
        assertThat(Files.readString(SCRIPTS.resolve(program)))
                .contains(CODE.matcher(settings)
                        .results()
                        .map(code -> code.group(1))
                        .toList());
    }

    static Stream<Arguments> settings() throws IOException {
        return Pattern.compile("(?m)^\\| ([^|]+) \\|(.*)$")
                .matcher(found(Files.readString(Path.of("docs/libraries.md")), "failover: begin(.*)failover: end"))
                .results()
                .flatMap(row ->
                        CODE.matcher(row.group(2)).results().map(code -> Arguments.of(row.group(1), code.group(1))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("settings")
    void theSettingOfAClientIsInItsProgram(String client, String setting) throws IOException {
        String clients = Files.readString(SCRIPTS.resolve("clients.py"));
        String entry = "Client\\(\\s*\"" + Pattern.quote(client) + "\",";
        String file = client.startsWith("PHP sessions")
                ? found(clients, entry + ".*?(\\w+)\\.ini") + "_timeout.ini"
                : found(clients, entry + "\\s*\"(.*?)\"");
        assertThat(Files.readString(SCRIPTS.resolve(file))).contains(setting);
    }

    @ParameterizedTest
    @CsvSource({"Django", "Laravel", "Rails", "Symfony"})
    void aRecipeHasTheSettingThatIsTriedUnderFaults(String framework) throws IOException {
        String page = Files.readString(Path.of("docs/libraries.md"));
        assertThat(found(page, "### " + framework + "(.*?)\n##"))
                .contains(found(page, "\n\\| " + framework + " .*?`(.*?)`"));
    }

    /** Returns the texts in double quotes within the first group of the pattern. */
    private static List<String> quoted(String text, String pattern) {
        return Pattern.compile("\"(.*?)\"")
                .matcher(found(text, pattern))
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    private static String found(String text, String pattern) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    /** The keys have the forms of Django 6.0, Laravel 13.26, Rails 8.1 and Symfony 7.4. Each begins with a text from the recipe. */
    @ParameterizedTest(name = "{0}: {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            Django  | KEY_PREFIX": "(.*?)"                 | :1:views.decorators.cache.cache_page | true
            Django  | KEY_PREFIX": "(.*?)"                 | :1:allauth:rl:login_failed:5b1f      | false
            Django  | KEY_PREFIX": "(.*?)"                 | :1:throttle_anon_127.0.0.1           | false
            Laravel | .memcached'.*?prefix' => '(.*?)'     | product.7                            | true
            Laravel | .memcached'.*?prefix' => '(.*?)'     | framework/schedule-5b1f              | false
            Laravel | .memcached'.*?prefix' => '(.*?)'     | laravel_unique_job:Mail:7            | false
            Laravel | .memcached'.*?prefix' => '(.*?)'     | laravel-queue-overlap:Mail:7         | false
            Laravel | .memcached'.*?prefix' => '(.*?)'     | illuminate:queues:paused             | false
            Laravel | .memcached'.*?prefix' => '(.*?)'     | illuminate:schedule:paused           | false
            Laravel | .memcached'.*?prefix' => '(.*?)'     | illuminate:foundation:down           | false
            Laravel | .kept' => .server.*?> '(.*?)'        | aSessionId                           | false
            Rails   | namespace: '(.*?)'                   | :views/products/7                    | true
            Rails   | namespace: '(.*?)'                   | :_session_id:2::5b1f                 | false
            Rails   | namespace: '(.*?)'                   | :rate-limit:sessions:127.0.0.1       | false
            Symfony | pages = new .*?'(.*?)'               | :QUJDR:product7                      | true
            Symfony | limits = new .*?'(.*?)'              | :QUJDR:5b1f                          | false
            """)
    void theRecipesEvictOnlyPages(String framework, String beginning, String rest, boolean isPage) throws IOException {
        String page = Files.readString(Path.of("docs/libraries.md"));
        CachePrefixes cached = new CachePrefixes(quoted(page, "\nprefixes = (.*?)]"), quoted(page, "\nkeep = (.*?)]"));
        String recipe = page.substring(page.indexOf("### " + framework));
        byte[] key = (found(recipe, beginning) + rest).getBytes(UTF_8);

        assertThat(cached.matches(key, 0, key.length)).isEqualTo(isPage);
    }

    static Stream<Arguments> blocks() throws IOException {
        return BLOCK.matcher(Files.readString(Path.of("docs/libraries.md"))
                        + Files.readString(Path.of("docs/locks.md"))
                        + Files.readString(SCRIPTS.resolve("README.md")))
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
