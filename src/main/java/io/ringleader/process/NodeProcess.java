package io.ringleader.process;

import io.ringleader.budget.ItemHeap;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.NodeConfig;
import io.ringleader.http.HttpPort;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopFailureHandler;
import io.ringleader.loop.Reason;
import io.ringleader.loop.SystemClock;
import io.ringleader.loop.ThreadLoop;
import io.ringleader.net.tcp.NetLimits;
import io.ringleader.net.tcp.SelectorLoop;
import io.ringleader.net.tcp.TcpNetwork;
import io.ringleader.node.Environment;
import io.ringleader.node.Node;
import io.ringleader.node.cluster.Healing;
import io.ringleader.node.status.NodeFacts;
import io.ringleader.storage.DataDirectory;
import io.ringleader.store.PartitionStore;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one node in this process, with real threads, sockets and files. */
public final class NodeProcess implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(NodeProcess.class);
    /** The value that a second reader of snapshots copies may take 1 / READER_SHARE of the heap. */
    private static final int READER_SHARE = 512;
    /**
     * Exit code if a loop fails because of a bug or a broken disk. Then the process ends at once, so that the node does
     * not acknowledge writes that are lost.
     */
    public static final int EXIT_LOOP_FAILED = 3;

    /** How long {@link #stop} waits for the disk. */
    private static final long CLOSE_MILLIS = 1_000;

    private final boolean isAlone;
    private final LoopFailureHandler onFailure;
    private final NodeConfig self;
    private final long stopMillis;
    private final DataDirectory directory;
    private final Node node;
    /** Null if the node has no HTTP port. */
    private HttpPort http;

    private final TcpNetwork clientNetwork;
    private final TcpNetwork peerNetwork;
    /** The loops that serve sockets, in the order in which they must be closed. */
    private final List<SelectorLoop> selectorLoops = new ArrayList<>();

    private final List<ThreadLoop> threadLoops = new ArrayList<>();
    private final Map<String, LongSupplier> loopDelays = new TreeMap<>();

    /**
     * Opens the data directory and creates the node. The node does nothing until {@link #start}.
     *
     * @param isAlone whether the node opens no port for peers
     * @param onFailure called if a loop fails because of a bug or a broken disk. It must stop the node
     * @throws IOException if the node cannot start; the message says why
     */
    static NodeProcess open(
            ClusterConfig written,
            NodeConfig self,
            boolean isAlone,
            LoopFailureHandler onFailure,
            Environment.Restart restart)
            throws IOException {
        Descriptors descriptors = descriptors(written);
        ClusterConfig config = ResourceFit.fit(written, self, descriptors);
        DataDirectory directory = DataDirectory.open(self.data(), config.name(), self.id(), new SecureRandom());
        try {
            return Healing.start(
                    config,
                    directory.disk(),
                    SystemClock.INSTANCE,
                    () -> new NodeProcess(config, self, descriptors, directory, isAlone, onFailure, restart));
        } catch (ItemHeap.TooSmall e) {
            throw new IOException(ResourceFit.describe(e, written, self), e);
        } catch (IOException e) {
            directory.close();
            throw e;
        }
    }

    private NodeProcess(
            ClusterConfig config,
            NodeConfig self,
            Descriptors descriptors,
            DataDirectory directory,
            boolean isAlone,
            LoopFailureHandler onFailure,
            Environment.Restart restart)
            throws IOException {
        this.isAlone = isAlone;
        this.onFailure = onFailure;
        this.self = self;
        this.directory = directory;
        stopMillis = config.timeouts().stopMillis();
        int loopThreads = threads(config).loops();
        SelectorLoop clientLoop = selectorLoop(loopThreads == 1 ? "node" : "client");
        SelectorLoop raftLoop = loopThreads == 1 ? clientLoop : selectorLoop("raft");
        Loop storeLoop = loopThreads < 3 ? raftLoop : threadLoop("store");
        Loop snapshotLoop = threadLoop("snapshot");
        Loop readLoop = threadLoop("read");
        Loop logLoop = threadLoop("log");
        long commandMillis = config.timeouts().commandTimeoutMillis();
        peerNetwork = new TcpNetwork(raftLoop, NetworkLimits.forPeers(config.limits(), commandMillis), new byte[0]);
        NetLimits forClients = NetworkLimits.forClients(
                config.limits(), commandMillis, descriptors.connectionsBeyondClients() + descriptors.forBackup(config));
        clientNetwork = new TcpNetwork(clientLoop, forClients, NetworkLimits.FULL, socketLoops(config));
        // These threads are daemons. Otherwise the process would not end if the node cannot start.
        ExecutorService snapshotReaders = Executors.newFixedThreadPool(
                snapshotReaders(config),
                Thread.ofPlatform().daemon().name("snapshot-reader").factory());
        Environment environment = new Environment(
                SystemClock.INSTANCE,
                new SecureRandom(),
                clientLoop,
                clientNetwork,
                raftLoop,
                isAlone ? new NoPeers() : peerNetwork,
                logLoop,
                storeLoop,
                snapshotLoop,
                readLoop,
                directory.disk(),
                directory.incarnation(),
                snapshotReaders::execute,
                this::facts,
                NodeProcess::exit,
                restart,
                Environment.UNOBSERVED);
        File data = directory.path().toFile();
        DiskSize.warning(data, DiskSize.roomBytes(data), config.limits()).ifPresent(log::warn);
        try {
            node = new Node(config, self.id(), environment);
        } catch (IOException e) {
            selectorLoops.forEach(SelectorLoop::close);
            throw e;
        } finally {
            snapshotReaders.shutdown();
        }
        facts(); // now, because later all descriptors may be in use
        try {
            listen(config, descriptors); // last, because clients wait from now on until the loops run
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private void listen(ClusterConfig config, Descriptors descriptors) throws IOException {
        if (self.http().isPresent()) {
            http = new HttpPort(
                    self.id(),
                    self.http().get(),
                    new HttpPort.Surroundings(
                            node::inspect,
                            node::watchRaft,
                            config::nodes,
                            config.limits(),
                            Version.number(),
                            Version.commit(),
                            clientNetwork::stats,
                            peerNetwork::stats,
                            loopDelays),
                    SystemClock.INSTANCE,
                    descriptors.forHttp(config.limits().maxConnections() + descriptors.forBackup(config)),
                    Executors.newCachedThreadPool(
                            Thread.ofPlatform().daemon().name("http").factory())::execute);
        }
        node.start();
    }

    static Descriptors descriptors(ClusterConfig config) {
        return Descriptors.of(
                Descriptors.maxOfProcess(),
                config.nodes().size() - 1,
                threads(config).socketLoops());
    }

    private static ThreadCounts threads(ClusterConfig config) {
        return ThreadCounts.of(config.limits(), Runtime.getRuntime().availableProcessors());
    }

    /**
     * Returns how many threads read snapshots when the node starts. They use half of the processors, because
     * otherwise several nodes on one machine would start more slowly. A single node has at least two readers if its heap
     * has ample room for the value that each reader copies.
     */
    private static int snapshotReaders(ClusterConfig config) {
        Runtime machine = Runtime.getRuntime();
        boolean hasRoom = Math.max(config.limits().itemMaxBytes(), 1 << 20) <= machine.maxMemory() / READER_SHARE;
        return Math.max(config.nodes().size() == 1 && hasRoom ? 2 : 1, machine.availableProcessors() / 2);
    }

    private SelectorLoop selectorLoop(String name) throws IOException {
        SelectorLoop loop = new SelectorLoop(name, onFailure);
        selectorLoops.add(loop);
        loopDelays.put(name, loop::longestDelayNanos);
        return loop;
    }

    private List<SelectorLoop> socketLoops(ClusterConfig config) throws IOException {
        List<SelectorLoop> loops = new ArrayList<>();
        while (loops.size() < threads(config).socketLoops()) {
            loops.add(selectorLoop("sockets-" + (loops.size() + 1)));
        }
        return loops;
    }

    private ThreadLoop threadLoop(String name) {
        ThreadLoop loop = new ThreadLoop(name, onFailure);
        threadLoops.add(loop);
        loopDelays.put(name, loop::longestDelayNanos);
        return loop;
    }

    public void start() {
        threadLoops.forEach(ThreadLoop::start);
        selectorLoops.forEach(SelectorLoop::start);
        log.info(
                "Node {} serves memcached clients at {}{}, data in {}",
                self.id(),
                isAlone ? clientAddresses() : self.client(),
                isAlone ? "" : " and peers at " + self.peer(),
                directory.path());
        self.httpToReach().ifPresent(address -> log.info("See the cluster at http://{}/", address));
    }

    private String clientAddresses() {
        return self.listening().socket().map(Object::toString).orElseGet(self.listening()::clientsText);
    }

    /** See {@link Node#restartHeapBytes}. */
    OptionalLong restartHeapBytes() {
        return node.restartHeapBytes();
    }

    /** See {@link Node#parents}. */
    List<PartitionStore> parents() {
        return node.parents();
    }

    /** See {@link Node#fileForRestart}. */
    ClusterConfig fileForRestart(ClusterConfig file) {
        return node.fileForRestart(file);
    }

    /** Replaces the users that may log in. Any thread may call this. */
    void setUsers(Map<String, String> passwords) {
        node.setUsers(passwords);
    }

    /** Passes the facts about the node to {@code onDone}, on a loop of the node. Any thread may call this. */
    public void inspect(Consumer<NodeFacts> onDone) {
        node.inspect(onDone);
    }

    /**
     * Ends the process. This needs a new thread, because {@code System.exit} waits until the loops have ended, and the
     * caller may be a loop.
     */
    private static void exit() {
        Thread.ofPlatform().name("exit").start(() -> System.exit(0));
    }

    private SortedMap<String, String> facts() {
        SortedMap<String, String> facts = ProcessFacts.read(clientNetwork.stats());
        facts.put("peer_writes", Long.toString(peerNetwork.stats().writes()));
        facts.put("log_syncs", Long.toString(node.logSyncs()));
        return facts;
    }

    /**
     * Transfers the leaderships of this node and answers its clients, for at most {@code timeouts.stop_millis}. Then
     * stops cleanly.
     */
    void stop() throws InterruptedException {
        CountDownLatch left = new CountDownLatch(1);
        node.leave(left::countDown);
        left.await(stopMillis, TimeUnit.MILLISECONDS);
        close(this::close, CLOSE_MILLIS);
    }

    /**
     * Closes the node on another thread, and waits for at most this time. Suppose an fsync hangs: then the log loop
     * does not end, and the process would never end either.
     */
    static void close(Closeable node, long maxMillis) throws InterruptedException {
        Thread closing = Thread.ofPlatform().daemon().name("close").start(() -> {
            try {
                node.close();
            } catch (IOException e) {
                log.warn("Not everything could be closed: {}", Reason.of(e));
            }
        });
        closing.join(maxMillis);
        if (closing.isAlive()) {
            log.warn(
                    "The disk has not answered for {} ms, so the node ends without it. Everything that the node has"
                            + " acknowledged is on the disk.",
                    maxMillis);
        }
    }

    /** Stops immediately. Nothing is lost, because everything that the node has acknowledged is on disk. */
    @Override
    public void close() throws IOException {
        if (http != null) {
            http.close();
        }
        selectorLoops.forEach(SelectorLoop::close);
        threadLoops.forEach(ThreadLoop::close);
        node.close();
        directory.close();
    }
}
