package io.ringleader.node.peer;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.loop.LoopRef;
import io.ringleader.mark.Marks;
import io.ringleader.net.peer.AddressBook;
import io.ringleader.net.peer.Feature;
import io.ringleader.net.peer.LogMark;
import io.ringleader.net.peer.Peers;
import io.ringleader.net.peer.ProcessIds;
import io.ringleader.node.Environment;
import io.ringleader.node.Servers;
import io.ringleader.node.apply.CacheMessage;
import io.ringleader.node.cluster.ClusterEntry;
import io.ringleader.node.cluster.SettingsInForce;
import io.ringleader.node.replica.Evictions;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.node.replica.RaftHost;
import io.ringleader.node.replica.RaftTimes;
import io.ringleader.node.routing.Router;
import io.ringleader.ring.Layout;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.DiskWork;
import io.ringleader.store.command.ByteWriter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows to which nodes this node must connect, and the address of the newest process of each node. This class writes
 * the addresses to the file {@code nodes}, and sends them to the other nodes. The file also says how much memory each
 * node has, how far its log has reached ({@link RevertGuard}), and what its configuration has said ({@link SettingsAgreement}).
 *
 * <p>A node must connect to the members of the ring, and to every node that has a server in one of its groups. It must
 * also connect to the members in its configuration file, unless the file is older than the ring. Suppose the ring has
 * no node 1 any more, but node 1 still votes in a partition that has not moved yet. The other voters may need its vote
 * to elect a leader. So the other voters remember the address of node 1, even after a restart. Only the raft loop uses
 * this class, except where a method says otherwise.
 */
public final class PeerDirectory {
    private static final Logger log = LoggerFactory.getLogger(PeerDirectory.class);
    private static final long LOOK_NANOS = 1_000_000_000L;
    private static final long LEADER_PATIENCE_NANOS = 5 * LOOK_NANOS;
    private static final String FILE = "nodes";
    private static final String NOT_AT_HOME = "the ring has not confirmed the configuration file\n";
    private static final String AS_COPY = "this node acts as a copy\n";
    private static final Pattern DIRECTORY_LINE =
            Pattern.compile("^this is directory (\\p{XDigit}{16})$", Pattern.MULTILINE);
    private static final Pattern LINE =
            Pattern.compile("^node (\\d{1,5}) incarnation (\\d{1,18}) at (\\S+)$", Pattern.MULTILINE);

    private static final Pattern MEMORY_LINE =
            Pattern.compile("^node (\\d{1,5}) has memory for (\\d{1,18}) bytes of items$", Pattern.MULTILINE);
    private static final Pattern LOG_LINE =
            Pattern.compile("^this incarnation writes log (\\p{XDigit}{16})$", Pattern.MULTILINE);

    /** The marks change with each write, so they alone cause a new file only this often. */
    private final int looksPerSave = Marks.size("seconds between files with marks", 1, 10);
    /** If the memory of a node changes by more than 1 / MEMORY_SHARE, this node writes it to the file again. */
    private static final int MEMORY_SHARE = 8;

    private final ClusterConfig config;
    private final int self;
    private final Environment env;
    private final ClusterEntry entry;
    private final ProcessIds ids;
    private final AddressBook book = new AddressBook();
    private volatile Map<Integer, HostPort> addresses = Map.of();
    private Peers peers;
    private Outbox outbox;
    private VersionAgreement versions;
    SizeRelay sizes;
    private final SettingsAgreement settings;
    private Evictions evictions;
    /** Null until {@link #start}. */
    private RaftHost replicas;

    private volatile Set<Integer> needed = Set.of();
    /** The needed nodes, and sometimes more, see {@link #isLeaderMissing}. */
    private Set<Integer> dialed = Set.of();
    /** The needed nodes that are not connected with a version that knows copysets. */
    private volatile List<Integer> lackCopysets = List.of();

    /** By node: how much memory it has for items, according to the file. */
    private final Map<Integer, Long> memory = new TreeMap<>();
    /** Whether the address book has changed since it was last written to the file. */
    private boolean isNews = true;
    /** The newest text for the file; null until this process first writes the file. */
    private volatile String text;
    /** Whether the snapshot loop is going to write {@link #text}. */
    private final AtomicBoolean isSaving = new AtomicBoolean();

