package io.ringleader.backup;

import io.ringleader.loop.Clock;
import io.ringleader.net.peer.LogEnd;
import io.ringleader.node.persist.NodesFile;
import io.ringleader.node.persist.Parents;
import io.ringleader.node.persist.SnapshotKeeper;
import io.ringleader.node.persist.StoppedLog;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.ClockFile;
import io.ringleader.storage.NextFiles;
import io.ringleader.storage.NodeLoader;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.wal.LogPositions;
import io.ringleader.store.CaptureItems;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.SnapshotCapture;
import io.ringleader.store.Stub;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemRecord;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Reads the data directory of a stopped node. Changes nothing in it. This class is not thread-safe. */
public class StoppedNode implements Closeable {
    private static final int PIECE_BYTES = 256 << 10;

    /**
     * The last entry of a log. Of two logs, the log whose last entry has the higher term is more up to date. If the
     * terms are equal, it is the longer log (Raft §5.4.1). If only one of the two logs has all committed entries, it is
     * always this log that is more up to date.
     */
    public record End(long term, long index) implements Comparable<End> {
        @Override
        public int compareTo(End other) {
            return term == other.term ? Long.compare(index, other.index) : Long.compare(term, other.term);
        }
    }

    /** Receives {@link ItemRecord}s, several at a time. */
    public interface RecordTaker {
        void accept(byte[] records) throws IOException;
    }

    private final String cluster;
    private final Closeable lock;
    /** The number of partitions for the stores. A store needs it to choose cas ids that no other partition chooses. */
    private final int partitionsWithCas;

    private final Optional<ClockFile> clockFile;
    private final List<String> oldDirectories;

    private final NodeLoader.Seen seen;
    /** How far this node has seen the logs of the other nodes reach. */
    private final List<LogEnd> logEnds;

    private final SnapshotKeeper snapshots;
    private final List<TrashedReplica> trash;
    private final StoppedLog log;
    private final Parents parents;

    /**
     * @param path the place of the disk, for messages
     * @param lock is closed with this object
     * @param upToDamage whether a damaged log is read up to its first damage, instead of being refused
     * @throws IOException if the data cannot be read or trusted; the message says why
     */
    public StoppedNode(Path path, Disk disk, String cluster, Closeable lock, boolean upToDamage) throws IOException {
        this(
                path,
                disk,
                cluster,
                lock,
                inspect(path, disk, upToDamage),
                seen -> seen.cluster().partitions());
    }

    protected StoppedNode(
            Path path,
            Disk disk,
            String cluster,
            Closeable lock,
            NodeLoader.Seen seen,
            ToIntFunction<NodeLoader.Seen> partitionsWithCas)
            throws IOException {
        this.cluster = cluster;
        this.lock = lock;
        this.seen = seen;
        this.partitionsWithCas = partitionsWithCas.applyAsInt(seen);
        oldDirectories = new NextFiles(disk).oldDirectories();
        clockFile = ClockFile.read(disk);
        logEnds = NodesFile.read(disk).logEnds();
        snapshots = new SnapshotKeeper(seen.snapshots(), this.partitionsWithCas);
        trash = TrashedReplica.ofNode(path, disk);
        log = new StoppedLog(seen, path.toString());
        parents = new Parents(disk, List.of());
    }

    private static NodeLoader.Seen inspect(Path path, Disk disk, boolean upToDamage) throws IOException {
        if (new NextFiles(disk).isSwitching()) {
            throw new IOException(
                    path + " is in the middle of a repartition. Start its node once, which finishes the switch");
        }
        return Parents.inspect(disk, upToDamage);
    }

    /**
     * Whether both nodes may belong to the same cluster, according to their directories. Two clusters can have the same
     * name. Suppose all nodes are started with empty directories by mistake: then they create a second cluster with the
     * same name. So this method also compares the ids of the clusters. The id is 0 if the node has not joined a cluster
     * yet, or if its format has no id.
     */
    public boolean isLike(StoppedNode other) {
        long id = seen.cluster().clusterId();
        long otherId = other.seen.cluster().clusterId();
        return (id == otherId || id == 0 || otherId == 0)
                && cluster().equals(other.cluster())
                && partitions() == other.partitions()
                && getClass() == other.getClass();
    }

    public String cluster() {
        return cluster;
    }

    /** Number of partitions of the cluster. The node may have only some of them. */
    public int partitions() {
        return seen.cluster().partitions();
    }

    /**
     * Describes the damaged snapshots of the node, for users. The other methods ignore the replicas with these
     * snapshots.
     */
    public List<String> damage() {
        return seen.damaged().values().stream()
                .map(Throwable::getMessage)
                .distinct()
                .toList();
    }

    /**
     * If the newest records of the log are lost, describes the damage for users. Then {@link #end} is the end of the
     * remaining log.
     */
    public Optional<String> lostEnd() {
        return seen.lostEnd().map(Throwable::getMessage);
    }

