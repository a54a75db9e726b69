package io.ringleader.process;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.loop.LoopFailureHandler;
import io.ringleader.loop.Reason;
import io.ringleader.node.Environment;
import io.ringleader.node.repartition.NextCluster;
import io.ringleader.node.status.NodeFacts;
import io.ringleader.storage.disk.FileDisk;
import io.ringleader.store.PartitionStore;
import java.io.IOException;
import java.util.List;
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

    /** Null during a restart, so that nothing but the {@link #parents} stays in the heap. */
    private volatile NodeProcess running;

    private List<PartitionStore> parents = List.of();

    private Optional<Map<String, String>> changedUsers = Optional.empty();
    private volatile boolean hasEnded;

    /** The node could not start with its new partitions. The message says why. */
    public static final class Failed extends RuntimeException {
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
        running = open();
    }

    private NodeProcess open() throws IOException {
        ClusterConfig config = NextCluster.configAtStart(file, new FileDisk(self.data()));
        Environment.Restart restart = new Environment.Restart() {
            @Override
            public void begin() {
                // A loop cannot wait for its own end.
                Thread.ofPlatform().name("restart").start(RestartingNode.this::restart);
            }

            @Override
            public List<PartitionStore> takeParents() {
                List<PartitionStore> taken = parents;
                parents = List.of();
                return taken;
            }

            @Override
            public Optional<String> obstacle(RingRecord next, long itemHeapBytes) {
                return ResourceFit.obstacle(
                        config,
                        self.id(),
                        next,
                        itemHeapBytes,
                        NodeProcess.descriptors(config),
                        Runtime.getRuntime().maxMemory());
            }
        };
        return NodeProcess.open(config, self, isAlone, onFailure, restart);
    }

    synchronized void restart() {
        if (hasEnded) {
            return;
        }
        try {
            file = running.fileForRestart(file);
            parents = closeRunning();
            running = open();
            changedUsers.ifPresent(running::setUsers);
            running.start();
        } catch (IOException e) {
            onFailure.onLoopFailure("restart", new Failed(e));
        } catch (RuntimeException | Error e) {
            onFailure.onLoopFailure("restart", e);
        }
    }

    /** Returns the {@link NodeProcess#parents}. */
    private List<PartitionStore> closeRunning() throws IOException {
        NodeProcess old = running;
        running = null;
        if (old == null) {
            return List.of();
        }
        old.close();
        return old.parents();
    }

    public void start() {
        running.start();
    }

    /** See {@link NodeProcess#inspect}. No result comes during a restart. */
    public void inspect(Consumer<NodeFacts> onDone) {
        Optional.ofNullable(running).ifPresent(node -> node.inspect(onDone));
    }

    public OptionalLong restartHeapBytes() {
        return Optional.ofNullable(running).map(NodeProcess::restartHeapBytes).orElse(OptionalLong.empty());
    }

    public synchronized void setUsers(Map<String, String> passwords) {
        changedUsers = Optional.of(passwords);
        Optional.ofNullable(running).ifPresent(node -> node.setUsers(passwords));
    }

    /** Called when the process ends. It does not wait for a restart, because the next start continues the switch. */
    public void stop() throws InterruptedException {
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