    private long looks;
    /** Whether the configuration file has once matched the ring in force, while this node had its present address. */
    private boolean wasAtHome;

    /**
     * Reads the addresses that the node knew before it stopped. If the file is missing or damaged, the other nodes send
     * the addresses again.
     */
    public PeerDirectory(ClusterConfig config, int self, Environment env, ClusterEntry entry) throws IOException {
        this.config = config;
        this.self = self;
        this.env = env;
        this.entry = entry;
        String file =
                env.disk().exists(FILE) ? CheckedText.read(env.disk(), FILE).orElse("") : "";
        MEMORY_LINE
                .matcher(file)
                .results()
                .forEach(line -> memory.put(Integer.parseInt(line.group(1)), Long.parseLong(line.group(2))));
        readAddresses(file);
        ids = new ProcessIds(env.random().nextLong() | 1, readDirectoryId(file));
        settings = new SettingsAgreement(config, self, entry, file);
        // Each process of a node needs a higher incarnation than all earlier processes of the node. Usually the data
        // directory provides one. But if the disk was replaced once, this number may be too low. Then the node has
        // learned a higher incarnation from the other nodes, and has written it only into the file "nodes". So take an
        // incarnation above the one in the file.
        // The log gets another id when the node notices a revert. If the file names the former id, the node has ended
        // before it could record the new incarnation, and the directory counts numbers that were used before the
        // revert.
        boolean missesRevert =
                LOG_LINE.matcher(file).results().anyMatch(line -> !line.group(1).equals(logId()));
        long known = Math.max(book.incarnation(self), missesRevert ? env.incarnation() : 0);
        long next = env.incarnation() > known ? env.incarnation() : AddressBook.above(known, env.random());
        book.learn(self, new AddressBook.Entry(next, node().peer().toDial()));
    }

    /** A directory is named after its first log, so that a copy from before release 0.6.0 gets the id of its original. */
    private long readDirectoryId(String file) {
        Matcher line = DIRECTORY_LINE.matcher(file);
        return line.find() ? HexFormat.fromHexDigitsToLong(line.group(1)) : entry.logId();
    }

    private void readAddresses(String file) {
        wasAtHome = entry.isEntered()
                && !file.contains(NOT_AT_HOME)
                && LINE.matcher(file)
                        .results()
                        .anyMatch(line -> Integer.parseInt(line.group(1)) == self
                                && HostPort.of(line.group(3))
                                        .toDial()
                                        .equals(node().peer().toDial()));
        boolean isElsewhere = actsAsCopy();
        if (isElsewhere && LINE.matcher(file).results().count() > 1) {
            log.warn(
                    "The configuration file names none of the addresses of the other nodes that the data"
                            + " directory has. So this node acts as a copy, and connects only to the addresses in the file. {}"
                            + " If all nodes have moved, use \"ringleader apply\".",
                    config.ringConfig().moveAdvice(entry.ring()));
        }
        LINE.matcher(file).results().forEach(line -> {
            int node = Integer.parseInt(line.group(1));
            Optional<HostPort> address =
                    isElsewhere ? config.node(node).map(NodeConfig::peer) : Optional.of(HostPort.of(line.group(3)));
            address.ifPresent(
                    at -> book.learn(node, new AddressBook.Entry(Long.parseLong(line.group(2)), at.toDial())));
        });
        // The marks of other copies say nothing about the real nodes. Suppose a copy from a test cluster replaces a
        // dead node: the real nodes would conclude from these marks that their logs were reverted.
        if (isElsewhere || !file.contains(AS_COPY)) {
            LogMark.allIn(file).forEach(mark -> book.remember(mark, true));
        }
    }

    /**
     * Returns whether this node must forget the addresses in its data directory. Suppose an operator starts a copy of a
     * machine for a test, with a file that names only test machines: the copy must not connect to the real cluster.
     * But a node that leaves the ring keeps its old file, and must still connect to the machines that replace it.
     * A machine that moves to another subnet looks like a copy, so its file must say that it moves.
     */
    public boolean actsAsCopy() {
        if (config.ringConfig().isMoveFrom(entry.ring())) {
            return false;
        }
        RingRecord file = config.ringRecord();
        boolean isOnlyOld = wasAtHome && file.version() < entry.ring().version();
        return !isOnlyOld && file.isElsewhereThan(entry.ring(), self);
    }

