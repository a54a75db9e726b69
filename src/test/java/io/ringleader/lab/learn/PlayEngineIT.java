package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.browser.Chromium;
import io.ringleader.lab.browser.JsonReader;
import io.ringleader.lab.script.Script;
import io.ringleader.lab.script.Variant;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that Raft does the same in Java and in JavaScript. {@code make play} compiles it to JavaScript. */
@Tag("long")
class PlayEngineIT {
    private static Chromium browser;

    @BeforeAll
    static void openThePage() throws Exception {
        browser = BuiltPage.startBrowser();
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

    @Test
    void anUnknownVariantIsAnError() throws InterruptedException {
        assertThat((String) browser.evaluate("(() => { try { return engine.open('unsafe'); }"
                        + " catch (error) { return error.message; } })()"))
                .startsWith("There is no variant \"unsafe\". The variants are half-is-a-majority, ");
    }
}
