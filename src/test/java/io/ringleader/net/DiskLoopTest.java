package io.ringleader.net;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the loop for the disk. It shares the thread of a selector loop as long as the disk is fast. */
class DiskLoopTest extends SelectorLoopHarness {
    private SelectorLoop host;
    private DiskLoop disk;

    @BeforeEach
    void start() throws IOException {
        host = loop(LIMITS);
        disk = new DiskLoop("test-disk", host, 2_000_000, (name, cause) -> failure.complete(cause)).start();
        network.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), TestHandler::new);
        host.start();
    }

    @AfterEach
    void end() throws IOException {
        closeAll();
        disk.close();
    }

    /** Runs a task on the loop of the disk, and returns its thread. */
    private Thread runs(Runnable task) throws Exception {
        CompletableFuture<Thread> done = new CompletableFuture<>();
        disk.execute(() -> {
            task.run();
            done.complete(Thread.currentThread());
        });
        return done.get(20, SECONDS);
    }

    private Thread hostThread() throws Exception {
        return on(host, Thread::currentThread);
    }

    private void runUntilItIsOnTheHost(boolean wanted, Runnable task) throws Exception {
        for (int i = 0; i < 10_000; i++) {
            if ((runs(task) == hostThread()) == wanted) {
                return;
            }
        }
        throw new AssertionError("It never was.");
    }

    @Test
    void aHangingDiskDoesNotStopItsHost() throws Exception {
        Socket client = client();
        runUntilItIsOnTheHost(true, () -> {});
        CountDownLatch hangs = new CountDownLatch(1);
        CountDownLatch answers = new CountDownLatch(1);
        disk.execute(() -> {
            hangs.countDown();
            awaitInTask(answers);
        });
        assertThat(hangs.await(20, SECONDS)).isTrue();
        requireEcho(client, 'x');
        CompletableFuture<Void> timer = new CompletableFuture<>();
        host.schedule(1_000_000, () -> timer.complete(null));
        timer.get(20, SECONDS);
        List<Integer> later = new ArrayList<>();
        disk.execute(() -> later.add(1));
        on(host, () -> later.isEmpty() ? null : later.get(0));
        assertThat(later).as("tasks after the hanging one").isEmpty();
        answers.countDown();
        runs(() -> later.add(2));
        assertThat(later).containsExactly(1, 2);
        runUntilItIsOnTheHost(true, () -> {});
    }

    @Test
    void aSlowDiskHasAThreadOfItsOwnUntilItIsFastAgain() throws Exception {
        runUntilItIsOnTheHost(false, () -> LockSupport.parkNanos(4_000_000));
        runUntilItIsOnTheHost(true, () -> {});
    }

    @Test
    void tasksPutAsideByAHookRunBeforeTheNextBurst() throws Exception {
        List<String> ran = new ArrayList<>();
        boolean[] wanted = new boolean[1];
        CompletableFuture<List<String>> done = new CompletableFuture<>();
        disk.atEndOfBurst(() -> {
            if (wanted[0]) {
                wanted[0] = false;
                disk.execute(() -> ran.add("next burst"));
                disk.execute(() -> done.complete(ran));
                disk.aside(() -> ran.add(host.isLoopThread() ? "on the host" : "elsewhere"));
            }
        });
        runUntilItIsOnTheHost(true, () -> {});
        disk.execute(() -> wanted[0] = true);
        assertThat(done.get(20, SECONDS)).containsExactly("elsewhere", "next burst");
    }

    @Test
    void eachLoopRunsOneTaskAtATimeInOrder() throws Exception {
        Random random = new Random(1);
        AtomicInteger inHost = new AtomicInteger();
        AtomicInteger inDisk = new AtomicInteger();
        int[] counts = new int[2];
        for (int i = 0; i < 20_000; i++) {
            int expected = i;
            long pauseNanos = i % 1_000 == 0 ? 25_000_000 : random.nextInt(50) == 0 ? 100_000 : 0;
            boolean aside = random.nextInt(100) == 0;
            disk.execute(() -> {
                check(inDisk, expected, counts, 0);
                LockSupport.parkNanos(pauseNanos);
                inDisk.decrementAndGet();
                if (aside) {
                    disk.aside(() -> {
                        check(inDisk, counts[0], counts, 0);
                        counts[0]--;
                        inDisk.decrementAndGet();
                    });
                }
            });
            host.execute(() -> {
                check(inHost, expected, counts, 1);
                inHost.decrementAndGet();
            });
            if (random.nextInt(20) == 0) {
                runs(() -> {});
            }
        }
        runs(() -> assertThat(counts[0]).isEqualTo(20_000));
        assertThat(on(host, () -> counts[1])).isEqualTo(20_000);
        assertThat(failure).isNotDone();
    }

    private static void check(AtomicInteger inside, int expected, int[] counts, int which) {
        if (inside.incrementAndGet() != 1 || counts[which]++ != expected) {
            throw new IllegalStateException("Task " + expected + " did not run alone, or not in its turn.");
        }
    }

    @Test
    void closingRunsAllTasksEvenIfTheHostHasEnded() throws Exception {
        host.close();
        List<Integer> ran = new ArrayList<>();
        disk.execute(() -> ran.add(1));
        disk.close();
        assertThat(ran).containsExactly(1);
    }

    @Test
    void aTaskThatFailsEndsOnlyItsOwnLoop() throws Exception {
        RuntimeException broken = new IllegalStateException("an invariant is broken");
        List<Integer> ran = new ArrayList<>();
        disk.execute(() -> {
            throw broken;
        });
        disk.execute(() -> ran.add(1));
        assertThat(failure.get(20, SECONDS)).isSameAs(broken);
        assertThat(on(host, () -> 1)).isEqualTo(1);
        disk.close();
        assertThat(ran).isEmpty();
    }
}
