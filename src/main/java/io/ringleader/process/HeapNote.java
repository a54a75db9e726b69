package io.ringleader.process;

import io.ringleader.loop.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * The file {@code heap} in the directory of a node with {@code -m}. It tells {@code Launch} how much heap the items need at
 * the next start. Suppose an operator lowers {@code -m} from 1024 to 64: the old items must still fit into the heap. Without
 * the file, a node gets the same heap as without {@code -m}.
 */
public final class HeapNote {
    private static final String FILE = "heap";
    private static final Pattern TEXT =
            Pattern.compile("ringleader heap, format 1\nthe items need (\\d{1,18}) bytes\n");
    /** The file is written again if the need has changed by 1 / CHANGE_SHARE. */
    private static final int CHANGE_SHARE = 32;

    private final Path directory;
    private final long leastBytes;
    /** 0 if there is no file. */
    private long writtenBytes;
    /** The need at the last check. */
    private long lastBytes;

    /**
     * Must be called before the node accepts items.
     *
     * @param found what {@link #read} has returned before the node opened the directory
     * @param leastBytes the heap that the items may take with the present {@code -m}
     */
    public HeapNote(Path directory, OptionalLong found, long leastBytes) {
        this.directory = directory;
        this.leastBytes = leastBytes;
        found.ifPresent(bytes -> write(Math.max(bytes, leastBytes)));
    }

    /** Returns 0 for a new directory, and an empty result if the need is unknown. */
    public static OptionalLong read(Path directory) {
        try {
            Matcher text = TEXT.matcher(Files.readString(directory.resolve(FILE)));
            return text.matches() ? OptionalLong.of(Long.parseLong(text.group(1))) : OptionalLong.empty();
        } catch (IOException _) {
            return Files.exists(directory.resolve("identity")) ? OptionalLong.empty() : OptionalLong.of(0);
        }
    }

    /** Called by a node without {@code -m}, whose items may grow to any size. */
    public static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(FILE));
    }

    /** Called every few seconds. A lower need counts only at the next check, when its snapshot is probably on disk. */
    public void update(long neededBytes) {
        long bytes = Math.max(leastBytes, Math.max(neededBytes, lastBytes));
        lastBytes = neededBytes;
        if (Math.abs(bytes - writtenBytes) > writtenBytes / CHANGE_SHARE) {
            write(bytes);
        }
    }

    private void write(long bytes) {
        Path unfinished = directory.resolve(FILE + ".tmp");
        try {
            delete(directory); // if the disk is full, no file is better than an old file
            Files.writeString(
                    unfinished,
                    "ringleader heap, format 1\nthe items need " + bytes + " bytes\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
            Files.move(unfinished, directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
            writtenBytes = bytes;
        } catch (IOException e) {
            LoggerFactory.getLogger(HeapNote.class).debug("{} cannot be written: {}", unfinished, Reason.of(e));
        }
    }
}
