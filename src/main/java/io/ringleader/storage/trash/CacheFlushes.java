package io.ringleader.storage.trash;

import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file in the {@link Trash} that lists the last flushes of a partition that removed only evictable items. The trash soon
 * deletes their states, but {@code backup --before-flush=N} must still count these flushes. Otherwise it would take the
 * partitions from different flushes. storage/README.md describes the file.
 *
 * @param prefix the path of the trash, with a slash at its end; empty for the top of the disk
 */
public record CacheFlushes(Disk disk, String prefix, int partition) {
    static final String SUFFIX = ".flushes";

    private static final int MAX = 256;
    private static final String HEAD = "ringleader flushes of caches, format 1\n";
    private static final Pattern FORMAT = Pattern.compile(HEAD + "([-0-9 \n]*)");

    /** The time and the term are those in the name of the state that had the flush. */
    public record Flush(long millis, long term, long index) {}

    private String path() {
        return prefix + "partition-" + partition + SUFFIX;
    }

    /** Returns the flushes, the oldest first. */
    public List<Flush> read() throws IOException {
        if (!disk.exists(path())) {
            return List.of();
        }
        Matcher text = CheckedText.read(disk, path(), FORMAT)
                .orElseThrow(() -> new IOException(disk.describe(path()) + " is damaged. You may delete this file."));
        return text.group(1)
                .lines()
                .map(line -> line.split(" "))
                .map(words -> new Flush(Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2])))
                .toList();
    }

    /** Adds flushes to the file, durably. */
    void add(long millis, long term, List<Long> indexes) throws IOException {
        List<Flush> all = new ArrayList<>(read());
        all.removeIf(flush -> indexes.contains(flush.index()));
        indexes.forEach(index -> all.add(new Flush(millis, term, index)));
        StringBuilder text = new StringBuilder(HEAD);
        all.stream()
                .skip(Math.max(0, all.size() - MAX))
                .forEach(flush -> text.append(flush.millis() + " " + flush.term() + " " + flush.index() + "\n"));
        CheckedText.replace(disk, path(), text.toString());
    }
}
