package io.ringleader.lab.faults.power;

import io.ringleader.lab.common.Commands;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** A file that holds a disk with ext4. */
record DiskImage(Path path) {
    void format() throws IOException {
        Commands.run("/sbin/mkfs.ext4", "-q", "-b", "4096", "-E", "lazy_itable_init=0", path.toString(), "1G");
    }

    DiskImage copy(String name) throws IOException {
        Path copy = path.resolveSibling(name);
        Files.deleteIfExists(copy);
        Commands.run("cp", "--sparse=always", path.toString(), copy.toString());
        return new DiskImage(copy);
    }

    void apply(List<Flush.Write> writes) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            for (Flush.Write write : writes) {
                ByteBuffer bytes = write.bytes().duplicate();
                while (bytes.hasRemaining()) {
                    file.write(bytes, write.offset() + bytes.position());
                }
            }
        }
    }

    /** Replays the journal, as a mount would, and replaces the directory with the files of the disk. */
    void extractTo(Path directory) throws IOException {
        Commands.run("/sbin/e2fsck", "-y", "-E", "journal_only", path.toString());
        Commands.run("rm", "-rf", directory.toString());
        Files.createDirectory(directory);
        Commands.run("/sbin/debugfs", "-R", "rdump / " + directory, path.toString());
    }
}
