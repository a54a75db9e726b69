package io.ringleader.storage.wal;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.mark.Marks;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.NoDescriptorException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads the payloads of old entries back from the log on disk. {@link WriteAheadLog#locate} creates a reader for
 * certain entries. Any thread may use the reader, while the log loop continues to write.
 */
public final class EntryReader {
    /** Receives entries in the order of the log. */
    public interface EntryTaker {
        void accept(Entry entry) throws IOException;
    }

    /**
     * Two entries of the group are read with one call of the operating system if at most this many bytes lie between
     * them. On a busy node, these bytes are often records of other groups.
     */
    private static final int GAP_MAX_BYTES = 16 << 10;

    /** A useful size for the buffer that {@link #read} needs. */
    public static final int BUFFER_BYTES = 256 << 10;

    private final Disk disk;
    private final int group;
    private final long firstIndex;
    private final long[] places;
    private final List<Segment> segments;

    /**
     * @param firstIndex the index of the entry at {@code places[0]}
     * @param places where consecutive entries are, see {@link EntryPlaces}
     * @param segments all segments, in their order
     */
    EntryReader(Disk disk, int group, long firstIndex, long[] places, List<Segment> segments) {
        this.disk = disk;
        this.group = group;
        this.firstIndex = firstIndex;
        this.places = places;
        this.segments = segments;
        audit(
                () -> Arrays.stream(places)
                        .allMatch(place ->
                                EntryPlaces.offsetOf(place) < segmentAt(place).end()),
                "only durable entries are read back");
    }

    /**
     * Reads the payloads of these entries. They must be the entries for which {@link WriteAheadLog#locate} has created
     * this reader. Returns empty if the log has deleted a file with these entries in the meantime, because it no longer
     * needed them.
     *
     * @param buffer a buffer with an array, which this method overwrites. Use the same buffer for all calls, to save
     *     memory
     * @throws DamagedFileException if a record is damaged
     */
    public Optional<List<Entry>> read(List<Entry> entries, ByteBuffer buffer) throws IOException {
        require(
                entries.size() == places.length && entries.get(0).index() == firstIndex,
                "a reader reads the entries that were located");
        List<Entry> read = new ArrayList<>(entries.size());
        while (read.size() < entries.size()) {
            int from = read.size();
            Segment segment = segmentOf(entries.get(from));
            int to = from + 1;
            while (to < entries.size() && segmentOf(entries.get(to)) == segment) {
                to++;
            }
            try (DiskFile file = disk.open(segment.path())) {
                read(file, segment, entries.subList(from, to), buffer, read);
            } catch (NoDescriptorException e) {
                throw e;
            } catch (IOException e) {
                // a file that is being deleted may already be shorter
                if (disk.exists(segment.path())) {
                    throw e;
                }
                return Optional.empty();
            }
        }
        return Optional.of(read);
    }

    /**
     * Reads all entries for which this reader was created, and passes them to the taker. An entry is valid only during
     * the call.
     *
     * @throws IOException if a record is damaged, or if the log has deleted a file with these entries meanwhile
     */
    public void readAll(EntryTaker taker) throws IOException {
        ByteBuffer window = ByteBuffer.allocate(BUFFER_BYTES);
        for (int next = 0; next < places.length; ) {
            Segment segment = segmentAt(places[next]);
            try (DiskFile file = disk.openToRead(segment.path())) {
                while (next < places.length && segmentAt(places[next]) == segment) {
                    long start = EntryPlaces.offsetOf(places[next]);
                    file.read(start, window.clear());
                    int taken = take(window.flip(), segment, next, taker);
                    if (taken == 0 && window.limit() < window.capacity()) {
                        throw missing(segment, start, firstIndex + next);
                    }
                    window = taken == 0 ? ByteBuffer.allocate(2 * window.capacity()) : window;
                    next += taken;
                }
            }
        }
    }

    /** Passes on the entries that are completely in the window, which begins with entry {@code first}. Counts them. */
    private int take(ByteBuffer window, Segment segment, int first, EntryTaker taker) throws IOException {
        long start = EntryPlaces.offsetOf(places[first]);
        int next = first;
        for (; next < places.length && segmentAt(places[next]) == segment; next++) {
            long offset = EntryPlaces.offsetOf(places[next]);
            int at = (int) (offset - start);
            if (at + RecordFormat.HEADER_BYTES > window.limit()) {
                break;
            } else if (!isHeaderOf(firstIndex + next, window, at, segment, offset)) {
                throw missing(segment, offset, firstIndex + next);
            } else if (at + RecordFormat.recordBytes(RecordFormat.length(window, at)) > window.limit()) {
                break;
            } else if (!RecordFormat.hasValidPayload(window, at)) {
                throw missing(segment, offset, firstIndex + next);
            }
            taker.accept(new Entry(
                    firstIndex + next,
                    RecordFormat.term(window, at),
                    EntryType.ofCode(RecordFormat.entryType(window, at)),
                    window.array(),
                    at + RecordFormat.HEADER_BYTES,
                    RecordFormat.length(window, at)));
        }
        return next - first;
    }

    private boolean isHeaderOf(long index, ByteBuffer bytes, int at, Segment segment, long offset) {
        return RecordFormat.isPlacedAt(bytes, at, segment.salt(), segment.sequence(), offset)
                && RecordFormat.type(bytes, at) == RecordFormat.ENTRY
                && RecordFormat.group(bytes, at) == group
                && RecordFormat.index(bytes, at) == index;
    }

    private DamagedFileException missing(Segment segment, long offset, long index) {
        return DamagedFileException.ofLog(
                disk.describe(segment.path()),
                offset,
                "Here was entry " + index + " of group " + group + ", and now there is something else.");
    }

    private long placeOf(Entry entry) {
        return places[(int) (entry.index() - firstIndex)];
    }

    private Segment segmentOf(Entry entry) {
        return segmentAt(placeOf(entry));
    }

    private Segment segmentAt(long place) {
        return segments.get(
                (int) (EntryPlaces.segmentOf(place) - segments.get(0).sequence()));
    }

    private long startOf(Entry entry) {
        return EntryPlaces.offsetOf(placeOf(entry));
    }

    private long endOf(Entry entry) {
        return startOf(entry) + RecordFormat.recordBytes(entry.length());
    }

    /** Reads entries that are all in one file. */
    private void read(DiskFile file, Segment segment, List<Entry> entries, ByteBuffer buffer, List<Entry> read)
            throws IOException {
        int from = 0;
        while (from < entries.size()) {
            long start = startOf(entries.get(from));
            int to = from + 1;
            while (to < entries.size()
                    && startOf(entries.get(to)) - endOf(entries.get(to - 1))
                            <= Marks.size("bytes between old entries that are read together", 1, GAP_MAX_BYTES)
                    && endOf(entries.get(to)) - start <= buffer.capacity()) {
                to++;
            }
            int length = (int) (endOf(entries.get(to - 1)) - start);
            ByteBuffer bytes = length <= buffer.capacity()
                    ? buffer.clear().limit(length)
                    : ByteBuffer.allocate(length); // a single large entry
            file.read(start, bytes);
            copy(bytes, start, segment, entries.subList(from, to), read);
            from = to;
        }
    }

    /**
     * Checks these entries, and copies their payloads into a new array, because the next read overwrites the buffer.
     * The records of other groups between these entries are not copied.
     *
     * @param bytes the file from the offset {@code start} on
     */
    private void copy(ByteBuffer bytes, long start, Segment segment, List<Entry> entries, List<Entry> read)
            throws DamagedFileException {
        byte[] payloads = new byte[entries.stream().mapToInt(Entry::length).sum()];
        int filled = 0;
        for (Entry entry : entries) {
            long offset = startOf(entry);
            int at = (int) (offset - start);
            boolean isEntry = isHeaderOf(entry.index(), bytes, at, segment, offset)
                    && RecordFormat.term(bytes, at) == entry.term()
                    && RecordFormat.length(bytes, at) == entry.length()
                    && RecordFormat.hasValidPayload(bytes, at);
            if (!isEntry) {
                throw missing(segment, offset, entry.index());
            }
            bytes.get(at + RecordFormat.HEADER_BYTES, payloads, filled, entry.length());
            read.add(new Entry(entry.index(), entry.term(), entry.type(), payloads, filled, entry.length()));
            filled += entry.length();
        }
    }
}
