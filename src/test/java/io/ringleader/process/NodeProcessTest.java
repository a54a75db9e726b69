package io.ringleader.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class NodeProcessTest {
    @Test
    @Timeout(20)
    void aDiskThatHangsDoesNotKeepANodeFromStopping() throws InterruptedException {
        CountDownLatch answers = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        NodeProcess.close(
                () -> {
                    try {
                        answers.await();
                        closed.countDown();
                    } catch (InterruptedException e) {
                        throw new IOException(e);
                    }
                },
                1);
        assertThat(closed.getCount()).isEqualTo(1);
        answers.countDown();
        closed.await();
    }
}
