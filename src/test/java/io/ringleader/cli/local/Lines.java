package io.ringleader.cli.local;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects the lines that another thread writes, and waits for expected lines. */
final class Lines {
    private static final long PATIENCE_SECONDS = 60;

    private final LinkedBlockingQueue<String> queue = new LinkedBlockingQueue<>();
    private final List<String> seen = new ArrayList<>();

    /** A stream that adds its text as lines. */
    PrintStream stream() {
        return new PrintStream(
                new OutputStream() {
                    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

                    @Override
                    public synchronized void write(int b) {
                        if (b == '\n') {
                            queue.add(line.toString(StandardCharsets.UTF_8));
                            line.reset();
                        } else {
                            line.write(b);
                        }
                    }
                },
                true,
                StandardCharsets.UTF_8);
    }

    /** Waits for a line that contains the pattern, and skips earlier lines. */
    MatchResult await(String pattern) throws InterruptedException {
        Pattern compiled = Pattern.compile(pattern);
        while (true) {
            String line = queue.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (line == null) {
                throw new IllegalStateException("No line matches " + pattern + " after " + seen);
            }
            seen.add(line);
            Matcher matcher = compiled.matcher(line);
            if (matcher.find()) {
                return matcher.toMatchResult();
            }
        }
    }

    /** All lines so far. */
    List<String> all() {
        queue.drainTo(seen);
        return List.copyOf(seen);
    }
}
