package io.ringleader.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The files of one node, below its data directory. Paths are relative, with {@code /} between names. {@link FileDisk}
 * uses the real file system. Tests and the simulator use disks that fail, and that lose, tear and reorder writes.
 *
 * <p>A disk promises only what POSIX promises. Written bytes survive a power loss once {@link DiskFile#sync} has
 * returned. The creation, renaming or deletion of a file survives once {@link #syncDirectory} of its directory has
 * returned.
 *
 * <p>If the process has no file descriptor left, {@link #list}, {@link #create} and {@link #open} fail with a
 * {@link NoDescriptorException}, and nothing has changed. {@link #syncDirectory} waits for a descriptor instead: the
 * caller has already created, renamed or deleted a file, and cannot undo this.
 */
public interface Disk {
    /** Ends the name of a file that is not complete or no longer needed. */
    String TEMPORARY_SUFFIX = ".tmp";

    /** Names in a directory, sorted; empty if there is no such directory. */
    List<String> list(String directory) throws IOException;

    boolean exists(String path) throws IOException;

    /**
     * What a file system says about a file.
     *
     * @param key the device and the inode
     * @param modified the time of the last write, in any unit
     */
    record Stamp(Object key, long bytes, long modified) {}

    /** Returns empty only if there is certainly no such file or directory. Needs no file descriptor. */
    Optional<Stamp> stamp(String path) throws IOException;

    /** Whether another program has deleted or replaced files that the node needs, see {@code WatchedDisk}. */
    default boolean isLost() {
        return false;
    }

    /** Looks now whether a file is gone that the next start needs, see {@code WatchedDisk}. */
    default boolean lacksFiles() {
        return false;
    }

    /** Returns how many replicas still need the files from before a repartition, see {@code WatchedDisk}. */
    default int stubCount() {
        return 0;
    }

    void createDirectories(String directory) throws IOException;

    /** Creates a new, empty file. Fails if it exists. */
    DiskFile create(String path) throws IOException;

    /** Opens an existing file to read and write. Fails if it does not exist. */
    DiskFile open(String path) throws IOException;

    /** Opens an existing file only to read. This also works if the file system is mounted read-only. */
    default DiskFile openToRead(String path) throws IOException {
        return open(path);
    }

    /** Renames atomically, replacing the target. */
    void rename(String from, String to) throws IOException;

    /**
     * Gives a file that never changes a second name. A disk without hard links copies the file. The content is durable
     * when this returns.
     */
    default void link(String existing, String second) throws IOException {
        try (DiskFile from = openToRead(existing);
                DiskFile to = create(second)) {
            ByteBuffer piece = ByteBuffer.allocate((int) Math.min(from.size(), 1 << 20));
            ByteBuffer again = ByteBuffer.allocate(piece.capacity());
            for (long at = 0; from.read(at, piece.clear()) > 0; at += piece.limit()) {
                from.read(at, again.clear());
                if (!piece.flip().equals(again.flip())) {
                    throw new IOException("Two reads of " + describe(existing) + " give different bytes.");
                }
                to.write(at, piece);
                to.sync();
            }
        }
    }

    /** Truncates the open file that has this path. */
    default void shorten(String path, DiskFile file, long bytes) throws IOException {
        file.truncate(bytes);
    }

    void delete(String path) throws IOException;

    /**
     * Deletes a file that may be large. The name of the file disappears at once, but its disk space may become free a
     * little later. A thread that is still reading the file may find that the file has become shorter.
     */
    default void discard(String path) throws IOException {
        delete(path);
    }

    /** Whether the file also has another name, for example in a backup of hard links. Then it must not be changed. */
    default boolean hasOtherNames(String path) throws IOException {
        return false;
    }

    void syncDirectory(String directory) throws IOException;

    /** Returns the free space that the disk reports. The real free space may be smaller. */
    long usableBytes();

    /**
     * Returns the number of the oldest write, sync or call about a directory that has not returned yet; 0 if there is none. Each
     * call has a number of its own, so the disk hangs if the result stays the same. Any thread may call this, and it
     * never waits for the disk.
     */
    default long oldestOpenCall() {
        return 0;
    }

    /** The full path of a file, for messages. */
    String describe(String path);
}
