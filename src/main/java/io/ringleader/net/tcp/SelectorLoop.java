package io.ringleader.net.tcp;

import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopFailureHandler;
import io.ringleader.loop.TaskQueue;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Loop} whose thread also handles the sockets of one or more {@link TcpNetwork}s, with a {@link Selector}.
 *
 * <p>In each turn, the loop first waits for a socket, a task or a timer. Then it handles the sockets that are ready,
 * and runs a burst of tasks and the end-of-burst hooks. While there are new tasks, it runs more bursts, up to a limit.
 * Then it passes the output of all connections to the kernel, so that many replies to a client leave together.
 *
 * <p>{@link #close} ends the loop in an orderly way. The loop runs the tasks that were submitted before, and gives
 * connections a quarter of a second to send their output. Then it closes them and notifies their handlers.
 * {@link #close} waits until all this is done.
 *
 * <p>If a task, a timer or a hook throws an exception, or if a handler throws an {@link Error}, the loop ends
 * immediately: all sockets are closed, no handler is called any more, and the failure handler gets the cause.
 */
public final class SelectorLoop implements Loop, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SelectorLoop.class);

    /**
     * The most bursts of tasks in one turn. A turn can have several: if a hook submits a task to this loop, the task
     * runs in the next burst of the same turn, so that all output leaves together.
     */
    private static final int BURSTS_PER_TURN_MAX = 8;

    private static final long CLOSE_GRACE_NANOS = 250_000_000L;

    /** Attached to each selection key. */
    sealed interface Pollable permits TcpConnection, HandedSocket, Acceptor {
        void onReady(SelectionKey key);
    }

    private final String name;
    private final LoopFailureHandler failureHandler;
    private final Selector selector;
    private final TaskQueue tasks;
    private final CountDownLatch ended = new CountDownLatch(1);
    /** The thread that runs this loop. */
    private volatile Thread thread;

    private final List<TcpNetwork> networks = new CopyOnWriteArrayList<>();
    /** The socket loops of these networks. */
    private final List<SocketLoop> socketLoops = new CopyOnWriteArrayList<>();
    /** The mail with new events for other loops. */
    private final List<Mail> toPost = new ArrayList<>();

    private final Consumer<SelectionKey> onReady = this::onReady;

    /**
     * The connections with output for the kernel. {@link #flush} swaps this list with {@link #flushing} before it goes
     * through the connections, because their handlers may add connections to this list in the meantime.
     */
    private List<TcpConnection> toFlush = new ArrayList<>();

    private List<TcpConnection> flushing = new ArrayList<>();

    /** The number of connections at the beginning of {@link #toFlush} that {@link #sendEarly} has already handled. */
    private int sentEarly;

    private boolean stopping;
    /**
     * True if the next turn must not wait, because the last turn may have left work that is not in the queue of tasks.
     */
    private boolean workLeft;

    private long turns;

    /** @param name the name of the loop and of its thread, for messages */
    public SelectorLoop(String name, LoopFailureHandler failureHandler) throws IOException {
        this.name = Objects.requireNonNull(name, "name");
        this.failureHandler = Objects.requireNonNull(failureHandler, "failureHandler");
        warmUp();
        selector = Selector.open();
        tasks = new TaskQueue(selector::wakeup);
        thread = new Thread(this::run, name);
    }

    /**
     * Closes a channel now, while the process still has free file descriptors. When the JDK closes a channel for the
     * first time, it loads a class from a file. If no file descriptor were free at that moment, this process could
     * never close a socket again.
     */
    private static void warmUp() throws IOException {
        Selector.open().close();
        SocketChannel.open().close();
    }

    void add(TcpNetwork network) {
        networks.add(network);
        socketLoops.addAll(network.socketLoops());
    }

    /** See {@link TaskQueue#longestDelayNanos}. */
    public long longestDelayNanos() {
        return tasks.longestDelayNanos();
    }

    /** Starts the thread. May be called once. */
    public SelectorLoop start() {
        thread.start();
        return this;
    }

    // ---- as a loop

    @Override
    public void execute(Runnable task) {
        tasks.execute(task);
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        tasks.schedule(delayNanos, task);
    }

    @Override
    public void atEndOfBurst(Runnable hook) {
        tasks.atEndOfBurst(hook);
    }

    /** Returns how many turns have begun. */
    long turns() {
        return turns;
    }

    Selector selector() {
        return selector;
    }

    public boolean isLoopThread() {
        return Thread.currentThread() == thread;
    }

    void requireLoopThread() {
        if (Thread.currentThread() != thread) {
            throw new IllegalStateException("This belongs to the loop " + name + ", but it was called by the thread "
                    + Thread.currentThread().getName() + ".");
        }
    }

    @Override
    public void close() {
        if (thread.getState() == Thread.State.NEW) {
            closeAllQuietly();
            return;
        }
        execute(() -> stopping = true);
        if (isLoopThread()) {
            return;
        }
        try {
            ended.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!stopping) {
                workLeft = turn();
            }
            stop();
        } catch (Throwable cause) { // after any failure the state of this loop cannot be trusted
            try {
                closeAllQuietly();
            } finally {
                failureHandler.onLoopFailure(name, cause);
            }
        } finally {
            ended.countDown();
        }
    }

    /** Runs one turn on the calling thread, without waiting. So a test decides in which order several loops run. */
    void step() throws IOException {
        thread = Thread.currentThread();
        workLeft = true;
        turn();
    }

    /**
     * Runs one turn of this loop.
     *
     * @return true if the next turn must not wait, because there may be work left that is not in the queue of tasks
     */
    private boolean turn() throws IOException {
        turns++;
        long waitNanos = workLeft ? 0 : tasks.beginWait();
        if (waitNanos == 0) {
            selector.selectNow(onReady);
        } else if (waitNanos == TaskQueue.WAIT_FOREVER) {
            selector.select(onReady);
        } else {
            selector.select(onReady, Math.ceilDiv(waitNanos, 1_000_000)); // rounded up, so that no timer is early
        }
        tasks.endWait();
        Thread.interrupted(); // clears the interrupt flag, with which the selector would never wait again
        int bursts = 0;
        boolean handled;
        // Socket loops get their output after each burst. Otherwise they would be idle while this loop works, and then
        // this loop would be idle while they work.
        boolean hasSocketLoops = !socketLoops.isEmpty();
        do {
            do {
                tasks.runBurst();
                tasks.runHooks();
                bursts++;
            } while (!hasSocketLoops && bursts < BURSTS_PER_TURN_MAX && tasks.isPending());
            handled = flush();
        } while ((handled || tasks.isPending()) && bursts < BURSTS_PER_TURN_MAX);
        tasks.endTurn();
        return handled;
    }

    private void onReady(SelectionKey key) {
        tasks.endWait(); // the loop is awake, so a task that a handler submits need not wake it
        ((Pollable) key.attachment()).onReady(key);
    }

    /**
     * Passes the output of all connections to the kernel, notifies their handlers, and posts the mail for other loops.
     *
     * @return whether there was output. If so, a handler may have left work for the hooks, or new output for another
     *     flush
     */
    private boolean flush() {
        boolean handled = flushConnections();
        Mail.post(toPost);
        toPost.clear();
        return handled;
    }

    private boolean flushConnections() {
        if (toFlush.isEmpty()) {
            return false;
        }
        // Send everything before the first handler is notified. Suppose 1,500 clients get small replies, and the first
        // handler then writes 4 MiB. With the buffers of the small replies, this could exceed the limit of the network,
        // and the network would close a connection.
        sendEarly();
        List<TcpConnection> due = toFlush;
        toFlush = flushing;
        flushing = due;
        sentEarly = 0;
        for (int i = 0; i < due.size(); i++) {
            due.get(i).flush();
        }
        due.clear();
        return true;
    }

    /**
     * Ends this loop. Before that, sends the last output of all connections, but waits for at most
     * {@link #CLOSE_GRACE_NANOS}.
     */
    private void stop() throws IOException {
        for (SelectionKey key : selector.keys()) {
            if (key.attachment() instanceof Acceptor acceptor) {
                acceptor.close();
            }
        }
        connections().forEach(TcpConnection::closeAfterOutput); // and read no more
        flush();
        long deadlineNanos = System.nanoTime() + CLOSE_GRACE_NANOS;
        while (connections().stream().anyMatch(TcpConnection::hasUnsentOutput)) {
            if (deadlineNanos - System.nanoTime() <= 0) {
                break;
            }
            selector.select(onReady, 1); // mail does not wake a loop that runs no tasks
            socketLoops.forEach(socketLoop -> socketLoop.toHandlers.deliver());
            flush();
        }
        connections().forEach(connection -> connection.closeWithLoop("the node stops"));
        int bursts = 0;
        do {
            tasks.runBurst(); // notifies the handlers of connections that were closed above
            bursts++;
        } while (bursts < BURSTS_PER_TURN_MAX && tasks.isPending());
        closeAllQuietly();
    }

    private List<TcpConnection> connections() {
        return networks.stream()
                .flatMap(network -> network.connections().stream())
                .toList();
    }

    /** Closes all sockets without notifying their handlers. */
    void closeAllQuietly() {
        closeSockets();
        for (SocketLoop socketLoop : socketLoops) {
            socketLoop.loop.execute(() -> {
                socketLoop.toSockets.deliver(); // it may have new sockets
                socketLoop.loop.closeSockets();
            });
        }
        closeQuietly(selector);
    }

    private void closeSockets() {
        for (SelectionKey key : selector.keys()) {
            closeQuietly(key.channel());
        }
    }

    void postAtEndOfBurst(Mail mail) {
        toPost.add(mail);
    }

    void flushAtEndOfBurst(TcpConnection connection) {
        toFlush.add(connection);
    }

    /** Passes the output of all connections to the kernel now. The next {@link #flush} notifies their handlers. */
    void sendEarly() {
        while (sentEarly < toFlush.size()) {
            toFlush.get(sentEarly++).sendEarly();
        }
    }

    static void closeQuietly(Closeable closeable) {
        if (closeable == null) {
            return;
        }
        try {
            closeable.close();
        } catch (IOException e) {
            log.debug("Closing failed; nothing more can be done.", e);
        }
    }
}