    /**
     * Returns the last entry of the partition's log. If the node has no replica of the partition, returns the lowest
     * possible end.
     */
    public End end(int partition) {
        PersistentState group = seen.groups().get(partition);
        if (group == null) {
            return new End(0, 0);
        }
        if (group.entries().isEmpty()) {
            return new End(group.snapshot().term(), group.snapshot().index());
        }
        Entry last = group.entries().getLast();
        return new End(last.term(), last.index());
    }

    /**
     * Returns whether the replica may have continued alone after it was reverted. It is reverted and the only voter of
     * its configuration, so the terms of its entries say nothing about how new they are.
     */
    public boolean mayHaveForked(int partition, List<StoppedNode> nodes) {
        return isReverted(partition, nodes) && isOnlyReplica(partition);
    }

    /**
     * Returns whether these nodes have a majority of the partition's voters, as far as this node knows the voters. Then
     * they have all writes that were acknowledged. This node must have a replica of the partition.
     *
     * <p>A replica does not count if its snapshot is damaged, if the end of its log is lost, or if it is
     * {@linkplain #isReverted reverted}. It does not count either if it has no vote. Suppose node 3 was replaced by
     * node 4: then the replica on the old disk of node 3 has no vote any more.
     */
    public boolean isMajority(int partition, List<StoppedNode> nodes) {
        Set<Long> servers = nodes.stream()
                .filter(node -> node.lostEnd().isEmpty() && node.hasReplica(partition))
                .filter(node -> !node.isReverted(partition, nodes))
                .map(node -> node.serverOf(partition))
                .collect(Collectors.toSet());
        return isMajority(servers, voters(partition));
    }

    protected boolean isMajority(Set<Long> servers, Configuration voters) {
        return !voters.voters().isEmpty() && voters.isMajority(servers::contains);
    }

    /** Returns whether this node or one of the other nodes knows that the replica was reverted to an earlier state. */
    public boolean isReverted(int partition, List<StoppedNode> nodes) {
        return hasReplica(partition)
                && (seen.cluster().reverted().getOrDefault(partition, 0L) == serverOf(partition)
                        || nodes.stream()
                                .flatMap(other -> other.logEnds.stream())
                                .filter(logEnd -> logEnd.log() == seen.cluster().foundingServer())
                                .map(logEnd ->
                                        new LogPositions.Position(logEnd.segment(), logEnd.salt(), logEnd.offset()))
                                .anyMatch(position -> seen.log().positions().lacks(position)));
    }

    /**
     * Returns whether this node's log of the partition certainly lacks the entry. The log must be at least as up to
     * date as the entry.
     */
    public boolean lacks(int partition, End entry) {
        PersistentState group = seen.groups().get(partition);
        SnapshotPoint snapshot = group.snapshot();
        return entry.index() <= snapshot.index()
                ? entry.term() > snapshot.term()
                : group.entries().stream().noneMatch(own -> own.index() == entry.index() && own.term() == entry.term());
    }

    protected boolean hasReplica(int partition) {
        return seen.groups().containsKey(partition);
    }

    /** Returns the id of the replica. */
    protected long serverOf(int partition) {
        return seen.groups().get(partition).server();
    }

    private Configuration voters(int partition) {
        PersistentState group = seen.groups().get(partition);
        Configuration newest = group.configuration();
        for (Entry entry : group.entries()) {
            if (entry.type() == EntryType.CONFIGURATION) {
                newest = Configuration.decode(entry.bytes(), entry.offset(), entry.length());
            }
        }
        return newest;
    }

    /**
     * Whether the log of the partition contains this entry, or its snapshot ends with it. Then both logs are equal up
     * to this entry (Raft §5.3). The node must have a replica of the partition.
     */
    public boolean contains(int partition, End entry) {
        PersistentState group = seen.groups().get(partition);
        return entry.equals(new End(group.snapshot().term(), group.snapshot().index()))
                || group.entries().stream().anyMatch(each -> entry.equals(new End(each.term(), each.index())));
    }

    /**
     * Returns the entries at which a {@code flush_all} took effect, as far as the log still has them.
     * The node must have a replica of the partition.
     */
    public List<End> flushes(int partition) throws IOException {
        return replay(partition, Long.MAX_VALUE, StateReplay.TO_THE_END).flushes;
    }

    /** Returns the replicas in the trash of this node, the newest first. */
    public List<TrashedReplica> trash() {
        return trash;
    }

    /** See {@link NextFiles#oldDirectories}. */
    public List<String> oldDirectories() {
        return oldDirectories;
    }

