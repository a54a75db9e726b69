package io.ringleader.lab.sim;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.CommandOrder;
import io.ringleader.config.HeapLimits;
import io.ringleader.config.HostPort;
import io.ringleader.config.Limits;
import io.ringleader.config.Limits.Size;
import io.ringleader.config.Listening;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.ReadPolicy;
import io.ringleader.config.RingRecord;
import io.ringleader.config.Schema;
import io.ringleader.config.Settings;
import io.ringleader.ring.Layout;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * How a {@link SimCluster} is built. The default sizes are small, so that a run soon reaches every limit. Set the
 * options before you create the cluster.
 */
public final class ClusterOptions implements Cloneable {
    private static final int CLIENT_PORT = 11_000;
    private static final int PEER_PORT = 31_000;
    private static final int MACHINES_MAX = 20;

    public int nodes = 3;
    /** The number of spare machines. They belong to no ring until an operator adds them. */
    public int spares;

    /**
     * Whether the configuration gives all nodes the same host. Then the nodes count as nodes on one machine, and one
     * node leads all partitions, see {@link RingRecord#isOnOneMachine}.
     */
    public boolean oneMachine;

    public int partitions = 4;
    /** Repartitions will multiply the partitions by this number. */
    public int growth = 1;

    public boolean hasPartitionKeys;
    public int replicas = 3;
    public int virtualNodes = 32;
    public double loadFactor = 1.25;
    /** The layout of the first ring. */
    public Layout layout = Layout.SPREAD;
    /** The nodes are spread over this many zones; 0 if the configuration names no zones. */
    public int zones;
    /** The nodes with {@code leads = false}. */
    public List<Integer> reluctant = List.of();

    public Optional<String> peerSecret = Optional.empty();
    public Optional<String> previousPeerSecret = Optional.empty();
    /** With 2, the raft loop also does the work of the store loop. With 1, it also serves the clients. */
    public int loopThreads = 3;

    public long heartbeatMillis = 50;
    /** The shortest election timeout; the longest is twice this. */
    public long electionTimeoutMillis = 300;

    public long commandTimeoutMillis = 3_000;
    public long stopMillis = 3_000;
    public long trashMillis = Draws.DAY_MILLIS;
    public long memoryBytes = 64L << 20;
    /** How much heap the items may take, with their holes and old versions; 0 for no limit. */
    public long itemHeapBytes;
    /** The size of the heap if clients can fill it, so that a node with more replicas would end; otherwise 0. */
    public long smallHeapBytes;
    /** A node refuses a repartition after which its items would take more heap than this. */
    public long restartHeapBytes = Long.MAX_VALUE;

    /** What the partitions of a node may remember for proxies; 0 for the limit that follows from the other limits. */
    public long proxyStateMaxBytes;

    public long maxConnections = 1_000;
    public long itemMaxBytes = 16 << 10;
    public long batchMaxBytes = 32 << 10;
    /** The limits for uncommitted entries are multiples of this, or of {@link #batchMaxBytes} if it is larger. */
    public long entriesMinBytes = 64 << 10;

    public long frameMaxBytes = 128 << 10;
    public long connectionOutputMaxBytes = 256 << 10;
    /**
     * One message has at most this many bytes of log entries. A larger entry is sent alone. With a small limit, a
     * follower that is behind receives the missing entries in many messages.
     */
    public long maxAppendBytes = 64 << 10;

    public long maxInflightMessages = 64;
    public long snapshotLogBytes = 64 << 10;
    public long logMemoryBytes = 16 << 10;
    public long snapshotChunkBytes = 4 << 10;
    /** The longest delay before the log loop or the snapshot loop begins a task, as with a slow disk. */
    public long diskDelayNanos = 500_000;

    /** How long a disk needs for each byte, for example when it fills a segment of the log or reads the log back. */
    public long writeNanosPerByte;

    public long readNanosPerByte;

    /** The longest delay before the store loop begins a task, as with a busy processor. */
    public long storeDelayNanos = 50_000;
    /** How long a node needs to look up the address of another node, one after the other, before it connects. */
    public long lookUpMillis;
    /** The longest time that a node needs to load a received snapshot, as if the partition had much data. */
    public long loadMaxMillis;

    /** The settings of the file that have no field here. */
    public Settings settings = Settings.NONE;
    /** The users of the {@code auth_file}; empty if there is none. */
    public Map<String, String> passwords = Map.of();
    /**
     * Whether each start writes the file with the identity of the node, as a real start does. No node reads the file.
     */
    public boolean writesIdentity;

