package io.ringleader.cli.common;

import java.io.PrintWriter;
import java.util.Locale;

/**
 * Shows a progress bar if standard input and standard output are a terminal. Otherwise it shows nothing, so that logs
 * stay short.
 */
public final class Progress {
    private static final int WIDTH = 30;
    private static final long PAUSE_NANOS = 100_000_000L;

    private final PrintWriter out;
    private final String what;
    private long shownNanos = System.nanoTime() - PAUSE_NANOS;

    public Progress(PrintWriter out, String what) {
        this.out = System.console() == null ? null : out;
        this.what = what;
    }

    public void show(long done, long of, long items) {
        long nowNanos = System.nanoTime();
        if (out == null || nowNanos - shownNanos < PAUSE_NANOS && done < of) {
            return;
        }
        shownNanos = nowNanos;
        int filled = of == 0 ? WIDTH : (int) (WIDTH * done / of);
        out.printf(
                Locale.ROOT,
                "\r%s [%s%s] %3d %%  %,d items",
                what,
                "#".repeat(filled),
                " ".repeat(WIDTH - filled),
                of == 0 ? 100 : 100 * done / of,
                items);
        if (done >= of) {
            out.println();
        }
        out.flush();
    }
}
