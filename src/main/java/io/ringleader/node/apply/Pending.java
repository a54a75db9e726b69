package io.ringleader.node.apply;

import io.ringleader.node.BatchRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * An entry that this node has appended to the log as the leader, and the requests that wait until it is applied. One
 * request is the write that the entry contains, if any. The others are reads that arrived when an item was due to
 * expire: items expire only when an entry with a new time stamp is applied. Only the raft loop uses this object until
 * the entry is committed. After that, only the store loop uses it.
 */
public final class Pending {
    /** About how much heap a leader needs for each entry that waits, in addition to what Raft counts for the entry. */
    public static final int BYTES = 512;
    /** So many entries of a partition may wait without any trouble. */
    public static final int USUAL_MAX = 16;

    private static final byte[] NO_BYTES = {};

    /** Index of the entry. */
    public final long index;

    public final long term;
    /** Time stamp of the entry. */
    public final long timeMillis;
    /** The write that the entry contains, without its bytes; null if the entry contains only the time. */
    public final BatchRequest write;
    /** When the write was proposed; 0 if the entry contains no write. */
    public long proposedNanos;
    /** Reads to serve once the entry is applied. */
    public final List<ReadWork> reads = new ArrayList<>(0);

    public Pending(long index, long term, long timeMillis, BatchRequest write) {
        this.index = index;
        this.term = term;
        this.timeMillis = timeMillis;
        this.write = write == null
                ? null
                : new BatchRequest(write.from(), write.id(), write.partition(), true, write.commandCount(), NO_BYTES);
    }

    /** Returns all requests that wait for this entry. */
    public List<BatchRequest> requests() {
        List<BatchRequest> requests = new ArrayList<>();
        if (write != null) {
            requests.add(write);
        }
        reads.forEach(read -> requests.add(read.request()));
        return requests;
    }

    /** A read to be served from the store. {@code nowMillis} is the time of the partition when the read arrived. */
    public record ReadWork(BatchRequest request, long nowMillis) {}
}
