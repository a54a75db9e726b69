package io.ringleader.node.peer;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.net.AddressBook;
import io.ringleader.net.Peers;
import io.ringleader.node.Environment;
import io.ringleader.node.Servers;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.node.replica.RaftHost;
import io.ringleader.node.replica.RaftTimes;
import io.ringleader.ring.Layout;
import io.ringleader.storage.CheckedText;
import io.ringleader.storage.DiskWork;
import io.ringleader.store.ByteWriter;
import io.ringleader.store.CommandBatch;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Knows to which nodes this node must connect, and the address of the newest process of each node. This class writes
 * the addresses to the file {@code nodes}, and sends them to the other nodes. The file also says how much memory each
 * node has, and which version of the protocol it speaks.
 *
 * <p>A node must connect to the members of the ring, and to every node that has a server in one of its groups. It must
 * also connect to the members in its configuration file, unless the file is older than the ring. Suppose the ring has
 * no node 1 any more, but node 1 still votes in a partition that has not moved yet. The other voters may need its vote
 * to elect a leader. So the other voters remember the address of node 1, even after a restart. Only the raft loop uses
 * this class, except where a method says otherwise.
 */
public final class PeerDirectory {
    private static final long LOOK_NANOS = 1_000_000_000L;
    private static final String FILE = "nodes";
    private static final Pattern LINE =
            Pattern.compile("^node (\\d{1,5}) incarnation (\\d{1,18}) at (\\S+)$", Pattern.MULTILINE);

    private static final Pattern MEMORY_LINE =
            Pattern.compile("^node (\\d{1,5}) has memory for (\\d{1,18}) bytes of items$", Pattern.MULTILINE);
    private static final Pattern VERSION_LINE =
            Pattern.compile("^node (\\d{1,5}) speaks version (\\d{1,3})$", Pattern.MULTILINE);
    /** The version that release 0.1.0 speaks. */
    private static final int OLDEST_VERSION = 6;
    /** Nodes that speak this version know runs. Nodes of release 0.1.0 do not. */
    private static final int RUNS_SINCE_VERSION = 7;
    /** Nodes that speak this version know the newest rules, see {@link CommandBatch#RULES}. */
    private static final int RULES_SINCE_VERSION = 8;
    /** Nodes that speak this version read a ring record with copysets. */
    private static final int COPYSETS_SINCE_VERSION = 8;
    /** If the memory of a node changes by more than 1 / MEMORY_SHARE, this node writes it to the file again. */
    private static final int MEMORY_SHARE = 8;

    private final ClusterConfig config;
    private final int self;
    private final Environment env;
    private final Supplier<RingRecord> ring;
    private final AddressBook book = new AddressBook();
    private volatile Map<Integer, HostPort> addresses = Map.of();
    private Peers peers;
    private Outbox outbox;
    private ClockDifferences clocks;
    /** Null until {@link #start}. */
    private RaftHost replicas;

    private volatile Set<Integer> needed = Set.of();
    /** By node: the newest version of the protocol that the node has spoken, according to the file or since then. */
    private final Map<Integer, Integer> versions = new TreeMap<>();

    private volatile boolean doAllKnowRuns;
    /** The other nodes that are known to read a ring with copysets. */
    private volatile Set<Integer> knowCopysets = Set.of();

    /** By node: how much memory it has for items, according to the file. */
    private final Map<Integer, Long> memory = new TreeMap<>();
    /** Whether the address book has changed since it was last written to the file. */
    private boolean isNews = true;
    /** The newest text for the file; null until this process first writes the file. */
    private volatile String text;

    /**
     * Reads the addresses that the node knew before it stopped. If the file is missing or damaged, the other nodes send
     * the addresses again.
     *
     * @param ring the newest ring that the node knows
     * @param hasCluster whether the node belonged to its cluster before this start
     */
    public PeerDirectory(ClusterConfig config, int self, Environment env, Supplier<RingRecord> ring, boolean hasCluster)
            throws IOException {
        this.config = config;
        this.self = self;
        this.env = env;
        this.ring = ring;
        String file =
                env.disk().exists(FILE) ? CheckedText.read(env.disk(), FILE).orElse("") : "";
        MEMORY_LINE
                .matcher(file)
                .results()
                .forEach(line -> memory.put(Integer.parseInt(line.group(1)), Long.parseLong(line.group(2))));
        VERSION_LINE
                .matcher(file)
                .results()
                .forEach(line -> versions.put(Integer.parseInt(line.group(1)), Integer.parseInt(line.group(2))));
        if (hasCluster && !env.disk().exists(FILE)) {
            // Release 0.1.0 wrote no such file. So this node has just been upgraded, and the other nodes perhaps not.
            ring.get().nodes().forEach(member -> versions.put(member.id(), OLDEST_VERSION));
            versions.remove(self);
        }
        Matcher lines = LINE.matcher(file);
        while (lines.find()) {
            InetSocketAddress address = HostPort.of(lines.group(3)).toDial();
            book.learn(
                    Integer.parseInt(lines.group(1)), new AddressBook.Entry(Long.parseLong(lines.group(2)), address));
        }
        // Each process of a node needs a higher incarnation than all earlier processes of the node. Usually the data
        // directory provides one. But if the disk was replaced once, this number may be too low. Then the node has
        // learned a higher incarnation from the other nodes, and has written it only into the file "nodes". So take an
        // incarnation above the one in the file.
        long known = book.incarnation(self);
        long next = env.incarnation() > known ? env.incarnation() : AddressBook.above(known, env.random());
        book.learn(self, new AddressBook.Entry(next, node().peer().toDial()));
    }

