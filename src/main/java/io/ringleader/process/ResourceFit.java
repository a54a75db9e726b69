package io.ringleader.process;

import io.ringleader.budget.ItemHeap;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HeapLimits;
import io.ringleader.config.Limits;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.config.Schema;
import io.ringleader.config.Setting;
import io.ringleader.config.Settings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the configured limits to what the heap and file descriptors of this process allow. Logs a warning if the node
 * can have fewer clients or items than configured. With higher limits, a node would accept more than it can hold, and
 * crash. The nodes with the other replicas would crash, too, because they store the same items.
 */
public final class ResourceFit {
    private static final Logger log = LoggerFactory.getLogger(ResourceFit.class);

    private ResourceFit() {}

    /**
     * Returns the configuration with its limits lowered to what the heap and the file descriptors of this process
     * allow.
     *
     * @throws IOException if the node cannot run with so little memory or so few descriptors; the message says what it
     *     needs
     */
    static ClusterConfig fit(ClusterConfig written, NodeConfig self, Descriptors descriptors) throws IOException {
        Limits limits = toDescriptors(written.limits(), descriptors);
        HeapLimits heap = HeapLimits.of(written.withLimits(limits), self.id());
        long heapBytes = Runtime.getRuntime().maxMemory();
        Sizing sizing = Sizing.ofThisProcess();
        HeapFit fit = new HeapFit(
                sizing.adapt(heap),
                heapBytes,
                written.limits(),
                sizing,
                HeapNote.read(self.data()).orElse(0));
        Machine machine = Machine.real();
        Limits inForce = fit.limits(machine);
        log.info(
                "Items may take {} MiB on this node, and {} clients may connect; the heap may grow to {} MiB.",
                inForce.memoryBytes() >> 20,
                inForce.maxConnections(),
                heapBytes >> 20);
        fit.warning(machine).ifPresent(log::warn);
        lowered(written.settings(), inForce, heapBytes).forEach(log::warn);
        return written.withLimits(inForce);
    }

    /** Returns what this process lacks to start again with the next ring and such items; empty if it lacks nothing. */
    static Optional<String> obstacle(
            ClusterConfig written, int node, RingRecord next, long itemBytes, Descriptors descriptors, long heapBytes) {
        if (descriptors.clientsMax(next.partitions()) < next.partitions()) {
            return Optional.of("it may open " + descriptors.max() + " files and sockets, but a backup of "
                    + next.partitions() + " partitions needs " + descriptors.needed(next.partitions())
                    + ". Raise the limit (ulimit -n, or LimitNOFILE of systemd)");
        }
        Limits limits = written.limits()
                .with(
                        Schema.MAX_CONNECTIONS,
                        descriptors.clientsMax(written.limits().maxConnections()));
        HeapLimits now = Sizing.ofThisProcess().adapt(HeapLimits.of(written.withLimits(limits), node));
        HeapLimits then = Sizing.ofThisProcess()
                .adapt(HeapLimits.of(written.following(next).withLimits(limits), node));
        Limits fit = then.fit(heapBytes);
        boolean fits = fit.memoryBytes() > 0
                && fit.itemMaxBytes() >= now.fit(heapBytes).itemMaxBytes()
                && itemBytes <= HeapLimits.itemHeapMaxBytes(fit, next.ring().replicaCount(node), then.peers());
        return fits
                ? Optional.empty()
                : Optional.of("its heap of " + (heapBytes >> 20) + " MiB is too small for its items in "
                        + next.partitions() + " partitions. " + adviceFor(then.heapMiBFor(itemBytes)));
    }

    private static String adviceFor(long heapMiB) {
        return Sizing.ofThisProcess().adviceFor(heapMiB, Machine.real());
    }

    /** Says which heap a node needs for its data. */
    public static String describe(ItemHeap.TooSmall failure, ClusterConfig written, NodeConfig self) {
        long presentMiB = Runtime.getRuntime().maxMemory() >> 20;
        long heapMiB = heapMiBForData(
                HeapLimits.of(written, self.id()),
                failure.neededBytes,
                HeapNote.read(self.data()).orElse(0),
                presentMiB);
        boolean isPureCache = written.nodes().size() == 1
                && written.get(Schema.CACHE_PREFIXES).contains("")
                && written.get(Schema.CACHE_KEEP).isEmpty();
        return "Its data does not fit into its heap of " + presentMiB + " MiB. Nothing is lost. " + adviceFor(heapMiB)
                + "."
                + (isPureCache ? " If you need none of the cached items, delete " + self.data() + " instead." : "");
    }

    /**
     * @param estimatedBytes follows from the size of the files. It is often too high, because the log has removed items, too
     * @param notedBytes see {@link HeapNote}. It must be out of date if the present heap has room for it
     */
    public static long heapMiBForData(HeapLimits limits, long estimatedBytes, long notedBytes, long presentMiB) {
        boolean isNoted = notedBytes > limits.fit(presentMiB << 20).itemHeapBytes();
        return limits.heapMiBFor(isNoted ? Math.min(notedBytes, estimatedBytes) : estimatedBytes);
    }

    /** Lowers the limit for clients to what the file descriptors allow. */
    private static Limits toDescriptors(Limits limits, Descriptors descriptors) throws IOException {
        long clientsMax = descriptors.clientsMax(limits.maxConnections());
        if (clientsMax < 1) {
            throw new IOException("This process may open " + descriptors.max()
                    + " files and sockets, and a node of this cluster needs " + descriptors.needed(1)
                    + ". Raise the limit (ulimit -n, or LimitNOFILE of systemd). With "
                    + descriptors.needed(limits.maxConnections())
                    + ", the node can serve as many clients as limits.max_connections allows.");
        }
        if (clientsMax < limits.maxConnections()) {
            log.warn(
                    "This node serves at most {} clients instead of {} (limits.max_connections), because this process may open"
                            + " only {} files and sockets. Raise that limit to {} (ulimit -n, or LimitNOFILE of systemd).",
                    clientsMax,
                    limits.maxConnections(),
                    descriptors.max(),
                    descriptors.needed(limits.maxConnections()));
        }
        return limits.with(Schema.MAX_CONNECTIONS, clientsMax);
    }

    /** Returns a warning for each other limit of the file that the node has lowered. Most heaps lower the defaults. */
    static List<String> lowered(Settings file, Limits inForce, long heapBytes) {
        List<Setting<?>> explained = List.of(Schema.MEMORY, Schema.ITEM_MAX, Schema.MAX_CONNECTIONS);
        return file.written().stream()
                .filter(setting -> !explained.contains(setting)
                        && file.get(setting) instanceof Long written
                        && setting.table().equals("limits")
                        && (Long) inForce.settings().get(setting) < written)
                .map(setting -> setting + " is " + inForce.settings().get(setting) + " on this node instead of "
                        + file.get(setting) + ", because a heap of " + (heapBytes >> 20) + " MiB has no room for more.")
                .toList();
    }
}
