package io.ringleader.lab.common;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;

/** Waits for other processes: checks a condition again and again, up to a deadline. */
public final class Await {
    /** Between two checks. */
    private static final long PAUSE_NANOS = 20_000_000L;

    /** An {@link IOException} counts as "not yet", because the other process may be starting or may have just ended. */
    public interface Condition {
        boolean holds() throws IOException;
    }

    /** Assertions about other processes. */
    public interface Check {
        void run() throws IOException;
    }

    /** Nodes or proxies did not begin to serve in time. */
    public static final class NotReadyError extends AssertionError {
        private static final long serialVersionUID = 1L;

        private NotReadyError(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private Await() {}

    /** Repeats the assertions until all of them pass in one run. The error has the last failure as its cause. */
    public static void untilPasses(String what, Duration limit, Check check) {
        until(what, limit, () -> {
            try {
                check.run();
                return true;
            } catch (AssertionError e) {
                throw new IOException(e);
            }
        });
    }

    /**
     * @throws AssertionError if the condition does not become true in time. The message says what the test waited for
     */
    public static void until(String what, Duration limit, Condition condition) {
        poll(what, limit, condition, AssertionError::new);
    }

    /** Like {@link #until}, but a timeout throws a {@link NotReadyError}. */
    public static void untilReady(String what, Duration limit, Condition condition) {
        poll(what, limit, condition, NotReadyError::new);
    }

    private static void poll(
            String what, Duration limit, Condition condition, BiFunction<String, Throwable, AssertionError> timeout) {
        long startNanos = System.nanoTime();
        IOException last = null;
        while (true) {
            try {
                if (condition.holds()) {
                    return;
                }
                last = null;
            } catch (IOException e) {
                last = e;
            }
            if (System.nanoTime() - startNanos > limit.toNanos()) {
                throw timeout.apply("Not within " + limit.toMillis() + " ms: " + what + ".", last);
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new AssertionError("Interrupted while waiting until " + what + ".", last);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
