package io.ringleader.cli.serve;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.http.HttpPort;
import io.ringleader.loop.LoopFailureHandler;
import io.ringleader.loop.Reason;
import io.ringleader.loop.SystemClock;
import io.ringleader.node.Environment;
import io.ringleader.node.repartition.NextCluster;
import io.ringleader.node.status.NodeFacts;
import io.ringleader.storage.disk.FileDisk;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Runs a {@link NodeProcess}, and replaces it at the end of a repartition. The process of the operating system stays, so a
 * repartition needs no supervisor. Any thread may use this class.
 */
public final class RestartingNode implements AutoCloseable {
    private final NodeConfig self;
    private final boolean isAlone;
    private final LoopFailureHandler onFailure;

    /** Is not read again, because a half-edited file would stop the node during the outage. */
    private ClusterConfig file;

    /** Null during a restart, so that the old items leave the heap before the new items are loaded. */
    private volatile NodeProcess running;

    private Optional<Map<String, String>> changedUsers = Optional.empty();
    private volatile boolean hasEnded;

    /** The node could not start with its new partitions. The message says why. */
    static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1;

        Failed(IOException cause) {
            super(Reason.of(cause), cause);
        }
    }

    /** See {@link NodeProcess#open}. */
    public RestartingNode(ClusterConfig file, NodeConfig self, boolean isAlone, LoopFailureHandler onFailure)
            throws IOException {
        this.file = file;
        this.self = self;
        this.isAlone = isAlone;
        this.onFailure = onFailure;
        running = open(() -> {});
    }

    private NodeProcess open(Runnable onLoaded) throws IOException {
        ClusterConfig config = NextCluster.configAtStart(file, new FileDisk(self.data()));
        Environment.Restart restart = new Environment.Restart() {
            @Override
            public void begin() {
                new Thread(RestartingNode.this::restart, "restart").start(); // a loop cannot wait for its own end
            }

            @Override
            public Optional<String> obstacle(RingRecord next, long itemHeapBytes) {
                return Resources.obstacle(
                        config,
                        self.id(),
                        next,
                        itemHeapBytes,
                        NodeProcess.descriptors(config),
                        Runtime.getRuntime().maxMemory());
            }
        };
        return NodeProcess.open(config, self, isAlone, onFailure, restart, onLoaded);
    }

    /** Keeps the HTTP port open during the load, because a supervisor that has seen this process serve now probes it. */
    private NodeProcess reopen() throws IOException {
        if (self.http().isEmpty()) {
            return open(() -> {});
        }
        try (HttpPort loading = HttpPort.whileLoading(
                self.http().get(),
                SystemClock.INSTANCE,
                task -> NodeProcess.daemon("http", task).start())) {
            return open(loading::close);
        }
    }

    synchronized void restart() {
        if (hasEnded) {
            return;
        }
        try {
            file = running.fileForRestart(file);
            closeRunning();
            System.gc(); // cheap now, because the heap has hardly any live objects
            running = reopen();
            changedUsers.ifPresent(running::setUsers);
            running.start();
        } catch (IOException e) {
            onFailure.onLoopFailure("restart", new Failed(e));
        } catch (RuntimeException | Error e) {
            onFailure.onLoopFailure("restart", e);
        }
    }

    private void closeRunning() throws IOException {
        NodeProcess old = running;
        running = null;
        if (old != null) {
            old.close();
        }
    }

    public void start() {
        running.start();
    }

    /** See {@link NodeProcess#inspect}. No result comes during a restart. */
    public void inspect(Consumer<NodeFacts> onDone) {
        Optional.ofNullable(running).ifPresent(node -> node.inspect(onDone));
    }

    OptionalLong restartHeapBytes() {
        return Optional.ofNullable(running).map(NodeProcess::restartHeapBytes).orElse(OptionalLong.empty());
    }

    synchronized void setUsers(Map<String, String> passwords) {
        changedUsers = Optional.of(passwords);
        Optional.ofNullable(running).ifPresent(node -> node.setUsers(passwords));
    }

    /** Called when the process ends. It does not wait for a restart, because the next start continues the switch. */
    void stop() throws InterruptedException {
        hasEnded = true;
        NodeProcess node = running;
        if (node != null) {
            node.stop();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        hasEnded = true;
        closeRunning();
    }
}
