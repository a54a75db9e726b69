package io.ringleader.lab.sim;

import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.OtherDeviceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A disk in memory that does what POSIX promises and nothing more. All random choices follow from one seed.
 *
 * <p>The fault model:
 * <ul>
 *   <li>{@link #powerLoss}: each sector of 512 bytes either keeps its durable content, or gets any content that was
 *       written to it since the last sync of its file. Each sector is drawn by itself. So writes are lost, reordered
 *       and torn, but a sector is never half-written. If the size of a file has changed since its last sync, the file
 *       has either its old or its new size.
 *   <li>A power loss can also undo the creation, renaming and deletion of names since the last sync of their directory.
 *       Either the first few of these changes survive, as in a journaling file system, or a random selection of them. A
 *       single rename survives completely or not at all.
 *   <li>{@link #killProcess}: open files are closed. All written bytes and names remain, durable or not.
 *   <li>{@link #losePowerAfter}: the power fails at the n-th change from now. Then every call fails until
 *       {@link #powerLoss} restores the power.
 *   <li>{@link #flipBit}, {@link #overwrite}, {@link #resize}, {@link #rot}, {@link #breakSector}, {@link #remove},
 *       {@link #wipe}: damage to durable data.
 *   <li>{@link #faults}: errors when files are used. They include failed reads, writes and syncs, a full device,
 *       missing file descriptors, flipped bits in a read, and a device that loses or misdirects writes. After a failed
 *       sync, the page cache treats the written bytes as durable, as on Linux. So the next sync succeeds without
 *       writing them: a read still returns the new bytes, but the durable bytes are any mixture of old and new.
 * </ul>
 *
 * <p>Not thread-safe, like everything in a simulation.
 */
public final class MemoryDisk implements Disk {
    public static final int SECTOR_BYTES = SectorFile.SECTOR_BYTES;

    /**
     * Thrown while the machine has no power. It is an Error, so that the code under test does not handle it like the
     * exception of a failed read or write.
     */
    public static final class PowerLost extends Error {
        private static final long serialVersionUID = 1L;

        PowerLost() {
            super("The power is gone.");
        }
    }

    private final Random random;
    private DirectoryTree tree;
    private final DiskFaults faults;
    /** Most file systems have hard links. */
    private final boolean hasLinks;

    /** See {@link #deleteBehindNode}. */
    final List<String> deleted = new ArrayList<>();

    /** The paths with this prefix are on another file system. */
    private String mounted = "";

    private long inodes;
    private long changes;
    private long directorySyncs;
    private long syncs;
    private long readBytes;
    private long writtenBytes;
    private long powerLostAt = Long.MAX_VALUE;
    private boolean powered = true;
    /** The number of restarts so far. A file that was opened before the last restart can no longer be used. */
    private int boots;
    /**
     * The incarnation of the last process that used this disk; 0 before the first process. This is a number that grows
     * with each start of the node, see {@code DataDirectory}. A real node keeps the number in its data directory.
     */
    long incarnation;

    private BooleanSupplier hangs = () -> false;
    private long hangingCall;

    public MemoryDisk(long seed) {
        this(seed, new DirectoryTree());
    }

    private MemoryDisk(long seed, DirectoryTree tree) {
        random = new Random(seed);
        faults = new DiskFaults(random, this::usedBytes);
        this.tree = tree;
        hasLinks = Math.floorMod(seed, 4) != 3;
    }

    // ---- faults

    /**
     * Reports an open call while the condition holds. A simulation has only one thread, so no call really waits: the
     * caller stalls the loops that use the disk.
     */
    public void hangWhile(BooleanSupplier condition) {
        hangingCall += hangs.getAsBoolean() ? 0 : 1;
        hangs = condition;
    }

    @Override
    public long oldestOpenCall() {
        return hangs.getAsBoolean() ? hangingCall : 0;
    }

    /** Makes the directory a file system of its own, which no rename and no hard link can leave. */
    public void mount(String directory) {
        mounted = directory + "/";
    }

    private boolean isOneDevice(String one, String other) {
        return one.startsWith(mounted) == other.startsWith(mounted);
    }

    /** Returns the planned faults. */
    public DiskFaults faults() {
        return faults;
    }

    /**
     * Cuts the power, unless it is already off, and restores it. Bytes that were not synced are kept or lost at random.
     */
    public void powerLoss() {
        tree.powerLoss(random);
        killProcess();
    }

    /** Ends the process. The operating system and its page cache live on. */
    public void killProcess() {
        // Cancels losses of writes that are only planned, or that reads do not show yet. A node can notice such a loss
        // only after a later sync of the same file. But after this restart, the node may never sync this file again.
        faults.lieNoMore();
        tree.files().values().forEach(SectorFile::loseNoWrites);
        boots++;
        powered = true;
        powerLostAt = Long.MAX_VALUE;
    }

    /**
     * Cuts the power in the middle of a later change (create, write, truncate, sync, rename, delete, ...). With a count
     * of 1, this is the next change.
     */
    public void losePowerAfter(long count) {
        powerLostAt = changes + count;
    }

    /** Returns the number of changes so far. */
    public long changes() {
        return changes;
    }

    /** Like {@link #changes}, without the syncs of directories, which leave all files as they are. */
    long changesOfFiles() {
        return changes - directorySyncs;
    }

    /** Returns how long all syncs, reads and writes so far would take at these speeds. */
    long workNanos(long syncNanos, long readNanosPerByte, long writeNanosPerByte) {
        return syncs * syncNanos + readBytes * readNanosPerByte + writtenBytes * writeNanosPerByte;
    }

    public void flipBit(String path, long offset, int bit) {
        byte[] one = {content(path, offset, 1)[0]};
        one[0] ^= (byte) (1 << bit);
        overwrite(path, offset, one);
    }

    /**
     * Flips one random bit in a random file that matches and has data. This can also be a bit that was synced long ago.
     *
     * @param sparingLastSync whether to leave out the bytes that the last sync of the file wrote. A node may take
     *     damage to these bytes for an unfinished write. So use this if the node must notice the damage
     * @return the damaged place; empty if no matching file had data
     */
    public Optional<Damage> rot(Predicate<String> paths, boolean sparingLastSync) {
        Optional<Damage> place = anySector(paths, sparingLastSync, Damage.Kind.BIT_ROT);
        place.ifPresent(rotten -> {
            long length = Math.min(SECTOR_BYTES, tree.file(rotten.path()).size() - rotten.offset());
            flipBit(rotten.path(), rotten.offset() + random.nextInt((int) length), random.nextInt(Byte.SIZE));
        });
        return place;
    }

    /**
     * Makes a random sector unreadable until it is written again. Chooses it from the sectors with data in matching
     * files.
     */
    public Optional<Damage> breakAnySector(Predicate<String> paths) {
        Optional<Damage> place = anySector(paths, false, Damage.Kind.UNREADABLE);
        place.ifPresent(broken -> breakSector(broken.path(), broken.offset()));
        return place;
    }

    private Optional<Damage> anySector(Predicate<String> paths, boolean sparingLastSync, Damage.Kind kind) {
        List<String> candidates = tree.files().keySet().stream()
                .filter(paths)
                .filter(path ->
                        !tree.file(path).sectorsWithData(sparingLastSync).isEmpty())
                .toList();
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        String path = candidates.get(random.nextInt(candidates.size()));
        List<Long> sectors = tree.file(path).sectorsWithData(sparingLastSync);
        return Optional.of(new Damage(path, sectors.get(random.nextInt(sectors.size())) * SECTOR_BYTES, kind));
    }

    /** Makes the sector of this byte unreadable until it is written again. */
    public void breakSector(String path, long offset) {
        contentOf(path).breakSector(offset / SECTOR_BYTES);
    }

    /** Changes durable bytes silently. */
    public void overwrite(String path, long offset, byte[] bytes) {
        contentOf(path).damage(offset, bytes);
    }

    /** Cuts the file, or extends it with zeros, durably. */
    public void resize(String path, long size) {
        contentOf(path).resize(size);
    }

    /** Removes the name, durably. */
    public void remove(String path) {
        contentOf(path);
        tree.forget(path);
    }

    /** Removes a file as a cleaner does. The file counts as damaged until a node has started without it. */
    public void deleteBehindNode(String path) {
        remove(path);
        deleted.add(path);
    }

    /** Removes everything, as on a new device. Open files can no longer be used. */
    public void wipe() {
        tree = new DirectoryTree();
        incarnation = 0;
        deleted.clear();
        killProcess();
    }

    /** Returns all damaged places, in order. A place that was written again or deleted no longer counts as damaged. */
    public List<Damage> damages() {
        List<Damage> damages = new ArrayList<>();
        tree.files()
                .forEach((path, content) -> content.damaged()
                        .forEach((sector, kind) -> damages.add(new Damage(path, sector * SECTOR_BYTES, kind))));
        deleted.forEach(path -> damages.add(new Damage(path, 0, Damage.Kind.DELETED)));
        return damages;
    }

    /**
     * Returns whether a fault that loses or misdirects a write is planned. Also returns true if this fault has already
     * happened, but reads still return the written bytes.
     */
    public boolean isAboutToLie() {
        return faults.isAboutToLie() || tree.files().values().stream().anyMatch(SectorFile::isAboutToLoseWrites);
    }

    // ---- queries

    public byte[] content(String path) {
        return content(path, 0, (int) contentOf(path).size());
    }

    public byte[] content(String path, long offset, int length) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        contentOf(path).get(offset, bytes);
        return bytes.array();
    }

    /** Returns the paths of all files, sorted. */
    public List<String> paths() {
        return List.copyOf(tree.files().keySet());
    }

    /** Returns the sum of the sizes of all files. */
    public long usedBytes() {
        return tree.usedBytes();
    }

    /** Returns a copy of the disk. In the copy, all files are durable, and no faults are planned. */
    public MemoryDisk copy(long seed) {
        MemoryDisk copy = new MemoryDisk(seed, tree.copy());
        copy.incarnation = incarnation;
        copy.deleted.addAll(deleted);
        return copy;
    }

    // ---- Disk

    @Override
    public List<String> list(String directory) throws IOException {
        requirePower();
        faults.beforeOpen(directory);
        return tree.list(directory);
    }

    @Override
    public boolean exists(String path) {
        requirePower();
        return tree.hasDirectory(path) || tree.file(path) != null;
    }

    @Override
    public Optional<Stamp> stamp(String path) throws IOException {
        requirePower();
        SectorFile content = tree.file(path);
        if (content == null) {
            return Optional.of(new Stamp(path, 0, 0)).filter(_ -> tree.hasDirectory(path));
        }
        content.inode = content.inode == 0 ? ++inodes : content.inode;
        return Optional.of(new Stamp(content.inode, content.size(), content.inode));
    }

    @Override
    public void createDirectories(String directory) {
        requirePower();
        if (!tree.hasDirectory(directory)) {
            createDirectories(DirectoryTree.parent(directory));
            tree.createDirectory(directory);
            change();
        }
    }

    @Override
    public DiskFile create(String path) throws IOException {
        requirePower();
        faults.beforeOpen(path);
        tree.requireDirectory(DirectoryTree.parent(path));
        if (tree.file(path) != null) {
            throw new FileAlreadyExistsException(path);
        }
        SectorFile content = new SectorFile();
        tree.create(path, content);
        change();
        return new Handle(content);
    }

    @Override
    public DiskFile open(String path) throws IOException {
        requirePower();
        faults.beforeOpen(path);
        return new Handle(tree.requireFile(path));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        requirePower();
        tree.requireFile(from);
        tree.requireDirectory(DirectoryTree.parent(to));
        if (!isOneDevice(from, to)) {
            throw new OtherDeviceException(from, to);
        }
        tree.rename(from, to);
        change();
    }

    /** Both names share the bytes, and so their damage. Planned faults still know the file by its first name. */
    @Override
    public void link(String existing, String second) throws IOException {
        if (!hasLinks || !isOneDevice(existing, second)) {
            Disk.super.link(existing, second);
            return;
        }
        requirePower();
        SectorFile content = tree.requireFile(existing);
        tree.requireDirectory(DirectoryTree.parent(second));
        if (tree.file(second) != null) {
            throw new FileAlreadyExistsException(second);
        }
        tree.create(second, content);
        content.path = existing;
        change();
    }

    @Override
    public void delete(String path) throws IOException {
        requirePower();
        tree.requireFile(path);
        tree.delete(path);
        change();
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        change();
        directorySyncs++;
        tree.requireDirectory(directory);
        faults.syncDirectory(directory);
        tree.sync(directory);
    }

    @Override
    public long usableBytes() {
        return faults.usableBytes();
    }

    @Override
    public String describe(String path) {
        return "memory:/" + path;
    }

    /** An open file. If the file was renamed after it was opened, the faults for its new name apply. */
    private final class Handle implements DiskFile {
        private final SectorFile content;
        private final int openedInBoot = boots;
        private boolean closed;

        Handle(SectorFile content) {
            this.content = content;
        }

        @Override
        public long size() throws IOException {
            requireOpen();
            return content.size();
        }

        @Override
        public int read(long position, ByteBuffer target) throws IOException {
            requireOpen();
            faults.beforeRead(new DiskFaults.Access(content.path, position, target.remaining()), content);
            int count = content.get(position, target);
            readBytes += count;
            faults.afterRead(content.path, position, target, count);
            return count;
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            requireOpen();
            long growthBytes = Math.max(0, position + source.remaining() - content.size());
            faults.beforeWrite(new DiskFaults.Access(content.path, position, source.remaining()), growthBytes);
            writtenBytes += source.remaining();
            content.put(position, source);
            change();
        }

        @Override
        public void truncate(long size) throws IOException {
            requireOpen();
            if (size < content.size()) {
                content.cut(size);
            }
            change();
        }

        @Override
        public void sync() throws IOException {
            requireOpen();
            change();
            syncs++;
            faults.sync(content.path, content, tree::file);
        }

        @Override
        public void close() {
            closed = true;
        }

        private void requireOpen() throws IOException {
            requirePower();
            if (closed || openedInBoot != boots) {
                throw new IOException("The file " + content.path + " was closed or opened before a crash.");
            }
        }
    }

    private SectorFile contentOf(String path) {
        SectorFile content = tree.file(path);
        if (content == null) {
            throw new IllegalArgumentException("There is no file " + path + "; there are " + paths() + ".");
        }
        return content;
    }

    // ---- power

    /**
     * Counts a change, and cuts the power if that is planned for this change. A sync calls this method before it makes
     * anything durable. So if the power fails at a sync, the sync has no effect.
     */
    private void change() {
        requirePower();
        changes++;
        if (changes >= powerLostAt) {
            powered = false;
            throw new PowerLost();
        }
    }

    private void requirePower() {
        if (!powered) {
            throw new PowerLost();
        }
    }
}
