package io.ringleader.lab.browser;

import com.google.gson.Gson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Chromium without a window. The test controls it by the DevTools protocol over a web socket. */
public final class Chromium implements AutoCloseable {
    public static final String MISSING =
            "There is no Chromium (CHROMIUM=path, or chromium on the PATH): nobody looks at the pages. "
                    + "\"src/lab/bin/install.sh chromium\" installs one.";
    private static final long ANSWER_SECONDS = 60;
    private static final String LISTENING = "DevTools listening on ";
    private static final int HELD_MILLIS = 120;
    private static final String MIDDLE_OF = """
            selector => {
              const element = document.querySelector(selector);
              if (!element?.checkVisibility()) {
                throw new Error('The page shows no ' + selector);
              }
              element.scrollIntoView({ block: 'nearest', behavior: 'instant' });
              const box = element.getBoundingClientRect();
              return [box.left + box.width / 2, box.top + box.height / 2];
            }""";

    private final Process process;
    private final WebSocket socket;
    private final BlockingQueue<String> arrived = new LinkedBlockingQueue<>();
    private final List<String> requests = new ArrayList<>();
    private final List<String> complaints = new ArrayList<>();
    private final Map<String, String> preferences = new TreeMap<>();
    private String session;
    private int calls;
    private int loads;

