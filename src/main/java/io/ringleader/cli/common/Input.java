package io.ringleader.cli.common;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;

/**
 * What a command reads: a file, a pipe, or standard input. The content may be compressed with gzip. This class is not
 * thread-safe.
 */
public final class Input {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final byte[] GZIP = {0x1f, (byte) 0x8b};

    private final Path path;
    private long position;

    /** @param path {@code -} for standard input */
    public Input(Path path) {
        this.path = path;
    }

    private boolean isStandardInput() {
        return path.toString().equals("-");
    }

    public boolean exists() {
        return isStandardInput() || (Files.exists(path) && !Files.isDirectory(path));
    }

    /** Whether this is a regular file. Any other input can be read only once, and its size is unknown. */
    public boolean isFile() {
        return !isStandardInput() && Files.isRegularFile(path) && !path.startsWith("/dev");
    }

    /** Returns the size before decompression, or {@link ProgressBar#UNKNOWN}. */
    public long size() throws IOException {
        return isFile() ? Files.size(path) : ProgressBar.UNKNOWN;
    }

    /** Returns how many bytes of the {@link #size} have been read. */
    public long position() {
        return position;
    }

    /** Returns the latest Unix time at which the content may have been written. */
    public long writtenMillis() throws IOException {
        return isFile() ? Files.getLastModifiedTime(path).toMillis() : System.currentTimeMillis();
    }

    /** Opens the content, decompressed. */
    public InputStream open() throws IOException {
        position = 0;
        InputStream in = new BufferedInputStream(
                new Counted(isStandardInput() ? System.in : Files.newInputStream(path)), BUFFER_BYTES);
        try {
            in.mark(GZIP.length);
            boolean isCompressed = Arrays.equals(in.readNBytes(GZIP.length), GZIP);
            in.reset();
            return isCompressed ? new BufferedInputStream(new GZIPInputStream(in, 64 << 10), BUFFER_BYTES) : in;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    private final class Counted extends FilterInputStream {
        Counted(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = in.read(bytes, offset, length);
            position += Math.max(0, count);
            return count;
        }

        /**
         * Always claims that more is available. For a pipe, the JDK would fail with "Illegal seek". And if a pipe were
         * empty between two members of a gzip file, {@link GZIPInputStream} would take this for the end.
         */
        @Override
        public int available() {
            return 1;
        }
    }

    @Override
    public String toString() {
        return isStandardInput() ? "standard input" : path.toString();
    }
}
