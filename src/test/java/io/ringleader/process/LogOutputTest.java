package io.ringleader.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.ringleader.lab.common.Await;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LogOutputTest {
    /** A pipe that is full until a test reads from it. */
    private static final class Pipe extends OutputStream {
        final CountDownLatch reader = new CountDownLatch(1);
        final ByteArrayOutputStream read = new ByteArrayOutputStream();

        @Override
        public void write(int single) {
            throw new AssertionError("Lines are written as a whole.");
        }

        @Override
        public void write(byte[] from, int offset, int length) {
            try {
                reader.await();
            } catch (InterruptedException e) {
                throw new AssertionError("Nobody interrupts this thread.", e);
            }
            read.write(from, offset, length);
        }
    }

    private final Pipe pipe = new Pipe();
    private final BlockingQueue<Long> dropped = new LinkedBlockingQueue<>();
    private final LogOutput output = new LogOutput(new PrintStream(pipe), dropped::add);

    private void log(int lines) {
        byte[] line = ("x".repeat(1023) + "\n").getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < lines; i++) {
            output.write(line, 0, line.length);
        }
    }

    @Test
    void aFullPipeDelaysNoThread() throws InterruptedException {
        int kept = LogOutput.KEPT_MAX_BYTES / 1024;
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> log(kept + 7));
        pipe.reader.countDown();
        assertThat(dropped.take()).isEqualTo(7);
        log(1);
        Await.until("all kept lines are written", Duration.ofSeconds(20), () -> pipe.read.size() == (kept + 1) * 1024);
        output.awaitWritten();
    }

    @Tag("slow")
    @Test
    void theEndOfTheProcessWaitsForAFullPipeOnlyBriefly() {
        log(1);
        output.awaitWritten();

        assertThat(pipe.read.size()).isZero();
    }
}