    /** Whether each {@link TextClient} first logs in as one of the users of {@link #passwords}. */
    public boolean logsIn;

    /** The option {@code --order} of all nodes and proxies. */
    public CommandOrder order = CommandOrder.CONNECTION;

    public ReadPolicy reads = ReadPolicy.INDEX;
    /** Whether operators may change {@link #reads} during the run. They never lower the margin for clocks. */
    public boolean changesReads;

    /** Items with these prefixes may be evicted. */
    public List<String> cachePrefixes = List.of();
    /** Items with these prefixes are never evicted. */
    public List<String> keptPrefixes = List.of();

    public boolean flushesOnlyCaches;

    /**
     * The ring in the configuration. If it is null, the configuration gets a new ring with {@link #nodes} and
     * {@link #replicas}.
     */
    private RingRecord ring;

    /** The limits of a real node, which replace the small limits above; null if there are none. */
    private Limits realLimits;

    private Limits realLimitsOfCache;

    /** Gives the nodes the timeouts and limits that a real node with this heap has if its file has only {@link #settings}. */
    public void useDefaults(long heapBytes) {
        ClusterConfig defaults = Draws.defaults();
        realLimits = new HeapLimits(Limits.of(settings), partitions, nodes - 1, false).fit(heapBytes);
        realLimitsOfCache = new HeapLimits(Limits.of(settings), partitions, nodes - 1, true).fit(heapBytes);
        itemMaxBytes = realLimits.itemMaxBytes();
        heartbeatMillis = defaults.timeouts().heartbeatMillis();
        electionTimeoutMillis = defaults.timeouts().electionTimeoutMinMillis();
        commandTimeoutMillis = defaults.timeouts().commandTimeoutMillis();
        stopMillis = defaults.timeouts().stopMillis();
    }

    /** Returns whether the cluster may use this mode at some time. */
    public boolean mayRead(ReadPolicy.Mode mode) {
        return changesReads || reads.mode() == mode;
    }

    /** Returns the command with which a client logs in; empty if clients need not log in. */
    public Optional<String> login() {
        return passwords.entrySet().stream()
                .filter(user -> logsIn)
                .map(user -> TextClient.set("login", 0, user.getKey() + " " + user.getValue()))
                .findFirst();
    }

    /**
     * Returns the longest time for which a healthy node may be busy with slow work: it loads received snapshots of all
     * partitions, and looks up the addresses of all other nodes.
     */
    public long slowWorkMillis() {
        return growth * partitions * loadMaxMillis + lookUpsMillis();
    }

    /** Returns how long two nodes may need for look-ups: an attempt that was in flight fails, and the next succeeds. */
    public long lookUpsMillis() {
        return 2 * lookUpMillis;
    }

    /** Applies the change to a copy of these options, and returns the configuration for the copy. */
    public ClusterConfig changed(Consumer<ClusterOptions> change) {
        return copy(change).config();
    }

