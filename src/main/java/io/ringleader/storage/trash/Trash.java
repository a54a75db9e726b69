package io.ringleader.storage.trash;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.Reason;
import io.ringleader.loop.Ticker;
import io.ringleader.mark.Marks;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.DataDirectory;
import io.ringleader.storage.NextFiles;
import io.ringleader.storage.NodeLoader;
import io.ringleader.storage.disk.Directories;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.DiskFullException;
import io.ringleader.storage.disk.NoDescriptorException;
import io.ringleader.storage.snapshot.SnapshotFiles;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import io.ringleader.storage.snapshot.SnapshotWriter;
import io.ringleader.storage.trash.TrashFile.Cause;
import io.ringleader.storage.wal.StoredReplica;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what an accident may have removed: the state before a {@code flush_all}, and replicas that the node has deleted
 * or replaced. Just before the node gives up the files with such a state, it {@linkplain #keep keeps} a second name of
 * the snapshot and a copy of the entries behind it. So a flush costs nothing until the next snapshot of its partition.
 *
 * <p>The node never needs the trash, so no failure here stops the node. The trash deletes its oldest replicas when
 * their time is over, or when free space becomes short. A <i>cache</i> is a state with nothing but evictable items. It
 * replaces the previous cache of its partition, is deleted first, and never takes the room of another state.
 *
 * <p>Only the snapshot loop uses this class, except where a method says otherwise.
 */
public final class Trash {
    private static final Logger log = LoggerFactory.getLogger(Trash.class);

    private static final int ATTEMPTS = 4;
    private static final String PREFIX = DataDirectory.TRASH + "/";
    private static final long TIDY_MILLIS = 1_000;
    /** After a start, a replica stays at least this long if the trash is on, because the wall clock may be wrong. */
    private static final long AFTER_START_MILLIS = 3_600_000;

    private static final int REPLICAS_MAX = 10_000;
    /** The trash is at most this many times as large as the free space beyond the reserve. Other programs need room. */
    private static final int BYTES_PER_FREE_BYTE = 4;
    /** A copy checks the free space again after this many bytes. */
    private static final int PIECE_BYTES = 1 << 20;
    /** A file system such as XFS shows the room of a deleted file only later. The trash expects it within this time. */
    private static final long FREEING_NANOS = 5_000_000_000L;

    /**
     * Why the node gives up a state.
     *
     * @param flushes the indexes of the last flushes in the state, if the cause is a flush
     * @param isCache whether these flushes are known to have removed nothing but evictable items
     */
    public record Loss(Cause cause, List<Long> flushes, boolean isCache) {
        public static Loss of(Cause cause) {
            return new Loss(cause, List.of(), false);
        }
    }

    /**
     * @param keepMillis how long a replica stays; 0 if the trash is off
     * @param reserveBytes the trash leaves at least this much space free
     */
    public record Options(long keepMillis, long reserveBytes) {}

    /**
     * What the trash holds.
     *
     * @param flushed the number of states from before a {@code flush_all}
     * @param removed the number of removed or replaced replicas
     * @param stubs the number of replicas whose snapshot may be a stub, which needs the files from before a repartition
     */
    public record Summary(long bytes, long flushed, long removed, long stubs) {
        Summary plus(Kept kept, int sign) {
            boolean isFlush = kept.file().cause() == Cause.FLUSHED;
            return new Summary(
                    bytes + sign * kept.bytes(),
                    flushed + (isFlush ? sign : 0),
                    removed + (isFlush ? 0 : sign),
                    stubs + (kept.mayBeStub() ? sign : 0));
        }
    }

    /** @param untilMillis the value of {@link #passedMillis} at which the time of the replica is over */
    private record Kept(TrashFile file, long bytes, long untilMillis, boolean mayBeStub) {}

    private final Disk disk;
    private final Options options;
    private final Clock clock;
    private final Supplier<TrashFile.Owner> owner;
    private final Ticker tidying;
    /** From the oldest to the newest. Guarded by this object, because any thread may call {@link #makeRoom}. */
    private final ArrayDeque<Kept> replicas = new ArrayDeque<>();

    private volatile Summary summary = new Summary(0, 0, 0, 0);
    /** Counts the calls of {@link #tidy}, so that no jump of a clock empties the trash. */
    private long passedMillis;
    /** The time in the newest name. */
    private long newestMillis;

    private BooleanSupplier isAllEvictable = () -> false;

    /** The free space that the disk has last shown. */
    private long shownBytes;
    /** The room of deleted files that the disk does not show yet. It counts until {@link #expectedUntilNanos}. */
    private long expectedBytes;

    private long expectedUntilNanos;

    /**
     * Finds the replicas in the trash, and deletes incomplete ones. Called before the loops run.
     *
     * @param disk the data directory
     * @param loop the snapshot loop
     */
    public Trash(Disk disk, Options options, Loop loop, Clock clock, Supplier<TrashFile.Owner> owner) {
        this.disk = disk;
        this.options = options;
        this.clock = clock;
        this.owner = owner;
        tidying = new Ticker(loop, TIDY_MILLIS * Clock.NANOS_PER_MILLI, this::tidy);
        try {
            open();
        } catch (IOException e) {
            log.warn("The trash cannot be read: {}", Reason.of(e));
        }
        if (!replicas.isEmpty()) {
            loop.execute(tidying::start);
        }
    }

    private void open() throws IOException {
        Set<String> complete = new HashSet<>();
        for (String name :
                disk.list(DataDirectory.TRASH)) { // the names are sorted by time, and ".log" comes before ".snap"
            Optional<TrashFile> file = TrashFile.named(name);
            if (file.isPresent()) {
                newestMillis = file.get().millis();
                complete.add(file.get().snapshotName());
                long bytes = bytesOf(name) + bytesOf(file.get().snapshotName());
                add(new Kept(file.get(), bytes, leftMillis(file.get()), mayBeStub(file.get())));
            } else if (name.endsWith(Disk.TEMPORARY_SUFFIX) || (name.endsWith(".snap") && !complete.remove(name))) {
                disk.delete(PREFIX + name);
            }
        }
    }

    private boolean mayBeStub(TrashFile found) {
        try {
            return found.head(disk, PREFIX).snapshot().equals(NextFiles.FIRST);
        } catch (IOException unknown) {
            return true;
        }
    }

    private long leftMillis(TrashFile found) {
        long leftMillis = options.keepMillis() - (clock.wallMillis() - found.millis());
        return Math.min(options.keepMillis(), Math.max(AFTER_START_MILLIS, leftMillis));
    }

    private long bytesOf(String name) throws IOException {
        if (!disk.exists(PREFIX + name)) {
            return 0;
        }
        try (DiskFile file = disk.openToRead(PREFIX + name)) {
            return file.size();
        }
    }

    /** Sets the function that says whether every key may be evicted. Then a removed or replaced replica is a cache. */
    public void seeCachesIf(BooleanSupplier everyKeyIsEvictable) {
        isAllEvictable = everyKeyIsEvictable;
    }

    /** Any thread may call this. */
    public boolean isOn() {
        return options.keepMillis() > 0;
    }

    /** Any thread may call this. */
    public Summary summary() {
        return summary;
    }

    /** Returns the data directory as the log and the snapshots must use it: the trash never takes their space. */
    public Disk yieldingDisk() {
        return new YieldingDisk(disk, this);
    }

    // ---- keeping

    /**
     * Puts a replica into the trash, durably, if there is room. Tries again after an error, which may be transient.
     *
     * @param commitIndex see {@link TrashFile.Head}
     * @return false if no file can be opened now, so that the caller should try again later
     */
    public boolean keep(Loss loss, StoredReplica replica, long commitIndex) {
        // A flush may be hours old, and the prefixes may have changed since then.
        boolean isCache = loss.cause() == Cause.FLUSHED ? loss.isCache() : isAllEvictable.getAsBoolean();
        TrashFile file = nextFile(loss.cause(), replica, isCache);
        TrashFile.Head head = new TrashFile.Head(owner.get(), replica.snapshot(), commitIndex);
        for (int attempt = 1; file != null; attempt++) {
            try {
                if (file.isCache()) {
                    replaceCache(file, loss.flushes());
                }
                boolean mayBeStub = head.snapshot().equals(NextFiles.FIRST);
                add(new Kept(file, write(file, replica, head), passedMillis + options.keepMillis(), mayBeStub));
                Marks.reached("a replica is put into the trash");
                log.info(
                        "Partition {}: its earlier state is in {}",
                        file.partition(),
                        disk.describe(PREFIX + file.logName()));
                tidying.start();
                break;
            } catch (IOException e) {
                delete(file, false);
                if (e instanceof NoDescriptorException) {
                    return false;
                } else if (e instanceof DiskFullException && file.isCache()) {
                    log.info("Partition {}: the trash has no room for its evictable items", file.partition());
                    break;
                } else if (e instanceof DiskFullException || attempt == ATTEMPTS) {
                    log.warn(
                            "Partition {}: its earlier state is NOT kept in the trash. {}",
                            file.partition(),
                            Reason.of(e));
                    break;
                }
            }
        }
        return true;
    }

    /**
     * Returns null if the trash has this state already, because an earlier snapshot has failed. The names keep their
     * order even if the wall clock goes back.
     */
    private synchronized TrashFile nextFile(Cause cause, StoredReplica replica, boolean isCache) {
        boolean isKnown = replicas.stream()
                .map(Kept::file)
                .anyMatch(file -> file.partition() == replica.group()
                        && file.cause() == cause
                        && file.last().equals(replica.last()));
        newestMillis = Math.max(clock.wallMillis(), newestMillis + 1);
        return isKnown ? null : new TrashFile(newestMillis, replica.group(), cause, replica.last(), isCache);
    }

    /** Notes the flushes of a new cache, and deletes the previous cache of its partition with the same cause. */
    private void replaceCache(TrashFile next, List<Long> flushes) throws IOException {
        expect(next.isCache(), "only a cache replaces a cache");
        synchronized (this) {
            replicas.stream()
                    .filter(kept -> kept.file().isCache()
                            && kept.file().partition() == next.partition()
                            && kept.file().cause() == next.cause())
                    .toList()
                    .forEach(kept -> remove(kept, true));
        }
        if (!flushes.isEmpty()) {
            tidying.start();
            Directories.createDurably(disk, DataDirectory.TRASH);
            new CacheFlushes(disk, PREFIX, next.partition())
                    .add(next.millis(), next.last().term(), flushes);
        }
    }

    /** Returns the size of both files. */
    private long write(TrashFile file, StoredReplica replica, TrashFile.Head head) throws IOException {
        expect(file.last().index() >= replica.snapshot().index(), "a kept replica ends at or after its snapshot");
        requireRoom(file, 0);
        try (SnapshotWriter writer = file.create(disk, PREFIX, head)) {
            if (!replica.snapshot().equals(SnapshotPoint.NONE)) {
                SnapshotId snapshot = new SnapshotId(replica.group(), replica.snapshot());
                disk.link(SnapshotFiles.pathOf(NodeLoader.SNAPSHOT_DIRECTORY, snapshot), PREFIX + file.snapshotName());
            }
            long snapshotBytes = bytesOf(file.snapshotName());
            replica.entries().readAll(entry -> {
                long pieces = writer.payloadBytes() / PIECE_BYTES;
                expect(
                        entry.index() > replica.snapshot().index()
                                && entry.index() <= file.last().index(),
                        "the trash copies only the entries behind the snapshot");
                TrashFile.append(writer, entry);
                if (writer.payloadBytes() / PIECE_BYTES > pieces) {
                    requireRoom(file, snapshotBytes + writer.payloadBytes());
                }
            });
            writer.commit();
            return snapshotBytes + bytesOf(file.logName());
        }
    }

    private synchronized void requireRoom(TrashFile file, long newBytes) throws DiskFullException {
        if (!(file.isCache() ? checkRoom(newBytes) : shrink(newBytes))) {
            throw new DiskFullException("The disk has too little room.");
        }
    }

    private synchronized void add(Kept kept) {
        replicas.add(kept);
        summary = summary.plus(kept, 1);
    }

    // ---- deleting

    /** Returns whether the trash still has replicas. */
    private synchronized boolean tidy() {
        forgetDeleted();
        passedMillis += TIDY_MILLIS;
        while (!replicas.isEmpty() && replicas.getFirst().untilMillis() < passedMillis) {
            remove(replicas.getFirst(), true);
        }
        while (replicas.size() > REPLICAS_MAX) {
            remove(leastNeeded(), true);
        }
        shrink(0);
        if (replicas.isEmpty()) {
            deleteCacheFlushes();
        }
        audit(() -> summary.equals(recount()), "the summary of the trash equals a recount");
        expect(replicas.size() <= REPLICAS_MAX, "the trash has a limited number of replicas");
        return !replicas.isEmpty();
    }

    private Summary recount() {
        Summary sum = new Summary(0, 0, 0, 0);
        for (Kept kept : replicas) {
            sum = sum.plus(kept, 1);
        }
        return sum;
    }

    private void deleteCacheFlushes() {
        try {
            for (String name : disk.list(DataDirectory.TRASH)) {
                if (name.endsWith(CacheFlushes.SUFFIX)) {
                    disk.delete(PREFIX + name);
                }
            }
        } catch (IOException e) {
            log.debug("The lists of flushes stay in the trash: {}", Reason.of(e));
        }
    }

    /** Forgets the replicas whose files an operator has deleted. */
    private void forgetDeleted() {
        try {
            Set<String> names = new HashSet<>(disk.list(DataDirectory.TRASH));
            for (Kept kept : new ArrayDeque<>(replicas)) {
                if (!names.contains(kept.file().logName())) {
                    replicas.remove(kept);
                    summary = summary.plus(kept, -1);
                    delete(kept.file(), true);
                }
            }
        } catch (IOException e) {
            log.debug("The trash cannot be listed now: {}", Reason.of(e));
        }
    }

    /** Deletes replicas until the trash has room for a new replica of this size. Returns whether it has. */
    private boolean shrink(long newBytes) {
        while (!checkRoom(newBytes)) {
            if (!makeRoom()) {
                return false;
            }
        }
        return true;
    }

    private boolean checkRoom(long newBytes) {
        readFreeSpace();
        return (summary.bytes() + newBytes) / BYTES_PER_FREE_BYTE + options.reserveBytes() - expectedBytes
                <= shownBytes;
    }

    private void readFreeSpace() {
        long beforeBytes = shownBytes;
        shownBytes = disk.usableBytes();
        boolean isOverdue = clock.monotonicNanos() - expectedUntilNanos >= 0;
        expectedBytes = isOverdue ? 0 : Math.max(0, expectedBytes - Math.max(0, shownBytes - beforeBytes));
    }

    /** Deletes one replica. Returns false if the trash is empty. Any thread may call this. */
    synchronized boolean makeRoom() {
        if (replicas.isEmpty()) {
            return false;
        }
        Marks.reached("the disk needs the room of the trash");
        Kept kept = leastNeeded();
        log.info(
                "Deleting {} from the trash, because the disk needs the room",
                kept.file().logName());
        audit(
                () -> kept.file().isCache()
                        || replicas.stream().noneMatch(each -> each.file().isCache()),
                "caches leave the trash first");
        remove(kept, false);
        return true;
    }

    /** Returns the oldest cache, or the oldest replica if there is no cache. */
    private Kept leastNeeded() {
        return replicas.stream()
                .filter(kept -> kept.file().isCache())
                .findFirst()
                .orElse(replicas.getFirst());
    }

    private void remove(Kept kept, boolean gradually) {
        audit(() -> replicas.contains(kept), "the trash removes a replica once");
        readFreeSpace();
        // More deletions do not prolong the time, because the room of a file with a second name never appears.
        expectedUntilNanos = expectedBytes > 0 ? expectedUntilNanos : clock.monotonicNanos() + FREEING_NANOS;
        expectedBytes += kept.bytes();
        replicas.remove(kept);
        summary = summary.plus(kept, -1);
        delete(kept.file(), gradually);
        readFreeSpace();
    }

    /** @param gradually see {@link Disk#discard} */
    private void delete(TrashFile file, boolean gradually) {
        for (String path : new String[] {PREFIX + file.logName(), PREFIX + file.snapshotName()}) {
            try {
                if (disk.exists(path) && gradually) {
                    disk.discard(path);
                } else if (disk.exists(path)) {
                    disk.delete(path);
                }
            } catch (IOException e) {
                log.warn("{} cannot be deleted: {}", disk.describe(path), Reason.of(e));
            }
        }
    }
}