    private Chromium(Process process, String address) {
        this.process = process;
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create(address), new Listener())
                .join();
    }

    /** The program, if it is installed. */
    public static Optional<Path> program() {
        String named = System.getenv("CHROMIUM");
        if (named != null) {
            return Optional.of(Path.of(named));
        }
        return Stream.of(System.getenv("PATH").split(":"))
                .flatMap(directory -> Stream.of("chromium", "chromium-browser", "google-chrome")
                        .map(name -> Path.of(directory, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Starts Chromium with an empty page. */
    public static Chromium start(Path program, Path profile) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        program.toString(),
                        "--headless=new",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--hide-scrollbars",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "--window-size=1440,900",
                        "about:blank")
                .redirectErrorStream(true)
                .start();
        try {
            BufferedReader said =
                    new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
            StringBuilder all = new StringBuilder();
            for (String line = said.readLine(); line != null; line = said.readLine()) {
                all.append(line).append('\n');
                if (line.startsWith(LISTENING)) {
                    Chromium chromium = new Chromium(process, line.substring(LISTENING.length()));
                    chromium.attach();
                    return chromium;
                }
            }
            throw new IOException(program + " ended before it listened. It said: " + all);
        } catch (IOException | RuntimeException e) {
            process.destroyForcibly();
            throw e;
        }
    }

    private void attach() throws InterruptedException {
        String target = (String)
                call("Target.createTarget", "{\"url\": \"about:blank\"}").get("targetId");
        session = (String)
                call("Target.attachToTarget", "{\"flatten\": true, \"targetId\": " + JsonReader.quoted(target) + "}")
                        .get("sessionId");
        for (String domain : List.of("Page", "Runtime", "Network", "Log")) {
            call(domain + ".enable", "{}");
        }
        size(1440, 900, false);
    }

    /** Sets the size of the window, or of the screen of a phone. */
    public void size(int width, int height, boolean phone) throws InterruptedException {
        call(
                "Emulation.setDeviceMetricsOverride",
                "{\"width\": " + width + ", \"height\": " + height + ", \"deviceScaleFactor\": " + (phone ? 2 : 1)
                        + ", \"mobile\": " + phone + "}");
    }

    /** Opens the page and waits until it has loaded and drawn. */
    public void open(URI page) throws InterruptedException {
        call("Page.navigate", "{\"url\": " + JsonReader.quoted(page.toString()) + "}");
        evaluate("new Promise(done => document.readyState === 'complete' ? done()"
                + " : window.addEventListener('load', done))");
        drawn();
    }

    /** Loads the page again, as the browser's button does, and waits until it has drawn. */
    public void reload() throws InterruptedException {
        int before = loads;
        call("Page.reload", "{}");
        while (loads == before) {
            receive("Page.reload");
        }
        drawn();
    }

    /** Waits for two frames. Changes that were requested in the first frame are visible after the second one. */
    public void drawn() throws InterruptedException {
        evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => done(true))))");
    }

    /** Evaluates the expression. The result is a string, a double, a boolean, a list or null. Waits for promises. */
    public Object evaluate(String expression) throws InterruptedException {
        Map<String, Object> answer = call(
                "Runtime.evaluate",
                "{\"returnByValue\": true, \"awaitPromise\": true, \"expression\": " + JsonReader.quoted(expression)
                        + "}");
        if (answer.containsKey("exceptionDetails")) {
            throw new AssertionError("The page cannot evaluate " + expression + ": " + answer);
        }
        return map(answer.get("result")).get("value");
    }

    /** Presses and releases a key, by its name in DOM, and waits until the page has been drawn. */
    public void press(String key) throws InterruptedException {
        String text = key.equals("Enter") ? "\r" : key; // without its text, Enter presses no button
        boolean printable = text.length() == 1;
        String common =
                "\"key\": " + JsonReader.quoted(key) + (printable ? ", \"text\": " + JsonReader.quoted(text) : "");
        call(
                "Input.dispatchKeyEvent",
                "{\"type\": \"" + (printable ? "keyDown" : "rawKeyDown") + "\", " + common + "}");
        call("Input.dispatchKeyEvent", "{\"type\": \"keyUp\", \"key\": " + JsonReader.quoted(key) + "}");
        drawn();
    }

    /** Scrolls to the first element that matches the selector, and clicks its middle. */
    public void click(String selector) throws InterruptedException {
        List<?> middle = (List<?>) evaluate("(" + MIDDLE_OF + ")(" + JsonReader.quoted(selector) + ")");
        click((Double) middle.get(0), (Double) middle.get(1));
    }

    /** Like {@link #click(String)}, but clicks twice in the same place. */
    public void doubleClick(String selector) throws InterruptedException {
        List<?> middle = (List<?>) evaluate("(" + MIDDLE_OF + ")(" + JsonReader.quoted(selector) + ")");
        for (int count = 1; count <= 2; count++) {
            mouse("mousePressed", "left", count, (Double) middle.get(0), (Double) middle.get(1));
            mouse("mouseReleased", "left", count, (Double) middle.get(0), (Double) middle.get(1));
            drawn();
        }
    }

    /** Clicks as a person does, with a held button. A page loses such a click if it replaces the element meanwhile. */
    public void click(double x, double y) throws InterruptedException {
        mouseDown(x, y);
        evaluate("new Promise(done => setTimeout(done, " + HELD_MILLIS + "))");
        mouseUp(x, y);
    }

    /** Moves the mouse to the point, and holds its left button until {@link #mouseUp}. */
    public void mouseDown(double x, double y) throws InterruptedException {
        mouse("mouseMoved", "none", 1, x, y);
        mouse("mousePressed", "left", 1, x, y);
    }

    /** Moves the mouse to the point while its left button is held. */
    public void drag(double x, double y) throws InterruptedException {
        mouse("mouseMoved", "left", 1, x, y);
    }

    /** Releases the left button at the point, and waits until the page has been drawn. */
    public void mouseUp(double x, double y) throws InterruptedException {
        mouse("mouseReleased", "left", 1, x, y);
        drawn();
    }

    private void mouse(String type, String button, int count, double x, double y) throws InterruptedException {
        call(
                "Input.dispatchMouseEvent",
                "{\"type\": \"" + type + "\", \"button\": \"" + button + "\", \"clickCount\": " + count + ", \"x\": "
                        + x + ", \"y\": " + y + "}");
    }

    /** Opens another tab in front of the page. From then on, the browser does not draw the page. */
    public void hide() throws InterruptedException {
        call("Target.createTarget", "{\"url\": \"about:blank\"}");
        evaluate(
                "new Promise(done => document.hidden ? done() : document.addEventListener('visibilitychange', () => done()))");
    }

    public void dark(boolean dark) throws InterruptedException {
        prefer("color-scheme", dark ? "dark" : "light");
    }

    /** Asks pages to show no animations, so that they look the same at every moment. */
    public void still() throws InterruptedException {
        prefer("reduced-motion", "reduce");
    }

    private void prefer(String what, String value) throws InterruptedException {
        preferences.put(what, value);
        String features = preferences.entrySet().stream()
                .map(each -> "{\"name\": \"prefers-" + each.getKey() + "\", \"value\": \"" + each.getValue() + "\"}")
                .collect(Collectors.joining(", "));
        call("Emulation.setEmulatedMedia", "{\"features\": [" + features + "]}");
        drawn();
    }

    public byte[] screenshot() throws InterruptedException {
        return Base64.getDecoder().decode((String)
                call("Page.captureScreenshot", "{\"format\": \"png\"}").get("data"));
    }

    /** The addresses of all requests of the page, without the address of the page itself. */
    public List<String> requests() {
        return requests;
    }

    /** Errors and warnings that the page or its policy has caused. */
    public List<String> complaints() {
        return complaints;
    }

    private Map<String, Object> call(String method, String parameters) throws InterruptedException {
        int call = ++calls;
        String to = session == null ? "" : "\"sessionId\": " + JsonReader.quoted(session) + ", ";
        socket.sendText(
                        "{\"id\": " + call + ", " + to + "\"method\": \"" + method + "\", \"params\": " + parameters
                                + "}",
                        true)
                .join();
        while (true) {
            Map<String, Object> message = receive(method);
            if (message.get("id") instanceof Double id && id.intValue() == call) {
                if (message.containsKey("error")) {
                    throw new AssertionError(
                            "Chromium refuses " + method + " " + parameters + ": " + message.get("error"));
                }
                return map(message.get("result"));
            }
        }
    }

    /** Returns the next answer or event. */
    private Map<String, Object> receive(String awaited) throws InterruptedException {
        String text = arrived.poll(ANSWER_SECONDS, TimeUnit.SECONDS);
        if (text == null) {
            throw new AssertionError("Chromium does not answer " + awaited + " within " + ANSWER_SECONDS + " s.");
        }
        // A string of JavaScript may have half a surrogate pair, which the strict JsonReader would refuse.
        Map<String, Object> message = map(new Gson().fromJson(text, Object.class));
        if (message.get("method") instanceof String event) {
            heard(event, map(message.get("params")));
        }
        return message;
    }

    private void heard(String method, Map<String, Object> parameters) {
        switch (method) {
            case "Network.requestWillBeSent" -> {
                if (!"Document".equals(parameters.get("type"))) {
                    requests.add(map(parameters.get("request")).get("url").toString());
                }
            }
            case "Runtime.exceptionThrown", "Log.entryAdded", "Runtime.consoleAPICalled" ->
                complaints.add(method + " " + parameters);
            case "Page.loadEventFired" -> loads++;
            default -> {}
        }
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> map(Object value) {
        return (Map<String, Object>) value;
    }

    @Override
    public void close() {
        socket.abort();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        process.onExit().join();
    }

    /** Joins the pieces of each message. */
    private final class Listener implements WebSocket.Listener {
        private final StringBuilder partial = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
            partial.append(data);
            if (last) {
                arrived.add(partial.toString());
                partial.setLength(0);
            }
            from.request(1);
            return null;
        }
    }
}
