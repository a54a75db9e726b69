package io.ringleader.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The real file system below one directory. May be shared by threads; each file it opens belongs to one thread at a
 * time.
 *
 * <p>Relies on POSIX: an atomic {@code rename}, and a directory that can be opened and fsynced. Never interrupt a
 * thread that uses a {@code FileDisk}: when an interrupted thread reads or writes a file, the JDK closes the file.
 */
public final class FileDisk implements Disk {
    private static final Logger log = LoggerFactory.getLogger(FileDisk.class);

    /**
     * The most bytes that are read or written in one call of the JDK. For each call, the JDK allocates a direct buffer
     * of the same size, and keeps it. So larger calls would occupy more memory.
     */
    private static final int MAX_SLICE_BYTES = 1 << 20;

    /**
     * A file system with less free space than this counts as full, because it needs some space for its own bookkeeping.
     */
    private static final long NO_SPACE_BYTES = 64 * 1024;

    /** Pause before the next attempt to get a file descriptor. */
    private static final long DESCRIPTOR_RETRY_MILLIS = 10;

    /** Opening this file fails only if there is no file descriptor. */
    private static final Path ANY_FILE = Path.of("/dev/null");

    private final Path root;
    private final OpenCalls calls = new OpenCalls();
    private final GradualDeletion deletion = new GradualDeletion(this::usableBytes, GradualDeletion::syncDirectory);
    /** The file system of the directory. It is looked up only once, because the look-up needs a file descriptor. */
    private volatile FileStore store;

    /** The device and inode of the directory since {@link #pin}; otherwise null. */
    private volatile Object pinned;

    /** The directory must exist. */
    public FileDisk(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    /**
     * From now on, refuses to change files if the path leads to another directory. Suppose a node has started on an
     * empty mount point, and the disk is mounted later: the node must not write its files over the real data.
     */
    public void pin() throws IOException {
        pinned = rootKey();
    }

    private Object rootKey() throws IOException {
        return Files.readAttributes(root, BasicFileAttributes.class).fileKey();
    }

    private Path resolveToChange(String path) throws IOException {
        if (pinned != null && !pinned.equals(rootKey())) {
            throw new DataDirectoryException(
                    root
                            + " is no longer the directory that this node has opened. Perhaps a disk was mounted there. Restart the node to use that directory.");
        }
        return resolve(path);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        List<String> names = new ArrayList<>();
        long call = calls.begin();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(resolve(directory))) {
            for (Path entry : entries) {
                names.add(entry.getFileName().toString());
            }
        } catch (NoSuchFileException | NotDirectoryException none) {
            return List.of();
        } catch (DirectoryIteratorException failure) {
            throw failed(directory, "listed", failure.getCause());
        } catch (IOException failure) {
            throw failed(directory, "listed", notOpened(failure, directory));
        } finally {
            calls.end(call);
        }
        names.sort(null);
        return names;
    }

    @Override
    public boolean exists(String path) {
        return Files.exists(resolve(path));
    }

    @Override
    public Optional<Stamp> stamp(String path) throws IOException {
        try {
            BasicFileAttributes file = Files.readAttributes(resolve(path), BasicFileAttributes.class);
            Object key = Objects.requireNonNullElse(file.fileKey(), path);
            return Optional.of(
                    new Stamp(key, file.size(), file.lastModifiedTime().to(TimeUnit.NANOSECONDS)));
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        } catch (IOException failure) {
            throw failed(path, "examined", failure);
        }
    }

    @Override
    public void createDirectories(String directory) throws IOException {
        try {
            Files.createDirectories(resolveToChange(directory), PrivateFiles.DIRECTORY);
        } catch (IOException failure) {
            throw failed(directory, "created", translated(failure, directory, 0));
        }
    }