    /** Returns the time of the partition at the end of its log. The node must have a replica of the partition. */
    public long lastMillis(int partition) throws IOException {
        List<Entry> entries = seen.groups().get(partition).entries();
        for (int i = entries.size() - 1; i >= 0; i--) {
            Entry entry = log.read(partition, entries.subList(i, i + 1)).get(0);
            boolean isBatch = entry.type() == EntryType.COMMANDS && entry.length() > 0;
            if (isBatch && CommandBatch.timeMillis(entry.bytes(), entry.offset()) > 0) {
                return CommandBatch.timeMillis(entry.bytes(), entry.offset());
            }
        }
        return load(partition, 0).stateTimeMillis();
    }

    /**
     * Returns the present time of the partition, by the notes of the node; 0 if no note holds for the end of its log.
     * After a reboot, the wall clock counts only if this is the only replica.
     *
     * @param store a state that this node has loaded
     */
    public long notedMillis(PartitionStore store, Clock clock) {
        int partition = store.partition();
        ClockFile.Times times = clockFile
                .map(file -> file.timesFor(
                        seen.cluster().clusterId(),
                        partitions(),
                        clock,
                        each -> each == partition && isOnlyReplica(partition)))
                .orElse(ClockFile.Times.NONE);
        List<End> ends = entriesSinceLastStamp(partition);
        LongStream ofEntries = times.notes().stream()
                .filter(note ->
                        note.partition() == partition && note.position().stampMillis() == store.stateTimeMillis())
                .filter(note -> ends.contains(
                        new End(note.position().term(), note.position().index())))
                .mapToLong(ClockFile.Note::aheadMillis);
        LongStream ofTerms = times.floors().stream()
                .filter(floor ->
                        floor.partition() == partition && ends.stream().anyMatch(end -> end.term() == floor.term()))
                .mapToLong(ClockFile.Floor::aheadMillis);
        return LongStream.concat(ofEntries, ofTerms)
                .map(aheadMillis -> Math.floorDiv(clock.monotonicNanos(), Clock.NANOS_PER_MILLI) + aheadMillis)
                .max()
                .orElse(0);
    }

    private boolean isOnlyReplica(int partition) {
        return voters(partition).servers().equals(List.of(serverOf(partition)));
    }

    /** Returns the last entry with a time stamp, or else the last entry of the snapshot, and all later entries. */
    private List<End> entriesSinceLastStamp(int partition) {
        PersistentState group = seen.groups().get(partition);
        List<End> ends = new ArrayList<>();
        for (Entry entry : group.entries().reversed()) {
            ends.add(new End(entry.term(), entry.index()));
            if (entry.type() == EntryType.COMMANDS) {
                return ends;
            }
        }
        ends.add(new End(group.snapshot().term(), group.snapshot().index()));
        return ends;
    }

    /**
     * Loads the snapshot of the partition and applies its log up to this index. The node must have a replica of the
     * partition.
     */
    public PartitionStore load(int partition, long lastIndex) throws IOException {
        return replay(partition, lastIndex, StateReplay.TO_THE_END).store;
    }

    /** Returns the state just before one of the {@link #flushes}. */
    public PartitionStore loadBeforeFlush(int partition, long index) throws IOException {
        return replay(partition, index, index).store;
    }

    private StateReplay replay(int partition, long lastIndex, long flushIndex) throws IOException {
        StateReplay replay = new StateReplay(snapshotOf(partition), flushIndex);
        log.replay(partition, lastIndex, replay::apply);
        return replay;
    }

    private PartitionStore snapshotOf(int partition) throws IOException {
        SnapshotPoint point = seen.groups().get(partition).snapshot();
        if (point.equals(SnapshotPoint.NONE)) {
            return new PartitionStore(partition, partitionsWithCas);
        }
        Optional<Stub> stub = SnapshotKeeper.stubAt(seen.snapshots(), partition, point);
        return stub.isPresent() ? parents.child(stub.get()) : snapshots.load(partition, point);
    }

    /**
     * Passes all items to the taker. Each item has as much time left as at the last time stamp of the store.
     *
     * @param wallMillis the current Unix time. Each record says when its item expires: at this time plus the time that
     *     the item has left
     */
    public void readItems(PartitionStore store, long wallMillis, RecordTaker taker) throws IOException {
        readItems(store, taker, store.stateTimeMillis() - wallMillis);
    }

    /** @param aheadMillis how far the time of the partition is ahead of the Unix time */
    public static void readItems(PartitionStore store, RecordTaker taker, long aheadMillis) throws IOException {
        SnapshotCapture capture = store.beginCapture();
        CaptureItems items = new CaptureItems(capture, 0);
        ByteWriter records = new ByteWriter();
        for (Item item = items.next(); item != null; item = items.next()) {
            ItemRecord.write(item, aheadMillis, records);
            if (records.length() >= PIECE_BYTES) {
                taker.accept(records.toByteArray());
                records.clear();
            }
        }
        taker.accept(records.toByteArray());
        capture.release();
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
