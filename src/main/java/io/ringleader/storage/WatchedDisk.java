package io.ringleader.storage;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.FileGoneException;
import io.ringleader.storage.disk.ReadOnlyDisk;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of a running node, which notices when another program deletes or replaces {@link NeededFiles}.
 * Suppose a cleaner deletes {@code *.log}: writes and syncs of the open segment still succeed, but keep nothing.
 *
 * <p>The node writes a missing snapshot again from memory. If another file is gone, the disk is <i>lost</i> until the
 * process ends: it opens no file and deletes no file, and the log acknowledges nothing. A missing file never stops the
 * node, because its memory may have the last copy of the items. Any thread may use this class.
 */
public final class WatchedDisk implements Disk {
    private static final Logger log = LoggerFactory.getLogger(WatchedDisk.class);

    private interface Call<T> {
        T run() throws IOException;
    }

    private interface Change {
        void run() throws IOException;
    }

    private final Disk disk;
    private final NeededFiles needed;
    /** What the node has seen of the first lost file; null while the disk is not lost. */
    private final AtomicReference<String> lost = new AtomicReference<>();

    /** The device and inode of the data directory, and of the log's directory, which may have its own disk. */
    private final Map<String, Object> directoryKeys = new ConcurrentSkipListMap<>();

    /** The groups whose newest durable snapshot is a stub. */
    private final Set<Integer> stubs = new ConcurrentSkipListSet<>();
    /** By directory: the group whose new snapshot has a name that is not durable yet. */
    private final Map<String, Integer> renamed = new ConcurrentSkipListMap<>();
    /** The files with the parents of the {@link #stubs}. */
    private NeededFiles ofParents;

    private volatile boolean isWatching;

    public WatchedDisk(Disk disk) throws IOException {
        this.disk = disk;
        needed = new NeededFiles(disk);
    }

    /** Called before {@link #watch}. Until this group has another snapshot, the node also needs its files from before this ring. */
    public void watchStub(int group, long ringVersion) throws IOException {
        if (stubs.isEmpty()) {
            ofParents = new NeededFiles(new ReadOnlyDisk(disk, NextFiles.oldDirectory(ringVersion)));
        }
        stubs.add(group);
    }

    @Override
    public int stubCount() {
        return stubs.size();
    }

    /** Called after the node has loaded its data. The loader must get the original failures of the disk. */
    public void watch() {
        needed.onLoaded();
        for (String directory : List.of("", WriteAheadLog.DIRECTORY)) {
            keyOf(directory).ifPresent(key -> directoryKeys.put(directory, key));
        }
        isWatching = true;
    }

    /** Checks all needed files, and returns the snapshots that the node must write again. May wait for the disk. */
    public List<SnapshotId> check() {
        List<SnapshotId> snapshots = new ArrayList<>();
        for (String path : needed.findGone()) {
            NeededFiles.snapshotAt(path).ifPresentOrElse(snapshots::add, () -> lose(path));
        }
        if (!stubs.isEmpty() && !ofParents.findGone().isEmpty()) {
            stubs.forEach(group -> snapshots.add(new SnapshotId(group, NextFiles.FIRST)));
        }
        return isLost() ? List.of() : snapshots;
    }

    @Override
    public boolean lacksFiles() {
        return !check().isEmpty() || isLost();
    }

    private void checkSegment(String path) {
        if (isWatching && NeededFiles.isSegment(path) && needed.checkGone(path)) {
            lose(path);
        }
    }

    private void lose(String path) {
        if (!isLost() && lost.compareAndSet(null, finding(path))) {
            log.error(
                    "FILES OF THIS NODE ARE GONE. {} This node acknowledges"
                            + " no more writes. Its memory may have the last copy of the items: do not stop it before you"
                            + " have run \"ringleader backup\". See docs/disasters.md, \"Deleted files\".",
                    lost.get());
        }
    }

    /** Says why the file counts as gone. */
    private String finding(String path) {
        for (Map.Entry<String, Object> opened : directoryKeys.entrySet()) {
            if (keyOf(opened.getKey())
                    .filter(key -> !key.equals(opened.getValue()))
                    .isPresent()) {
                return describe(opened.getKey())
                        + " is no longer the directory that this node has opened. Perhaps a disk was mounted there.";
            }
        }
        return isAbsent(path)
                ? absence(isAbsent("") ? "" : path)
                : "Another program has shortened or replaced " + describe(path) + ".";
    }

    private String absence(String path) {
        return "Another program has deleted or moved " + describe(path) + ".";
    }

