package io.ringleader.driver;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.ringleader.raft.Created;
import io.ringleader.raft.HardState;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;

/**
 * One copy of a replicated {@link StateMachine}, with its log, its snapshots and its connections. Any thread may call
 * the methods. A future fails with a {@link RequestException} if the group cannot serve the request. The threads of the
 * replica complete the futures, so do not block in a callback.
 *
 * <p>A replica trusts all who connect to its address, so protect the network by other means.
 */
public final class Replica implements Closeable {
    /** The largest command or question. */
    public static final int COMMAND_MAX_BYTES = 4 << 20;

    private static final System.Logger LOG = System.getLogger(Replica.class.getName());
    private static final int IN_FLIGHT_MAX_BYTES = 32 << 20;
    private static final int REQUEST_OVERHEAD_BYTES = 512;

    private final long id;
    private final Settings settings;
    private final FileChannel lock;
    private final Transport transport;
    private final RaftLoop loop;
    private final Thread applyThread;
    private final Semaphore room = new Semaphore(IN_FLIGHT_MAX_BYTES);
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile boolean isStopping;
    private volatile Throwable failure;

    private Replica(long id, Settings settings, FileChannel lock, Transport transport, RaftLoop loop) {
        this.id = id;
        this.settings = settings;
        this.lock = lock;
        this.transport = transport;
        this.loop = loop;
        applyThread = new Thread(this::runApplyThread, "replica-" + id + "-apply");
    }

    /** Starts a replica with the {@linkplain Settings#defaults default settings}. */
    public static Replica start(
            Path directory, Created created, LongFunction<InetSocketAddress> addresses, StateMachine machine)
            throws IOException {
        return start(directory, created, addresses, machine, Settings.defaults());
    }

    /**
     * Starts a replica, for the first time or again. <b>If a replica has lost its directory, never start it again with
     * the same id</b>, because it has forgotten its votes and entries. {@linkplain #changeVoters Replace} it instead.
     *
     * @param created the same at each start: {@link Created#voter} for the first replicas of a group, and
     *     {@link Created#learner} for later replicas
     * @param addresses returns the address of the replica with an id, or null. The replica listens at its own address,
     *     and asks again for each new connection, from several threads
     * @param machine in its initial state
     * @throws IOException if the address or the directory is in use, or a file is damaged or of another replica
     * @throws IllegalArgumentException if the replica was removed from its group
     */
    public static Replica start(
            Path directory,
            Created created,
            LongFunction<InetSocketAddress> addresses,
            StateMachine machine,
            Settings settings)
            throws IOException {
        Path absolute = Files.createDirectories(directory.toAbsolutePath());
        DurableFiles.syncDirectory(absolute.getParent());
        FileChannel lock = lock(absolute);
        Transport transport = null;
        try {
            transport = new Transport(created.server(), addresses);
            RaftLoop loop = new RaftLoop(absolute, created, machine, transport, settings);
            Replica replica = new Replica(created.server(), settings, lock, transport, loop);
            transport.start(loop);
            replica.applyThread.start();
            new Thread(replica::runRaftThread, "replica-" + created.server() + "-raft").start();
            return replica;
        } catch (IOException | RuntimeException e) {
            lock.close();
            if (transport != null) {
                transport.close();
            }
            throw e;
        }
    }

    private static FileChannel lock(Path directory) throws IOException {
        FileChannel channel = FileChannel.open(directory.resolve("lock"), CREATE, WRITE);
        try {
            if (channel.tryLock() != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            // a replica of this process has the lock
        }
        channel.close();
        throw new IOException("Another replica uses " + directory + ". Stop it, or choose another directory.");
    }

    /** At the leader, replicates the command, and returns the result of {@link StateMachine#apply}. */
    public CompletableFuture<byte[]> propose(byte[] command) {
        return submit(command, loop.requests::propose);
    }

    /** At any voter, returns the result of {@link StateMachine#query}. It reflects each acknowledged command. */
    public CompletableFuture<byte[]> read(byte[] question) {
        return submit(question, (copy, result) -> loop.requests.read(copy, result, System.nanoTime()));
    }

    /**
     * At the leader, changes who votes. First start the new replicas with {@link Created#learner}. The future has no
     * timeout, because the new replicas must catch up. Removed replicas {@linkplain #stopped stop} by themselves.
     */
    public CompletableFuture<Void> changeVoters(Set<Long> voters) {
        List<Long> wanted = List.copyOf(voters);
        if (wanted.isEmpty() || wanted.size() > 255 || wanted.contains(HardState.NOBODY)) {
            throw new IllegalArgumentException("The voters are " + voters + ". Name 1 to 255 ids, and count from 1.");
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (!loop.raftThread.offer(() -> loop.voters.change(wanted, done), 0)) {
            done.completeExceptionally(RequestException.tryAgain("the replica is overloaded"));
        }
        stopped.whenComplete(
                (nothing, e) -> done.completeExceptionally(RequestException.unknown("the replica has stopped")));
        return done;
    }

    private CompletableFuture<byte[]> submit(byte[] request, BiConsumer<byte[], CompletableFuture<byte[]>> begin) {
        if (request.length > COMMAND_MAX_BYTES) {
            throw new IllegalArgumentException(
                    "The request has " + request.length + " bytes, but may have at most " + COMMAND_MAX_BYTES + ".");
        }
        int bytes = request.length + REQUEST_OVERHEAD_BYTES;
        if (isStopping || loop.applyThread.isFull() || !room.tryAcquire(bytes)) {
            String why = isStopping ? "the replica has stopped" : "the replica is overloaded";
            return CompletableFuture.failedFuture(RequestException.tryAgain(why));
        }
        byte[] copy = request.clone();
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        if (!loop.raftThread.offer(() -> begin.accept(copy, result), bytes)) {
            result.completeExceptionally(RequestException.tryAgain("the replica is overloaded"));
        }
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        result.orTimeout(settings.requestTimeout().toNanos(), NANOSECONDS).whenComplete((value, e) -> {
            room.release(bytes);
            if (e == null) {
                answer.complete(value);
            } else {
                answer.completeExceptionally(
                        e instanceof TimeoutException ? RequestException.unknown("there was no result in time") : e);
            }
        });
        return answer;
    }

    /**
     * Returns a future that completes when the replica has stopped: normally after {@link #close} or its removal from
     * the group, and exceptionally if its disk or its state machine has failed.
     */
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    /** Stops the replica, and waits until its directory and its address are free. Do not call this in a callback. */
    @Override
    public void close() {
        isStopping = true;
        stopped.exceptionally(e -> null).join();
    }

    private void runRaftThread() {
        try (lock;
                transport) {
            try {
                while (!isStopping && !loop.isRemoved()) {
                    loop.runBurst();
                }
            } finally {
                isStopping = true;
                applyThread.join();
            }
        } catch (Throwable e) {
            fail(e);
        }
        if (failure == null) {
            stopped.complete(null);
        } else {
            stopped.completeExceptionally(failure);
        }
    }

    private void runApplyThread() {
        try {
            while (!isStopping) {
                for (Task task : loop.applyThread.takeAll(50)) {
                    task.run();
                }
            }
        } catch (Throwable e) {
            fail(e);
        }
    }

    private void fail(Throwable e) {
        LOG.log(System.Logger.Level.ERROR, "Replica " + id + " stops.", e);
        failure = e;
        isStopping = true;
    }
}
