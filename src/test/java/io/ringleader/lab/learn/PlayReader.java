package io.ringleader.lab.learn;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.browser.Chromium;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/** The base of tests that use the page of {@code make play} as a reader does: with keys, and with a mouse whose button is held. */
abstract class PlayReader {
    static Chromium browser;

    @BeforeAll
    static void startTheBrowser(TestInfo tests) throws Exception {
        browser = BuiltPage.startBrowser(tests.getTestClass().orElseThrow());
        browser.still();
    }

    @AfterAll
    static void endTheBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void openAnEmptyPage() throws Exception {
        // The next page is for a new reader. The page saves its work in an earlier listener.
        browser.evaluate(
                "addEventListener('pagehide', () => location.protocol === 'about:' || sessionStorage.clear())");
        // The browser would not load the page again if only the part of the address after the # is new.
        browser.open(URI.create("about:blank"));
    }

    @AfterEach
    void restoreTheWindow() throws InterruptedException {
        browser.size(1440, 900, false);
    }

    @AfterEach
    void thePageLoadsNothingFromTheNetwork() {
        assertThat(browser.requests()).as("addresses asked for").isEmpty();
        assertThat(browser.complaints()).as("errors of the page").isEmpty();
    }

    // ---- what a reader does and sees

    static void open(String fragment) throws InterruptedException {
        browser.open(URI.create(BuiltPage.FILE.toUri() + fragment));
    }

    /** Carries out the next step of a lesson, and does not wait until all its messages have been shown. */
    static void next() throws InterruptedException {
        browser.press("n");
        browser.evaluate("app.clock.finish()");
        browser.drawn();
    }

    static void playToTheEnd() throws InterruptedException {
        while (has("[data-work=next]")) {
            next();
        }
    }

    /** Types a line, and does not wait until all its messages have been shown. */
    static void type(String line) throws InterruptedException {
        browser.evaluate("document.getElementById('line').focus()");
        browser.evaluate("document.getElementById('line').value = " + quoted(line));
        browser.evaluate("document.getElementById('prompt').requestSubmit(), app.clock.finish()");
        browser.drawn();
    }

    static String quoted(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }

    static void click(String selector) throws InterruptedException {
        browser.click(selector);
    }

    /** Presses a button of the guide, and does not wait until all its messages have been shown. */
    static void choose(String work) throws InterruptedException {
        click("[data-work='" + work + "']");
        browser.evaluate("app.clock.finish()");
    }

    /** Opens the menu of a node, and chooses the action with this line. */
    static void inMenuOf(int node, String line) throws InterruptedException {
        click("[data-node='" + node + "'] .body");
        click("[data-line='" + line + "']");
    }

    static boolean has(String selector) throws InterruptedException {
        return (Boolean) browser.evaluate("document.querySelector(" + quoted(selector) + ") !== null");
    }

    static String text(String selector) throws InterruptedException {
        return (String) browser.evaluate("document.querySelector(" + quoted(selector) + ").textContent");
    }

    static List<String> all(String selector) throws InterruptedException {
        List<?> texts = (List<?>) browser.evaluate(
                "[...document.querySelectorAll(" + quoted(selector) + ")].map(each => each.textContent)");
        return texts.stream().map(Object::toString).toList();
    }
}
