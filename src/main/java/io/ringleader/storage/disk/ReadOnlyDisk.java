package io.ringleader.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Reads the files of a disk, but never changes them. The loader deletes temporary files and writes the last batch of the
 * log again. This disk ignores both, and the loader still finds the same data.
 */
public class ReadOnlyDisk implements Disk {
    private final Disk disk;
    private final String top;

    public ReadOnlyDisk(Disk disk) {
        this(disk, "");
    }

    /** Shows only this directory of the disk. */
    public ReadOnlyDisk(Disk disk, String top) {
        this.disk = disk;
        this.top = top;
    }

    private String at(String path) {
        return top.isEmpty() || path.isEmpty() ? top + path : top + "/" + path;
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return disk.list(at(directory));
    }

    @Override
    public boolean exists(String path) throws IOException {
        return disk.exists(at(path));
    }

    @Override
    public void createDirectories(String directory) throws IOException {
        if (!disk.exists(at(directory))) {
            throw refused("create", directory);
        }
    }

    @Override
    public DiskFile create(String path) throws IOException {
        throw refused("create", path);
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return new ReadOnlyFile(disk.openToRead(at(path)));
    }

    /** A file to which nothing is written. */
    public static class ReadOnlyFile implements DiskFile {
        private final DiskFile file;

        public ReadOnlyFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(long position, ByteBuffer target) throws IOException {
            return file.read(position, target);
        }

        @Override
        public void write(long position, ByteBuffer source) {
            source.position(source.limit());
        }

        @Override
        public void truncate(long size) throws IOException {
            throw new IOException("This would truncate a file, but this command changes no files.");
        }

        @Override
        public void sync() {
            // nothing was written
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        throw refused("rename", from);
    }

    @Override
    public void delete(String path) {
        // the file stays until the node starts
    }

    @Override
    public void syncDirectory(String directory) {
        // nothing was changed
    }

    @Override
    public Optional<Stamp> stamp(String path) throws IOException {
        return disk.stamp(at(path));
    }

    @Override
    public long usableBytes() {
        return disk.usableBytes();
    }

    @Override
    public String describe(String path) {
        return disk.describe(at(path));
    }

    private IOException refused(String what, String path) {
        return new IOException(
                "This would " + what + " " + disk.describe(at(path)) + ", but this command changes no files.");
    }
}
