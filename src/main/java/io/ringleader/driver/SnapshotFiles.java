package io.ringleader.driver;

import io.ringleader.raft.Configuration;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The files "snapshot-INDEX". Each has the number of its format, a checksum of the rest, the length of the
 * configuration, the configuration, and the state.
 */
final class SnapshotFiles {
    private static final byte FORMAT = 1;
    private static final int HEADER_BYTES = 5;
    private static final String PREFIX = "snapshot-";

    record Chunk(byte[] data, boolean isLast) {}

    private final Path directory;
    private final Path incoming;

    SnapshotFiles(Path directory) {
        this.directory = directory;
        incoming = directory.resolve("incoming.draft");
    }

    private Path fileOf(long index) {
        return directory.resolve(PREFIX + index);
    }

    boolean isEmpty() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "[0-9]*")) {
            return !files.iterator().hasNext();
        }
    }

    long sizeBytes(long index) throws IOException {
        return index == 0 ? 0 : Files.size(fileOf(index));
    }

    void save(long index, Configuration configuration, StateMachine machine) throws IOException {
        Path draft = directory.resolve("snapshot.draft");
        CRC32C crc = new CRC32C();
        try (OutputStream file = DurableFiles.output(draft, false)) {
            file.write(new byte[HEADER_BYTES]);
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(new CheckedOutputStream(file, crc)));
            byte[] voters = configuration.encode();
            out.writeInt(voters.length);
            out.write(voters);
            machine.save(out);
            out.close();
        }
        try (RandomAccessFile file = Descriptors.await(() -> new RandomAccessFile(draft.toFile(), "rw"))) {
            file.write(FORMAT);
            file.writeInt((int) crc.getValue());
        }
        DurableFiles.replace(fileOf(index), draft);
    }

    /** Checks the whole file first, so that the state machine never sees damaged bytes. */
    Configuration load(long index, StateMachine machine) throws IOException {
        Path file = fileOf(index);
        if (Files.notExists(file)) {
            throw new IOException(file + " is missing. Replace this replica by a new one.");
        }
        if (!isIntact(file)) {
            throw new IOException(file + " is damaged, or is no snapshot of format " + FORMAT
                    + ". Replace this replica by a new one.");
        }
        try (DataInputStream in = open(file)) {
            Configuration configuration = readConfiguration(in);
            machine.load(in);
            return configuration;
        }
    }

    void deleteBefore(long index) throws IOException {
        try (DirectoryStream<Path> files = Descriptors.await(() -> Files.newDirectoryStream(directory, PREFIX + "*"))) {
            for (Path file : files) {
                String number = file.getFileName().toString().substring(PREFIX.length());
                if (number.matches("[0-9]{1,18}") && Long.parseLong(number) < index) {
                    Files.delete(file);
                }
            }
        }
    }

    // ---- transfers

    /**
     * Returns nothing if the program has no free file descriptor; Raft asks again after a timeout. Suppose the chunk is for a follower
     * that is down: a leader that waited here would stop a healthy majority.
     */
    Optional<Chunk> readChunk(long index, long offset, int maxBytes) throws IOException {
        long size = sizeBytes(index);
        try (InputStream in = new FileInputStream(fileOf(index).toFile())) {
            in.skipNBytes(Math.min(offset, size));
            byte[] data = in.readNBytes(maxBytes);
            return Optional.of(new Chunk(data, offset + data.length >= size));
        } catch (FileNotFoundException e) {
            if (Files.isReadable(fileOf(index))) { // this check needs no descriptor
                return Optional.empty();
            }
            throw e;
        }
    }

    void beginIncoming() throws IOException {
        DurableFiles.output(incoming, false).close();
    }

    void appendIncoming(byte[] data) throws IOException {
        try (OutputStream out = DurableFiles.output(incoming, true)) {
            out.write(data);
        }
    }

    /** Makes the received file durable, and returns its configuration. Returns nothing if the file is damaged. */
    Optional<Configuration> acceptIncoming(long index) throws IOException {
        if (!isIntact(incoming)) {
            return Optional.empty();
        }
        DurableFiles.replace(fileOf(index), incoming);
        try (DataInputStream in = open(fileOf(index))) {
            return Optional.of(readConfiguration(in));
        }
    }

    private static boolean isIntact(Path file) throws IOException {
        try (InputStream in = input(file)) {
            ByteBuffer header = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES));
            CRC32C crc = new CRC32C();
            new CheckedInputStream(in, crc).transferTo(OutputStream.nullOutputStream());
            return header.remaining() == HEADER_BYTES
                    && header.get() == FORMAT
                    && header.getInt() == (int) crc.getValue();
        }
    }

    private static InputStream input(Path file) throws IOException {
        return Descriptors.await(() -> new FileInputStream(file.toFile()));
    }

    private static DataInputStream open(Path file) throws IOException {
        return new DataInputStream(new BufferedInputStream(input(file)));
    }

    private static Configuration readConfiguration(DataInputStream in) throws IOException {
        in.skipNBytes(HEADER_BYTES);
        byte[] voters = in.readNBytes(in.readInt());
        return Configuration.decode(voters, 0, voters.length);
    }
}
