package io.ringleader.process;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.slf4j.LoggerFactory;

/**
 * Passes the log of a node to standard output. The logger never has to wait, because another thread writes the lines.
 * Suppose a log shipper is stuck, and the pipe to the log shipper is full. Then this class keeps up to a mebibyte of
 * lines in memory, and drops further lines. When the log shipper reads again, the log says how many lines were dropped.
 * Any thread may write.
 */
public final class LogOutput extends OutputStream {
    static final int KEPT_MAX_BYTES = 1 << 20;

    private static LogOutput installed;

    private final BlockingQueue<byte[]> lines = new LinkedBlockingQueue<>();
    private final Semaphore freeBytes = new Semaphore(KEPT_MAX_BYTES);
    private final AtomicLong dropped = new AtomicLong();

    /**
     * @param onDropped called after lines were dropped, as soon as half of the memory for lines is free again. Receives
     *     the number of dropped lines
     */
    LogOutput(PrintStream out, LongConsumer onDropped) {
        Thread.ofPlatform().daemon().name("log-output").start(() -> passOn(out, onDropped));
    }

    /** Puts a {@code LogOutput} between the logger and standard output. */
    static void install() {
        installed = new LogOutput(
                System.out,
                lines -> LoggerFactory.getLogger(LogOutput.class)
                        .warn(
                                "{} log lines were dropped here, because nothing read the output of this process.",
                                lines));
        boolean isJournal = JournalOutput.isJournal(Path.of("/proc/self/fd/1"), System.getenv("JOURNAL_STREAM"));
        System.setOut(new PrintStream(isJournal ? new JournalOutput(installed) : installed));
    }

    /** Waits until all lines are written, but at most a second. Must be called before the process ends. */
    public static void finish() {
        installed.awaitWritten();
    }

    @Override
    public void write(int single) {
        write(new byte[] {(byte) single}, 0, 1);
    }

    /** Keeps or drops the bytes as a whole. The logger writes each event with one call, so no event is cut. */
    @Override
    public void write(byte[] from, int offset, int length) {
        if (freeBytes.tryAcquire(length)) {
            lines.add(Arrays.copyOfRange(from, offset, offset + length));
        } else {
            dropped.incrementAndGet();
        }
    }

    private void passOn(PrintStream out, LongConsumer onDropped) {
        try {
            while (true) {
                byte[] line = lines.take();
                out.write(line, 0, line.length);
                out.flush();
                freeBytes.release(line.length);
                if (dropped.get() > 0 && freeBytes.availablePermits() > KEPT_MAX_BYTES / 2) {
                    onDropped.accept(dropped.getAndSet(0));
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    void awaitWritten() {
        try {
            if (freeBytes.tryAcquire(KEPT_MAX_BYTES, 1, TimeUnit.SECONDS)) {
                freeBytes.release(KEPT_MAX_BYTES);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
