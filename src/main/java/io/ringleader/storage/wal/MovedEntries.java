package io.ringleader.storage.wal;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies old entries into the checkpoint with which a new segment begins, so that the log can delete the old segments,
 * see {@link WriteAheadLog#moveToNextSegment}. Each new segment needs a new object.
 */
final class MovedEntries implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MovedEntries.class);

    private record Moved(GroupLog group, long[] places) {}

    private final Disk disk;
    private final List<Segment> segments;
    /** The number of the new segment. */
    private final long sequence;

    private final List<Moved> moved = new ArrayList<>();
    /** The segment that was read last, and its open file. Null before the first read. */
    private Segment opened;

    private DiskFile file;

    MovedEntries(Disk disk, List<Segment> segments, long sequence) {
        this.disk = disk;
        this.segments = segments;
        this.sequence = sequence;
    }

    /**
     * Adds the entries of the group to the checkpoint, which must already contain the other records of the group. If
     * the checkpoint would have more than {@code maxBytes}, or if an entry cannot be read, adds no entries.
     */
    void copy(GroupLog group, RecordBuffer checkpoint, long maxBytes) throws IOException {
        int start = checkpoint.size();
        try {
            if (!tryToCopy(group, checkpoint, maxBytes)) {
                checkpoint.cut(start);
            }
        } catch (DiskFullException e) {
            throw e; // there is no file descriptor, so the log tries again later
        } catch (IOException e) {
            LOG.warn("The entries of group {} stay in old segments. {}", group.group(), e.getMessage());
            checkpoint.cut(start);
        }
    }

    private boolean tryToCopy(GroupLog group, RecordBuffer checkpoint, long maxBytes) throws IOException {
        long[] places = group.movablePlaces();
        for (int i = 0; i < places.length; i++) {
            int offset = checkpoint.size();
            require(EntryPlaces.segmentOf(places[i]) < sequence, "entries move to a newer segment");
            checkpoint.add(group.group(), read(group.group(), places[i]), group.lastIndex());
            if (checkpoint.size() > maxBytes) {
                return false;
            }
            places[i] = EntryPlaces.place(sequence, SegmentHeader.BYTES + (long) offset);
        }
        if (places.length > 0) {
            moved.add(new Moved(group, places));
        }
        return true;
    }

    /** Called when the new segment is durable. */
    void finish() {
        moved.forEach(each -> each.group().moved(each.places()));
    }

    private Entry read(int group, long place) throws IOException {
        Segment segment = segments.get(
                (int) (EntryPlaces.segmentOf(place) - segments.get(0).sequence()));
        if (segment != opened) {
            close();
            opened = null;
            file = disk.open(segment.path());
            opened = segment;
        }
        long offset = EntryPlaces.offsetOf(place);
        ByteBuffer header = ByteBuffer.allocate(RecordFormat.HEADER_BYTES);
        file.read(offset, header);
        if (RecordFormat.isPlacedAt(header, 0, segment.salt(), segment.sequence(), offset)) {
            ByteBuffer record = ByteBuffer.allocate((int) RecordFormat.recordBytes(RecordFormat.length(header, 0)));
            file.read(offset, record);
            if (RecordFormat.hasValidPayload(record, 0) && RecordFormat.group(record, 0) == group) {
                return new Entry(
                        RecordFormat.index(record, 0),
                        RecordFormat.term(record, 0),
                        EntryType.ofCode(RecordFormat.entryType(record, 0)),
                        RecordFormat.payload(record, 0));
            }
        }
        throw DamagedFileException.ofLog(
                disk.describe(segment.path()),
                offset,
                "Here was an entry of group " + group + ", and now there is something else.");
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