    private NodeConfig node() {
        return config.node(self).orElseThrow();
    }

    /** The incarnation of this process. */
    public long incarnation() {
        return book.incarnation(self);
    }

    /** Returns the address of the node's newest process, for messages. */
    String address(int node) {
        AddressBook.Entry newest = book.entries().get(node);
        return newest == null ? "an unknown address" : text(newest.address());
    }

    /** Returns the highest known incarnation of the node; 0 if none is known. */
    long incarnation(int node) {
        return book.incarnation(node);
    }

    /**
     * Creates the connections, but does not start them. Called once.
     *
     * @param clusterId returns the id of the cluster; 0 until this node belongs to one
     */
    public Peers connect(LongSupplier clusterId) {
        peers = new Peers(
                env.peerNetwork(),
                env.raftLoop(),
                env.clock(),
                env.random(),
                new Peers.Identity(
                        self,
                        config.name(),
                        node().peer().toDial(),
                        config.agreement(),
                        config.peerSecret(),
                        clusterId),
                node().listening().peer().toSocketAddress(),
                book,
                RaftTimes.peerLimits(config));
        return peers;
    }

    /**
     * Begins to call {@link #look} once a second. This method is called only once, before the connections are started.
     */
    public void start(Outbox toOthers, ClockDifferences ofMachine, RaftHost ofThisNode) {
        outbox = toOthers;
        clocks = ofMachine;
        replicas = ofThisNode;
        memory.forEach(replicas.shares::remember);
        tick();
    }

    /**
     * Returns whether all nodes of the cluster can read runs in their logs. If this node has never been connected to a
     * node, this method returns false, because that node may have an older release. Any thread may call this.
     */
    public boolean doAllKnowRuns() {
        return doAllKnowRuns;
    }

    /**
     * Returns the nodes that would have to read the next ring, and perhaps cannot, because their release is too old or
     * unknown. Any thread may call this.
     */
    public List<Integer> unableToRead(RingRecord next) {
        if (next.layout() == Layout.SPREAD) {
            return List.of();
        }
        Set<Integer> readers = new TreeSet<>(next.nodeIds());
        RingRecord now = ring.get();
        if (now.layout() == next.layout()) {
            // The members were checked when this layout came into force. Suppose this node has a new disk, and has
            // never seen a member that is dead: the operator must still be able to change the ring.
            now.nodeIds().forEach(readers::remove);
        } else {
            readers.addAll(needed);
        }
        readers.remove(self);
        readers.removeAll(knowCopysets);
        return List.copyOf(readers);
    }

    /**
     * Finds out what all nodes of the cluster can read in their logs. This node remembers the versions in a file. So if
     * it restarts while another node is down, its pipelines are as fast as before.
     */
    private void lookAtReleases() {
        for (int node : needed) {
            if (peers.version(node) > versions.getOrDefault(node, 0)) {
                versions.put(node, peers.version(node));
                isNews = true;
            }
        }
        int oldest = needed.stream()
                .mapToInt(node -> versions.getOrDefault(node, 0))
                .min()
                .orElse(RULES_SINCE_VERSION);
        doAllKnowRuns = oldest >= RUNS_SINCE_VERSION;
        knowCopysets = peers.nodes().stream()
                .filter(node -> lastVersion(node) >= COPYSETS_SINCE_VERSION)
                .collect(Collectors.toUnmodifiableSet());
        // If any node has seen an incarnation of a node, that node has been upgraded.
        clocks.setOlderNodes(needed.stream()
                .anyMatch(node -> versions.getOrDefault(node, 0) == OLDEST_VERSION && book.incarnation(node) == 0));
        replicas.useRules(oldest >= RULES_SINCE_VERSION ? CommandBatch.RULES : 0);
    }

    private int lastVersion(int node) {
        return peers.isConnected(node) ? peers.version(node) : versions.getOrDefault(node, 0);
    }

    /**
     * Remembers how much memory the other nodes have. Suppose node 3 has less memory than the others and is down while
     * they restart: partitions must not grow so much that node 3 has no room for them when it returns.
     */
    private void lookAtMemory() {
        replicas.shares.ofOthers().forEach((node, bytes) -> {
            long known = memory.getOrDefault(node, 0L);
            if (Math.abs(bytes - known) > known / MEMORY_SHARE) {
                memory.put(node, bytes);
                isNews = true;
            }
        });
    }

