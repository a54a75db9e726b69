package io.ringleader.lab.learn;

import io.ringleader.lab.browser.NodeJs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the tests of the scripts that judge lessons, levels and incidents. These scripts draw nothing, so they need no browser. */
@Tag("long")
class PlayModelIT {
    @Test
    void theTestsInJavaScriptPass() throws Exception {
        BuiltPage.assumeThatItIsNew();

        NodeJs.requireThatTestsPass("src/test/resources/play/model.test.js");
    }
}
