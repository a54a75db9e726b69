package io.ringleader.storage.trash;

import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.DiskFullException;
import io.ringleader.storage.disk.NoDescriptorException;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A disk on which the space of the {@link Trash} counts as free. If a call finds the disk full, this class deletes a
 * replica in the trash and repeats the call. So the trash never causes a refused write, even if another program
 * suddenly fills the disk. A failed sync is never repeated, see {@link WriteAheadLog}.
 */
record YieldingDisk(Disk disk, Trash trash) implements Disk {
    private interface Call<T> {
        T run() throws IOException;
    }

    private <T> T withRoom(Call<T> call) throws IOException {
        while (true) {
            try {
                return call.run();
            } catch (DiskFullException full) {
                requireMoreRoom(full);
            }
        }
    }

    private void requireMoreRoom(DiskFullException full) throws DiskFullException {
        if (full instanceof NoDescriptorException || !trash.makeRoom()) {
            throw full;
        }
    }

    @Override
    public long usableBytes() {
        long freeBytes = disk.usableBytes();
        return freeBytes + Math.min(trash.summary().bytes(), Long.MAX_VALUE - Math.max(0, freeBytes));
    }

    @Override
    public void createDirectories(String directory) throws IOException {
        withRoom(() -> {
            disk.createDirectories(directory);
            return directory;
        });
    }

    @Override
    public DiskFile create(String path) throws IOException {
        return new File(withRoom(() -> disk.create(path)));
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return new File(disk.open(path));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        withRoom(() -> {
            disk.rename(from, to);
            return to;
        });
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public boolean exists(String path) throws IOException {
        return disk.exists(path);
    }

    @Override
    public DiskFile openToRead(String path) throws IOException {
        return disk.openToRead(path);
    }

    @Override
    public Optional<Stamp> stamp(String path) throws IOException {
        return disk.stamp(path);
    }

    @Override
    public void shorten(String path, DiskFile file, long bytes) throws IOException {
        disk.shorten(path, file, bytes);
    }

    @Override
    public void delete(String path) throws IOException {
        disk.delete(path);
    }

    @Override
    public void discard(String path) throws IOException {
        disk.discard(path);
    }

    @Override
    public boolean hasOtherNames(String path) throws IOException {
        return disk.hasOtherNames(path);
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public long oldestOpenCall() {
        return disk.oldestOpenCall();
    }

    @Override
    public String describe(String path) {
        return disk.describe(path);
    }

    private final class File implements DiskFile {
        private final DiskFile file;

        File(DiskFile file) {
            this.file = file;
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            int start = source.position();
            while (true) {
                try {
                    file.write(position, source.position(start));
                    return;
                } catch (DiskFullException full) {
                    requireMoreRoom(full);
                }
            }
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
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public void sync() throws IOException {
            file.sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
