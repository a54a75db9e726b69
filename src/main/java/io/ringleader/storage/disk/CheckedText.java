package io.ringleader.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Reads and replaces small text files that have a checksum. The last line of such a file is {@code crc32c} and the
 * checksum of all other lines, as eight hex digits.
 */
public final class CheckedText {
    private static final int MAX_BYTES = 1 << 20;
    private static final String CRC = "crc32c ";
    private static final int LAST_LINE_CHARS = CRC.length() + 9;
    /** A disk writes a sector of this size completely or not at all, see {@code WriteAheadLog}. */
    private static final int SECTOR_BYTES = 512;

    private CheckedText() {}

    /** Returns all lines except the line with the checksum, or empty if the file is damaged. */
    public static Optional<String> read(Disk disk, String path) throws IOException {
        ByteBuffer bytes;
        try (DiskFile file = disk.openToRead(path)) {
            bytes = ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES));
            file.read(0, bytes);
        }
        String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
        int end = text.length() - LAST_LINE_CHARS;
        if (end < 0 || !text.equals(withCrc(text.substring(0, end)))) {
            return Optional.empty();
        }
        return Optional.of(text.substring(0, end));
    }

    /**
     * Reads all lines except the line with the checksum, and matches them against the pattern. Returns the match, or
     * empty if the file is damaged.
     *
     * @throws OtherReleaseException if the file is undamaged and the pattern does not match
     */
    public static Optional<Matcher> read(Disk disk, String path, Pattern format) throws IOException {
        Optional<String> text = read(disk, path);
        Optional<Matcher> lines = text.map(format::matcher);
        if (lines.isPresent() && !lines.get().matches()) {
            throw new OtherReleaseException(
                    disk.describe(path),
                    "it begins with \"" + text.get().lines().findFirst().orElse("")
                            + "\", which this release does not know.");
        }
        return lines;
    }

    /**
     * Replaces the file with these lines and their checksum, durably. After a crash, the file has either its old or its
     * new content.
     *
     * @throws DiskFullException if there is no space; then the file is unchanged
     */
    public static void replace(Disk disk, String path, String lines) throws IOException {
        replace(disk, path, lines, true);
        disk.syncDirectory(path.contains("/") ? path.substring(0, path.lastIndexOf('/')) : "");
    }

    /** Like {@link #replace(Disk, String, String)}, but a power loss may leave the file old or damaged. */
    public static void replaceWithoutSync(Disk disk, String path, String lines) throws IOException {
        replace(disk, path, lines, false);
    }

    private static void replace(Disk disk, String path, String lines, boolean syncs) throws IOException {
        byte[] bytes = withCrc(lines).getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("The file " + disk.describe(path) + " would have " + bytes.length
                    + " bytes; it may have " + MAX_BYTES + ".");
        }
        String temporary = path + Disk.TEMPORARY_SUFFIX;
        if (disk.exists(temporary)) {
            disk.delete(temporary);
        }
        try (DiskFile file = disk.create(temporary)) {
            file.write(0, ByteBuffer.wrap(bytes));
            if (syncs) {
                file.sync();
            }
        }
        disk.rename(temporary, path);
    }

    /**
     * Like {@link #replace}, but also works on a full disk if {@link #overwrite} can write the new text.
     *
     * @throws DiskFullException if there is no space, and the text cannot be written over the old one
     */
    public static void replaceOrOverwrite(Disk disk, String path, String lines) throws IOException {
        try {
            replace(disk, path, lines);
        } catch (DiskFullException full) {
            if (!disk.exists(path) || !overwrite(disk, path, lines)) {
                throw full;
            }
        }
    }

    /**
     * Writes these lines and their checksum over the old text, durably. This needs no space on the disk. The new text
     * must be as long as the old one, and fit into one sector. So after a crash, the file has either its old or its new
     * content.
     *
     * @return false if the new text is too long or has another length; then the file is unchanged
     */
    public static boolean overwrite(Disk disk, String path, String lines) throws IOException {
        byte[] bytes = withCrc(lines).getBytes(StandardCharsets.UTF_8);
        try (DiskFile file = disk.open(path)) {
            if (bytes.length > SECTOR_BYTES || bytes.length != file.size()) {
                return false;
            }
            file.write(0, ByteBuffer.wrap(bytes));
            file.sync();
        }
        return true;
    }

    private static String withCrc(String lines) {
        CRC32C crc = new CRC32C();
        crc.update(lines.getBytes(StandardCharsets.UTF_8));
        return lines + CRC + String.format("%08x", crc.getValue()) + "\n";
    }
}
