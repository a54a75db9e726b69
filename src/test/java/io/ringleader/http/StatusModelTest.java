package io.ringleader.http;

import io.ringleader.lab.browser.NodeJs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tests of what the status page knows and says. These scripts of the page draw nothing, so they need no browser. */
@Tag("long")
class StatusModelTest {
    @ParameterizedTest
    @ValueSource(strings = {"cluster", "events"})
    void theTestsInJavaScriptPass(String name) throws Exception {
        NodeJs.requireThatTestsPass("src/test/resources/status/" + name + ".test.js");
    }
}
