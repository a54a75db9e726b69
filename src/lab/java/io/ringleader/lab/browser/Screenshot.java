package io.ringleader.lab.browser;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** {@code make picture}: opens a page in Chromium, presses keys, and takes a picture. */
final class Screenshot {
    private Screenshot() {}

    /**
     * @param arguments the page, which may have a fragment after {@code #}, the file for the picture, and the keys to
     *     press, one letter for each
     */
    public static void main(String[] arguments) throws Exception {
        Path program = Chromium.program().orElseThrow(() -> new IllegalStateException(Chromium.MISSING));
        Path profile = Path.of("target", "chromium").toAbsolutePath();
        try (Chromium browser = Chromium.start(program, profile)) {
            browser.still();
            String[] page = arguments[0].split("#", 2);
            URI file = Path.of(page[0]).toAbsolutePath().toUri();
            browser.open(page.length == 1 ? file : file.resolve("#" + page[1]));
            for (char key : arguments[2].toCharArray()) {
                browser.press(String.valueOf(key));
            }
            Files.write(Path.of(arguments[1]), browser.screenshot());
        }
    }
}