    /** Applies the change to a copy of these options, and returns the copy. */
    public ClusterOptions copy(Consumer<ClusterOptions> change) {
        try {
            ClusterOptions copy = (ClusterOptions) clone();
            change.accept(copy);
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Puts this ring into a copy of these options, applies the change to the copy, and returns the configuration for
     * the copy.
     */
    ClusterConfig config(RingRecord of, Consumer<ClusterOptions> change) {
        return changed(options -> {
            options.ring = of;
            if (of.firstPartitions() > 0) {
                options.partitions = of.partitions();
                options.hasPartitionKeys = of.hasPartitionKeys();
                options.settings = settings.with(Schema.FIRST_PARTITIONS, (long) of.firstPartitions());
            }
            change.accept(options);
        });
    }

    /**
     * Returns the id and the addresses of a machine.
     *
     * @param replaced how many times the machine was replaced. Each replacement gives it new addresses
     */
    public RingRecord.Member member(int id, int replaced) {
        int port = id + MACHINES_MAX * replaced;
        String host = "127.0.0." + (oneMachine ? 1 : id);
        Optional<String> zone = zones == 0 ? Optional.empty() : Optional.of("zone" + id % zones);
        return new RingRecord.Member(
                id, new HostPort(host, CLIENT_PORT + port), new HostPort(host, PEER_PORT + port), zone);
    }

    /**
     * Returns a copy of the configuration file for one machine. The file may be out of date, but the copy always has
     * the right address of this machine.
     */
    static ClusterConfig on(RingRecord.Member machine, ClusterConfig file) {
        return file.node(machine.id())
                .map(node -> file.withNode(nodeConfig(machine, node.leads(), node.order())))
                .orElse(file);
    }

    private static NodeConfig nodeConfig(RingRecord.Member node, boolean leads, CommandOrder order) {
        Listening listening = new Listening(node.client(), node.peer(), Optional.empty());
        Path data = Path.of("/node" + node.id());
        return new NodeConfig(
                node.id(), node.client(), node.peer(), data, listening, Optional.empty(), node.zone(), leads, order);
    }

    private List<RingRecord.Member> members() {
        return ring != null
                ? ring.nodes()
                : IntStream.rangeClosed(1, nodes).mapToObj(id -> member(id, 0)).toList();
    }

    ClusterConfig config() {
        List<NodeConfig> all = members().stream()
                .map(node -> nodeConfig(node, !reluctant.contains(node.id()), order))
                .toList();
        Settings file = settings.with(Schema.NAME, "orchard")
                .with(Schema.PARTITIONS, (long) partitions)
                .with(Schema.REPLICAS, (long) (ring == null ? Math.min(nodes, replicas) : ring.replicas()))
                .with(Schema.ANY_PEERS, true)
                .with(Schema.RING_VERSION, ring == null ? 1 : ring.version())
                .with(Schema.VIRTUAL_NODES, (long) virtualNodes)
                .with(Schema.LOAD_FACTOR, loadFactor)
                .with(Schema.PLACEMENT, (ring == null ? layout : ring.layout()).word())
                .with(Schema.HEARTBEAT, heartbeatMillis)
                .with(Schema.ELECTION_MIN, electionTimeoutMillis)
                .with(Schema.ELECTION_MAX, 2 * electionTimeoutMillis)
                .with(Schema.COMMAND, commandTimeoutMillis)
                .with(Schema.STOP, stopMillis)
                .with(Schema.TRASH, trashMillis)
                .with(Schema.READS, reads.mode().word())
                .with(Schema.CLOCK_DRIFT, (long) reads.clockDriftMaxPercent())
                .with(Schema.CACHE_PREFIXES, cachePrefixes)
                .with(Schema.CACHE_KEEP, keptPrefixes)
                .with(Schema.FLUSH_ONLY_CACHES, flushesOnlyCaches);
        file = hasPartitionKeys ? file.with(Schema.PARTITION_KEYS, true) : file;
        file = peerSecret.isEmpty() ? file : file.with(Schema.PEER_SECRET, peerSecret.get());
        file = previousPeerSecret.isEmpty() ? file : file.with(Schema.PREVIOUS_SECRET, previousPeerSecret.get());
        file = passwords.isEmpty() ? file : file.with(Schema.AUTH_FILE, "/users");
        return new ClusterConfig(file, passwords, limits(), all, List.of());
    }

    /** {@link Limits} derives all other limits, as for a real node. */
    Limits limits() {
        if (realLimits != null) {
            return cachePrefixes.isEmpty() ? realLimits : realLimitsOfCache;
        }
        long entriesMaxBytes = Math.max(entriesMinBytes, batchMaxBytes);
        long walMaxBytes = partitions * (snapshotLogBytes + logMemoryBytes) + 4 * frameMaxBytes;
        Limits usual = Limits.usual(memoryBytes, itemMaxBytes, maxConnections);
        return (proxyStateMaxBytes == 0 ? usual : usual.with(Size.PROXY_STATE, proxyStateMaxBytes))
                .with(Schema.CLIENT_BUFFERS, 32 * batchMaxBytes)
                .with(Schema.UNCOMMITTED, 16 * entriesMaxBytes)
                .with(Schema.SNAPSHOT_LOG, snapshotLogBytes)
                .with(Schema.WAL_MAX, walMaxBytes)
                .with(Size.WAL_SEGMENT, Math.max(walMaxBytes / 16, 2 * frameMaxBytes))
                .with(Size.CONNECTION_OUTPUT, connectionOutputMaxBytes)
                .with(Size.BATCH, batchMaxBytes)
                .with(Size.APPEND, maxAppendBytes)
                .with(Size.INFLIGHT_BYTES, 4 * entriesMaxBytes)
                .with(Size.INFLIGHT_MESSAGES, maxInflightMessages)
                .with(Size.LOG_MEMORY, logMemoryBytes)
                .with(Size.SNAPSHOT_CHUNK, snapshotChunkBytes)
                .with(Size.FRAME, frameMaxBytes)
                .with(Size.PEER_BACKLOG, 8 * frameMaxBytes)
                .with(Size.ITEM_HEAP, itemHeapBytes);
    }
}