    private String logId() {
        return HexFormat.of().toHexDigits(entry.logId());
    }

    private NodeConfig node() {
        return config.node(self).orElseThrow();
    }

    public SettingsAgreement settings() {
        return settings;
    }

    public long processId() {
        return ids.process();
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

    /** Creates the connections, but does not start them. Called once. */
    public Peers connect() {
        peers = new Peers(
                env.peerNetwork(),
                env.raftLoop(),
                env.clock(),
                env.random(),
                new Peers.Identity(
                        self,
                        config.name(),
                        node().peer().toDial(),
                        () -> config.agreement(entry.settings().version() > 0),
                        config.peerSecrets(),
                        ids,
                        entry::clusterId,
                        () -> entry.recovery().inForce(),
                        entry.version()),
                node().listening().peer().toSocketAddress(),
                book,
                RaftTimes.peerLimits(config));
        return peers;
    }

    /**
     * Begins to call {@link #look} once a second. This method is called only once, before the connections are started.
     */
    public void start(
            Outbox toOthers,
            RaftHost ofThisNode,
            Evictions ofLeaders,
            LoopRef<Router> router,
            Consumer<SettingsInForce> settingsChanged) {
        evictions = ofLeaders;
        outbox = toOthers;
        replicas = ofThisNode;
        versions = new VersionAgreement(self, entry, peers, outbox, replicas);
        sizes = new SizeRelay(peers, outbox, replicas);
        memory.forEach(replicas.shares()::remember);
        settings.start(
                new SettingsAgreement.Links(peers, outbox, router, replicas.replicas()::areInPlace, settingsChanged));
        tick();
    }

    /**
     * Returns the nodes that would have to read the next ring, and perhaps cannot, because their release is too old or
     * unknown. Any thread may call this.
     */
    public List<Integer> unableToRead(RingRecord next) {
        return next.layout() == Layout.SPREAD || entry.version().allKnow(Feature.COPYSETS) ? List.of() : lackCopysets;
    }

    private void lookAtVersions() {
        versions.look(needed);
        lackCopysets = needed.stream()
                .filter(node -> !Feature.COPYSETS.isIn(peers.version(node)))
                .toList();
        settings.look();
    }

    void onCache(int from, CacheMessage message) {
        if (message instanceof CacheMessage.Usage usage) {
            evictions.onUsage(usage);
            sizes.onReport(from, usage.partition(), out -> CacheCodec.write(out, usage));
        } else if (message instanceof CacheMessage.Uses uses) {
            evictions.onUsesElsewhere(uses);
        } else if (message instanceof CacheMessage.Prefixes file && settings.onPrefixes(from, file)) {
            save();
        }
    }

    void onVersions(int node, VersionAgreement.Report report) {
        versions.onReport(node, report);
        lookAtVersions();
    }

    /**
     * Remembers how much memory the other nodes have. Suppose node 3 has less memory than the others and is down while
     * they restart: partitions must not grow so much that node 3 has no room for them when it returns.
     */
    private void lookAtMemory() {
        replicas.shares().ofOthers().forEach((node, bytes) -> {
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

    private void lookAtAddresses() {
        Map<Integer, HostPort> now = new TreeMap<>();
        book.entries().forEach((node, newest) -> now.put(node, hostPort(newest.address())));
        addresses = now;
    }

    private void tick() {
        look();
        lookAtMemory();
        lookAtAddresses();
        if (++looks % looksPerSave == 0 || isNews) {
            save();
        }
        List.copyOf(peers.nodes()).forEach(outbox::sendMark);
        outbox.broadcast(this::describeMachine);
        settings.tick(incarnation());
        sizes.ask(needed);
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
        RingRecord newest = entry.ring();
        RingRecord file = config.ringRecord();
        if (!wasAtHome && entry.isEntered() && !file.isElsewhereThan(newest, self)) {
            wasAtHome = true;
            isNews = true;
        }
        for (RingRecord record : List.of(file, newest)) {
            boolean mayDial = record.equals(file) || !actsAsCopy();
            for (RingRecord.Member member : record.nodes()) {
                isNews |= mayDial && book.write(member.id(), member.peer().toDial());
                // A configuration file that is older than the ring may name a dead node that the operator has removed
                // since. This node would try to connect to the dead node until the next restart, and an upgrade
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
        needed = new TreeSet<>(now);
        if (isLeaderMissing()) {
            now.addAll(book.entries().keySet());
            now.remove(self);
        }
        if (!now.equals(dialed)) {
            dialed = now;
            peers.setMembers(now);
        }
        lookAtVersions();
    }

    /**
     * Returns whether a new replica waits for a leader that may not know this node. Suppose node 1 has left the ring
     * before node 4 has joined, and could not pass on its data: then node 4 must try every address that it knows.
     */
    private boolean isLeaderMissing() {
        long nowNanos = env.clock().monotonicNanos();
        for (PartitionGroup group : replicas.groups()) {
            if (group.raft.configuration().voters().isEmpty()
                    && group.raft.isElectionOverdue(LEADER_PATIENCE_NANOS, nowNanos)) {
                return true;
            }
        }
        return false;
    }

    /** Writes the file, if its text has changed. */
    public void save() {
        isNews = false;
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
        book.marks().forEach(mark -> lines.append(mark.line()));
        lines.append(entry.isEntered() ? "this incarnation writes log " + logId() + "\n" : "");
        lines.append(settings.lines()).append(wasAtHome ? "" : NOT_AT_HOME);
        lines.append(actsAsCopy() ? AS_COPY : "");
        lines.append("this is directory " + HexFormat.of().toHexDigits(ids.directory()) + "\n");
        String next = lines.toString();
        // Write the file only if its text has changed. Suppose the configuration file and the ring name different
        // addresses of a node that has never been connected: look() then sets isNews every second.
        if (next.equals(text)) {
            return;
        }
        text = next;
        if (!isSaving.getAndSet(true)) {
            env.snapshotLoop().execute(this::write);
        }
    }

    /** Runs on the snapshot loop, so that clients' writes do not wait for it. */
    private void write() {
        DiskWork.onceThereIsSpace(env.snapshotLoop(), "News about other nodes cannot be kept", () -> {
            String written = text;
            CheckedText.replace(env.disk(), FILE, written);
            isSaving.set(false);
            if (!written.equals(text) && !isSaving.getAndSet(true)) {
                env.snapshotLoop().execute(this::write);
            }
        });
    }

    /**
     * Remembers a mark of another node's log. A mark from a third node may be old, so this node keeps it only if it has
     * none, for example with a new disk. But it passes the mark on to the owner of the log. Suppose this node is new, and
     * the owner was put back to a snapshot and reaches no other node: otherwise this node would use its old data.
     */
    void onLogMark(int from, LogMark mark) {
        if (mark.node() == self) {
            return;
        }
        isNews |= book.remember(mark, mark.node() == from);
        if (mark.node() != from) {
            outbox.send(mark.node(), mark);
        }
    }

    /**
     * Takes a higher incarnation, because the data directory has gone back in time. So an earlier process may have had
     * the incarnation of this process, and partitions would take new batches for repetitions of old batches.
     */
    void renumber() {
        peers.goOnFrom(incarnation() + 1);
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
        List.copyOf(peers.nodes())
                .forEach(other -> outbox.send(other, node, book.entries().get(node)));
    }

    /**
     * Called when this node has connected to another node. Sends that node the address book, and the facts about this
     * node: its clock, how much memory it has for items, and which partitions it leads.
     */
    void onPeerUp(int node) {
        settings.onPeerUp(node, incarnation());
        versions.report(node);
        outbox.sendMark(node);
        lookAtVersions();
        book.entries().forEach((about, newest) -> outbox.send(node, about, newest));
        book.marks().forEach(mark -> outbox.send(node, mark));
        outbox.sendSmall(node, this::describeMachine);
        replicas.led().forEach(partition -> outbox.sendSmall(node, out -> PeerCodec.writeLeads(out, partition)));
    }

    /** Writes the time on this machine's clock, and how much memory this node has for items. */
    private void describeMachine(ByteWriter out) {
        PeerCodec.writeClocks(out, env.clock().wallMillis());
        PeerCodec.write(out, replicas.shares().own());
    }

    /** Returns the address as it is written in a configuration file. */
    static String text(InetSocketAddress address) {
        return hostPort(address).toString();
    }

    private static HostPort hostPort(InetSocketAddress address) {
        return new HostPort(address.getHostString(), address.getPort());
    }
}
