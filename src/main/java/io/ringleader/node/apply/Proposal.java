package io.ringleader.node.apply;

import io.ringleader.gateway.BatchRequest;
import io.ringleader.store.command.CommandBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An entry that this node has appended to the log as the leader, and the requests that wait until it is applied. These
 * are the write that the entry contains, if any, and reads that arrived when an item was due to
 * expire: items expire only when an entry with a new time stamp is applied. Only the raft loop uses this object until
 * the entry is committed. After that, only the store loop uses it.
 */
public final class Proposal {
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
    /**
     * The requests with the batch that the entry contains, without their bytes; empty if the entry contains only the
     * time. A batch may arrive through several relays, so there is at most one request for each node.
     */
    public final List<BatchRequest> writes = new ArrayList<>(1);
    /** When the write was proposed; 0 for an entry without a write. */
    public final long proposedNanos;
    /** Reads to serve once the entry is applied. */
    public final List<ReadWork> reads = new ArrayList<>(0);

    /** The header of the batch, as its sender has written it. It has the channel and the number of the batch. */
    private final byte[] header;

    public Proposal(long index, long term, long timeMillis, BatchRequest write, long proposedNanos) {
        this.proposedNanos = proposedNanos;
        this.index = index;
        this.term = term;
        this.timeMillis = timeMillis;
        header = write == null ? NO_BYTES : Arrays.copyOf(write.bytes(), CommandBatch.HEADER_BYTES);
        if (write != null) {
            adopt(write);
        }
    }

    /** Returns whether the request has the batch of this entry. If so, the request will get the result. */
    public boolean adopt(BatchRequest write) {
        int length = Math.min(CommandBatch.HEADER_BYTES, write.bytes().length);
        if (header.length == 0 || !Arrays.equals(header, 0, header.length, write.bytes(), 0, length)) {
            return false;
        }
        writes.removeIf(earlier -> earlier.from() == write.from());
        writes.add(new BatchRequest(write.from(), write.id(), write.partition(), true, write.commandCount(), NO_BYTES));
        return true;
    }

    /** Returns all requests that wait for this entry. */
    public List<BatchRequest> requests() {
        List<BatchRequest> requests = new ArrayList<>(writes);
        reads.forEach(read -> requests.add(read.request()));
        return requests;
    }

    /** A read to be served from the store. {@code arrival} is the time of the partition when the read arrived. */
    public record ReadWork(BatchRequest request, PartitionTimes.Stamp arrival) {}
}
