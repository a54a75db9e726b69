package io.ringleader.node.disks;

import static io.ringleader.storage.Storage.openLog;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.loop.LoopRef;
import io.ringleader.loop.SystemClock;
import io.ringleader.loop.ThreadLoop;
import io.ringleader.net.tcp.SelectorLoop;
import io.ringleader.node.persist.DiskSpace;
import io.ringleader.node.persist.LogWriter;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Durable;
import io.ringleader.raft.HardState;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.wal.WriteAheadLog;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/**
 * Tests a log loop that shares the thread of the node. The tests use real threads, and a disk whose fsync does not
 * return.
 */
class StalledDiskTest {
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final BlockingQueue<Long> durable = new LinkedBlockingQueue<>();
    private final CountDownLatch stalled = new CountDownLatch(1);
    private final CountDownLatch answers = new CountDownLatch(1);
    private volatile boolean stalls;

    /** Returns the same disk, but syncs of its files wait while the disk stalls. */
    @SuppressWarnings("unchecked")
    private <T> T stalling(Class<T> type, T real) {
        return (T) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
            if (stalls && method.getName().equals("sync")) {
                stalled.countDown();
                answers.await();
            }
            try {
                Object result = method.invoke(real, arguments);
                return result instanceof DiskFile file ? stalling(DiskFile.class, file) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private final class Listener implements LogWriter.Listener {
        @Override
        public void onDurable(long token) {
            durable.add(token);
        }

        @Override
        public void onDiskSpace(DiskSpace room) {}

        @Override
        public void onDiscarded(Map<Integer, Long> lastIndexes) {}

        @Override
        public void onLogTooLong(List<Integer> partitions) {}
    }

    @Test
    void nothingIsAcknowledgedWhileAnFsyncHangs() throws Exception {
        SelectorLoop node = new SelectorLoop("test-node", (name, cause) -> failure.complete(cause));
        ThreadLoop loop = new ThreadLoop("test-log", (name, cause) -> failure.complete(cause));
        Disk disk = stalling(Disk.class, new MemoryDisk(1));
        WriteAheadLog.Options options = new WriteAheadLog.Options(64 << 10, 1 << 10);
        WriteAheadLog wal = openLog(disk, options, 1).log();
        LoopRef<LogWriter.Listener> raft = new LoopRef<>(loop);
        raft.set(new Listener());
        LogWriter writer = new LogWriter(loop, SystemClock.INSTANCE, disk, wal, 1 << 20, 1 << 20, raft, null);
        loop.start();
        node.start();
        append(node, loop, writer, 1, new Created(1, Configuration.NONE));
        assertThat(durable.poll(20, SECONDS)).isEqualTo(1);
        stalls = true;
        append(node, loop, writer, 2, new HardState(1, 1));
        assertThat(stalled.await(20, SECONDS)).isTrue();
        for (int turn = 0; turn < 100; turn++) {
            CompletableFuture<Void> lives = new CompletableFuture<>();
            node.schedule(100_000, () -> lives.complete(null));
            lives.get(20, SECONDS);
        }
        append(node, loop, writer, 3, new HardState(2, 1));
        assertThat(durable).isEmpty();
        stalls = false;
        answers.countDown();
        assertThat(durable.poll(20, SECONDS)).isEqualTo(2);
        assertThat(durable.poll(20, SECONDS)).isEqualTo(3);
        node.close();
        loop.close();
        writer.close();
        assertThat(failure).isNotDone();
    }

    /** Appends like the raft loop, which runs on the thread of the node. */
    private static void append(SelectorLoop node, ThreadLoop loop, LogWriter writer, long token, Durable record) {
        node.execute(() -> loop.execute(
                () -> writer.append(token, List.of(new LogWriter.Append(3, List.of(record), Long.MAX_VALUE)))));
    }
}
