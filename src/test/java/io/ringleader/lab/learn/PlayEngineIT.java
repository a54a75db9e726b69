package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ringleader.lab.browser.Chromium;
import io.ringleader.lab.browser.JsonReader;
import io.ringleader.lab.script.Script;
import io.ringleader.lab.script.Variant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that Raft does the same in Java and in JavaScript. {@code make play} compiles it to JavaScript. */
@Tag("long")
class PlayEngineIT {
    private static final int SEEDS = 300;
    private static final int ACTIONS = 40;

    private static Chromium browser;

    @BeforeAll
    static void openThePage() throws Exception {
        browser = BuiltPage.startBrowser(PlayEngineIT.class);
        browser.open(BuiltPage.FILE.toUri());
    }

    @AfterAll
    static void endTheBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    static List<String> scripts() {
        return Script.names();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    void aScriptDoesTheSameInABrowser(String name) throws IOException, InterruptedException {
        StringBuilder lines = new StringBuilder();
        for (Script.Block block :
                Script.parse(Files.readString(Script.file(name))).blocks()) {
            block.commands().forEach(command -> lines.append(command).append('\n'));
        }
        Object answer = browser.evaluate("engine.open(''), engine.replay(" + JsonReader.quoted(lines.toString()) + ")");
        assertThat(answer).isEqualTo(new PlaySession(Variant.REAL).replay(lines.toString()));
    }

    /** Every third script runs on a variant of a level or an incident. */
    @Test
    void randomActionsOfTheMenusLeadToTheSameStatesInABrowser(@TempDir Path directory) throws Exception {
        List<String> variants = Stream.concat(
                        Level.all().stream().map(Level::name),
                        Incident.all().stream().map(Incident::variant))
                .filter(variant -> !variant.isEmpty())
                .distinct()
                .toList();
        browser.evaluate(Files.readString(Path.of("src/test/resources/play/random-scripts.js")));
        Set<Object> actions = new HashSet<>();
        try (WovenClasses java = WovenClasses.of(variants, directory)) {
            for (int seed = 1; seed <= SEEDS; seed++) {
                String variant = seed % 3 == 0 ? variants.get(seed / 3 % variants.size()) : Variant.REAL;
                Map<?, ?> played =
                        (Map<?, ?>) browser.evaluate("playAtRandom(%d, '%s', %d)".formatted(seed, variant, ACTIONS));
                assertSameAnswers(java, seed, variant, played);
                actions.addAll((List<?>) played.get("actions"));
            }
        }
        assertThat(actions)
                .as("the 22 actions of the menus, and 3 ways to go on")
                .hasSize(25);
    }

    /** Only hashes leave the browser, because all answers together have dozens of megabytes. */
    private static void assertSameAnswers(WovenClasses java, int seed, String variant, Map<?, ?> played)
            throws Exception {
        List<String> lines =
                ((List<?>) played.get("lines")).stream().map(Object::toString).toList();
        List<?> hashes = (List<?>) played.get("hashes");
        List<String> answers = java.answers(variant, lines);
        for (int i = 0; i < lines.size(); i++) {
            if (answers.get(i).hashCode() != ((Double) hashes.get(i)).intValue()) {
                String script = String.join(";", lines.subList(0, i + 1));
                Object answer =
                        browser.evaluate("engine.open('%s'), '%s'.split(';').map(line => engine.run(line)).pop()"
                                .formatted(variant, script));
                fail(
                        "Seed %d, variant \"%s\", after %s%nBrowser: %s%nJava:    %s",
                        seed, variant, script, answer, answers.get(i));
            }
        }
    }

    @Test
    void anUnknownVariantIsAnError() throws InterruptedException {
        assertThat((String) browser.evaluate("(() => { try { return engine.open('unsafe'); }"
                        + " catch (error) { return error.message; } })()"))
                .startsWith("There is no variant \"unsafe\". The variants are half-is-a-majority, ");
    }
}
