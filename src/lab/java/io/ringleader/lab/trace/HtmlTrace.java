package io.ringleader.lab.trace;

import io.ringleader.page.Page;
import java.io.IOException;
import java.util.Map;

/**
 * Writes a trace as a page for a browser. Markup, styles, scripts and the lines of the trace are in one file, and the
 * page loads nothing from the network.
 *
 * <p>Keys and values of clients are arbitrary bytes, and may look like markup. So every {@code <} in the lines of the
 * trace is escaped, and the scripts show keys and values as text only. Stateless; any thread.
 */
public final class HtmlTrace {
    private HtmlTrace() {}

    public static void write(Iterable<TraceEvent> events, String title, Appendable out) throws IOException {
        write(events, title, "node", out);
    }

    /** @param noun what the page calls a member of the cluster, such as "node" or "server" */
    public static void write(Iterable<TraceEvent> events, String title, String noun, Appendable out)
            throws IOException {
        new Page("viewer.html", HtmlTrace.class)
                .write(
                        Map.of(
                                "title",
                                page -> page.append(Page.escaped(title)),
                                "noun",
                                page -> page.append(Page.escaped(noun)),
                                "trace",
                                page -> writeLines(events, page)),
                        out);
    }

    /**
     * Writes the lines of the trace, and replaces every {@code <} by an escape. This is allowed because {@code <}
     * occurs only in quoted texts, and quoted texts may contain escapes.
     */
    private static void writeLines(Iterable<TraceEvent> events, Appendable out) throws IOException {
        out.append(TraceWriter.FIRST_LINE).append('\n');
        for (TraceEvent event : events) {
            out.append(TraceWriter.line(event).replace("<", "\\u003c")).append('\n');
        }
    }
}
