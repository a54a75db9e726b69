package io.ringleader.driver;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.ringleader.raft.Created;
import io.ringleader.raft.HardState;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * One copy of a replicated {@link StateMachine}, with its log, its snapshots and its connections. Any thread may call
 * the methods. A future fails with a {@link RequestException} if the group cannot serve the request. The threads of the
 * replica complete the futures, so do not block in a callback. The callback of a timeout runs on the JDK's one timer
 * thread for all {@link CompletableFuture}s, so it would delay every timeout of your program.
 *
 * <p>A replica trusts all who connect to its address, so protect the network by other means.
 */
public final class Replica implements Closeable {
    /** The largest command or question. */
    public static final int COMMAND_MAX_BYTES = 4 << 20;

    private static final int IN_FLIGHT_MAX_BYTES = 32 << 20;
    private static final int SILENCE_MAX_MILLIS = 10_000;

    /**
     * What a replica knows of its group. The other replicas may have elected another leader meanwhile.
     *
     * @param term the current term (§5.1)
     * @param leader the id of the leader; 0 if the replica knows no leader, or has stopped
     * @param voters their ids. During a change, these are the old and the new voters. A new learner knows none
     * @param snapshotIndex the last entry in the newest snapshot; 0 without a snapshot
     * @param appliedIndex the last entry that the state machine reflects
     * @param commitIndex the last entry that the replica knows to be committed
     * @param lastIndex the last entry of the log, committed or not
     */
    public record Status(
            long term,
            long leader,
            List<Long> voters,
            long snapshotIndex,
            long appliedIndex,
            long commitIndex,
            long lastIndex) {
        /** Copies the voters. */
        public Status {
            voters = List.copyOf(voters);
        }
    }