    @Override
    public DiskFile create(String path) throws IOException {
        long call = calls.begin();
        try {
            return new File(
                    path,
                    FileChannel.open(
                            resolveToChange(path),
                            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
                            PrivateFiles.FILE),
                    0,
                    true);
        } catch (IOException failure) {
            throw failed(path, "created", notOpened(translated(failure, path, 0), path));
        } finally {
            calls.end(call);
        }
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return open(path, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override
    public DiskFile openToRead(String path) throws IOException {
        return open(path, Set.of(StandardOpenOption.READ));
    }

    private DiskFile open(String path, Set<StandardOpenOption> options) throws IOException {
        try {
            Path file = options.contains(StandardOpenOption.WRITE) ? resolveToChange(path) : resolve(path);
            FileChannel channel = FileChannel.open(file, options);
            return new File(path, channel, channel.size(), false);
        } catch (IOException failure) {
            throw failed(path, "opened", notOpened(failure, path));
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        long call = calls.begin();
        try {
            Files.move(
                    resolve(from),
                    resolveToChange(to),
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (AtomicMoveNotSupportedException otherDevice) {
            throw new OtherDeviceException(describe(from), describe(to));
        } catch (IOException failure) {
            throw failed(from, "renamed to " + describe(to), translated(failure, to, 0));
        } finally {
            calls.end(call);
        }
    }

    @Override
    public void link(String existing, String second) throws IOException {
        try {
            Files.createLink(resolveToChange(second), resolve(existing));
        } catch (FileSystemException | UnsupportedOperationException noHardLink) {
            Disk.super.link(existing, second);
        }
    }

    @Override
    public void delete(String path) throws IOException {
        long call = calls.begin();
        try {
            Files.delete(resolveToChange(path));
        } catch (IOException failure) {
            throw failed(path, "deleted", failure);
        } finally {
            calls.end(call);
        }
    }

    @Override
    public void discard(String path) throws IOException {
        try {
            deletion.delete(resolveToChange(path));
        } catch (IOException failure) {
            throw failed(path, "deleted", failure);
        }
    }

    @Override
    public boolean hasOtherNames(String path) throws IOException {
        return GradualDeletion.hasOtherNames(resolve(path));
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        try (FileChannel channel = openWithRetries(directory)) {
            long call = calls.begin();
            try {
                channel.force(true);
            } finally {
                calls.end(call);
            }
        } catch (IOException failure) {
            throw failed(directory, "synced", failure);
        }
    }

    private FileChannel openWithRetries(String directory) throws IOException {
        boolean logged = false;
        while (true) {
            try {
                return FileChannel.open(resolve(directory), StandardOpenOption.READ);
            } catch (IOException failure) {
                if (!(notOpened(failure, directory) instanceof NoDescriptorException lack)) {
                    throw failure;
                }
                if (!logged) {
                    log.warn("{} Waiting for a file descriptor.", lack.getMessage());
                    logged = true;
                }
                LockSupport.parkNanos(DESCRIPTOR_RETRY_MILLIS * 1_000_000);
            }
        }
    }

    @Override
    public long oldestOpenCall() {
        return calls.oldest();
    }

    @Override
    public String describe(String path) {
        return resolve(path).toString();
    }

    private Path resolve(String path) {
        Path resolved = root.resolve(path).normalize();
        if (!resolved.startsWith(root)) {
            throw new IllegalArgumentException("The path " + path + " leaves the data directory " + root + ".");
        }
        return resolved;
    }

    /** A {@link DiskFullException} already names its path. Without a file descriptor, Java may also be unable to load a class. */
    private IOException failed(String path, String step, IOException failure) {
        return failure instanceof DiskFullException ? failure : FileFailure.of(resolve(path), step, failure);
    }

    /**
     * Returns a {@link DiskFullException} if the device is full, and otherwise the given failure. Java has no error
     * code for a full device, so this method reads the message of the operating system. The script
     * {@code bin/ringleader} makes sure that this message is in English. Without the script, it may be in any language,
     * so after a failed write, this method also looks at the free space.
     *
     * @param wantedBytes the size of the failed write in bytes; 0 if another operation has failed
     */
    private IOException translated(IOException failure, String path, long wantedBytes) {
        String reason = failure instanceof FileSystemException detailed
                ? Objects.requireNonNullElse(detailed.getReason(), "")
                : Objects.requireNonNullElse(failure.getMessage(), "");
        boolean saysFull = reason.contains("No space left on device") || reason.contains("quota exceeded");
        if (saysFull || (wantedBytes > 0 && usableBytes() < Math.max(wantedBytes, NO_SPACE_BYTES))) {
            return new DiskFullException(
                    "There is no room on the device of " + describe(path) + ": " + reason, failure);
        }
        return failure;
    }

    /**
     * Returns a {@link NoDescriptorException} if there are no file descriptors left, and otherwise the given failure.
     * If the message of the failure does not say so, this method tries to open another file to find out.
     */
    private IOException notOpened(IOException failure, String path) {
        if (failure instanceof DiskFullException) {
            return failure;
        }
        String reason = Objects.requireNonNullElse(failure.getMessage(), "");
        if (reason.contains("Too many open files") || !canOpenAnything()) {
            return new NoDescriptorException(
                    describe(path) + " cannot be opened: there are as many files and sockets open as there may be.",
                    failure);
        }
        return failure;
    }

    private static boolean canOpenAnything() {
        try (FileChannel any = FileChannel.open(ANY_FILE, StandardOpenOption.READ)) {
            return any.isOpen();
        } catch (NoSuchFileException | AccessDeniedException otherSystem) {
            return true;
        } catch (IOException failure) {
            return false;
        }
    }

    @Override
    public long usableBytes() {
        long call = calls.begin();
        try {
            if (store == null) {
                store = Files.getFileStore(root);
            }
            return store.getUsableSpace();
        } catch (IOException unknown) {
            return Long.MAX_VALUE;
        } finally {
            calls.end(call);
        }
    }

    private final class File implements DiskFile {
        private final String path;
        private final FileChannel channel;

        /**
         * Whether the size of the file has changed since the last sync. If it has not changed, {@code force(false)}
         * (fdatasync) is enough, and the file system needs no journal commit. By its specification, fdatasync also
         * writes a changed size, but some file systems had bugs there. So after a change of the size, this class calls
         * {@code force(true)} (fsync).
         */
        private boolean sizeChanged;

        /**
         * The size of the file. This object remembers the size, because asking the file system before each write would
         * cost half the time of a sync (measured on ext4 without a journal). The reason: asking for the size also reads
         * the time stamp of the file. Since Linux 6.13, the next write then sets a new time stamp, so fdatasync must
         * write the inode in addition to the data.
         */
        private long sizeBytes;

        File(String path, FileChannel channel, long sizeBytes, boolean created) {
            this.path = path;
            this.channel = channel;
            this.sizeChanged = created;
            this.sizeBytes = sizeBytes;
        }

        @Override
        public long size() throws IOException {
            try {
                return channel.size();
            } catch (IOException failure) {
                throw failed(path, "examined", failure);
            }
        }

        @Override
        public int read(long position, ByteBuffer target) throws IOException {
            int total = 0;
            while (target.hasRemaining()) {
                int limit = target.limit();
                target.limit(Math.min(limit, target.position() + MAX_SLICE_BYTES));
                int count;
                try {
                    count = channel.read(target, position + total);
                } catch (IOException failure) {
                    throw failed(path, "read at offset " + (position + total), failure);
                } finally {
                    target.limit(limit);
                }
                if (count < 0) {
                    break;
                }
                total += count;
            }
            return total;
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            long at = position;
            sizeChanged |= position + source.remaining() > sizeBytes;
            while (source.hasRemaining()) {
                int limit = source.limit();
                source.limit(Math.min(limit, source.position() + MAX_SLICE_BYTES));
                long call = calls.begin();
                try {
                    at += channel.write(source, at);
                    sizeBytes = Math.max(sizeBytes, at);
                } catch (IOException failure) {
                    throw failed(path, "written", translated(failure, path, source.remaining()));
                } finally {
                    calls.end(call);
                    source.limit(limit);
                }
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            long call = calls.begin();
            try {
                sizeChanged = true;
                channel.truncate(size);
                sizeBytes = Math.min(sizeBytes, size);
            } catch (IOException failure) {
                throw failed(path, "truncated", failure);
            } finally {
                calls.end(call);
            }
        }

        @Override
        public void sync() throws IOException {
            long call = calls.begin();
            try {
                channel.force(sizeChanged);
            } catch (IOException failure) {
                throw failed(path, "synced", translated(failure, path, 0));
            } finally {
                calls.end(call);
            }
            sizeChanged = false;
        }

        @Override
        public void close() throws IOException {
            try {
                channel.close();
            } catch (IOException failure) {
                throw failed(path, "closed", failure);
            }
        }
    }
}
