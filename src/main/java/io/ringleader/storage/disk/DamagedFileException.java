package io.ringleader.storage.disk;

import java.io.IOException;

/**
 * A file is certainly damaged or missing: its checksum proves that its bytes have changed, or another file says that it
 * must exist. The message names the file, the offset, and what was found.
 *
 * <p>If the disk fails to read, you get another {@link IOException}. If this release does not know the format, you get
 * an {@link OtherReleaseException}. Read the file a second time before you give up its data: perhaps the file is
 * undamaged, and a bit flipped while it was read.
 */
public class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long offset;

    public DamagedFileException(String file, long offset, String message) {
        super(message);
        this.file = file;
        this.offset = offset;
    }

    /** Reports that a durable part of the write-ahead log is wrong or missing. A crash cannot cause such damage. */
    public static DamagedFileException ofLog(String file, long offset, String found) {
        return new DamagedFileException(
                file, offset, "The write-ahead log is damaged: " + file + ", offset " + offset + ": " + found);
    }

    /** Path of the damaged or missing file. */
    public String file() {
        return file;
    }

    /** The offset in bytes of the first damage. */
    public long offset() {
        return offset;
    }
}