    private final Settings settings;
    private final DirectoryLock lock;
    private final Threads threads;
    private final Transport transport;
    private final RaftLoop loop;
    private final Semaphore room = new Semaphore(IN_FLIGHT_MAX_BYTES);
    private final Set<Request> openRequests = ConcurrentHashMap.newKeySet();
    private final Set<CompletableFuture<Void>> openChanges = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private Replica(Settings settings, DirectoryLock lock, Threads threads, Transport transport, RaftLoop loop) {
        this.settings = settings;
        this.lock = lock;
        this.threads = threads;
        this.transport = transport;
        this.loop = loop;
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
     *     {@link Created#learner} for later replicas. Give the replicas of a new group ids that no other group has. Then
     *     this method refuses the directory of another group
     * @param addresses returns the address of the replica with an id, or null. The replica listens at its own address,
     *     and asks again for each new connection, from several threads. For other replicas, an exception counts as
     *     null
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
        Descriptors.prepareLogger();
        Path absolute = directory.toAbsolutePath();
        DurableFiles.createDirectories(absolute);
        Threads threads = new Threads(created.server());
        DirectoryLock lock = new DirectoryLock(absolute);
        Transport transport = null;
        try {
            transport = new Transport(created.server(), addresses, threads, SILENCE_MAX_MILLIS);
            RaftLoop loop = new RaftLoop(absolute, created, machine, transport, settings);
            Replica replica = new Replica(settings, lock, threads, transport, loop);
            transport.start(loop);
            threads.start("raft", replica::runRaftThread);
            return replica;
        } catch (Throwable e) {
            lock.close();
            if (transport != null) {
                transport.close();
            }
            throw e;
        }
    }

    /**
     * At any voter, replicates the command, and returns the result of {@link StateMachine#apply} at this replica. The
     * replica forwards the command to the leader, and waits for a leader within {@link Settings#requestTimeout}. The
     * command takes effect at most once. Commands that are in flight together may take effect in any order.
     *
     * <p>The future fails with {@code TRY_AGAIN} if the command has no effect, and otherwise with {@code UNKNOWN}.
     */
    public CompletableFuture<byte[]> submit(byte[] command) {
        return begin(command, loop.forwarding::submit);
    }

    /** At the leader, replicates the command, and returns the result of {@link StateMachine#apply}. */
    public CompletableFuture<byte[]> propose(byte[] command) {
        return begin(command, request -> {
            if (request.release()) {
                loop.requests.propose(request, request::fail);
            }
        });
    }

    /**
     * At any voter, returns the result of {@link StateMachine#query}. It reflects each acknowledged command. The replica
     * waits for a leader within {@link Settings#requestTimeout}.
     */
    public CompletableFuture<byte[]> read(byte[] question) {
        return begin(question, loop.requests::read);
    }

    /** Returns at once what this replica knows, without asking other replicas. */
    public Status status() {
        return loop.status(!threads.isStopping());
    }

    /**
     * At the leader, changes who votes. First start the new replicas with {@link Created#learner}. The future has no
     * timeout, because the new replicas must catch up. Removed replicas {@linkplain #stopped stop} by themselves. A
     * call with the voters of the running change waits for that change.
     */
    public CompletableFuture<Void> changeVoters(Set<Long> voters) {
        List<Long> wanted = List.copyOf(voters);
        if (wanted.isEmpty() || wanted.size() > 255 || wanted.contains(HardState.NOBODY)) {
            throw new IllegalArgumentException("The voters are " + voters + ". Name 1 to 255 ids, and count from 1.");
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        openChanges.add(done);
        done.whenComplete((_, _) -> openChanges.remove(done));
        if (threads.isStopping()) {
            failAtStop(done);
        } else if (!loop.raftThread.offer(() -> loop.voters.change(wanted, done), 0)) {
            done.completeExceptionally(RequestException.tryAgain("the replica is overloaded"));
        }
        return done;
    }

    private static void failAtStop(CompletableFuture<Void> change) {
        change.completeExceptionally(RequestException.unknown("the replica has stopped"));
    }

    private CompletableFuture<byte[]> begin(byte[] content, Consumer<Request> onRaftThread) {
        if (content.length > COMMAND_MAX_BYTES) {
            throw new IllegalArgumentException(
                    "The request has " + content.length + " bytes, but may have at most " + COMMAND_MAX_BYTES + ".");
        }
        int bytes = Request.memoryBytes(content);
        if (threads.isStopping() || loop.applyThread.isFull() || !room.tryAcquire(bytes)) {
            String why = threads.isStopping() ? "the replica has stopped" : "the replica is overloaded";
            return CompletableFuture.failedFuture(RequestException.tryAgain(why));
        }
        Request request = new Request(content.clone());
        openRequests.add(request);
        // A stopping Raft thread fails the open requests only once, and may have done so before this request was added.
        if (threads.isStopping()) {
            request.failAtStop();
        } else if (!loop.raftThread.offer(() -> onRaftThread.accept(request), bytes)) {
            request.fail(RequestException.tryAgain("the replica is overloaded"));
        }
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        request.result
                .orTimeout(settings.requestTimeout().toNanos(), NANOSECONDS)
                .whenComplete((value, e) -> {
                    openRequests.remove(request);
                    room.release(bytes);
                    if (e == null) {
                        answer.complete(value);
                    } else {
                        answer.completeExceptionally(e instanceof TimeoutException ? request.explainTimeout() : e);
                    }
                });
        return answer;
    }

    /**
     * Returns a future that completes when the replica has stopped: normally after {@link #close} or its removal from
     * the group, and exceptionally if its disk, its state machine or one of its threads has failed.
     */
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    /**
     * Stops the replica, and waits until its directory and its address are free. Do not call this in a callback. Right
     * after the callbacks of {@link #stopped}, each open request fails: with {@code TRY_AGAIN} if it has no effect, and
     * otherwise with {@code UNKNOWN}.
     */
    @Override
    public void close() {
        threads.stop();
        stopped.exceptionally(_ -> null).join();
    }

    private void runRaftThread() {
        try {
            threads.runOrStop(this::runUntilStopped);
        } finally {
            if (threads.failure() == null) {
                stopped.complete(null);
            } else {
                stopped.completeExceptionally(threads.failure());
            }
            // This comes last, because a callback may repeat its request until it sees that the replica has stopped.
            openRequests.forEach(Request::failAtStop);
            openChanges.forEach(Replica::failAtStop);
        }
    }

    private void runUntilStopped() throws IOException {
        try (lock;
                transport;
                loop) {
            Thread applyThread = threads.start("apply", this::runApplyThread);
            try {
                while (!threads.isStopping() && !loop.isRemoved()) {
                    loop.runBurst();
                }
            } finally {
                threads.stop();
                Threads.join(applyThread);
            }
        }
    }

    private void runApplyThread() throws IOException {
        while (!threads.isStopping()) {
            for (Task task : loop.applyThread.takeAll(50)) {
                task.run();
                Thread.interrupted(); // otherwise the next command could fail at this replica only
            }
        }
    }
}
