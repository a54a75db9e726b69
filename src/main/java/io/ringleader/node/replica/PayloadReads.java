package io.ringleader.node.replica;

import io.ringleader.raft.Entry;
import io.ringleader.storage.disk.DiskFullException;
import io.ringleader.storage.disk.DiskWork;
import io.ringleader.storage.wal.EntryReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Reads the payloads of old entries back from the log on disk, because only the newest payloads are in memory. The log
 * loop finds out where the entries are. A separate loop reads them, so that writes to the log do not have to wait for
 * these reads.
 */
final class PayloadReads {
    /** A leader whose reads hang could neither apply its log nor fill a follower. */
    final Stall stall = new Stall();

    private final RaftLoopOutputs links;
    /** See {@link PauseDetector#runningNanos}. */
    private final LongSupplier runningNanos;

    private final GroupCommit groupCommit;
    private final Consumer<Runnable> raftLoop;
    /** The buffer into which entries are read from the disk; null before the first read. Used only by the read loop. */
    private ByteBuffer buffer;

    PayloadReads(
            RaftLoopOutputs links, LongSupplier runningNanos, GroupCommit groupCommit, Consumer<Runnable> raftLoop) {
        this.links = links;
        this.runningNanos = runningNanos;
        this.groupCommit = groupCommit;
        this.raftLoop = raftLoop;
    }

    static boolean areInMemory(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (!entries.get(i).isInMemory()) {
                return false;
            }
        }
        return true;
    }

    /**
     * What to read, and what to do afterwards. The raft loop calls either {@code then} or {@code failed}.
     *
     * @param entries consecutive entries of the partition
     * @param then gets the entries with their payloads; empty if the log has discarded the entries in the meantime
     * @param failed gets the reason if an entry is damaged or cannot be read
     */
    record Request(
            int partition, List<Entry> entries, Consumer<Optional<List<Entry>>> then, Consumer<IOException> failed) {}

    void read(Request request) {
        read(request, true);
    }

    /** @param mayRetry whether to look for the entries once more if their file was deleted in the meantime */
    private void read(Request request, boolean mayRetry) {
        long first = request.entries.get(0).index();
        Entry last = request.entries.getLast();
        // the log can find an entry only after the entry was synced
        groupCommit.whenDurable(
                groupCommit.token(),
                () -> links.log().run(writer -> {
                    Optional<EntryReader> located = writer.locate(request.partition, first, last);
                    raftLoop.accept(() -> handOver(request, located, mayRetry));
                }));
    }

    /** The time of the read begins only now. With a slow disk, the syncs before it would make it seem to hang. */
    private void handOver(Request request, Optional<EntryReader> located, boolean mayRetry) {
        stall.onHandOver(runningNanos.getAsLong());
        links.readLoop()
                .execute(() -> DiskWork.onceThereIsSpace(
                        links.readLoop(),
                        "Old entries of the log cannot be read",
                        () -> finish(read(request, located, mayRetry))));
    }

    private void finish(Runnable then) {
        raftLoop.accept(() -> {
            stall.onDone(stall.done() + 1);
            then.run();
        });
    }

    /** Reads the entries, on the read loop. Returns what the raft loop does then. */
    private Runnable read(Request request, Optional<EntryReader> located, boolean mayRetry) throws DiskFullException {
        if (located.isEmpty()) {
            return () -> request.then.accept(Optional.empty());
        }
        try {
            Optional<List<Entry>> read = located.get().read(request.entries, buffer());
            // The log may have copied the entries to a newer file, and deleted the old file before it was read. So look
            // once more.
            boolean retries = read.isEmpty() && mayRetry;
            return retries ? () -> read(request, false) : () -> request.then.accept(read);
        } catch (DiskFullException e) {
            throw e; // there is no file descriptor, so the caller tries again later
        } catch (IOException e) {
            return () -> request.failed.accept(e);
        }
    }

    private ByteBuffer buffer() {
        if (buffer == null) {
            buffer = ByteBuffer.allocate(EntryReader.BUFFER_BYTES);
        }
        return buffer;
    }
}