    private Optional<Object> keyOf(String directory) {
        try {
            return disk.stamp(directory).map(Stamp::key);
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    @Override
    public boolean isLost() {
        return lost.get() != null;
    }

    /** @param used the file or directory without which the call fails; null if the caller expects such a failure */
    private <T> T call(String used, Call<T> call) throws IOException {
        requireNotLost();
        try {
            return call.run();
        } catch (IOException failure) {
            if (isWatching) {
                check();
                requireNotLost();
                if (used != null && !used.startsWith(DataDirectory.TRASH) && isAbsent(used)) {
                    throw new FileGoneException(absence(used));
                }
            }
            throw failure;
        }
    }

    private void requireNotLost() throws FileGoneException {
        if (isLost()) {
            throw new FileGoneException(lost.get());
        }
    }

    private boolean isAbsent(String path) {
        try {
            return disk.stamp(path).isEmpty();
        } catch (IOException unknown) {
            return false;
        }
    }

    private void change(String used, Change change) throws IOException {
        call(used, () -> {
            change.run();
            return null;
        });
    }

    private void unlessGone(String used, Change change) throws IOException {
        try {
            change(used, change);
        } catch (FileGoneException gone) {
            log.debug("{} is left as it is. {}", describe(used), gone.getMessage());
        }
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return call(null, () -> disk.list(directory));
    }

    /**
     * A cleaner may remove a directory during this call. Java then misses the parent, or finds that an existing name is
     * no directory. Any other failure means a broken disk.
     */
    @Override
    public void createDirectories(String directory) throws IOException {
        try {
            change(null, () -> disk.createDirectories(directory));
        } catch (NoSuchFileException | FileAlreadyExistsException failure) {
            boolean isRemoved = failure instanceof NoSuchFileException || isAbsent(directory);
            throw isWatching && isRemoved ? new FileGoneException(absence(directory)) : failure;
        }
    }

    @Override
    public DiskFile create(String path) throws IOException {
        require(path.endsWith(TEMPORARY_SUFFIX), "a file has a temporary name until it is complete");
        return call(NeededFiles.directoryOf(path), () -> disk.create(path));
    }

    /** A reader of old entries expects that the log has deleted its segment meanwhile. */
    @Override
    public DiskFile open(String path) throws IOException {
        checkSegment(path); // otherwise an emptied segment would stop the node as damaged
        boolean mustExist =
                path.endsWith(TEMPORARY_SUFFIX) || NeededFiles.snapshotAt(path).isPresent();
        return call(mustExist ? path : null, () -> disk.open(path));
    }

    @Override
    public DiskFile openToRead(String path) throws IOException {
        return call(null, () -> disk.openToRead(path));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        change(from, () -> {
            require(!needed.followsSegment(from), "the log reuses only its oldest segment");
            NeededFiles.Known source = needed.remove(from);
            NeededFiles.Known target = needed.remove(to);
            require(target == null || !NeededFiles.isSegment(to), "no segment replaces another segment");
            try {
                disk.rename(from, to);
            } catch (IOException failure) {
                needed.restore(from, source);
                needed.restore(to, target);
                throw failure;
            }
            needed.addNew(to);
            NeededFiles.snapshotAt(to).ifPresent(id -> renamed.put(NeededFiles.directoryOf(to), id.group()));
        });
    }

    @Override
    public void link(String existing, String second) throws IOException {
        require(!NeededFiles.isSegment(existing), "only a file that never changes gets a second name");
        change(null, () -> disk.link(existing, second));
    }

    /** Checks the file first, because its new length would hide that another program has emptied it. */
    @Override
    public void shorten(String path, DiskFile file, long bytes) throws IOException {
        require(!needed.isNewest(path), "nothing shortens the newest segment");
        checkSegment(path);
        unlessGone(path, () -> {
            needed.remove(path);
            disk.shorten(path, file, bytes);
            needed.add(path);
        });
    }

    @Override
    public void delete(String path) throws IOException {
        needed.remove(path);
        NeededFiles.snapshotAt(path).ifPresent(id -> stubs.remove(id.group())); // the replica has ended
        unlessGone(path, () -> disk.delete(path));
    }

    @Override
    public void discard(String path) throws IOException {
        require(!needed.followsSegment(path), "the log deletes only its oldest segment");
        needed.remove(path);
        unlessGone(path, () -> disk.discard(path));
    }

    @Override
    public boolean hasOtherNames(String path) throws IOException {
        try {
            return call(path, () -> disk.hasOtherNames(path));
        } catch (FileGoneException gone) {
            return true; // the file may have been moved
        }
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        unlessGone(directory, () -> {
            Optional<Integer> group = Optional.ofNullable(renamed.remove(directory));
            disk.syncDirectory(directory);
            group.ifPresent(stubs::remove);
        });
    }

    @Override
    public boolean exists(String path) throws IOException {
        return disk.exists(path);
    }

    @Override
    public Optional<Stamp> stamp(String path) throws IOException {
        return disk.stamp(path);
    }

    @Override
    public long usableBytes() {
        return disk.usableBytes();
    }

    @Override
    public long oldestOpenCall() {
        return disk.oldestOpenCall();
    }

    @Override
    public String describe(String path) {
        return disk.describe(path);
    }
}
