package io.ringleader.cli.repartition;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A signal ends {@code repartition} even if a step is stuck in a stalled output. */
@Timeout(60)
class OutageTest {
    private final Semaphore writes = new Semaphore(0);
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final PrintWriter stalled = new PrintWriter(Writer.nullWriter()) {
        @Override
        public void println(String line) {
            writes.release();
            release.join();
        }
    };

    @AfterEach
    void releaseOutput() {
        release.complete(null);
    }

    private int exitCodeAfterSigterm(PrintWriter err) throws Exception {
        Outage outage = new Outage(stalled, err);
        outage.begin();
        new Thread(() -> outage.print("Closing")).start();
        writes.acquire();
        CompletableFuture<Integer> code = new CompletableFuture<>();
        new Thread(() -> outage.exit("TERM", 15, code::complete)).start();
        return code.get();
    }

    @Tag("check")
    @Test
    void aSignalEndsTheCommandOnAStalledTerminal() throws Exception {
        assertThat(exitCodeAfterSigterm(stalled)).isEqualTo(143);
    }

    @Test
    void noOutageBeginsAfterASignal() throws Exception {
        Outage outage = new Outage(stalled, stalled);
        new Thread(() -> outage.exit("INT", 2, code -> {})).start();
        writes.acquire();
        Thread command = Thread.ofPlatform().daemon().start(outage::begin);
        while (command.isAlive() && command.getState() != Thread.State.WAITING) {
            Thread.yield();
        }
        assertThat(command.isAlive()).isTrue();
    }

    @Test
    void aStalledPipeDoesNotHoldBackTheLastLine() throws Exception {
        StringWriter err = new StringWriter();
        assertThat(exitCodeAfterSigterm(new PrintWriter(err))).isEqualTo(143);
        assertThat(err.toString()).contains("CLIENTS MAY GET ERRORS until you repeat this command");
    }
}
