package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringleader.lab.browser.Chromium;
import io.ringleader.lab.browser.JsonReader;
import io.ringleader.lab.common.Await;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Reads the status page in Chromium, and uses the mouse as a person does. A test fails if a script of the page throws. */
final class StatusReader implements BeforeEachCallback, AfterEachCallback {
    private static final Duration SOON = Duration.ofSeconds(60);

    private Chromium browser;

    @Override
    public void beforeEach(ExtensionContext context) throws IOException, InterruptedException {
        assumeTrue(Chromium.program().isPresent(), Chromium.MISSING);
        browser = Chromium.start(
                Chromium.program().orElseThrow(), Path.of("target", "chromium").toAbsolutePath());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (browser != null) {
            browser.close();
            assertThat(browser.complaints()).noneMatch(complaint -> complaint.contains("exceptionThrown"));
        }
    }

    void open(int port) throws IOException {
        Await.until(
                "port " + port + " serves the page",
                SOON,
                () -> ProcessProxy.http(port, "/livez").startsWith("200"));
        try {
            browser.open(URI.create("http://127.0.0.1:" + port + "/"));
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    /** Goes through an empty page, because a browser does not load an address again that has a fragment. */
    void reload() throws InterruptedException {
        URI address = URI.create((String) browser.evaluate("location.href"));
        browser.open(URI.create("about:blank"));
        browser.open(address);
    }

    void useAPhone() throws InterruptedException {
        browser.size(390, 844, true);
        browser.drawn();
    }

    void hide() throws InterruptedException {
        browser.hide();
    }

    void useDarkMode() throws InterruptedException {
        browser.dark(true);
    }

    // ---- reading

    void awaitBanner(String pattern) {
        Await.untilPasses(
                "the banner changes", SOON, () -> assertThat(text("#health")).matches(pattern));
    }

    void awaitChart() {
        Await.until("the chart is drawn", SOON, () -> !text("#rates").isEmpty());
    }

    String card(int node) throws IOException {
        return text("#nodes [data-node='" + node + "']");
    }

    String text(String selector) throws IOException {
        return String.join("", texts(selector));
    }

    List<String> texts(String selector) throws IOException {
        Object texts = evaluate(
                "[...document.querySelectorAll(" + JsonReader.quoted(selector) + ")].map((each) => each.textContent)");
        return ((List<?>) texts).stream().map(String.class::cast).toList();
    }

    Object evaluate(String expression) throws IOException {
        try {
            return browser.evaluate(expression);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    /** The conditions of {@link Await} may throw only an {@link IOException}. */
    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("Interrupted while the browser was asked.");
    }

    List<String> requests() {
        return browser.requests();
    }

    void photograph(String name) throws IOException, InterruptedException {
        Files.write(Path.of("target", name + ".png"), browser.screenshot());
    }

    // ---- the mouse

    void click(String selector) throws InterruptedException {
        browser.click(selector);
    }

    /** Holds the button until the page has drawn news of a node. */
    void clickSegmentDuringAnUpdate(int partition) throws IOException, InterruptedException {
        Box box = boxOf("[data-partition='" + partition + "'] .cell");
        browser.mouseDown(box.middleX(), box.middleY());
        Object revision = evaluate("drawn");
        Await.until("the page is updated", SOON, () -> !evaluate("drawn").equals(revision));
        browser.mouseUp(box.middleX(), box.middleY());
    }

    /** Selects a line of text. */
    void dragAcross(String selector) throws IOException, InterruptedException {
        Box box = boxOf(selector);
        browser.mouseDown(box.left() + 1, box.middleY());
        browser.drag(box.middleX(), box.middleY());
        browser.drag(box.right() - 1, box.middleY());
        browser.mouseUp(box.right() - 1, box.middleY());
    }

    private record Box(double left, double right, double middleY) {
        double middleX() {
            return (left + right) / 2;
        }
    }

    private Box boxOf(String selector) throws IOException {
        List<?> box =
                (List<?>) evaluate("(box => [box.left, box.right, box.top + box.height / 2])(document.querySelector("
                        + JsonReader.quoted(selector) + ").getBoundingClientRect())");
        return new Box((Double) box.get(0), (Double) box.get(1), (Double) box.get(2));
    }
}
