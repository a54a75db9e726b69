package io.ringleader.cli.common;

import java.io.PrintStream;
import java.util.Locale;

/**
 * Shows a progress bar if standard input and standard output are a terminal. Otherwise it shows nothing, so that logs
 * stay short.
 */
public final class ProgressBar {
    /** Stands for a total that is not known, such as the size of a pipe. The bar then stays empty until the end. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    private static final int WIDTH = 30;
    private static final long PAUSE_NANOS = 100_000_000L;

    private final PrintStream out = System.console() == null ? null : System.err;
    private final String what;
    private long shownNanos = System.nanoTime() - PAUSE_NANOS;

    public ProgressBar(String what) {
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