    /** Returns the address of the newest process of each node, as of the last second. Any thread may call this. */
    public Map<Integer, HostPort> addresses() {
        return addresses;
    }

    /** Whether the node speaks the newest version of the protocol. */
    boolean isUpgraded(int node) {
        return peers.version(node) >= RULES_SINCE_VERSION;
    }

    private void lookAtAddresses() {
        Map<Integer, HostPort> now = new TreeMap<>();
        book.entries().forEach((node, newest) -> now.put(node, hostPort(newest.address())));
        addresses = now;
    }

    private void tick() {
        look();
        lookAtReleases();
        lookAtMemory();
        lookAtAddresses();
        if (isNews) {
            isNews = false;
            save();
        }
        outbox.broadcast(this::describeMachine);
        // Run at the same moments as other timers of the loop, so that an idle loop wakes less often.
        long untilNextNanos = LOOK_NANOS - Math.floorMod(env.clock().monotonicNanos(), LOOK_NANOS);
        env.raftLoop().schedule(untilNextNanos, this::tick);
    }

    /**
     * Finds out to which nodes this node must connect now. If a node is not needed any more, the connection to it stays
     * open until that node closes it.
     */
    public void look() {
        if (replicas == null) {
            return; // start() calls this again
        }
        Set<Integer> now = new TreeSet<>();
        RingRecord newest = ring.get();
        for (RingRecord record : new RingRecord[] {config.ringRecord(), newest}) {
            for (RingRecord.Member member : record.nodes()) {
                isNews |= book.write(member.id(), member.peer().toDial());
                // A configuration file that is older than the ring may name a dead node that the operator has removed
                // since. This node would try to connect to the dead node until the next restart, and lookAtReleases()
                // would wait for it.
                if (record.version() >= newest.version()) {
                    now.add(member.id());
                }
            }
        }
        for (PartitionGroup group : replicas.groups()) {
            group.raft.configuration().servers().forEach(server -> now.add(Servers.nodeOf(server)));
        }
        now.remove(self);
        now.retainAll(book.entries().keySet());
        if (!now.equals(needed)) {
            needed = now;
            peers.setMembers(now);
        }
    }

    private void save() {
        StringBuilder lines = new StringBuilder("ringleader nodes, format 1\n");
        book.entries()
                .forEach((node, newest) -> lines.append(String.format(
                        // other locales may write Arabic digits, which LINE does not match
                        Locale.ROOT,
                        "node %d incarnation %d at %s\n",
                        node,
                        newest.incarnation(),
                        text(newest.address()))));
        memory.forEach((node, bytes) ->
                lines.append(String.format(Locale.ROOT, "node %d has memory for %d bytes of items\n", node, bytes)));
        versions.forEach((node, version) ->
                lines.append(String.format(Locale.ROOT, "node %d speaks version %d\n", node, version)));
        String next = lines.toString();
        // Write the file only if its text has changed. Suppose the configuration file and the ring name different
        // addresses of a node that has never been connected: look() then sets isNews every second.
        if (next.equals(text)) {
            return;
        }
        text = next;
        env.logLoop()
                .execute(() -> DiskWork.onceThereIsSpace(
                        env.logLoop(),
                        "New addresses of nodes cannot be kept",
                        () -> CheckedText.replace(env.disk(), FILE, text)));
    }

    /** Called when another node has sent the address and the incarnation of its own process, or of a third node. */
    void learn(int from, int about, AddressBook.Entry newest) {
        if (from == about) {
            peers.renumber(from, newest.incarnation());
        }
        peers.learn(about, newest);
    }

    /**
     * Called when the address book has learned of a newer process of another node. Also called with the id of this
     * node, when this process has taken a higher incarnation. Sends the address and the incarnation of the newer
     * process to the other nodes.
     */
    void onNewest(int node) {
        isNews = true;
        lookAtReleases();
        List.copyOf(peers.nodes())
                .forEach(other -> outbox.send(other, node, book.entries().get(node)));
    }

    /**
     * Called when this node has connected to another node. Sends that node the address book, and the facts about this
     * node: its clock, how much memory it has for items, and which partitions it leads.
     */
    void onPeerUp(int node) {
        lookAtReleases();
        book.entries().forEach((about, newest) -> outbox.send(node, about, newest));
        outbox.sendSmall(node, this::describeMachine);
        replicas.led().forEach(partition -> outbox.sendSmall(node, out -> PeerCodec.writeLeads(out, partition)));
    }

    /** Writes the time on this machine's clock, and how much memory this node has for items. */
    private void describeMachine(ByteWriter out) {
        PeerCodec.write(out, clocks.own());
        PeerCodec.write(out, replicas.shares.own());
    }

    /** Returns the address as it is written in a configuration file. */
    static String text(InetSocketAddress address) {
        return hostPort(address).toString();
    }

    private static HostPort hostPort(InetSocketAddress address) {
        return new HostPort(address.getHostString(), address.getPort());
    }
}
